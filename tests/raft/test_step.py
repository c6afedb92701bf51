"""A step is a pure function of a state and an event; what a crash leaves; and what subclasses may keep."""

import itertools
import pickle
import random
from dataclasses import replace

import pytest

from raft.states import (
    THREE,
    beat,
    behind_in_applying,
    entries,
    leader,
    log,
    receive,
    s3,
    s3_leading,
    server,
    time_out,
    with_role,
)
from raft_lab import (
    AppendEntries,
    AppendEntriesReply,
    Candidate,
    Cluster,
    Follower,
    HandlerError,
    RequestVote,
    RequestVoteReply,
    Server,
    State,
)
from raft_lab.base.values import FrozenMap
from raft_lab.check.fuzz.generation.random_run import RandomRun
from raft_lab.raft.log import Log, Snapshot
from raft_lab.raft.machine import Machine
from raft_lab.raft.state import ClientRequest, ElectionTimeout, HeartbeatTimeout, Receive, Restart

# --- Purity ------------------------------------------------------------------------------------------------

STATES = [
    server(),
    server(1, 1, vote="S2", commit=1),
    server(1, 2, term=3, vote="S1", role=Candidate({"S1"})),
    server(2, role=Follower("S3"), commit=1),
    leader(1, 2, match={"S2": 1}),
    leader(1, 2, term=3, next_={"S2": 1, "S3": 2}),
]
EVENTS = [
    ElectionTimeout(),
    HeartbeatTimeout(),
    ClientRequest("set x 1"),
    Restart(),
    *(
        Receive(message)
        for term in (1, 2, 3, 4)
        for message in (
            RequestVote("S2", "S1", term, 2, 1),
            RequestVoteReply("S2", "S1", term, True),
            AppendEntries("S2", "S1", term, 1, 1, entries(term, first=2), 2),
            AppendEntries("S2", "S1", term, 0, 0, (), 0),
            AppendEntriesReply("S2", "S1", term, True, 2, 0),
            AppendEntriesReply("S2", "S1", term, False, 0, 1, 1, 0),
        )
    ),
]


def test_a_step_does_not_change_its_arguments():
    for state, event in itertools.product(STATES, EVENTS):
        before = pickle.dumps(state), hash(state), repr(state)
        Server.step(state, event)
        assert (pickle.dumps(state), hash(state), repr(state)) == before


def test_the_same_state_and_event_give_the_same_outcome():
    for state, event in itertools.product(STATES, EVENTS):
        assert Server.step(state, event) == Server.step(pickle.loads(pickle.dumps(state)), event)


def test_the_clock_makes_no_difference_to_rules_that_do_not_ask_for_it():
    for state, event in itertools.product(STATES, EVENTS):
        early, late = Server.step(state, event, now=0), Server.step(state, event, now=10**9)
        assert early.state.role == late.state.role
        assert early.state.log.last_index == late.state.log.last_index
        assert [type(m) for m in early.messages] == [type(m) for m in late.messages]


def test_an_event_that_changes_nothing_gives_back_the_very_same_state():
    state = server(1, term=5)
    assert receive(state, RequestVoteReply("S2", "S1", 3, True)).state is state


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(6))
def test_servers_stay_well_formed_values_in_random_runs(seed):
    walk = RandomRun(f"well-formed {seed}")
    for _, _, done in walk.steps(200):
        for state in done.world.servers.values():
            assert state == pickle.loads(pickle.dumps(state))
            assert state.last_applied == state.commit_index <= state.log.last_index
            assert state.voted_for is None or state.voted_for in done.world.servers
            if isinstance(state.role, Candidate) and state.disk is None:
                assert state.id in state.role.votes
            if state.is_leader:
                assert sorted(state.role.progress) == [m for m in state.configuration.members if m != state.id]


def test_a_whole_world_can_be_pickled():
    walk = RandomRun("pickled", server=Server)
    for _ in walk.steps(150):
        pass
    assert pickle.loads(pickle.dumps(walk.world)) == walk.world


# --- What a crash leaves -----------------------------------------------------------------------------------


@pytest.mark.parametrize("state", [STATES[1], STATES[2], STATES[4]], ids=["follower", "candidate", "leader"])
def test_a_crash_leaves_term_vote_and_log_and_nothing_else(state):
    left = Server.crashed(state)
    assert (left.id, left.current_term, left.voted_for, left.log) == (
        state.id,
        state.current_term,
        state.voted_for,
        state.log,
    )
    assert (left.commit_index, left.last_applied, left.machine, left.role) == (0, 0, Machine(), Follower())


