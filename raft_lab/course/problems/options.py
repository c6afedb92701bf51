"""Choose a question's options so that their position and their size do not give the answer away."""

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from raft_lab.course.problems.dice import Dice
from raft_lab.view.questions import Option, Question

OPTIONS = 4


class Guess[T](NamedTuple):
    """An answer, and the mistaken belief that leads to it. The right answer has none."""

    answer: T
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


def wrong_guesses[T](dice: Dice, right: T, beliefs: dict[str, T]) -> list[Guess[T]]:
    """Return the different wrong answers to which these beliefs lead.

    List the most common beliefs first: if several lead to the same answer, the first of them explains it. The first
    wrong answer stays in front, and the others are shuffled.
    """
    guesses: dict[T, Guess[T]] = {}
    for belief, answer in beliefs.items():
        if answer != right:
            guesses.setdefault(answer, Guess(answer, belief))
    found = list(guesses.values())
    return found[:1] + dice.shuffled(found[1:])


def by_size[Items: tuple[object, ...]](
    dice: Dice, right: Items, beliefs: dict[str, Items], place: int
) -> list[Guess[Items]]:
    """Return options from the smallest to the largest, with the right one at `place`; or [] if there are too few."""

    def size(guess: Guess[Items]) -> tuple[int, Items]:
        return len(guess.answer), guess.answer

    wrong = wrong_guesses(dice, right, beliefs)
    smaller = [guess for guess in wrong if size(guess) < size(Guess(right))]
    larger = [guess for guess in wrong if guess not in smaller]
    chosen = [*smaller[:place], Guess(right), *larger[: OPTIONS - 1 - place]]
    return sorted(chosen, key=size) if len(chosen) == OPTIONS else []


def as_question[T](text: str, guesses: Sequence[Guess[T]], words: Iterable[tuple[str, str]]) -> Question:
    """Return a question. For each guess, `words` has the option's text and its explanation."""
    options = (
        Option(option, not guess.misconception, because)
        for guess, (option, because) in zip(guesses, words, strict=True)
    )
    return Question(text, tuple(options))


def misconceptions_of[T](guesses: Sequence[Guess[T]]) -> tuple[str, ...]:
    """Return the belief behind each guess."""
    return tuple(guess.misconception for guess in guesses)
