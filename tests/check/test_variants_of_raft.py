"""`fuzz` accuses a variant of Raft only with proof, and clears it only after runs that have done something."""

import inspect
import linecache
import sys
from dataclasses import replace

import pytest

from raft_lab import Command, Envelope, Server, Shop, check_linearizable, fuzz, history_of, with_rules, without
from raft_lab.check.directed_runs import beyond, directed, troubles
from raft_lab.course.clauses.catalogue import course_rules
from raft_lab.course.clauses.clause import OwnHarm, UsualHarm
from raft_lab.raft.state import ReadDone

pytestmark = pytest.mark.slow


def first_line(server, **options):
    return str(fuzz(server, progress=False, **options)).splitlines()[0]


# --- Stale reads -------------------------------------------------------------------------------------------------


class EarlyFollower(Server):
    """Among three servers, the leader and one follower are a majority. So that follower may commit at once."""

    def on_append_entries(self, m):
        before = self.configuration
        super().on_append_entries(m)
        end = m.prev_log_index + len(m.entries)
        is_plain = self.writes_at_once() and not self.passes_reads_on() and before == self.configuration
        is_settled = self.log.configuration_index <= self.commit_index and not before.is_joint
        is_stored = m.term == self.current_term and self.log.matches(end, m.term)
        if is_plain and is_settled and is_stored and self.has_quorum({self.id, m.src}):
            self.commit_index = max(self.commit_index, end)
            self.apply_committed()


@pytest.mark.parametrize(
    "options", [{"seeds": [16], "mix": "lead"}, {"seeds": 20, "mix": "leases", "invariants": ["Fresh Reads"]}]
)
def test_a_read_may_miss_a_write_of_which_no_client_has_been_told(options):
    report = fuzz(EarlyFollower, progress=False, **options)

    assert report.counterexample.violation.invariant == "Fresh Reads"
    assert check_linearizable(history_of(report.counterexample.cluster())).linearizable
    assert str(report).startswith("Undecided")


class ReadsItsSnapshot(Server):
    def answer(self, answer):
        is_a_read = isinstance(answer, ReadDone)
        super().answer(replace(answer, data=self.log.snapshot.machine.data) if is_a_read else answer)


@pytest.mark.parametrize(
    ("server", "options"),
    [(without(Server, "read-index round"), {}), (ReadsItsSnapshot, {"seeds": 10, "mix": "clients", "findings": 10})],
)
def test_the_run_of_a_stale_read_is_not_linearizable(server, options):
    report = fuzz(server, progress=False, **options)

    assert str(report).startswith("Not safe: a client reads stale data")
    assert check_linearizable(history_of(report.counterexample.cluster())).linearizable is False
    assert "The clients can tell" in str(report)


@pytest.mark.parametrize(
    ("clause", "fact"),
    [
        ("Sessions: no second execution", "is_same_request"),
        ("Sessions: older numbers", "is_older_request"),
        ("Sessions expire: unknown sessions", "is_same_request"),
    ],
)
def test_the_story_of_a_wrong_session_has_the_deciding_fact(clause, fact):
    steps = fuzz(without(Server, clause), progress=False).counterexample.cluster().history

    assert {"is_first_in_session", fact} <= {told.kind for step in steps for told in step.sentence.facts}


def test_the_story_of_a_snapshot_without_sessions_marks_that_snapshot():
    run = fuzz(without(Server, "Sessions: in snapshots"), progress=False).counterexample

    assert "The snapshot should contain the state machine with its client sessions" in str(run)


class AppliesAhead(Server):
    """The leader's data includes a command as soon as it is in its log. Clients see only the committed copy."""

    volatile = {"committed_copy": None}

    def _handle(self, event):
        self.machine = self.committed_copy or self.machine
        super()._handle(event)
        self.committed_copy = self.machine if self.is_leader else None
        for index, entry in self.log:
            if self.is_leader and index > self.last_applied and isinstance(entry.value, Command):
                self.apply_command(entry.value)


