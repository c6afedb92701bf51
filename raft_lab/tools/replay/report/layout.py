"""Put the parts of a report in order. `tools/layout/` decides how they look."""

from collections.abc import Iterable, Sequence
from itertools import chain
from typing import NamedTuple

from raft_lab.base.words import printable
from raft_lab.tools.layout.sections import Section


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
    return unwrapped(chain(main, account, *others))


def about_product(runs: Sequence[RunParts], quoted: Sequence[Section], account: Sequence[str]) -> list[Section]:
    """Return the report about a cluster of etcd or a similar product. The quotations are from all of its runs."""
    main, *others = runs
    return [
        _section(main.introduction, main.proof),
        _section(main.timeline),
        *(_section(*other) for other in others),
        *quoted,
        _section(account, main.conclusion),
    ]


def unwrapped(paragraphs: Iterable[str]) -> str:
    """Return a line for each paragraph, without control characters."""
    return "\n".join(printable(paragraph) for paragraph in paragraphs if paragraph)


def _section(*parts: Iterable[str]) -> Section:
    return Section(sentences=[paragraph for paragraph in chain(*parts) if paragraph])
