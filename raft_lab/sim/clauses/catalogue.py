"""Find a rule of the course, one of its clauses, or the switch that strikes it out.

A rule is named as its lesson prints it, in any letter case. A clause is named after its rule, as in "Joint consensus:
each list". The names in `RULES` are older, and stay valid; saved runs and `Server.rules_off` go on using them.
"""

import difflib
import functools
import re
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass
from importlib import import_module
from pathlib import Path
from typing import Any, NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.raft.omissions import RAFTS_HANDLERS
from raft_lab.raft.rules import RULES, ClauseSwitch, Rule
from raft_lab.sim.clauses.clause import Clause, UsualHarm
from raft_lab.sim.shop.harms import TWO_TICKETS


@dataclass(frozen=True)
class CourseRule:
    """A rule that a lesson teaches.

    Attributes:
        name: its name.
        lesson: the number of that lesson, with two digits.
        text: the rule in full, as plain text.
        without: what goes wrong without it. The lesson's table for revision says this.
        source: where the paper or the dissertation states it, or ''.
        module: the module of raft_lab that has its `clauses`.
        lives_in: if it is no rule of Raft's servers, the place where it is kept, such as "a pod's elector".
        only_with: what a class of servers must not leave out, or these clauses mean nothing; see `raft/omissions.py`.
        is_extra: whether its lesson only offers it. `without` then refuses a class that has not turned it on.
        other_switches: the switches in `RULES` that turn off further parts of the rule, and have no strip.
    """

    name: str
    lesson: str
    text: str
    without: str
    module: str
    source: str = ""
    lives_in: str = ""
    only_with: str = RAFTS_HANDLERS
    is_extra: bool = False
    other_switches: tuple[str, ...] = ()

    @property
    def clauses(self) -> tuple[Clause, ...]:
        """The clauses that the lesson argues for. The name alone strikes the first, whose harm is that of `without`."""
        clauses: tuple[Clause, ...] = import_module(f"raft_lab.{self.module}").CLAUSES
        return clauses

    @property
    def switchable(self) -> list[Clause]:
        """The clauses that are switches. Every lab asks for these, so this imports neither etcd nor Kubernetes."""
        return [] if self.lives_in else [clause for clause in self.clauses if clause.is_switch]

    @property
    def short_name(self) -> str:
        """Its name, without a synonym that follows it after a comma."""
        return self.name.partition(",")[0]

    def name_of(self, clause: Clause) -> str:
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

    rule: CourseRule
    clause: Clause | None = None


@functools.cache
def course_rules() -> tuple[CourseRule, ...]:
    """Return all rules, in the order of the course."""
    table = tomllib.loads(Path(__file__).with_name("rules.toml").read_text(encoding="utf-8"))
    return tuple(_read_rule(**fields) for fields in table["rules"])


def _read_rule(other_switches: tuple[str, ...] = (), **fields: Any) -> CourseRule:
    return CourseRule(other_switches=tuple(other_switches), **fields)


@functools.lru_cache(maxsize=1024)
def find(name: str) -> Named | None:
    """Return the rule or the clause with this name, or None."""
    wanted = _plain(name)
    for rule in course_rules():  # first, because the older name of a clause can be that of its rule
        if wanted in (_plain(rule.name), _plain(rule.short_name)):
            return Named(rule)
    for rule in course_rules():
        may_have_it = not rule.lives_in or wanted.startswith(_plain(rule.short_name))  # or leave its module unread
        if may_have_it and wanted in _clauses_by_name(rule):
            return Named(rule, _clauses_by_name(rule)[wanted])
    return None


@functools.cache
def _clauses_by_name(rule: CourseRule) -> dict[str, Clause]:
    names: dict[str, Clause] = {}
    for clause in rule.clauses:
        spellings = [rule.name_of(clause)]
        spellings += [f"{rule.name}: {words}" for words in (clause.name, clause.words, *clause.earlier_words)]
        if isinstance(clause.struck, str) and not _OLDER[clause.struck].optional:
            spellings.append(clause.struck)
        names |= dict.fromkeys(map(_plain, spellings), clause)
    return names


@functools.lru_cache(maxsize=1024)
def _plain(name: str) -> str:
    """Return a name without what people type differently: letter case, punctuation, and an article in front."""
    return re.sub(r"^(the|a) ", "", " ".join(re.findall(r"[^\W_]+", name.casefold())))


def quote(name: str, *words: str) -> str:
    """Return a rule's text for feedback, with its name and source. `words` choose the sentences that contain them."""
    (rule,) = (rule for rule in course_rules() if rule.name == name)
    sentences = rule.text.removesuffix(".").split(". ")
    if words:
        sentences = [next(sentence for sentence in sentences if part in sentence) for part in words]
    section = re.search(r"(§|Figure |dissertation )[\d.]+", re.sub("[Dd]issertation,", "dissertation", rule.source))
    source = f", {section[0]}" if section else ""
    return f"{'. '.join(sentences)} (“{rule.short_name}”{source})."


# Switches. The engine, the simulator and the lab reach these functions through `catalogue` in `raft/rules.py`.

_OLDER = {rule.name: rule for rule in RULES}


