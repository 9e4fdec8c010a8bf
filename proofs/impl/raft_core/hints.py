"""Which lemmas the solver is given for each obligation of the Raft core. Untrusted."""

from __future__ import annotations

import re

from ....spec.lang import Protocol
from ....spec.lang.protocol import methods_of

__all__ = ["lemma_hints"]

ELECTIONS = ("election_timeout", "on_pre_vote_reply", "on_timeout_now", "on_vote_reply")
KINDS = {
    **dict.fromkeys(ELECTIONS, "elections"),
    **dict.fromkeys(("propose", "change_membership", "follow_up"), "appends"),
    **dict.fromkeys(("read", "heartbeat_timeout"), "starts"),
}

IMPLIED = (
    "terms_sorted", "anchors_adjacent", "anchors_known", "electors_meet_backers", "electors_meet",
    "early_complete", "lacking_behind", "adjacent_contained", "lacking_descends", "none_lacking",
    "all_complete", "chosen_kept", "winners_complete", "rivals_adjacent", "one_winner",
    "one_leader", "last_known", "reached_known", "log_complete", "replies_bounded",
    "prefix_committed", "snapshot_committed", "commit_shared", "match_anchored", "match_backed",
    "match_complete", "conflict_unshared", "conflict_uncommitted", "commits_cover", "table_true",
    "table_complete", "table_in_force", "latest_in_force", "anchor_ready", "successor_won",
    "stale_succeeded", "successor_adjacent", "successor_met", "sent_exists", "later_uncommitted",
    "electors_meet_confirmers", "elector_answered", "lease_exclusive",
)  # fmt: skip
"""The lemmas that need no induction: they follow from those that they cite."""

BY_ACTION = {
    "on_append_entries": "indices_ordered match_anchored conflict_uncommitted",
    "on_append_reply": "replies_bounded",
    "compact": "well_formed indices_ordered",
    "restart": "stored indices_ordered",
    **dict.fromkeys(ELECTIONS, "won_once'"),
}
"""What all obligations of an action may need. `won_once` says nothing until after the step."""

DEFINED = {
    "step": "indices_ordered step_begun",
    **dict.fromkeys(("table", "anchor"), "indices_ordered table_begins table_ends"),
}
"""Why evaluating a lemma raises no error, by the first word of its name."""

MORE = {
    "elections/won_once": "one_winner'",
    "elections/winners_informed": "well_formed winners wins_recorded acknowledged_kept",
    "on_vote_reply/winners_informed": "counted_votes grants_true acknowledged_voted",
    "finish_step/defined": "stored step_begun step_recordable",
    "on_append_entries/acknowledged_exists": "commit_shared entries_originate",
    "on_append_entries/defined": "table_begins",
    "compact/snapshots_true": "table_begins",
    "restart/commit_true": "prefix_committed",
    "compact/defined": "table_begins",
    "appends/defined": "table_begins table_ends table_mirrors",
    "on_install_snapshot/defined": (
        "table_begins chunks_held incoming_held snapshots_held one_winner"
    ),
    "restart/table_begins": "entries_in_force",
    "restart/log_backed": "prefix_from_creator entries_originate",
    "restart/acknowledged_kept": "leader_commits prefix_from_creator terms_sorted",
    "compact/leader_configured": "table_ends table_begins table_mirrors",
    **{
        f"{action}/{name}": "replies_echo starts_recorded"
        for action in ("on_append_entries", "on_install_snapshot")
        for name in ("later_committed", "later_acknowledged")
    },
    "confirm/rounds_current": "rounds_sent",
    "read/stale_blocked": "stale_succeeded rounds_current rounds_sent lease_exclusive",
    "elections/succeeded_blocked": (
        "answerers_loyal well_formed counted_votes grants_true last_known entries_originate "
        "wins_recorded winners orders_recorded transfers_revoke rounds_sent"
    ),
    "starts/succeeded_blocked": "successor_won rounds_current rounds_sent well_formed",
    "starts/later_sent": "sent_exists leader_current",
    "starts/later_committed": "commit_shared leader_current one_leader",
    "starts/later_acknowledged": "acknowledged_exists leader_current",
    "confirm/confirmations_recorded": "progress_echoed rounds_sent",
    "confirm/stale_blocked": "successor_met progress_echoed rounds_current",
    "finish_step/reads_fresh": (
        "stale_blocked pending_led step_begun step_recordable indices_ordered"
    ),
    "finish_step/snapshots_intact": "snapshots_held snapshots_true",
    "restart/snapshots_intact": "snapshots_held snapshots_true",
}
"""What single obligations need beside the lemmas that their property's docstring cites."""

