"""Which lemmas the solver is given for each obligation of Raft's progress. Untrusted."""

from __future__ import annotations

from ....spec.lang import Protocol
from ....spec.lang.protocol import methods_of
from ..raft_core.hints import lemma_hints
from .raft_model import FAIRNESS

__all__ = ["list_hints"]

BASIC = "well_formed indices_ordered"
SETTLED = "scope_kept"
CALM = "scope_kept messages_expected no_rival"
ASKING = "last_term_won answer_missing answers_coming"
RECORDS = "progress_true followers_tracked windows_sound replies_count records_count"
PASS = "scope_kept pass_kept"
TABLE = "table_begins table_ends table_mirrors"

BY_LEMMA = {
    "timers_run": "",
    "candidate_armed": "servers_count",
    "servers_count": "",
    "replies_count": "servers_count",
    "followers_tracked": "",
    "records_count": "replies_count",
    "arrivals_sent": "",
    "scope_kept": "",
    "quorum_healthy": SETTLED,
    "stays_ahead": f"{SETTLED} last_known",
    "rivals_refused": SETTLED,
    "messages_expected": CALM,
    "no_rival": CALM,
    "contact_coming": CALM,
    "last_term_won": f"{CALM} {ASKING}",
    "answer_missing": f"{CALM} quorum_healthy last_term_won",
    "answers_coming": f"{CALM} {ASKING} stays_ahead servers_count",
    "windows_sound": "progress_true replies_count",
    "backlog_awaited": RECORDS,
    "pass_kept": SETTLED,
    "target_appended": PASS,
    "target_awaited": f"{PASS} {RECORDS} target_appended",
    "earlier_repaired": f"{PASS} {RECORDS}",
    "retry_coming": PASS,
    "help_coming": f"{PASS} target_appended",
    "late_chunks_earlier": PASS,
    "replies_fresh": PASS,
    "chunks_coming": PASS,
}
"""What each lemma needs beside BASIC."""

SENDERS = (
    "propose", "heartbeat_timeout", "read", "confirm", "on_append_reply", "on_snapshot_reply",
    "quorum_timeout",
)  # fmt: skip
"""The actions in which a leader changes its records."""

HEARD = "followers_tracked replies_count records_count"
CHECKED = f"{HEARD} contact_coming quorum_healthy timers_run"
AWAITED = "quorum_healthy earlier_repaired backlog_awaited target_awaited target_appended"
REPAIR = "retry_coming help_coming late_chunks_earlier replies_fresh chunks_coming"
CONFIGURED = "candidate_armed followers_tracked backlog_awaited scope_kept quorum_healthy"
"""The lemmas that read a server's configuration."""

MORE = {
    **{f"{action}/{name}": RECORDS for action in SENDERS for name in REPAIR.split()},
    **{f"{action}/contact_coming": HEARD for action in SENDERS},
    **{f"compact/{x}": TABLE for x in CONFIGURED.split()},
    "begin_period/scope_kept": "rivals_refused",
    "propose/target_awaited": "quorum_healthy",
    "restart/servers_count": "stored",
    "heartbeat_timeout/rivals_refused": "followers_tracked progress_true",
    "heartbeat_timeout/contact_coming": f"{HEARD} progress_true",
    **{f"quorum_timeout/{x}": CHECKED for x in ASKING.split()},
    "election_timeout/answers_coming": "quorum_healthy",
    "on_append_reply/windows_sound": "replies_bounded",
    "on_append_reply/backlog_awaited": "leader_current",
    "on_append_reply/target_awaited": "quorum_healthy",
    "on_append_entries/help_coming": "match_held progress_true windows_sound",
    "on_install_snapshot/chunks_coming": "windows_sound",
    "on_snapshot_reply/chunks_coming": f"{RECORDS} replies_fresh",
    "propose/retry_coming": f"{AWAITED} timers_run",
    "begin_period/retry_coming": AWAITED,
    "finish_step/defined": "target_appended",
    "match_held/defined": "progress_true",
    "match_known/defined": "progress_true",
    "help_coming/defined": "progress_true",
    "any state/match_known": "indices_ordered progress_true log_backed leader_current",
    "any state/match_held": (
        "indices_ordered progress_true acknowledged_held acknowledged_exists log_complete "
        "log_backed leader_current entries_originate match_known last_known"
    ),
    "executes_can_progress": f"{BASIC} {SETTLED} timers_run candidate_armed arrivals_sent "
    "quorum_healthy pass_kept",
}

RANK = {
    "begin_period": f"{AWAITED} followers_tracked retry_coming help_coming chunks_coming "
    "rivals_refused windows_sound",
    "election_timeout": f"{ASKING} timers_run quorum_healthy servers_count",
    **dict.fromkeys(SENDERS, f"{RECORDS} last_term_won target_appended"),
    "quorum_timeout": CHECKED,
    "on_install_snapshot": "last_term_won late_chunks_earlier",
    "compact": "last_term_won target_appended",
    "on_append_reply": f"{RECORDS} replies_bounded target_appended",
}
"""Why the rank falls in an action."""


def list_hints(protocol: type[Protocol]) -> dict[str, tuple[str, ...]]:
    hints = {name: " ".join(x) for name, x in lemma_hints(protocol).items()}
    for action in methods_of(protocol, "action"):
        hints[f"{action}/acknowledged_held"] = hints[f"{action}/acknowledged_kept"]
        hints[f"{action}/acknowledged_held"] += " acknowledged_exists"
        for name, cited in BY_LEMMA.items():
            hints[f"{action}/{name}"] = f"{BASIC} {cited}"
        falls = f"{BASIC} {CALM} pass_kept {RANK.get(action, 'last_term_won')}"
        hints[f"{action}/executes_rank_never_rises"] = falls
        if action in FAIRNESS[0].actions:
            suffix = "" if action == "begin_period" else f"_by_{action}"
            hints[f"executes_begin_period_lowers_rank{suffix}"] = falls
    for name, cited in MORE.items():
        hints[name] = f"{hints.get(name, '')} {cited}"
    return {name: tuple(dict.fromkeys(x.split())) for name, x in hints.items()}
