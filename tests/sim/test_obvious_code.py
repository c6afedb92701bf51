"""The obvious code does the obvious thing: crashes, held messages, searches from a later start, and copies."""

import copy
import pickle
from concurrent.futures import ProcessPoolExecutor
from dataclasses import FrozenInstanceError, replace

import pytest

from raft_lab import RULES, ActionRefused, Bounds, Cluster, Server, UnknownName, explore, fuzz, with_rules
from raft_lab.check.compare.differences import single_step_difference
from raft_lab.kv import KV, KVServer
from raft_lab.sim.scenarios import Director
from sim.told import S1, kinds


def with_a_leader(servers=3, **options):
    cluster = Cluster(servers, **options)
    cluster.elect("S1")
    cluster.deliver_all()
    return cluster


# Elections and answers


@pytest.mark.parametrize("rules", [[], ["pre-vote", "slow disk"]])
def test_only_the_voters_hear_of_an_election(rules):
    cluster = Cluster(5, rules=rules)
    cluster.elect("S1", voters=["S2", "S3"])
    assert (cluster.leader, [cluster[name].current_term for name in cluster]) == ("S1", [1, 1, 1, 0, 0])
    cluster.elect("S5", voters=["S3", "S4"])  # in term 1, S3 has already voted
    assert (cluster.leader, cluster["S1"].is_leader) == ("S5", True)


def test_an_election_that_cannot_be_won_is_refused():
    cluster = Cluster(logs="1 / 1 / -")
    with pytest.raises(ActionRefused, match="S3 cannot win: it gets no other vote"):
        cluster.elect("S3")
    assert cluster.now.id == 0


def test_a_client_hears_only_from_the_leader_that_applies_its_command():
    cluster = with_a_leader()
    answered = cluster.propose("set x 1")
    assert not answered.is_answered
    cluster.deliver_all()
    lost = cluster.propose("set x 2")
    cluster.drop("S1")
    cluster.elect("S2")
    cluster.deliver_all()
    assert (answered.is_answered, lost.status, lost.is_answered) == (True, "lost", False)
    assert repr(lost).endswith("but its client has no answer>")


def test_a_command_is_lost_once_a_later_term_is_committed_before_its_place():
    cluster = with_a_leader()
    _, second = cluster.propose("set x 1"), cluster.propose("set x 2")
    cluster.drop("S1")
    cluster.elect("S2")
    assert second.status == "unknown"
    cluster.deliver_all()
    assert second.status == "lost"


def test_assigning_to_a_property_of_a_state_fails_as_with_a_field():
    with pytest.raises(FrozenInstanceError, match="cannot assign to field 'configuration'"):
        Cluster(3)["S1"].configuration = None


# Messages


def test_a_crash_says_that_messages_are_on_their_way_and_one_call_loses_them():
    cluster = with_a_leader(5)
    cluster.propose("set x 1")
    sentence = cluster.crash("S1").sentence
    assert sentence.text.endswith(S1.still_in_flight(count=4).text)
    assert sentence.reason == S1.crashes(when="still_in_flight", count=4).reason

    cluster.drop("S1")
    assert cluster.messages == []
    assert cluster.drop("S1") is cluster.now
    assert "still_in_flight" not in kinds(cluster.crash("S2").sentence)


def test_dropping_by_kind_alone_leads_to_the_right_call():
    cluster = Cluster(3)
    cluster.timeout("S2")
    with pytest.raises(UnknownName, match=r"cluster\.drop\('S2', kind='RequestVote'\)"):
        cluster.drop("RequestVote")


def test_dropping_the_messages_of_one_server_keeps_the_others():
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.timeout("S2")
    cluster.drop("S1")
    assert [message.src for message in cluster.messages] == ["S2", "S2"]


@pytest.mark.parametrize(
    "go_on",
    [
        lambda cluster: cluster.deliver_all(),
        lambda cluster: cluster.run(30),
        lambda cluster: cluster.run_until(leader=True),
        lambda cluster: Director(cluster).deliver("S1", "S2"),
    ],
    ids=["deliver_all", "run", "run_until", "Director"],
)
def test_nothing_delivers_a_held_message(go_on):
    cluster = Cluster(3)
    cluster.timeout("S1")
    held = cluster.hold("S1", "S2").action.message
    go_on(cluster)
    assert held in cluster.messages
    assert cluster["S2"].voted_for is None


def test_a_repeated_read_request_can_be_staged():
    class RepeatedReadConfirms(with_rules(Server, "follower reads")):
        """Let old answers confirm a repeated read, and with it all that wait, as in etcd's issue 20418."""

        volatile = {"round_of": {}}

        def begin_read(self, role, id, follower=""):
            if id in self.round_of:
                role = replace(role, reads=tuple(replace(read, round=self.round_of[id]) for read in role.reads))
            self.round_of.setdefault(id, role.round + 1)
            super().begin_read(role, id, follower)

    cluster = with_a_leader(5, server=RepeatedReadConfirms)
    cluster.read("S2")
    request = cluster.messages[-1]
    cluster.duplicate(request)
    cluster.hold(request)
    cluster.run(60)
    cluster.partition({"S1", "S2"})
    cluster.run(600)
    cluster.propose("set x 1")
    cluster.run(60)
    cluster.read("S1")
    assert [violation.invariant for violation in cluster.deliver(request).violations] == ["Fresh Reads"]


# Searches


def test_the_default_bounds_count_from_the_start():
    cluster = Cluster(logs="5 6 7 / 5 8 / 5 8", without=["election restriction"])
    cluster.timeout("S2")
    cluster.deliver("S2", "S3"), cluster.deliver("S3", "S2"), cluster.crash("S1"), cluster.deliver_all()
    cluster.drop("S2"), cluster.restart("S1")
    report = explore(cluster)
    assert (report.bounds.term, report.bounds.log) == (11, 6)
    assert report.counterexample.violation.invariant == "Leader Completeness"


