"""A mistake in a page gets a plain message, with the student's line."""

import pytest

from one_page.written_pages import before_class, in_init, on_message, page_with
from raft_lab import Cluster, HandlerError, Paxos, Server, as_server, explore
from raft_lab.one_page.host import hosted

pytestmark = pytest.mark.slow

REPLY = "RequestVoteReply(self.current_term, granted)"
SEND = f"self.host.send(candidate, {REPLY})"

# fmt: off
MISTAKES = [  # the changes, and a pattern for the message
    (("voted_for = candidate", "vote_for = candidate"), r"mean self.voted_for\?.*: self.vote_for = candidate\)"),
    (('self.role = "leader"', 'self.state = "leader"'), r'mean self.role\?.*: self.state = "leader"\)'),
    (("m.vote_granted", "m.voteGranted"), r"of on_request_vote_reply.*mean vote_granted\?"),
    (("self.host.apply", "self.apply"), r"mean self.host.apply\?"),
    (("host.reset_election_timer", "host.reset_timer"), r"mean reset_election_timer\?"),
    (("self.commit_index", "self.commitIndex"), "no field self.commit_index"),
    (('role = "leader"', 'role = "Leader"'), r'mean "leader"\? \(line \d+ of become_leader: self.role = "Leader"'),
    (('role == "candidate"', 'role == "canidate"'), r'never \'canidate\'.*mean "candidate"\? \(line'),
    (("def on_request_vote(", "def on_requestvote("), r"mean on_request_vote\? \(line"),
    (("def on_append_entries(", "def handle_append_entries("), r"mean on_append_entries\?"),
    (("def on_heartbeat_timeout(", "def on_heartbeat("), r"mean on_heartbeat_timeout\?"),
    (("(self, candidate, m)", "(self, m)"), r"Write: def on_request_vote\(self, candidate, m\)"),
    (("def on_any", "async def on_any"), "async or yield"),
    (('"voted_for", ', '"votedFor", '), r'no such field. Did you mean "voted_for"\?'),
    (("persistent =", "persistant ="), r"mean persistent\?"),
    (('("current_term", "voted_for", "log")', '("log")'), "must list names of fields"),
    ((" vote_granted", " granted"), "RequestVoteReply needs a field called vote_granted"),
    (("RequestVote = ", "RequestVoteArgs = "), "would not use your RequestVoteArgs"),
    (before_class("class RequestVoteReply: term = 0"), "__init__ has no parameter called term"),
    (("    persistent", "    role = property(lambda _: 'follower', lambda *_: None)\n    persistent"), "is a property"),
    ((SEND, f"return {REPLY}"), "on_request_vote returned its RequestVoteReply.*line"),
    ((SEND, f"self.host.send({REPLY}, candidate)"), "the recipient first"),
    (("send(candidate", "send(self.id"), r"to itself.*: self.host.send\(self.id"),
    (("send(candidate", "send(self.leader_id"), "to None, but the recipient"),
    ((REPLY, "granted"), "it sends True, but a message must be"),
    ((REPLY, "RequestVoteReply(granted, self.current_term)"), "term=True.*order of the fields is: term, vote_granted"),
    (("self.log.append(entry)", "self.log.append(m.entries)"), r"use extend.*: self.log.append\(m.entries\)"),
    (("self.log.append(entry)", "self.log = self.log[:prev] + [entry]"), r"placeholder.*: self.log = self.log\[:prev"),
    (("[Entry(0, None)]", "[]"), r"must start with self.log = \[Entry\(0, None\)\]"),
    (("last_applied].command", "last_applied]"), "not the whole entry"),
    (("self.last_applied += 1", "pass"), "takes too long: apply_committed on S. .* line"),
    ((SEND, f"while True: {SEND}"), r"Which loop never ends\? \(line"),
    (in_init("self.numbers = (n for n in peers)"), "cannot keep the generator in numbers"),
    (
        ("        self.next_index = {}", "", "    persistent", "    next_index = {}\n    persistent"),
        r"all servers share Raft.next_index.*: self.next_index\[peer\] = self.last_index",
    ),
    (
        (*before_class("SEEN = []"), *in_init("self.seen = SEEN"), *on_message("self.seen.append(1)")),
        r"all servers share the variable SEEN.*: self.seen.append",
    ),
    (
        (*before_class("class Box: pass"), "    pers", "    box = Box()\n    pers", *on_message("self.box.m = m")),
        r"all servers share Raft.box.*: self.box.m = m",
    ),
    ((*before_class("SEEN = []"), *on_message("SEEN.append(m)")), r"share the variable SEEN.*: SEEN.append"),
    ((*before_class("N = 0"), *on_message("global N; N += 1")), r"share the variable N.*: global N"),
    (("(self, m)", "(self, m, seen=[])", *on_message("seen.append(m)")), "share a default value of on_any_message"),
    (("__init__", "_init_"), "has no __init__"),
    (("def on_request_vote(", "def on_vote_request("), r"mean on_request_vote\?"),
    (("(self, candidate, m)", "(self, m, candidate)"), r"Write: def on_request_vote\(self, candidate, m\)"),
    (("on_any_message", "unused", *before_class("def on_any_message(self, m): pass")), r"outside the class.*\(line"),
    (("persistent =", "#", *before_class("persistent = ('log',)")), "persistent is outside the class"),
    (("persistent =", "#", *on_message("persistent = ('log',)")), "persistent is inside on_any_message"),
    (("> self.current_term", "> current_term"), r"mean self.current_term\?"),
    (("voted_for = self.id", "voted_for = id"), r"mean self.id\? \(line"),
    (("== candidate", "is candidate"), r"Use == or != instead \(line"),
    (("current_term = m.term", "current_term = m.term,"), r"whole number.*: self.current_term = m.term,\)"),
    (("Entry(self.current_term, command)", "(self.current_term, command)"), "not an entry.*: self.log.append"),
    (on_message("input()"), r"input\(\) would stop the lab.*\(line"),
    (on_message("breakpoint()"), r"breakpoint\(\) would stop the lab"),
    (("votes.add", "votes.append"), "'set' object has no attribute 'append'"),
]
# fmt: on


