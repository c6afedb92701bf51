"""The searches for the past and the future of given logs, against examples and a model that shares no code."""

from itertools import combinations_with_replacement

import pytest

from course import log_model
from raft_lab.sim.given_logs import future, past, terms
from raft_lab.sim.given_logs.future import lengths_in_leaders, takeovers
from raft_lab.sim.given_logs.past import is_too_large, leaders_logs, past_of
from raft_lab.sim.given_logs.reigns import GenerousReigns, Reigns, Victory, different_servers, history_to


def logs_in(text: str) -> dict:
    """Return the logs in a text such as "112 / - / ?", in which each digit is an entry."""
    words = enumerate(text.split(" / "), start=1)
    return {f"S{number}": None if word == "?" else tuple(map(int, word.strip("-"))) for number, word in words}


def check_run(logs, reigns, *, no_ops):
    """Check with the model that each leader can win, and can leave each server with its log."""
    last_term = max(max(log, default=0) for log in logs.values())
    for term, leader, after in reigns:
        own, appended = logs[leader], len(after[leader]) - len(logs[leader])
        assert term > last_term
        assert log_model.can_win(own, list(logs.values()), len(logs))
        assert after[leader] == own + (term,) * max(appended, no_ops)
        for name, log in after.items():
            is_copy = log == after[leader][: len(log)] != logs[name][: len(log)]
            assert log == logs[name] or is_copy
        logs, last_term = after, term


def history_of(logs, *, no_ops, **premises):
    """Return the history of some logs after checking it, or None if they cannot occur."""
    found = past_of(logs, no_ops=no_ops, **premises)
    assert found.is_possible is not None
    if not found.is_possible:
        assert found.history == []
        return None
    check_run(dict.fromkeys(logs, ()), found.history, no_ops=no_ops)
    final = found.history[-1].logs if found.history else logs
    assert all(log in (None, final[name]) for name, log in logs.items())
    return found.history


def leaders_of(text, *, no_ops=True, **premises):
    history = history_of(logs_in(text), no_ops=no_ops, **premises)
    return history and {reign.term: reign.leader for reign in history}


# Facts


def test_who_can_vote_and_win():
    logs = logs_in("12 / 111 / 11 / - / 12")
    assert [terms.majority_of(range(size)) for size in range(1, 6)] == [1, 2, 2, 3, 3]
    assert [terms.end_of(log) for log in logs.values()] == [(2, 2), (1, 3), (1, 2), (0, 0), (2, 2)]
    assert terms.voters_for(logs, "S2") == ["S2", "S3", "S4"]
    assert terms.electable(logs) == ["S1", "S2", "S5"]
    assert terms.rivals(logs, (1, 2)) == ["S2"]


def test_who_has_which_entries():
    logs = logs_in("112 / 11 / 13 / - / 1124")
    assert [terms.shared_length((1, 1, 2), log) for log in logs.values()] == [3, 2, 1, 0, 3]
    assert terms.holders(logs, (1, 1)) == ["S1", "S2", "S5"]
    assert [terms.copied_up_to(logs, logs["S5"], copies) for copies in range(1, 6)] == [4, 3, 2, 1, 0]


def test_an_entry_shields_itself_if_every_majority_has_it_and_all_other_logs_end_behind_it():
    assert terms.is_shield(logs_in("12 / 123 / 111"), (1, 2))
    assert terms.is_shield(logs_in("12 / 12 / 1 / 1"), (1, 2))
    for text in ("12 / 12 / 13", "12 / 1 / 1", "12 / 12 / 22", "12 / - / - / - / -", "12 / 12 / 12 / 1 / 13"):
        assert not terms.is_shield(logs_in(text), (1, 2))


def test_ranges_of_entries():
    assert (terms.indexes(2, 4), terms.indexes(2, 1)) == ((2, 3, 4), ())
    words = [terms.entries(2, last) for last in range(5)]
    assert words == ["no entries", "no entries", "entry 2", "entries 2 and 3", "entries 2 to 4"]


def test_the_longest_log_of_each_term_shows_its_leaders_log():
    assert leaders_logs(logs_in("12 / 1113 / 122 / ? / 11")) == {1: (1, 1, 1), 2: (1, 2, 2), 3: (1, 1, 1, 3)}


# One leader


def test_a_follower_is_never_shortened_without_a_conflict():
    assert Reigns().after_copies(frozenset({(1, 1)}), (1, 2, 2)) == {(1, 1), (1, 2), (1, 2, 2)}
    assert Reigns().after_copies(frozenset({(1, 1), ()}), (1, 1)) == {(), (1,), (1, 1)}