def test_a_vote_survives_a_crash_and_is_not_given_again():
    state = receive(server(), RequestVote("S2", "S1", 2, 0, 0)).state
    state = Server.step(Server.crashed(state), Restart()).state
    (reply,) = receive(state, RequestVote("S3", "S1", 2, 9, 1)).messages
    assert reply == RequestVoteReply("S1", "S3", 2, False)


def test_a_restarted_server_begins_at_its_snapshot():
    base = Snapshot(THREE, 3, 1, Machine(FrozenMap({"x": "1"})))
    left = Server.crashed(Server.initial("S1", Log(base, entries(1, first=4)), 1))
    assert (left.commit_index, left.last_applied, left.machine) == (3, 3, base.machine)


# --- Fields that a subclass declares -----------------------------------------------------------------------


class Counting(Server):
    durable = {"asked_by": set(), "last": None}
    volatile = {"elections": 0, "diary": [], "per_term": {}}

    def on_election_timeout(self):
        super().on_election_timeout()
        self.elections += 1
        self.diary.append(f"term {self.current_term}")
        self.per_term[self.current_term] = [self.id]

    def on_request_vote(self, m):
        super().on_request_vote(m)
        self.asked_by.add(m.src)
        self.last = m.src


def counting():
    state = Counting.initial("S1", log())
    for event in (ElectionTimeout(), Receive(RequestVote("S2", "S1", 5, 0, 0)), ElectionTimeout()):
        state = Counting.step(state, event).state
    return state


def test_declared_fields_are_kept_as_immutable_values():
    extra = counting().extra
    assert extra == {
        "asked_by": frozenset({"S2"}),
        "last": "S2",
        "elections": 2,
        "diary": ("term 1", "term 6"),
        "per_term": {1: ("S1",), 6: ("S1",)},
    }
    hash(counting())


def test_a_crash_keeps_only_the_durable_fields():
    assert Counting.crashed(counting()).extra == {
        "asked_by": frozenset({"S2"}),
        "last": "S2",
        "elections": 0,
        "diary": (),
        "per_term": {},
    }


def test_initial_values_are_never_shared_between_servers_or_changed():
    counting()
    assert Counting.initial("S2", log()).extra == {
        "asked_by": frozenset(),
        "last": None,
        "elections": 0,
        "diary": (),
        "per_term": {},
    }
    assert Counting.volatile["diary"] == []
    assert Counting.durable["asked_by"] == set()


def test_a_step_of_a_subclass_leaves_the_state_before_it_alone():
    state = counting()
    text = repr(state)
    Counting.step(state, ElectionTimeout())
    Counting.step(state, Receive(RequestVote("S3", "S1", 9, 0, 0)))
    assert repr(state) == text


def test_declared_fields_get_their_initial_values_when_a_class_is_swapped_in():
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.swap(Counting)
    cluster.timeout("S1")
    assert cluster["S1"].extra["elections"] == 1
    again = Cluster(3)
    again.swap(Counting)
    again.timeout("S2")
    assert again["S2"].extra["diary"] == ("term 1",)


def test_declarations_are_inherited():
    class More(Counting):
        volatile = {"more": 1}

    state = More.step(More.initial("S1", log()), ElectionTimeout()).state
    assert state.extra["more"] == 1
    assert state.extra["elections"] == 1


@pytest.mark.parametrize("name", ["log", "current_term", "peers", "send", "now"])
def test_a_declaration_that_would_hide_something_is_refused(name):
    with pytest.raises(HandlerError, match=f"'{name}'"):
        type("Hiding", (Server,), {"volatile": {name: 0}})


def test_a_field_that_no_one_declared_is_refused_with_the_line_that_is_missing():
    class Undeclared(Server):
        def on_heartbeat_timeout(self):
            self.beats = 1

    with pytest.raises(HandlerError, match=r"set self\.beats without declaring it.*volatile = \{'beats': …\}"):
        beat(leader(1), Undeclared)


def test_a_handler_that_raises_is_named_with_server_event_and_error():
    class Raising(Server):
        def on_request_vote(self, m):
            return {}["nothing"]

    with pytest.raises(
        HandlerError, match=r"Raising failed on S1 while handling RequestVote: KeyError: 'nothing'"
    ) as e:
        receive(server(), RequestVote("S2", "S1", 1, 0, 0), Raising)
    assert isinstance(e.value.__cause__, KeyError)


