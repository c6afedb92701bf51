"""Play a clause's script twice: on servers with the whole rule, and on servers that lack only this clause."""

from typing import NamedTuple

from raft_lab.course.clauses.catalogue import CourseRule
from raft_lab.course.clauses.clause import Clause, OwnHarm, UsualHarm
from raft_lab.course.clauses.script import SEAT, ClauseScript
from raft_lab.sim import Cluster, step_notes
from raft_lab.sim.shop.server import Shop
from raft_lab.sim.switches.clause_text import Line, Part
from raft_lab.sim.switches.switching import with_rules, without

PATIENCE_S = 2
"""How long a strip lets Ben wait at a closed shop. The tests let him wait for 10 s."""


class Twins(NamedTuple):
    """The two runs of a clause."""

    whole: ClauseScript
    struck: ClauseScript


def play(rule: CourseRule, clause: Clause, *, is_struck: bool, patience_s: int = PATIENCE_S) -> ClauseScript:
    """Play one of a clause's two runs to its end."""
    server = with_rules(Shop, *clause.setting)
    if is_struck and clause.is_switch:
        server = without(server, rule.name_of(clause))
    script = clause.director(clause.start(server), is_struck, patience_s)
    if isinstance(clause.struck, Line | Part):
        script.variant = clause.struck.struck if is_struck else clause.struck.whole
    clause.script(script)
    return script


def play_both(rule: CourseRule, clause: Clause, patience_s: int = PATIENCE_S) -> Twins:
    """Play both runs of a clause."""
    return Twins(*(play(rule, clause, is_struck=is_struck, patience_s=patience_s) for is_struck in (False, True)))


def at_first_moment(script: ClauseScript) -> Cluster:
    """Take a finished script's cluster back to its first moment. A lab then leads through the other moments."""
    cluster = script.cluster
    step_notes.stories[cluster.tape.start] = tuple(moment.step.id for moment in script.moments)
    cluster.goto(script.moments[0].step)
    return cluster


def outcome_in_words(clause: Clause, twins: Twins) -> str:
    """Say in one sentence how the run with the whole rule ends."""
    if isinstance(clause.harm, OwnHarm):
        return f"With the whole rule, {clause.harm.whole.format(twins.whole.measured)}."
    if clause.harm is UsualHarm.SOLD_TWICE:
        return f"With the whole rule, seat {SEAT} is sold only once."
    if clause.harm is UsualHarm.OLD_ANSWER:
        return f"With the whole rule, Cleo hears that seat {SEAT} is sold."
    return f"With the whole rule, Ben has his ticket after {twins.whole.waited_ms('Ben')} ms."


def harm_in_words(clause: Clause, twins: Twins) -> str:
    """Say in one sentence who is harmed without a clause. A cost is measured in the two runs."""
    return f"{clause.condition}, {harm_alone(clause, twins)}."


def harm_alone(clause: Clause, twins: Twins) -> str:
    """Return the end of that sentence, such as "the shop stays closed"."""
    match clause.harm:
        case OwnHarm(struck=harm):
            return harm.format(twins.struck.measured)
        case UsualHarm.SOLD_TWICE:
            return f"seat {SEAT} is sold twice"
        case UsualHarm.CLOSED:
            return "the shop stays closed"
        case UsualHarm.NO_ANSWER:
            return "Ben never gets an answer"
        case UsualHarm.OLD_ANSWER:
            return "Cleo hears that a sold seat is free"
        case UsualHarm.LONG_WAIT:
            without_it, with_it = twins.struck.waited_ms("Ben"), twins.whole.waited_ms("Ben")
            return f"Ben waits {without_it} ms instead of {with_it}"
