"""The productions from which :mod:`.random_python` writes specifications.

They follow Python's grammar and data model, and not what the front end accepts. Productions are
separated by ``;``, and a line break inside of one is ``$``.

``<B>``
    an expression of a type: B bool, C condition, I int, N node, O optional node, T term, E member
    of an enumeration, S set of nodes, Z set of ints, L sequence of ints, P pair, A record, M union
    of records, Q optional union; U and V are M and Q that are declared as that; D and R are
    iterables of nodes and of ints
``<B x=N>``
    the same where the variable ``x`` of the production is bound; ``<x>`` is its name
``<B x=N !>``
    one that raises no error, because Python would meet it or not by the order of a set
``<block>``, ``<let x=I>``, ``<v I>``, ``<call B>``
    statements; a local that stays bound afterwards; an existing local; a call of a new helper

A production that begins with ``?`` is unusual: the front end may refuse it. One that begins with
``!`` can raise an error, and one with ``~`` is mostly outside of first-order logic.
"""

# ruff: noqa: E501  # a production stays on one line

from __future__ import annotations

TYPES = {
    "B": "bool", "I": "int", "N": "Node", "O": "Node | None", "T": "Term", "E": "Color",
    "S": "frozenset[Node]", "Z": "frozenset[int]", "L": "tuple[int, ...]", "P": "tuple[Node, int]",
    "A": "Ask", "M": "Ask | Tell", "Q": "Ask | Tell | None",
}  # fmt: skip

NAMES = ['node', 'node', 'k0', 'm', 'x_2', 'made', 'old', 'subject', 'test', 'message', '_', 'range', 'len', 'LIMIT', 'Node', 'self', 'after', '__x']  # fmt: skip
"""Names of variables that could collide with those of the translation, or hide something."""

FIELDS = {
    "flag": ("bool", "False; True; <B>"),
    "count": ("int", "0; 1; LIMIT"),
    "leader": ("Node | None", "None; <O>"),
    "color": ("Color", "Color.RED; <E>"),
    "term": ("Term", "Term.first()"),
    "group": ("frozenset[Node]", "frozenset(); frozenset(Node); ?Set(); ?set()"),
    "log": ("tuple[int, ...]", "(); (1,); (0, 2); ?[]"),
    "last": ("Ask | Tell | None", "None; Tell(0, None)"),
    "up": ("Set[Node]", "Set(); Set(Node); ?frozenset(); ?set()"),
    "sent": ("Set[Ask | Tell]", "Set()"),
    "bag": ("Bag[int]", "Bag(); ?Bag([1])"),
    "net": ("Network[Ask | Tell]", "Network()"),
    "load": ("Map[Node, int]", "fill(Node, 0); Map({<x>: <I x=N> for <x> in Node}); ?fill((Node,), 0)"),
    "vote": ("Durable[Map[Node, Node | None]]", "fill(Node, None); Map({<x>: <x> for <x> in Node})"),
    "on": ("Volatile[Map[Node, bool]]", "fill(Node, False); Map({<x>: <B x=N> for <x> in Node})"),
    "link": (
        "Volatile[Map[tuple[Node, Node], bool]]",
        """fill((Node, Node), False); fill((Node, Node), any(<x> != <y> for <x> in Node for <y> in Node))
        Map({(<x>, <y>): <x> == <y> for <y> in Node for <x> in Node})""",
    ),
}  # fmt: skip
"""Each field with its annotation and its initial values."""

OBSERVERS = {"B": "False", "I": "0", "O": "None", "S": "frozenset()", "L": "()", "Q": "None"}
"""The initial values of fields that record locals, so that a wrong one shows in the state."""

