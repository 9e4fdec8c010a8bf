"""A random run of a cluster, made of rounds instead of single steps.

A round gives one node, the *actor*, a timeout, a request, a restart or some old messages. What it
sends, and the answers, then travel within a *group* of nodes for some hops. All other messages are
held back, and may arrive in any later round. Bugs of consensus need many messages, but few such
rounds. :mod:`..schedule_parameters` has the probabilities.

**Source** C. Dragoi, C. Enea, B. Kulahcioglu Ozkan, R. Majumdar and F. Niksic, "Testing Consensus
Implementations Using Communication Closure" (2020).
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ...native.step import layout as at
from ...native.step.heap import copy
from ...native.step.layout import M
from . import memory as mem
from .choices import below, chance, pick, shuffle
from .containers import append, reverse
from .groups import choose_actor, choose_group
from .instant_replies import count_replies, try_instant_replies
from .late_messages import catch_up, flood, recall
from .own_steps import (
    echo_messages,
    perhaps_take_own_step,
    prepare_own_actions,
    was_sent_before,
)
from .records import Items
from .state import restore
from .steps import deliver
from .stimuli import act, hold, pass_time, stimulate

if TYPE_CHECKING:
    from ...native.step.generated import judge_state

MOST_IN_FLIGHT = 60
"""Further messages of one hop are held back, since broadcasts may multiply."""
MOST_RETRIES = 2
"""A candidate needs one more timeout for each term that it is behind, and is seldom further."""


def resume(snapshot: int) -> int:
    """Go back to a snapshot, and draw the parameters of the new run."""
    restore(snapshot)
    profile = pick(M[mem.PROFILES])
    for i in range(mem.SCHEDULE_PARAMETERS):
        M[mem.SCHEDULE + i] = pick(Items(profile)[i])
    M[mem.HAS_WON] = False
    M[mem.WAS_REQUEST] = False
    M[mem.HAS_ASKED] = False
    Items(mem.RANKED).size = 0
    Items(mem.FEATURES).size = 0
    Items(mem.FLYING).size = 0
    Items(mem.DELAYED).size = 0
    return 0


def perhaps_pass_time() -> int:
    if M[mem.DURATIONS] and chance(M[mem.TICKS]) and not M[at.STATUS]:
        pass_time()
    return 0


def start_nodes() -> int:
    """Begin the first round of a run. With noise, some nodes start later."""
    M[mem.ACTOR] = below(M[at.NODE_COUNT])
    choose_group(0, False)
    for node in range(M[at.NODE_COUNT]):
        if not chance(M[mem.NOISE]):
            act(node, at.START, mem.FLYING)
    return prepare_own_actions()


def perhaps_restart() -> int:
    """Return whether a node has restarted and sent something, which makes it the actor. The last
    actor is twice as likely to restart as another node."""
    if not chance(M[mem.RESTARTS]):
        return 0
    node = below(M[at.NODE_COUNT] + 1)
    if node == M[at.NODE_COUNT]:
        node = M[mem.ACTOR]
    act(node, at.RESTART, mem.FLYING)
    if Items(mem.FLYING).size:
        M[mem.ACTOR] = node
    return Items(mem.FLYING).size > 0


def stimulate_actor() -> int:
    """Give the actor a stimulus. If it takes none, other nodes are tried in its place."""
    for _ in range(M[at.NODE_COUNT]):
        if stimulate(M[mem.ACTOR], mem.FLYING):
            return 1
        M[mem.ACTOR] = below(M[at.NODE_COUNT])
    return 0


def insist() -> int:
    """Repeat the actor's stimulus until a group answers, as a candidate does."""
    group = M[mem.GROUP]
    for _ in range(MOST_RETRIES):
        if choose_group(mem.FLYING, False) or M[mem.STORED_NEW_DATA]:
            return 0
        hold(mem.FLYING)
        M[mem.GROUP] = group
        stimulate(M[mem.ACTOR], mem.FLYING)
    return choose_group(mem.FLYING, False)


