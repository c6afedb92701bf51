"""Find a rule of the course, one of its clauses, or the switch that strikes it out.

A rule is named as its lesson prints it, in any letter case. A clause is named after its rule, as in "Joint consensus:
each list". The engine's names in `RULES` are valid, too. Saved runs and `Server.rules_off` use those.
"""

import difflib
import functools
import re
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.raft.omissions import RAFTS_HANDLERS, why_left_out
from raft_lab.raft.rules import RULES, Rule
from raft_lab.raft.server import Server
from raft_lab.sim.switches import lesson_01, lesson_02, lesson_03, lesson_04, lesson_05
from raft_lab.sim.switches.clause_text import ClauseText

_CLAUSES = lesson_01.CLAUSES | lesson_02.CLAUSES | lesson_03.CLAUSES | lesson_04.CLAUSES | lesson_05.CLAUSES
_OF_THE_ENGINE = {rule.name: rule for rule in RULES}


class ClauseSwitch(Rule):
    """The switch that strikes out one clause of a rule of the course.

    Attributes:
        struck: a class that comes before the servers' own. It has the `methods`, so these can call `super()`.
        only_with: what the servers must not leave out, or the clause means nothing for them.
    """

    struck: type[Server] = Server
    only_with: str = ""

    def why_not_for(self, server: object) -> str:
        return why_left_out(server, self.only_with) or super().why_not_for(server)

    def __hash__(self) -> int:
        return hash(self.name)


@dataclass(frozen=True)
class RuleText:
    """A rule that a lesson teaches.

    Attributes:
        name: its name.
        lesson: the number of that lesson, with two digits.
        text: the rule in full, as plain text.
        without: what goes wrong without it. The lesson's table for revision says this.
        source: where the paper or the dissertation states it, or ''.
        runs: the name of the module with the runs of its clauses, among those of its lesson.
        lives_in: if it is no rule of Raft's servers, the place where it is kept, such as "a pod's elector".
        only_with: what a class of servers must not leave out, or these clauses mean nothing; see `raft/omissions.py`.
        is_extra: whether its lesson only offers it. `without` then refuses a class that has not turned it on.
        other_switches: the switches in `RULES` that turn off further parts of the rule, and have no strip.
    """

    name: str
    lesson: str
    text: str
    without: str
    runs: str
    source: str = ""
    lives_in: str = ""
    only_with: str = RAFTS_HANDLERS
    is_extra: bool = False
    other_switches: tuple[str, ...] = ()

    @property
    def clauses(self) -> tuple[ClauseText, ...]:
        """Its clauses, unless it `lives_in` another place. The rule's name alone strikes the first."""
        return _CLAUSES.get(self.name, ())

    @property
    def switchable(self) -> list[ClauseText]:
        """The clauses that are switches."""
        return [clause for clause in self.clauses if clause.is_switch]

    @property
    def short_name(self) -> str:
        """Its name, without a synonym that follows it after a comma."""
        return self.name.partition(",")[0]

    def name_of(self, clause: ClauseText) -> str:
        """Return the whole name of one of its clauses."""
        return f"{self.short_name}: {clause.name}"


class Switch(NamedTuple):
    """A switch, as the lab offers it.

    Attributes:
        rule: what it switches.
        title: its name in the course, or else its name in `RULES`.
        lesson: the lesson that teaches it, or ''.
    """

    rule: Rule
    title: str
    lesson: str = ""


class Named(NamedTuple):
    """What a name stands for: a rule, and perhaps one of its clauses."""

    rule: RuleText
    clause: ClauseText | None = None


@functools.cache
def rule_texts() -> tuple[RuleText, ...]:
    """Return all rules, in the order of the course."""
    table = tomllib.loads(Path(__file__).with_name("rules.toml").read_text(encoding="utf-8"))
    return tuple(_read_rule(**fields) for fields in table["rules"])


def _read_rule(other_switches: tuple[str, ...] = (), **fields: Any) -> RuleText:
    return RuleText(other_switches=tuple(other_switches), **fields)


