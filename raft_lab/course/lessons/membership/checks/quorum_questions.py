"""Ask a student's `has_quorum` about many sets of servers, above all those that are just enough or just too few."""

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import lru_cache, partial
from itertools import combinations, count, islice, product

from raft_lab import Configuration, HandlerError, Server
from raft_lab.check.compare.differences import Difference
from raft_lab.check.compare.reasons import majority_rule, reason_in_words
from raft_lab.check.compare.situations.situation import FIVE, FOUR, JOINT, THREE, WITH_LEARNER, make_state
from raft_lab.guard.explaining import explained
from raft_lab.guard.work_limit import limited
from raft_lab.sim.choices import Choices

_CONFIGURATIONS = (
    Configuration(THREE.voters),
    FOUR,
    FIVE,
    WITH_LEARNER,
    JOINT,
    Configuration(frozenset({"S2", "S3"}), old=THREE.voters),
    Configuration(frozenset({"S1", "S2", "S3", "S4"}), old=frozenset({"S1", "S2"}), learners=frozenset({"S5"})),
)


_SHORT_LIST = 5  # up to this many voters in each list, every close vote is tried
_MAX_VOTERS = 11  # in each list of a drawn configuration

_Question = tuple[Configuration, tuple[str, ...]]  # a configuration, and the servers that agree


def first_misjudged(answer: type[Server], seed: int) -> Difference | None:
    """Return the smallest set of servers that the answer gets wrong, or None."""
    for tried, (configuration, agreed) in enumerate(_sets_of_servers(seed), start=1):
        ask = partial(_ask, answer, configuration, agreed)
        question = partial(_question, configuration, agreed, tried, ask)
        try:
            result = ask()
        except HandlerError as error:
            return replace(question(), about="error", failure_kind=error.kind, _error=str(error))
        if result is None and configuration.has_quorum(agreed):
            return replace(question(), found='your has_quorum returns None. Did you forget "return"?')
        if bool(result) != configuration.has_quorum(agreed):
            return replace(question(), found=f"your has_quorum returns {bool(result)}.")
    return None


def _ask(answer: type[Server], configuration: Configuration, agreed: tuple[str, ...]) -> object:
    server = answer(make_state(1, configuration=configuration))
    return explained(f"{answer.__name__} failed on S1", limited, answer, "S1", server.has_quorum, frozenset(agreed))


def _question(
    configuration: Configuration, agreed: tuple[str, ...], tried: int, ask: Callable[[], object]
) -> Difference:
    """Return a difference that still lacks what the answer does."""
    names = ", ".join(agreed) or "none"
    return Difference(
        situation=f"The configuration is {configuration}. These servers agree: {names}. Your code runs on S1.",
        expected=f"has_quorum should return {configuration.has_quorum(agreed)};",
        found="",
        rule=reason_in_words(majority_rule(configuration, "S1")),
        about="quorum",
        tried=tried,
        _again=ask,
    )


@lru_cache(maxsize=4)
def _sets_of_servers(seed: int) -> list[_Question]:
    """Return every set of members of the small configurations, and then those drawn by the seeds 0 and `seed`."""
    small = [
        (configuration, agreed)
        for configuration in _CONFIGURATIONS
        for size in range(len(configuration.members) + 1)
        for agreed in combinations(configuration.members, size)
    ]
    drawn = [question for number in sorted({0, seed}) for question in _drawn_sets(Choices("quorums", number))]
    drawn += _close_votes()
    return list(dict.fromkeys([*small, *sorted(drawn, key=lambda question: len(question[0].members))]))


def _close_votes() -> Iterator[_Question]:
    """For every change between short lists, yield each split of the votes in which one more or less would matter."""
    for staying, leaving, joining in product(range(_SHORT_LIST + 1), repeat=3):
        if not (0 < staying + leaving <= _SHORT_LIST and 0 < staying + joining <= _SHORT_LIST and leaving + joining):
            continue
        names = (f"S{number}" for number in count(1))
        both, old, new = (tuple(islice(names, length)) for length in (staying, leaving, joining))
        configuration = Configuration(frozenset(both + new), frozenset(both + old))
        for of_both, of_old, of_new in product(range(staying + 1), range(leaving + 1), range(joining + 1)):
            lead = min(of_both + of_old - len(both + old) // 2, of_both + of_new - len(both + new) // 2)
            if lead in (0, 1):
                yield configuration, both[:of_both] + old[:of_old] + new[:of_new]


def _drawn_sets(choices: Choices) -> Iterator[_Question]:
    """For lists of all lengths, yield sets that are just too small or just large enough for one list or for both."""
    for new_count, old_count in product(range(1, _MAX_VOTERS + 1), [0, 0, 0, *range(1, _MAX_VOTERS + 1)]):
        max_shared = min(new_count, old_count) - (new_count == old_count)  # equal lists are never joint
        voter_count = new_count + old_count - choices.between(0, max_shared)
        names = choices.shuffled(f"S{number + 1}" for number in range(voter_count + choices.between(0, 2)))
        new, old = frozenset(names[:new_count]), frozenset(names[voter_count - old_count : voter_count])
        learners = frozenset(name for name in names[new_count:] if choices.happens(0.2 if name in old else 0.8))
        configuration = Configuration(new, old, learners)
        # S1 counts its own vote first. It can campaign even if a change that is not committed has removed it.
        order = ["S1", *choices.shuffled(name for name in configuration.members if name != "S1")]
        for group in filter(None, (new, old)):
            deciding_vote = [place for place, name in enumerate(order) if name in group][len(group) // 2]
            for votes in (deciding_vote, deciding_vote + 1):
                yield configuration, tuple(sorted(order[:votes]))
        yield configuration, tuple(sorted(order))
