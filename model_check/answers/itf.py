"""Read and write behaviours of Python models in the Informal Trace Format (ITF).

**Source** Apalache ADR-015, "Informal Trace Format in JSON"; variants as Quint writes them.

| in the specification | in the file |
|---|---|
| ``bool`` | ``true``, ``false`` |
| ``int`` | ``{"#bigint": "3"}`` |
| element of a sort, member of an enumeration | ``"a1"``, ``"LEADER"`` |
| ``None`` | ``{"tag": "None", "value": {"#tup": []}}`` |
| record | ``{"tag": "Promise", "value": {"acceptor": "a1", ...}}`` |
| ``tuple[T, ...]``; ``tuple[A, B]`` | ``[...]``; ``{"#tup": [...]}`` |
| ``frozenset``, ``Set``, subset, set network | ``{"#set": [...]}`` |
| ``Map`` | ``{"#map": [[key, value], ...]}`` |
| ``Bag``, bag network | ``{"#map": [[element, count], ...]}`` |
| FIFO network | ``{"#map": [[{"#tup": [source, dest]}, [message, ...]], ...]}`` |

The ``#meta`` of a state names the action that led to it and its arguments, that of the file the
protocol and the instance, so that a file says by itself what it is a behaviour of. Reading is
directed by the types of the protocol, and what does not fit them is refused with its place.
Reading what was written gives an equal behaviour.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import replace
from enum import Enum
from pathlib import Path
from types import NoneType, UnionType
from typing import Any, Union, get_args, get_origin

import msgspec

from ... import __version__
from ...spec.lang.errors import UsageError
from ...spec.lang.execute import action_parameters, map_keys, node_sort
from ...spec.lang.fairness import Fairness, Strength
from ...spec.lang.fault_assumptions import FaultAssumption, Kind
from ...spec.lang.model import Model, constants_of, sorts_of
from ...spec.lang.network import FifoNetwork, Network, SetNetwork
from ...spec.lang.nodes.extensions import extensions_of
from ...spec.lang.protocol import Protocol, fields_of, methods_of, persistence
from ...spec.lang.quorum import QuorumSystem, explicit
from ...spec.lang.source import hints_of
from ...spec.lang.stored_types import alternatives
from ...spec.lang.values import Bag, Map, Set, Sort, SubsetOf, Universe, elements
from ..discovery.cluster_overrides import apply_faults_to_cluster, restart_limit_of
from ..discovery.model_overrides import format_network, parse_network
from ..support.json_keys import ConflictingKeyError, check_document_keys
from ..support.json_text import encode_json
from ..support.output_files import write_file
from ..support.text_files import read_text, refuse_oversized_trace_files
from .counterexample import Behaviour, Step, ViolatedProperty
from .value_formatting import is_record, record_fields, render, sort_values

__all__ = [
    "NONE",
    "ItfCodec",
    "ItfDocument",
    "TraceMetadata",
    "behaviour_to_document",
    "decode_integer",
    "model_from_meta",
    "read_document",
    "write_document",
]

FORMAT = "ITF"
DESCRIPTION = "https://apalache-mc.org/docs/adr/015adr-trace.html"
NONE = {"tag": "None", "value": {"#tup": []}}


class FairnessMeta(msgspec.Struct, omit_defaults=True):
    """A fairness assumption: ``weak`` or ``strong``, its actions, and its quantified parameters.
    For an assumption on faults, ``strength`` is its kind and ``actions`` are its methods."""

    strength: str
    actions: list[str]
    each: list[str] = []
    nodes: str = ""
    down: int | None = None


class TraceMetadata(msgspec.Struct, rename="kebab", omit_defaults=True, kw_only=True):
    """The protocol and instance that a trace belongs to. Other tools write only some fields."""

    format: str = msgspec.field(default="")
    format_description: str = ""
    description: str = ""
    source: str = ""
    """The protocol, as ``package.module::Class`` or ``path/to/file.py::Class``."""
    module: str = ""
    """For TLA+: the path of the module, with its ``configuration`` and selected ``properties``."""
    configuration: str = ""
    properties: list[str] = []
    invariants: list[str] = []
    model: str = ""
    sizes: dict[str, int] = {}
    quorums: dict[str, list[list[int]]] = {}
    """Node numbers as they are shown, counted from 1."""
    constants: dict[str, Any] = {}
    network: str = ""
    """As for ``--network``."""
    restarts: int = 0
    fairness: list[FairnessMeta] = []
    loop_action: str = ""
    loop_arguments: dict[str, Any] = {}
    """The step from the last state back to state number ``loop``; empty if the behaviour
    stutters."""
    claim: str = ""
    kind: str = ""
    engine: str = ""
    seed: int | None = None
    tool: str = ""
    var_types: dict[str, str] = msgspec.field(default_factory=dict, name="varTypes")


class ItfDocument(msgspec.Struct, kw_only=True):
    """An ITF file whose values are still raw JSON."""

    vars: list[str]
    states: Collection[dict[str, Any]]
    meta: TraceMetadata = msgspec.field(name="#meta", default_factory=TraceMetadata)
    params: list[str] = []
    loop: int | None = None

    def encode(self) -> bytes:
        """Encode the file with ``#meta`` first, omitting empty optional parts."""
        content: dict[str, Any] = {"#meta": self.meta}
        if self.params:
            content["params"] = self.params
        content |= {"vars": self.vars, "states": list(self.states)}
        if self.loop is not None:
            content["loop"] = self.loop
        return encode_json(content)

    def text(self) -> str:
        """Encode the file with indentation."""
        return msgspec.json.format(self.encode(), indent=1).decode() + "\n"


