"""Mechanical changes to the engine and to our page: empty each small method, and drop or widen each condition."""

import ast
import copy
import inspect
import textwrap
import tomllib
from pathlib import Path

from check.changes import _run_as_cell
from raft_lab import Server, as_server
from raft_lab.one_page import raft

SMALL = 3  # statements
WIDER = {ast.Lt: ast.LtE, ast.Gt: ast.GtE}
NO_RULES = ("initial", "crashed", "step", "timers", "apply")  # they belong to the lab, or to the state machine
PRIVATE_RULES = ("_count_own_vote", "_count_round", "_follow_commit", "_send_what_follows")  # of the engine's layers


def is_a_rule(name):
    return name in PRIVATE_RULES or not (name.startswith("_") or name in NO_RULES)


def changes_of(method):
    """Yield a few words for each change, the node that it replaces, and the new node."""
    gives_result = any(isinstance(node, ast.Return) and node.value for node in ast.walk(method))
    if len(method.body) <= SMALL + 1 and not gives_result:
        yield "is empty", method.body, [ast.Pass()]
    for node in ast.walk(method):
        match node:
            case ast.BoolOp(operator, values):
                for value in values:
                    yield f"without `{ast.unparse(value)}`", value, ast.Constant(isinstance(operator, ast.And))
            case ast.Compare(left, [operator], right) if type(operator) in WIDER:
                wider = ast.Compare(left, [WIDER[type(operator)]()], right)
                yield f"with `{ast.unparse(wider)}`", node, wider
            case ast.If(test) | ast.IfExp(test) if not isinstance(test, ast.BoolOp):
                holds = not is_refusal(node)
                yield f"{'always' if holds else 'never'} `{ast.unparse(test)}`", test, ast.Constant(holds)
            case ast.Return(ast.Compare() | ast.Call() as test) if getattr(method.returns, "id", "") == "bool":
                yield f"always `{ast.unparse(test)}`", test, ast.Constant(True)


def is_refusal(node):
    """Return whether a branch ends the work early. To drop its condition then means never to take it."""
    if isinstance(node, ast.IfExp):
        return False
    return isinstance(node.body[-1], ast.Return | ast.Continue) or "Rejected" in ast.unparse(node.body)


def every_change():
    """Return each change by its name, as its class, the changed method, the old node and the new one."""
    found = {}
    for part in (raft.Raft, *Server.__mro__[1:-1]):
        for method in ast.parse(inspect.getsource(part)).body[0].body:
            if isinstance(method, ast.FunctionDef) and is_a_rule(method.name):
                for words, old, new in changes_of(method):
                    name = f"{part.__name__}.{method.name} {words}"
                    found[f"{name}, again" if name in found else name] = (part, method, old, new)
    return found


MECHANICAL = every_change()
_REASONS = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))["safe"]
SAFE = [name for reason in _REASONS for name in reason["changes"]]


def mechanically_changed(name):
    """Return the servers with this change. In the engine, the method keeps its place among those of the same name."""
    part, method, old, new = MECHANICAL[name]
    changed = copy.deepcopy(method, {id(old): new})  # it takes `new` for a copy that it has already made
    code = textwrap.indent(ast.unparse(changed), "    ").replace("super()", "super(Part, self)")
    known = {**vars(inspect.getmodule(part)), "__name__": "__main__", "Part": part, "Server": Server}
    source = f"class ChangedPart(Part):\n{code}\n"
    if part is raft.Raft:
        return as_server(_run_as_cell(source, known)["ChangedPart"])
    return _run_as_cell(f"{source}\nclass Changed(Server, ChangedPart):\n    pass\n", known)["Changed"]
