"""One rule for all majorities: `Configuration.quorum_min`, from which `has_quorum` follows."""

import itertools

import pytest

from raft_lab import Configuration
from raft_lab.raft.quorums import Quorums

NAMES = "abcdefg"


def subsets(names):
    return [frozenset(c) for n in range(len(names) + 1) for c in itertools.combinations(sorted(names), n)]


@pytest.mark.parametrize("size", range(1, 8))
def test_a_quorum_is_more_than_half(size):
    configuration = Configuration(NAMES[:size])
    for agreed in subsets(NAMES[:size]):
        assert configuration.has_quorum(agreed) == (len(agreed) > size / 2)


JOINT = [("abc", "abd"), ("abc", "cde"), ("abc", "def"), ("a", "bcd"), ("ab", "abcd"), ("abcde", "a")]


@pytest.mark.parametrize(("old", "new"), JOINT)
def test_a_joint_quorum_is_a_quorum_of_both_and_not_a_majority_of_the_union(old, new):
    joint, one, other = Configuration(new, old), Configuration(old), Configuration(new)
    for agreed in subsets({*old, *new}):
        assert joint.has_quorum(agreed) == (one.has_quorum(agreed) and other.has_quorum(agreed))


@pytest.mark.parametrize("size", range(1, 6))
def test_quorum_min_is_the_largest_number_that_a_quorum_has_reached(size):
    names = NAMES[:size]
    configuration = Configuration(names)
    for reached in itertools.product(range(3), repeat=size):
        value = dict(zip(names, reached, strict=True))
        best = max(n for n in range(3) if configuration.has_quorum(m for m in names if value[m] >= n))
        assert configuration.quorum_min(value.__getitem__) == best


def test_joint_quorum_min_is_the_lesser_of_the_old_and_the_new_configuration():
    value = {"a": 9, "b": 9, "c": 1, "d": 3, "e": 2}
    assert Configuration("abc").quorum_min(value.__getitem__) == 9
    assert Configuration("cde").quorum_min(value.__getitem__) == 2
    assert Configuration("cde", old="abc").quorum_min(value.__getitem__) == 2


def test_learners_and_non_members_do_not_count():
    configuration = Configuration("abc", learners="de")
    assert not configuration.has_quorum("ade")
    assert not configuration.has_quorum("axyz")
    assert not configuration.has_quorum(["a", "a", "a"])
    assert configuration.has_quorum("ab")


def test_without_voters_nothing_is_ever_decided():
    assert not Configuration("").has_quorum("abc")
    assert Configuration("").quorum_min(lambda _: 5) == 0


def test_members_are_everyone_who_receives_entries_in_a_fixed_order():
    configuration = Configuration("db", old="ca", learners="e")
    assert configuration.members == ("a", "b", "c", "d", "e")
    assert [configuration.is_voter(name) for name in "abcdex"] == [True, True, True, True, False, False]
    assert configuration.is_joint
    assert not Configuration("ab").is_joint


def test_configurations_are_values_and_print_in_a_fixed_order():
    assert Configuration("ab") == Configuration({"b", "a"})
    assert hash(Configuration("ab")) == hash(Configuration(["b", "a"]))
    assert str(Configuration("ba", old="ac", learners="x")) == "{a, c} and {a, b}, learners {x}"
    assert eval(repr(Configuration("ba", old="ac"))) == Configuration("ba", old="ac")


def test_a_plain_configuration_prints_only_its_voters():
    assert str(Configuration("ba")) == "{a, b}"
    assert repr(Configuration("ba", "c", "d")) == "Configuration(['a', 'b'], ['c'], ['d'])"


# --- Quorums of other sizes ---


@pytest.mark.parametrize(("size", "majority"), [(1, 1), (2, 2), (3, 2), (4, 3), (5, 3)])
def test_a_quorum_is_a_majority_unless_its_size_is_given(size, majority):
    voters = NAMES[:size]
    assert (Quorums(elect=7).votes_needed(voters), Quorums(elect=7).copies_needed(voters)) == (7, majority)
    assert (Quorums(commit=7).votes_needed(voters), Quorums(commit=7).copies_needed(voters)) == (majority, 7)


@pytest.mark.parametrize(("quorums", "votes", "copies"), [(Quorums(), 3, 3), (Quorums(4, 2), 4, 2)])
def test_enough_voters_elect_or_commit_and_learners_do_not_count(quorums, votes, copies):
    configuration = Configuration("abcde", learners="x")
    for count in range(6):
        servers = NAMES[:count] + "x"
        assert quorums.can_elect(configuration, servers) is (count >= votes)
        assert quorums.can_commit(configuration, servers) is (count >= copies)


@pytest.mark.parametrize(
    ("quorums", "are_majorities", "text"),
    [
        (Quorums(), True, "a majority to elect, a majority to commit"),
        (Quorums(elect=4), False, "4 votes to elect, a majority to commit"),
        (Quorums(commit=2), False, "a majority to elect, 2 copies to commit"),
        (Quorums(1, 1), False, "1 vote to elect, 1 copy to commit"),
    ],
)
def test_quorums_describe_their_sizes(quorums, are_majorities, text):
    assert (quorums.are_majorities, str(quorums)) == (are_majorities, text)
