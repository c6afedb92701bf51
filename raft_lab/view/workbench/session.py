"""The conversation between a cluster and its workbench. It is that of a lab, with more fields in each message.

Tracing takes longer than running. So the browser gets the code of new and likely steps at once, and asks for the rest.
"""

from collections.abc import Iterable
from functools import cached_property

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.errors import HandlerError
from raft_lab.check.compare.departures import differing_steps
from raft_lab.guard.tracing.trace import Trace
from raft_lab.sim import Step, actions, step_notes
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.why.cause import FAILING, Cause
from raft_lab.sim.why.hop import Hop
from raft_lab.sim.why.in_a_run import failing_step, may_ask_raft, why_failing, why_wrong
from raft_lab.sim.why.steps import trace_of
from raft_lab.view.lab.encoding.frames import compress
from raft_lab.view.lab.session import LabSession
from raft_lab.view.payload import Json
from raft_lab.view.workbench.functions import FunctionTable
from raft_lab.view.workbench.line_search import LineSearch
from raft_lab.view.workbench.questions import Answer, answer_to, place_of
from raft_lab.view.workbench.step_code import encode_code

SHORT_RUN = 120  # a workbench opens with the code of all steps if there are at most this many
WINDOW = 12  # of a longer run, with the code of this many steps around the current one
STEPS_IN_A_FILE = 600  # a web page has the code of at most this many
_COMPARED_AT_ONCE = 120  # steps, with Raft
_NO_FINDING = step_notes.Finding()


