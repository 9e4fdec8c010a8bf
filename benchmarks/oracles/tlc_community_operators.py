"""The calls of community modules, TLCExt and Bags whose answers :mod:`.tlc_operators` stores."""

from __future__ import annotations

import re

__all__ = ["FEW_OPERANDS", "FORMS", "HEADER", "OPERANDS", "split"]


def split(text: str) -> list[str]:
    return re.split(r"\s*;\s*", text.strip())


HEADER = """, TLCExt, BagsExt, Bitwise, Combinatorics, DyadicRationals, Graphs, IOUtils, Json,
Randomization, SVG, VectorClocks
U == INSTANCE UndirectedGraphs"""
"""What follows the standard modules after EXTENDS."""

FEW_OPERANDS = split(r"""0; 1; TRUE; "f"; m; {}; {1}; <<>>; <<1, 2>>; <<TRUE>>""")
"""The operands of a form that has three."""
OPERANDS = FEW_OPERANDS + split(r"""
    -1; 2; ""; 1..2; {TRUE}; {"f"}; {{1}, {2}}; {<<1, 2>>}; {<<1>>, <<TRUE, 2>>}; {<<1, 2, 3>>};
    <<1>>; <<"f", 2>>; <<1, TRUE>>; <<0, -1>>; <<<<1>>>>; [f |-> 1]; 0 :> 1 @@ 2 :> 2; TRUE :> 1
""")