def test_hidden_entries_are_compared_in_favour_of_the_run():
    generous = GenerousReigns([(1, 1)])
    assert generous.willing(frozenset({(1, 1), (1, 1, 2), (3,)}), (2,)) == {(1, 1), (1, 1, 2)}
    assert generous.willing(frozenset({(), (1,), (1, 1), (1, 1, 1)}), (1, 1)) == {(), (1,), (1, 1)}
    assert generous.can_overwrite((2, 3), (2,))
    assert generous.can_overwrite((2,), (1,))
    assert not generous.can_overwrite((1, 1), (1,))


def test_only_one_of_several_equal_servers_without_names_is_tried():
    a, b = frozenset({()}), frozenset({(1,)})
    assert different_servers((a, a, b, a, b)) == [0, 2]
    assert different_servers((a, a, a, a, b), named=2) == [0, 1, 2, 4]


# The past


@pytest.mark.parametrize("no_ops", [True, False])
def test_three_short_logs_have_a_history_exactly_if_the_model_reaches_them(no_ops):
    reachable = log_model.all_reachable(3, terms=2, longest=3, no_ops=no_ops)
    for logs in combinations_with_replacement([(), (1,), (1, 1), (1, 2), (2,), (2, 2)], 3):
        history = history_of(dict(zip("ABC", logs, strict=True)), no_ops=no_ops)
        assert (history is not None) == (logs in reachable), logs


@pytest.mark.parametrize(
    ("text", "with_no_ops", "without_them"),
    [
        ("1122 / 1122 / 13", False, True),
        ("12 / 13 / 4", False, False),
        ("567 / 58 / 58", True, True),
        ("2 / 13 / 114", False, False),
        ("124 / 12 / 12 / 1 / 13", True, True),
        ("1 / 2 / ?", True, True),
        ("21 / - / -", False, False),
    ],
)
def test_longer_logs(text, with_no_ops, without_them):
    found = [history_of(logs_in(text), no_ops=no_ops) is not None for no_ops in (True, False)]
    assert found == [with_no_ops, without_them]


def test_a_history_has_as_few_leaders_as_possible_and_each_keeps_its_entries_if_it_can():
    assert leaders_of("- / 4 / 448") == {4: "S3", 8: "S3"}
    assert leaders_of("1 / 12 / 11") == {1: "S3", 2: "S2"}
    assert history_of(logs_in("11 / ? / -"), no_ops=True)[-1].logs == logs_in("11 / - / -")


def test_a_history_has_the_given_leaders():
    assert leaders_of("1 / 1 / 1", leaders={1: "S3"}) == {1: "S3"}
    assert leaders_of("12 / 12 / 12", leaders={1: "S3", 2: "S2"}) == {1: "S3", 2: "S2"}
    assert leaders_of("12 / 12 / 1", leaders={1: "S2", 2: "S2"}) == {1: "S2", 2: "S2"}
    assert leaders_of("2 / 2 / 2", leaders={1: "S3"}) == {1: "S3", 2: "S1"}
    assert leaders_of("1 / - / -", leaders={1: "S2"}) is None
    assert leaders_of("12 / 1 / 1", leaders={1: "S1", 2: "S2"}) is None
    assert leaders_of("- / 2 / 1", leaders={1: "S1", 2: "S2"}) is None
    assert leaders_of("11 / 1 / 1", leaders={2: "S2"}) is None
    assert leaders_of("11 / 1 / 1", leaders={2: "S2"}, no_ops=False) == {1: "S1", 2: "S2"}


def test_a_leader_loses_its_own_entries_only_to_a_later_leaders_entry():
    assert leaders_of("1 / 11 / 1", leaders={1: "S1"}) is None
    assert leaders_of("2 / 1 / 2 / - / -", leaders={1: "S1"}) == {1: "S1", 2: "S3"}


def test_a_hidden_leader_can_shorten_a_log_if_there_is_a_term_for_it():
    """S1 gets back to "1" only if another entry first replaces it, and a later leader then sends it entry 1 again."""
    assert list(leaders_of("1 / 113 / 1 / - / -", leaders={1: "S1"})) == [1, 2, 3]
    assert list(leaders_of("1 / 114 / 1 / - / -", leaders={1: "S1"})) == [1, 2, 4]
    assert leaders_of("1 / 112 / 1 / - / -", leaders={1: "S1"}) is None


