"""Put the parts of a report together, for a terminal of 120 columns."""

import re
import textwrap
from collections.abc import Iterable, Sequence
from itertools import chain
from typing import NamedTuple

from raft_lab.base.words import printable

WIDTH = 120
_UNBREAKABLE = re.compile(r"`[^`]{1,80}`|\blines? \d+(?:, (?:\w{3} \d\d )?\d+:\d\d)?")  # commands and citations
_GLUE = "\0"  # stands for a space in them. No printable text has it.


def wrapped(text: str, margin: str = "", indent: str = "  ") -> list[str]:
    """Break a text into rows, but only at spaces: users search their logs for its words."""
    return textwrap.wrap(
        text, WIDTH, initial_indent=margin, subsequent_indent=indent, break_long_words=False, break_on_hyphens=False
    )


def prose(paragraphs: Iterable[str]) -> list[str]:
    """Return the rows of these paragraphs. All rows of a paragraph but its first are indented."""
    rows = []
    for paragraph in paragraphs:
        glued = _UNBREAKABLE.sub(lambda match: match[0].replace(" ", _GLUE), printable(paragraph))
        rows += [row.replace(_GLUE, " ") for row in wrapped(glued)]
    return rows


def joined(*parts: Iterable[str]) -> str:
    """Join the rows of all parts, with a blank line between two parts, and without control characters."""
    texts = ("\n".join(printable(row) for row in part if row) for part in parts)
    return "\n\n".join(filter(None, texts))


class RunParts(NamedTuple):
    """The paragraphs about one run.

    Attributes:
        introduction: which run, test or group this is, if the logs contain several.
        proof: the broken rule or the question, if there is one.
        timeline: who led when, and the calculations.
        conclusion: the verdict, and what it does not cover.
    """

    introduction: list[str]
    proof: list[str]
    timeline: list[str]
    conclusion: list[str]


def about_own_program(runs: Sequence[RunParts], account: Sequence[str]) -> str:
    """Return the report about the user's own Raft. Its lines are states, so it cites them without quoting them."""
    main, *others = ([*run.introduction, *run.timeline, *run.proof, *run.conclusion] for run in runs)
    return joined(chain(main, account, *others))


def about_product(runs: Sequence[RunParts], quoted: Sequence[str], notes: Sequence[str], account: Sequence[str]) -> str:
    """Return the report about a cluster of etcd or a similar product. The quotations are from all of its runs."""
    main, *others = runs
    return joined(
        prose([*main.introduction, *main.proof]),
        prose(main.timeline),
        *(prose(chain(*other)) for other in others),
        quoted,
        prose(notes),
        prose([*account, *main.conclusion]),
    )
