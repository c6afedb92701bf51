"""The world in which a cluster starts, and which classes can run in a world."""

from dataclasses import replace

import pytest

from raft_lab import (
    Cluster,
    Command,
    Entry,
    Noop,
    Paxos,
    Server,
    Shop,
    Timing,
    TraceError,
    UnknownName,
    with_quorums,
    without,
)
from raft_lab.base.values import FrozenMap
from raft_lab.raft.messages import VoteWithEntries
from raft_lab.raft.quorums import Quorums
from raft_lab.sim import scenarios
from raft_lab.sim.actions import Swap
from raft_lab.sim.fitting import why_no_swap, why_unfit
from raft_lab.sim.shop.backup import PrimaryAndBackup
from raft_lab.sim.start import check_one_leader_per_term, first_world, logs_argument

NAMES = ("S1", "S2")


def with_logs(server=Server, **terms: str):
    """Return a world whose logs have entries of these terms."""
    return first_world(NAMES, server, {name: [(int(term), "x") for term in each] for name, each in terms.items()})


def test_all_servers_start_in_the_latest_term_of_any_log():
    world = first_world(NAMES, Server, {"S2": [(1, "no-op"), [1, "a"], Entry(3, Command("z"))]})
    assert [entry for _, entry in world.servers["S2"].log] == [
        Entry(1, Noop()),
        Entry(1, Command("a")),
        Entry(3, Command("z")),
    ]
    assert [state.current_term for state in world.servers.values()] == [3, 3]
    assert logs_argument(world) == {"S2": [(1, "no-op"), (1, "a"), (3, "z")]}
    assert world.ghosts.committed.last_index == 0


def test_logs_of_another_form_are_refused():
    for entry in ((0, "a"), (True, "a"), (1, 5), (1, "\ud800"), (1,), (1, "a", "b"), "1a", {1, "a"}):
        with pytest.raises(ValueError, match=r"a log entry is a \(term, command\) pair"):
            first_world(NAMES, Server, {"S1": [entry]})
    for logs in ([[]], {"S1": [], "S2": 3}):
        with pytest.raises(ValueError, match="logs must map servers to lists"):
            first_world(NAMES, Server, logs)
    with pytest.raises(UnknownName):
        first_world(NAMES, Server, {"S3": []})


def test_only_paxos_may_start_with_falling_terms_and_neither_with_two_commands_of_one_term():
    assert with_logs(Paxos, S1="21", S2="12").servers["S1"].log.last_term == 1
    with pytest.raises(ValueError, match="no run can produce these logs in Raft"):
        with_logs(S1="21")
    for server in (Server, Paxos):
        for logs in ({"S1": [(1, "a")], "S2": [(1, "b"), (1, "c")]}, {"S1": [(1, "b")], "S2": [(1, "a")]}):
            with pytest.raises(ValueError, match="entry 1 has the same term in S1 and S2"):
                first_world(NAMES, server, logs)


def test_logs_that_need_two_leaders_in_a_term_are_refused_only_for_unchanged_raft():
    terms = {"S1": "13", "S2": "223"}
    with pytest.raises(ValueError, match="no run can produce"):
        check_one_leader_per_term(with_logs(**terms))
    for server in (without(Server, "one vote per term"), type("Mine", (Server,), {}), Paxos):
        check_one_leader_per_term(with_logs(server, **terms))


def test_a_primary_and_its_backup_are_two_servers_without_logs_or_rules():
    for names in (("S1",), ("S1", "S2", "S3")):
        with pytest.raises(ValueError, match=f"two servers, not {len(names)}"):
            first_world(names, PrimaryAndBackup, {})
    for attributes, terms in (({}, "1"), ({"rules_on": ("pre-vote",)}, ""), ({"rules_off": ("no-op",)}, "")):
        with pytest.raises(ValueError, match="no logs and no rules"):
            with_logs(type("Mine", (PrimaryAndBackup,), attributes), S1=terms, S2="")


def test_the_code_of_a_new_cluster_has_the_arguments_that_it_needs():
    for arguments in (
        "2, seed=0",
        "['S2', 'S1'], seed=3",
        "['S1', 'S3'], seed=0",
        "['A'], seed=0",
        "1, seed=0, timing=Timing(loss=0.5), server=Shop, rules=['pre-vote'], without=['no-op']",
        "2, seed=0, logs={'S2': [(1, 'a')]}",
    ):
        names = {"Cluster": Cluster, "Timing": Timing, "Shop": Shop}
        exec(code := f"cluster = Cluster({arguments})", names)
        assert names["cluster"].code() == code


# --- Which class fits -----------------------------------------------------------------------------------


@pytest.mark.parametrize(("elect", "commit", "why"), [(3, 3, ""), (4, 1, "elect=4 needs"), (1, 5, "commit=5 needs")])
def test_a_quorum_cannot_be_larger_than_the_cluster(elect, commit, why):
    found = why_unfit(with_quorums(Server, elect=elect, commit=commit), Cluster(3).world)
    assert found.partition(" at least")[0] == why