@functools.lru_cache(maxsize=1024)
def find(name: str) -> Named | None:
    """Return the rule with this name, or the clause of Raft's rules with this name, or None."""
    for rule in rule_texts():  # first, because the engine's name for a clause can be that of its rule
        if _plain(name) in (_plain(rule.name), _plain(rule.short_name)):
            return Named(rule)
    for rule in rule_texts():
        for clause in rule.clauses:
            if is_name_of(name, rule, clause):
                return Named(rule, clause)
    return None


def is_name_of(name: str, rule: RuleText, clause: ClauseText) -> bool:
    """Return whether a user may call a clause like this: by its name, by its words, or as the engine does."""
    spellings = [rule.name_of(clause)]
    spellings += [f"{rule.name}: {words}" for words in (clause.name, clause.words)]
    if isinstance(clause.struck, str) and not _OF_THE_ENGINE[clause.struck].optional:
        spellings.append(clause.struck)
    return _plain(name) in map(_plain, spellings)


@functools.lru_cache(maxsize=1024)
def _plain(name: str) -> str:
    """Return a name without what people type differently: letter case, punctuation, and an article in front."""
    return re.sub(r"^(the|a) ", "", " ".join(re.findall(r"[^\W_]+", name.casefold())))


def quote(name: str, *words: str) -> str:
    """Return a rule's text for feedback, with its name and source. `words` choose the sentences that contain them."""
    (rule,) = (rule for rule in rule_texts() if rule.name == name)
    sentences = rule.text.removesuffix(".").split(". ")
    if words:
        sentences = [next(sentence for sentence in sentences if part in sentence) for part in words]
    section = re.search(r"(§|Figure |dissertation )[\d.]+", re.sub("[Dd]issertation,", "dissertation", rule.source))
    source = f", {section[0]}" if section else ""
    return f"{'. '.join(sentences)} (“{rule.short_name}”{source})."


def switch_named(name: str) -> Rule:
    """Return the switch that a name stands for.

    Args:
        name: the name of one of `RULES`, such as "pre-vote", or of a rule or a clause of the course, such as "Joint
            consensus: each list". The letter case does not matter.

    Raises:
        RaftLabError: there is no such name, or that rule has no switch.
    """
    if not isinstance(name, str):
        raise RaftLabError(f"give each rule by its name, such as 'pre-vote', not as {name!r:.100}")
    if name in _OF_THE_ENGINE:
        return _OF_THE_ENGINE[name]
    if named := find(name):
        rule, clause = named
        if not rule.lives_in and (chosen := clause or rule.clauses[0]).is_switch:
            return _switch_of(rule, chosen)
        raise _no_switch(rule.name_of(clause) if clause else rule.name, rule)
    for switch in RULES:
        if _plain(switch.name) == _plain(name):
            return switch
    named = find(name.partition(":")[0])
    if named and named.rule.lives_in:
        raise _no_switch(named.rule.name, named.rule)
    raise unknown(name, named.rule if named else None)


def _no_switch(title: str, rule: RuleText) -> RaftLabError:
    return RaftLabError(
        f"{title!r} is no switch of a cluster, because it lives in {rule.lives_in or 'the machines'}. "
        f"course.rule({title!r}) shows what happens without it"
    )


def may_be_struck(name: str, server: object) -> bool:
    """Return whether `without` takes this name of an optional rule, or of one of its clauses, for this class."""
    named = find(name)
    return named is not None and (not named.rule.is_extra or switch_named(name).holds(server))


def needed_by(name: str) -> tuple[str, ...]:
    """Return the optional rules that are turned on when the clause with this name is struck."""
    named = None if name in _OF_THE_ENGINE else find(name)
    return named.clause.needs if named and named.clause else ()


