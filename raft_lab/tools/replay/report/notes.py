"""Explain the words of quotations in general. `notes.toml` has the texts.

A note knows nothing about the cluster: only the words of one quotation choose it. It repeats these words, so that the
reader can see which quotation it explains.
"""

import tomllib
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

MAX_NOTES = 4
"""A report has at most this many notes."""


@dataclass(frozen=True, eq=False)
class Note:
    """What a message means, in any log.

    Attributes:
        name: the name of its table in `notes.toml`.
        rank: its position in that file. The most specific and urgent note has rank 0.
        phrases: the words that it explains. A quotation must contain one of these phrases, letter for letter.
        text: the explanation, which continues a sentence that begins with the phrase.
        unless: other words that give the phrase another meaning, so that the note does not apply.
        repair: what to change. Only phrases that name the fault itself have a repair.
        lesson: the number of the lesson that explains more.
    """

    name: str
    rank: int
    phrases: Sequence[str]
    text: str
    unless: Sequence[str] = ()
    repair: str = ""
    lesson: str = ""

    def explain(self, quotation: str) -> str:
        """Return the paragraph for a quotation that has chosen this note."""
        phrase = next(phrase for phrase in self.phrases if phrase in quotation)
        words = phrase.removesuffix(" (")  # the bracket only tells this message from similar ones
        sentences = [f'In general: "{words}" {self.text}']
        if self.repair:
            sentences.append(self.repair)
        if self.lesson:
            sentences.append(f"See lesson {self.lesson}.")
        return " ".join(sentences)


_TABLES = tomllib.loads(Path(__file__).with_name("notes.toml").read_text(encoding="utf-8"))
NOTES = tuple(Note(name, rank, **table) for rank, (name, table) in enumerate(_TABLES.items()))


def note_for(quotation: str) -> Note | None:
    """Return the most specific note for the words of a line, or None if there is none."""
    for note in NOTES:
        for phrase in note.phrases:
            if phrase in quotation and not any(words in quotation for words in note.unless):
                return note
    return None


def note_paragraphs(quotations: Iterable[str]) -> list[str]:
    """Return the notes for the quotations that a report shows, the most urgent first."""
    first_quotations: dict[Note, str] = {}
    for quotation in quotations:
        if note := note_for(quotation):
            first_quotations.setdefault(note, quotation)
    notes = sorted(first_quotations, key=lambda note: note.rank)
    return [note.explain(first_quotations[note]) for note in notes[:MAX_NOTES]]
