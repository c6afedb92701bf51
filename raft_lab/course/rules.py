"""Show a rule of the course by its name. `clauses/` has the rules, and `view/strips/` draws them."""

from raft_lab.base.errors import RaftLabError
from raft_lab.clauses import catalogue
from raft_lab.view.strips.card import RuleWithStrip


def rule(name: str) -> RuleWithStrip:
    """Show a rule of the course. Click one of its clauses to strike it out, and a real run shows who is harmed.

    Lessons 01 to 04 have such clauses. `print` tells the whole argument, and `save_svg` writes a figure.

    Args:
        name: the rule's name, as its lesson prints it. Add a clause, as in "Joint consensus: each list", to open with
            that clause struck out. `without` takes the same names.

    Raises:
        RaftLabError: if there is no such rule or clause, or if the rule has no clauses to strike out.

    Example:
        >>> from raft_lab import course
        >>> card = course.rule("Learners first")  # a notebook shows it at the end of a cell
        >>> print(str(card).splitlines()[3])
          1. S1 gives three empty servers a vote. S4, S5 and S6 have just started. A majority of six is four.
    """
    if not isinstance(name, str):
        raise RaftLabError(f"give the rule by its name, such as 'Joint consensus', not as {name!r:.100}")
    named = catalogue.find(name)
    if named and named.rule.clauses:
        return RuleWithStrip(*named)
    if (without_clause := catalogue.find(name.partition(":")[0])) and without_clause.rule.clauses:
        raise catalogue.unknown(name)
    with_clauses = ", ".join(repr(each.name) for each in catalogue.course_rules() if each.clauses)
    raise RaftLabError(f"there is no rule {name[:100]!r} with clauses to strike out. These have some: {with_clauses}")