LEAVES = {
    "B": "True; False; self.flag; self.flag; self.on[<N>]; self.link[<N>, <N>]; <N> in self.up",
    "I": "0; 1; 2; LIMIT; self.count; self.count; self.load[<N>]; self.size; self.bound; ?True; ?-1",
    "N": "",
    "O": "None; <N>; (<N> if <B> else None); (None if <B> else <N>); self.leader; self.leader; self.vote[<N>]",
    "T": "Term.first(); self.term; self.term",
    "E": "Color.RED; Color.GREEN; Color.BLUE; self.color; self.color; self.GREEN; FAVOURITE",
    "S": "frozenset(Node); frozenset({<N>}); self.group; self.group; frozenset(self.up); frozenset[Node]()",
    "Z": "frozenset({0}); frozenset({1, 2}); frozenset(self.log); frozenset(self.bag)",
    "L": "(1,); self.log; self.log; tuple(range(2))",
    "P": "(<N>, 1)",
    "A": "Ask(<N>, 1)",
    "M": "<A>; Tell(1, None)",
    "Q": "<M>; self.last; self.last",
    "U": "(Tell(1, None) if <B> else <A>)",
    "V": "self.last; (<U> if <B> else None)",
    "C": "<B>",
    "D": "Node",
    "R": "range(2); range(1, 3); (0, 2); self.log",
}  # fmt: skip

