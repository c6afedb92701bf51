"""In a student's Raft, our code adds what no task asks for. It corrects no value, and does no task's job."""

import contextlib
import random
import sys
import traceback
from functools import cache
from typing import NamedTuple

import pytest

from course import from_empty
from course.answer_cells import answer as defined_by, handed_in
from course.own_rafts import TASKS, shop_with, solutions, text_with, whole_text
from raft_lab import AppendEntries, Cluster, HandlerError, Leader, RaftLabError, course, with_rules, without
from raft_lab.check.compare.situations.situation import make_state
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.own_raft import program
from raft_lab.course.own_raft.milestones import milestone_of
from raft_lab.course.own_raft.sections import BY_TASK, HANDLERS
from raft_lab.raft.state import Receive
from raft_lab.sim.errors import ActionRefused
from raft_lab.sim.switches.names import switches
from raft_lab.sim.why.steps import trace_of

pytestmark = pytest.mark.slow

FIELDS = ("current_term", "voted_for", "log", "commit_index", "last_applied", "machine", "role")
SWITCHES = {switch.rule.name: switch.rule for switch in switches()}


def switched(server, name):
    return (with_rules if SWITCHES[name].optional else without)(server, name)


@cache
def accepted():
    """Return the names of the switches that a whole Raft of a student takes."""
    names = []
    for name in SWITCHES:
        try:
            switched(program.run(whole_text()).defined("MyShop"), name)
        except RaftLabError:
            continue
        names.append(name)
    return names


# Values


class Overwriting(NamedTuple):
    field: str
    theirs: object
    ours: object
    callers: list[str]


def spied(server, overwritings):
    """Return servers that note each field which a student's handler has set, and our code has then changed."""
    latest = {"server": None, "theirs": set()}  # each step has a new object

    class Spied(server):
        def __setattr__(self, name, value):
            if name in FIELDS and hasattr(self, name):
                if latest["server"] is not self:
                    latest.update(server=self, theirs=set())
                codes = [frame.f_code for frame, _ in traceback.walk_stack(sys._getframe(1))]
                if any("my_raft.py" in code.co_filename for code in codes):
                    latest["theirs"].add(name)
                elif name in latest["theirs"] and value != getattr(self, name):
                    overwritings.append(Overwriting(name, getattr(self, name), value, [code.co_name for code in codes]))
            super().__setattr__(name, value)

    return Spied


def what_tasks_decide(role):
    """Return a role without what only the layers count: heartbeat rounds, leases and a learner's progress."""
    if isinstance(role, Leader):
        return {peer: (known.next_index, known.match_index) for peer, known in role.progress.items()}
    return role


def rough_run(cluster, choice):
    """Yield each step of a run with orders, crashes and snapshots. A mistake in a handler may end it early."""
    with contextlib.suppress(HandlerError):
        for number in range(150):
            name = choice(list(cluster.servers))
            if number % 60 == 59:
                cluster.crash(name)
                cluster.restart(name)
            elif number % 25 == 24 and cluster.leader:
                cluster.order(f"C{number}", number)
            elif number % 35 == 34:
                with contextlib.suppress(ActionRefused):  # there may be nothing to compact
                    cluster.compact(name)
            else:
                cluster.step()
            yield cluster.now


@pytest.mark.sample(17)
@pytest.mark.parametrize("seed", range(136))
def test_a_field_keeps_the_value_of_their_last_line_unless_the_trace_shows_ours(seed):
    choice = random.Random(seed).choice
    task, rule = TASKS[seed % len(TASKS)], choice(accepted())
    mistakes = [each["code"] for each in from_empty.written(task, "wrong").values() if each["label"] != "error"]
    text = text_with({task: from_empty.class_of(task, choice(mistakes))}, whole_text())
    overwritings, traced = [], set()
    cluster = Cluster(3, server=spied(switched(program.run(text).defined("MyShop"), rule), overwritings), seed=seed)

    for step in rough_run(cluster, choice):
        for field, theirs, ours, callers in overwritings:
            assert (field, what_tasks_decide(ours)) == ("role", what_tasks_decide(theirs)), callers
            if callers[1] not in traced:  # tracing is slow, so once for each of our methods
                traced.add(callers[1])
                assert callers[1] in [call.function.code.co_name for call in trace_of(step).calls]
        overwritings.clear()


def test_that_property_would_notice_a_repair():
    class Repairs(program.run(whole_text()).defined("MyShop")):
        def on_election_timeout(self):
            super().on_election_timeout()
            self.current_term += 1

    overwritings = []
    Cluster(3, server=spied(Repairs, overwritings)).timeout("S1")
    assert overwritings[0][:3] == ("current_term", 1, 2)


def test_a_next_index_that_is_one_too_low_stays():
    off_by_one = "if isinstance(self.role, Leader) and m.success:\n"
    off_by_one += "    self.note_progress(m.src, Progress(m.match_index, m.match_index))"
    course.APPEND_REPLY.check(handed_in(GRADED["append-reply"], off_by_one))
    cluster = Cluster(3, server=course.my_shop(course.APPEND_REPLY))
    cluster.elect("S1")
    cluster.deliver_all()
    assert cluster["S1"].role.progress["S2"].next_index == 1