class _DocumentWithUnparsedStates(ItfDocument, kw_only=True):
    """A file whose states are not parsed yet."""

    states: Collection[dict[str, Any]] = msgspec.field(default=(), name="#unread")
    texts: list[msgspec.Raw] = msgspec.field(name="states")


class _LazyStates(Collection[dict[str, Any]]):
    """States that are parsed on every access, because parsed they take many times the memory."""

    def __init__(self, texts: list[msgspec.Raw]) -> None:
        self._texts = texts

    def __len__(self) -> int:
        return len(self._texts)

    def __contains__(self, state: object) -> bool:
        return any(state == x for x in self)

    def __iter__(self) -> Iterator[dict[str, Any]]:
        parse = msgspec.json.Decoder(dict[str, Any]).decode
        for index, text in enumerate(self._texts):
            try:
                yield parse(text)
            except (msgspec.DecodeError, RecursionError) as error:
                raise UsageError(f"states[{index}]: this is no state: {error}") from None


def read_document(path: Path) -> ItfDocument:
    """Read an ITF file. **Errors** UsageError if it cannot be read or is not ITF."""
    refuse_oversized_trace_files([path])
    try:
        text = read_text(path)
        found = msgspec.json.decode(text, type=_DocumentWithUnparsedStates)
        check_document_keys(text)
    except (msgspec.DecodeError, ConflictingKeyError) as error:
        raise UsageError(f"{path}: this is no ITF trace: {error}") from None
    except RecursionError:
        raise UsageError(f"{path}: this is no ITF trace: nested too deeply") from None
    found.states = _LazyStates(found.texts)
    return found


def write_document(document: ItfDocument, path: Path) -> None:
    """Write an ITF file. **Errors** UsageError if it cannot be written."""
    write_file(path, document.text())


def behaviour_to_document(
    model: Model,
    behaviour: Behaviour,
    source: str,
    claim: ViolatedProperty | None = None,
    **said: Any,
) -> ItfDocument:
    """Encode a behaviour with its instance and the violated property. ``said`` has further fields
    of :class:`TraceMetadata`."""
    codec = ItfCodec(model.protocol, model.universe())
    meta = msgspec.structs.replace(codec.build_meta(model, source=source), **said)
    if claim is not None:
        meta.claim, meta.kind = claim.name, claim.kind.value
    return codec.encode_behaviour(behaviour, meta)


