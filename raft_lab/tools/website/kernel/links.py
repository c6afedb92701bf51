"""What a link opens: a starting point of the playground, a run, or the game.

A link is data. It is read with fixed tables of names and with the limits `OF_LINKS`, and no part of it is evaluated.
The course, the pods, the game and `examine` are imported only if a link needs them.
"""

from collections.abc import Callable
from dataclasses import replace
from urllib.parse import quote_plus, unquote, unquote_plus

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import Unreadable
from raft_lab.sim import Cluster
from raft_lab.sim.actions import Heartbeat
from raft_lab.sim.saved import links, share
from raft_lab.sim.saved.limits import OF_LINKS
from raft_lab.sim.shop.server import Shop
from raft_lab.view.lab.encoding.stores import holds_store
from raft_lab.view.lab.widget import Lab
from raft_lab.view.widget import Widget

_PARTS = ("logs", "commands", "network", "next-event", "timeline")
_END_OF_SENTENCE = ".,;:!?)]/"  # chat programs may take these for a part of the link


def open_link(text: str) -> Widget:
    """Return the widget for what follows the `#` in an address of the site.

    Args:
        text: the name of one of the `STARTS`, a run as `cluster.share(site=…)` writes it, `game` or `game:…`, or
            `logs:` and some logs for `examine`.

    Raises:
        TraceError: the link is damaged, is too large, or needs code that the site does not have.
    """
    kind, _, rest = text.partition(":")
    if kind == "game":
        from raft_lab.view.game.widget import linked_game

        return linked_game(rest)
    if kind == "logs":
        return _examined(rest)
    if (start := text.lower().rstrip(_END_OF_SENTENCE)) in STARTS:
        return STARTS[start]()
    cluster = Cluster.from_share(text, limits=OF_LINKS)
    with share.explained(text, is_link=True):
        return _shown(cluster, links.read(text, OF_LINKS).view)


def _examined(text: str) -> Widget:
    """Show the answers about some logs, or after `&cluster=`, `&election=S1` or `&loss=S1`, one of their runs."""
    from raft_lab.course.examining.examination import examine, picture_for

    logs, _, wanted = text.partition("&")
    run, _, server = unquote(wanted).partition("=")
    try:
        if len(text) > OF_LINKS.max_chars:
            raise ValueError(f"they have more than {OF_LINKS.max_chars} characters")
        answer = examine(unquote_plus(logs))
        match run:
            case "cluster":
                return _lab(answer.cluster, title="These are your logs. Go on, or press Back to see how they arose.")
            case "election":
                return _lab(answer.election(server), title=f"{server} has asked for votes. Press Back to see each.")
            case "loss":
                return _lab(answer.loss(server), title=f"{server} has lost entries. Press Back to see how.")
        return picture_for(answer, address=f"#logs:{quote_plus(unquote_plus(logs), safe='/:')}")
    except (ValueError, RaftLabError) as error:
        raise share.BadLink(str(error)) from None


def _shown(cluster: Cluster, view: dict[str, str]) -> Widget:
    if "puzzle" in view:
        return _puzzle(cluster, view["puzzle"])
    if "claim" in view:
        return _claim(cluster, view["claim"])
    if elections := getattr(cluster.clients, "elections", None):
        from raft_lab.view.elections.widget import ElectorsLab

        first, *_ = elections.values()
        return ElectorsLab(first, title=cluster.differs, sells_tickets=view.get("printer") == "yes")
    return _lab(cluster)


def _lab(cluster: Cluster, title: str = "") -> Lab:
    return Lab(cluster, title=title, show=(*_PARTS, "store") if holds_store(cluster.world) else _PARTS)


def _puzzle(cluster: Cluster, name: str) -> Lab:
    """Show a run as an attempt at a puzzle. It may be someone else's, so it has no line to hand in."""
    from raft_lab.course.declarations.catalog import declared
    from raft_lab.course.exercises.puzzle import Puzzle

    puzzle = declared(name)
    if not isinstance(puzzle, Puzzle):
        raise Unreadable(f"there is no puzzle {name[:40]!r}")
    _check_beginning(cluster, puzzle.begin())
    lab = Lab(cluster, goal=lambda played: replace(puzzle.progress(played), way=""), show=("logs", "network"))
    lab.options = {**lab.options, "link": f"puzzle={name}"}
    return lab


def _claim(cluster: Cluster, name: str) -> Lab:
    """Show a run as an attempt to refute a claim of lesson 09."""
    from raft_lab.course.lessons.design.pictures.claims import CLAIMS, CLAIMS_OF_SAVED_LINKS, lab_options
    from raft_lab.course.questions import question

    if name in CLAIMS:
        words, closing_mark, _ = question(name).text.rpartition("”")  # what follows it asks for a signature
        quotation, claim = words + closing_mark, CLAIMS[name]
    elif name in CLAIMS_OF_SAVED_LINKS:
        quotation, claim = CLAIMS_OF_SAVED_LINKS[name]
    else:
        raise Unreadable(f"there is no claim {name[:40]!r}")
    _check_beginning(cluster, claim.begin())
    lab = Lab(cluster, title=cluster.differs or quotation, goal=claim.progress, show=("logs", "network"))
    lab.options = {**lab.options, **lab_options(name)}
    return lab


def _check_beginning(cluster: Cluster, expected: Cluster) -> None:
    """Refuse a run that begins elsewhere than its task does. It could seem to refute a claim that is true."""
    start = cluster.tape.start
    if (start.world, start.schedule) != (expected.world, expected.schedule):
        raise Unreadable("its run does not begin where its task begins")


# The starting points


def _with_a_leader(cluster: Cluster) -> Cluster:
    """Run until the first leader sends heartbeats. The election stays on the tape."""
    while not isinstance(cluster.now.action, Heartbeat):
        cluster.step()
    return cluster


def _three_servers() -> Widget:
    return _lab(_with_a_leader(Cluster(3, seed=1)))


def _five_servers() -> Widget:
    return _lab(_with_a_leader(Cluster(5, seed=7)))


def _shop(server: type[Shop] = Shop) -> Widget:
    cluster = _with_a_leader(Cluster(3, seed=1, server=server))
    cluster.step(4)  # both heartbeats and their replies arrive
    cluster.propose("buy 14 Ben")
    return _lab(cluster)


def _paxos() -> Widget:
    from raft_lab.sim.shop.paxos import PaxosShop

    return _shop(PaxosShop)


def _figure_8() -> Widget:
    from raft_lab.course.lessons.replication.checks.figure_8 import with_five_servers

    return _lab(with_five_servers())


def _pods() -> Widget:
    from raft_lab.kube.scenarios import three_pods
    from raft_lab.view.elections.widget import ElectorsLab

    electors = three_pods()
    electors.run(8)
    return ElectorsLab(electors, sells_tickets=True)


STARTS: dict[str, Callable[[], Widget]] = {
    "shop": _shop,
    "three": _three_servers,
    "five": _five_servers,
    "figure-8": _figure_8,
    "paxos": _paxos,
    "pods": _pods,
}
"""The playground's starting points, by the names that follow the `#`. Other sites link to them, so keep each name."""
