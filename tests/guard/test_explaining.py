"""An error gets its line and a suggestion, and a line that cannot do what it seems to do is named."""

import linecache
import textwrap

import pytest

from raft_lab import Candidate, Cluster, Log, RequestVote, RequestVoteReply, Server
from raft_lab.guard.explaining import explain, parts_of
from raft_lab.guard.tracing.listing import lines_run
from raft_lab.kv import Put

STATE = Cluster(3, logs={"S1": [(1, "a"), (2, "b")]})["S1"]
REQUEST = RequestVote("S2", "S1", 3, 2, 1)


def handler_with(lines):
    """Return a function that runs these lines as a handler in a notebook's cell."""
    source = f"def handle(self, m):\n{textwrap.indent(lines, '    ')}\n"
    file = f"<cell {source!r}>"
    linecache.cache[file] = (len(source), None, source.splitlines(keepends=True), file)
    names = {"Candidate": Candidate, "Log": Log, "RequestVoteReply": RequestVoteReply, "Put": Put}
    exec(compile(source, file, "exec"), names)

    def run():
        result = names["handle"](Server(STATE), REQUEST)
        return list(result) if "yield" in lines else result

    run.handle = names["handle"]
    return run


def explanation_of(lines):
    with pytest.raises(Exception) as raised:
        handler_with(lines)()
    return parts_of(explain(raised.value))


def slips_in(lines):
    handler = handler_with(lines)
    return [line.slip for line in lines_run(handler, handler.handle) if line.slip]


def test_an_error_has_its_line_and_a_suggestion_even_if_both_have_brackets():
    assert explanation_of("pass\nlast = len(str(self.log[-1]))") == (
        "TypeError: 'Log' object is not subscriptable",
        3,
        "handle",
        "last = len(str(self.log[-1]))",
        "A log is not a list. Read it with `last_index`, `last_term`, `term(index)` and `entry(index)`. "
        "To change it, assign the result of `append(…)` or `truncate(index)`.",
    )


@pytest.mark.parametrize(
    ("lines", "suggestion"),
    [
        ("return current_term", "Did you mean self.current_term?"),
        ("return term", "Did you mean self.current_term or m.term?"),
        ("return self.votedFor", "Did you mean voted_for?"),
        ("return m.candidateId", "Did you mean src?"),
        ("return self.lastLogIndex", "Did you mean self.log.last_index?"),
        ("return null", "Did you mean None?"),
        ("return Leader", "from raft_lab import Leader"),
        ("index = 1\nreturn self.index", "Leave out `self.`"),
        ("if m.term < 0:\n    granted = True\nreturn granted", "no line that sets `granted` has run"),
        ("return {log: 1}", 'put it in quotes: `"log"`'),
        ("self.log.pop()", "A log is not a list."),
        ("self.log += [1]", "A log is not a list."),
        ("self.log = self.log.append(self.log.after(0))", "Write `*self.log.after(0)`."),
        ("return self.log.term(self.log.entry(1))", "needs a whole number as `index`"),
        ("return self.log.last_term()", "is the number 2, not a method"),
        ("return self.log.term[1]", "needs round brackets: `term(index)`"),
        ("return self.log.matches(1)", "`matches(index, term)`"),
        ("return self.has_quorum(self, {'S1'})", "Leave out `self`"),
        ("return self.quorum_min(self.acked_round())", "Pass `self.acked_round`, without brackets."),
        ("self.configuration.voters.add('S4')", "This set cannot change."),
        ("return self.peers.length", "`len(self.peers)`"),
        ("return self.configuration.voters / 2", "`len(self.configuration.voters)`"),
        ("return self.log.after(0).term", "self.log.after(0)[0].term"),
        ("return self.voted_for < 'S2'", "`self.voted_for` is None here."),
        ("return self.log.after(2)[0]", "is empty here"),
        ("seen = {}\nreturn seen[m.src]", "Ask `if m.src in seen` first."),
        ("for number, entry in self.log.after(0):\n    pass", "`enumerate(self.log.after(0))`"),
        ("for index in self.log.last_index:\n    pass", "`range(…)`"),
        ("for index, term, value in self.log:\n    pass", "A loop over a log gives pairs."),
        ("one, other = m.term", "`one = other = m.term`"),
        ("logs = {'S1': self.log}\nfor log in logs:\n    log.last_index", "loop over `logs.values()`"),
        ("answer = Put('x', '1')\nyield answer.revision", "write `yield` before `Put(…)`"),
    ],
)
def test_a_suggestion_says_what_to_write(lines, suggestion):
    assert suggestion in explanation_of(lines).suggestion


