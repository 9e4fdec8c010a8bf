"""Translate assignments to TLA+ variables into statements that update fields.

A function whose domain is a fixed set of names becomes a ``Map``. Any other function is stored as
an ordinary value.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import partial, reduce

from . import bags
from .code import FALSE, TRUE, Code, Table, Thing, joined, mentioned, number
from .statements import Branch, Statement, Write
from .texts import Fields, Texts
from .types import Again, Type, only

__all__ = ["Store"]


@dataclass(slots=True)
class Store:
    """Generates field updates. ``first`` is true in ``init``, where fields have no value yet."""

    t: Texts
    fields: Fields
    first: bool

    def statements(self, name: str, value: Thing) -> list[Statement]:
        if self.first:
            shape = self.shape(value)[: self.t.types.lessons.maps.get(name)]
            before = self.fields.keys.get(name, shape)
            for depth in range(max(len(shape), len(before))):
                if (
                    len(
                        {
                            tuple(x.value for xs in keys[depth : depth + 1] for x in xs)
                            for keys in (shape, before)
                        }
                    )
                    > 1
                ):
                    raise self.no_map(name, depth)
            for ours, theirs in zip(shape, before, strict=False):
                self.t.same_values(ours, theirs)
            self.fields.keys[name] = shape
        made = self.written(name, (), 0, value)
        return [Write(name, (), "=", self.whole(name, value))] if made is None else made

    def no_map(self, name: str, depth: int) -> Again:
        self.t.types.lessons.maps[name] = depth
        return Again()

    def shape(self, value: Thing) -> list[tuple[Code, ...]]:
        t = self.t
        if not isinstance(value, Table) or t.as_range(value) is not None:
            return []
        if not all(over.value and t.types.members(t.element(over)) for over in value.domains):
            return []
        with t.knowing():
            key = t.key([t.local("k", t.element(over)) for over in value.domains])
            return [value.domains, *self.shape(value.entry(key))]

    def written(
        self, name: str, keys: tuple[str, ...], depth: int, value: Thing
    ) -> list[Statement] | None:
        """Generate statements that update only what differs; None if a map must be rebuilt."""
        t, shape = self.t, self.fields.keys[name]
        here = partial(self.written, name, keys, depth)
        if isinstance(value, Code) and only(value.type).kind == "bag" and not shape:
            t.types.widen(self.fields.types, name, value.type)
            return list(bags.changes(t, name, value))
        match value.how:
            case ("field", text) if text == f"self.{name}" + (
                f"[{', '.join(keys)}]" if keys else ""
            ):
                return []
            case ("if", test, a, b) if not self.first:
                then, orelse = here(a), here(b)
                if then is None or orelse is None:
                    return None
                if depth < len(shape) or self.fields.is_set(name, t.types) or not (then and orelse):
                    return [Branch(test, tuple(then), tuple(orelse))]
            case ("put", base, key, new) if depth < len(shape):
                while base.how[:1] == ("put",) and base.how[2].text == key.text:
                    base = base.how[1]
                before, deeper = here(base), (*keys, *t.keyed(key, shape[depth]))
                if before and isinstance(new, Code):  # the old value may have been overwritten
                    new = replace(new, how=())
                elif before:
                    return None
                after = self.written(name, deeper, depth + 1, new)
                return None if before is None or after is None else before + after
            case ("|" | "-" as sign, base, Code(how=("set", *items))) if (
                self.fields.is_set(name, t.types) and not self.first
            ):
                t.types.widen(self.fields.types, name, t.firm(value).type)
                of = only(self.fields.types[name]).of
                items = [t.widened(x, of) for x in items]
                how = "add" if sign == "|" else "discard"
                return [*(here(base) or ()), *[Write(name, (), how, x.text) for x in items]]
            case _:
                pass
        if keys and depth + 1 == len(shape) and isinstance(value, Table):
            return self.row(name, keys, value)
        return None if depth < len(shape) else [Write(name, keys, "=", self.stored(name, value))]

    def row(self, name: str, keys: tuple[str, ...], value: Table) -> list[Statement] | None:
        """Generate a loop that resets the entries with these leading keys."""
        t, (over, *more) = self.t, self.fields.keys[name][-1]
        if more or not t.same_values(value.domains, [over]):
            return None
        with t.knowing():
            key, loop = t.keys(value.domains, "other")
            text = self.stored(name, value.entry(key))
        return (
            None
            if mentioned("self", " ".join([*keys, text]))
            else [Write(name, (*keys, key.text), "=", text, loop)]
        )

    def stored(self, name: str, value: Thing) -> str:
        t, code = self.t, self.t.firm(value)
        if only(code.type).kind == "bag" and (self.fields.keys[name] or code.how[:1] != ("field",)):
            raise t.types.no_bags()
        is_set = self.fields.is_set(name, t.types)
        if is_set and not self.first:
            t.types.lessons.whole.add(name)
            raise Again
        t.types.widen(self.fields.types, name, code.type)
        text = t.widened(code, self.fields.types[name], declared=True).text
        return f"Set({'' if code.how == ('set',) else text})" if is_set else text

    def blank(self, type_: Type) -> Code | None:
        """Return some value of a type that is the same in every state."""
        t, form = self.t, only(type_)
        if nothing := frozenset(f for f in type_ if f.kind == "none"):
            return Code("None", nothing)
        if form.kind == "label":
            return t.label(form.of)
        empty = t.tuple_of([])
        return {
            "int": number(0),
            "bool": FALSE,
            "set": t.set_of([]),
            "seq": empty,
            "fun": empty,
        }.get(form.kind)

    def whole(self, name: str, value: Thing) -> str:
        """Generate a field's complete value. A map has an entry for every key of its type, and the
        entries outside the TLA+ domain never change."""
        t, names, keys, inside = self.t, list[Code](), list[Code](), list[Code]()
        if not self.fields.keys[name]:
            return self.stored(name, value)
        with t.knowing():
            for depth, domains in enumerate(self.fields.keys[name]):
                if not isinstance(value, Table) or not t.same_values(value.domains, domains):
                    raise self.no_map(name, depth)
                parts = [
                    t.local(t.types.text(t.element(x))[0].lower(), t.element(x)) for x in domains
                ]
                inside += map(t.inside, parts, domains)
                names += parts
                keys.append(t.key(parts))
                value = value.entry(keys[-1])
            new, test = t.firm(value), joined("and", inside)
            if not self.first:
                with t.seen("self"):
                    value = t.either(
                        test, lambda: new, lambda: reduce(t.entry, keys, t.variable(name))
                    )
            elif test is not TRUE and (
                self.fields.padded or any(mentioned(x, new.text) for x in t.used)
            ):
                t.types.widen(self.fields.types, name, new.type)
                if (blank := self.blank(self.fields.types[name])) is None:
                    raise self.no_map(name, 0)
                value = t.either(test, lambda: new, lambda: blank)
            text = self.stored(name, value)
        sorts = [t.types.text(x.type) for x in names]
        if len(names) <= 3 and not any(mentioned(x.text, text) for x in names):
            return (
                f"fill(({', '.join(sorts)}), {text})" if sorts[1:] else f"fill({sorts[0]}, {text})"
            )
        loops = " ".join(f"for {x.text} in {sort}" for x, sort in zip(names, sorts, strict=True))
        return f"Map({{{t.key(names).text}: {text} {loops}}})"
