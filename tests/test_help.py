"""`help()` is the manual: every public name explains its arguments, fields and errors, and its examples are true."""

import ast
import dataclasses
import doctest
import inspect
import re
import textwrap
from importlib import import_module
from pathlib import Path

import pytest

import raft_lab
from docstring_examples import FLAGS, modules_with_examples
from raft_lab import Cluster

PACKAGE = Path(__file__).parents[1] / "raft_lab"
FRONT_DOORS = (
    "raft_lab",
    *(f"raft_lab.{name}" for name in ("raft", "sim", "sim.scenarios", "histories", "kv", "kube", "kube.scenarios")),
    *(f"raft_lab.{name}" for name in ("course", "view.lab")),
    *(f"raft_lab.tools.{name}" for name in ("replay", "programs", "grading", "serve")),
)

EXPLAINED_ELSEWHERE = (
    *("self", "cls"),
    "m",  # `Server` says that this is the message in all its methods
    *("args", "kwargs"),  # an overloaded function explains the arguments of each form
)


def is_ours(thing):
    is_definition = inspect.isclass(thing) or inspect.isfunction(inspect.unwrap(thing))
    return is_definition and thing.__module__.startswith("raft_lab")


def exported():
    """Yield the functions and classes that users import."""
    for module in map(import_module, FRONT_DOORS):
        own = (name for name, value in vars(module).items() if getattr(value, "__module__", "") == module.__name__)
        for name in getattr(module, "__all__", own):
            if not name.startswith("_") and callable(thing := getattr(module, name)) and is_ours(thing):
                yield thing


def members(cls):
    """Yield the public methods and properties that a class has from us."""
    fields = getattr(cls, "__dataclass_fields__", ())  # the class explains them, also those that are properties
    for name in dir(cls):
        if not name.startswith("_") and name not in fields:
            member = getattr(cls, name, None)
            function = member.fget if isinstance(member, property) else getattr(member, "__func__", member)
            if callable(function) and not inspect.isclass(function) and is_ours(function):
                yield function


def name_of(thing):
    return f"{thing.__module__.removeprefix('raft_lab.')}.{thing.__qualname__}"


EXPORTED = {name_of(thing): thing for thing in exported()}
METHODS = {name_of(member): member for cls in EXPORTED.values() if inspect.isclass(cls) for member in members(cls)}
PUBLIC = EXPORTED | METHODS


def explanation(thing):
    """Return what `help()` shows, without examples. A class's fields may be explained where it has inherited them."""
    owners = [cls for cls in thing.__mro__ if is_ours(cls)] if inspect.isclass(thing) else [thing]
    texts = (inspect.getdoc(owner) or "" for owner in owners)
    return "\n".join(text.partition("Example:")[0] for text in texts)


def arguments_and_fields(thing):
    names = []
    if inspect.isclass(thing):
        if dataclasses.is_dataclass(thing):
            names += [field.name for field in dataclasses.fields(thing)]
        names += getattr(thing, "_fields", ())
        thing = thing.__init__
    if is_ours(thing):
        names += inspect.signature(thing).parameters
    return [name for name in dict.fromkeys(names) if name not in EXPLAINED_ELSEWHERE and not name.startswith("_")]


def errors_raised(thing):
    """Return the names of the errors that a function, or a class's constructor, raises itself."""
    constructor = ("__init__", "__post_init__")
    functions = map(vars(thing).get, constructor) if inspect.isclass(thing) else [thing]
    names = set()
    for function in filter(None, functions):
        if function.__code__.co_filename.endswith(".py"):  # not made by `dataclass`
            tree = ast.parse(textwrap.dedent(inspect.getsource(function)))
            raised = (node.exc for node in ast.walk(tree) if isinstance(node, ast.Raise))
            names |= {ast.unparse(error.func) for error in raised if isinstance(error, ast.Call)}
    return {name for name in names if name[0].isupper() and "." not in name} - {"NotImplementedError"}


def gaps(thing):
    """Return what the help of a function or class leaves unexplained."""
    text = explanation(thing)
    if not text.strip() or text.startswith(f"{thing.__name__}("):  # `dataclass` writes this if there is nothing else
        return ["what it is"]
    needed = [*arguments_and_fields(thing), *sorted(errors_raised(inspect.unwrap(thing)))]
    return [name for name in needed if not re.search(rf"\b{name}\b", text)]


@pytest.mark.slow
def test_help_explains_every_public_name_with_its_arguments_fields_and_errors():
    assert len(PUBLIC) > 400
    assert {name: missing for name, thing in PUBLIC.items() if (missing := gaps(thing))} == {}


def test_a_gap_is_noticed():
    def crash(server, after_ms):
        """Stop the server."""
        raise KeyError(server)

    crash.__module__ = "raft_lab.made_up"
    assert gaps(crash) == ["after_ms", "KeyError"]


def test_what_notebooks_call_has_an_example():
    offered = [getattr(Cluster, name, None) for name in dir(Cluster(1)) if not name.startswith("_")]
    functions = [getattr(raft_lab, name) for name in raft_lab.__all__]
    called = [thing for thing in (*offered, *functions) if inspect.isfunction(thing)]

    assert len(called) > 45
    assert [name_of(thing) for thing in called if ">>>" not in inspect.getdoc(thing)] == []


@pytest.mark.slow
@pytest.mark.parametrize("module", modules_with_examples())
def test_the_examples_print_what_they_say(module, tmp_path, monkeypatch):
    """Each example starts without any names, as in a new notebook."""
    monkeypatch.chdir(tmp_path)
    result = doctest.testmod(import_module(module), globs={}, optionflags=FLAGS)

    assert result.failed == 0, "if the new output is right, run: cd tests && python -m renew"
    assert result.attempted > 0
