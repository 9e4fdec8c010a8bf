-- The transition system of benchmarks/checking/models/filter_lock.py, action by action. N is declared before this.

type
  id: 0 .. N - 1;
  place: enum { ANNOUNCE, DEFER, WAIT, ADVANCE, ENTER, LEAVE };

var
  at: array [id] of place;
  level, victim, round, other: array [id] of id;

startstate begin
  for p: id do
    at[p] := ANNOUNCE; level[p] := 0; victim[p] := 0; round[p] := 1; other[p] := 0;
  end;
end;

ruleset p: id do
  rule at[p] = ANNOUNCE ==> begin level[p] := round[p]; at[p] := DEFER; end;
  rule at[p] = DEFER ==> begin victim[round[p]] := p; at[p] := WAIT; end;
  rule at[p] = WAIT & (other[p] = p | level[other[p]] < round[p] | victim[round[p]] != p) ==>
  begin at[p] := ADVANCE; end;
  rule at[p] = ADVANCE ==> begin
    if other[p] < N - 1 then other[p] := other[p] + 1; at[p] := WAIT;
    elsif round[p] < N - 1 then other[p] := 0; round[p] := round[p] + 1; at[p] := ANNOUNCE;
    else other[p] := 0; round[p] := 1; at[p] := ENTER;
    end;
  end;
  rule at[p] = ENTER ==> begin at[p] := LEAVE; end;
  rule at[p] = LEAVE ==> begin level[p] := 0; at[p] := ANNOUNCE; end;
end;

invariant forall p: id do forall q: id do at[p] = LEAVE & at[q] = LEAVE -> p = q end end;