def test_a_value_that_cannot_be_kept_is_refused():
    class Keeping(Server):
        volatile = {"thing": None}

        def on_election_timeout(self):
            self.thing = bytearray(b"x")

    with pytest.raises(HandlerError, match="cannot keep an object of the class bytearray"):
        time_out(server(), Keeping)


@pytest.mark.parametrize(
    ("field", "value", "expected"),
    [
        ("current_term", "1", "int"),
        ("current_term", True, "int"),
        ("current_term", 1.0, "int"),
        ("voted_for", 1, "str or None"),
        ("log", [], "Log"),
        ("commit_index", None, "int"),
        ("role", "leader", "Follower or PreCandidate or Candidate or Leader"),
        ("machine", {}, "Machine"),
    ],
)
def test_a_field_of_figure_2_keeps_its_type(field, value, expected):
    class Mistyping(Server):
        def on_election_timeout(self):
            setattr(self, field, value)

    with pytest.raises(HandlerError) as caught:
        time_out(server(), Mistyping)
    assert str(caught.value) == f"Mistyping set self.{field} to {value!r}; it must be {expected}"


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(3))
def test_a_subclass_that_changes_nothing_is_raft(seed):
    class Same(Server):
        volatile = {"unused": []}

    one, other = Cluster(3, seed=seed), Cluster(3, seed=seed, server=Same)
    rng = random.Random(seed)
    for _ in range(150):
        action = rng.choice(one.enabled())
        one.perform(action)
        other.perform(action)
        assert one.world.network == other.world.network
        assert [s.log for s in one.world.servers.values()] == [s.log for s in other.world.servers.values()]


def test_a_state_machine_may_extend_the_standard_one():
    class Shouting(Server):
        def apply(self, data, op):
            data, reply = super().apply(data, op)
            return data.with_item("last", op.upper()), reply

    cluster = Cluster(1, server=Shouting)
    cluster.timeout("S1")
    cluster.propose("set x 1")
    assert cluster["S1"].machine.data == {"x": "1", "last": "SET X 1"}


def test_a_world_with_optional_rules_can_be_pickled():
    world = Cluster(3, rules=["pre-vote"]).world
    assert pickle.loads(pickle.dumps(world)) == world


# --- The working copy, and its timers ----------------------------------------------------------------------


def test_a_step_that_does_nothing_keeps_every_field():
    state = replace(behind_in_applying(s3(Follower("S2"), vote="S4")), extra=FrozenMap({"of another class": 1}))
    assert beat(state).state is state


def test_a_new_server_starts_in_term_0_at_time_0():
    assert Server.initial("S1", log()) == State("S1", 0, None, log(), 0, 0, Machine(), Follower(None, False))
    assert Server(s3()).now == 0


def test_a_crash_keeps_a_term_that_no_entry_has():
    assert Server.crashed(s3(vote="S2")) == s3(vote="S2", commit=0)


@pytest.mark.parametrize(
    ("state", "timers"),
    [
        (s3(), ("election",)),
        (s3(Candidate({"S3"})), ("election",)),
        (s3(Follower("S2", in_touch=True)), ("election", "silence")),
        (s3(id="S9"), ()),
        (s3_leading(), ("heartbeat",)),
        (with_role(s3_leading(), in_touch=frozenset({"S2"})), ("heartbeat",)),
        (with_role(s3_leading(), transferee="S2"), ("heartbeat", "quorum")),
        (replace(s3(), disk=s3(term=6).on_disk), ("election", "disk")),
    ],
)
def test_the_running_timers_depend_on_the_role(state, timers):
    assert Server.timers(state) == timers


def test_a_handler_that_returns_its_reply_instead_of_sending_it_is_refused():
    class Returning(Server):
        def on_request_vote(self, m):
            return RequestVoteReply(self.id, m.src, self.current_term, True)

    with pytest.raises(HandlerError, match="on_request_vote"):
        receive(server(), RequestVote("S2", "S1", 1, 0, 0), Returning)


def test_a_subclass_that_declares_an_init_is_refused():
    with pytest.raises(HandlerError, match="__init__"):
        type("Initializing", (Server,), {"__init__": lambda self: None})


def test_the_fields_of_several_base_classes_are_combined():
    class Other(Server):
        durable = {"other": 1}
        volatile = {"elections": 5}

    class Both(Counting, Other):
        pass

    extra = Both.initial("S1", log()).extra
    assert (extra["other"], extra["last"], extra["elections"]) == (1, None, 0)