class WorkbenchSession(LabSession):
    """A lab that also sends the code of its steps, and answers questions about them."""

    _search: LineSearch | None = None
    _failing: tuple[Step, Trace] | None = None
    _answer: Json | None = None  # for the next message

    def _prepare(self) -> None:
        """Read what a check has noted about the run."""
        cluster = self.cluster
        finding = self._finding
        self._table = FunctionTable(finding.unreached, finding.subject)
        self._sent_functions: set[int] = set()
        self._sent: dict[int, object] = {}  # by a step's number, all that its code depends on
        self._wanted: list[Step] = []
        self._differences: list[Json] = []
        server: object = cluster.world.behaviour
        is_raft = isinstance(server, type) and is_all_ours(server) and not cluster.now.modified
        self._compared = len(cluster.tape) if is_raft else cluster.tape.first  # the first step that may still differ
        self._end = cluster.tape[step_notes.endings.get(cluster.tape.start, cluster.now.id)]
        if finding is not _NO_FINDING:
            while onward := cluster.tape.onward(self._end):
                self._end = onward
        if finding.failing:
            self._note_failure(self._end, finding.failing)

    @cached_property
    def _finding(self) -> step_notes.Finding:
        return step_notes.findings.get(self.cluster.tape.start, _NO_FINDING)

    # --- From the cluster to the browser ---
    def tape(self, ahead: int = 0) -> Json:
        """Return the run for a browser that has nothing yet, with the code of the steps that it shows first."""
        with self.cluster.lock:
            return {**super().tape(ahead), "code": self._opening_code(SHORT_RUN, WINDOW, ahead)}

    def whole_code(self) -> str:
        """Return the code of the run for a web page."""
        return self._opening_code(STEPS_IN_A_FILE, STEPS_IN_A_FILE)

    def _opening_code(self, short_run: int, window: int, ahead: int = 0) -> str:
        """Return the code of a short run, or else of some steps around the one that opens, as one chunk."""
        cluster, finding = self.cluster, self._finding
        steps = cluster.tape.steps
        if len(steps) <= short_run:
            self._compare_with_raft()
        end = cluster.now if finding is _NO_FINDING else self._end
        is_blamed = bool(finding.wrong_step or finding.stall)
        goes_wrong = is_blamed or self._differences or end.violations
        cause = why_wrong(end) if goes_wrong and not finding.failing and cluster.driver is None else None
        wrong_step = cause.step.id if cause and is_blamed else finding.wrong_step
        opens_at = finding.edit.now if finding.edit else wrong_step or finding.opens_at
        if len(steps) > short_run:
            middle = cluster.now.id if opens_at is None else opens_at
            first = max(cluster.tape.first, min(middle - window // 2, len(cluster.tape) - window))
            steps = [cluster.now, *steps[first - cluster.tape.first :][:window]]
        steps = [*steps, *cluster.foresee(min(ahead, window))]
        notes: Json = {"end": self._end.id, "opens_at": opens_at, "wrong_step": wrong_step, "stall": finding.stall}
        if cause:
            notes["why"] = {"asked_at": end.id, "causes": self._encoded_causes(cause)}
        if edit := finding.edit:
            before = encode_code(edit.before, trace_of(edit.before), self._table)
            notes["edit"] = {**edit._asdict(), "before": before}
        sent_before = self._sent_functions
        code = {"notes": notes, **self._news(steps), "functions": self._table.encoded}
        self._sent_functions = sent_before or self._sent_functions  # this chunk may be for another browser or a file
        return compress([code])

    def _more_for_update(self, new_steps: range, likely: list[Step]) -> Json:
        tape = self.cluster.tape
        # The browser may have the code of a likely step that has not happened after all.
        numbers = [number for number in new_steps if number in self._sent or number in new_steps[-2:]]
        steps = [*(tape[number] for number in numbers), self.cluster.now, *likely]
        unsent = [step for step in steps if self._sent.get(step.id) != _inputs_of(step)]
        if len(tape) - self._compared <= _COMPARED_AT_ONCE and self.cluster.driver is None:
            self._compare_with_raft()
        wanted, answer = self._wanted, self._answer
        self._wanted, self._answer = [], None
        return {"code": self._news([*unsent, *wanted]), **({"answer": answer} if answer else {})}

    def _news(self, steps: Iterable[Step]) -> Json:
        """Return the code of some steps with the functions that the browser lacks, and count them as sent."""
        distinct = {step.id: step for step in steps}
        self._sent |= {number: _inputs_of(step) for number, step in distinct.items()}
        news: Json = {"steps": [encode_code(step, trace_of(step), self._table) for step in distinct.values()]}
        if self._failing:
            step, trace = self._failing
            assert step.parent is not None
            news["failing"] = {"after": step.parent.id, "code": encode_code(step, trace, self._table)}
            if cause := why_failing(step, trace, self._finding.slip):
                news["failing"]["causes"] = self._encoded_causes(cause)
        functions = self._table.encoded
        news["functions"] = {str(number): functions[number] for number in functions.keys() - self._sent_functions}
        self._sent_functions = set(functions)
        is_all_compared = self._compared >= len(self.cluster.tape) or self.cluster.driver is not None
        return news | {"differences": self._differences, "is_all_compared": is_all_compared}

    def _compare_with_raft(self) -> None:
        """Look for differences from Raft in some more steps."""
        tape = self.cluster.tape
        first = max(self._compared, tape.first)
        self._compared = min(len(tape), first + _COMPARED_AT_ONCE)
        is_unfinished = ServerTraits(self.cluster.world.behaviour).is_unfinished  # right lines would get the blame
        if len(self._differences) < _COMPARED_AT_ONCE and not is_unfinished and may_ask_raft(self.cluster.now):
            found = differing_steps([tape[number] for number in range(first, self._compared)])
            self._differences = [*self._differences, *({"step": step.id, "words": words} for step, words in found)]

    def _note_failure(self, last: Step, action: actions.Action) -> None:
        self._failing = failing_step(last, action)

    # --- From the browser to the cluster ---
    def _change_cluster(self, request: Json, shown: Step) -> None:
        tape = self.cluster.tape
        match request:
            case {"do": "code", "steps": list(numbers), "functions": list(functions_in_browser)}:
                self._wanted = [tape[number] for number in numbers[:WINDOW] if tape.first <= number < len(tape)]
                self._sent_functions = set(functions_in_browser)
            case {"do": "compare"}:
                self._compare_with_raft()
            case {"do": "why", "ticket": str(ticket), "question": dict(question), "visited": list(visited)}:
                step, trace = self._step_and_trace(question["step"])
                stall = self._end if self._finding.stall else None
                self._answer = {"ticket": ticket, **self._encoded(answer_to(question, step, trace, stall, visited))}
            case {"do": "find", "ticket": str(ticket)}:
                self._answer = {"ticket": ticket, **self._find(request)}
            case _:
                self._run(request, shown)

    def _run(self, request: Json, shown: Step) -> None:
        """Change the cluster as a lab does. If the handler of the next event fails, show its lines."""
        try:
            super()._change_cluster(request, shown)
        except HandlerError:
            if request["do"] in ("step", "run") and (due := self.cluster.next_due()):
                self._note_failure(self.cluster.now, due.action)
            raise

    def _find(self, request: Json) -> Json:
        """Begin the search for a line, or go on with it."""
        if "line" in request:
            function = self._table.shown_function(request["function"])
            last = self.cluster.tape[min(request["last"], len(self.cluster.tape) - 1)]
            is_found_run = self._finding is not _NO_FINDING
            self._search = LineSearch(self.cluster, last, function, request["line"], stays_in_the_run=is_found_run)
        search = self._search
        assert search is not None
        search.go_on()
        if not search.is_over:
            return {"searched": search.searched, "total": search.total}
        if self._failing and not search.found and (hop := search.hop_in(*self._failing)):
            return {**self._encoded(Answer(hop)), "has_run": True}
        remark = f"This run never reaches line {search.number}, and no step comes close to it."
        return {**self._encoded(Answer(search.found or search.obstacle, remark)), "has_run": bool(search.found)}

    def _step_and_trace(self, number: int) -> tuple[Step, Trace]:
        if number == FAILING and self._failing:
            return self._failing
        return self.cluster.tape[number], trace_of(self.cluster.tape[number])

    def _encoded(self, answer: Answer) -> Json:
        if isinstance(answer.hop, Cause):
            return {"causes": self._encoded_causes(answer.hop)}
        return (
            {"hop": self._encoded_hop(answer.hop), "other": answer.other} if answer.hop else {"remark": answer.remark}
        )

    def _encoded_causes(self, first: Cause) -> list[Json]:
        """Encode what each press of the blue button shows. So only the first press needs a kernel, or none does."""
        return [self._encoded_cause(cause) for cause in (first, *first.others)]

    def _encoded_cause(self, cause: Cause) -> Json:
        visits = [line.visit for line in cause.lines]
        calls = [cause.method] if cause.method else [visit.call for visit in visits]
        return {
            "headline": cause.headline,
            "fact": cause.fact,
            "code": encode_code(cause.step, cause.trace, self._table, next(iter(visits), cause.method), visits[1:]),
            "marks": [
                {"function": self._table.number_of(call.function), "line": number}
                for call, number in zip(calls, cause.numbers, strict=False)
            ],
            "is_about_a_method": cause.method is not None,
        }

    def _encoded_hop(self, hop: Hop) -> Json:
        step, trace = self._step_and_trace(hop.step.id)
        visit = hop._visit
        if visit and visit not in trace.visits:  # the step was traced again meanwhile
            visit = trace.visits[visit.index]
        encoded = {"words": hop.words, "place": place_of(hop), "code": encode_code(step, trace, self._table, visit)}
        if hop._skipped and hop.number:
            encoded["skipped"] = {"function": self._table.number_of(hop._skipped[0]), "line": hop._skipped[1]}
        return encoded


def _inputs_of(step: Step) -> object:
    """Return what a step's code depends on. A likely step and the real one are different objects with equal inputs."""
    if step.parent is None or step.action is None:
        return ()
    world = step.parent.world
    return step.action, step.schedule.now_us, world.behaviour, world.servers.get(step.action.actor)
