"""The ghosts remember votes, leaders and commits that servers forget, and a long run lets the old ones go."""

import pytest

from raft_lab import Cluster, Command, Configuration, Entry, Leader, Noop, Server, without
from raft_lab.base.values import FrozenMap
from raft_lab.raft import Log, Machine, Snapshot, State
from raft_lab.raft.state import Disk
from raft_lab.sim import ghosts as module
from raft_lab.sim.ghosts import VOTE_IS_NOT_CAST, Ghosts, ballot_of

MEMBERS = Configuration(frozenset({"S1", "S2"}))
EMPTY = Log(Snapshot(MEMBERS))
ENTRIES = (Entry(1, Noop()), *(Entry(term, Command(f"add x {item}")) for term, item in ((1, "a"), (2, "b"), (3, "c"))))
LOG = EMPTY.append(*ENTRIES)
DATA = [{}, {}, {"x": "a"}, {"x": "ab"}, {"x": "abc"}]  # after each number of entries
NOTHING = Ghosts(EMPTY)


def state(commit: int = 0, term: int = 3, log: Log = LOG, name: str = "S1", vote: str | None = None, **more) -> State:
    return State(name, term, vote, log, commit, **more)


def compacted(index: int) -> Log:
    return LOG.compact(Snapshot(MEMBERS, index, LOG.term(index), Machine(DATA[index])))


def after(*states: State, logs=()) -> Ghosts:
    ghosts = NOTHING
    for each in states:
        ghosts = ghosts.observe(each, Server, logs)
    return ghosts


ALL_FOUR = after(state(1, term=1), state(3, term=3), state(4, term=5))


def test_each_committed_entry_has_its_term_its_state_machine_and_its_reply():
    assert ALL_FOUR.committed == LOG
    assert [ALL_FOUR.commit_term(index) for index in (1, 2, 3, 4)] == [1, 3, 3, 5]
    assert [ALL_FOUR.machine(index).data for index in range(5)] == DATA
    assert [ALL_FOUR.reply(index, Server) for index in (1, 2, 3, 4)] == [None, "a", "ab", "abc"]
    assert [ALL_FOUR.committed_by_term(term) for term in range(7)] == [0, 1, 1, 3, 3, 4, 4]
    assert (NOTHING.committed_by_term(9), NOTHING.machine(0)) == (0, Machine())


def test_earlier_ghosts_do_not_see_later_commits():
    earlier = after(state(1, term=1))
    earlier.observe(state(4), Server)
    assert earlier.committed_by_term(9) == 1


@pytest.mark.parametrize(("commit_index", "known"), [(1, 2), (2, 2), (3, 3), (9, 4)])
def test_a_commit_index_counts_only_for_new_entries_that_the_log_has(commit_index, known):
    assert after(state(2), state(commit_index)).committed == EMPTY.append(*ENTRIES[:known])


def test_the_entry_that_was_committed_first_counts():
    other = EMPTY.append(Entry(7, Noop()), Entry(7, Noop()))
    assert [entry.term for _, entry in after(state(1), state(2, log=other)).committed] == [1, 7]


def test_a_snapshot_beyond_the_commit_index_proves_no_commit():
    assert after(state(2, log=compacted(3))) is NOTHING


@pytest.mark.parametrize(
    ("other_log", "is_found"),
    [
        (LOG, True),
        (LOG.truncate(4), True),
        (compacted(1), True),
        (LOG.truncate(3), False),
        (compacted(2), False),
        (LOG.truncate(3).append(Entry(9, Noop())), False),
    ],
    ids=["all", "up to its end", "from the first new one", "too short", "begins too late", "another term"],
)
@pytest.mark.parametrize("commit_index", [3, 4])
def test_entries_that_are_committed_and_compacted_at_once_are_taken_from_another_log(other_log, is_found, commit_index):
    ghosts = after(state(1, term=1), state(commit_index, term=4, log=compacted(3)), logs=[EMPTY, other_log])
    assert ghosts.committed == (LOG if is_found else compacted(3)).truncate(commit_index + 1)
    assert [ghosts.machine(index).data for index in range(3, commit_index + 1)] == DATA[3 : commit_index + 1]
    if is_found or commit_index == 4:
        assert ghosts.commit_term(commit_index) == 4
        assert ghosts.committed_by_term(3) == (1 if is_found else 3)


def test_a_snapshot_of_known_entries_replaces_none_of_them():
    for index in (1, 2):
        assert after(state(2), state(4, log=compacted(index))).committed == LOG