class AppliesLate(Server):
    """Keeps the old data until the next event, which first brings in the new data."""

    volatile = {"newer": None}

    def _handle(self, event):
        self.machine = before = self.newer or self.machine
        super()._handle(event)
        self.newer, self.machine = self.machine, before


class KeepsSessionsForever(Server):
    def apply_command(self, command):
        return super().apply_command(replace(command, time_us=0))


@pytest.mark.parametrize("server", [AppliesAhead, AppliesLate, KeepsSessionsForever])
def test_data_that_differs_from_rafts_is_no_harm_by_itself(server, only_directed_runs):
    only_directed_runs(directed.rivals, beyond.retries, beyond.expired_session, beyond.new_reader)
    assert not first_line(server, seeds=1, actions=50).startswith("Not safe")


def test_to_apply_an_uncommitted_tail_after_a_snapshot_gets_no_all_clear(only_directed_runs):
    class AppliesItsTail(Server):
        def on_install_snapshot(self, m):
            super().on_install_snapshot(m)
            commit_index, self.commit_index = self.commit_index, self.log.last_index
            self.apply_committed()
            self.commit_index = commit_index

    only_directed_runs(directed.rivals, beyond.snapshot_over_a_stray_tail, beyond.snapshot_over_a_newer_tail)
    assert first_line(AppliesItsTail, seeds=1).startswith(("Not safe", "Undecided"))


def test_the_story_says_that_a_session_has_expired():
    assert "whose session has expired" in str(
        fuzz(without(Server, "Sessions expire: unknown sessions"), progress=False)
    )


# --- Classes that ignore timeouts --------------------------------------------------------------------------------


class Patient(Server):
    """Starts an election at every third timeout."""

    volatile = {"silent": 0}
    patience = 3

    def on_append_entries(self, m):
        super().on_append_entries(m)
        if m.term == self.current_term:
            self.silent = 0

    def on_election_timeout(self):
        self.silent += 1
        if self.silent >= self.patience:
            self.silent = 0
            super().on_election_timeout()


class WatchesTheClock(Server):
    """Starts an election only after half a second without a leader."""

    volatile = {"heard_at": 0}

    def on_append_entries(self, m):
        super().on_append_entries(m)
        self.heard_at = self.now

    def on_election_timeout(self):
        if self.now >= self.heard_at + 500_000:
            super().on_election_timeout()


class MayI(Envelope):
    pass


class YouMay(Envelope):
    pass


class AsksFirst(Server):
    """Starts an election only when some server has answered a message of its own."""

    volatile = {"is_asking": False}

    def on_election_timeout(self):
        self.is_asking = True
        for peer in self.peers:
            self.send(MayI(self.id, peer, self.current_term))

    def on_may_i(self, m):
        self.send(YouMay(self.id, m.src, self.current_term))

    def on_you_may(self, m):
        if self.is_asking and self.may_campaign():
            self.is_asking = False
            super().on_election_timeout()


SEVEN_MISTAKES = (
    "durable vote",
    "election restriction",
    "later term before longer log",
    "current-term commit",
    "truncate only at a conflict",
    "own-term commit before a read",
    "one vote per term",
)


@pytest.mark.at_night(2, per="server")
@pytest.mark.sample(1, per="server")
@pytest.mark.parametrize("mistake", SEVEN_MISTAKES)
@pytest.mark.parametrize("server", [Patient, WatchesTheClock, AsksFirst])
def test_a_slower_way_to_start_an_election_hides_no_mistake(server, mistake):
    assert first_line(without(server, mistake), seeds=1).startswith("Not safe")


@pytest.mark.nightly
def test_to_ignore_a_timeout_is_no_shortcut(only_directed_runs):
    only_directed_runs(directed.second_campaign, beyond.impatience, beyond.late_successor, troubles.leader_down)
    assert first_line(Patient, seeds=2).startswith("Slower, but no harm found")


class WaitsTooLongForUs(Patient):
    patience = 25


