"""Multiple-choice questions that earn points. A student's notebook knows the options, but not which one is right."""

import re
from dataclasses import dataclass
from string import ascii_uppercase

from raft_lab.base.browser import on_a_page
from raft_lab.course.exercises.verdict import Verdict

MAX_OPTIONS = 12


@dataclass(eq=False)
class Choice:
    """The options of a graded question. Its check only tells students whether the grader can read their answer.

    Attributes:
        options: the possible answers. Students name them by the letters A, B and so on.
        takes_several: whether students may choose more than one.
        points: how many points the right answer earns.
    """

    options: tuple[str, ...]
    takes_several: bool = False
    points: float = 1.0

    @property
    def praise(self) -> str:
        """A regular expression that matches nothing, because no answer is praised before it is graded."""
        return "(?!)"

    @property
    def by_letter(self) -> dict[str, str]:
        """The options by their letters."""
        return dict(zip(ascii_uppercase, self.options, strict=False))

    @property
    def instruction(self) -> str:
        """A sentence that says how to answer."""
        letters = f"from A to {max(self.by_letter)}"
        if self.takes_several:
            return f"Write the letters of all right answers between the quotes, {letters}."
        return f"Write one letter between the quotes, {letters}."

    def letters_in(self, answer: object) -> str:
        """Return the chosen letters in order, such as "AC" for "c, a". Return '' if the answer cannot be read."""
        if isinstance(answer, list | tuple | set):
            answer = " ".join(map(str, answer))
        if not isinstance(answer, str):
            return ""
        letters = set(re.sub(r"\bAND\b|[\s,;.()+&]", "", answer.upper()))
        is_allowed = letters <= self.by_letter.keys() and (self.takes_several or len(letters) == 1)
        return "".join(sorted(letters)) if is_allowed else ""

    def in_words(self, letters: str) -> str:
        """Return the options with these letters, such as "B (At least 2)"."""
        return " and ".join(f"{letter} ({self._within_a_sentence(letter)})" for letter in letters)

    def _within_a_sentence(self, letter: str) -> str:
        """Return an option. One with several lines begins a new line, so that its indentation stays true."""
        option = self.by_letter[letter].strip("\n").rstrip()
        return f"\n{option}\n" if "\n" in option else option

    def check(self, answer: object, *, seed: int = 0) -> Verdict:
        """Return a verdict that repeats the answer, or says how to write it. It never says whether it is right.

        Args:
            answer: the letters of the options that you choose.
            seed: is ignored, because nothing in this check is random.
        """
        if letters := self.letters_in(answer):
            keep_it = "“Download my work” includes it." if on_a_page() else "Save the notebook."
            summary = f"You chose {self.in_words(letters)}. {keep_it} The answer is graded when you hand it in."
            return Verdict(False, summary, is_reminder=True)
        if isinstance(answer, str) and not answer.strip():
            return Verdict(False, f"No answer yet. {self.instruction}", is_reminder=True)
        return Verdict(False, f"The grader cannot read this answer. {self.instruction}")
