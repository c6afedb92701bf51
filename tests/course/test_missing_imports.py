"""Before a cell runs, it gets the names that the cells above it import."""

import math
import os

import pytest

from raft_lab.course.missing_cells import import_missing


@pytest.mark.parametrize(
    ("imports", "added"),
    [
        (["from math import (\n    pi,  # a comment\n    tau,\n)"], {"pi": math.pi}),
        (["import os.path"], {"os": os}),
        (["from math import pi", "from math import tau as pi"], {"pi": math.tau}),
        (["import math as mine"], {}),
        (["import os; pi = 3"], {"os": os}),
        (["import os", "from math import", "from nowhere import pi"], {"os": os}),
    ],
    ids=["only what it uses", "a submodule", "the nearest", "nothing is replaced", "no other code", "despite slips"],
)
def test_a_cell_gets_its_imports(imports, added):
    variables = {"mine": 1, "__builtins__": __builtins__}
    expected = variables | added
    exec("prepare(['pi', 'os', 'mine'], imports)", variables, {"prepare": import_missing, "imports": imports})
    assert variables == expected