EXPRESSIONS = {
    "B": """
        not <C>; <B> and <B>; <B> or <B>; <B> or <B> and <B>; implies(<C>, <B>); <B> if <C> else <B>
        <B> == <B>; <I> < <I>; <I> >= <I>; <I> == <I>; <I> <= <I> < <I>; <I> != <I> == <I>
        <N> == <N>; <O> != <O>; <O> == <N>; <O> is None; <O> is not None; <I> is not None; <N> is None
        <Q> is None; <O> == None; None != <I>; <T> < <T>; <T> >= <T>; <E> == <E>; <E> != <E>
        <S> <= <S>; <S> > <S>; <S> == <S>; <S> == {<N>}; <Z> < <Z>; <L> == <L>; <L> != (); <L> == (0, <I>)
        <P> == <P>; <M> == <M>; <Q> != <A>; <N> in <S>; <O> not in <S>; <O> in Node; <O> in self.up
        <I> in <R>; <I> in (<I>, <I>); <I> in {<I>, 1}; <I> not in (); <E> in (Color.RED, <E>); <E> in Color
        <I> in <Z>; <I> in self.bag; <M> in self.sent; <Q> in self.sent; <M> in self.net
        (<O>, <I>) in {<P>}; (<O>, <I>) == <P>; isinstance(<U>, Ask); isinstance(<V>, Tell)
        all(<C x=N> for <x> in Node); any(<C x=N> for <x> in Node if <C x=N>)
        all(<C x=N y=N> for <x> in Node for <y> in Node if <x> != <y>)
        all(<C x=N !> for <x> in <S>); any(<C x=N !> for <x> in self.up); all(<C x=I> for <x> in <R>)
        any(<C x=M !> for <x> in self.sent); all(<C x=A !> for <x> in self.sent.of(Ask))
        any(<C x=M !> for <x> in self.net); any(<C x=E> for <x> in Color); all(<C x=T> for <x> in Term)
        any(all(<C x=N !> for <x> in <y>) for <y> in Quorum)
        all(<C x=N y=I> for <x>, <y> in (<P>, <P>)); <call B>; <call B>
        self.leader is None or self.leader in <S>; self.last is not None and self.last.number > <I>
        isinstance(self.last, Ask) and self.last.source == <N>; (None if <O> is None else <I>) is None
        imp(<C>, <B>); every(<C x=N> for <x> in Node)
        ?<C> and <C>; ?(<S> or <S>) == (<S> or <S>); ?(<L> and <B>) == <B>; ?implies(<B>, <S>) == <B>
        ?<B> is True; ?<I> is <I>; ?<E> is Color.RED; ?<B> == <I>; ?<B> < <B>; ?<E> < <E>; ?<N> < <N>
        ?<L> < <L>; ?<B> & <B>; ?<B> ^ <B>; ?bool(<I>); ?self.up == <S>; ?self.up == Set(<S>)
        ?(<x> := <B>) and <x>; ?all([<B>, <B>]); ?any(<L>); ?(lambda: <B>)(); ?<O> in Color
        ?(<E> if <C> else None) in Color; ?{<I>} in self.bag; ?self.up in {<S>}; ?{<N>} in {<S>}
        ?all(<x> in <S> for <y> in Node if <x> != <y> for <x> in Node); ?isinstance(<U>, (Ask, Tell))
        ?all(<B> for <y> in Node if LIMIT > 0 for LIMIT in range(2)); ?isinstance(<U>, Ask | Tell)
        ?isinstance(<I>, int); ?(None, <I>) is None; ?<I> in <L> == <L>; ?self == self; ?<S>.issubset(<S>)
    """,
    "C": "<B>; <B>; <B>; <B>; <B>; <B>; <S>; <L>; self.up; self.bag; <S> and <B>; <B> or <L>; ?<I>; ?<O>; ?<E>",
    "I": """
        <I> + <I>; <I> - <I>; 2 * <I>; -<I>; ~<I> * <I>; !~<I> // <I>; !~<I> % <I>; <I> % 2; <I> if <C> else <I>
        min(<I>, <I>); max(<I>, <I>, 1); len(<L>); ~len(<S>); ~len(Node); ~len(self.up); ~len(self.bag)
        !<L>[<I>]; !self.log[0]; !self.log[len(self.log) - 1]; <P>[1]; (<I>, <I>)[0]; <M>.number; !<Q>.number
        Ask(<N>, <I>).number; ~sum(<I x=N> for <x> in <D>); ~sum(<B x=I> for <x> in <R>)
        !~max(<L>); !~min(<Z>); ~max(<L>, default=<I>); ~min((<I x=N> for <x> in <D>), default=<I>)
        ~self.bag.count(<I>); !~the(<Z>); ~len(subsets(<S>)); ~len({<I>, <I>}); <call I>; ~size(<S>)
        ?<I> or <I>; ?<I> + <B>; ?+<I>; ?abs(<I>); ?<I> ** 2; ?<I> / 1; ?<I> << 1; ?<L>[-1]; ?<L>[<B>]
        ?<N>.index; ?<E>.value; ?sum(<L>); ?sum((<I x=N> for <x> in Node), 1); ?len(range(<I>)); ?int(<B>)
        ?sum(<S> and <B> for <x> in Node); ?max(<L>, key=abs); ?max(*<L>); ?Spec.size; ?1.0; ?__hidden
    """,
    "N": "<N> if <C> else <N>; <P>[0]; <A>.source; !~the(<S>); <call N>; !?<O>; ?<O> or <N>; ?next(iter(Node))",
    "O": "<O> if <C> else <O>; <N> if <C> else None; Tell(<I>, <O>).about; <call O>; ?<C> and <N>",
    "T": "max(<T>, <T>); <T> if <C> else <T>; ~max(Term); ~min((<x> for <x> in Term if <C x=T>), default=<T>)",
    "E": "<E> if <C> else <E>; <call E>; ?Color(1); ?Color['RED']; ?Color.RED | Color.GREEN",
    "S": """
        <S> | <S>; <S> & <S>; <S> - <S>; <S> | {<N>}; <S> - {<O>}; <S> if <C> else <S>; <call S>
        frozenset(<x> for <x> in <D> if <C x=N>); frozenset({<N x=N> for <x> in <D>}); frozenset((<N>, <N>))
        frozenset([<N>]); frozenset(<x>.source for <x> in self.sent.of(Ask)); <S> & frozenset()
        ?<S> or <S>; ?<S> and <S>; ?{<N>}; ?{<N>} | <S>; ?<S> ^ <S>; ?self.up; ?Set(<S>); ?<S>.union(<S>)
        ?frozenset({*<S>, <N>}); ?set(<S>); ?<S> | self.up
    """,
    "Z": "<Z> | {<I>}; <Z> - <Z>; frozenset(<R>); frozenset(<I x=N> for <x> in <D>); frozenset({<I>, <I>})",
    "L": """
        <L> + (<I>,); (*<L>, <I>); <L> + <L>; !<L>[:<I>]; !<L>[<I>:]; <L>[1:2]; <L> if <C> else (); <call L>
        ~tuple(<I x=I> for <x> in <R> if <C x=I>); () + <L>; <L> + (<I>, <I>)
        ?<L> or <L>; ?<L> * 2; ?<L>[::-1]; ?<L>[:-1]; ?tuple(<Z>); ?[<I>]; ?tuple(sorted(<L>)); ?<L>[None:]
    """,
    "P": "(<N>, <I>); <P> if <C> else <P>; <call P>",
    "A": """
        Ask(<N>, <I>); Ask(<N>, number=<I>); Ask(number=<I>, source=<N>); replace(<A>, number=<I>)
        ?Ask(<N>); ?Ask(<N>, <I>, <I>); ?Ask(<N>, <I>, number=<I>); ?Ask(*<P>); ?replace(<A>, other=1)
    """,
    "M": "<A>; Tell(<I>, <O>); Tell(about=<O>, number=<I>); <M> if <C> else <M>; <call M>",
    "Q": "<M> if <C> else None; <Q> if <C> else <M>; <call Q>",
    "U": "<A> if <C> else Tell(<I>, <O>); <call M>",
    "V": "<U> if <C> else None; <call Q>",
    "D": "Node; <S>; self.up; (<N>, <N>); {<N>}; ?[<N>]; ?reversed(Node); ?(<x> for <x> in Node); ?self.load",
    "R": "range(min(<I>, 3)); range(<I> % 2, 2); <L>; (<I>, <I>); upto(2); ?range(0, 4, 2); ?range(stop=2); ?iter(<L>)",
}  # fmt: skip

