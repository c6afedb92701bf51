"""The widget of a rule: the reader strikes out a clause, and sees who is harmed.

It brings all its strips along, so it needs a kernel only for "Open in the lab". That lab has no widget of its own:
its messages travel inside this widget's, under the key "lab". `static/strip/inner_lab.js` is the other end.
"""

from os import PathLike
from pathlib import Path

from raft_lab.base.file_kinds import OWN_PICTURE
from raft_lab.base.files import write_own
from raft_lab.course.clauses.catalogue import CourseRule, Named
from raft_lab.course.clauses.clause import Clause
from raft_lab.course.clauses.twins import at_first_moment, play
from raft_lab.course.pictures.strips.figure import figure
from raft_lab.course.pictures.strips.recipe import has_shop, recipe_for
from raft_lab.course.pictures.strips.strip import Strips, drawings_of, encode_strip, rule_in_words, strips_of
from raft_lab.view.assets import Script
from raft_lab.view.lab.encoding.frames import compress
from raft_lab.view.lab.session import LabSession
from raft_lab.view.payload import Json
from raft_lab.view.request_numbers import RequestNumbers
from raft_lab.view.widget import Picture


class RuleWithStrip(Picture):
    """A rule whose clauses the reader can strike out. `course.rule` makes one. Printing it tells the whole argument."""

    def __init__(self, first: Named, *more: Named) -> None:
        self._rule, self._clause = first
        self._rules = [rule for rule, _ in (first, *more)]
        self._numbers = RequestNumbers()
        self._lab: LabSession | None = None
        data = _encode_rule(*first) | {"more_rules": [_encode_rule(*named) for named in more]}
        super().__init__("course/pictures/static/strip/strip.js", data, "\n\n".join(map(rule_in_words, self._rules)))
        self.on_msg(self._receive)

    def save_svg(self, path: str | PathLike[str], *, struck: bool = True) -> Path:
        """Write the rule and the strip with which it opens as an SVG figure, for slides. Return the file's path.

        If the card opens as the rule alone, the figure has the strip of the rule's main clause.

        Args:
            path: the file to write. It may replace only a picture that raft_lab has saved.
            struck: False draws the same moves with the clause put back.

        Raises:
            TraceError: if the figure cannot be written.

        Example:
            >>> from raft_lab import course
            >>> course.rule("Joint consensus: each list").save_svg("each-list.svg").name
            'each-list.svg'
        """
        svg = figure(self._rule, self._clause or self._rule.clauses[0], is_struck=struck)
        return write_own(path, svg + "\n", OWN_PICTURE)

    def _draw(self) -> dict[str, str]:
        return {"text/plain": self.text, "image/svg+xml": figure(self._rule, self._clause)}

    def _receive(self, _widget: object, request: object, _buffers: object) -> None:
        match request:
            case {"lab": for_the_lab}:
                if self._lab is not None:
                    self._lab.receive(for_the_lab)
            case {"do": "open", "clause": int(number), "is_struck": bool(is_struck), **more}:
                self._numbers.read(request)
                rule = next((each for place, each in enumerate(self._rules) if place == more.get("rule", 0)), None)
                if rule and 0 <= number < len(rule.clauses):
                    opened = self._open_lab(rule, rule.clauses[number], is_struck)
                    script = str(Script("lab/lab.js")) if more.get("needs_script") else ""
                    self.send(self._numbers.stamped({"opened": opened, "script": script}))

    def _open_lab(self, rule: CourseRule, clause: Clause, is_struck: bool) -> Json:
        """Play a run again for a lab of its own, which opens at the first moment. Return that lab's state."""
        self._lab = LabSession(
            at_first_moment(play(rule, clause, is_struck=is_struck)),
            send=lambda message: self.send({"lab": message}),
            publish=lambda _name, _value: None,  # it has neither a question nor a goal
            show=["logs", "commands", "network", "members", "timeline"],
        )
        return {"tape": self._lab.tape(), "options": self._lab.options}


def _encode_rule(rule: CourseRule, clause: Clause | None) -> Json:
    return {
        "name": rule.name,
        "source": rule.source,
        "pieces": _pieces_of(rule),
        "clauses": [_encode_clause(rule, each) for each in rule.clauses],
        "drawings": compress([_drawings_of(strips_of(rule, each)) for each in rule.clauses]),
        "opens_with": None if clause is None else rule.clauses.index(clause),
    }


def _pieces_of(rule: CourseRule) -> list[Json]:
    """Cut the rule's text into plain pieces, and pieces that have the number of their clause."""
    pieces: list[Json] = []
    rest = rule.text
    for number, clause in sorted(enumerate(rule.clauses), key=lambda each: rule.text.index(each[1].words)):
        before, _, rest = rest.partition(clause.words)
        pieces += [{"words": before}, {"words": clause.words, "clause": number}]
    return [*pieces, {"words": rest}]


def _drawings_of(strips: Strips) -> Json:
    """Draw the panels of both runs. They have much in common, and a saved notebook keeps them, so they get packed."""
    runs = {"whole": strips.whole, "struck": strips.struck}
    return {name: drawings_of(strip, strips.layout, strips.parting) for name, strip in runs.items()}


def _encode_clause(rule: CourseRule, clause: Clause) -> Json:
    strips = strips_of(rule, clause)
    return {
        "words": clause.words,
        "switch": rule.name_of(clause),
        "recipe": {field: text for field, text in recipe_for(rule, clause)._asdict().items() if text},
        "is_switch": clause.is_switch,
        "has_lab": has_shop(clause),
        "key": strips.key,
        "parting": strips.parting,
        "panel_width": strips.layout.width,
        "whole": encode_strip(strips.whole),
        "struck": encode_strip(strips.struck),
    }