def switch_named(name: str) -> Rule:
    """Return the switch that a name stands for.

    Raises:
        RaftLabError: there is no such name, or that rule has no switch.
    """
    named = find(name)
    if named is None:
        for older in RULES:
            if _plain(older.name) == _plain(name):
                return older
        raise unknown(name)
    rule, clause = named
    if not rule.lives_in and (chosen := clause or rule.clauses[0]).is_switch:
        return _switch_of(rule, chosen)
    title = rule.name_of(clause) if clause else rule.name
    raise RaftLabError(
        f"{title!r} is no switch of a cluster, because it lives in {rule.lives_in or 'the machines'}. "
        f"course.rule({title!r}) shows what happens without it"
    )


def may_be_struck(name: str, server: object) -> bool:
    """Return whether `without` takes this name of an optional rule, or of one of its clauses, for this class."""
    named = find(name)
    return named is not None and (not named.rule.is_extra or switch_named(name).holds(server))


def needed_by(name: str) -> tuple[str, ...]:
    """Return the optional rules that are turned on when the clause with this name is struck."""
    named = find(name)
    return named.clause.needs if named and named.clause else ()


def struck_in(server: object) -> list[str]:
    """Return the names of the clauses that are struck out in a class. To lack a whole optional rule is not that."""
    return [
        rule.name_of(clause)
        for rule in course_rules()
        for clause in rule.switchable
        if not (switch := _switch_of(rule, clause)).holds(server)
        and (clause.needs or not switch.optional)
        and all(_OLDER[name].holds(server) for name in clause.needs)
    ]


def reminder_of(struck_clause: str) -> str:
    """Return what a search must add if it has found nothing, although a clause is struck out."""
    return f'But a clause is switched off, and course.rule("{struck_clause}") shows who can be harmed by that.'


def unknown(name: str) -> RaftLabError:
    """Return the error for a name that is no rule, with the names that the user may have meant."""
    problem = f"there is no rule {name[:100]!r}"
    named = find(name.partition(":")[0])
    if named:
        clauses = ", ".join(repr(named.rule.name_of(clause)) for clause in named.rule.clauses)
        return RaftLabError(f"{problem}; the clauses of that rule are: {clauses}")
    titles = [*(rule.name for rule in course_rules()), *(switch.title for switch in switches() if not switch.lesson)]
    candidates = {_plain(clause.name): rule.name_of(clause) for rule in course_rules() for clause in rule.switchable}
    candidates |= {_plain(title): title for title in (*(switch.title for switch in switches()), *titles, *_OLDER)}
    if nearest := difflib.get_close_matches(_plain(name[:100]), candidates, n=1, cutoff=0.8):
        return RaftLabError(f"{problem} (did you mean {candidates[nearest[0]]!r}?)")
    return RaftLabError(f"{problem}; the rules are: {', '.join(titles)}")


@functools.cache
def _switch_of(rule: CourseRule, clause: Clause) -> Rule:
    if isinstance(clause.struck, str):
        return _OLDER[clause.struck]
    assert isinstance(clause.struck, type)
    own = {name: value for name, value in vars(clause.struck).items() if not name.startswith("__")}
    return ClauseSwitch(
        name=rule.name_of(clause),
        section=rule.source.removeprefix("The paper, "),
        protects=TWO_TICKETS if clause.harm is UsualHarm.SOLD_TWICE else clause.protects,
        statement=f"{_sentence_with(clause, rule)} This switch is for “{clause.words}”.",
        methods={name: value for name, value in own.items() if name not in ("durable", "volatile")},
        caveat=clause.caveat,
        struck=clause.struck,
        only_with=rule.only_with,
    )


def _sentence_with(clause: Clause, rule: CourseRule) -> str:
    """Return the rule's text up to the end of the sentence that has this clause."""
    end = rule.text.index(".", rule.text.index(clause.words) + len(clause.words))
    return rule.text[: end + 1]


@functools.cache
def switches() -> tuple[Switch, ...]:
    """Return every switch once: first those of the course, in its order, and then the others."""
    found: dict[str, Switch] = {}
    of_the_course = (switch for rule in course_rules() for switch in _switches_of(rule))
    for switch in (*of_the_course, *(Switch(rule, rule.name) for rule in RULES)):
        found.setdefault(switch.rule.name, switch)
    return tuple(found.values())


def _switches_of(rule: CourseRule) -> Iterator[Switch]:
    for clause in rule.switchable:
        switch = _switch_of(rule, clause)
        if not switch.optional:
            yield Switch(switch, rule.name_of(clause), rule.lesson)
        elif clause is rule.clauses[0]:  # it stands for the whole rule. Another optional rule has a name of its own.
            yield Switch(switch, rule.name, rule.lesson)
    for name in rule.other_switches:
        yield Switch(_OLDER[name], name, rule.lesson)


def clause_name(name: str) -> str:
    """Return the whole name of the clause that has this name, perhaps an older one. Return '' for any other name."""
    named = find(name)
    return named.rule.name_of(named.clause) if named and named.clause else ""


def title_of(name: str) -> str:
    """Return the name that we show for a switch, given the name that `rules_off` or `rules_on` has for it."""
    return next((switch.title for switch in switches() if switch.rule.name == name), name)
