------------------------------ MODULE RealTime ------------------------------
(* Real-time bounds on actions. Neither operator can be model-checked; a   *)
(* configuration replaces them.                                            *)
(* Source: L. Lamport, "Specifying Systems" (2002), section 9.2.           *)
EXTENDS Reals
VARIABLE now

RTBound(A, v, D, E) ==
    LET Tick(t) == t' = IF <<A>>_v \/ ~(ENABLED <<A>>_v)' THEN 0 ELSE t + (now' - now)
    IN  \EE t : /\ t = 0
                /\ [][Tick(t)]_<<t, v, now>>
                /\ [](t <= E)
                /\ [][A => t >= D]_v

RTnow(v) ==
    LET Advance == now' \in {r \in Real : r > now} /\ UNCHANGED v
    IN  /\ now \in Real
        /\ [][Advance]_now
        /\ \A r \in Real : WF_now(Advance /\ now' > r)
=============================================================================
