"""Show the card, with the rules that the student's ticks have earned."""

from collections.abc import Collection
from itertools import groupby

from raft_lab.course.card.contents import CardContents, CardRule, Promise, contents
from raft_lab.course.progress import answers, outline
from raft_lab.course.progress.outline import Item
from raft_lab.course.progress.saving import Achievement
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture


def rule_card() -> Picture:
    """Return Raft on one card: what may go wrong, 14 rules, and the five safety properties that rest on them.

    A rule appears as a question until you have passed its task in lessons 01 to 03, or press "Show all rules". Choose a
    rule to read its exact words. "Print" puts the card on one page. After you pass a task, run the cell again.

    Example:
        >>> from raft_lab.course import rule_card
        >>> print(rule_card().text.splitlines()[0])
        Raft on one card
    """
    card = contents()
    found = {rule.number for rule in card.rules if isinstance(answers.achieved(_task_of(rule)), Achievement)}
    data = {
        "mayGoWrong": card.may_go_wrong,
        "mayNot": card.may_not,
        "rules": [_rule_data(rule, rule.number in found) for rule in card.rules],
        "promises": [_promise_data(promise) for promise in card.promises],
        "consistency": card.consistency,
        "progress": card.progress,
    }
    return Picture("course/card/static/rule_card.js", data, _as_text(card, found))


def _task_of(rule: CardRule) -> Item:
    lesson = outline.stop_of(rule.lesson)
    return next(item for item in lesson.items if item.name == rule.tick)


def _rule_data(rule: CardRule, is_found: bool) -> Json:
    return {
        "number": rule.number,
        "role": rule.role,
        "name": rule.name,
        "short": rule.short,
        "exact": rule.exact,
        "question": rule.question,
        "section": rule.section,
        "lesson": rule.lesson,
        "task": _task_of(rule).title,
        "isFound": is_found,
    }


def _promise_data(promise: Promise) -> Json:
    return {
        "name": promise.name,
        "short": promise.short,
        "exact": promise.exact,
        "why": promise.why,
        "section": promise.section,
        "rules": list(promise.rules),
        "buildsOn": promise.builds_on,
    }


def _as_text(card: CardContents, found: Collection[int]) -> str:
    lines = [
        "Raft on one card",
        f"You have found {len(found)} of {len(card.rules)} rules. The file figure-2.md has them all.",
        "",
        f"What may go wrong: {card.may_go_wrong}",
        f"What may not: {card.may_not}",
    ]
    for role, rules in groupby(card.rules, key=lambda rule: rule.role):
        lines += ["", role]
        for rule in rules:
            words = rule.short if rule.number in found else f"{rule.question} (Lesson {rule.lesson})"
            lines.append(f"{rule.number:>4}. {words}")
    lines += ["", "What the rules promise"]
    lines += [f"  {promise.name} (from {promise.rests_on}). {promise.short}" for promise in card.promises]
    return "\n".join([*lines, "", card.consistency, card.progress])
