"""Convert between the interpreter's values (:mod:`...backends.codec`) and words."""

from __future__ import annotations

from collections import Counter
from typing import assert_never

from ....spec.lang.errors import Unsupported
from ...backends.codec import Codec, Value
from ...ir import sorts as ir
from . import layout as at
from .linking import Machine
from .writer import Parameter, ParameterKind, is_mask

__all__ = ["Words"]


class Words:
    """The values of one instance in the memory of one machine."""

    def __init__(self, codec: Codec, machine: Machine) -> None:
        self._codec, self._machine = codec, machine
        for sort in codec.spec.sorts:
            most = at.MOST_MEMBERS if isinstance(sort, ir.ElementSort) else at.ZERO_PAGE - 1
            if codec.sort_size(sort) > most:
                raise Unsupported(f"{sort} has over {most:,} elements")

    def encode(self, sort: ir.Sort, value: Value) -> int:
        """**Errors** Unsupported for an int that is too large."""
        intern, encode = self._machine.intern, self.encode
        match sort:
            case ir.BoolSort() | ir.IntSort() | ir.ElementSort() | ir.SubsetSort() | ir.EnumSort():
                if abs(value) > at.LARGEST:
                    raise Unsupported("an int has over 61 bits")
                return int(value)
            case ir.OptionSort():
                return at.NONE if value is None else encode(sort.of, value)
            case ir.RecordSort() | ir.UnionSort():
                tag, *fields = value
                sorts = [x for _, x in self._codec.records[tag].fields]
                return intern([tag, *map(encode, sorts, fields)])
            case ir.TupleSort():
                return intern([*map(encode, sort.items, value)])
            case ir.SeqSort():
                return intern([encode(sort.of, x) for x in value])
            case ir.MapSort():
                return intern([encode(sort.value, x) for x in value])
            case ir.SetSort() if is_mask(sort):
                return sum(1 << x for x in value)
            case ir.SetSort():
                return intern(sorted([encode(sort.of, x) for x in sorted(value, key=_order)]))
            case ir.BagSort():
                copies = [x for x, times in sorted(value, key=_order) for _ in range(times)]
                return intern(sorted([encode(sort.of, x) for x in copies]))
            case _:
                assert_never(sort)

    def decode(self, sort: ir.Sort, word: int) -> Value:
        """The inverse of :meth:`encode`. It also reads a row."""
        items, decode = self._machine.items, self.decode
        match sort:
            case ir.BoolSort() | ir.IntSort() | ir.ElementSort() | ir.SubsetSort() | ir.EnumSort():
                return word
            case ir.OptionSort():
                return None if word == at.NONE else decode(sort.of, word)
            case ir.RecordSort() | ir.UnionSort():
                tag, *fields = items(word)
                return (tag, *map(decode, [x for _, x in self._codec.records[tag].fields], fields))
            case ir.TupleSort():
                return tuple(map(decode, sort.items, items(word)))
            case ir.SeqSort():
                return tuple([decode(sort.of, x) for x in items(word)])
            case ir.MapSort():
                return tuple([decode(sort.value, x) for x in items(word)])
            case ir.SetSort() if is_mask(sort):
                return frozenset(i for i in range(word.bit_length()) if word >> i & 1)
            case ir.SetSort():
                return frozenset([decode(sort.of, x) for x in items(word)])
            case ir.BagSort():
                return frozenset(Counter(decode(sort.of, x) for x in items(word)).items())
            case _:
                assert_never(sort)

    def of_universe(self, parameter: Parameter) -> int:
        """Return a parameter that depends only on the sizes and constants."""
        codec, (kind, sort, name) = self._codec, parameter
        match kind:
            case ParameterKind.CONSTANT:
                return self.encode(sort, codec.encoded_constant_value(name, sort))
            case ParameterKind.ALL_VALUES:
                return self.encode(ir.SeqSort(sort), codec.all_values(sort))
            case ParameterKind.WHOLE_SET:
                return self.encode(ir.SetSort(sort), codec.all_values(sort))
            case ParameterKind.SUBSET_MEMBERS:
                assert isinstance(sort, ir.SubsetSort)
                members = codec.member_indices_of_all_subsets(sort)
                return self.encode(ir.SeqSort(ir.SetSort(sort.of)), members)
            case _:
                assert kind is ParameterKind.SIZE
                if (size := codec.sort_size(sort)) >= at.ZERO_PAGE:
                    raise Unsupported(f"a map has {size:,} keys")
                return size


def _order(value: Value) -> tuple[object, ...]:
    """Members are interned in an order that is the same in every process, since the search depends
    on their addresses. The hash of None, and so the order of a Python set, may differ."""
    if isinstance(value, frozenset):
        return 2, *sorted(map(_order, value))
    if isinstance(value, tuple):
        return 2, *map(_order, value)
    return (0,) if value is None else (1, value)
