"""Show a rule of the course by its name. `clauses/` has the rules, and `view/strips/` draws them."""

from raft_lab.base.errors import RaftLabError
from raft_lab.clauses import catalogue
from raft_lab.view.strips.card import RuleWithStrip


def rule(name: str) -> RuleWithStrip:
    """Show a rule of the course. Click one of its clauses to strike it out, and a real run shows who is harmed.

    Lessons 01 to 07 teach these rules. `print` tells the whole argument, and `save_svg` writes a figure.

    Args:
        name: the rule's name, as its lesson prints it. Add a clause, as in "Joint consensus: each list", to open with
            that clause struck out. For Raft's own rules, `without` takes the same names.

    Raises:
        RaftLabError: if there is no such rule or clause.

    Example:
        >>> from raft_lab import course
        >>> card = course.rule("Learners first")  # a notebook shows it at the end of a cell
        >>> print(str(card).splitlines()[3])
          1. S1 gives three empty servers a vote. S4, S5 and S6 have just started. A majority of six is four.
    """
    if not isinstance(name, str):
        raise RaftLabError(f"give the rule by its name, such as 'Joint consensus', not as {name!r:.100}")
    if named := catalogue.find(name):
        return RuleWithStrip(*named)
    if any(name.casefold() == switch.rule.name for switch in catalogue.switches()):
        raise RaftLabError(f"{name!r} is a switch of the lab, but no rule of the course, so it has no card")
    raise catalogue.unknown(name)
