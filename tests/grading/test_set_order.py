"""An answer is spared the second process only if its code cannot depend on the process."""

import ast
import inspect
import re
import sys

import pytest

from raft_lab.tools.grading.sandbox.set_order import NAMES_WITH_SETS, may_vary_by_process

STEADY = [
    "from dataclasses import replace\nfrom raft_lab import Candidate",
    "for index, entry in enumerate(m.entries): pass",
    "self.role = Candidate(self.role.votes | {m.src})",
    "self.role = Candidate({self.id})\nself.current_term += 1\nfor peer in self.peers: pass",
    "first = min(self.role.votes)",
]
VARYING = [
    "import random",
    "from time import time",
    "from dataclasses import astuple",
    "n = id(self)",
    "n = hash(self.id)",
    "n = self.id.__hash__()",
    "text = f'{self.role}'",
    "text = '%s' % self",
    "for peer in set(self.peers): pass",
    "for voter in self.configuration.voters: pass",
    "names = [name for name in {m.src, m.dst}]",
    "first, *_ = self.role.votes",
    "first, second = self.role.votes",
    "first = next(iter(self.role.votes))",
    "first = max(self.role.votes, key=len)",
    "first = set(self.peers).pop()",
    "names += self.role.votes",
    "names[:] = self.role.votes",
    "names = list(progress.keys() - self.peers)",
    "def has_quorum(self, servers): return tuple(servers)",
    "match self.role:\n case Candidate(names): first = list(names)",
]


@pytest.mark.parametrize("code", STEADY + VARYING)
def test_a_server_may_vary_if_it_goes_through_a_set_or_uses_something_foreign(code):
    assert may_vary_by_process(ast.parse(code).body, is_a_server=True) == (code in VARYING)


def test_the_arguments_of_a_function_may_be_sets():
    assert may_vary_by_process(ast.parse("def first(names): return list(names)[0]").body, is_a_server=False)
    assert not may_vary_by_process(ast.parse("def first(names): return min(names)").body, is_a_server=False)


def test_every_set_in_the_engine_is_listed():
    modules = [module for name, module in sys.modules.items() if name.startswith("raft_lab.raft.")]
    classes = {value for module in modules for value in vars(module).values() if isinstance(value, type)}
    typed = []
    for cls in (cls for cls in classes if cls.__module__.startswith("raft_lab.raft.")):
        typed += inspect.get_annotations(cls).items()
        methods = {name: getattr(member, "fget", member) for name, member in vars(cls).items()}
        typed += [(name, inspect.get_annotations(one)) for name, one in methods.items() if inspect.isfunction(one)]
    with_sets = {name for name, kind in typed if re.search(r"[sS]et\b|Collection|Iterable", str(kind))}
    assert "votes" in with_sets
    assert with_sets - {"__init__"} <= NAMES_WITH_SETS