class ItfCodec:
    """Type-directed conversion between ITF and the values of one protocol and instance."""

    def __init__(self, protocol: type[Protocol], universe: Universe) -> None:
        self.protocol = protocol
        self.universe = universe
        self.fields = {name: persistence(t)[0] for name, t in fields_of(protocol).items()}
        self._actions = methods_of(protocol, "action")
        self._last: dict[str, tuple[bytes, Any]] = {}
        self._extensions = extensions_of(protocol)
        self._records: dict[tuple[Any, bytes], Any] = {}

    # --------------------------------------------------------------------------- behaviours
    def build_meta(self, model: Model, *, source: str) -> TraceMetadata:
        """Describe the protocol and instance, for :func:`model_from_meta` to rebuild."""
        quorums, constants = {}, {}
        with self.universe:
            for sort, members in self.universe.elements.items():
                if issubclass(sort, SubsetOf):
                    quorums[sort.__name__] = [[x.index + x.origin for x in q] for q in members]
            for name, const in constants_of(self.protocol).items():
                constants[name] = encode(self.universe.constants[name], const.annotation())
        return TraceMetadata(
            source=source,
            model=model.name,
            sizes={
                sort.__name__: len(members)
                for sort, members in self.universe.elements.items()
                if not issubclass(sort, SubsetOf)
            },
            quorums=quorums,
            constants=constants,
            network=format_network(model.network),
            restarts=restart_limit_of(replace(model, protocol=self.protocol)),
            fairness=[_encode_fairness(f) for f in model.fairness],
            tool=f"ballotproof {__version__}",
        )

    def encode_behaviour(self, behaviour: Behaviour, meta: TraceMetadata) -> ItfDocument:
        """Encode a behaviour as a self-contained document."""
        meta.format, meta.format_description = FORMAT, DESCRIPTION
        meta.var_types = {name: format_type_annotation(t) for name, t in self.fields.items()}
        states: list[dict[str, Any]] = []
        steps = list(behaviour.steps)
        with self.universe:
            if behaviour.loop is not None and not behaviour.stops:
                back = steps.pop()  # a state stands once in the file
                meta.loop_action = back.action
                meta.loop_arguments = self._encode_arguments(back)
            states.append({"#meta": {"index": 0}} | self._encode_state(behaviour.initial))
            for index, step in enumerate(steps, start=1):
                said = {
                    "index": index,
                    "action": step.action,
                    "arguments": self._encode_arguments(step),
                }
                states.append({"#meta": said} | self._encode_state(step.state))
        return ItfDocument(vars=list(self.fields), states=states, meta=meta, loop=behaviour.loop)

    def _encode_arguments(self, step: Step) -> dict[str, Any]:
        types = self.action_parameter_types(step.action)
        return {n: encode(v, types.get(n)) for n, v in step.arguments.items()}

    def decode_behaviour(self, document: ItfDocument) -> Behaviour:
        """Decode the behaviour of a file. **Errors** UsageError if it does not fit the protocol."""
        if not document.states:
            raise UsageError("the trace has no states")
        states = self.decode_states(document.states)
        with self.universe:
            steps = []
            for index, raw in itertools.islice(enumerate(document.states), 1, None):
                said = raw.get("#meta")
                place = f"states[{index}].#meta"
                if not isinstance(said, dict) or not isinstance(said.get("action"), str):
                    raise UsageError(f"{place}: this does not say which action led to the state")
                raw_arguments = said.get("arguments", {})
                steps.append(self._decode_step(said["action"], raw_arguments, states[index], place))
            loop = document.loop
            if loop is not None:
                if not 0 <= loop < len(states):
                    raise UsageError(f"loop: there is no state {loop}")
                meta = document.meta
                if meta.loop_action:
                    back = self._decode_step(
                        meta.loop_action, meta.loop_arguments, states[loop], "#meta"
                    )
                    steps.append(back)
                elif loop < len(steps):
                    raise UsageError("#meta: this does not say which action leads back")
        return Behaviour(states[0], tuple(steps), loop)

    def decode_states(self, found: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
        """Decode the states of a file. **Errors** UsageError if one does not fit the protocol."""
        with self.universe:
            return [self._decode_state(raw, index) for index, raw in enumerate(found)]

    def _decode_step(self, action: str, raw: Any, state: dict[str, Any], place: str) -> Step:
        """Decode the arguments of an action, and pair them with the state that it leads to."""
        types = self.action_parameter_types(action)
        if not isinstance(raw, dict):
            raise UsageError(f"{place}.arguments: expected an object")
        arguments = {}
        for name, value in raw.items():
            if name not in types:
                raise UsageError(f"{place}: {action} has no parameter {name}")
            arguments[name] = self.decode(value, types[name], f"{place}.arguments.{name}")
        return Step(action, {name: arguments[name] for name in types if name in arguments}, state)

    def action_parameter_types(self, action: str) -> dict[str, Any]:
        """The types of an action's parameters, those that the model adds included."""
        method = self._actions.get(action)
        if method is not None:
            return action_parameters(self.protocol, method)
        if action == "restart":
            return {"node": node_sort(self.protocol)}
        fault, _, network = action.partition("_")  # of several networks, it names one
        if fault in ("lose", "duplicate"):
            meant = [t for name, t in self.fields.items() if network in ("", name)]
            kinds = [get_args(t)[0] for t in meant if get_origin(t) is Network]
            if kinds:
                return {"m": Union[tuple(kinds)]}  # noqa: UP007  # of a list that is computed
        raise UsageError(f"{self.protocol.__name__} has no action {action}")

    def _encode_state(self, state: Mapping[str, Any]) -> dict[str, Any]:
        return {name: encode(state[name], t) for name, t in self.fields.items()}

    def _decode_state(self, raw: Mapping[str, Any], index: int) -> dict[str, Any]:
        state = {}
        for name, t in self.fields.items():
            if name not in raw:
                raise UsageError(f"states[{index}]: there is no value for {name}")
            text = encode_json(raw[name])
            if name not in self._last or self._last[name][0] != text:  # else the states share it
                self._last[name] = text, self.decode(raw[name], t, f"states[{index}].{name}")
            state[name] = self._last[name][1]
        return state

    # ------------------------------------------------------------------------------ decoding
    def decode(self, raw: Any, t: Any, where: str) -> Any:
        """Decode ``raw`` as a value of type ``t``; call it inside the universe. Records are
        memoised, because a message occurs in many states."""
        if not (isinstance(raw, dict) and "tag" in raw):
            return self._decode_uncached(raw, t, where)
        key = t, encode_json(raw)
        if key not in self._records:
            added = (y for x in alternatives(t) for y in self._extensions.get(x, ()))
            own = next((x for x in added if x.__name__ == raw["tag"]), t)
            self._records[key] = self._decode_uncached(raw, own, where)
        return self._records[key]

    def _decode_uncached(self, raw: Any, t: Any, where: str) -> Any:
        def type_error() -> UsageError:
            return UsageError(
                f"{where}: expected {format_type_annotation(t)}, found {_truncate_json(raw)}"
            )

        def decode_element(value: Any, kind: Any, place: object) -> Any:
            return self.decode(value, kind, f"{where}[{place}]")

        def tagged_items(tag: str) -> list[Any]:
            if not isinstance(raw, dict) or raw.keys() != {tag} or not isinstance(raw[tag], list):
                raise type_error()
            found: list[Any] = raw[tag]
            return found

        def map_entries() -> list[tuple[Any, Any]]:
            found = tagged_items("#map")
            if not all(isinstance(pair, list) and len(pair) == 2 for pair in found):
                raise type_error()
            return [(key, value) for key, value in found]

        arguments = get_args(t)
        match get_origin(t):
            case None if t in (bool, str) and type(raw) is t:
                return raw
            case None if t is bytes and type(raw) is str and max(raw, default="") <= "\xff":
                return raw.encode("latin-1")
            case None if t is int:
                number = decode_integer(raw)
                if number is None:
                    raise type_error()
                return number
            case None if t in (None, NoneType) and raw == NONE:
                return None
            case None if isinstance(t, type) and issubclass(t, SubsetOf):
                members = frozenset(
                    decode_element(x, t.base(), i) for i, x in enumerate(tagged_items("#set"))
                )
                for subset in elements(t):
                    if subset.members == members:
                        return subset
                raise type_error()
            case None if isinstance(t, type) and issubclass(t, Sort | Enum):
                for element in elements(t):
                    named = isinstance(element, Sort) and element.is_named(str(raw))
                    if named or render(element) == raw:
                        return element
                raise type_error()
            case None if isinstance(t, type) and getattr(t, "__record__", False):
                types = hints_of(t)
                match raw:
                    case {"tag": t.__name__, "value": dict(inside), **rest} if not rest:
                        if inside.keys() != types.keys():
                            raise type_error()
                    case _:
                        raise type_error()
                return t(
                    **{
                        name: self.decode(inside[name], kind, f"{where}.{name}")
                        for name, kind in types.items()
                    }
                )
            case origin if origin in (Union, UnionType):
                return self._decode_union(raw, t, where, type_error)
            case origin if origin is tuple and len(arguments) == 2 and arguments[1] is ...:
                if not isinstance(raw, list):
                    raise type_error()
                return tuple(decode_element(x, arguments[0], i) for i, x in enumerate(raw))
            case origin if origin is tuple:
                items = tagged_items("#tup")
                if len(items) != len(arguments):
                    raise type_error()
                return tuple(
                    decode_element(x, a, i)
                    for i, (x, a) in enumerate(zip(items, arguments, strict=True))
                )
            case origin if origin in (frozenset, Set):
                found = frozenset(
                    decode_element(x, arguments[0], i) for i, x in enumerate(tagged_items("#set"))
                )
                return found if origin is frozenset else Set(found)
            case origin if origin is Bag:
                counts = self._decode_bag_multiplicities(map_entries(), arguments[0], where)
                return Bag(x for x, n in counts.items() for _ in range(n))
            case origin if origin is Map:
                entries: dict[Any, Any] = {}
                for i, (k, v) in enumerate(map_entries()):
                    key = decode_element(k, arguments[0], i)
                    _add_entry(entries, key, decode_element(v, arguments[1], i), where)
                keys = map_keys(t)
                if entries.keys() != set(keys):
                    raise UsageError(f"{where}: a map has one entry for each key of the sort")
                return Map({k: entries[k] for k in keys})
            case origin if origin is Network:
                return self._decode_network(arguments[0], where, tagged_items, map_entries)
            case _:
                raise type_error()

    def _decode_union(self, raw: Any, t: Any, where: str, wrong: Callable[[], UsageError]) -> Any:
        """Decode None, a record by its tag, or the only other member of the union."""
        tag = raw.get("tag") if isinstance(raw, dict) else None
        others = []
        for kind in get_args(t):
            if kind is NoneType:
                if raw == NONE:
                    return None
            elif getattr(kind, "__record__", False):
                if kind.__name__ == tag:
                    return self._decode_uncached(raw, kind, where)
            else:
                others.append(kind)
        if len(others) != 1:
            raise wrong()
        return self.decode(raw, others[0], where)

    def _decode_bag_multiplicities(
        self, pairs: list[tuple[Any, Any]], t: Any, where: str
    ) -> dict[Any, int]:
        counts: dict[Any, int] = {}
        for i, (x, n) in enumerate(pairs):
            count = decode_integer(n)
            if count is None or count < 1:
                raise UsageError(f"{where}[{i}]: expected a count, found {_truncate_json(n)}")
            _add_entry(counts, self.decode(x, t, f"{where}[{i}]"), count, where)
        return counts

    def _decode_network(
        self,
        t: Any,
        where: str,
        parts: Callable[[str], list[Any]],
        pairs: Callable[[], list[tuple[Any, Any]]],
    ) -> Network[Any]:
        network: Network[Any] = Network()
        match network._model:
            case SetNetwork():
                found = [self.decode(x, t, f"{where}[{i}]") for i, x in enumerate(parts("#set"))]
                network._bag = dict.fromkeys(found, 1)
            case FifoNetwork():
                for i, (channel, queue) in enumerate(pairs()):
                    if not isinstance(queue, list) or not queue:
                        raise UsageError(f"{where}[{i}]: expected a queue of messages")
                    messages = tuple(
                        self.decode(x, t, f"{where}[{i}][{j}]") for j, x in enumerate(queue)
                    )
                    ends = messages[0].source, messages[0].dest
                    if not _names_channel(channel, ends):
                        raise UsageError(f"{where}[{i}]: these messages are of another channel")
                    _add_entry(network._queues, ends, messages, where)
            case _:
                network._bag = self._decode_bag_multiplicities(pairs(), t, where)
        return network


def _add_entry(entries: dict[Any, Any], key: Any, value: Any, where: str) -> None:
    if entries.setdefault(key, value) != value:
        raise UsageError(f"{where}: the key {render(key)} occurs twice, with different values")


def _names_channel(raw: Any, ends: tuple[Any, Any]) -> bool:
    """Return whether the key of a queue names this source and destination."""
    match raw:
        case {"#tup": [_, _] as names} | ([_, _] as names):
            return all(
                end.is_named(str(name))
                if isinstance(end, Sort)
                else name in (end, render(end), encode(end, None))
                for name, end in zip(names, ends, strict=True)
            )
        case _:
            return False


def model_from_meta(meta: TraceMetadata, protocol: type[Protocol]) -> Model:
    """Rebuild the instance of ``protocol`` that a file describes. **Errors** UsageError."""
    sorts = {sort.__name__: sort for sort in sorts_of(protocol)}
    for name in (*meta.sizes, *meta.quorums):
        if name not in sorts:
            raise UsageError(f"the trace speaks of the sort {name}, not of {protocol.__name__}")
    explicitly: dict[type[SubsetOf[Any]], QuorumSystem] = {}
    for name, sets in meta.quorums.items():
        sort = sorts[name]
        if not issubclass(sort, SubsetOf):
            raise UsageError(f"the trace gives quorums for {name}, which is no sort of quorums")
        origin = sort.base().origin
        explicitly[sort] = explicit(*([i - origin + 1 for i in q] for q in sets))
    model = Model(
        name=meta.model or "of the trace",
        protocol=protocol,
        sizes={sorts[name]: size for name, size in meta.sizes.items()},
        quorums=explicitly,
        network=parse_network(meta.network) if meta.network else None,
        restarts=meta.restarts,
        fairness=[_decode_fairness(said) for said in meta.fairness],
        assume=False,
    )
    declared = constants_of(protocol)
    constants = {}
    for name, raw in meta.constants.items():
        if name not in declared:
            raise UsageError(f"the trace binds {name}, no constant of {protocol.__name__}")
        constants[name] = _decode_constant(raw, declared[name].annotation(), name, model)
    model = replace(model, constants=constants)
    if ("network" in meta.var_types) != ("network" in fields_of(protocol)) or meta.restarts:
        model = apply_faults_to_cluster(model, meta.restarts or None)
    return model


def _encode_fairness(assumed: Fairness) -> FairnessMeta:
    if isinstance(assumed, FaultAssumption):
        return FairnessMeta(assumed.kind.value, [*assumed.methods], [], assumed.nodes, assumed.down)
    return FairnessMeta(assumed.strength.value, list(assumed.actions), list(assumed.each))


def _decode_fairness(said: FairnessMeta) -> Fairness:
    """Decode a fairness assumption. **Errors** UsageError."""
    if said.strength in [x.value for x in Kind]:
        own = Kind(said.strength), tuple(said.actions), said.nodes, said.down
        return FaultAssumption(Strength.WEAK, (), (), (), *own)
    known = {s.value: s for s in Strength}
    if said.strength not in known:
        raise UsageError(f"#meta.fairness: there is no {said.strength!r} fairness")
    return Fairness(known[said.strength], tuple(said.actions), tuple(said.each))


def _decode_constant(raw: Any, t: Any, name: str, model: Model) -> Any:
    """Decode a constant. It needs only the elements of sorts, not the finished universe."""
    sizes = {
        sort: tuple(sort.element(i) for i in range(size)) for sort, size in model.sizes.items()
    }
    universe = Universe(dict(sizes))
    with universe:
        return ItfCodec(model.protocol, universe).decode(raw, t, f"#meta.constants.{name}")


# ---------------------------------------------------------------------------------- encoding
def encode(value: Any, t: Any) -> Any:
    """Encode a value as ITF. The type ``t``, if known, distinguishes sequences from tuples."""
    arguments = get_args(t)
    match value:
        case bool():
            return value
        case int():
            return _encode_bigint(value)
        case None:
            return NONE
        case SubsetOf():
            return {"#set": [render(x) for x in value]}
        case Sort() | Enum():
            return render(value)
        case str():
            return value
        case bytes():
            return value.decode("latin-1")
        case tuple() if not is_record(value):
            return _encode_tuple(value, t)
        case frozenset() | Set():
            inner = _element_type(t, frozenset, Set)
            return {"#set": [encode(x, inner) for x in sort_values(value)]}
        case Bag():
            inner = arguments[0] if arguments else None
            return {
                "#map": [
                    [encode(x, inner), _encode_bigint(value.count(x))] for x in sort_values(value)
                ]
            }
        case Map():
            key, item = arguments or (None, None)
            return {"#map": [[encode(k, key), encode(v, item)] for k, v in value.items()]}
        case Network():
            return _encode_network(value, arguments[0] if arguments else None)
        case _ if is_record(value):
            types = hints_of(type(value))
            inside = {name: encode(part, types[name]) for name, part in record_fields(value)}
            return {"tag": type(value).__name__, "value": inside}
        case _:  # such as a float, in node code that is not translated
            return {"#unserializable": repr(value)}


def _encode_tuple(value: tuple[Any, ...], t: Any) -> Any:
    for kind in (t, *_union_type_alternatives(t)):
        arguments = get_args(kind)
        if get_origin(kind) is tuple:
            if len(arguments) == 2 and arguments[1] is ...:
                return [encode(x, arguments[0]) for x in value]
            return {"#tup": [encode(x, a) for x, a in zip(value, arguments, strict=True)]}
    return [encode(x, None) for x in value]


def _encode_network(network: Network[Any], t: Any) -> Any:
    match network._model:
        case SetNetwork():
            return {"#set": [encode(m, t) for m in sort_values(network._bag)]}
        case FifoNetwork():
            queues = network._queues
            return {
                "#map": [
                    [{"#tup": list(map(render, ends))}, [encode(m, t) for m in queues[ends]]]
                    for ends in sort_values(queues)
                ]
            }
        case _:
            bag = network._bag
            return {"#map": [[encode(m, t), _encode_bigint(bag[m])] for m in sort_values(bag)]}


def _union_type_alternatives(t: Any) -> tuple[Any, ...]:
    return get_args(t) if get_origin(t) in (Union, UnionType) else ()


def _element_type(t: Any, *origins: type[Any]) -> Any:
    """The element type of a collection, found through ``T | None``."""
    return next(
        (get_args(k)[0] for k in (t, *_union_type_alternatives(t)) if get_origin(k) in origins),
        None,
    )


def _encode_bigint(number: int) -> dict[str, str]:
    return {"#bigint": str(number)}


def decode_integer(raw: Any) -> int | None:
    """Decode an integer, which other tools write as a plain number when it is small."""
    match raw:
        case bool():
            return None
        case int():
            return raw
        case float() if raw.is_integer():
            return int(raw)
        case {"#bigint": str(text), **rest} if not rest:
            digits = text.removeprefix("-")
            return int(text) if digits.isascii() and digits.isdigit() else None
        case _:
            return None


def format_type_annotation(t: Any) -> str:
    """Format a type as the specification writes it: ``Map[Acceptor, Ballot | None]``."""
    arguments = get_args(t)
    if t in (None, NoneType):
        return "None"
    if t is ...:
        return "..."
    if get_origin(t) in (Union, UnionType):
        return " | ".join(map(format_type_annotation, arguments))
    name = getattr(get_origin(t) or t, "__name__", str(t))
    return f"{name}[{', '.join(map(format_type_annotation, arguments))}]" if arguments else name


def _truncate_json(raw: Any) -> str:
    text = "".join(itertools.islice(encode_json(raw).decode(), 61))
    return text if len(text) <= 60 else text[:59] + "…"