INSTEAD = {
    **dict.fromkeys(
        ("on_append_reply/chosen_own", "on_append_reply/commit_true"),
        "well_formed indices_ordered reached_known leader_current progress_true",
    ),
    "any state/median_correct": "",
    "any state/step_composed": "",
    "step_composed/defined": "",
    "any state/election_safety": "leaders_elected one_winner",
    "any state/leader_completeness": (
        "indices_ordered applied_committed chosen_kept prefix_complete one_term one_entry "
        "log_backed log_created leader_current leaders_elected winners"
    ),
    "any state/log_matching": (
        "indices_ordered log_backed log_created one_entry one_term prefix_from_creator"
    ),
    "any state/state_machine_safety": (
        "applied_committed chosen_kept prefix_complete one_term one_entry entries_originate"
    ),
    "any state/commands_agree": "state_machine_safety",
    "any state/only_accepted": "applied_committed created_accepted",
    "any state/accepted_identifies": "applied_committed created_accepted one_entry",
    "any state/images_taken": "snapshots_intact",
    "history_grows": "",
    "leader_append_only": "indices_ordered indices_ordered'",
    "match_backed/defined": "indices_ordered match_anchored",
    "on_append_entries/acknowledged_kept": (
        "prefix_from_creator match_complete conflict_unshared entries_originate log_backed "
        "commit_shared one_term"
    ),
    "on_append_entries/commit_true": "appends_backed match_backed commits_cover",
    "on_append_entries/log_backed": (
        "prefix_from_creator appends_backed match_backed entries_originate"
    ),
    "on_install_snapshot/acknowledged_exists": (
        "indices_ordered snapshots_sent chosen_kept commit_shared"
    ),
    "on_install_snapshot/acknowledged_kept": (
        "indices_ordered entries_originate one_term prefix_from_creator prefix_complete "
        "snapshots_sent chosen_kept commit_shared log_backed"
    ),
    "on_install_snapshot/commit_true": "indices_ordered snapshots_sent entries_originate",
    "on_install_snapshot/log_backed": (
        "indices_ordered entries_originate one_term prefix_from_creator prefix_complete "
        "chosen_kept chosen_own commit_true prefix_committed snapshots_sent log_backed"
    ),
}
"""The obligations that need other lemmas than their property's docstring cites."""


def lemma_hints(protocol: type[Protocol]) -> dict[str, tuple[str, ...]]:
    """Return the lemmas for each obligation."""
    hints = dict(INSTEAD)
    inductive = {"defined": "well_formed indices_ordered progress_true"}
    for name, method in methods_of(protocol, "invariant").items():
        cited = " ".join(re.findall(r"`(\w+)`", method.__doc__ or ""))
        hints.setdefault(f"{name}/defined", DEFINED.get(name.partition("_")[0], "indices_ordered"))
        if name in IMPLIED:
            hints[f"any state/{name}"] = cited
        else:
            inductive[name] = cited
    for action in methods_of(protocol, "action"):
        for name, cited in inductive.items():
            own = INSTEAD.get(f"{action}/{name}", cited).split()
            more = (MORE.get(f"{x}/{name}", "") for x in (action, KINDS.get(action)))
            own = [x for x in own if x != "stored" or name == "step_begun"]
            hints[f"{action}/{name}"] = " ".join((*own, BY_ACTION.get(action, ""), *more))
    return {name: tuple(x.split()) for name, x in hints.items()}