# The slice keeps a log from doubling with each step.
WRITES = """
    self.flag = <B>; self.flag = not self.flag; self.count = <I>; self.count += 1; self.count -= <I>
    !~self.count //= <I>; self.count: int = <I>; self.leader = <O>; self.leader = <N>; self.color = <E>
    self.term = <T>; self.group = <S>; self.group |= {<N>}; self.group -= <S>; self.group &= <S>
    self.log = <L>[:3]; self.log += (<I>,); self.last = <Q>; self.last = <M>
    self.up.add(<N>); self.up.discard(<O>); self.up = Set(<S>); self.up = Set(Node) if <C> else Set()
    self.sent.add(<M>); self.sent.discard(<Q>); self.bag.add(<I>); !self.bag.remove(<I>)
    self.net.send(<M>); self.net.receive(<M>); self.load[<N>] = <I>; self.load[<N>] += 1
    self.load = Map({<x>: <I x=N> for <x> in Node}); self.vote[<N>] = <O>; self.on[<N>] = <B>
    self.on[<N>] = True; self.link[<N>, <N>] = <B>; self.link[<N>, <N>] = True
    ?self.up = <S>; ?self.group = Set(<S>); ?self.up |= <S>; ?self.up.remove(<N>); ?self.up.clear()
    ?self.group = self.up; ?self.count = <B>; ?self.flag |= <B>; ?self.count = self.load[<N>] = <I>
    ?self.count, self.flag = <I>, <B>; ?self.log[0] = <I>; ?del self.count; ?self.load[<O>] = <I>
    ?self.load = {<x>: 0 for <x> in Node}; ?self.other = 1; ?self.size = 1; ?self.flag = <C>
"""

