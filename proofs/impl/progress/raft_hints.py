"""Which lemmas the solver is given for each obligation of Raft's progress. Untrusted."""

from __future__ import annotations

from ....spec.lang import Protocol
from ....spec.lang.protocol import methods_of
from ..raft_core.hints import lemma_hints
from .raft_model import FAIRNESS

__all__ = ["list_hints"]

BASIC = "well_formed indices_ordered scope_kept messages_expected no_rival"
ASKING = "last_term_won answer_missing answers_coming"
RECORDS = "progress_true followers_tracked windows_sound"

BY_LEMMA = {
    "scope_kept": "",
    "quorum_healthy": "",
    "candidate_armed": "",
    "messages_expected": "leader_current last_known progress_true timers_run",
    "no_rival": "",
    "stays_ahead": "last_known",
    "last_term_won": ASKING,
    "answer_missing": "quorum_healthy last_term_won",
    "answers_coming": f"{ASKING} stays_ahead",
    "followers_tracked": "",
    "windows_sound": "progress_true",
    "target_appended": "",
    "earlier_repaired": RECORDS,
    "someone_behind": f"{RECORDS} target_appended",
    "help_coming": "",
}
"""What each lemma needs beside BASIC."""

MORE = {
    "on_append_reply/messages_expected": "replies_bounded",
    "on_append_reply/windows_sound": "replies_bounded",
    "on_append_entries/stays_ahead": "match_anchored entries_originate conflict_uncommitted",
    "on_append_entries/help_coming": "match_held progress_true windows_sound",
    **{
        f"{action}/help_coming": f"{RECORDS} target_appended"
        for action in ("propose", "heartbeat_timeout", "on_append_reply")
    },
    "propose/someone_behind": "quorum_healthy",
    "match_held/defined": "indices_ordered progress_true",
    "match_known/defined": "indices_ordered progress_true",
    "any state/match_known": "indices_ordered progress_true scope_kept log_backed leader_current",
    "help_coming/defined": "indices_ordered progress_true",
    "any state/match_held": (
        "indices_ordered progress_true acknowledged_held acknowledged_exists log_complete "
        "log_backed leader_current entries_originate match_known last_known"
    ),
    "executes_can_progress": f"{BASIC} timers_run candidate_armed arrivals_sent",
}

RANK = {
    "begin_period": "help_coming someone_behind earlier_repaired target_appended progress_true",
    "election_timeout": ASKING,
    **dict.fromkeys(
        ("propose", "heartbeat_timeout", "on_append_reply"), f"{RECORDS} last_term_won"
    ),
}
"""Why the rank falls in an action."""


def list_hints(protocol: type[Protocol]) -> dict[str, tuple[str, ...]]:
    hints = {name: " ".join(x) for name, x in lemma_hints(protocol).items()}
    for action in methods_of(protocol, "action"):
        hints[f"{action}/acknowledged_held"] = hints[f"{action}/acknowledged_kept"]
        hints[f"{action}/acknowledged_held"] += " acknowledged_exists"
        for name, cited in BY_LEMMA.items():
            hints[f"{action}/{name}"] = f"{BASIC} {cited}"
        falls = f"{BASIC} {RANK.get(action, 'last_term_won')}"
        hints[f"{action}/executes_rank_never_rises"] = falls
        hints[f"{action}/executes_begin_period_stays_helpful"] = falls
        if action in FAIRNESS[0].actions:
            suffix = "" if action == "begin_period" else f"_by_{action}"
            hints[f"executes_begin_period_lowers_rank{suffix}"] = falls
    for name, cited in MORE.items():
        hints[name] = f"{hints.get(name, '')} {cited}"
    return {name: tuple(dict.fromkeys(x.split())) for name, x in hints.items()}
