"""A variant of Raft can have messages of its own, and what it cannot have is refused with advice."""

from dataclasses import dataclass, make_dataclass
from typing import NamedTuple

import pytest

from raft_lab import ActionRefused, Cluster, Envelope, Message, Server, TimeoutNow, as_server, explore, fuzz
from raft_lab.base.errors import HandlerError
from raft_lab.base.short_errors import _brief_lines
from raft_lab.check.compare.designs import alike
from raft_lab.check.compare.differences import differences, is_compared
from raft_lab.check.directed_runs import beyond, directed, troubles
from raft_lab.guard.overrides import mistakes_in_overrides
from raft_lab.one_page import Raft
from raft_lab.raft.state import Follower, Leader
from raft_lab.view.lab.encoding.messages import encode_flight
from sim.told import S1, S2, in_words


class Priority(Envelope):
    rank: int


class Nudge(TimeoutNow):
    rank: int


class OddReply(Envelope):
    """Its name and its fields have a meaning in other messages."""

    line: int
    extra: int = 1
    success: bool = False


class Ranked(Server):
    volatile = {"best": 0}

    def on_append_entries(self, m):
        super().on_append_entries(m)
        self.send(Priority(self.id, m.src, self.current_term, int(self.id[1:])))

    def on_priority(self, m):
        self.best = max(self.best, m.rank)


def after_sending(kind, value=3, term=0, **handlers):
    """Return a cluster in which S1 has sent S2 a message, in place of starting an election."""

    def on_election_timeout(self):
        self.send(kind(self.id, "S2", term, value))

    cluster = Cluster(3, server=type("Sender", (Server,), {"on_election_timeout": on_election_timeout, **handlers}))
    cluster.timeout("S1")
    return cluster


def campaign(self, m):
    self.campaign()


@pytest.mark.parametrize(("kind", "handler"), [(Priority, "on_priority"), (Nudge, "on_nudge")])
def test_captions_say_only_what_was_sent_and_what_changed(kind, handler):
    cluster = after_sending(kind, **{handler: campaign})
    assert cluster.now.sentence.text == in_words(
        S1.runs_handler(handler="on_election_timeout"), S1.sends_messages(messages=f"{kind.__name__} to S2")
    )

    sentence = cluster.deliver("S1", "S2", kind).sentence
    assert sentence.text == in_words(
        S2.handles_message(what=f"S1's {kind.__name__}", content=" (rank=3)"),
        S2.changes_fields(changes="its role to Candidate, current_term to 1 and voted_for to 'S2'"),
        S2.restarts_timer(),
        S2.sends_messages(messages="RequestVote to S1 and S3"),
    )
    assert sentence.rule == ""


def test_an_ordinary_step_also_names_the_message():
    cluster = Cluster(3, server=Ranked)
    cluster.elect("S1")
    cluster.heartbeat("S1")
    sentence = cluster.deliver("S1", "S2").sentence
    assert sentence.reason.endswith(S2.sends_messages(messages="Priority to S1").text)


@pytest.mark.parametrize("kind", [Priority, Nudge, OddReply])
def test_it_is_drawn_tabulated_and_dropped_under_its_own_name(kind):
    cluster, name = after_sending(kind), kind.__name__
    [flight] = cluster.schedule.flights
    drawn = encode_flight(flight, cluster.world)
    assert (drawn["label"], drawn["reply"], drawn["ok"]) == (name, False, True)
    [text] = cluster.tables.all_messages["text"]
    assert text.startswith(name)
    assert "=3" in text

    with pytest.raises(ActionRefused, match=f"the kinds are .*{name}"):
        cluster.drop("S1", kind="Other")
    assert name in cluster.drop("S1", kind=name).sentence.text
    assert cluster.messages == []


def test_the_receiver_adopts_a_higher_term():
    cluster = after_sending(Priority, term=4, on_priority=lambda self, m: None)
    cluster.deliver("S1", "S2")
    assert cluster["S2"].current_term == 4


def test_elect_does_not_claim_that_the_server_cannot_win():
    with pytest.raises(ActionRefused, match="not your Priority"):
        after_sending(Priority).elect("S1")


