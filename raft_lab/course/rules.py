"""Show a rule of the course by its name. `clauses/` finds the rules, and `pictures/strips/` draws them."""

from typing import TYPE_CHECKING, cast

from raft_lab.base.errors import RaftLabError
from raft_lab.course.clauses import catalogue
from raft_lab.course.clauses.twins import at_first_moment, play
from raft_lab.course.pictures.strips.card import RuleWithStrip
from raft_lab.course.pictures.strips.recipe import has_pods, has_shop
from raft_lab.sim import Cluster
from raft_lab.sim.switches import names

if TYPE_CHECKING:
    from raft_lab.kube.pods.electors import Electors


def rule(name: str, *more: str) -> RuleWithStrip:
    """Show a rule of the course. Click one of its clauses to strike it out, and a real run shows who is harmed.

    Lessons 01 to 07 teach these rules. `print` tells the whole argument, and `save_svg` writes a figure.

    Args:
        name: the rule's name, as its lesson prints it. Add a clause, as in "Joint consensus: each list", to open with
            that clause struck out. For Raft's own rules, `without` takes the same names.
        *more: further names. The reader then chooses among the rules in a menu.

    Raises:
        RaftLabError: if there is no such rule or clause.

    Example:
        >>> from raft_lab import course
        >>> card = course.rule("Learners first")  # a notebook shows it at the end of a cell
        >>> print(str(card).splitlines()[3])
          1. S1 gives three empty servers a vote. S4, S5 and S6 have just started. A majority of six is four.
    """
    return RuleWithStrip(*map(_named, (name, *more)))


def run_of(name: str, *, struck: bool = True) -> "Cluster | Electors":
    """Return the run that a clause's strip shows, so that you can go on with it in Python or in its `lab()`.

    In lessons 01 to 05, you get a cluster at the strip's first moment. In its lab, "Next" leads through the other
    moments. A move of your own leaves that story; to return, undo it, or call this function again.

    If a clause of lesson 07 is a setting of the pods, you get these pods at the first moment, and need only let time
    pass. Their lab counts from the start of etcd, so its clock is about 1.6 s ahead of the strip's.

    Args:
        name: a clause's name, as in "Joint consensus: each list". A rule's name stands for its main clause.
        struck: False gives the same moves with the clause put back.

    Raises:
        RaftLabError: if there is no such clause, or no lab can show its run.

    Example:
        >>> from raft_lab import course
        >>> shop = course.run_of("The commit rule: its own term")
        >>> lab = shop.lab()  # a notebook shows it at the end of a cell
        >>> shop["S1"].is_leader, shop["S3"].is_leader
        (True, True)
    """
    its_rule, clause = _named(name)
    clause = clause or its_rule.clauses[0]
    if not (has_shop(clause) or has_pods(clause)):
        raise RaftLabError(f"no lab can show the run of {name!r}; to see its strip, call course.rule({name!r})")
    script = play(its_rule, clause, is_struck=struck)
    if has_shop(clause):
        return at_first_moment(script)
    script.cluster.goto(script.moments[0].step)
    return cast("Electors", vars(script)["electors"])


def _named(name: str) -> catalogue.Named:
    if not isinstance(name, str):
        raise RaftLabError(f"give the rule by its name, such as 'Joint consensus', not as {name!r:.100}")
    if named := catalogue.find(name):
        return named
    if any(name.casefold() == switch.rule.name for switch in names.switches()):
        raise RaftLabError(f"{name!r} is a switch of the lab, but no rule of the course, so it has no card")
    before_the_colon = catalogue.find(name.partition(":")[0])
    raise names.unknown(name, before_the_colon.rule if before_the_colon else None)
