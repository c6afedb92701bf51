"""However a student writes Python, a trace claims only what has happened, and leaves no mark."""

import textwrap

import pytest

from check.changes import edited_page, subclass
from raft_lab import Cluster, Server
from raft_lab.guard.tracing import disclosure, recording
from raft_lab.guard.tracing.evidence import values_of
from raft_lab.guard.tracing.fields import shown
from raft_lab.guard.tracing.trace import net_changes
from raft_lab.sim.why.origins import why_value
from raft_lab.sim.why.stayed import why_not_called, why_stayed
from raft_lab.sim.why.steps import trace_of

HELPERS = """
    def bump(self):
        self.current_term += 1
        return 0
    def terms(self):
        for term in (5, 6):
            yield term
"""


def timed_out(body, above=""):
    """Return a cluster in which S1 has run these lines as its handler of a timeout."""
    handler = textwrap.indent(textwrap.dedent(body).strip(), " " * 8)
    code = f"{above}\nclass Mine(Server):\n    def on_election_timeout(self):\n{handler}{HELPERS}"
    cluster = Cluster(3, server=subclass(code))
    cluster.timeout("S1")
    return cluster


def line_with(text, cluster):
    return next(line for line in cluster.now.lines if text in line.text)


def globals_of(cluster):
    return cluster.world.behaviour.bump.__globals__


@pytest.mark.parametrize(
    "first",
    [
        "(done := self.bump())",
        "f'{self.bump()}'",
        "{1: self.bump()}",
        "[self.bump() for _ in 'a']",
        "2 ** self.bump()",
        "setattr(self, 'current_term', 1)",
        "f'a' and self.bump()",
        "Bumper(self)",
    ],
)
def test_no_field_is_read_ahead_of_a_call_that_changes_it(first):
    bumper = "class Bumper:\n    def __init__(self, server):\n        server.bump()"
    cluster = timed_out(f"pair = ({first}, self.current_term)", bumper)

    assert "self.current_term = 0" not in line_with("pair =", cluster).values


def test_a_line_that_writes_after_its_helper_is_the_last_writer():
    cluster = timed_out("self.current_term = self.bump() + 7\nterm = self.current_term")
    trace = trace_of(cluster.now)
    [(_, read)] = values_of(trace.visits[-1])

    assert cluster.why("S1", "current_term").line == "self.current_term = self.bump() + 7"
    assert why_value(cluster.now, read).line == "self.current_term = self.bump() + 7"
    assert [change[:3] for change in net_changes(trace.visits)] == [("current_term", "0", "7")]


def test_a_trace_that_is_cut_short_names_no_last_writer(monkeypatch):
    monkeypatch.setattr(recording, "MAX_VISITS", 2)
    cluster = timed_out("self.current_term = 1\nterm = 2\nself.current_term = term")

    assert "cannot tell in which line" in str(cluster.why("S1", "current_term"))


def test_a_generator_is_followed_through_all_its_rounds():
    cluster = timed_out("for each in self.terms():\n    self.current_term = each")

    assert cluster.now.lines.obstacle == ""
    assert line_with("for each", cluster).values == "→ each = 5, then 6"
    assert line_with("for term", cluster).values == "→ term = 5, then 6"


def test_a_case_on_one_line_shows_no_values_of_a_statement_that_did_not_run():
    cluster = timed_out("match self.id:\n    case 'S2': self.current_term = self.commit_index + 1\n    case _: pass")

    assert line_with("case 'S2'", cluster).values == "→ does not fit"
    assert "left" not in str(why_stayed(cluster.now, "S1", "current_term"))


def test_a_declaration_is_not_said_to_be_skipped():
    assert "did not run" not in str(timed_out("one = 1\nglobal OTHER\ntwo = 2").now.lines)


@pytest.mark.parametrize(
    ("body", "guilty"),
    [
        (
            "for p in self.peers:\n    if p:\n        continue\nif self.commit_index:\n    self.voted_for = 'S1'",
            "if self.commit_index:",
        ),
        ("if self.id:\n    if self.peers:\n        return\nelse:\n    self.voted_for = 'S1'", "if self.id:"),
        ("for p in self.peers: self.voted_for = None", None),
        ("for p in self.peers:\n    if p == 'S2': self.voted_for = None", None),
        ("try:\n    if self.id:\n        return\nfinally:\n    term = 0; self.voted_for = None", None),
    ],
    ids=["continue", "other branch", "loop on one line", "if on one line", "finally"],
)
def test_only_a_condition_that_has_kept_a_line_from_running_is_blamed(body, guilty):
    cluster = timed_out(body)

    hop = why_stayed(cluster.now, "S1", "voted_for")

    assert (hop.line if hop and hop._skipped else None) == guilty