def test_a_commit_index_that_goes_back_stays():
    task = GRADED["append-entries"]
    lowers = task.solution.replace("max(self.commit_index, min(m.leader_commit, last_new))", "m.leader_commit")
    shop = shop_with({"append-entries": handed_in(task, lowers)})
    late_heartbeat = Receive(AppendEntries("S2", "S1", 1, 1, 1, (), 1))
    assert shop.step(make_state(1, (1, 1, 1), commit=3), late_heartbeat).state.commit_index == 1


# Jobs


def doing_nothing(task):
    """Return an answer whose methods have no effect. Those that must return something return nothing of use."""
    result = {"up-to-date": "True", "persist": "{}", "has-quorum": "False"}.get(task, "None")
    graded = GRADED[task]
    methods = "".join(f"    def {name}(self, *_):\n        return {result}\n" for name in BY_TASK[task].names)
    imports = f"from raft_lab.course import {graded.called}"
    return defined_by(graded, f"{imports}\nclass {graded.defines}({graded.called}.base):\n{methods}")


@pytest.mark.sample(2)
@pytest.mark.parametrize("task", TASKS)
def test_an_answer_that_does_nothing_breaks_its_result_under_every_switch_that_is_accepted(task):
    shop = program.run(text_with({task: doing_nothing(task)}, whole_text())).defined("MyShop")
    milestone, reached = milestone_of(task), []
    for rule in accepted():
        with contextlib.suppress(RaftLabError):  # such as an order without a leader
            cluster = milestone.begin(switched(shop, rule), 4)
            if milestone.play(cluster) is not None and not cluster.violations:
                reached.append(rule)
    assert reached == []


@pytest.mark.parametrize("servers", [1, 3])
@pytest.mark.parametrize("rules", [[], ["slow disk"], ["pre-vote"]])
def test_an_answer_that_counts_no_vote_elects_nobody(servers, rules):
    course.TALLY.check(handed_in(GRADED["tally"], "granted = m.vote_granted"))
    cluster = Cluster(servers, server=course.my_shop(course.TALLY), rules=rules)
    cluster.run(2000)
    assert cluster.leader is None
    assert "failing its check in on_request_vote_reply" in str(cluster.modified)


# Switches


def test_every_optional_rule_that_lessons_use_is_accepted():
    assert {"pre-vote", "check-quorum", "slow disk", "batching", "commit notice", "leader stickiness"} <= {*accepted()}


@pytest.mark.parametrize("name", SWITCHES)
def test_a_switch_either_leaves_all_their_methods_running_or_names_the_section_to_edit(name):
    shop = program.run(whole_text()).defined("MyShop")
    if name in accepted():
        assert not set(SWITCHES[name].methods) & {*HANDLERS}
        assert switched(shop, name).borrowed == ()
    else:
        with pytest.raises(RaftLabError, match=r"edit “0[1-5] .+” in my_raft.py"):
            switched(shop, name)


def test_a_switch_works_as_long_as_its_method_is_borrowed():
    cluster = Cluster(3, server=without(shop_with(solutions(["tally"])), "one vote per term"))
    for candidate in ("S1", "S3"):
        cluster.timeout(candidate)
    for candidate in ("S1", "S3"):
        cluster.deliver(candidate, "S2")
    assert [m.vote_granted for m in cluster.messages if m.src == "S2"] == [True, True]


def test_resetting_the_election_timer_does_not_keep_a_leader_without_a_quorum():
    """A leader's check of its quorum has a timer of its own."""
    resets = GRADED["heartbeats"].solution.replace("for peer", "self.reset_election_timer()\n    for peer", 1)
    assert resets != GRADED["heartbeats"].solution
    cluster = Cluster(
        3, server=shop_with({"heartbeats": handed_in(GRADED["heartbeats"], resets)}), rules=["check-quorum"]
    )
    cluster.elect("S1")
    cluster.partition({"S1"})
    cluster.run(2000)
    assert not cluster["S1"].is_leader


# Sessions


def after_a_repeat_and_a_pause(answer):
    """Send a command twice, and the next one when only the repeat can have kept the session alive."""

    class Brief(shop_with({"sessions": answer})):
        session_timeout_us = 1_000_000

    cluster = Cluster(3, server=Brief)
    cluster.elect("S1")
    for op, seq in (("", 0), ("buy 1 Ben", 1), ("buy 1 Ben", 1), ("buy 2 Ben", 2)):
        cluster.propose(op, client="ben", seq=seq)
        cluster.run(600)
    return cluster


def test_a_session_that_a_repeat_has_kept_alive_raises_no_alarm():
    cluster = after_a_repeat_and_a_pause(from_empty.right("sessions")["remembers a repeat again"])
    cluster.compact("S2")
    assert cluster["S1"].machine.data == {"seat1": "Ben", "seat2": "Ben"}
    assert cluster.violations == []


def test_a_wrong_reply_to_a_repeat_still_raises_an_alarm():
    assert after_a_repeat_and_a_pause(from_empty.wrong("sessions")["a repeat gets no reply"]).violations
