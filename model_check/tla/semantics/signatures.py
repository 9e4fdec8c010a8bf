"""The names and arities that the built-in modules define, implemented here or not.

``Name(02)`` takes two arguments: a value, then an operator of two arguments.

**Source** SANY's listing of the standard modules of tlaplus/tlaplus (April 2026) and of
tlaplus/CommunityModules (December 2024 and July 2026).
"""

from __future__ import annotations

from collections.abc import Iterator

__all__ = ["IN_EVERY_RELEASE", "IN_SOME_RELEASES", "STANDARD_EXTENDS", "parse_signatures"]

STANDARD_EXTENDS = {
    "Naturals": (), "Integers": ("Naturals",), "Reals": ("Integers",), "Sequences": (),
    "FiniteSets": (), "TLC": (), "Bags": ("TLC",),
}  # fmt: skip
"""What the standard modules export besides their own definitions. For the other modules that
differs between releases."""

IN_EVERY_RELEASE = {
    "Naturals": r"Nat +(00) -(00) *(00) ^(00) <(00) >(00) <=(00) >=(00) %(00) \div(00) ..(00)",
    "Integers": "Int -.(0)",
    "Reals": "Real /(00) Infinity",
    "Sequences": r"Seq(0) Len(0) \o(00) Append(00) Head(0) Tail(0) SubSeq(000) SelectSeq(01)",
    "FiniteSets": "IsFiniteSet(0) Cardinality(0)",
    "TLC": """
        Print(00) PrintT(0) Assert(00) JavaTime TLCGet(0) TLCSet(00) :>(00) @@(00) Permutations(0)
        SortSeq(02) RandomElement(0) Any ToString(0) TLCEval(0)""",
    "Bags": r"""
        IsABag(0) BagToSet(0) SetToBag(0) BagIn(00) EmptyBag \oplus(00) \ominus(00) BagUnion(0)
        \sqsubseteq(00) SubBag(0) BagOfAll(10) BagCardinality(0) CopiesIn(00)""",
    "TLCExt": """
        AssertEq(00) AssertError(00) TLCGetOrDefault(00) TLCGetAndSet(0200) Trace CounterExample
        ToTrace(0) TLCModelValue(0) TLCDefer(0) TLCNoOp(0) PickSuccessor(0) TLCCache(00) TLCFP(0)
        TLCEvalDefinition(0)""",
    "Toolbox": "_TETrace _TEPosition",
    "Bitwise": "And(0000) &(00) Or(0000) |(00) Xor(0000) ^^(00) NotR(000) Not(0) shiftR(00)",
    "BagsExt": """
        BagAdd(00) BagRemove(00) BagRemoveAll(00) MapThenFoldBag(20110) FoldBag(200) SumBag(0)
        ProductBag(0)""",
    "CSV": "CSVWrite(000) CSVWriteRecord(0000) CSVRead(000) CSVRecords(0)",
    "Combinatorics": "factorial choose(00)",
    "DyadicRationals": "IsDyadicRational(0) Zero One Add(00) Half(0) PrettyPrint(0)",
    "FiniteSetsExt": """
        FoldSet(200) SumSet(0) ProductSet(0) ReduceSet(200) MapThenSumSet(10) FlattenSet(0)
        SymDiff(00) Quantify(01) kSubset(00) Max(0) Min(0) Choices(0) ChooseUnique(01)""",
    "Folds": "MapThenFoldSet(20110)",
    "Functions": """
        Restrict(00) RestrictDomain(01) RestrictValues(01) IsRestriction(00) Range(0)
        Pointwise(002) Inverse(000) AntiFunction(0) IsInjective(0) Injection(00) Surjection(00)
        Bijection(00) ExistsInjection(00) ExistsSurjection(00) ExistsBijection(00)
        FoldFunctionOnSet(2000) FoldFunction(200)""",
    "GraphViz": "DotDiGraph(011)",
    "Graphs": """
        IsDirectedGraph(0) DirectedSubgraph(0) Transpose(0) IsUndirectedGraph(0)
        UndirectedSubgraph(0) Path(0) SimplePath(0) AreConnectedIn(000) IsStronglyConnected(0)
        ConnectionsIn(0) IsTreeWithRoot(00)""",
    "IOUtils": """
        IOSerialize(000) IODeserialize(00) Serialize(000) Deserialize(00) IOExec(0) IOEnvExec(00)
        IOExecTemplate(00) IOEnvExecTemplate(000) IOEnv atoi(0)""",
    "Json": """
        ToJsonObjectString(00) ToJsonArrayString(00) ToJsonString(00) ToJson(0) ToJsonArray(0)
        ToJsonObject(0) JsonSerialize(00) JsonDeserialize(0) ndJsonSerialize(00)
        ndJsonDeserialize(0)""",
    "Randomization": "RandomSubset(00) RandomSetOfSubsets(000) TestRandomSetOfSubsets(000)",
    "Relation": """
        IsReflexive(00) IsReflexiveUnder(20) IsIrreflexive(00) IsIrreflexiveUnder(20)
        IsSymmetric(00) IsSymmetricUnder(20) IsAntiSymmetric(00) IsAntiSymmetricUnder(20)
        IsAsymmetric(00) IsAsymmetricUnder(20) IsTransitive(00) IsTransitiveUnder(20)
        IsStrictlyPartiallyOrdered(00) IsStrictlyPartiallyOrderedUnder(20) IsPartiallyOrdered(00)
        IsPartiallyOrderedUnder(20) IsStrictlyTotallyOrdered(00) IsStrictlyTotallyOrderedUnder(20)
        IsTotallyOrdered(00) IsTotallyOrderedUnder(20) TransitiveClosure(00)
        ReflexiveTransitiveClosure(00) IsConnected(00)""",
    "SVG": """
        Line(00000) Circle(0000) Rect(00000) Text(0000) Group(00) Svg(00) SVGElemToString(0)
        NodeOfRingNetwork(00000) NodesOfDirectedMultiGraph(000) PointOnLine(000)""",
    "SequencesExt": """
        ToSet(0) SetToSeq(0) SetToSeqs(0) SetToSortSeq(02) SetToAllKPermutations(0) TupleOf(00)
        SeqOf(00) BoundedSeq(00) Contains(00) Reverse(0) Remove(00) ReplaceAll(000)
        SelectInSeq(01) SelectInSubSeq(0001) SelectLastInSeq(01) SelectLastInSubSeq(0001)
        InsertAt(000) ReplaceAt(000) RemoveAt(00) RemoveFirst(00) RemoveFirstMatch(01) Cons(00)
        Snoc(00) Front(0) Last(0) IsPrefix(00) IsStrictPrefix(00) IsSuffix(00) IsStrictSuffix(00)
        Prefixes(0) CommonPrefixes(0) LongestCommonPrefix(0) Suffixes(0) SeqMod(00) FoldSeq(200)
        FoldLeft(200) FoldRight(200) FoldLeftDomain(200) FoldRightDomain(200) FlattenSeq(0)
        Zip(00) Interleave(00) SubSeqs(0) AllSubSeqs(0) IndexFirstSubSeq(00) ReplaceSubSeqAt(0000)
        ReplaceFirstSubSeq(000) ReplaceAllSubSeqs(000)""",
    "Statistics": "ChiSquare(000)",
    "UndirectedGraphs": """
        IsUndirectedGraph(0) IsLoopFreeUndirectedGraph(0) UndirectedSubgraph(0) Path(0)
        SimplePath(0) AreConnectedIn(000) ConnectedComponents(0) IsStronglyConnected(0)""",
    "VectorClocks": "IsCausalOrder(01) CausalOrder(0111)",
}

IN_SOME_RELEASES = {
    "Functions": "SumFunctionOnSet(00) SumFunction(0)",
    "Graphs": """
        GraphUnion(00) IsBipartiteWithPartitions(000) HasCycle(0) IsDag(0) Successors(00)
        AllSuccessors(00) Predecessors(00) AllPredecessors(00) Ancestors(00) Descendants(00)
        InDegree(00) OutDegree(00) Roots(0) Leaves(0) EmptyGraph Graphs(0)""",
    "IOUtils": "zeroPadN(00)",
    "SVG": "SVGElem(0000) Image(000000) SVGDoc(000000) SVGSerialize(000)",
    "SequencesExt": "ToBag(0) IsSorted(02)",
    "UndirectedGraphs": "UndirectedGraphs(0)",
}


def parse_signatures(text: str) -> Iterator[tuple[str, tuple[int, ...]]]:
    """Yield each name in a table entry with the arities of its parameters."""
    for word in text.split():
        name, _, arities = word.partition("(")
        yield name, tuple(map(int, arities.removesuffix(")")))
