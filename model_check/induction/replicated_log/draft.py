"""Assemble a history and some of its lemmas into the source of a proof."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from dataclasses import replace

from ....spec.lang.protocol import field_names
from ..inference.overrides import Override, homes_of_types
from ..inference.proof_source import LANGUAGE, ProofSource
from ..inference.starting_proof import StartingProof
from ..obligations.names import ObligationKey
from .candidates import Candidate, Samples, Stage
from .earlier_proof import EarlierProof
from .history import History
from .last_proof import make_log_proof
from .slot_lemmas import SLOT_STAGES, add_slot_candidates
from .whole_log_lemmas import add_whole_log_candidates
from .whole_log_stages import whole_log_stages

__all__ = ["Draft"]


class Draft:
    """The ``candidates`` that the sampled runs satisfy, in the order of their proof. If the runs
    refute facts that the theorem needs, the first is ``broken``."""

    def __init__(
        self, start: StartingProof, history: History, earlier: EarlierProof | None = None
    ) -> None:
        self._start, self.history, self._samples = start, history, Samples(history, earlier)
        meaning, members = history.meaning, history.members
        self.stages: Mapping[str, Stage] = SLOT_STAGES
        self._enumerate = add_slot_candidates
        if meaning.module == "whole_logs":
            self.stages = whole_log_stages(has_entry_terms="term_of_entry" in meaning.expressions)
            self._enumerate = add_whole_log_candidates
        true = {
            name: (x.is_derived and not x.is_fact) or self._samples.satisfy(name)
            for name, x in self.stages.items()
            if name in members
        }
        self.broken = next((x for x in true if self.stages[x].is_fact and not true[x]), None)
        self._facts = [Candidate(x, x, members[x]) for x in true if true[x]]
        self.candidates: list[Candidate] = []
        self._clashes = set[str]()

    def enumerate_lemmas(self, dropped: Collection[str]) -> bool:
        """Add candidates, also those that ``dropped`` ones imply. Return whether any is new."""
        self._samples.doubt(dropped)
        self._enumerate(self._samples)
        self._samples.add_timer_candidates()
        found, cluster = [*self._facts, *self._samples.candidates], self.history.subject.cluster
        taken = {*dir(cluster), *field_names(cluster)}
        self._clashes = taken & {*self.history.members, *(x.name for x in found)}
        found.sort(key=lambda x: [*self.stages].index(x.family))
        has_more = len(found) > len(self.candidates)
        self.candidates = [replace(x, name=self._rename(x.name)) for x in found]
        return has_more

    def list_earlier_hints(self, goals: Collection[str]) -> dict[str, tuple[str, ...]]:
        """Return the hints of the earlier proof, as far as its lemmas are candidates. Each handler
        of messages may also assume that those which a variant has replaced are never sent."""
        if (earlier := self._samples.earlier) is None:
            return {}
        local = {x.name: x.formula for x in self.candidates if x.formula}
        others = [x.name for x in self.candidates if not x.is_local]
        unsent = [x.name for x in self.candidates if x.formula in self._samples.unsent]
        return {
            name: (*lemmas, *unsent) if ObligationKey.parse(name).subject == "receive" else lemmas
            for name, lemmas in earlier.translate_hints(local, (*others, *goals)).items()
        }

    def _rename(self, name: str) -> str:
        return f"{name}_" if name in self._clashes else name

    def to_source(
        self, names: Collection[str], hints: Mapping[str, tuple[str, ...]]
    ) -> ProofSource:
        """Return the proof with these lemmas, and the members of the history that they use."""
        history = self.history
        actions = [*history.overrides()]
        lemmas = [x.method for x in self.candidates if x.name in names]
        used = history.list_used(y for x in (*lemmas, *actions) for y in x.attributes)
        members = [x for x in history.members.values() if x.name in used]
        fields = [x.text for x in members if not x.text.startswith("    def ")]
        methods = sorted(
            (x for x in members if x.text not in fields), key=lambda x: not x.is_abstract
        )
        text = "\n\n".join(["\n".join(fields), *(x.text for x in (*methods, *actions, *lemmas))])
        text = re.sub(
            r"(?m)(\bself\.|^    (?:def )?)(\w+)", lambda m: m[1] + self._rename(m[2]), text
        )
        kinds = (y for x in actions for y in history.hints_of(x.name).values())
        body = Override(
            "history",
            tuple(text.splitlines()),
            {**homes_of_types(kinds), "Set": LANGUAGE, "require": LANGUAGE},
        )
        return make_log_proof(self._start, body, hints)
