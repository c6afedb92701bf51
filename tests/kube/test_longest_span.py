"""The proof behind "Never" limits how long a leader works after the last change that the others can see.

Here a real `LeaderElector` meets all placements of its cuts. Each begins at a request or at its reply. It ends before a
request, just before a timeout or just before a whole second. No run may exceed the limit, and usually one reaches it.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

from raft_lab.kube import Settings
from raft_lab.kube.api.errors import ApiError
from raft_lab.kube.election.context import Ask, Context, NoAnswer, Sleep
from raft_lab.kube.election.elector import SECOND, LeaderCallbacks, LeaderElectionConfig, LeaderElector
from raft_lab.kube.election.settings import to_us
from raft_lab.kube.records import LeaderElectionRecord
from raft_lab.kube.search.proof import longest_span
from raft_lab.kube.search.question import Allowed, Question


class Run:
    """One elector, with its clock, its lock and its network. `choices` decide what the cuts do; then 0 is chosen."""

    identity = "pod-a"

    def __init__(self, settings: Settings, cuts: int, choices: list[int]) -> None:
        self.settings = settings
        self.cuts_left = cuts
        self.patience = 6 if cuts < 3 else 3  # after this many requests without a change, the run ends
        self.choices = list(choices)
        self.option_counts: list[int] = []
        self.time_us = 0
        self.cut_way = ""
        self.requests_in_a_row = 0
        self.record: LeaderElectionRecord | None = None
        self.version = self.known_version = 0
        self.changed_us = self.longest_us = 0
        self.works = False

    def choose(self, *options: Any) -> Any:
        position = len(self.option_counts)
        self.option_counts.append(len(options))
        if position == len(self.choices):
            self.choices.append(0)
        return options[self.choices[position]]

    # The clock and the lock

    def now_us(self) -> int:
        return self.time_us

    wall_us = now_us

    def get(self, context: Context) -> Any:
        record = yield from self.update(context, None)
        return record, repr(looks_of(record)).encode()

    def update(self, context: Context, record: LeaderElectionRecord | None) -> Any:
        answer, self.known_version = yield Ask(record, context.with_timeout(self.settings.request_timeout_us))
        return answer

    create = update

    def record_event(self, text: str) -> None: ...

    # The network and the API server

    def perform(self, record: LeaderElectionRecord | None) -> Any:
        if record is None and self.record is None:
            return ApiError(404, "NotFound", "")
        if record is not None:
            if self.known_version != self.version:
                return ApiError(409, "Conflict", "")
            if looks_of(record) != looks_of(self.record):
                self.measure()
                self.changed_us = self.time_us
            self.version += record != self.record
            self.record = record
        return self.record, self.version

    def answer(self, ask: Ask) -> Any:
        self.requests_in_a_row += 1
        if self.cut_way and self.choose(False, True):
            self.mend()
        if not self.cut_way and self.cuts_left:
            self.cut_way = self.choose("", "there", "back")
            if self.cut_way:
                self.cuts_left -= 1
                self.requests_in_a_row = 0
        if not self.cut_way:
            return self.perform(ask.request)

        held_reply = self.perform(ask.request) if self.cut_way == "back" else None
        timeout_us = ask.context.deadline_us - self.time_us
        ends_us = {timeout_us - 1, min(timeout_us - 1, SECOND - 1 - self.time_us % SECOND)}
        held_us = self.choose(timeout_us, *ends_us)
        self.time_us += held_us
        if held_us == timeout_us:
            return NoAnswer("timeout")
        self.mend()
        return held_reply or self.perform(ask.request)

    def mend(self) -> None:
        self.cut_way = ""
        self.requests_in_a_row = 0

    # The run

    def measure(self) -> None:
        if self.works:
            self.longest_us = max(self.longest_us, self.time_us - self.changed_us)

    def start_working(self, _: Context) -> None:
        self.works = True

    def goes_on(self) -> bool:
        is_giving_up = self.works and self.cut_way != ""
        return is_giving_up or self.requests_in_a_row < self.patience

    def go(self) -> None:
        settings = self.settings
        durations = map(to_us, (settings.lease_duration, settings.renew_deadline, settings.retry_period))
        callbacks = LeaderCallbacks(self.start_working, lambda: None)
        config = LeaderElectionConfig(self, callbacks, *durations, settings.release_on_cancel)
        program = LeaderElector(config, self, lambda: 0).run(Context(self))
        outcome = None
        while self.goes_on():
            try:
                wait = program.throw(outcome) if isinstance(outcome, Exception) else program.send(outcome)
            except StopIteration:
                break
            if isinstance(wait, Sleep):
                end_us = self.time_us + wait.us
                self.time_us, outcome = min(end_us, wait.context.deadline_us or end_us), None
            else:
                outcome = wait.context.error or self.answer(wait)
        self.measure()


def looks_of(record: LeaderElectionRecord | None) -> tuple[object, ...]:
    """Return what another pod sees of a record."""
    return () if record is None else (record.holder_identity, record.renew_time_us // SECOND)


def all_runs(settings: Settings, cuts: int) -> Iterator[Run]:
    """Yield a finished run for each sequence of choices."""
    choices: list[int] = []
    while True:
        run = Run(settings, cuts, choices)
        run.go()
        yield run
        choices = run.choices
        while choices and choices[-1] + 1 == run.option_counts[len(choices) - 1]:
            choices.pop()
        if not choices:
            return
        choices[-1] += 1


def nightly(*values: Any) -> Any:
    return pytest.param(*values, marks=pytest.mark.nightly)


@pytest.mark.at_night(5)
@pytest.mark.parametrize(
    ("deadline", "retry", "timeout", "release", "cuts", "slack"),
    [
        (10, 2, None, False, 0, 0),
        (10, 2, None, False, 1, 0),
        (10, 2, None, True, 1, 0),
        (4, 1, 3, True, 1, 0),
        (4, 1, 9, False, 1, 0),
        (4, 1.5, 0.7, False, 1, 0),
        (1.5, 0.45, None, False, 1, 0),
        (1.5, 0.5, None, False, 1, 0),
        (1.5, 0.45, 0.25, True, 1, 0),
        nightly(4, 3, None, False, 2, 0),
        nightly(0.13, 0.1, 0.8, False, 2, 0.1),  # the second attempt to take the lease looks like the first
        nightly(10, 2, None, False, 2, 0),
        nightly(7, 2, 1.5, False, 2, 0),
        nightly(4, 1, 9, False, 2, 0),
        nightly(2.5, 0.5, None, False, 2, 0),
        nightly(1.5, 0.7, None, False, 2, 0),
        nightly(3, 1.1, 0.6, False, 2, 1),
        nightly(1.5, 0.45, 0.25, False, 2, 1),
        nightly(2, 1.5, 1, False, 3, 0),
        nightly(2, 1.5, 5, False, 3, 0),
    ],
)
def test_no_leader_works_longer_than_the_proof_says(deadline, retry, timeout, release, cuts, slack) -> None:
    settings = Settings(
        lease_duration=100,
        renew_deadline=deadline,
        retry_period=retry,
        request_timeout=timeout,
        release_on_cancel=release,
    )
    limit_s = longest_span(Question(settings, Allowed(cuts=cuts))).total_s
    longest_s = max(run.longest_us for run in all_runs(settings, cuts)) / SECOND
    assert limit_s - slack - 0.001 <= longest_s <= limit_s
