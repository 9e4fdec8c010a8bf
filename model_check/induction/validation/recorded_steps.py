"""Write the steps that the solver has found for branches as plain data, and read them back.

A step that is read only stands in for the solver's answer. :mod:`.branches` still finds out which
branches it enters, varies it at random, and compares it.
"""

from __future__ import annotations

from typing import Any

from ....spec.lang.model import sorts_of
from ....spec.lang.values import SubsetOf, Universe
from ...backends.codec import Codec, Value
from ...ir import nodes as n
from ...ir import sorts as s
from ..argument.python_replay import set_constant
from ..obligations.proof_obligations import VerificationConditions, model_without_sort_sizes
from ..records.format import BranchStep
from .nearby_steps import Step

__all__ = ["read_instance", "read_step", "write_step"]

MOST_ELEMENTS, MOST_NUMBER = 32, 10_000
"""The limits for a collection and an integer, since formulas are evaluated over all of them."""


def write_step(codec: Codec, action: n.Action, step: Step) -> BranchStep:
    sorts: dict[str, int | list[list[int]]] = {
        cls.__name__: [sorted(y.index for y in x) for x in pool]
        if issubclass(cls, SubsetOf)
        else len(pool)
        for cls, pool in codec.universe.elements.items()
    }
    return BranchStep(
        action.name,
        sorts,
        [_write(codec, x.sort, y) for x, y in zip(codec.spec.fields, step.state, strict=True)],
        [_write(codec, x.sort, y) for x, y in zip(action.parameters, step.arguments, strict=True)],
        {k: _write(codec, x, codec.encoded_constant_value(k, x)) for k, x in codec.spec.constants},
    )


def read_instance(conditions: VerificationConditions, data: BranchStep) -> Codec:
    """**Errors** LookupError, TypeError or ValueError if the data does not fit the protocol."""
    proof, elements = conditions.proof, dict[type[Any], tuple[Any, ...]]()
    for cls in sorts_of(proof.protocol):  # a base comes before its subsets
        given = data.sorts[cls.__name__]
        if issubclass(cls, SubsetOf):
            base = elements[cls.base()]
            subsets = (frozenset(base[_number(i, len(base))] for i in x) for x in _items(given))
            elements[cls] = tuple(cls.subset(*x) for x in enumerate(subsets))
        else:
            elements[cls] = tuple(map(cls.element, range(_number(given, MOST_ELEMENTS))))
    model = model_without_sort_sizes(proof, proof.protocol)
    codec = Codec(conditions.spec, model, universe=Universe(elements, network=model.network))
    for name, sort in conditions.spec.constants:
        set_constant(codec, name, sort, _read(codec, sort, data.constants[name]))
    return codec


def read_step(codec: Codec, action: n.Action, data: BranchStep) -> Step:
    """**Errors** as :func:`read_instance`."""
    fields = zip(codec.spec.fields, data.state, strict=True)
    arguments = zip(action.parameters, data.arguments, strict=True)
    return Step(
        codec.drop_duplicate_dict_keys(tuple(_read(codec, x.sort, y) for x, y in fields)),
        tuple(_read(codec, x.sort, y) for x, y in arguments),
    )


def _write(codec: Codec, sort: s.Sort, x: Value) -> object:
    """Only a member of a union has the name of its class, so a variant can rename its node."""
    match sort:
        case s.UnionSort():
            return [codec.records[x[0]].name, _write(codec, codec.records[x[0]], x)]
        case s.RecordSort():
            return [_write(codec, of, y) for (_, of), y in zip(sort.fields, x[1:], strict=True)]
        case s.OptionSort():
            return None if x is None else _write(codec, sort.of, x)
        case s.TupleSort():
            return [_write(codec, *y) for y in zip(sort.items, x, strict=True)]
        case s.SeqSort():
            return [_write(codec, sort.of, y) for y in x]
        case s.MapSort():
            return [_write(codec, sort.value, y) for y in x]
        case s.SetSort():
            return sorted((_write(codec, sort.of, y) for y in x), key=repr)
        case s.BagSort():
            return None  # its step is searched for again
        case _:
            return x


def _read(codec: Codec, sort: s.Sort, x: object) -> Value:
    match sort:
        case s.UnionSort():
            name, fields = _items(x)
            return _read(codec, {y.name: y for y in s.record_alternatives(sort)}[name], fields)
        case s.RecordSort():
            parts = zip(sort.fields, _items(x), strict=True)
            return (codec.tags[sort], *(_read(codec, of, y) for (_, of), y in parts))
        case s.OptionSort():
            return None if x is None else _read(codec, sort.of, x)
        case s.TupleSort():
            return tuple(_read(codec, *y) for y in zip(sort.items, _items(x), strict=True))
        case s.SeqSort():
            return tuple(_read(codec, sort.of, y) for y in _items(x))
        case s.MapSort():
            pairs = zip(codec.all_values(sort.key), _items(x), strict=True)
            return tuple(_read(codec, sort.value, y) for _, y in pairs)
        case s.SetSort():
            return frozenset(_read(codec, sort.of, y) for y in _items(x))
        case s.BoolSort() if type(x) is bool:
            return x
        case s.IntSort():
            return _number(x, MOST_NUMBER, -MOST_NUMBER)
        case s.ElementSort() | s.SubsetSort() | s.EnumSort():
            return _number(x, codec.sort_size(sort))
        case _:
            raise TypeError(sort)


def _items(x: object) -> list[Any]:
    if type(x) is not list or len(x) > MOST_ELEMENTS:
        raise TypeError("no short list")
    return x


def _number(x: object, limit: int, least: int = 0) -> int:
    if type(x) is not int or not least <= x < limit:
        raise ValueError("no small number")
    return x