def test_a_method_that_ran_elsewhere_in_the_step_is_not_said_to_be_uncalled():
    cluster = timed_out("self.bump()\nif self.commit_index:\n    self.bump()")

    assert why_not_called(cluster.now, "bump").words == "one call of `bump` was left out, as the condition was false"


def test_a_change_that_a_recording_cannot_see_is_not_denied():
    server = edited_page(
        ("        self.commit_index = 0", "        self._timeouts = 0\n        self.commit_index = 0"),
        ("        self.current_term += 1", "        self.current_term += 1\n        self._timeouts += 1"),
    )
    cluster = Cluster(3, server=server)
    step = cluster.timeout("S1")

    assert cluster.why("S1", "_timeouts").step is step


def test_an_entry_that_was_deleted_or_never_existed_is_not_said_to_be_written():
    cluster = Cluster(3, logs={"S1": [(2, "set x 1")], "S2": [(1, "set x 2")] * 3})
    cluster.timeout("S1")
    cluster.deliver_all()

    assert cluster.why("S2", "log[3]").words == "S2 removed entry 3 from its log"
    assert cluster.why("S2", "log[9]").words == "S2 had no `log[9]`, and no later step wrote it"


def test_an_old_log_is_not_explained_by_a_later_change():
    cluster = timed_out("old = self.log\nself.log = old.append(Entry(0, Noop()))\nindex = old.last_index")
    [(_, read)] = values_of(trace_of(cluster.now).visits[-1])

    assert why_value(cluster.now, read).step.id == 0


@pytest.mark.parametrize(
    ("above", "change", "state"),
    [
        ("class Stats:\n    calls = 0", "Stats.calls += 1", "Stats.calls"),
        ("class Stats:\n    pass\nSTATS = Stats()\nSTATS.calls = 0", "STATS.calls += 1", "STATS.calls"),
        ("SEEN = {'S1': []}", "SEEN[self.id].append(1)", "len(SEEN['S1'])"),
    ],
    ids=["class", "object", "nested"],
)
def test_looking_changes_nothing_outside_the_server(above, change, state):
    cluster = timed_out(change, above)
    before = eval(state, globals_of(cluster))

    assert line_with(change, cluster)
    assert eval(state, globals_of(cluster)) == before


@pytest.mark.parametrize(
    ("base", "method", "made", "use"),
    [
        ("enum.Enum", "__lt__", "Odd.ONE", "odd < odd"),
        ("collections.namedtuple('Pair', 'x')", "__lt__", "Odd(1)", "odd < odd"),
        ("object", "__eq__", "Odd()", "[odd].count(1)"),
        ("object", "__eq__", "Odd()", "1 in collections.deque([odd])"),
    ],
)
def test_a_recording_calls_no_operator_of_a_student(base, method, made, use, capsys):
    odd = (
        f"class Odd({base}):\n    ONE = 1\n    def {method}(self, other):\n        print('asked')\n        return True"
    )
    body = f"odd = {made}\nodds, queue = [odd], collections.deque([odd])\nresult = "
    use = use.replace("collections.deque([odd])", "queue").replace("[odd]", "odds")
    cluster = timed_out(body + use, f"import collections, enum\n{odd}")

    assert str(cluster.now.lines).count("prints: asked") == 1


def test_why_quotes_no_line_of_an_answer_that_is_still_folded(monkeypatch):
    monkeypatch.setattr(disclosure, "IN_A_LESSON", [lambda _: disclosure.Disclosure.FOLDED])
    cluster = Cluster(3, server=Server)
    cluster.timeout("S1")
    cluster.deliver("S1", "S2")

    assert str(cluster.why("S2", "voted_for")) == "In step 2, S2 set voted_for to 'S1', in Raft’s own on_request_vote."


def test_an_assignment_of_the_same_value_says_that_the_field_stays():
    cluster = timed_out("self.commit_index = max(self.commit_index, 0)")

    assert line_with("max(", cluster).values == "self.commit_index = 0 → self.commit_index stays 0"


def test_a_snapshot_has_words():
    cluster = Cluster(1)
    cluster.run_until(leader=True)
    cluster.compact("S1")

    assert shown(cluster["S1"].log.snapshot) == "a snapshot up to entry 1"


def test_a_huge_value_is_not_even_copied(monkeypatch):
    monkeypatch.delattr("raft_lab.guard.tracing.fields._members_of")

    assert shown([0] * 100_000) == ""