def test_a_repeated_command_is_applied_once_even_if_the_servers_apply_it_twice():
    hello, add = Command("hello", "Ben", 0), Command("add x a", "Ben", 1)
    entries = tuple(Entry(1, command) for command in (hello, add, add))
    assert NOTHING.commit(entries, 1, without(Server, "session de-duplication")).machine(3).data == {"x": "a"}


def test_only_the_first_vote_and_the_first_leader_of_a_term_count():
    ghosts = after(
        state(term=1),
        state(term=1, vote="S2"),
        state(term=1, vote="S1", role=Leader()),
        state(term=1, name="S2", vote="S2", role=Leader()),
        state(term=2, vote="S1"),
    )
    assert ghosts.votes == {("S1", 1): "S2", ("S2", 1): "S2", ("S1", 2): "S1"}
    assert ghosts.leader_of == {1: "S1"}


def test_a_program_that_only_names_its_leader_has_not_voted():
    follower = state(vote="S2", extra=FrozenMap({VOTE_IS_NOT_CAST: True}))
    assert (ballot_of(follower), after(follower).votes) == (None, {})


@pytest.mark.parametrize(
    ("disk", "terms_left"),
    [(None, [1, 2, 3]), (Disk(3, "S1", LOG), [1, 2, 3]), (Disk(2, "S1", LOG), [1, 2]), (Disk(2, None, LOG), [1])],
    ids=range(4),
)
def test_a_crash_takes_back_the_votes_that_were_not_on_the_disk(disk, terms_left):
    names = ("S0", "S1", "S2")
    ghosts = after(*(state(term=term, name=name, vote="S1") for name in names for term in (1, 2, 3)))
    votes = ghosts.crash(state(disk=disk)).votes
    assert [[term for voter, term in votes if voter == name] for name in names] == [[1, 2, 3], terms_left, [1, 2, 3]]


def test_a_cluster_tells_the_ghosts_of_a_crash():
    cluster = Cluster(3, rules=["slow disk"])
    assert cluster.timeout("S1").world.ghosts.votes == {("S1", 1): "S1"}
    assert cluster.crash("S1").world.ghosts.votes == {}


def test_a_read_must_see_what_is_committed_when_it_begins():
    assert after(state(2)).begin_read("early").observe(state(4), Server).begin_read("late").reads == {
        "early": 2,
        "late": 4,
    }


def test_a_long_run_forgets_terms_that_every_server_has_left_and_reads_that_are_over():
    ghosts = after(*(state(term=term, vote="S1", role=Leader()) for term in (1, 2, 3))).begin_read("a").begin_read("b")
    left = ghosts.let_go([state(term=3), state(term=2, name="S2")], waiting_reads={"b"})
    assert (left.votes, left.leader_of) == ({("S1", 2): "S1", ("S1", 3): "S1"}, {2: "S1", 3: "S1"})
    assert left.reads == {"b": 0}


@pytest.mark.parametrize(("of_s1", "of_s2", "end"), [(0, 3, 0), (3, 1, 1), (2, 3, 2), (4, 4, 4)])
def test_a_long_run_forgets_the_entries_that_all_members_have_in_a_snapshot(of_s1, of_s2, end):
    members = [
        state(name=name, log=compacted(index) if index else LOG) for name, index in (("S1", of_s1), ("S2", of_s2))
    ]
    left = ALL_FOUR.let_go([*members, state(name="removed")], ())

    assert left.committed == (compacted(end) if end else LOG)
    assert [left.machine(index).data for index in range(end, 5)] == DATA[end:]
    assert [left.commit_term(index) for index in range(end + 1, 5)] == [1, 3, 3, 5][end:]
    assert left.committed_by_term(3) == (0 if end == 4 else 3)
    assert left.let_go([state()], ()) == left == left.let_go([state(name="removed")], ())


def test_a_member_that_never_compacts_does_not_keep_all_entries(monkeypatch):
    assert module.MAX_COMMITTED_ENTRIES == 20_000
    monkeypatch.setattr(module, "MAX_COMMITTED_ENTRIES", 3)
    assert ALL_FOUR.let_go([state()], ()).committed == compacted(1)


def test_a_world_keeps_the_reads_that_a_leader_or_a_message_still_knows():
    cluster = Cluster(3, rules=["follower reads"])
    cluster.elect("S1")
    cluster.deliver_all()
    read = cluster.read("S2", name="r")
    while read.status != "done":  # the read goes to the leader, waits for its heartbeats, and comes back
        assert (read.status, cluster.world.without_old_ghosts().ghosts.reads) == ("pending", {"r": 1})
        cluster.deliver(cluster.messages[0])
    cluster.deliver_all()
    assert cluster.world.without_old_ghosts().ghosts.reads == {}
