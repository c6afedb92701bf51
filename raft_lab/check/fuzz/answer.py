"""Write what a reader of `fuzz`'s report sees: the answer in one line, the run that shows it, and what was tried."""

from collections.abc import Iterator
from itertools import groupby
from typing import TYPE_CHECKING

from raft_lab.base.words import counted, inflected, names, with_full_stop
from raft_lab.check.counterexample import Counterexample
from raft_lab.check.fuzz.severity import Severity
from raft_lab.check.fuzz.variants import has_an_extension
from raft_lab.check.harm import HARMS
from raft_lab.check.own_commands import HOW_TO_REACH_A_HANDLER
from raft_lab.check.witnesses import REWRITES
from raft_lab.sim.switches.names import reminder_of
from raft_lab.sim.tape import ViolationKind

if TYPE_CHECKING:
    from raft_lab.check.fuzz.report import Finding, FuzzReport

NOT_SAFE, GETS_STUCK, SLOWER, NO_HARM, UNDECIDED = "Not safe", "Gets stuck", "Slower", "No harm found", "Undecided"
NOT_SAFE_WITH_A_RULE = "Not safe with an optional rule"

_STANDSTILLS: dict[ViolationKind | None, str] = {
    ViolationKind.NO_LEADER: "enough servers are running, but they elect no leader",
    ViolationKind.NO_COMMIT: "enough servers are running, but they commit nothing new",
    ViolationKind.NOT_APPENDED: "the leader does not take a command",
    ViolationKind.MEMBERS_BEHIND: "a running server never catches up",
    ViolationKind.STAYS_JOINT: "a change of members never ends",
    None: "a client never gets its answer",
}
_NEEDS_CHECK_QUORUM = "Leader stickiness: check-quorum"  # a clause that users lack without having struck it
_NEEDS_A_RULE = (
    "fuzz also tries your code with optional rules that it has not turned on, because an override can leave out what "
    "Raft's own method does for them. No run did harm without them, but that does not show that the class is safe."
)
_NO_OP_TAKEN_AWAY = (
    "A new leader first appends a no-op, which can hide mistakes. "
    "Figure 2 of the Raft paper is safe without that entry, so fuzz also tries your code without it. "
    "This run does not show whether your code is safe with the no-op."
)


def verdict_of(report: "FuzzReport") -> str:
    """Return the words with which the report begins."""
    worst = report._worst
    severity = None if worst is None else worst._severity
    if severity is Severity.HARM:
        return NOT_SAFE_WITH_A_RULE if _all_harm_needs_a_rule(report) else NOT_SAFE
    if severity is Severity.STANDSTILL and not report._rewrites_entries:
        return GETS_STUCK
    if _why_undecided(report):
        return UNDECIDED
    return NO_HARM if report._delay is None else SLOWER


def _all_harm_needs_a_rule(report: "FuzzReport") -> bool:
    """Only a search for harm tries each run without its optional rules. Other runs may just happen to have some."""
    harmful = [finding for finding in report.findings if finding._severity is Severity.HARM]
    return report._may_need_a_rule and all(has_an_extension(finding._added_rules) for finding in harmful)


def is_all_clear(report: "FuzzReport") -> bool:
    """Return whether the search has ended without anything worse than a delay."""
    return verdict_of(report) in (NO_HARM, SLOWER)


def shows_its_run(report: "FuzzReport") -> bool:
    """Return whether the answer tells the report's counterexample."""
    verdict = verdict_of(report)
    return verdict in (NOT_SAFE, NOT_SAFE_WITH_A_RULE, GETS_STUCK) or (
        verdict == UNDECIDED and _has_telling_run(report)
    )


def answer_in_words(report: "FuzzReport") -> str:
    """Return the answer, then the run that shows it if there is one, and then what was tried."""
    verdict, worst = verdict_of(report), report._worst
    if report.failure:
        return f"{UNDECIDED}: {with_full_stop(report.failure)}"
    if is_all_clear(report):
        return "\n".join([*_all_clear(report), *report._slips, _tried(report, verdict)])
    if not shows_its_run(report):
        lines = [f"{UNDECIDED}: {with_full_stop(_why_undecided(report))}", report.lead]
        if report._untested and not report.interrupted:
            lines.append(f"{HOW_TO_REACH_A_HANDLER} If you have done that, try more seeds.")
        lines += [*report._slips, _tried(report, verdict)]
        return "\n".join(filter(None, lines))
    assert worst is not None
    what = _why_undecided(report) if verdict == UNDECIDED else _what_happens(worst)
    caveats = [_NO_OP_TAKEN_AWAY] if worst._lacks_no_op else []
    if verdict == UNDECIDED and worst._severity is Severity.STANDSTILL:
        what += f".\nThe class also gets stuck: {_what_happens(worst)}"
    if verdict == NOT_SAFE_WITH_A_RULE:
        caveats += _without_the_rule(report)
    lines = [f"{verdict}: {what}{_conditions(worst, verdict)}.", *caveats, *report._slips, ""]
    lines += _run_in_lines(worst.counterexample) if worst.counterexample else [str(worst)]
    if verdict == GETS_STUCK and _NEEDS_CHECK_QUORUM in report._struck_clauses:
        lines.append("The class has “leader stickiness” without “check-quorum”. That alone can make it get stuck.")
    if verdict == GETS_STUCK and report.lead:  # otherwise, "Gets stuck" would read as "safe, but stuck"
        lines += ["", "The class also takes a shortcut, so it may be unsafe, too.", report.lead]
    return "\n".join([*lines, "", _tried(report, verdict)])


