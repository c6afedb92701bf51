"""An answer without one of the catalogue's clauses fails, or gets a remark."""

import pytest

from course import answer_cells
from raft_lab import Server, without
from raft_lab.course.clauses.catalogue import course_rules
from raft_lab.course.declarations.graded import GRADED
from raft_lab.sim.switches.names import switches

pytestmark = pytest.mark.slow

_MISTAKE_IS_ELSEWHERE = {  # these switches only adapt a task's method to their mistake
    "The latest list counts: going back",  # in `configuration`
    "Apply in order: only when committed",  # in `apply_committed`
    "The consistency check: confirming what was compared",  # in `acknowledge`
    "Save before you send: restarting as a follower",  # in `on_restart`
}
_TAUGHT_LATER = {  # students write these methods before they know of leases or changes of members
    ("higher-term", "Lease reads: surviving a new term"),
    ("heartbeats", "A removed leader: leading until the commit"),
    ("append-reply", "Lease reads: counting from the sending"),
    ("append-reply", "ReadIndex: a new round"),
}
SWITCHED = [
    (name, switch.title)
    for name, task in GRADED.items()
    for switch in switches()
    if not switch.rule.optional
    and switch.title not in _MISTAKE_IS_ELSEWHERE
    and (name, switch.title) not in _TAUGHT_LATER
    and switch.rule.methods.keys() & set(getattr(task.exercise, "missing", ()))
]
"""Each task, with each switch that changes one of its methods."""

_TXN = "response = yield Txn(compare=[mod_revision(key) == revision], success=[Put(key, str(count + 1))])"
_AFTER_A_TIMEOUT = f"from raft_lab.kv import Unknown\n    try:\n        {_TXN}\n    except Unknown:\n        "
EDITED = [  # a clause, a task, a part of its solution, and what replaces that part
    ("Save before you send: its vote", "persist", ', "voted_for": self.voted_for', ""),
    ("Save before you send: its term", "persist", '"current_term": self.current_term, ', ""),
    ("Save before you send: its log", "persist", ', "log": self.log', ""),
    ("Save before you send: restarting as a follower", "persist", "{", '{"role": self.role, '),
    ("Take a snapshot: only applied entries", "compact", "last_applied", "commit_index"),
    (
        "Joint consensus: waiting for the commit",
        "leave-joint",
        "if self.log",
        "if not self.configuration.is_joint and self.log",
    ),
    (
        "A removed leader: leading until the commit",
        "leave-joint",
        "elif not latest.is_voter(self.id)",
        "if self.id not in latest.voters",
    ),
    ("Go back and retry: going back", "back-up", "self.log.last_index + 1", "m.prev_log_index + 1"),
    ("ReadIndex: a new round", "answer-reads", "read.round", "read.round - 1"),
    ("Sessions: storing the reply", "sessions", "known.reply", "None"),
    ("Revisions: one for each request", "revisions", "    old = ", "    next_revision += changed\n    old = "),
    ("Timeouts: no blind repeat", "increment", _TXN, _AFTER_A_TIMEOUT + "continue"),
    ("Timeouts: no blind repeat", "increment", _TXN, _AFTER_A_TIMEOUT + "return (yield Put(key, str(count + 1)))"),
    ("Compare-and-swap: the check", "increment", "[mod_revision(key) == revision]", "[]"),
    ("Compare-and-swap: reading again", "increment", "revision = ", "found = yield Range(key)\n    revision = "),
    ("Taking over: its own clock", "may-take-over", "observed_at", "record.renew_time_us"),
    ("Taking over: after a silence", "may-take-over", "observed_at", "now"),
    ("Giving up: leaving a gap", "elector", "now + 12", "now + 16"),
    ("One winner: compare-and-swap", "elector", '[mod_revision("lease") == seen]', "[]"),
    ("One winner: knowing the result", "elector", "write.succeeded", "True"),
    ("Fencing: refusing lower tokens", "may-write", "token < seen", "False"),
    ("Fencing: on disk", "may-write", "return True, token", "return True, None"),
]
"""Clauses that the catalogue strikes out in other code than the task's."""

OUT_OF_REACH = {"Fencing: a token before reading", "Fencing: in one step"}  # the caller of `may_write` decides these


def as_an_answer(exercise, server: type[Server]) -> type[Server]:
    """Return an answer whose missing methods work as in `server`."""

    def taken_over(name):
        def method(self, *arguments):
            own_class = type(self)
            object.__setattr__(self, "__class__", server)  # the catalogue's methods call `super()`
            try:
                return getattr(self, name)(*arguments)
            finally:
                object.__setattr__(self, "__class__", own_class)

        return method

    return type("Mine", (exercise.base,), {name: taken_over(name) for name in exercise.missing})


def judged(name: str, server: type[Server]):
    """Return the verdict on what the servers do. `check` would refuse them, because the code is ours."""
    exercise = GRADED[name].exercise
    return exercise._judge(as_an_answer(exercise, server), seed=0)


@pytest.mark.sample(1, per="name")
@pytest.mark.parametrize(("name", "switch"), SWITCHED)
def test_a_switch_in_the_methods_of_a_task_is_noticed(name, switch):
    verdict = judged(name, without(Server, switch))
    assert verdict.remark if verdict.passed else verdict.difference.about not in ("error", "purity"), verdict


@pytest.mark.sample(2)
@pytest.mark.parametrize("name", dict(SWITCHED))
def test_with_all_clauses_the_same_answer_passes_without_a_remark(name):
    verdict = judged(name, Server)
    assert (verdict.passed, verdict.remark) == (True, ""), verdict


@pytest.mark.parametrize(("name", "part", "replacement"), [pytest.param(*edit, id=clause) for clause, *edit in EDITED])
def test_a_solution_without_a_clause_is_noticed(name, part, replacement):
    task = GRADED[name]
    assert part in task.solution
    verdict = task.exercise.check(answer_cells.handed_in(task, task.solution.replace(part, replacement)))
    assert verdict.remark or not verdict.passed
    assert "Error" not in verdict.summary


def test_a_task_on_a_rule_of_etcd_or_the_pods_gets_all_its_clauses():
    edited = {clause for clause, *_ in EDITED}
    clauses = {rule: set(map(rule.name_of, rule.clauses)) for rule in course_rules()}
    assert edited <= set().union(*clauses.values())
    for rule, names in clauses.items():
        if rule.lives_in and names & edited:
            assert names <= edited | OUT_OF_REACH
