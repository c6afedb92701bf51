"""A homework whose titles and options look like Markdown, HTML or formulas."""

from raft_lab.tools.grading.own.declared import declared_in
from raft_lab.tools.grading.own.notebook import notebook_of

TITLE = "Size of a List<Server> for $5 or $x #"
OPTIONS = [
    "<term>",
    "2*f+1 or 2*f+2 or (a)*(b)*(c)",
    "__init__",
    "$5 for Ben, $7 for Cleo",
    "log[i](term) or [ ]",
    r"$$a$$ \(b\) \$ \begin{c}d\end{c}",
    "\"a\" or 'a'",
    "&lt; ~~b~~ @@0@@ `",
    "http://s1/a_b?c&d or www.a.org/b_c",
]
CODE = ["if granted:\n    vote()\nreset()", "if granted:\n    vote()\n    reset()", "  $a < $b\n```"]
_TASKS = f"""
from raft_lab.course import Homework

HOMEWORK = Homework("odd", {TITLE!r})
HOMEWORK.question("words", {TITLE!r}, "How many survive $f$ crashes?", options={OPTIONS!r}, right="<term>")
HOMEWORK.question("code", "The method `__init__`", "Which is right?", options={CODE!r}, right={CODE[1]!r})
"""


def odd_notebook() -> str:
    """Return the homework's notebook as JSON."""
    [(homework, tasks)] = declared_in("tasks.py", _TASKS).lessons.items()
    return notebook_of(homework, "checks_odd", [(task, 1) for task in tasks], written=None)