def test_with_no_ops_the_last_leader_can_be_hidden_only_in_an_unknown_log():
    assert leaders_of("1 / 11 / 1 / - / -", leaders={1: "S1"}) is None
    assert list(leaders_of("1 / 11 / ? / ? / ?", leaders={1: "S1"})) == [1, 2, 3]


def test_a_follower_changes_as_little_as_possible_in_a_history():
    voting = (frozenset({(1, 1)}), frozenset({(), (1,), (1, 2), (3,)}))
    first = Victory(1, 0, (1, 1), (frozenset({()}),) * 2, voting, None)
    last = Victory(4, 0, (1, 1, 4), voting, (), first)
    before, _ = history_to(last, logs_in("114 / 11"))
    assert before.logs == logs_in("11 / 1")


def test_the_limits_of_the_search():
    largest = {str(number): (200,) * 40 for number in range(9)}
    assert not is_too_large(largest)
    assert not is_too_large({"S1": (), "S2": None})
    for more in ({"9": None}, {"0": (200,) * 41}, {"0": (1, 201)}):
        assert is_too_large(largest | more)
    assert past_of({"S1": (201,)}, no_ops=True) == (None, [])
    assert past_of({"S1": (201, 1)}, no_ops=True) == (False, [])


def test_pruning_keeps_a_proof_with_many_spare_terms_far_below_the_limit(monkeypatch):
    """The leader of term 9 won with an empty log, but both other servers had entries by then."""
    monkeypatch.setattr(past, "MAX_WORK", past.MAX_WORK // 25)
    assert past_of(logs_in("15 / 17 / 9"), no_ops=False).is_possible is False


def test_a_search_that_takes_too_long_proves_nothing(monkeypatch):
    monkeypatch.setattr(past, "MAX_WORK", 1)
    assert past_of(logs_in("12 / 13 / 4"), no_ops=False) == (None, [])


# The future


def erased(text, *, no_ops=True):
    """Return the number of leaders and the last one's log for each run that erases entries, after checking the run."""
    logs = logs_in(text)
    safe, _ = lengths_in_leaders(logs)
    runs = takeovers(logs, safe, 5, no_ops=no_ops)
    for run in runs:
        check_run(logs, run.stages, no_ops=run.no_ops)
        assert [stage.term for stage in run.stages] == list(range(6, 6 + len(run.stages)))
        assert set(run.stages[-1].logs.values()) == {(*run.log, run.stages[-1].term)}
    return [(len(run.stages), run.log, run.no_ops) for run in runs]


@pytest.mark.parametrize(
    ("text", "at_least", "at_most"),
    [
        ("- / - / -", [0, 0, 0], [0, 0, 0]),
        ("11 / 1 / -", [1, 1, 0], [2, 1, 0]),
        ("12 / 12 / 111", [2, 2, 1], [2, 2, 1]),
        ("11 / 11 / 1 / 1", [2, 2, 1, 1], [2, 2, 1, 1]),
        ("124 / 12 / 12 / 1 / 13", [1, 1, 1, 1, 1], [3, 2, 2, 1, 2]),  # Figure 8 (c)
        ("124 / 124 / 124 / 1 / 13", [3, 3, 3, 1, 1], [3, 3, 3, 1, 1]),  # Figure 8 (e)
        ("2 / 13 / 114", [0, 0, 0], [1, 2, 3]),
    ],
)
def test_how_much_of_each_log_a_later_leader_has(text, at_least, at_most):
    assert [list(lengths.values()) for lengths in lengths_in_leaders(logs_in(text))] == [at_least, at_most]


def test_each_run_erases_more_than_the_shorter_ones():
    assert erased("1 / 1 / 1") == []
    assert erased("11 / 1 / -") == [(1, (1,), True)]
    assert erased("11 / 1 / -", no_ops=False) == [(1, (1,), False)]
    assert erased("2 / 13 / 114") == [(1, (1, 3), True), (1, (1, 1, 4), True), (2, (2,), True)]


@pytest.mark.parametrize("limit", ["MAX_ELECTIONS", "MAX_VICTORIES"])
def test_a_search_for_runs_ends_at_its_limits(limit, monkeypatch):
    monkeypatch.setattr(future, limit, 1)
    expected = [(1, (1, 3), True), (1, (1, 1, 4), True)]
    assert erased("2 / 13 / 114") == expected[: 2 if limit == "MAX_ELECTIONS" else 1]