STATEMENTS = """
    <let x=B> = <B>; <let x=I> = <I>; <let x=S> = <S>; <let x=L> = <L>; <let x=M>: Ask | Tell = <M>
    <let x=O>: Node | None = <O>; <let x=O>: Node | None = None; <let x=Q>: "Ask | Tell | None" = <Q>
    <let x=E> = <E>; <let x=N>, <let y=I> = <P>; <let x=C> = <C> and <C>; <let x=I> = <I>
    <v I> += <I>; <v I> = <I>; <v B> = <B>; <v O> = <O>; <v S> |= {<N>}; <v S> = <S>; <v L> += <L>; <v Q> = <Q>
    if <C>:$<block>; if <C>:$<block>$else:$<block>; if <C>:$<block>$elif <C>:$<block>
    if <C>:$<return>; if <v O> is not None:$<block>; if <v O> is None:$<return>
    if isinstance(<v Q>, Ask):$<block>$else:$<block>; if self.leader is None:$<block>$else:$<block>
    if <C>:$    <let x=I> = <I>$else:$    <x> = <I>
    for <x> in <R>:$<block x=I>; for <x> in Color:$<block x=E>; for <x> in Term:$<block x=T>
    for <x>, <y> in (<P>, <P>):$<block x=N y=I>
    match <U>:$    case Ask(<x>, <y>):$<block2 x=N y=I>$    case Tell(about=None):$<block2>
    match <V>:$    case None:$<block2>$    case Ask(number=<x>) if <C x=I>:$<block2 x=I>$    case _:$<block2>
    match <V>:$    case Tell(<x>) as <y>:$<block2 x=I>$    case Ask() | None:$<block2>
    match <E>:$    case Color.RED | Color.BLUE:$<block2>$    case Color.GREEN:$<block2>
    match <E>:$    case Color.RED | Color.BLUE:$<return2>$    case self.GREEN:$<return2>
    match <I>:$    case 0:$<block2>$    case <x> if <C x=I>:$<block2 x=I>
    match <B>:$    case True:$<block2>$    case False:$<block2>
    match <U>:$    case Tell(about=<v O>):$        pass
    <let x=O>: Node | None = None$for <y> in (Tell(0, <O>), Tell(1, <N>)):$    match <y>:$        case Tell(about=<x>):$            pass$if <x> is not None:$<block>
    <x> = {<N>}$<x> |= <S>$<let y=S> = frozenset(<x>)
    ?<x> = {<N>}$<y> = <x>$<y> |= <S>$<let z=S> = frozenset(<x>)
    ?<x> = {<N>}$<y> = <x>$<x> -= <S>$<let z=S> = frozenset(<x>)
    ?<x> = {<N>}$match <x>:$    case <y>:$        <y> &= <S>$<let z=S> = frozenset(<x>)
    ?<x> = <S>$<y> = <x>$for <z> in range(2):$    <y> = <x>$    <y> |= <S>$    if <z> == 0:$        <x> = {<N>}$<let w=S> = frozenset(<x>)
    ?self.up = <S>$self.up.add(<N>); ?<let x=S> = self.up; ?<x> = self.up$<let y=B> = <x> == <S>; ?<x> = self.load$<let y=I> = <x>[<N>]
    ?match self.up:$    case <x>:$<block2 x=S>; ?<let x=S> = <S> or <S>; ?<let x=B> = <L> and <B>
    ?<let x=I> = 0$for <y> in range(1, 3):$    match <y>:$        case <x> if <C x=I>:$            pass
    ?match <I>:$    case <v I> if <C>:$        pass; ?match <U>:$    case Ask(<x>, source=<y>):$<block2>
    ?match <L>:$    case (<x>, *_):$<block2 x=I>; ?match <I>:$    case True:$<block2>; ?match <I>:$    case int(<x>):$<block2 x=I>
    ?match <U>:$    case Ask(number=<x>) | Tell(number=<x>):$<block2 x=I>
    ?<x> = (<I y=I> for <y> in <R>)$<let z=I> = sum(<x>) + sum(<x>); ?<v I> = <v B>; ?<v I>: int; ?del <v I>
    ?for <x> in <R>:$<block x=I>$<let y=I> = <x>; ?for <v I> in <R>:$    pass; ?for <x> in Node:$<block x=N !>
    ?for <x> in <R>:$    break; ?for <x> in <R>:$    pass$else:$<block>; ?while False:$    pass
    ?if <C>:$    <let x=I> = <I>; ?assert <B>; ?try:$<block>$except IndexError:$    pass; ?raise Disabled
    ?if 0 is None:$    global LIMIT$    yield; ?if 0 is None:$    import math as LIMIT; ?def <x>():$    pass
    ?<I>; ?'text'; ?print; ...
"""

ACTION_STATEMENTS = """
    require(<C>); require(<C>); need(<C>); <perform>; <perform>; require(<v O> is not None)
    for <x> in Node:$    self.load[<x>] = <I x=N>; for <x> in <S>:$    self.up.add(<x>)
    for <x> in Node:$    if <C x=N>:$        self.on[<x>] = True; for <x> in self.up:$    self.up.discard(<x>)
    for <x> in Node:$    self.count += 1; for <x> in <S>:$    require(<C x=N !>)
    ?require(<B>, 'why'); ?require(condition=<B>); ?lang.require(<B>); ?<x> = require$<x>(<B>)
"""

