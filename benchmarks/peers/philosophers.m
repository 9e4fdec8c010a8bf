-- The steps of benchmarks/checking/models/philosophers.py; the constant N is put before this text.
-- Hand 0 is the left one.

type Seat: 0 .. N - 1; Hand: 0 .. 1;

var
  mood: array [Seat] of enum { THINKING, HUNGRY, EATING };
  holds: array [Seat] of array [Hand] of boolean;
  taken: array [Seat] of boolean;

startstate begin
  for p: Seat do mood[p] := HUNGRY; holds[p][0] := false; holds[p][1] := false; taken[p] := false end
end;

ruleset p: Seat do
  rule "eat" mood[p] = HUNGRY & holds[p][0] & holds[p][1] ==> begin mood[p] := EATING end;
  rule "think" mood[p] = EATING ==> begin mood[p] := THINKING end;
  rule "hunger" mood[p] = THINKING ==> begin mood[p] := HUNGRY end;
  ruleset h: Hand do
    rule "take" mood[p] = HUNGRY & !taken[(p + h) % N] ==>
      begin taken[(p + h) % N] := true; holds[p][h] := true end;
    rule "drop" mood[p] = THINKING & holds[p][h] ==>
      begin taken[(p + h) % N] := false; holds[p][h] := false end;
  end
end;

invariant "no_fork_shared" forall p: Seat do !(holds[p][1] & holds[(p + 1) % N][0]) end;
