"""The two strips of a clause: without it, and with the whole rule."""

import functools
from typing import NamedTuple

from raft_lab.base.words import names
from raft_lab.course.clauses.catalogue import CourseRule
from raft_lab.course.clauses.clause import Clause, OwnHarm
from raft_lab.course.clauses.script import JOINT, OTHER_SEATS, ClauseScript, Moment
from raft_lab.course.clauses.twins import harm_alone, harm_in_words, outcome_in_words, play_both
from raft_lab.course.pictures.strips.facts import facts_at, tallies
from raft_lab.course.pictures.strips.panel import Layout, Panel, description_of, drawing_of, svg_of
from raft_lab.course.pictures.strips.recipe import recipe_for
from raft_lab.view.payload import Json

_ROOM_ON_A_CARD = 250  # for the rule and the panels, on a laptop
_LETTERS_PER_PIXEL = 4  # of the rule's height


class Strip(NamedTuple):
    """One run of a clause.

    Attributes:
        panels: what each of its moments shows.
        captions: the headline and the reason below each panel.
        headline: how the run ends.
        reason: why.
    """

    panels: list[Panel]
    captions: list[tuple[str, str]]
    headline: str
    reason: str

    @property
    def breaks_a_promise(self) -> bool:
        """Whether the run ends with a wrong ticket or answer. A wait is only a cost, however long it is."""
        return self.panels[-1].facts.is_disaster


class Strips(NamedTuple):
    """Both runs of a clause.

    Attributes:
        whole: the run with the whole rule.
        struck: the run without the clause.
        layout: the places that their panels share.
        parting: the position of the first panel in which they differ, from 0.
        key: what the names and the signs in the panels mean.
        voters: the servers with which both runs begin.
        harm: what happens without the clause, as the end of a sentence.
    """

    whole: Strip
    struck: Strip
    layout: Layout
    parting: int
    key: str
    voters: frozenset[str]
    harm: str


@functools.cache
def strips_of(rule: CourseRule, clause: Clause) -> Strips:
    """Play both runs of a clause, and return what their strips show."""
    twins = play_both(rule, clause)
    whole, struck = ([_panel(moment, script, clause) for moment in script.moments] for script in twins)
    parting = [
        (one.facts, one.notes) == (other.facts, other.notes) for one, other in zip(whole, struck, strict=True)
    ].index(False)
    difference = f"The moves are the same. The two runs first differ in picture {parting + 1}, which has a blue frame."
    return Strips(
        Strip(whole, _captions(twins.whole), outcome_in_words(clause, twins), difference),
        Strip(struck, _captions(twins.struck), harm_in_words(clause, twins), clause.reason),
        Layout([*whole, *struck], room=_ROOM_ON_A_CARD - len(rule.text) // _LETTERS_PER_PIXEL),
        parting,
        _key(twins.whole, [*whole, *struck]),
        twins.whole.cluster.history[0].world.servers["S1"].configuration.voters,
        harm_alone(clause, twins),
    )


def _panel(moment: Moment, script: ClauseScript, clause: Clause) -> Panel:
    if isinstance(clause.harm, OwnHarm) and clause.harm.is_a_wait:
        moment = moment._replace(is_disaster=False)
    world, caption = moment.step.world, moment.caption
    panel = Panel(facts_at(moment, script), caption.notes, "", [], caption.arrow)
    if (count := caption.count) is None:
        return panel
    counted = f"Votes for {count.of}" if count.of in world.servers else f"{count.of}’s order"
    return panel._replace(counted=counted, tallies=tallies(count, world, script))


def _captions(script: ClauseScript) -> list[tuple[str, str]]:
    return [(moment.caption.headline, moment.caption.reason) for moment in script.moments]


def _key(script: ClauseScript, panels: list[Panel]) -> str:
    """Explain the names of the lists, and those signs of the logs that occur."""
    if script.key:
        return script.key
    rows = [row for panel in panels for row in panel.facts.rows]
    lists = [f"{name} = {_in_brief(voters)}" for name, voters in script.lists.items()]
    if any(row.aside == JOINT for row in rows):
        lists.append(f"{JOINT} = both lists")
    sentences = [f"{'; '.join(lists)}."] if lists else []
    if any(row.slips for row in rows):
        if script.earlier_entries:
            sentences.append(
                "The first no-op is hidden." if script.earlier_entries == 1 else "Earlier entries are hidden."
            )
        sentences.append("Dashed: not known to be committed.")
    if others := [name for name in OTHER_SEATS if any(slip.words == name for row in rows for slip in row.slips)]:
        sentences.append(f"{names(others)} order other seats." if others[1:] else f"{others[0]} orders another seat.")
    if any("#" in slip.words for row in rows for slip in row.slips):
        sentences.append("“#1” is Dan’s order number 1.")
    return " ".join(sentences)


def _in_brief(voters: frozenset[str]) -> str:
    """Name the servers of a list. Three or more in a row become "S1 to S3", so that the key fits into one line."""
    numbers = sorted(int(name.removeprefix("S")) for name in voters)
    if len(numbers) > 2 and numbers[-1] - numbers[0] == len(numbers) - 1:
        return f"S{numbers[0]} to S{numbers[-1]}"
    return names(sorted(voters))


def drawings_of(strip: Strip, layout: Layout, parting: int) -> list[str]:
    """Draw each panel as an SVG of its own. The one at the position `parting` gets a blue frame."""
    drawings = (drawing_of(panel, layout, is_parting=at == parting) for at, panel in enumerate(strip.panels))
    return [svg_of(drawing, layout.width, layout.height) for drawing in drawings]


def encode_strip(strip: Strip) -> Json:
    """Return the words of a strip for `view/static/game/strip_panels.js`."""
    panels = [
        {"description": description_of(panel), "headline": headline, "reason": reason}
        for panel, (headline, reason) in zip(strip.panels, strip.captions, strict=True)
    ]
    ending = {"headline": strip.headline, "reason": strip.reason, "breaks_a_promise": strip.breaks_a_promise}
    return {"panels": panels, **ending}


def rule_in_words(rule: CourseRule) -> str:
    """Tell the whole argument of a rule: its text, and both runs of each clause."""
    source = f" ({rule.source})" if rule.source else ""
    lines = [f"{rule.name}. {rule.text}{source}"]
    for clause in rule.clauses:
        strips = strips_of(rule, clause)
        lines += ["", f"Strike out “{clause.words}”. {recipe_for(rule, clause)}"]
        lines += _numbered(strips.struck, first=0)
        lines += [f"{strips.struck.headline} {clause.reason}", "With the whole rule, the same moves go on like this:"]
        lines += _numbered(strips.whole, first=strips.parting)
    return "\n".join(lines)


def _numbered(strip: Strip, first: int) -> list[str]:
    captions = enumerate(strip.captions[first:], start=first + 1)
    return [f"  {number}. {headline} {reason}" for number, (headline, reason) in captions]
