"""The workbench of a `ProgramRun`. It has every line and every answer from the start, so it needs no kernel."""

from dataclasses import asdict

from raft_lab.course.pictures.lanes.scene import encoded_parts
from raft_lab.course.pictures.programs.run import Lanes, ProgramRun, ProgramStep
from raft_lab.course.pictures.programs.setters import setter_of, variable_in
from raft_lab.guard.tracing.evidence import values_of
from raft_lab.guard.tracing.trace import Visit
from raft_lab.sim.why.cause import Cause
from raft_lab.view.lab.encoding.frames import compress
from raft_lab.view.payload import Json, cut
from raft_lab.view.widget import Picture
from raft_lab.view.workbench.functions import FunctionTable
from raft_lab.view.workbench.step_code import encode_visit, span_of


def workbench_of(run: ProgramRun) -> Picture:
    """Return the widget of a run. Its attribute `run` is that run."""
    table = _LineTable(run)
    steps = [table.encoded_step(step) for step in run.steps]
    causes = [table.encoded_cause(cause) for cause in (run.cause, *run.cause.others)] if run.cause else []
    content: Json = {"steps": steps, "causes": causes, "lines": table.encoded(), "functions": table.functions.encoded}
    if isinstance(picture := run.picture, Lanes):
        lanes = [asdict(lane) for lane in picture.lanes]
        parts = encoded_parts(picture.parts)
        content["picture"] = {"lanes": lanes, "axis": asdict(picture.axis), "parts": parts, "span": picture.span}
    else:
        content["lists"] = list(picture.items())
    data = {"title": run.title, "start": run.start, "content": compress([content])}
    text = "\n".join([run.title, *(step.caption for step in run.steps)])
    return Picture("course/pictures/static/programs/programs.js", data, text, run=run)


class _LineTable:
    """Numbers the lines of a run. A line that waits at a `yield` gets another number once it has ended."""

    def __init__(self, run: ProgramRun) -> None:
        self.functions = FunctionTable()
        self._steps = run.steps
        self._numbers: dict[tuple[Visit, int | None], int] = {}
        self._ends_in: dict[Visit, int] = {}
        for index, step in enumerate(run.steps):
            for visit in step.turn.visits:
                if visit not in step.turn.waiting:
                    self._ends_in.setdefault(visit, index)

    def encoded_step(self, step: ProgramStep) -> Json:
        turn = step.turn
        visits = dict.fromkeys([*reversed(turn.waiting[1:]), *turn.visits])
        encoded = {"lane": step.lane, "at": step.at, "caption": step.caption, "request": turn.request}
        return encoded | {
            "lines": [self._number_in(step, visit) for visit in visits],
            "waits_at": self._number_in(step, turn.waiting[0]) if turn.waiting else None,
            "obstacle": turn.trace.obstacle if turn.trace else "",
        }

    def encoded_cause(self, cause: Cause) -> Json:
        index = cause.step.id - 1
        return {
            "headline": cause.headline,
            "fact": cause.fact,
            "step": index,
            "marks": [self._number_in(self._steps[index], line.visit) for line in cause.lines],
            "method": self.functions.number_of(cause.method.function) if cause.method else None,
        }

    def encoded(self) -> list[Json]:
        """Return all lines that have got a number."""
        return [self._encoded_line(visit, until) for visit, until in self._numbers]

    def _number_in(self, step: ProgramStep, visit: Visit) -> int:
        until = step.turn.moment if visit in step.turn.waiting else None
        return self._numbers.setdefault((visit, until), len(self._numbers))

    def _encoded_line(self, visit: Visit, until: int | None) -> Json:
        function = visit.call.function
        values = []
        for node, seen in values_of(visit, only_deciding=False):
            if until is None or seen.moment <= until:
                value = {**span_of(function, node), "text": seen.text or "…"}
                setter = (variable := variable_in(node)) and setter_of(visit, variable)
                if variable and setter in self._ends_in:
                    value |= {"place": self._numbers[setter, None], "variable": variable.id}
                values.append(value)
        outcome = encode_visit(visit) if until is None else {}
        return outcome | {
            "visit": self._numbers[visit, until],
            "values": values,
            "printed": cut(visit.printed.rstrip()) if until is None else "",
            "function": self.functions.number_of(function),
            "number": visit.number,
            "step": self._ends_in.get(visit) if until is None else None,
        }