UNARY = split("""
    ToSet; ToBag; SetToSeq; SetToSeqs; SetToAllKPermutations; Reverse; Front; Last; Prefixes;
    Suffixes; CommonPrefixes; LongestCommonPrefix; FlattenSeq; SubSeqs; AllSubSeqs; Range;
    AntiFunction; IsInjective; SumFunction; SumSet; ProductSet; Max; Min; FlattenSet; Choices;
    SumBag; ProductBag; Not; ToJson; ToJsonArray; ToJsonObject; atoi; TLCNoOp; Graphs;
    U!UndirectedGraphs; IsDirectedGraph; U!IsUndirectedGraph; Transpose; Roots; HasCycle
""")
BINARY = split("""
    TupleOf; SeqOf; Contains; Remove; RemoveAt; RemoveFirst; Cons; Snoc; IsPrefix; IsStrictPrefix;
    IsSuffix; IsStrictSuffix; SeqMod; Zip; Interleave; IndexFirstSubSeq; Restrict; IsRestriction;
    Injection; Surjection; Bijection; ExistsInjection; ExistsSurjection; ExistsBijection;
    SumFunctionOnSet; kSubset; SymDiff; BagAdd; BagRemove; BagRemoveAll; shiftR; choose; zeroPadN;
    AssertEq; IsReflexive; TransitiveClosure
""")
TERNARY = split("""
    ReplaceAll; InsertAt; ReplaceAt; ReplaceFirstSubSeq; ReplaceAllSubSeqs; Inverse
""")
CALLS = split(r"""
    a & b; a | b; a ^^ b; factorial[a]; SetToSortSeq(a, <); IsSorted(a, <); IsSorted(a, Pair);
    SelectInSeq(a, Same); SelectLastInSeq(a, Same); RemoveFirstMatch(a, Same);
    SelectInSeq(a, LAMBDA x : x = b); SelectLastInSeq(a, LAMBDA x : x = b);
    RemoveFirstMatch(a, LAMBDA x : x = b); SelectInSubSeq(a, b, c, LAMBDA x : TRUE);
    SelectLastInSubSeq(a, b, c, LAMBDA x : TRUE); ReplaceSubSeqAt(1, a, b, c);
    ReplaceSubSeqAt(a, <<3>>, <<4>>, b); FoldSeq(Pair, 0, a); FoldLeft(Pair, 0, a);
    FoldRight(Pair, a, 0); FoldLeftDomain(Pair, 0, a); FoldRightDomain(Pair, a, 0);
    FoldFunction(Pair, 0, a); FoldFunctionOnSet(Pair, 0, a, b); FoldSet(Pair, 0, a);
    ReduceSet(Pair, a, 0); FoldBag(Pair, 0, a); MapThenFoldBag(Pair, 0, Same, Same, a);
    MapThenFoldSet(Pair, 0, Same, LAMBDA s : CHOOSE x \in s : TRUE, a);
    MapThenFoldSet(Pair, 0, Same, LAMBDA s : IF s = {1} THEN b ELSE 1, a);
    MapThenSumSet(Same, a); Quantify(a, Same); Quantify(a, LAMBDA x : x = b);
    ChooseUnique(a, Same); ChooseUnique(a, LAMBDA x : x = b); RestrictDomain(a, Same);
    RestrictValues(a, Same); Pointwise(a, b, Pair); IsInjective(<<a, b>>); ToBag(<<a, b>>);
    Range(<<a, b>>); AntiFunction(<<a, b>>); FlattenSeq(<<a, b>>); FlattenSet({a, b});
    Choices({a, b}); LongestCommonPrefix({a, b}); CommonPrefixes({a, b}); SubSeqs(<<a, b>>);
    AllSubSeqs(<<a, b>>); Half([num |-> a, den |-> b]); PrettyPrint([num |-> a, den |-> b]);
    IsDyadicRational([num |-> a, den |-> b]); Add([num |-> a, den |-> b], One);
    Add(One, [num |-> a, den |-> b]); Add(Zero, a); Add(a, One); ToJson(a :> b);
    IsCausalOrder(a, Same); IsCausalOrder(<<a, b>>, Same); IsCausalOrder(<<<<a>>, <<b>>>>, Same);
    Cardinality(RandomSubset(a, b)); RandomSetOfSubsets(a, 0, b); RandomElement(a) \in a;
    Circle(a, 1, 1, b); Text(1, 1, a, b); SVGDoc(<<>>, a, 1, 1, 1, b); Group(a, b);
    SVGElemToString(SVGElem(a, <<>>, <<>>, b)); SVGElemToString(SVGElem("g", a, b, ""));
    NodeOfRingNetwork(a, 1, 1, 1, b); PointOnLine([x |-> a, y |-> 1], [x |-> 5, y |-> 1], b);
    TransitiveClosure([x, y \in a |-> b], a); ReflexiveTransitiveClosure([x, y \in a |-> b], a);
    IsConnected([x, y \in a |-> b], a); TLCModelValue(a) = m; TLCCache(a, b)
""")
LAWS = split("""
    Reflexive; Irreflexive; Symmetric; AntiSymmetric; Asymmetric; Transitive; PartiallyOrdered;
    StrictlyPartiallyOrdered; TotallyOrdered; StrictlyTotallyOrdered
""")
OF_GRAPHS = split(r"""
    IsDirectedGraph(G); DirectedSubgraph(G); Transpose(G); IsUndirectedGraph(G); HasCycle(G);
    UndirectedSubgraph(G); SimplePath(G); IsStronglyConnected(G); ConnectionsIn(G); IsDag(G);
    Roots(G); Leaves(G); AreConnectedIn(1, 2, G); IsTreeWithRoot(G, 2); Successors(G, 1);
    GraphUnion(G, [node |-> {1}, edge |-> {}]); IsBipartiteWithPartitions(G, {1}, {2});
    Predecessors(G, 2); AllSuccessors(G, {1}); AllPredecessors(G, {2}); Ancestors(G, 2);
    Descendants(G, 1); InDegree(G, 2); OutDegree(G, 1); U!IsUndirectedGraph(G); U!SimplePath(G);
    U!IsLoopFreeUndirectedGraph(G); U!UndirectedSubgraph(G); U!AreConnectedIn(1, 2, G);
    U!ConnectedComponents(G); U!IsStronglyConnected(G)
""")
OF_NODES = split("""
    AreConnectedIn(a, b, G); IsTreeWithRoot(G, a); Successors(G, a); Predecessors(G, a);
    AllSuccessors(G, a); Ancestors(G, a); Descendants(G, a); IsBipartiteWithPartitions(G, a, b)
""")


def expand(form: str, graph: str = "") -> str:
    form = re.sub(r"\bG\b", graph, form)
    return form.replace("Same", "LAMBDA x : x").replace("Pair", "LAMBDA x, y : <<x, y>>")


FORMS = [
    *(f"{operator}(a)" for operator in UNARY),
    *(f"{operator}(a, b)" for operator in BINARY),
    *(f"{operator}(a, b, c)" for operator in TERNARY),
    *map(expand, CALLS),
    *(f"Is{law}Under({test}, a)" for law in LAWS for test in ("<", "LAMBDA x, y : x")),
    *(expand(form, "[node |-> a, edge |-> b]") for form in OF_GRAPHS),
    *(expand(form, "[node |-> {1, 2}, edge |-> {<<1, 2>>}]") for form in OF_NODES),
]