def _has_telling_run(report: "FuzzReport") -> bool:
    """Return whether a run went wrong in a way that matters. A harmless habit is no news after a search for harm."""
    worst = report._worst
    return worst is not None and not (worst._severity is Severity.HABIT and worst.follows_lead)


def _why_undecided(report: "FuzzReport") -> str:
    """Return why neither harm nor an all-clear can be stated, or ''."""
    worst = report._worst
    if report.failure:
        return report.failure
    if worst is not None and worst._severity is Severity.FAILURE:
        return "the code fails before anyone can tell"
    if report._rewrites_entries:
        return f"no run has shown harm to a client; {REWRITES}"
    if worst is not None and not worst.follows_lead:
        return "a run breaks one of Raft's inner rules, and stops there without searching for harm"
    if worst is not None and worst._severity is Severity.DOUBT:
        return "no run did harm, but one breaks an inner rule on which safety rests"
    if report.interrupted:
        return "the search was interrupted"
    if report._untested:
        return f"the runs did not test {names(report._untested)}, because no such message arrived"
    return report._gap


def _what_happens(finding: "Finding") -> str:
    violation = (finding.counterexample or finding).violation
    if finding._severity is Severity.STANDSTILL:
        return _STANDSTILLS[violation.kind]
    return HARMS.get(violation.invariant, f"your invariant “{violation.invariant}” is broken")


def _without_the_rule(report: "FuzzReport") -> list[str]:
    """Say what is known about the class as it is, if all harm has needed an optional rule."""
    lines = [_NEEDS_A_RULE]
    others = [finding for finding in report.findings if finding._severity not in (Severity.HARM, Severity.HABIT)]
    if other := min(others, key=lambda finding: finding._severity or 0, default=None):
        lines.append(f"Something else goes wrong, too{_conditions(other)}. {other.violation}")
    return lines


def _conditions(finding: "Finding", verdict: str = "") -> str:
    """Return the end of a sentence about what the run has changed in the class, or ''."""
    conditions = []
    if rules := [f"“{rule}”" for rule in finding._added_rules]:
        kind = "" if verdict == NOT_SAFE_WITH_A_RULE else f"the optional {inflected(len(rules), 'rule')} "
        conditions.append(f"with {kind}{names(rules)}")
    if finding._lacks_no_op:
        conditions.append("without the no-op")
    return f", in a run {', and '.join(conditions)}" if conditions else ""


def _run_in_lines(run: Counterexample) -> list[str]:
    """Return the run's steps, which end with what it breaks."""
    opening = run._beginning() or [f"A new cluster has {counted(len(run.start.servers), 'server')}."]
    ending = run.ending.splitlines() or [str(run.violation)]
    return [*opening, *_without_repeats(run.sentences()), *ending]


def _without_repeats(lines: list[str]) -> Iterator[str]:
    """Yield the numbered lines of a run, but several equal steps in a row as one line."""
    steps = [line.lstrip().split(". ", 1) for line in lines]
    for sentence, equal in groupby(steps, key=lambda step: step[1]):
        first, *others = (number for number, _ in equal)
        yield f"  {first} to {others[-1]}. {sentence}" if others else f"  {first}. {sentence}"


def _all_clear(report: "FuzzReport") -> list[str]:
    """Return the answer if nothing worse than a delay was found, and name the inner rules that broke without harm."""
    lines = [f"{NO_HARM}, but the class may not do what you meant." if report._slips else f"{NO_HARM}."]
    if delay := report._delay:
        times = f"{delay.ms:,.0f} ms instead of {delay.usual_ms:,.0f} ms, on average over {delay.tries} runs"
        lines = [
            f"{SLOWER}, but no harm found.",
            f"{delay.trouble} Then a command reaches all running servers in {times}.",
        ]
    if broken := list(dict.fromkeys(f"“{finding.violation.invariant}”" for finding in report.findings)):
        rules = f"{inflected(len(broken), 'rule')} {names(broken)}"
        lines.append(f"The change breaks Raft's inner {rules}, so the paper's proof may not cover it.")
    return [*lines, *map(reminder_of, report._struck_clauses)]


def _tried(report: "FuzzReport", verdict: str) -> str:
    """Say in one sentence what was tried, and for anything but harm, what that does not show."""
    parts = []
    if report.search is not None:
        parts.append(counted(report.search.beginnings, "directed run"))
    if report.runs or not parts:
        parts.append(counted(report.runs, "random run"))
    tried = f"Tried {names(parts)}{report._scope}"
    if report._borrowed:
        tried = f"The class borrows our {names(report._borrowed)}.\n{tried}"
    if report.interrupted:
        return f"{tried}, before the interruption."
    if verdict == GETS_STUCK:
        return f"{tried}; none of them was unsafe."
    return f"{tried}; that is no proof." if is_all_clear(report) else f"{tried}."
