"""Refuse slips in an instructor's file that Python accepts, but that would change the tasks or the grades."""

import ast
import builtins
import difflib
import dis
from collections.abc import Collection, Iterator, Mapping
from types import CodeType

from raft_lab import Cluster
from raft_lab.base.errors import RaftLabError
from raft_lab.course.exercises.puzzle import Puzzle
from raft_lab.sim.actions import Action


def advice_on(name: object, known: Collection[str], kind: str) -> str:
    """Return the known name that was probably meant, or else all of them, as the end of a message."""
    similar = difflib.get_close_matches(str(name).lower(), known, n=1)
    return f"did you mean {similar[0]!r}?" if similar else f"the {kind} are {', '.join(known)}"


def _refuse_odd_verbs(puzzle: Puzzle) -> None:
    if isinstance(puzzle.forbidden, str):
        raise RaftLabError(f"forbidden must be a set, such as frozenset({{'wipe', {puzzle.forbidden!r}}})")
    if isinstance(puzzle.forbidden_by_hand, str):
        raise RaftLabError(f"forbidden_by_hand must be a set, such as frozenset({{{puzzle.forbidden_by_hand!r}}})")
    verbs = sorted({verb for verb in _verbs_of(Action) if hasattr(Cluster, verb)})
    for verb in (*puzzle.forbidden, *puzzle.forbidden_by_hand):
        if verb not in verbs:
            advice = advice_on(verb, verbs, "actions")
            raise RaftLabError(f"the puzzle forbids {verb!r}, but there is no such action; {advice}")


def refuse_odd_puzzle(puzzle: Puzzle) -> None:
    """Check what a puzzle forbids, where it begins, and that its milestones take a run."""
    _refuse_odd_verbs(puzzle)
    cluster = puzzle.begin() if callable(puzzle.begin) else None
    if not isinstance(cluster, Cluster):
        raise RaftLabError("begin must be a function that returns a Cluster")
    if cluster.world != cluster.tape.start.world:
        raise RaftLabError("begin must return its cluster at step 0. End it with: return Cluster.at(cluster.world)")
    if not (isinstance(puzzle.milestones, Mapping) and puzzle.milestones):
        raise RaftLabError('milestones must be a dict, such as {"S3 leads.": ever(s3_leads)}')
    run = cluster.history
    for words, is_reached in puzzle.milestones.items():
        try:
            is_reached(run)
        except AttributeError as error:
            if error.obj is not run:
                raise
            raise RaftLabError(f"the milestone {words!r} gets steps, not a world. Put it into ever(…)") from None


def _verbs_of(kind: type[Action]) -> Iterator[str]:
    for subclass in kind.__subclasses__():
        yield subclass.verb
        yield from _verbs_of(subclass)


def overwritten_in(code: str) -> ast.Name | None:
    """Return the first variable whose assignment discards an earlier lesson, or earlier `POINTS`."""
    taken = set()
    for node in ast.parse(code).body:
        if not isinstance(node, ast.Assign) or not isinstance(variable := node.targets[0], ast.Name):
            continue
        is_lesson = isinstance(node.value, ast.Call) and ast.unparse(node.value.func).endswith("Homework")
        is_points = variable.id == "POINTS" and isinstance(node.value, ast.Dict) and all(node.value.keys)
        if is_lesson or is_points:
            if variable.id in taken:
                return variable
            taken.add(variable.id)
    return None


def misnamed_points(code: str, variables: Mapping[str, object], tasks: Collection[str]) -> str:
    """Return an unused variable such as `Points` that has points for tasks, although only `POINTS` is read; or ''."""
    if "POINTS" in variables:
        return ""
    used = {
        node.id for node in ast.walk(ast.parse(code)) if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Load)
    }
    for name, value in variables.items():
        looks_like_it = name not in used and difflib.get_close_matches(name.upper(), ["POINTS"])
        if looks_like_it and isinstance(value, dict) and any(task in value for task in tasks):
            return name
    return ""


def undefined_in(code: str, defined: Collection[str]) -> str:
    """Return a global name that a function in a module uses, but that nothing defines; or ''.

    Such a name may be in a line that only some wrong answers reach. The error would then be blamed on the student.
    """
    instructions = list(_instructions_of(compile(code, "<checks>", "exec", dont_inherit=True)))
    known = {*defined, *vars(builtins), *(each.argval for each in instructions if each.opname == "STORE_GLOBAL")}
    used = (each.argval for each in instructions if each.opname == "LOAD_GLOBAL")
    return next((name for name in used if name not in known), "")


def _instructions_of(code: CodeType) -> Iterator[dis.Instruction]:
    yield from dis.get_instructions(code)
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from _instructions_of(constant)