def test_a_class_that_sets_quorums_must_also_count_them():
    def sized(parent, **methods):
        return why_unfit(type("Mine", (parent,), {"quorums": Quorums(2, None), **methods}), Cluster(2).world)

    assert "still counts majorities" in sized(Server)
    assert "does not use the lab's quorums" in sized(PrimaryAndBackup)
    assert sized(Server, has_quorum=all) == sized(Server, quorum_min=min) == ""


def test_paxos_does_not_fit_a_change_of_members_in_a_log_in_a_message_or_at_the_start():
    cluster = scenarios.led(2)
    before = cluster.world
    assert why_unfit(Paxos, before) == ""
    cluster.reconfigure(remove="S2")
    [message] = cluster.messages
    waiting = before.with_state(replace(before.servers["S1"], waiting=(message,)))
    with_a_stranger = Cluster.at(before).boot("S3").world
    for world in (cluster.world.minus(message), before.plus([message]), waiting, with_a_stranger):
        assert "has a change of members" in why_unfit(Paxos, world)
        assert why_unfit(Server, world) == ""


def test_paxos_does_not_fit_a_snapshot_in_a_log_on_a_disk_or_in_a_message():
    cluster = scenarios.led(2)
    before, state = cluster.world, cluster["S1"]
    compacted = cluster.compact("S1").world.servers["S1"]
    for world in (
        before.with_state(replace(compacted, disk=state.on_disk)),
        before.with_state(replace(state, disk=compacted.on_disk)),
        before.plus(scenarios.stray_tail_start().messages),
    ):
        assert "has a snapshot" in why_unfit(Paxos, world)
    assert "sets compact_above" in why_unfit(type("Mine", (Paxos,), {"compact_above": 5}), before)


def test_only_paxos_fits_a_vote_with_entries():
    world = Cluster(2).world.plus([VoteWithEntries("S1", "S2", 1, True)])
    assert (why_unfit(Paxos, world), why_unfit(Server, world)) == (
        "",
        "a vote carries entries, but Server is not Paxos",
    )


def test_a_swap_keeps_the_algorithm_and_the_quorums():
    raft, paxos = Cluster(3).world, Cluster(3, server=Paxos).world
    assert why_no_swap(Paxos, raft) == why_no_swap(Server, paxos) != ""
    assert "the sizes stay" in why_no_swap(with_quorums(Server, elect=3, commit=1), raft)
    assert why_no_swap(Shop, raft) == ""
    assert (Swap(Paxos).refusal(raft), Swap(Shop).refusal(raft)) == (why_no_swap(Paxos, raft), None)
    with pytest.raises(ValueError, match="needs at least 4 servers"):
        Cluster(3, server=with_quorums(Server, elect=4, commit=1))


def test_a_file_whose_class_does_not_fit_its_world_is_refused(tmp_path):
    Cluster.at(replace(scenarios.snapshot_of_the_talk().world, behaviour=Paxos)).save(tmp_path / "run.json")
    with pytest.raises(TraceError, match="has a snapshot"):
        Cluster.load(tmp_path / "run.json")


def test_a_new_server_and_a_new_shop_begin_with_what_their_class_needs():
    cluster = Cluster(1, server=type("Mine", (Server,), {"first_data": FrozenMap({"x": "1"})}))
    cluster.timeout("S1")
    cluster.compact("S1")
    assert Cluster.at(cluster.world.without_old_ghosts()).boot("S2").world.servers["S2"].machine.data == {"x": "1"}

    logs = {"S1": [(1, "buy 14 Ben")]}
    diary = Cluster(1, server=Shop, logs=logs).world.customers
    assert Cluster(1, logs=logs).swap(Shop).world.customers == diary != Cluster(1, server=Shop).world.customers


def test_logs_say_how_many_servers_there_are_unless_that_is_given():
    assert (len(Cluster(logs="1 / 1").servers), len(Cluster(logs={}).servers)) == (2, 5)


def test_a_world_prints_without_its_ghosts():
    text = "".join(str(Cluster(1).crash("S1").world).split())
    assert text.startswith("World(servers={")
    assert text.endswith("ghosts=Ghosts(…),network={},crashed={'S1'},)")


def test_a_cluster_that_is_set_up_by_hand_has_the_given_seed_timing_and_clock():
    timing = Timing(loss=0.5)
    cluster = Cluster.at(Cluster(1).world, seed=3, timing=timing, now_us=2000)
    assert (cluster.seed, cluster.schedule.timing, cluster.time_ms, cluster.was_live) == (3, timing, 2, False)
    assert "set up by hand" in cluster.code()


def test_a_class_that_promises_an_unknown_invariant_is_refused_at_once():
    mine = type("Mine", (Server,), {"promises": frozenset({"World Peace"})})
    for start in (lambda: Cluster(1, server=mine), lambda: Cluster(1).swap(mine)):
        with pytest.raises(ValueError, match="World Peace"):
            start()