def struck_in(server: object) -> list[str]:
    """Return the names of the clauses that are struck out in a class. To lack a whole optional rule is not that."""
    return [
        rule.name_of(clause)
        for rule in rule_texts()
        for clause in rule.switchable
        if not (switch := _switch_of(rule, clause)).holds(server)
        and (clause.needs or not switch.optional)
        and all(_OF_THE_ENGINE[name].holds(server) for name in clause.needs)
    ]


def reminder_of(struck_clause: str) -> str:
    """Return what a search must add if it has found nothing, although a clause is struck out."""
    return f'But a clause is switched off, and course.rule("{struck_clause}") shows who can be harmed by that.'


def unknown(name: str, its_rule: RuleText | None) -> RaftLabError:
    """Return the error for an unknown name, with those that may be meant. `its_rule` is what precedes its colon."""
    problem = f"there is no rule {name[:100]!r}"
    if its_rule:
        clauses = ", ".join(repr(its_rule.name_of(clause)) for clause in its_rule.clauses)
        return RaftLabError(f"{problem}; the clauses of that rule are: {clauses}")
    titles = [*(rule.name for rule in rule_texts()), *(switch.title for switch in switches() if not switch.lesson)]
    candidates = {_plain(clause.name): rule.name_of(clause) for rule in rule_texts() for clause in rule.switchable}
    candidates |= {
        _plain(title): title for title in (*(switch.title for switch in switches()), *titles, *_OF_THE_ENGINE)
    }
    if nearest := difflib.get_close_matches(_plain(name[:100]), candidates, n=1, cutoff=0.8):
        return RaftLabError(f"{problem} (did you mean {candidates[nearest[0]]!r}?)")
    return RaftLabError(f"{problem}; the rules are: {', '.join(titles)}")


@functools.cache
def _switch_of(rule: RuleText, clause: ClauseText) -> Rule:
    if isinstance(clause.struck, str):
        return _OF_THE_ENGINE[clause.struck]
    assert isinstance(clause.struck, type)
    own = {name: value for name, value in vars(clause.struck).items() if not name.startswith("__")}
    return ClauseSwitch(
        name=rule.name_of(clause),
        section=rule.source.removeprefix("The paper, "),
        protects=clause.protects,
        statement=f"{_sentence_with(clause, rule)} This switch is for “{clause.words}”.",
        methods={name: value for name, value in own.items() if name not in ("durable", "volatile")},
        caveat=clause.caveat,
        struck=clause.struck,
        only_with=rule.only_with,
    )


def _sentence_with(clause: ClauseText, rule: RuleText) -> str:
    """Return the rule's text up to the end of the sentence that has this clause."""
    end = rule.text.index(".", rule.text.index(clause.words) + len(clause.words))
    return rule.text[: end + 1]


@functools.cache
def switches() -> tuple[Switch, ...]:
    """Return every switch once: first those of the course, in its order, and then the others."""
    found: dict[str, Switch] = {}
    of_the_course = (switch for rule in rule_texts() for switch in _switches_of(rule))
    for switch in (*of_the_course, *(Switch(rule, rule.name) for rule in RULES)):
        found.setdefault(switch.rule.name, switch)
    return tuple(found.values())


def _switches_of(rule: RuleText) -> Iterator[Switch]:
    for clause in rule.switchable:
        switch = _switch_of(rule, clause)
        if not switch.optional:
            yield Switch(switch, rule.name_of(clause), rule.lesson)
        elif clause is rule.clauses[0]:  # it stands for the whole rule. Another optional rule has a name of its own.
            yield Switch(switch, rule.name, rule.lesson)
    for name in rule.other_switches:
        yield Switch(_OF_THE_ENGINE[name], name, rule.lesson)


def clause_name(name: str) -> str:
    """Return the whole name of the clause that has this name, perhaps an older one. Return '' for any other name."""
    named = find(name)
    return named.rule.name_of(named.clause) if named and named.clause else ""


def title_of(name: str) -> str:
    """Return the name that we show for a switch, given the name that `rules_off` or `rules_on` has for it."""
    return next((switch.title for switch in switches() if switch.rule.name == name), name)