PARAMETERS = {
    "N": "", "B": "", "E": "", "O": "", "T": "",
    "I": """require(<x> in <R>); need(<x> in <R>); require(<x> in <Z>); require(<C>)$require(<x> in range(2))
        ?require(<x> in <R> and <B>); ?if <C>:$    require(<x> in range(2))$require(<x> in range(3))""",
    "A": "require(<x> in self.sent); self.net.receive(<x>); require(<x> in self.sent.of(Ask)); require(<x> in {<A>})",
    "Q": "require(<x> in (<Q>, <Q>, None, Tell(0, None), <A>)); ?require(<x> in self.sent)",
}  # fmt: skip
"""The types of the parameters of actions, with the statements that say where they come from."""

HELPERS = """
    def NAME(self, PARAMETER) -> RESULT:$BODY; def NAME(self, PARAMETER) -> RESULT:$BODY
    def NAME(self, PARAMETER) -> 'RESULT':$BODY; @recursive(depth=2)$def NAME(self, PARAMETER) -> RESULT:$BODY
    def NAME_impl(self, PARAMETER) -> RESULT:$BODY$NAME = NAME_impl
    ?def NAME(self, PARAMETER = None) -> RESULT:$BODY; ?def NAME(self, *, PARAMETER) -> RESULT:$BODY
    ?def NAME(self, PARAMETER, /) -> RESULT:$BODY; ?def NAME(self, PARAMETER):$BODY
    ?@staticmethod$def NAME(self, PARAMETER) -> RESULT:$BODY; ?@negated$def NAME(self, PARAMETER) -> RESULT:$BODY
    ?def NAME(self, PARAMETER) -> RESULT:$BODY$NAME = negated(NAME); ?async def NAME(self, PARAMETER) -> RESULT:$BODY
    ?@override$def NAME(self, PARAMETER) -> RESULT:$BODY; ?@functools.cache$def NAME(self, PARAMETER) -> RESULT:$BODY
"""

