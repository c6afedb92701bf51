"""Pages as students might write them: our page's text with some changes, run like a notebook's cell."""

import inspect
import itertools
import linecache

from raft_lab.check.fuzz.generation.random_run import RandomRun
from raft_lab.check.fuzz.mixes import Mix
from raft_lab.one_page import raft

SOURCE = inspect.getsource(raft)
_CELLS = itertools.count()
_WEIGHTS = {"read": 0, "check": 0, "session": 0.5, "campaign": 2, "lose": 3, "restart": 2}
_STORMY = Mix("stormy", weights=_WEIGHTS, options=("one entry a message",), sizes=(1, 2, 3, 3, 3, 3, 5))


def page_with(*changes, notebook=None):
    """Return the page in which the first text is replaced with the second, the third with the fourth, and so on.

    Its cell runs with the global names in `notebook`, or else with new ones.
    """
    source = SOURCE
    for old, new in zip(changes[::2], changes[1::2], strict=True):
        assert old in source, old
        source = source.replace(old, new)
    file = f"cell-{next(_CELLS)}"
    linecache.cache[file] = (len(source), None, source.splitlines(keepends=True), file)
    names = notebook or {"__name__": __name__}
    exec(compile(source, file, "exec"), names)
    return names["Raft"]


def stormy_run(server, seed):
    return RandomRun(seed, server, _STORMY)


def before_class(text):
    return "class Raft:", f"{text}\nclass Raft:"


def in_init(text):
    return "        self.host = host\n", f"        self.host = host\n        {text}\n"


def on_message(text):
    return "        if m.term > self.current_term:", f"        {text}\n        if m.term > self.current_term:"


_DATACLASSES = """
from dataclasses import make_dataclass
def namedtuple(name, fields):
    return make_dataclass(name, fields.split())
"""
_HELPERS = """
from collections import Counter, OrderedDict, defaultdict, deque
class Diary:
    __slots__ = ("server", "recent", "terms")
    def __init__(self, server):
        self.server, self.recent, self.terms = server, deque(maxlen=2), Counter()
    def note(self, m):
        self.recent.append(m)
        self.terms[self.server.current_term] += 1
    def __eq__(self, other):
        return (self.recent, self.terms) == (other.recent, other.terms)
"""
_MAJORITY = "self.is_majority(self.votes)"

# fmt: off
SAFE = {
    "ours": (),
    "dataclasses": ("from collections import namedtuple", _DATACLASSES),
    "votes in a list": (
        "votes = set()", "votes = []", "{self.id}", "[self.id]", "votes.add", "votes.append",
        _MAJORITY, "self.is_majority(set(self.votes))",
    ),
    "votes in a dict": (
        "votes = set()", "votes = {}", "{self.id}", "{self.id: True}", "votes.add(voter)", "votes[voter] = True",
    ),
    "votes under another name": ("self.votes", "self.ballots"),
    "peers in a set": ("self.peers = peers", "self.peers = set(peers)"),
    "an enum of roles": (
        '"follower"', "Role.FOLLOWER", '"candidate"', "Role.CANDIDATE", '"leader"', "Role.LEADER",
        *before_class("from enum import Enum\nRole = Enum('Role', 'FOLLOWER CANDIDATE LEADER')"),
    ),
    "defaultdicts": (
        *before_class("from collections import defaultdict"),
        "next_index = {}", "next_index = defaultdict(lambda: self.last_index + 1)",
        "match_index = {}", "match_index = defaultdict(int)",
        "self.next_index[peer] = self.last_index + 1", "self.next_index.clear()",
        "self.match_index[peer] = 0", "self.match_index.clear()",
    ),
    "helpers": (
        *before_class(_HELPERS), "self.host.send(", "self.send(", '"log")', '"log", "diary")',
        *in_init("self.diary = Diary(self); self.send = host.send; self.seen = OrderedDict(all=defaultdict(list))"),
        *on_message("self.diary.note(m); self.seen['all'][m.term % 2][:] = [self.log[-1].command, self.log]"),
    ),
    "own fields in messages": (
        'last_log_term")', 'last_log_term candidate_id")', "self.log[-1].term))", "self.log[-1].term, self.id))",
        "self.voted_for = candidate", "self.voted_for = m.candidate_id",
        'match_index")', 'match_index hint", defaults=[None])',
        "match_index=0)", "match_index=None, hint={'length': len(self.log)})",
        "self.next_index[peer] -= 1", "self.next_index[peer] = min(m.prev_log_index, m.hint['length'])",
    ),
    "entries with an index": (
        '"term command"', '"term command index"', "Entry(0, None)", "Entry(0, None, 0)",
        "current_term, command)", "current_term, command, len(self.log))", "len(self.log) - 1", "self.log[-1].index",
    ),
    "no no-op": ("self.append(None)", "self.on_heartbeat_timeout()"),
    "a no-op in words": ("self.append(None)", "self.append('no-op')"),
    "a saved commit index": ('"log")', '"log", "commit_index")'),
    "a pipeline at heartbeats": (
        "for peer in self.peers:\n            self.send_entries(peer)\n        self.adv", "self.adv",
        "prev = first - 1", "prev = first - 1; self.next_index[peer] += len(entries)",
        "answers_latest_request and ", "", "-= 1", "= m.prev_log_index",
    ),
    "indexes that go back": (
        "elif m.match_index > self.match_index[peer]:", "else:",
        "if m.match_index < self.last_index:", "if False:",
    ),
}
WRONG = {
    "one dict for both indexes": ("match_index = {}", "match_index = self.next_index", "[peer] = 0", "[peer] += 0"),
    "old votes": ("self.votes = {self.id}", "self.votes.add(self.id)"),
    "counted votes": (
        "votes = set()", "votes = 0", "{self.id}", "1", "votes.add(voter)", "votes += 1",
        _MAJORITY, "self.is_majority(range(self.votes))",
    ),
    "an old match index": ("self.match_index[peer] = 0", "self.match_index.setdefault(peer, 0)"),
    "entries twice": ("if index > self.last_index:", "if True:"),
    "applies twice": ("        while self.last_app", "        self.last_applied = 0\n        while self.last_app"),
    "forgets its vote": ('"voted_for", ', ""),
    "saves too much": ('"log")', '"log", "role", "last_applied", "next_index", "match_index")'),
    "no vote reply": ("self.host.send(candidate, RequestVoteReply(self.current_term, granted))", "pass"),
    "an unrecorded vote": ("self.voted_for = candidate", "pass"),
    "no refusal": ("self.host.send(leader, refusal)", "pass"),
    "few heartbeats": ("peers:\n            self.send_entries", "peers[1:]:\n            self.send_entries"),
    "keeps its term": ("self.current_term += 1", "pass"),
    "stores nothing": ("self.log.append(entry)", "pass", "min(m.leader_commit, match)", "0"),
}
# fmt: on