def test_its_handler_has_an_effect():
    assert mistakes_in_overrides(Ranked) == []


@pytest.mark.slow
def test_searches_accuse_no_harmless_message(only_directed_runs):
    only_directed_runs(directed.rivals, directed.stray_tail, beyond.new_reader, troubles.leader_down)
    report = explore(Cluster(2, server=Ranked), term=1)
    assert not report.failure
    assert report.difference is None
    assert report.counterexample is None
    assert fuzz(Ranked, 3).counterexample is None


class AsTuple(NamedTuple):
    src: str
    dst: str
    term: int
    rank: int


@pytest.mark.parametrize("kind", [AsTuple, make_dataclass("Plain", AsTuple._fields), lambda *parts: {"rank": 3}])
def test_other_values_lead_to_envelope(kind):
    with pytest.raises(HandlerError, match=r"class \w+\(Envelope\)"):
        after_sending(kind)


@pytest.mark.parametrize("frozen", [False, True])
def test_a_decorator_is_refused(frozen):
    with pytest.raises(TypeError, match="remove @dataclass"):
        dataclass(frozen=frozen)(Priority)


def test_a_notebook_leads_from_message_to_envelope():
    with pytest.raises(TypeError) as caught:

        class Wrong(Message):
            rank: int

    assert "import Envelope" in " ".join(_brief_lines(caught.value))


class Misspelled(Server):
    def on_priorty(self, m):
        self.send(Priority(self.id, m.src, m.term, 1))


def test_a_misspelled_handler_gets_its_name():
    with pytest.warns(UserWarning, match="Did you mean on_priority"):
        Cluster(3, server=Misspelled)


def test_a_missing_handler_gets_its_name():
    cluster = after_sending(Priority)
    with pytest.raises(HandlerError, match=r"def on_priority\(self, m\)"):
        cluster.deliver("S1", "S2")


def test_a_taken_name_and_a_list_are_refused():
    class RequestVote(Envelope):
        rank: int

    with pytest.raises(HandlerError, match="another name"):
        after_sending(RequestVote)
    with pytest.raises(HandlerError, match="cannot contain a list"):
        after_sending(Priority, [3])


def test_the_table_has_a_new_field_of_a_page():
    class Signed(Raft):
        def on_election_timeout(self):
            super().on_election_timeout()
            request = make_dataclass("RequestVote", ["term", "last_log_index", "last_log_term", "rank"])
            self.host.send("S2", request(self.current_term, 0, 0, 7))

    cluster = Cluster(3, server=as_server(Signed))
    cluster.timeout("S1")
    assert list(cluster.tables.messages["text"].str.startswith("(rank=7)")).count(True) == 1


@pytest.mark.parametrize(
    "body",
    [
        {"timers": {"ping": 50}},
        {"timers": lambda self, state: ("ping",)},
        {"timers": classmethod(lambda cls, state: ("election", "ping"))},
        {"on_election_timeout": lambda self: self.set_timer("ping", 50)},
    ],
)
def test_a_timer_of_its_own_is_refused(body):
    with pytest.raises(HandlerError, match="Count the calls of on_heartbeat_timeout"):
        Cluster(3, server=type("Pinging", (Server,), body)).timeout("S1")


@pytest.mark.parametrize(
    "use", [lambda server: Cluster(3, server=server), lambda server: Cluster(3).swap(server), fuzz]
)
def test_another_class_for_one_server_is_refused(use):
    with pytest.raises((ValueError, ActionRefused), match=r"if self\.id =="):
        use({"S3": Ranked})


class Polite(Server):
    def on_client_request(self, request):
        if request.op == "shutdown" and isinstance(self.role, Leader):
            for peer in self.peers[:1]:
                self.send(Priority(self.id, peer, self.current_term, 1))
            self.role = Follower()
        else:
            super().on_client_request(request)

    def on_priority(self, m):
        if m.term == self.current_term:
            self.on_election_timeout()


class WithExamples(Polite):
    example_commands = ("set x 1", "shutdown")


