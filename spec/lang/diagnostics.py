"""The diagnostics: every error that a specification can contain, with its code and advice.

Codes are stable: BP1xx declarations, BP2xx statements, BP3xx expressions, BP4xx sorts of values,
BP5xx run-time errors, BP6xx models, BP7xx files, BP8xx proofs. ``docs/reference/diagnostics`` lists
them with an example each.

They are one table in one file, however long, so that codes can be compared and numbered together.
"""

from __future__ import annotations

from enum import Enum
from typing import Any, NamedTuple

from .errors import Span, SpecError

__all__ = ["Diagnostic"]


class _Limit(NamedTuple):
    """The row of a construct that the front end does not translate, but that may be correct Python.
    Node code with one runs untranslated, and is checked as it runs. Any other row is a mistake."""

    code: str
    message: str
    advice: str


class Diagnostic(Enum):
    """One kind of error: code, message and advice, with ``{placeholders}`` for :meth:`error`."""

    # ------------------------------------------------------------------ BP1xx declarations
    NO_SOURCE = _Limit(
        "BP101",
        "the source text of {name} cannot be read",
        "put the protocol in a .py file or a notebook: Python has not kept this text",
    )
    NOT_A_PROTOCOL = (
        "BP102",
        "{name} is not a protocol",
        "write `class {name}(Protocol):`",
    )
    NO_INIT = (
        "BP103",
        "{protocol} does not define its initial states",
        "write `def init(self) -> None:` and give every field a value there",
    )
    FIELD_NOT_INITIALISED = (
        "BP104",
        "init() does not assign self.{name}",
        "assign every declared field in init(), such as `self.{name} = fill(Server, None)`",
    )
    FIELD_TYPE = _Limit(
        "BP105",
        "the type {type} is outside the specification language",
        "use sorts, enums, records and unions of records, bool, int, str, T | None, tuple, list, "
        "set, frozenset, dict, Map, Set, and for fields Bag and Network",
    )
    MAP_KEY = _Limit(
        "BP106",
        "a map cannot have keys of type {type}",
        "use a sort, an enumeration or a tuple of them as the key: maps are total",
    )
    NESTED_STATE = _Limit(
        "BP107",
        "{type} can only be the type of a whole state field",
        "inside values write set[T], list[T] or dict[K, V]",
    )
    PARAMETER_WITHOUT_TYPE = _Limit(
        "BP108",
        "the parameter {name} has no type",
        "annotate it with its type, as in `{name}: int`, `{name}: bool` or `{name}: Server`",
    )
    PARAMETER_WITHOUT_DOMAIN = _Limit(
        "BP109",
        "the parameter {name} of type {type} has no domain",
        "write `require({name} in {domain})` at the top level of the action, before {name} is used",
    )
    PARAMETER_DEFAULT = _Limit(
        "BP110",
        "a parameter cannot have a default value here",
        "remove it: every possible value of an action's parameter is tried, and a helper's "
        "default must be an immutable constant",
    )
    PARAMETER_STAR = _Limit(
        "BP111",
        "`*`, `**` and `/` in parameters are outside the specification language",
        "name each parameter and give it a type, as in `a: Server, b: Server`",
    )
    INVARIANT_PARAMETERS = (
        "BP112",
        "{name}() is marked @{kind}, and takes parameters",
        "write `def {name}(self) -> {result}:`, and quantify inside, as in "
        "`all(... for s in Server)`",
    )
    STEP_INVARIANT_PARAMETERS = (
        "BP113",
        "a step invariant takes the state after the step as its only parameter",
        "write `def {name}(self, after: Self) -> bool:`",
    )
    PROPERTY_WRITES = (
        "BP114",
        "{name}() is marked @{kind}, and must not change the state",
        "a property may only read the state; move the change into an action",
    )
    OVERRIDE_NOT_MARKED = (
        "BP115",
        "{name}() overrides a method of {base} marked @{kind}, and is not marked itself",
        "put @{kind} above it",
    )
    RECURSIVE_HELPER = _Limit(
        "BP116",
        "{name}() calls itself",
        "rewrite it without recursion, as in `any(... for b in Ballot if b < c)`, or, if the "
        "helper returns a value, declare its depth: `@recursive(depth=4)`",
    )
    HELPER_WITHOUT_RETURN_TYPE = _Limit(
        "BP117",
        "the helper {name}() has no return type",
        "annotate it: `-> bool`, `-> Term | None`, or `-> None` if it only changes the state",
    )
    CONST_WITHOUT_TYPE = (
        "BP118",
        "the constant {name} has no type",
        "write `{name} = Const[int]()`",
    )
    SUBSET_WITHOUT_BASE = (
        "BP119",
        "{sort} does not name the sort that its elements are subsets of",
        "write `class {sort}(QuorumOf[Server])`",
    )
    VOLATILE_KEY = (
        "BP120",
        "the volatile field {name} is not indexed by node",
        "make it `Volatile[Map[Node, ...]]` with the same node sort in every volatile field: a "
        "restart resets the entries of one node",
    )
    RESTART_DEFINED = (
        "BP121",
        "{protocol} has its own {what}, and the model asks for restarts={restarts}",
        "remove restarts from the model; or remove `@action` and rename the method to "
        "`on_restart`, which each restart runs after it has reset the node's Volatile fields",
    )
    NOTHING_VOLATILE = (
        "BP122",
        "a restart would change nothing: no field of {protocol} is volatile",
        "mark what a crash loses, as in `role: Volatile[Map[Server, Role]]`, or define "
        "`on_restart(self, s: Server) -> None`",
    )
    ASYNC_OR_GENERATOR = _Limit(
        "BP123",
        "{name}() is a generator or async function",
        "write an ordinary method: a step is atomic",
    )
    ACTION_RETURNS = _Limit(
        "BP124",
        "{name}() is an action or a helper with `-> None`, but returns a value",
        "write `return` without a value, and store the result in a field",
    )
    NO_ACTIONS = (
        "BP125",
        "{protocol} has no action",
        "mark the methods that are steps with @action",
    )
    DECORATOR = _Limit(
        "BP126",
        "the decorator on {name}() is outside the specification language",
        "use one of @action, @invariant, @step_invariant, @reachable, @eventually, @leads_to, "
        "@always_eventually, @eventually_always, @assumption, @constraint, @terminal and "
        "@refines(...), or none for a helper",
    )
    HELPER_WRITES_AND_RETURNS = _Limit(
        "BP127",
        "{name}() changes the state or an argument, and is called inside an expression",
        "in an action, call it first and name its result: `result = ...{name}(...)`",
    )
    ASSUMPTION_READS_STATE = (
        "BP128",
        "the assumption {name} reads self.{field}",
        "an assumption is about constants and quorums; make it an @invariant",
    )
    REFINEMENT_FORM = (
        "BP129",
        "a refinement maps each state to a state of {abstract}",
        "assign locals if needed, write `x if c else y` for cases, and end with "
        "`return {abstract}(field=..., ...)`",
    )
    VOLATILE_INIT = (
        "BP130",
        "a restart cannot determine the initial value of {name}",
        "assign it in init() with `fill(...)` or `Map({{... for ... }})`, which give a value for "
        "each node",
    )
    RECURSIVE_RECORD = _Limit(
        "BP131",
        "a {record} would contain another {record}",
        "store an identifier of the other record instead, such as a number or an element of a "
        "sort: values must be finite",
    )
    TOO_DEEP = (
        "BP132",
        "{name} is nested too deeply to be translated",
        "move parts of its longest expressions into locals or helpers",
    )
    NO_SELF = (
        "BP133",
        "{name}() has no `self` parameter",
        "write `def {name}(self, ...)`",
    )
    CLASS_WITH_BEHAVIOUR = _Limit(
        "BP134",
        "{cls} has {what}, which is not supported",
        "only the Python engine would run it; write an ordinary method of a record or of the "
        "protocol",
    )
    LIVENESS_PARAMETER = (
        "BP135",
        "{name}() is marked @{kind}, and its parameter {parameter} has the type {type}",
        "the parameters of a liveness property range over a sort, an enumeration or bool; "
        "quantify over other values in its body",
    )
    SAME_NAME = (
        "BP136",
        "there are two classes named {name} in one specification; the other one is in {module}",
        "verdicts identify sorts, records and enumerations by name: rename one of them, or import "
        "the one that is meant",
    )
    DEFINED_TWICE = (
        "BP137",
        "{name} is defined twice, so the definition in line {line} has no effect",
        "rename one of them, or remove the one in line {line}",
    )
    FIELD_VALUE = (
        "BP138",
        "the class-level value of the field {name} has no effect",
        "write `self.{name} = {value}` in init(), and remove the value here",
    )
    HIDDEN_BY_BASE = (
        "BP139",
        "{protocol} inherits {name}() from {used}, which hides the one of {hidden} in {place}",
        "rename one of them, or define {name}() in {protocol}",
    )
    SAME_MEMBER = (
        "BP140",
        "{cls}.{name} and {cls}.{other} have the same value, so Python treats them as one member",
        "give {name} a value that no other member has",
    )
    SOURCE_DIFFERS = (
        "BP141",
        "the source text of {name}() is not the code that Python runs",
        "if the file was edited, import it again; define the method with a plain `def`, and do "
        "not wrap it or replace its code",
    )
    READ_BEFORE_INIT = _Limit(
        "BP142",
        "init() may read self.{name} before it has a value",
        "assign `self.{name}` first, on every path",
    )
    RESTART_HOOK_SIGNATURE = (
        "BP143",
        "on_restart() must take the node that restarts, and return nothing",
        "write `def on_restart(self, node: {sort}) -> None`",
    )
    NODE_CLASS = ("BP150", "{cls} {problem}", "{advice}")
    NOT_AS_WRITTEN = ("BP151", "{problem}", "{advice}")
    # -------------------------------------------------------------------- BP2xx statements
    STATEMENT = _Limit(
        "BP201",
        "`{statement}` is outside the specification language",
        "use require, assert, assignment, if/else, match, for, while, and return",
    )
    WHILE = _Limit(
        "BP202",
        "`else` on a while loop without `break` is outside the specification language",
        "after the loop, write `if not (...):` with the loop's condition",
    )
    UNDECLARED_FIELD = _Limit(
        "BP203",
        "self.{name} is not declared",
        "the fields are {fields}; declare a new one in the class body with its type, as in "
        "`{name}: Map[Server, int]`",
    )
    ASSIGN_TARGET = _Limit(
        "BP204",
        "this cannot be assigned to",
        "assign to a local name, to a field `self.f`, or to one entry `self.f[key]`",
    )
    ASSIGN_TO_CONSTANT = _Limit(
        "BP205",
        "self.{name} is a {what} and cannot be assigned",
        "declare a state field for a value that changes",
    )
    ASSIGN_TO_ATTRIBUTE = _Limit(
        "BP206",
        "a record is immutable",
        "assign a new record: `self.f[k] = Vote(ballot, value)`",
    )
    ASSIGN_TO_OTHER_STATE = (
        "BP207",
        "only the state `self` can be changed",
        "the state after a step is read-only: compute the value in a local",
    )
    LOOP_ORDER = _Limit(
        "BP208",
        "the result depends on the iteration order of the loop: {reason}",
        "{domain} is unordered; compute each `self.f[x] = ...` from the state before the loop, or "
        "use sum, min, max, any or all",
    )
    LOOP_ELSE = _Limit(
        "BP209",
        "`else` on a for loop that has no `break` is outside the specification language",
        "remove the `else:`, and write its statements after the loop",
    )
    LOOP_JUMP = _Limit(
        "BP210",
        "{domain} is unordered, so it is not defined which iterations run before this `break`",
        "choose the element with a parameter of the action, or test `any(...)`",
    )
    LOOP_TARGET = _Limit(
        "BP211",
        "this loop variable is outside the specification language",
        "use one name, or a tuple of names to unpack an element",
    )
    RETURN_IN_LOOP = _Limit(
        "BP212",
        "{domain} is unordered, so it is not defined which iteration reaches this `return` first",
        "search with any(...), all(...), min(...), max(...) or the(...)",
    )
    MATCH_PATTERN = _Limit(
        "BP213",
        "this pattern is outside the specification language",
        "use class patterns `case Promise(ballot=b)`, enum members, None, names, `|` and `_`; "
        "test a dict with `if`",
    )
    MATCH_SUBJECT = _Limit(
        "BP214",
        "{type} is never a {cls}",
        "remove the test, or apply it to a value whose type includes {cls}",
    )
    EXPRESSION_STATEMENT = _Limit(
        "BP215",
        "this expression has no effect",
        "write `require(...)` for a guard, `return ...` for a result, or assign the value",
    )
    SET_METHOD = _Limit(
        "BP216",
        "{type} has no operation `{method}`",
        "{operations}",
    )
    METHOD_ON_NON_FIELD = _Limit(
        "BP217",
        "`.{method}()` cannot change anything here",
        "write `{example}`",
    )
    UNDEFINED_LOCAL = _Limit(
        "BP218",
        "{name} may be unassigned here",
        "assign it before the branches, or in each of them",
    )
    LOCAL_TYPE_CHANGES = _Limit(
        "BP219",
        "{name} was {old} and becomes {new}",
        "use another name: an action's parameter is fixed, and values that meet need a common type",
    )
    REQUIRE_IN_PROPERTY = (
        "BP220",
        "require() is allowed only in actions",
        "return a bool: `return implies(premise, conclusion)`",
    )
    SUPER_CALL = _Limit(
        "BP221",
        "super() cannot be used like this: {problem}",
        "write `super().{method}(...)`, in a method that overrides another {method}",
    )
    AUGMENTED = _Limit(
        "BP222",
        "the operator `{operator}=` is outside the specification language",
        "use +=, -=, *=, //= and %= on int, += on sequences, |=, &= and -= on frozensets",
    )
    MISSING_RETURN = _Limit(
        "BP223",
        "{name}() may end without returning a value",
        "return a value on every path, with `return None` where there is none",
    )
    ALIAS = _Limit(
        "BP224",
        "{name} would be an alias of self.{field}, and change with it",
        "write `self.{field}` where it is needed{copy}",
    )
    ASSIGN_TO_ELEMENT = _Limit(
        "BP225",
        "an element of {type} cannot be replaced",
        "build a new sequence, as in `log[:i] + (x,) + log[i + 1:]`",
    )
    SHARED_SET = _Limit(
        "BP226",
        "`{operator}=` changes the set {name} in place, and {other} may be the same set",
        "write `{name} = {name} {operator} ...`, which creates a new set",
    )
    SHARED_OBJECT = _Limit(
        "BP227",
        "this changes a {type} in place that {other} may also refer to",
        "copy it where it is shared, as in `{copy}`",
    )
    STALE_REFERENCE = _Limit(
        "BP228",
        "{name} names a part of {root} that may have been replaced since",
        "write `{place}` here instead of {name}; only to read the old value, copy it earlier",
    )
    READ_ONLY = _Limit(
        "BP229",
        "`{target}` cannot be changed in place here",
        "{advice}",
    )
    # ------------------------------------------------------------------- BP3xx expressions
    EXPRESSION = _Limit(
        "BP301",
        "{what} is outside the specification language",
        "{advice}",
    )
    UNKNOWN_NAME = (
        "BP302",
        "the name {name} is not defined",
        "define or import it; locals must be assigned before they are used",
    )
    FOREIGN_OBJECT = _Limit(
        "BP303",
        "{name} is {kind}, which a specification cannot use as a value",
        "from outside the class, a specification can use sorts, records, enumerations, functions, "
        "and immutable constants: an int, bool, str or member, or a tuple or frozenset of them",
    )
    FOREIGN_CALL = _Limit(
        "BP304",
        "{name}() cannot be called in a specification",
        "write a function or method with annotations; the language reference lists the supported "
        "built-in functions",
    )
    LAMBDA = _Limit(
        "BP305",
        "a lambda can only be called, or be the `key` of sorted, min or max",
        "write a helper method",
    )
    LIST_DISPLAY = _Limit(
        "BP306",
        "this is a list, but a tuple is needed here",
        "write a tuple `(x, y)` or `tuple(... for ...)`, or declare the type as `list[...]`",
    )
    DICT_DISPLAY = _Limit(
        "BP307",
        "this is a dict, but a Map is needed here",
        "write `fill(Server, 0)`, or `Map({{k: ... for k in Server}})`",
    )
    FLOAT = _Limit(
        "BP308",
        "{value} is not a value of the specification language",
        "write an int, and count in smaller units if necessary",
    )
    ARITHMETIC = _Limit(
        "BP309",
        "`{operator}` is not defined for {left} and {right}",
        "use +, -, *, // and % on int, + on sequences, |, & and - on sets, `and` and `or` on bools",
    )
    IS_NOT_NONE = _Limit(
        "BP310",
        "`is` compares identity, which values do not have",
        "write == or !=; `is` is only for None and members of enumerations",
    )
    CONDITION_NOT_BOOL = _Limit(
        "BP311",
        "expected a bool, found {type}",
        "write an explicit comparison, such as `x is not None`, `x > 0` or `len(x) > 0`",
    )
    NOT_ITERABLE = _Limit(
        "BP312",
        "{type} is not iterable",
        "iterate over a sort, an enumeration, a set, a quorum, a sequence or range(...)",
    )
    COMPREHENSION_TARGET = _Limit(
        "BP313",
        "this comprehension variable is outside the specification language",
        "use one name, or a tuple of names to unpack an element",
    )
    SLICE = _Limit(
        "BP314",
        "this slice is outside the specification language",
        "write `log[:n]`, `log[n:]` or `log[m:n]` with indices counted from the start",
    )
    NEGATIVE_INDEX = _Limit(
        "BP315",
        "a negative index must be written as a number",
        "write `log[-1]` for the last element",
    )
    KEYWORD_ARGUMENTS = _Limit(
        "BP316",
        "{name}() cannot take this argument by keyword",
        "give the arguments by position, in the order of the definition",
    )
    ARGUMENT_COUNT = _Limit(
        "BP317",
        "{name}() takes {expected}, not {found}",
        "give one argument for each parameter",
    )
    RECORD_FIELDS = _Limit(
        "BP318",
        "{record} has the fields {fields}",
        "give each of them once, in order or by name",
    )
    MIN_MAX = _Limit(
        "BP319",
        "{name}() needs two values or a comprehension, of an ordered type",
        "write `max(a, b)` or `max((m.ballot for m in ...), default=None)`; a sort is "
        "ordered if it extends TotalOrder",
    )
    SUM_OF = _Limit(
        "BP320",
        "sum() adds int, not {type}",
        "count with `sum(1 for x in ... if ...)`",
    )
    LEN_OF = _Limit(
        "BP321",
        "{type} has no length",
        "len() is for sequences, sets, bags and sorts",
    )
    ENUM_MEMBER = _Limit(
        "BP322",
        "{cls} has no member {name}",
        "its members are {members}",
    )
    STRING = _Limit(
        "BP323",
        "strings cannot be built: they only serve as names",
        "write a string literal, or keep the parts in a tuple or record",
    )
    GENERATOR_ALONE = _Limit(
        "BP324",
        "a generator expression must be the argument of a built-in function such as all or sum",
        "write a set `{{... for ...}}` for a collection of values",
    )
    WALRUS = _Limit(
        "BP325",
        "`:=` is supported only for what a statement evaluates first",
        "assign to the name in a separate statement",
    )
    TUPLE_FROM_SET = _Limit(
        "BP326",
        "{type} is unordered, so its elements cannot form a sequence",
        "write `frozenset(...)` if the order does not matter, or `sorted(...)` to define one",
    )
    METHOD_NOT_CALLED = _Limit(
        "BP327",
        "self.{name} is a method",
        "call it: `self.{name}(...)`",
    )
    FIELD_CALLED = _Limit(
        "BP328",
        "self.{name} is a state field, not a method",
        "read it as `self.{name}`, or an entry of it as `self.{name}[key]`",
    )
    UNKNOWN_METHOD = _Limit(
        "BP329",
        "{protocol} has no method {name}",
        "its methods are {methods}",
    )
    NO_COMPREHENSION = _Limit(
        "BP330",
        "{name}() needs a collection or a comprehension here",
        "write `{name}(... for x in ...)`",
    )
    NETWORK_VALUE = _Limit(
        "BP331",
        "the messages in self.{name} cannot be read as a value",
        "write `self.{name}.send(m)`, `self.{name}.receive(m)`, `m in self.{name}`, `for m in "
        "self.{name}` or `for m in self.{name}.of(Message)`; declare a Set to inspect messages in "
        "other ways",
    )
    SORT_AS_VALUE = _Limit(
        "BP332",
        "{name} is a sort, not a value",
        "write `frozenset({name})` for the set of its elements, or choose one with a parameter",
    )
    STATE_OPERATOR = _Limit(
        "BP333",
        "self.{name} is a {kind}, which changes in place and has no `{operator}`",
        "write `frozenset(self.{name})` for the elements it has now",
    )
    NO_VALUE = _Limit(
        "BP334",
        "{name}() is declared `-> None` and has no value",
        "call it as a separate statement",
    )
    PARTIAL_MAP = _Limit(
        "BP335",
        "this does not give exactly one entry to every {key}",
        "write `{example}`, without a condition",
    )
    SET_DISPLAY = _Limit(
        "BP336",
        "a set is mutable, but an immutable value is needed here",
        "write `frozenset({text})`",
    )
    WHOLE_STATE = _Limit(
        "BP337",
        "{name} is a whole state, not a value",
        "read its fields, as in `{name}.f`, and compare them one by one",
    )
    NOT_A_TRUTH_VALUE = _Limit(
        "BP338",
        "this may not be a bool: `and` and `or` give one of their operands",
        "write `len(x) > 0` for each operand x that is a collection, or `x if x else y` to choose "
        "between two",
    )
    ORDER_DEPENDENT = _Limit(
        "BP339",
        "the result of {name}() depends on the order of `{values}`, which is not defined",
        "{advice}",
    )
    UNHASHABLE = _Limit(
        "BP340",
        "{type} is mutable, so it cannot be an element of a set or a key",
        "use a tuple, a frozenset or `@dataclass(frozen=True)` instead",
    )
    UNBOUNDED_TYPE = _Limit(
        "BP341",
        "all_values() cannot list the values of {type}",
        "write a `Literal[...]` for a string, and a frozenset for a set or a dict",
    )
    # ------------------------------------------------------------------------- BP4xx sorts
    NO_ORDER = _Limit(
        "BP401",
        "there is no order on {types}",
        "compare int, or elements of one TotalOrder; on frozensets, <= and >= test for a subset",
    )
    INCOMPARABLE = (
        "BP402",
        "{left} cannot be compared with {right}",
        "compare values of one type",
    )
    NEVER_MEMBER = (
        "BP403",
        "{element} is never an element of {collection}",
        "look in a collection whose elements have this type",
    )
    EXPECTED = _Limit(
        "BP404",
        "expected {expected}, found {found}",
        "give a value of the declared type",
    )
    NO_FIELD = _Limit(
        "BP405",
        "{type} has no field {name}",
        "{advice}",
    )
    KEY_TYPE = _Limit(
        "BP406",
        "the key must be {expected}, not {found}",
        "{advice}",
    )
    NOT_INDEXABLE = _Limit(
        "BP407",
        "{type} cannot be indexed",
        "index a map or a sequence; for a set, write `sorted(...)[i]`",
    )
    BRANCHES_DIFFER = _Limit(
        "BP408",
        "the branches have different types, {left} and {right}",
        "give both the same type; None and T together have the type T | None",
    )
    ELEMENT_TYPE = _Limit(
        "BP409",
        "{found} is not the element type of {collection}",
        "give an element of the declared type, or declare the field with this type too",
    )
    ISINSTANCE = _Limit(
        "BP410",
        "{name} needs the name of one record class",
        "write `{example}`",
    )
    UNION_FIELD = _Limit(
        "BP411",
        "not every record in {type} has the field {name}",
        "test the record class first: `isinstance({expression}, {record}) and ...`, or `match`",
    )
    EMPTY_COLLECTION_TYPE = _Limit(
        "BP412",
        "the type of this value cannot be inferred",
        "annotate the name, as in `{example}`",
    )
    TUPLE_INDEX = _Limit(
        "BP413",
        "{type} has no element `{index}`",
        "write a literal index from 0 to {last}, or use a record with named fields",
    )
    STATE_AS_VALUE = _Limit(
        "BP414",
        "self.{name} is a {kind}, which changes in place, but an immutable value is needed here",
        "{advice}",
    )
    # ---------------------------------------------------------------------- BP5xx run time
    NO_INSTANCE = (
        "BP501",
        "the elements of a sort are only known inside a model",
        "move this into a method of the protocol, or a node's on_start(); "
        "a test writes `with model.universe():` around it",
    )
    UNSIZED_SORT = (
        "BP502",
        "the model gives no size to {sort}",
        "add `{sort}: 2` to its sizes",
    )
    KEY_MISSING = (
        "BP503",
        "there is no entry for {key}",
        "test it first with `in`, or give every key an entry in init()",
    )
    INDEX_OUT_OF_RANGE = (
        "BP504",
        "index {index} is outside a sequence of length {length}",
        "guard it: `require({guard})`, or the same before `and`",
    )
    NONE_USED = (
        "BP505",
        "`{expression}` is None here",
        "{advice}",
    )
    BAG_REMOVE = (
        "BP506",
        "the bag holds no copy of {element}",
        "guard it: `require({guard})`",
    )
    MIN_OF_EMPTY = (
        "BP507",
        "{name}() of nothing",
        "give a default, as in `{name}((... for ...), default=None)`, or guard it with any(...)",
    )
    WRONG_RECORD = (
        "BP508",
        "this is a {found} here, which has no field {name}",
        "test the record class first: isinstance(m, ...) or `match`",
    )
    NEGATIVE_BOUND = (
        "BP509",
        "a slice cannot begin or end at {bound}",
        "guard it: `require({guard})`; indices count from the start",
    )
    SEQUENCE_BOUND = (
        "BP510",
        "self.{field} holds a sequence of length {length}; the model allows {bound}",
        "add a guard or a @constraint that keeps it shorter, or raise `lengths` in the model",
    )
    INTEGER_BOUND = (
        "BP511",
        "self.{field} holds {value}; the model allows {low}..{high}",
        "add a guard or a @constraint that keeps it in range, or widen `integers` in the model",
    )
    PYTHON_ERROR = (
        "BP512",
        "Python says: {error}",
        "correct the expression, or guard it with require(...)",
    )
    UNKNOWN_STATE_FIELD = (
        "BP513",
        "{protocol} has no state field {name}",
        "its fields are {fields}; declare a new one in the class body with its type",
    )
    STATE_FIELD_MISSING = (
        "BP514",
        "a state of {protocol} needs a value for {name}",
        "give every field a value",
    )
    DIVISION_BY_ZERO = (
        "BP515",
        "division by zero: {divisor} is 0 here",
        "guard it: `require({divisor} != 0)`, or the same before `and`",
    )
    NOT_ONE = (
        "BP516",
        "the() is given {count} different values, and needs exactly one",
        "guard it so that there is one; to choose among several, use min() or a parameter",
    )
    RECURSION_DEPTH = (
        "BP517",
        "@recursive needs a depth from 1 to {most}",
        "give the maximum number of nested calls, as in `@recursive(depth=4)`",
    )
    RECURSION_TOO_DEEP = (
        "BP518",
        "{name}() exceeds its recursion depth of {depth}",
        "raise the depth in `@recursive(depth={depth})`, or make sure that the recursion "
        "terminates",
    )
    ERROR_IN_SOME_ORDER = (
        "BP519",
        "this raises an error for some elements of a set, which Python may take first{others}",
        "guard the condition, as in `len(log) > 0 and log[0]`, so that no element raises one",
    )
    ASSERTION_FAILS = (
        "BP520",
        "this assertion fails",
        "if it is meant as a guard, write `require(...)` instead of `assert`",
    )
    ENDLESS_LOOP = (
        "BP521",
        "this `while` has not ended after {limit} iterations",
        "make sure that it ends; write a longer loop as `for i in range(...)` with `break`",
    )
    TIE = (
        "BP522",
        "{choice} finds {one} and {other} equally good, so its result depends on their order",
        "{advice}",
    )
    TOO_MANY_OUTCOMES = (
        "BP523",
        "the model cannot try every result of this random choice: {problem}",
        "{advice}",
    )
    # ------------------------------------------------------------------------ BP6xx models
    SORT_WITHOUT_SIZE = (
        "BP601",
        "the size of {sort} is missing",
        "add `{sort}: {size}` to the sizes of the model, or give `--size {sort}={size}`",
    )
    EMPTY_SORT = (
        "BP602",
        "{sort} cannot have {size!r} elements",
        "a sort has at least one element",
    )
    EMPTY_QUORUM_SYSTEM = (
        "BP603",
        "there is no quorum in {sort}",
        "without one nothing is ever decided; name a quorum system that is not empty",
    )
    QUORUM_OUTSIDE = (
        "BP604",
        "a quorum names node {node}, but there are only {n} nodes",
        "number the nodes from 1",
    )
    WEIGHTS_MISMATCH = (
        "BP605",
        "there are {weights} weights for {n} nodes",
        "give one weight for each node",
    )
    GRID_MISMATCH = (
        "BP606",
        "a grid of {rows} rows of {width} does not have {n} nodes",
        "make rows times width equal to the number of nodes",
    )
    UNKNOWN_CONSTANT = (
        "BP607",
        "{protocol} has no constant {name}",
        "its constants are: {known}",
    )
    UNBOUND_CONSTANT = (
        "BP608",
        "the constant {name} is not bound",
        'add it to the model: `constants={{"{name}": ...}}`, or give `--const {name}=...`',
    )
    CONSTANT_VALUE = (
        "BP609",
        "the constant {name} cannot be {value!r}",
        "give a value of type {expected}; give elements of a sort by the number in their name",
    )
    CONSTANT_TYPE = (
        "BP610",
        "the constant {name} has the type {type}, which a model cannot bind",
        "use int, bool, a sort, an enumeration, or a tuple, frozenset or Map of them",
    )
    FIFO_WITHOUT_ENDS = (
        "BP611",
        "{record} has no source and destination, which a FIFO network needs to choose the channel",
        "give it the fields `source` and `dest`",
    )
    NETWORK_FAULT_ACTION = (
        "BP612",
        "{protocol} defines the action {name} itself, and so does its network model",
        "rename the action",
    )
    UNKNOWN_PROPERTY = (
        "BP613",
        "{protocol} has no property {name}",
        "its properties are: {known}",
    )
    NOT_A_SORT = (
        "BP614",
        "{name} is not {wanted}",
        "the keys of `{argument}` are the classes themselves, as in `{example}`",
    )
    QUORUM_SYSTEM_FAILS = (
        "BP615",
        "this quorum system fails for {n} nodes: {error}",
        "make it a function from the number of nodes to sets of node indices, counted from 0",
    )
    NOT_FAIRNESS = (
        "BP616",
        "{given} is not a fairness assumption",
        "write `fairness=[weakly_fair(...)]`, with the actions in the parentheses",
    )
    FAIR_ACTION = (
        "BP617",
        "fairness is assumed of {name}, which is not an action of {protocol}",
        "name the methods marked @action themselves, as in `weakly_fair({example})`",
    )
    FAIR_PARAMETER = (
        "BP618",
        "fairness is assumed for each {name}, which is not a parameter of all its actions; the "
        "parameters of {action} are: {known}",
        "name parameters that every one of the actions has, with the same type",
    )
    LIVENESS_SYMMETRY = (
        "BP619",
        "{name} is a liveness property, which cannot be checked with symmetry reduction",
        "turn symmetry off, or select the other properties with `properties`: a cycle of orbits "
        "need not be a cycle of states",
    )
    MODEL_TWICE = (
        "BP620",
        "two models of {protocol} are called {name}",
        "give each a unique name, so that it can be checked alone",
    )
    ENTRY_TWICE = (
        "BP621",
        "`{argument}` of the model `{model}` names {key} twice, and the first has no effect",
        "remove one of the two",
    )
    NOT_AN_EXPECTATION = (
        "BP622",
        "expect={given} is not a verdict",
        'write `expect=Holds()` or `expect=Violated("name")`, with the parentheses',
    )
    MODEL_ARGUMENT = (
        "BP623",
        "{argument}={given} is not {wanted}",
        "write `{example}`",
    )
    FAULT_ASSUMPTION = (
        "BP624",
        "the assumption of {assumption} {problem}",
        "{advice}",
    )
    # ------------------------------------------------------------------------- BP7xx files
    NO_MODELS = (
        "BP701",
        "MODELS of {name} is not a list of models",
        'write `MODELS = [Model(name="...", protocol=..., sizes={{...}})]`',
    )
    NOT_PYTHON = (
        "BP702",
        "this is not valid Python: {error}",
        "correct the marked code, or the code just before it",
    )
    IMPORT_FAILS = (
        "BP703",
        "an import fails: {error}",
        "specifications import `from ballotproof.spec.lang import *`, and other files of their "
        "folder by name",
    )
    LOADING_FAILS = (
        "BP704",
        "the file cannot be imported: {error}",
        "a specification only defines classes and MODELS; it runs nothing when it is imported",
    )
    ENCODING = (
        "BP705",
        "this file is not in {encoding}, the encoding that Python expects: {found}",
        "save the file as UTF-8, without a NUL byte or a comment that names another encoding",
    )

    # ------------------------------------------------------------------------ BP8xx proofs
    NO_PROOFS = (
        "BP801",
        "PROOFS of {name} is not a list of proofs",
        'write `PROOFS = [Proof(name="...", protocol=..., of=...)]`',
    )
    PROOF_NOT_EXTENSION = (
        "BP802",
        "{name} does not extend {of}, the protocol that it is to prove",
        "write `class {name}({of}):`, and add ghost fields and invariants there",
    )
    PROOF_FIELD = (
        "BP803",
        "the proof changes the type of the field {name} of {protocol}",
        "leave the fields of the protocol as they are; add ghost fields under new names",
    )
    PROOF_ACTION_ADDED = (
        "BP804",
        "the action {name} is new, and it changes {field}, which is a field of {protocol}",
        "an added action may change only ghost fields",
    )
    GHOST_CHANGES_ACTION = (
        "BP805",
        "{action} differs from that of {protocol} in more than ghost fields",
        "call `super().{action}(...)` with the same parameters, and add nothing but assignments to "
        "ghost fields before or after it",
    )
    GHOST_READ = (
        "BP806",
        "{action} depends on the ghost field {name}",
        "a ghost field only records history: read it only in invariants and in assignments to "
        "ghost fields",
    )
    PROOF_CLAIM = (
        "BP807",
        "the proof changes {name}, which {protocol} defines",
        "prove it unchanged; give a stronger property a new name",
    )
    PROOF_ASSUMPTION = (
        "BP808",
        "the proof adds the assumption {name}, which {protocol} does not make",
        "prove it as an invariant, or state it in the protocol",
    )
    PROOF_GOAL = (
        "BP809",
        "{protocol} has no invariant or step invariant {name}",
        "its properties are: {known}",
    )
    PROOF_LEMMA = (
        "BP810",
        "{protocol} has no {name} that can be named in `lemmas`",
        'write `lemmas={{"action/claim": ("invariant", ...)}}`',
    )
    PROOF_CANDIDATE = (
        "BP811",
        "{name} is not an invariant that the proof {protocol} adds, so it cannot be a candidate "
        "lemma",
        "it adds {known}; the protocol's own properties are always part of the proof",
    )
    PROOF_ARGUMENT = (
        "BP812",
        "{argument}={given} is not {wanted}",
        "write {example}",
    )
    PROOF_INSTANCE = (
        "BP813",
        "the instance {name} is a model of {other}, but the proof is about {protocol}",
        "write `protocol={protocol}` in it: a model of another protocol is no evidence for this "
        "proof",
    )
    PROOF_TWICE = (
        "BP814",
        "two proofs of {protocol} are called {name}",
        "give each a unique name",
    )
    RANKING = ("BP815", "the ranking {problem}", "{fix}")
    PROOF_REFINEMENT = ("BP816", "the proof {problem}", "{fix}")
    LEMMA = ("BP817", "the lemma {problem}", "{fix}")

    def __init__(self, *row: Any) -> None:
        self.code: str = row[0]
        self.message: str = row[1]
        self.advice: str = row[2]

    def error(self, span: Span | None = None, **values: Any) -> SpecError:
        """Build the error to raise, at ``span`` if it is known, with the placeholders filled."""
        error = SpecError(
            self.code, self.message.format(**values), self.advice.format(**values), span
        )
        error.is_mistake = not isinstance(self.value, _Limit)
        return error
