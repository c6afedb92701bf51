"""The guarded key: what a former leader can do to it without knowing that it lost the lease, and what fencing
rejects."""

import pytest

from kube.worlds import QUICK, quiet, started
from kube.writes import interleaved
from raft_lab.kube.api.requests import Delete
from raft_lab.kube.pods.guarded import Guarded, Write
from raft_lab.kv.protocol.requests import Put
from raft_lab.kv.server import apply
from raft_lab.kv.store.store import Store

LEASE = ("leases", "default", "demo")


def paused(fencing):
    """The leader is away for a while and comes back to work on, beside the one that has taken over."""
    electors = started(quiet(fencing=fencing, **QUICK), "a", "b")
    electors.pause("a", 14)
    electors.run(30)
    return electors


def writers(electors):
    """Who wrote, without repetitions: 'a b' if one came after the other."""
    names = [write.who for write in electors.guarded.writes]
    return " ".join(name for name, before in zip(names, [None, *names], strict=False) if name != before)


@pytest.mark.slow
def test_without_fencing_the_writes_of_two_leaders_interleave():
    electors = paused("none")
    assert writers(electors).startswith("a b a b")
    assert interleaved(electors.guarded)
    assert electors.guarded.rejected == []


def test_with_fencing_the_older_one_is_refused_from_the_first_write_of_the_newer_one_on():
    electors = paused("resourceVersion")
    assert writers(electors) == "a b"
    assert interleaved(electors.guarded) == []
    assert [write.who for write in electors.guarded.rejected] == ["a"] * len(electors.guarded.rejected)
    assert len(electors.guarded.rejected) >= 3


@pytest.mark.slow
def test_the_same_run_has_the_same_writes_up_to_the_first_that_is_refused():
    free, fenced = (paused(fencing).guarded.writes for fencing in ("none", "resourceVersion"))
    same = [pair for pair in zip(free, fenced, strict=False) if pair[0] == pair[1]]
    assert len(same) >= 5


@pytest.mark.slow
def test_the_count_of_transitions_is_no_token_since_it_begins_anew():
    """Somebody deletes the lease. The next leader's count is 0 again, and it is the newer one that is refused."""

    def recreated(fencing):
        electors = started(quiet(fencing=fencing, **QUICK), "z", "a")
        electors.crash("z")
        electors.run(15)
        assert electors.leader == "a"
        assert electors.lease.leader_transitions == 1
        electors.pause("a", 14)
        electors.start("b")
        electors.run(1)
        electors.ask(Delete(*LEASE))
        electors.run(30)
        assert electors.leader == "b"
        return electors.guarded

    by_count, by_version = recreated("leaseTransitions"), recreated("resourceVersion")
    assert {write.who for write in by_count.rejected} == {"b"}
    assert {write.who for write in by_version.rejected} == {"a"}
    assert interleaved(by_version) == []


def test_two_processes_of_one_identity_are_told_apart():
    electors = started(quiet(fencing="resourceVersion", **QUICK), "a")
    electors.start("a-again", identity="a")
    electors.run(10)
    assert interleaved(electors.guarded) == []
    assert electors.guarded.rejected


def test_a_write_that_was_on_its_way_for_long_is_refused_when_it_comes():
    electors = started(quiet(fencing="resourceVersion", **QUICK), "a", "b")
    electors.cut("a", "store", "there")
    electors.run(2)
    electors.pause("a", 20)
    electors.run(12)
    assert electors.leader == "b"
    before = len(electors.guarded.rejected)
    electors.mend("a")
    electors.run(0.1)
    assert electors["a"].state == "paused"
    assert electors.guarded.writes[-1].who == "b"
    electors.run(20)
    assert len(electors.guarded.rejected) > before
    assert interleaved(electors.guarded) == []


@pytest.mark.parametrize(
    ("tokens", "taken"), [((1, 2, 3), (1, 2, 3)), ((2, 1, 2), (2, 2)), ((9, 10, 9), (9, 10)), ((0, 0), (0, 0))]
)
def test_the_store_itself_compares_tokens(tokens, taken):
    guarded, store = Guarded("key", "resourceVersion"), Store()
    for number, token in enumerate(tokens):
        request, refused = guarded.request(token, token, "me", number), len(guarded.rejected)
        store, response = apply(store, request)
        guarded.record_answer(request, response)
        if len(guarded.rejected) == refused:
            kv = store.at(store.revision).get(b"key")
            guarded.record_write(kv.value, kv.mod_revision)
    assert tuple(write.token for write in guarded.writes) == taken


def test_a_rejected_write_is_recorded_and_learns_the_newest_token():
    guarded = Guarded("key", "leaseTransitions")
    store, accepted = apply(Store(), guarded.request(token=7, turn=30, who="b", number=1))
    late = guarded.request(token=6, turn=20, who="pod with spaces", number=4)
    _, refusal = apply(store, late)
    guarded.record_answer(late, refusal)

    assert [guarded.is_rejected(response) for response in (accepted, refusal, None)] == [False, True, False]
    assert guarded.rejected == [Write(revision=2, token=6, turn=20, who="pod with spaces", number=4)]
    assert (guarded.token_of(late), guarded.newest_token(refusal)) == (6, 7)
    assert repr(guarded) == "<Guarded with fencing='leaseTransitions': 0 accepted, 1 rejected>"


def test_every_write_of_an_earlier_turn_after_one_of_a_later_turn_is_interleaved():
    guarded = Guarded()
    for revision, turn in enumerate([0, 2, 2, 5, 2, 3, 5, 6]):
        guarded.record_write(guarded.request(0, turn, "me", 1).value, revision)
    assert [write.revision for write in interleaved(guarded)] == [4, 5]


def test_without_fencing_a_write_is_a_plain_put():
    assert isinstance(Guarded("key").request(1, 1, "me", 1), Put)


def test_another_fencing_there_is_not():
    with pytest.raises(ValueError, match="fencing must be one of none, resourceVersion, leaseTransitions"):
        Guarded("key", "hope")