@pytest.mark.parametrize(
    "search",
    [
        lambda: explore(Cluster(logs="5 / 5 / 5"), bounds=Bounds(crashes=1)),
        lambda: explore(Cluster(3), depth=2),
        lambda: explore(Cluster(3), term=0),
    ],
    ids=["no term is left", "too shallow", "no action"],
)
def test_a_search_in_which_nothing_happens_gives_no_all_clear(search):
    report = search()
    assert report.is_empty
    assert "there is no verdict" in str(report)
    assert "no invariant is broken" not in str(report)


def test_a_search_says_if_no_leader_was_elected_in_it():
    report = explore(with_a_leader(), term=1, commands=1)
    assert "no invariant is broken.\nNever happened, and therefore not tested: a new leader." in str(report)


def test_a_search_says_if_no_command_was_committed_in_it():
    assert explore(Cluster(3), commands=1, depth=5).missing == ("the commit of a command",)


class Counting(Server):
    durable = {"elections": 0}

    def on_election_timeout(self):
        self.elections += 1
        super().on_election_timeout()


OPTIONAL = [rule.name for rule in RULES if rule.optional]


@pytest.mark.at_night(8)
@pytest.mark.parametrize(
    "rules",
    [
        pytest.param(["follower reads"], marks=pytest.mark.slow),
        pytest.param(OPTIONAL, marks=pytest.mark.nightly),
        *(
            pytest.param([first, second], marks=pytest.mark.nightly)
            for position, first in enumerate(OPTIONAL)
            for second in OPTIONAL[position + 1 :]
        ),
    ],
    ids=", ".join,
)
def test_optional_rules_do_not_make_a_correct_class_look_wrong(rules):
    assert single_step_difference(with_rules(Counting, *rules)) is None


# Copies

COPIES = {"copy": copy.copy, "deepcopy": copy.deepcopy, "pickle": lambda value: pickle.loads(pickle.dumps(value))}


@pytest.mark.parametrize("duplicate", COPIES.values(), ids=COPIES)
def test_a_copy_has_the_same_run_and_goes_its_own_way(duplicate):
    cluster = Cluster(3, rules=["pre-vote"])
    cluster.run(5000)  # more steps than Python can recurse
    cluster.back(5)
    changes = []
    cluster.on_change(lambda: changes.append(cluster.now))
    before = (cluster.now, len(cluster.tape))

    other = duplicate(cluster)
    assert (other.world, other.code()) == (cluster.world, cluster.code())
    other.crash("S1")
    other.name("without S1")
    assert (len(other.branches), len(cluster.branches)) == (2, 1)
    assert (cluster.now, len(cluster.tape), cluster.tape.names, changes) == (*before, {}, [])

    other.back()
    assert other.run(500).world == cluster.run(500).world


@pytest.mark.parametrize("how", ["deepcopy", "pickle"])
def test_a_proposal_follows_the_copy_of_its_cluster(how):
    original = with_a_leader().propose("set x 1")
    proposal = COPIES[how](original)
    proposal.cluster.run(100)
    assert (proposal.status, original.status) == ("committed", "pending")


@pytest.mark.parametrize("duplicate", COPIES.values(), ids=COPIES)
def test_a_copy_of_a_store_has_clients_of_its_own(duplicate):
    cluster = Cluster(3, server=KVServer)
    store = KV(cluster)
    store.put("door", "open")
    KV(duplicate(cluster)).put("door", "shut")
    assert store.get("door").kvs[0].value == b"open"


def trial(seed):
    cluster = Cluster(3, seed=seed)
    cluster.run_until(leader=True)
    return cluster


@pytest.mark.slow
def test_a_trial_in_another_process_returns_its_cluster():
    with ProcessPoolExecutor(1) as pool:
        cluster = pool.submit(trial, 7).result()
    assert cluster.run(100).world == trial(7).run(100).world


# The store


def store_with_a_compacted_deletion():
    cluster = Cluster(3, server=KVServer)
    store = KV(cluster)
    store.put("door", "open")
    revision = store.delete("door").revision
    store.compact(revision)
    store.wait(1)
    return cluster, revision


@pytest.mark.parametrize("is_saved", [False, True], ids=["at once", "from a saved snapshot"])
def test_a_watch_from_the_compacted_revision_gets_its_deletion(is_saved, tmp_path):
    cluster, revision = store_with_a_compacted_deletion()
    if is_saved:
        for name in cluster:
            cluster.compact(name)
        cluster.save(tmp_path / "run.json")
        cluster = Cluster.load(tmp_path / "run.json")
        assert not cluster.differs
    store = KV(cluster)
    watch = store.watch("door", revision=revision)
    store.wait(1)
    assert [(event.type, event.kv.key) for event in watch.events] == [("DELETE", b"door")]


@pytest.mark.slow
def test_fuzz_follows_a_broken_inner_rule_to_its_harm():
    class ClearsItsVote(Server):
        def on_append_entries(self, m):
            if m.term >= self.current_term:
                self.voted_for = None
            super().on_append_entries(m)

    assert str(fuzz(ClearsItsVote, progress=False)).startswith("Not safe: one term has two leaders.")


def test_drop_loses_all_different_messages_on_a_link():
    cluster = Cluster(3)
    cluster.elect("S1")
    cluster.propose("set x 1")
    cluster.drop("S1", "S2")
    assert {m.dst for m in cluster.messages} == {"S3"}
