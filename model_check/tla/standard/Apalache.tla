------------------------------ MODULE Apalache ------------------------------
(* The operators of the Apalache model checker, with the meaning that its  *)
(* own module gives them under TLC.                                        *)
(* Source: src/tla/Apalache.tla of apalache-mc/apalache.                   *)
LOCAL INSTANCE Naturals
LOCAL INSTANCE Sequences
LOCAL Sets == INSTANCE FiniteSetsExt
LOCAL Lists == INSTANCE SequencesExt

\* Hints for the symbolic search, which do not change a value.
variable := value == variable = value
Skolem(formula) == formula
Expand(set) == set
ConstCardinality(formula) == formula

\* Apalache treats these two as nondeterministic. TLC does not.
Gen(size) == {}
Guess(set) == CHOOSE element \in set : TRUE

SetAsFun(pairs) ==
    [key \in {pair[1] : pair \in pairs} |-> (CHOOSE pair \in pairs : pair[1] = key)[2]]
MkSeq(length, Element(_)) == [i \in 1..length |-> Element(i)]
FunAsSeq(function, length, capacity) == SubSeq([i \in 1..capacity |-> function[i]], 1, length)

ApaFoldSet(Op(_, _), base, set) == Sets!FoldSet(LAMBDA x, sum : Op(sum, x), base, set)
ApaFoldSeqLeft(Op(_, _), base, sequence) == Lists!FoldLeft(Op, base, sequence)
Repeat(Op(_, _), times, base) == Lists!FoldLeft(Op, base, [i \in 1..times |-> i])
=============================================================================
