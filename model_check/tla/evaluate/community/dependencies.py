"""Which operators the TLA+ definitions of the community modules use.

TLC evaluates those definitions, so a configuration that replaces an operator changes its users too.
The implementations here cannot follow. Operators that TLC always computes in Java have no entry.
``Nat`` is left out: a smaller set only makes TLC stop where a recursive function leaves it.

**Source** https://github.com/tlaplus/CommunityModules. Modules that share a name share its entry.
"""

from __future__ import annotations

import re

__all__ = ["operators_used_by"]

DIRECT_USES = r"""
    RestrictDomain(Restrict) RestrictValues(Restrict) Inverse(Range) Injection(IsInjective)
    Bijection(Injection,Surjection) ExistsInjection(Injection) ExistsSurjection(Surjection)
    ExistsBijection(Bijection) SumFunctionOnSet(FoldFunctionOnSet) SumFunction(SumFunctionOnSet)

    SumSet(FoldSet) ProductSet(FoldSet) ReduceSet(FoldSet) MapThenSumSet(MapThenFoldSet)
    Choices(Range) MapThenFoldBag(MapThenFoldSet) SumBag(FoldBag) ProductBag(FoldBag)

    SetToSortSeq(SetToSeq,SortSeq) SetToAllKPermutations(SetToSeqs) BoundedSeq(SeqOf) Reverse(Len)
    Remove(SelectSeq) ReplaceAll(Len) InsertAt(Len,SubSeq,\o) RemoveAt(Len,SubSeq,\o) Cons(\o)
    Snoc(Append) Front(Len,SubSeq) Last(Len) IsStrictPrefix(IsPrefix) IsSuffix(IsPrefix,Reverse)
    IsStrictSuffix(IsSuffix) Prefixes(Len,SubSeq) CommonPrefixes(IsPrefix,Prefixes)
    FlattenSeq(Len,\o) Zip(Len) Interleave(Last,Len,\o) SubSeqs(Len,SubSeq)
    AllSubSeqs(FoldFunction,Snoc) IndexFirstSubSeq(Len,SubSeq,SubSeqs)
    ReplaceSubSeqAt(Len,SubSeq,\o) ReplaceFirstSubSeq(IndexFirstSubSeq,ReplaceSubSeqAt,SubSeqs)
    ReplaceAllSubSeqs(BoundedSeq,Cardinality,FlattenSeq,Interleave,Len,Range,SetToSortSeq,SubSeqs)
    ToBag(Cardinality,Range) IsSorted(Len)

    DirectedSubgraph(IsDirectedGraph) IsUndirectedGraph(IsDirectedGraph)
    UndirectedSubgraph(DirectedSubgraph,IsUndirectedGraph) SimplePath(Cardinality,Len,SeqOf)
    AreConnectedIn(ConnectedComponents,Len,SimplePath) ConnectedComponents(MapThenFoldSet)
    IsStronglyConnected(AreConnectedIn,Cardinality,ConnectedComponents)
    IsTreeWithRoot(AreConnectedIn,IsDirectedGraph) HasCycle(ConnectionsIn)
    IsDag(HasCycle,IsDirectedGraph) AllSuccessors(Successors) AllPredecessors(Predecessors)
    Ancestors(TransitiveClosure) Descendants(TransitiveClosure) InDegree(Cardinality,Predecessors)
    OutDegree(Cardinality,Successors) Roots(Predecessors) Leaves(Successors)

    IsReflexiveUnder(IsReflexive) IsIrreflexiveUnder(IsIrreflexive) IsSymmetricUnder(IsSymmetric)
    IsAntiSymmetricUnder(IsAntiSymmetric) IsAsymmetricUnder(IsAsymmetric)
    IsTransitiveUnder(IsTransitive) IsPartiallyOrdered(IsAntiSymmetric,IsReflexive,IsTransitive)
    IsStrictlyPartiallyOrdered(IsAntiSymmetric,IsIrreflexive,IsTransitive)
    IsStrictlyPartiallyOrderedUnder(IsStrictlyPartiallyOrdered)
    IsPartiallyOrderedUnder(IsPartiallyOrdered) IsStrictlyTotallyOrdered(IsStrictlyPartiallyOrdered)
    IsStrictlyTotallyOrderedUnder(IsStrictlyTotallyOrdered) IsTotallyOrdered(IsPartiallyOrdered)
    IsTotallyOrderedUnder(IsTotallyOrdered) TransitiveClosure(Cardinality)
    ReflexiveTransitiveClosure(TransitiveClosure) IsConnected(ReflexiveTransitiveClosure)

    choose(factorial) Add(Max,Zero) PrettyPrint(One,ToString,Zero,\o) IsCausalOrder(Len)
    zeroPadN(FoldLeft,Len,ToString,\o)

    AssertEq(PrintT) TLCGetAndSet(TLCGetOrDefault,TLCSet)

    Line(SVGElem,ToString,@@) Circle(SVGElem,ToString,@@) Rect(SVGElem,ToString,@@)
    Text(SVGElem,ToString,@@) Image(SVGElem,ToString,@@,:>) Group(SVGElem) Svg(SVGElem)
    SVGDoc(Svg,ToString,@@,:>,\o)
"""


def operators_used_by(name: str) -> list[str]:
    """List the operators that the definition of a built-in operator uses, directly or not."""
    direct: dict[str, str] = dict(re.findall(r"(\w+)\((.*?)\)", DIRECT_USES))
    found = [name]
    for user in found:  # grows while it is read
        found += [x for x in direct.get(user, "").split(",") if x and x not in found]
    return found[1:]
