"""`verdict.why()` and `cluster.why()` end in the student's decision, and state only facts about it."""

import functools

import pytest

from benchmarks.why import mistake_in, mistake_named
from check.changes import edited_page
from course.answer_cells import answer, verdict_on
from raft_lab import Cluster, RaftLabError, Server
from raft_lab.check.compare.departures import differing_steps
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.own_raft.sections import section_of
from raft_lab.course.own_raft.servers import Trial, alone
from raft_lab.guard.tracing.disclosure import NO_ANSWERS_VARIABLE
from raft_lab.sim.why import sentences
from view.workbench_runs import VOTER, class_in, longer_but_older_log

pytestmark = pytest.mark.slow

REPORTED = {
    "answer-reads": """\
def confirmed(self, read):
    return self.has_quorum({s for s in [self.id, *self.peers] if self.acked_round(s) >= read.round})

def answer_reads(self):
    if not isinstance(self.role, Leader) or self.log.last_term != self.current_term:  # wrong
        return
    ready = [r for r in self.role.reads if self.confirmed(r)]
    for r in ready:
        self.answer(ReadDone(r.id, self.last_applied, self.machine.data))
    self.role = replace(self.role, reads=tuple(r for r in self.role.reads if r not in ready))
""",
    "sessions": """\
def apply_in_session(self, known, command):
    if command.seq == known.seq:  # wrong
        return known.reply
    data, reply = self.apply(self.machine.data, command.op)
    self.machine = self.remember(replace(self.machine, data=data), command, reply)
    return reply
""",
    "commit-rule": """\
def holders(self, n):
    return [s for s in [self.id, *self.peers] if self.match_index(s) >= n]

def advance_commit_index(self):
    ok = [n for n in range(self.commit_index + 1, self.log.last_index + 1)
          if self.log.last_term == self.current_term and self.has_quorum(self.holders(n))]  # wrong
    if not ok:
        return
    self.commit_index = max(ok)
    self.apply_committed()
""",
    "compact": """\
def on_compact(self):
    n = self.last_applied
    self.log = self.log.compact(Snapshot(self.log.configuration_at(n), n, self.current_term, self.machine))  # wrong
""",
    "install-snapshot": """\
def on_install_snapshot(self, m):
    end = m.snapshot.last_included_index
    if m.term < self.current_term:
        return self.send(InstallSnapshotReply(self.id, m.src, self.current_term, 0))
    self.follow(m.src)
    if end > self.commit_index:
        if self.log.last_index >= end:  # wrong
            self.log = self.log.compact(m.snapshot)
        else:
            self.log = Log(m.snapshot)
        self.machine = m.snapshot.machine
        self.commit_index = self.last_applied = end
    self.send(InstallSnapshotReply(self.id, m.src, self.current_term, end))
""",
    "request-vote": """\
def on_request_vote(self, m):
    is_fit = self.log_is_up_to_date(m.last_log_term, m.last_log_index)  # wrong
    granted = m.term == self.current_term and self.voted_for in (None, m.src) and is_fit
    if granted:
        self.voted_for = m.src
        self.reset_election_timer()
    self.send(RequestVoteReply(self.id, m.src, self.current_term, granted))
""",
    "higher-term": """\
def observe_term(self, m):
    if m.term >= self.current_term:  # wrong
        self.current_term, self.voted_for, self.role = m.term, None, Follower()
""",
    "start-election": """\
def on_election_timeout(self):
    self.current_term += 1
    # missing
    self.role = Candidate({self.id})
    self.reset_election_timer()
    for peer in self.peers:
        self.send(RequestVote(self.id, peer, self.current_term, self.log.last_index, self.log.last_term))
""",
    "has-quorum": """\
def has_quorum(self, servers):
    everyone = self.configuration.voters | self.configuration.old
    return len(set(servers) & everyone) > len(everyone) / 2  # wrong
""",
}
NEW = ("counts votes of earlier terms", "compares the index before the term", "does not restart its timer")


@functools.cache
def checked(task):
    """Return a reported mistake, and the verdict on it."""
    mistake = mistake_in(task, REPORTED[task])
    return mistake, mistake.verdict()


def after_a_vote(cell):
    """Return a run in which S2 has got S1's request for a vote."""
    cluster = Cluster(3, server=class_in(cell))
    cluster.timeout("S1")
    cluster.deliver("S1", "S2")
    return cluster


@pytest.mark.parametrize("task", REPORTED)
def test_the_first_mark_has_the_line_that_students_were_led_away_from(task):
    mistake, verdict = checked(task)
    answer = verdict.why()

    assert mistake.guilty & set(answer.marks[0])
    assert all(1 <= len(mark) <= 3 for mark in answer.marks)
    assert answer.step.id == (verdict.difference.step_number or answer.step.id)