@pytest.mark.parametrize(
    ("lines", "slip"),
    [
        ("self.log.truncate(2).append()", "makes a new log, and throws it away. To keep it, begin with `self.log =`."),
        ("Log(self.log.snapshot)", "Assign it to `self.log`."),
        ("RequestVoteReply(self.id, m.src, 3, True)", "write `self.send(…)` around it"),
        ("Put('x', '1')\nyield", "write `yield` before it"),
        ("self.voted_for == m.src", "write `=` instead of `==`"),
        ("self.commit_index + 1", "write `self.commit_index += 1`"),
        ("index = 2\n--index", "Write `index -= 1`."),
        ("self.reset_election_timer", "Write `self.reset_election_timer()`."),
        ("if self.has_committed_in_its_term:\n    return", "is a method, but it is not called"),
        ("return self.log.term == 2", "Write `term(index)`."),
        ("voted_for = m.src", "write `self.voted_for`"),
        ("granted = False\ngrantd = True\nreturn granted", "Did you mean `granted`?"),
        ("granted = False\nself.granted = True\nreturn granted", "Leave out `self.`"),
        ("granted = m.term > 9,", "Remove the comma."),
        ("written = {}\nwritten = written.update(log=1)", "returns None"),
        ("if m.term < 0:\n    return\n    self.voted_for = None", "`self.voted_for = None` can never run"),
        ("for peer in self.peers:\n    return peer", "never gets to a second round"),
        ("for index in range(1, self.log.last_index):\n    pass", "`range(1, 2)` stops before 2"),
        ("for index in range(2, 0):\n    pass", "add `-1` as its step"),
        ("return self.voted_for == None or m.src", "Write `self.voted_for == m.src`."),
        ("return m.term == 3 and self.voted_for is None or self.voted_for == m.src", "put brackets around"),
        ("return self.voted_for != None or self.voted_for != m.src", "is always true"),
        ("return m == Candidate", "`isinstance(m, Candidate)`"),
        ("return self.log.entry(1) == m.term", "(an Entry) with `m.term` (the number 3). They can never be equal."),
        ("return self.configuration.old is None", "`not self.configuration.old`"),
        ("return self.configuration.old != None", "write `self.configuration.old`."),
        ("return self.voted_for == (None or m.src)", "Compare with each."),
        ("return m.term > 1 & m.term == 3", "write `and`"),
        ("return m.term * 10^6", "Write `**` instead."),
        ("return len(self.configuration.voters and {'S1'})", "write `&`"),
        ("return [peer == m.src for peer in self.peers]", "Put `all(…)` around them."),
        ("return self.log_is_up_to_date(m.last_log_term, m.last_log_index)", "is passed as `last_log_index`"),
        ("return any(self.log.term == index for index in (1, 2))", "is a method"),
    ],
)
def test_a_slip_that_raises_no_error_is_named(lines, slip):
    assert slip in slips_in(lines)[0]


@pytest.mark.parametrize(
    "lines",
    [
        "self.send(RequestVoteReply(self.id, m.src, m.term, True))",
        "term = self.log.last_term\nself.send(RequestVote(self.id, m.src, m.term, 0, term))",
        "entries = []\nentries.append(m.term)",
        "return self.quorum_min(self.acked_round)",
        "return self.voted_for is None or self.voted_for == m.src",
        "return self.voted_for in (None, m.src)",
        "return (m.term == 3 and self.voted_for is None) or self.voted_for == m.src",
        "return (self.voted_for or '') == m.src",
        "return self.configuration.old or self.configuration.voters",
        "for index in range(1, self.log.last_index):\n    self.log.term(index + 1)",
        "for index in range(self.log.last_index + 1, self.commit_index + 1):\n    pass",
        "for peer in self.peers:\n    if peer == m.src:\n        continue\n    return peer",
        "unused = m.term",
        "groups = self.configuration.voters,\nreturn [len(group) for group in groups]",
        "return self.configuration.old if self.configuration.old is not None else set()",
        "now = self.configuration",
        "voted_for = self.voted_for",
        "if m.term > 1:\n    pass  # nothing to do",
        "return m.src == (self.voted_for or m.src)",
        "first_of_term = 1\nreturn self.log.term(first_of_term)",
        "return self.voted_for is not None or self.voted_for != self.leader_id",
        "granted = True\ngranted = m.term > 2\nreturn granted",
        "return [m == 1 for m in (1, 2)] == [True, False]",
        "pair = (m.term,)",
    ],
)
def test_a_line_that_does_what_it_says_is_left_alone(lines):
    assert slips_in(lines) == []


def test_explaining_runs_none_of_the_students_code():
    class Noisy:
        reads = 0

        @property
        def term(self):
            Noisy.reads += 1
            return 1

    def handle():
        noisy = Noisy()
        return noisy.term + "1"

    with pytest.raises(TypeError) as raised:
        handle()
    assert parts_of(explain(raised.value)).code == 'return noisy.term + "1"'
    assert Noisy.reads == 1