def begin_round() -> int:
    """Choose the actor and the group, and put the first messages into ``FLYING``."""
    if M[mem.ACTOR] < 0:
        return start_nodes()
    perhaps_pass_time()
    last = M[mem.ACTOR]
    has_acted = perhaps_take_own_step() or perhaps_restart()
    if not has_acted and not chance(M[mem.PERSISTS if M[mem.HAS_WON] else mem.STAYS]):
        M[mem.ACTOR] = choose_actor()
        if M[mem.ACTOR] != last and chance(M[mem.CATCHES_UP]):
            catch_up(M[mem.ACTOR])
    if not has_acted and not (M[at.SENT_COUNT] and chance(M[mem.LATE])):
        has_acted = stimulate_actor()
    is_new_actor = M[mem.ACTOR] != last
    if is_new_actor:
        M[mem.RIVAL] = last
    is_campaign = (
        Items(mem.FLYING).size and not M[mem.HAS_WON] and (is_new_actor or not M[mem.WAS_REQUEST])
    )
    if is_campaign and chance(M[mem.PERSISTS]):
        insist()
    elif is_new_actor or chance(M[mem.REGROUPS]):
        choose_group(mem.FLYING, not is_new_actor)
    M[mem.HAS_WON] = Items(mem.FLYING).size > 0 and not M[mem.WAS_REQUEST] and not M[mem.HAS_WON]
    if not has_acted and M[at.SENT_COUNT]:
        recall()
    return 0


def disturb() -> int:
    """Shuffle the messages of a hop. Perhaps repeat one, or let something happen before it."""
    if chance(M[mem.NOISE]):
        append(mem.FLYING, pick(mem.FLYING))
    if chance(M[mem.NOISE]):
        stimulate(below(M[at.NODE_COUNT]), mem.FLYING)
    if chance(M[mem.RESTARTS]):
        act(below(M[at.NODE_COUNT]), at.RESTART, mem.FLYING)
    perhaps_pass_time()
    return shuffle(mem.FLYING)


def travel() -> int:
    """Deliver ``FLYING`` and the answers within the group, for some hops, and hold the rest."""
    for hop in range(pick(M[mem.HOPS])):
        if not Items(mem.FLYING).size:
            break
        last = Items(mem.FLYING)[Items(mem.FLYING).size - 1]
        is_broadcast = (Items(mem.FLYING)[0] ^ last) & at.NODE_MASK
        if hop and is_broadcast and chance(M[mem.SHIFTS]):  # a new phase begins
            choose_group(0, True)
        if M[mem.OWN_ACTIONS] and chance(M[mem.ECHOES]):
            echo_messages()
        if M[mem.NOISE]:
            disturb()
        elif below(2):
            reverse(mem.FLYING)
        Items(mem.ANSWERS).size = 0
        for i in range(Items(mem.FLYING).size):
            message = Items(mem.FLYING)[i]
            is_in_group = M[mem.GROUP] >> (message & at.NODE_MASK) & 1
            if i < MOST_IN_FLIGHT and is_in_group and not chance(M[mem.NOISE]):
                deliver(message, mem.ANSWERS)
            else:
                append(mem.DELAYED, message)
        hold(mem.DELAYED)
        copy(mem.ANSWERS, mem.FLYING, 1 + Items(mem.ANSWERS).size)
    return hold(mem.FLYING)


def play_round() -> int:
    """Play one round, and check the state after it."""
    steps = M[mem.STEPS]
    sent = M[at.SENT_COUNT]
    replies = count_replies()
    begin_round()
    if M[mem.HAS_ASKED] and M[mem.WAS_REQUEST]:
        M[mem.TURN] ^= 1
    M[mem.HAS_ASKED] = False
    has_sent = M[mem.WAS_REQUEST] and Items(mem.FLYING).size and M[at.SENT_COUNT] > sent
    is_repeated = has_sent and was_sent_before(Items(mem.FLYING)[0], sent)
    travel()
    if is_repeated:  # as if a ballot is used again: old answers may fit
        flood(M[mem.ACTOR])
        travel()
    elif chance(M[mem.FLOODS]):
        flood(M[mem.ACTOR] if below(2) else below(M[at.NODE_COUNT]))
        if below(2):
            travel()
        hold(mem.FLYING)
    if M[mem.STEPS] > steps and not M[at.STATUS]:
        judge_state()
    if not M[at.STATUS] and count_replies() > replies:
        try_instant_replies()
    return 0