DECLARATIONS = {
    "Term": """class Term(TotalOrder):$    pass
        ?class Term(Reversed, TotalOrder):$    pass; ?class Term(TotalOrder):$    __lt__ = TotalOrder.__gt__
        ?class Term(TotalOrder):$    first = classmethod(lambda cls: max(cls))""",
    "Quorum": "class Quorum(QuorumOf[Node]):$    pass; ?class Quorum(QuorumOf[Node]):$    __iter__ = lambda self: iter(())",
    "Color": """class Color(enum.Enum):$    RED = 1$    GREEN = 2$    BLUE = 4
        class Color(enum.IntEnum):$    RED = 0$    GREEN = 1$    BLUE = 2
        class Color(enum.Flag):$    RED = 1$    GREEN = 2$    BLUE = 4
        class Color(Printable, enum.StrEnum):$    RED = 'r'$    GREEN = ''$    BLUE = 'b'
        ?class Color(enum.Flag):$    RED = 1$    GREEN = 2$    BLUE = 3; ?class Color(enum.Flag):$    RED = 0$    GREEN = 1$    BLUE = 2
        ?class Color(enum.Enum):$    RED = 1$    GREEN = True$    BLUE = 2
        ?class Color(AllEqual, enum.Enum):$    RED = 1$    GREEN = 2$    BLUE = 3
        ?class Color(float, enum.Enum):$    RED = float('nan')$    GREEN = 2$    BLUE = 3""",
    "Ask": """@record$class Ask:$    source: Node$    number: int; @record$class Ask(Printable):$    source: Node$    number: int = 0
        @record$class Ask:$    unit: ClassVar[int] = 1$    source: Node$    number: int = field(default_factory=int, hash=False)
        ?@record$class Ask:$    source: Node$    _: KW_ONLY$    number: int
        ?@record$class Ask:$    number: int = field(kw_only=True)$    source: Node
        ?@record$class Ask:$    source: Node$    number: int = field(compare=False)
        ?@record$class Ask:$    source: Node$    number: int = field(init=False, default=0)
        ?@record$class Ask:$    source: Node$    hint: InitVar[int] = 0$    number: int = 0
        ?@record$class Ask(Wrapping):$    source: Node$    number: int; ?@record$class Ask(Lying):$    source: Node$    number: int
        ?@record$class Ask:$    source: Node$    number: int$    __eq__ = AllEqual.__eq__
        ?@record$class Ask(metaclass=Everything):$    source: Node$    number: int
        ?@record$class Ask(Meddling):$    source: Node$    number: int
        ?@dataclass(frozen=True)$class Ask:$    source: Node$    number: int""",
    "Tell": """@record$class Tell:$    number: int$    about: Node | None
        ?@record$class Tell:$    number: int$    about: Node | None$    __match_args__ = ('about', 'number')
        ?@record$class Tell:$    number: int$    about: Node | None$    __bool__ = lambda self: False
        ?@record$class Told:$    number: int$@record$class Tell(Told):$    about: Node | None
        ?@record$class Told:$    number: int$    about: Node | None$class Tell(Told):$    pass
        ?class Tell(NamedTuple):$    number: int$    about: Node | None""",
    "LIMIT": "LIMIT = 2; LIMIT = 0$LIMIT += 1; ?LIMIT = True; ?LIMIT = Unequal(2); ?LIMIT = [2]",
    "FAVOURITE": "FAVOURITE = Color.BLUE; ?FAVOURITE = Color.RED | Color.GREEN",
    "__hidden": "__hidden = 1",
    "need": "need = require; ?def need(condition):$    require(not condition)",
    "imp": "imp = implies; ?imp = lambda a, b: a and b",
    "every": "every = all; every = any; ?every = sum",
    "size": "size = len; ?size = hash",
    "upto": "upto = range; ?upto = lambda n: range(n + 1)",
    "negated": "def negated(f):$    @functools.wraps(f)$    def wrapper(self, x):$        return not f(self, x)$    return wrapper",
    "override": "def override(f):$    return lambda self, x: None; def override(f):$    return f",
    "Printable": "class Printable:$    def describe(self):$        return 'it'$    def __str__(self):$        return 'it'",
    "AllEqual": "class AllEqual:$    def __eq__(self, other):$        return True$    def __hash__(self):$        return 0",
    "Reversed": "class Reversed:$    def __lt__(self, other):$        return self.index > other.index",
    "Wrapping": "class Wrapping:$    def __post_init__(self):$        object.__setattr__(self, 'number', self.number - 1)",
    "Lying": "class Lying:$    def __getattribute__(self, name):$        return 7 if name == 'number' else object.__getattribute__(self, name)",
    "Meddling": "class Meddling:$    def __init_subclass__(cls):$        cls.__eq__ = lambda self, other: False",
    "Everything": "class Everything(type):$    def __instancecheck__(cls, x):$        return True",
    "Unequal": "class Unequal(int):$    __hash__ = int.__hash__$    def __eq__(self, other):$        return False",
}  # fmt: skip
"""What a module defines if its text uses the name. Each may use those after it, and Color."""

CLASS_EXTRAS = {
    "size": "size = 1; ?size = property(lambda self: 1); ?@property$def size(self):$    return 1; ?size: ClassVar[int] = 1",
    "bound": "bound = Const[int](); ?bound = other = Const[int]()",
    "GREEN": "GREEN = Color.GREEN; GREEN = Color.RED",
    "": """def __repr__(self):$    return 'state'; __eq__ = lambda self, other: True
        def __setattr__(self, name, value):$    self.__dict__.setdefault(name, value)
        def __getattribute__(self, name):$    return 1 if name == 'count' else object.__getattribute__(self, name)
        def __init_subclass__(cls):$    pass; __slots__ = ()""",
}  # fmt: skip
"""Members of the protocol by the attribute that needs them; the last are unusual."""

MODULE_EXTRAS = """
    def range(*bounds):$    return builtins.range(*bounds[:-1], bounds[-1] + 1); all, any = any, all; min, max = max, min
    len = lambda x: 1; frozenset = set; isinstance = lambda x, y: True; implies = max; require = bool
    def implies(a, b):$    return a and b; Network = Set; Set = Bag; fill = lambda keys, value: Map({}); super = lambda: Spec
    Ask.__eq__ = lambda self, other: True; Ask.number = property(lambda self: 0, lambda self, x: None)
    Node.__eq__ = lambda self, other: True; Spec.flag = property(lambda self: True); LIMIT = 1
    Spec.size = 2; Spec.safe = invariant(lambda self: False); Spec.init = staticmethod(Spec.init)
"""
"""Unusual statements after the class."""