@pytest.mark.sample(2)
@pytest.mark.parametrize("name", NEW)
def test_a_mistake_of_the_benchmark_is_marked_at_once(name):
    mistake = mistake_named(name)

    assert mistake.guilty & set(mistake.verdict().why().marks[0])


def test_a_verdict_and_its_counterexample_give_the_same_answer():
    _, verdict = checked("install-snapshot")

    assert str(verdict.counterexample.cluster().why()) == str(verdict.why())


def test_a_line_that_the_verdict_points_out_is_the_only_first_mark():
    mistake, verdict = checked("request-vote")

    assert verdict.why().marks[0] == (verdict._line_with_a_slip().number,) == tuple(mistake.guilty)


def test_a_missing_line_marks_its_method_and_names_the_field():
    answer = checked("start-election")[1].why()

    assert answer.line == "def on_election_timeout(self):"
    assert "`voted_for`" in answer.fact


def test_a_needless_snapshot_is_no_example():
    _, verdict = checked("compact")

    assert verdict.counterexample
    assert verdict.difference.step.state.last_applied > 0


def test_a_method_that_grants_no_vote_is_not_said_to_grant_one():
    assert "grants" not in checked("higher-term")[1].difference.what_the_code_does()


def test_no_sentence_tells_the_value_that_would_repair_the_step():
    cell = (
        "from raft_lab import Server\nclass Mine(Server):\n    def observe_term(self, m):\n"
        "        self.current_term = m.term - m.term\n"
    )
    cluster = Cluster(3, server=class_in(cell), logs={"S1": [(76, "set x 1")]})
    cluster.timeout("S1")
    cluster.deliver("S1", "S2")
    answer = cluster.why()

    assert (cluster["S1"].current_term, answer.marks[0]) == (77, (4,))
    assert "different" in answer.fact
    assert "77" not in "".join(str(each) for each in (answer, *answer.others))


def test_conditions_that_one_step_cannot_tell_apart_are_marked_together_before_the_harm():
    cluster = longer_but_older_log()
    answer = cluster.why()

    assert answer.marks[0] == (8, 10, 17)
    assert answer.step.id < cluster.violations[0][0].id
    assert answer.step.transition.sent[0].vote_granted


def test_where_answers_are_turned_off_nothing_of_ours_is_named(monkeypatch):
    monkeypatch.setenv(NO_ANSWERS_VARIABLE, "1")
    cell = "from raft_lab import Shop\nclass Mine(Shop):\n    def log_is_up_to_date(self, i, t):\n        return True\n"
    answer = longer_but_older_log(cell).why()

    assert answer.line == "return True"
    assert {each.function for each in (answer, *answer.others)} == {"log_is_up_to_date"}
    assert "may_vote_for" not in "".join(str(each) for each in (answer, *answer.others))


def test_a_missing_line_is_sought_in_the_method_that_does_the_rest_of_its_job():
    cluster = Cluster(3, server=edited_page(('None\n            self.role = "follower"\n', "None\n")))
    cluster.timeout("S1")
    cluster.timeout("S2")
    cluster.timeout("S2")
    cluster.deliver([m for m in cluster.messages if m.dst == "S1"][-1])

    assert cluster.why().line == "def on_any_message(self, m):"


def test_a_field_of_ones_own_leads_to_the_earlier_step_that_set_it():
    cell = VOTER.replace("and is_fit\n", "and is_fit and not self.has_run\n") + (
        "\n    volatile = {'has_run': False}\n"
        "    def on_election_timeout(self):\n        self.has_run = True\n        super().on_election_timeout()\n"
    )
    cluster = Cluster(3, server=class_in(cell))
    timeout = cluster.timeout("S2")
    cluster.timeout("S1")
    cluster.timeout("S1")
    cluster.deliver([m for m in cluster.messages if m.dst == "S2"][-1])
    answer = cluster.why()

    assert answer.marks[0] == (10,)
    assert (answer.others[0].step, answer.others[0].line) == (timeout, "self.has_run = True")


def test_a_handler_that_changes_a_users_data_is_not_repeated():
    cell = VOTER.replace("is_free = self.voted_for in (None, m.src)", "is_free = False; ASKED.append(m)")
    cluster = after_a_vote(f"{cell}ASKED = []\n")
    answer = cluster.why()

    assert len(cluster.world.behaviour.on_request_vote.__globals__["ASKED"]) == 1
    assert sentences.NOT_REPEATED in answer.fact


