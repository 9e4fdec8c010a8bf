"""The order in which lemmas about whole logs are proved, and the families that each may use.

A name is that of an invariant of the templates, or of a family of :mod:`.whole_log_lemmas`. Small
sets come first, since each further lemma multiplies the solver's instances.
"""

from __future__ import annotations

from .candidates import Stage

__all__ = ["whole_log_stages"]

BASIC = "terms_begun mode term index"
VOTES = f"{BASIC} voters_have_terms votes_remembered vote"
LEADER = f"{BASIC} leaders_have_terms terms_have_leaders leadership one_leader_per_term"
LED = f"{BASIC} length entries leaders_only_append leaders_only_append'"
TERMS = "log_terms_reached led_terms_reached"


def whole_log_stages(*, has_entry_terms: bool) -> dict[str, Stage]:
    """Return the families of lemmas in the order of their proof."""
    logs = f"{LED} {'logs_match' if has_entry_terms else 'logs_are_copies'}"
    copies = f"{LED} {TERMS} link logs_are_copies"
    acks = "held_recorded held_recorded' ack"
    covers = f"{BASIC} cover link logs_cover_held"
    commits = "decided_led commit commits_decided"
    complete = f"{logs} {commits} leaders_complete"
    pulled = f"{BASIC} entries branch {commits} leaders_complete logs_backed led_backed"
    within = f"{LED} {TERMS} commits_decided"  # which bounds a commit index by the log
    elected = f"{VOTES} {LEADER} one_leader_per_term'"
    return {
        "mode": Stage([VOTES, elected]),
        "term": Stage([BASIC, f"{LED} {TERMS}", f"{elected} leaders_entitled", within]),
        "terms_begun": Stage([BASIC]),
        "terms_have_leaders": Stage([BASIC]),
        "leaders_have_terms": Stage([BASIC]),
        "voters_have_terms": Stage([BASIC]),
        "votes_remembered": Stage([VOTES]),
        "vote": Stage([VOTES]),
        "leaders_entitled": Stage([f"{VOTES} {LEADER}"], is_fact=True),
        "leaders_elected": Stage([VOTES]),
        "one_leader_per_term": Stage(
            [
                f"{VOTES} {LEADER} leaders_entitled",
                "mode terms_have_leaders leaders_elected' leaders_entitled'",
            ],
            is_fact=True,
            needs_laws=True,
        ),
        "leadership": Stage([elected]),
        "leaders_only_append": Stage([elected, f"{elected} {copies}"], is_fact=True),
        "index": Stage([BASIC, LED, copies, complete]),
        "length": Stage([LED, copies, f"{elected} {copies}", f"{complete} link commits_agree"]),
        "entries": Stage([LED, copies, f"{elected} {copies}", f"{copies} logs_backed", within]),
        "log_terms_reached": Stage([f"{LED} {TERMS}", f"{LED} {TERMS} led_backed"]),
        "led_terms_reached": Stage([f"{LED} {TERMS} log_terms_reached'"]),
        "logs_are_prefixes": Stage([LED, logs, f"{LED} logs_backed led_backed"], is_fact=True),
        "led_backed": Stage([f"{LED} logs_backed"]),
        "logs_backed": Stage(["logs_are_prefixes led_backed"], is_derived=True),
        "logs_are_copies": Stage(
            ["terms_begun logs_backed"]
            if has_entry_terms
            else [LED, f"{elected} {LED} leaders_entitled commits_agree", complete],
            is_derived=has_entry_terms,
            is_fact=True,
        ),
        "logs_match": Stage(["logs_backed led_backed"], is_derived=True),
        "held_led": Stage(["logs_backed'" if has_entry_terms else "logs_are_copies'", logs]),
        "held_recorded": Stage([f"{BASIC} {TERMS}", copies]),
        "ack": Stage(
            [f"{LED} {acks}", f"{logs} {acks}", f"{copies} {acks} logs_backed logs_are_copies'"]
        ),
        "match": Stage([f"{LED} match", f"{logs} match"]),
        "branch": Stage([f"{LED} branch", f"{logs} {TERMS} logs_backed led_backed branch"]),
        "held_kept": Stage(
            [f"{BASIC} held_led", f"{logs} held_led", f"{copies} logs_backed held_led branch"]
        ),
        "restore": Stage([f"{BASIC} restore", f"{LED} held_led restore"]),
        "logs_cover_held": Stage(
            ["held_kept logs_are_copies led_terms_reached", f"{copies} held_led restore"],
            is_derived=has_entry_terms,
            is_fact=True,
        ),
        "link": Stage([f"{BASIC} link", f"{elected} link"]),
        "cover": Stage([covers, f"{covers} {TERMS} held_led", f"{covers} {elected} {copies}"]),
        "leaders_take_over": Stage(
            [
                f"{BASIC} leaders_have_terms held_led",
                f"{covers} leadership held_led logs_are_copies entries log_terms_reached",
                f"{covers} leadership held_led length entries commits_agree",
                f"{covers} leadership held_led length entries commits_agree logs_are_copies",
            ],
            is_fact=True,
        ),
        "decided_led": Stage([BASIC]),
        "chosen_held": Stage([BASIC]),
        "drops_excused": Stage(
            ["terms_begun terms_have_leaders decided_led leaders_take_over"], is_derived=True
        ),
        "no_first_drop": Stage(["chosen_held drops_excused"], is_derived=True, needs_laws=True),
        "chosen_kept": Stage(["no_first_drop"], is_derived=True),
        "leaders_complete": Stage(["chosen_kept decided_led led_backed"], is_derived=True),
        "commits_chosen": Stage(
            [
                "mode leaders_only_append leaders_only_append' ack held_recorded index",
                f"{LED} {acks}",
                f"{logs} commit commits_agree match",
                f"{logs} {acks} commit commits_agree",
                f"{logs} {acks} leaders_complete commit commits_agree",
                f"{LED} {commits} leaders_complete' logs_are_copies'",
                f"{BASIC} commit logs_backed",
                pulled,
                f"{elected} {complete} {acks}",
            ],
            is_fact=True,
        ),
        "commits_decided": Stage(["commits_chosen leaders_complete"], is_derived=True),
        "commits_agree": Stage(["commits_decided leaders_complete"], is_derived=True),
        "commit": Stage(
            [
                f"{BASIC} {commits} commits_decided' decided_led'",
                f"{LED} {acks}",
                complete,
                f"{complete} {acks} commits_decided'",
                pulled,
            ]
        ),
        "defined": Stage([BASIC, LED, f"{logs} commits_agree match", complete]),
        "goal": Stage(
            [f"{BASIC} {commits} leaders_complete", LEADER, f"{copies} logs_backed", complete],
            is_derived=True,
        ),
    }