def test_a_handler_that_never_ran_gets_no_all_clear():
    assert str(fuzz(Polite, [1], progress=False)).startswith("Undecided: the runs did not test on_priority")
    assert "not tested: on_priority" in str(explore(Cluster(2, server=Polite), term=1, single_steps=False))
    report = explore(Cluster(2, server=WithExamples), term=1, commands=2, states=2000, single_steps=False)
    assert "on_priority" not in str(report)


@pytest.mark.slow
def test_an_intercepted_command_is_no_standstill(only_directed_runs):
    only_directed_runs(directed.rivals, beyond.retries, troubles.at_work, troubles.leader_down)
    assert is_compared(WithExamples)
    assert str(fuzz(WithExamples, 3, progress=False)).startswith("No harm found")


@pytest.mark.parametrize("replies", [False, True])
@pytest.mark.parametrize(("field", "value"), [("voted_for", "S3"), ("commit_index", 1)])
def test_an_own_message_hides_no_wrong_state(field, value, replies):
    class Wrong(Server):
        def on_request_vote(self, m):
            if replies:
                super().on_request_vote(m)
            if self.log.last_index:
                setattr(self, field, value)
            self.send(Priority(self.id, m.src, self.current_term, 1))

    assert differences(Wrong, ["RequestVote"], raft=alike(Wrong))
    assert differences(Wrong, ["RequestVote"])  # as in an exercise


def test_captions_of_handlers_that_do_nothing():
    class Quiet(Server):
        def on_heartbeat_timeout(self):
            pass

        def on_read_request(self, request):
            pass

    cluster = Cluster(2, server=Quiet)
    cluster.elect("S1")
    assert cluster.heartbeat("S1").sentence.text == S1.skips_heartbeats(skipped="S2").text
    cluster.read("S1")
    assert cluster.now.sentence.text == in_words(S1.runs_handler(handler="on_read_request"))


class Counting(Server):
    """It counts in a field, as the manual advises in place of a timer, and does nothing else."""

    volatile = {"calls": 0}

    def on_election_timeout(self):
        self.calls += 1

    def on_client_request(self, request):
        self.calls += 1


def test_a_server_that_changes_only_its_own_field_is_not_said_to_stay_as_it_is():
    cluster = Cluster(3, server=Counting)
    assert cluster.timeout("S1").sentence.text == in_words(S1.timer_ran_out(), S1.changes_fields(changes="calls to 1"))

    cluster.propose("shutdown", server="S1")
    sentence = cluster.now.sentence
    assert sentence.text == in_words(
        S1.runs_handler(handler="on_client_request"), S1.changes_fields(changes="calls to 2")
    )
    assert "calls to 2" in sentence.reason


@pytest.mark.parametrize("use", [lambda: Cluster({"S1": Polite, "S2": Server}), lambda: Cluster(3).swap("S1", Polite)])
def test_a_class_beside_a_name_is_refused(use):
    with pytest.raises((ValueError, TypeError), match="same class"):
        use()


@pytest.mark.parametrize(
    ("name", "value", "advice"),
    [("election_timeout", (10, 20), "Timing"), ("on_bye_timeout", campaign, "timer"), ("on_crash", campaign, "stop")],
)
def test_an_unsupported_setting_or_hook_gets_advice(name, value, advice):
    with pytest.warns(UserWarning, match=advice):
        Cluster(3, server=type("Mine", (Server,), {name: value}))


class Untyped(Envelope):
    rank = 0


class WithInit(Envelope):
    def __init__(self, rank):
        self.rank = rank


@pytest.mark.parametrize(
    ("handler", "advice"),
    [
        (lambda self: self.crash(), "cannot stop itself"),
        (lambda self: self.broadcast(1), "self.peers"),
        (lambda self: setattr(self, "heartbeat_interval", 10), "Timing"),
        (lambda self: Untyped("S1", "S2", 0, 1), "with a type"),
        (lambda self: WithInit(1), "no __init__"),
    ],
)
def test_a_wrong_guess_in_a_handler_gets_advice(handler, advice):
    with pytest.raises(HandlerError, match=advice):
        Cluster(3, server=type("Mine", (Server,), {"on_election_timeout": handler})).timeout("S1")