def test_a_switch_that_makes_a_loop_endless_is_given_up():
    loop = "rounds = 0\n        while rounds < 2:\n            rounds += 1\n        is_free = rounds > 2"

    assert 11 in after_a_vote(VOTER.replace("is_free = self.voted_for in (None, m.src)", loop)).why().marks[0]


def test_a_switch_that_leaves_an_unreadable_state_is_given_up():
    cell = VOTER.replace("self.role.votes | {m.src}", "self.role.votes | {m.src, m.dst, 'S3'}")
    cluster = Cluster(5, server=class_in(cell))
    cluster.timeout("S1")
    cluster.deliver("S1", "S2")
    cluster.deliver("S2", "S1")

    assert 25 in cluster.why().marks[0]


def test_a_page_is_not_told_that_its_role_has_set_its_votes():
    cluster = Cluster(5, server=edited_page(("self.votes = {self.id}", "self.votes.add(self.id)")))
    cluster.timeout("S1")
    cluster.deliver("S1", "S2")
    cluster.deliver("S2", "S1")
    cluster.timeout("S1")

    assert cluster.why().line == "def on_election_timeout(self):"


def test_asking_prints_nothing(capsys):
    cluster = after_a_vote(VOTER.replace("is_free = self.voted_for in (None, m.src)", "is_free = bool(print('hi'))"))
    capsys.readouterr()

    assert 8 in cluster.why().marks[0]
    assert capsys.readouterr().out == ""


def test_right_code_is_not_marked():
    with pytest.raises(RaftLabError, match="no invariant is broken"):
        longer_but_older_log(VOTER).why()


def test_a_right_election_in_a_students_file_does_not_differ_from_raft_on_a_slow_disk():
    cell = mistake_in(
        "start-election", REPORTED["start-election"].replace("# missing", "self.voted_for = self.id")
    ).cell
    task = GRADED["start-election"]
    server = alone([Trial(section_of(task.exercise), answer(task, cell))])
    cluster = Cluster(3, server=server, rules=["slow disk"])
    cluster.run_until(leader=True)

    assert list(differing_steps(cluster.history)) == []


def test_a_verdict_without_a_mistake_has_nothing_to_explain():
    with pytest.raises(RaftLabError, match="no mistake"):
        verdict_on("up-to-date").why()


class Rows(Server):
    volatile = {"rows": [[0], [0]], "names": {}}

    def on_election_timeout(self):
        self.rows.append([9])
        self.rows[1][0] = 7


@pytest.mark.parametrize("field", ["next_index[S2]", "match_index", "votes", "names[Ben]", "rows[5]"])
def test_a_field_that_a_server_never_had_is_not_invented(field):
    cluster = Cluster(3, server=Rows)
    cluster.timeout("S1")

    assert f"S1 has no {field}" in str(cluster.why("S1", field))


def test_a_change_inside_a_list_is_found():
    cluster = Cluster(3, server=Rows)
    cluster.timeout("S1")

    assert [cluster.why("S1", field).line for field in ("rows", "rows[1]", "rows[2]", "rows[0]")] == [
        "self.rows[1][0] = 7",
        "self.rows[1][0] = 7",
        "self.rows.append([9])",
        "",
    ]


def test_a_condition_that_is_not_quoted_is_given_no_truth():
    """Line ① is false, and only its part after `not` would have had to be false."""
    verdict = verdict_on(
        "tally",
        """\
if not isinstance(self.role, Candidate):
    return
is_stale = m.term < self.current_term - 1
if is_stale or not m.vote_granted:
    return
self.role = Candidate({*self.role.votes, m.src})
if self.has_quorum(self.role.votes):
    self.become_leader()
""",
    )

    assert verdict.why().fact.startswith("If a condition in ①, ② or ③ had been different, ")


def test_why_else_marks_the_condition_that_kept_an_electors_old_time():
    verdict = verdict_on(
        "elector",
        """\
last, seen_at = None, pod.clock()
while True:
    try:
        lease = (yield Range("lease")).kvs[0]
        holder = lease.value.decode()
        if last is None:
            seen_at = pod.clock()
        last = lease.mod_revision
        if holder == pod.name or pod.may_take_over(holder, seen_at):
            began = pod.clock()
            response = yield Txn(compare=[mod_revision("lease") == last], success=[Put("lease", pod.name)])
            if response.succeeded:
                pod.work_until(began + 12)
    except (EtcdError, Unknown):
        pass
    yield Pause(2_000_000)
""",
    )
    second = verdict.why().others[0]

    assert second.line == "if last is None:"
    assert second.fact == f"The condition in ① was false, so line {second.number + 1} did not run again."