def test_directed_runs_that_elect_nobody_give_no_all_clear(only_directed_runs):
    only_directed_runs(directed.rivals, beyond.new_reader)
    report = fuzz(without(WaitsTooLongForUs, "durable vote"), 1, 10, progress=False)

    assert str(report).startswith("Undecided")
    assert "could not make the class elect a leader" in str(report).splitlines()[0]
    assert report.search is None


# --- What the course knows ---------------------------------------------------------------------------------------


def breaks_a_promise(clause):
    if isinstance(clause.harm, OwnHarm):
        return "{}" not in clause.harm.struck  # a measured harm is only a wait
    return clause.harm in (UsualHarm.SOLD_TWICE, UsualHarm.OLD_ANSWER)


SERIOUS = {
    rule.name_of(clause): clause
    for rule in course_rules()
    for clause in rule.switchable
    if breaks_a_promise(clause) or clause.harm is UsualHarm.CLOSED
}
FOUND_BY_ONE_RUN = {
    "Install a snapshot: old snapshots": beyond.snapshot_after_a_newer_one,
    "Lease reads: surviving a new term": beyond.promise_outlives_its_term,
    "Leader stickiness: check-quorum": troubles.one_loyal_follower,
    "Sessions: older numbers": beyond.retries,
}
"""Most of these runs are among the last that `fuzz` plays."""


def written_by_hand(struck):
    """Return a clause's class as a user would write it in a cell, so that nothing knows it as one of ours."""
    source, cell = inspect.getsource(struck), f"<{struck.__module__} {struck.__name__}>"
    linecache.cache[cell] = (len(source), None, source.splitlines(keepends=True), cell)
    names = vars(sys.modules[struck.__module__]) | {"__name__": "__main__"}
    exec(compile(source, cell, "exec"), names)
    return names[struck.__name__]


def assert_finds_the_harm(server, clause, **options):
    allowed = "Not safe" if breaks_a_promise(clause) else ("Not safe", "Gets stuck")
    assert first_line(server, **options).startswith(allowed)


@pytest.mark.parametrize("name", FOUND_BY_ONE_RUN)
def test_one_directed_run_shows_a_rare_harm_of_a_switch_and_of_its_code(name, only_directed_runs):
    only_directed_runs(FOUND_BY_ONE_RUN[name])
    clause = SERIOUS[name]

    assert_finds_the_harm(without(Shop, name), clause, seeds=1, actions=0)
    if isinstance(clause.struck, type):
        assert_finds_the_harm(written_by_hand(clause.struck), clause, seeds=1, actions=0)


OTHER_SWITCHES = [name for name in SERIOUS if name not in FOUND_BY_ONE_RUN]


@pytest.mark.nightly
@pytest.mark.parametrize("name", OTHER_SWITCHES)
def test_fuzz_finds_the_harm_on_a_switchs_card(name):
    assert_finds_the_harm(without(Shop, name), SERIOUS[name])


@pytest.mark.nightly
@pytest.mark.at_night(12)
@pytest.mark.parametrize("name", [name for name in OTHER_SWITCHES if isinstance(SERIOUS[name].struck, type)])
def test_a_variant_that_is_written_by_hand_counts_as_much_as_its_switch(name):
    assert_finds_the_harm(written_by_hand(SERIOUS[name].struck), SERIOUS[name])


def test_a_stranded_leader_is_shown_beside_the_servers_that_wait(only_directed_runs):
    only_directed_runs(troubles.one_loyal_follower)
    report = str(fuzz(with_rules(Server, "leader stickiness"), 1, 10, progress=False))

    assert report.startswith("Gets stuck")
    assert "S1 is a leader in term 1" in report
    assert "without “check-quorum”" in report


def test_runs_do_without_an_optional_rule_that_a_class_leaves_out():
    class OnlyLeadersRead(Server):
        leaves_out = {"follower reads": "A witness has no data."}

    assert first_line(OnlyLeadersRead, seeds=6, actions=50, mix="swarm").startswith("No harm found")