def run(page):
    cluster = Cluster(3, server=as_server(page))
    cluster.timeout("S1")
    cluster.deliver_all()


@pytest.mark.sample(18)
@pytest.mark.parametrize(("changes", "pattern"), MISTAKES)
def test_a_mistake_is_explained(changes, pattern):
    with pytest.raises(HandlerError, match=pattern):
        run(page_with(*changes))


@pytest.mark.parametrize(
    "changes",
    [
        on_message("self.last_term_seen = m.term"),
        on_message("self.voters = [m.term]; self.voters.pop()"),
        (*in_init("self.voters = None"), *on_message("self.voters = 1")),
        (*before_class("import logging"), *in_init("self.logger = logging.getLogger(id)")),
        (*before_class("LIMITS = {'batch': 3}"), *in_init("self.limits = LIMITS; host.reset_election_timer()")),
        (SEND, f"{SEND}\n        return {REPLY}"),
    ],
)
def test_harmless_additions_are_accepted(changes):
    run(page_with(*changes))


def test_a_mistake_in_a_later_stage_does_not_spoil_an_earlier_one():
    page = page_with('role == "candidate"', 'role == "Candidate"', "(self, voter, m)", "(self, m)", '"log")', '"lg")')
    assert hosted(page, only=["on_any_message", "on_request_vote"]).handlers == {"on_any_message", "on_request_vote"}


def test_a_set_in_a_field_has_the_same_order_in_every_process():
    in_order = "assert ''.join(self.letters - {'a'}) == 'bcdefgh' and self.letters.copy().pop() == 'a'"
    run(page_with(*in_init("self.letters = set('hgfedcba')"), *on_message(in_order)))


@pytest.mark.parametrize("page", [object(), page_with("__init__", "_init_")])
def test_a_notebook_shows_no_traceback_for_a_page_that_cannot_run(page):
    with pytest.raises((TypeError, HandlerError)) as raised:
        as_server(page)
    assert raised.value._render_traceback_() == [str(raised.value)]


def test_a_search_refuses_random_numbers():
    page = page_with(*before_class("import random"), *on_message("random.random()"))
    assert "uses random" in explore(Cluster(3, server=as_server(page)), states=10).failure


@pytest.mark.parametrize("arguments", [("Raft",), (Server,), (object, Paxos)])
def test_wrong_arguments_are_refused(arguments):
    with pytest.raises(TypeError):
        as_server(*arguments)
