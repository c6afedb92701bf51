"""Choose a question's options so that their position and their size do not give the answer away."""

from collections.abc import Iterable, Sequence
from typing import Generic, NamedTuple, TypeVar

from raft_lab.course.problems.dice import Dice
from raft_lab.view.questions import Option, Question

OPTIONS = 4

_T = TypeVar("_T")
_Items = TypeVar("_Items", bound=tuple[object, ...])


class Guess(NamedTuple, Generic[_T]):
    """An answer, and the mistaken belief that leads to it. The right answer has none."""

    answer: _T
    misconception: str = ""


class Trap(NamedTuple):
    """Where to look for questions in which a false belief leads to a wrong option.

    Two traps of each kind have no place in common, so a student who always picks the same place cannot pass both.

    Attributes:
        id: its key in saved progress, so it must never change.
        cases: the cases of its kind that can have such a question.
        places: where the right option may be, if the case does not decide that.
    """

    id: str
    cases: Sequence[object]
    places: Sequence[int] = range(OPTIONS)


def wrong_guesses(dice: Dice, right: _T, beliefs: dict[str, _T]) -> list[Guess[_T]]:
    """Return the different wrong answers to which these beliefs lead.

    List the most common beliefs first: if several lead to the same answer, the first of them explains it. The first
    wrong answer stays in front, and the others are shuffled.
    """
    guesses: dict[_T, Guess[_T]] = {}
    for belief, answer in beliefs.items():
        if answer != right:
            guesses.setdefault(answer, Guess(answer, belief))
    found = list(guesses.values())
    return found[:1] + dice.shuffled(found[1:])


def by_size(dice: Dice, right: _Items, beliefs: dict[str, _Items], place: int) -> list[Guess[_Items]]:
    """Return options from the smallest to the largest, with the right one at `place`; or [] if there are too few."""

    def size(guess: Guess[_Items]) -> tuple[int, _Items]:
        return len(guess.answer), guess.answer

    wrong = wrong_guesses(dice, right, beliefs)
    smaller = [guess for guess in wrong if size(guess) < size(Guess(right))]
    larger = [guess for guess in wrong if guess not in smaller]
    chosen = [*smaller[:place], Guess(right), *larger[: OPTIONS - 1 - place]]
    return sorted(chosen, key=size) if len(chosen) == OPTIONS else []


def as_question(text: str, guesses: Sequence[Guess[_T]], words: Iterable[tuple[str, str]]) -> Question:
    """Return a question. For each guess, `words` has the option's text and its explanation."""
    options = (
        Option(option, not guess.misconception, because)
        for guess, (option, because) in zip(guesses, words, strict=True)
    )
    return Question(text, tuple(options))


def misconceptions_of(guesses: Sequence[Guess[_T]]) -> tuple[str, ...]:
    """Return the belief behind each guess."""
    return tuple(guess.misconception for guess in guesses)
