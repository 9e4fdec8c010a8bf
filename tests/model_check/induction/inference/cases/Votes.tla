---- MODULE Votes ----
EXTENDS FiniteSets, Naturals
CONSTANT Server, Value
VARIABLES votes, won
Quorum == {q \in SUBSET Server : Cardinality(q) * 2 > Cardinality(Server)}
Init == votes = [v \in Value |-> {}] /\ won = {}
Vote(s, v) == (\A w \in Value : s \notin votes[w]) /\ votes' = [votes EXCEPT ![v] = @ \cup {s}] /\ UNCHANGED won
Win(v) == votes[v] \in Quorum /\ won' = won \cup {v} /\ UNCHANGED votes
Win2(v) == (\E q \in Quorum : q \subseteq votes[v]) /\ won' = won \cup {v} /\ UNCHANGED votes
Next == \E v \in Value : Win(v) \/ Win2(v) \/ \E s \in Server : Vote(s, v)
Agree == \A v, w \in won : v = w
====
