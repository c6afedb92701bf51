"""Play the finale once in advance, to learn which of the student's handlers really run in it."""

from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.course.lessons.clients.pictures.opening_night import ACTS
from raft_lab.course.own_raft import keeping
from raft_lab.course.own_raft.later_lessons import in_the_way
from raft_lab.course.own_raft.program import Program
from raft_lab.course.own_raft.sections import BY_TASK, Section, offer_to_borrow
from raft_lab.course.own_raft.servers import varied, whole
from raft_lab.course.progress import outline
from raft_lab.course.progress.outline import Item
from raft_lab.raft import Server
from raft_lab.sim import Cluster
from raft_lab.sim.shop.server import Shop

SERVERS = 3


class Handler(Value):
    """One of the handlers that students write.

    Attributes:
        name: the method's name.
        item: its exercise on the map.
        is_yours: whether the finale has the student's answer. Otherwise, it has Raft's own.
        acts: the numbers of the acts in which the student's answer runs, counted from 0.
        trouble: why an answer that has passed is not in the file, or why the story goes wrong with it; or ''.
    """

    name: str
    item: Item
    is_yours: bool
    acts: tuple[int, ...] = ()
    trouble: str = ""


class Rehearsal(NamedTuple):
    """What the finale will show.

    Attributes:
        shop: the class of its servers.
        handlers: all handlers that students write, in the order of the lessons.
        cluster: the run.
        trouble: what goes wrong at its end, or ''.
    """

    shop: type[Shop]
    handlers: tuple[Handler, ...]
    cluster: Cluster
    trouble: str

    @property
    def tickets(self) -> int:
        """How many tickets it sells."""
        return len(self.cluster.world.customers.tickets())


def rehearse() -> Rehearsal:
    """Play the story with the student's file. If it goes wrong, find the sections that are in the way."""
    file = keeping.own_file()
    program = file.run()
    items = {BY_TASK[item.name]: item for item in outline.handlers().values()}
    own = [section for section in items if program.is_own(section)]
    acts: dict[Section, set[int]] = {section: set() for section in items}
    called: set[Section] = set()

    def note_calls(act: int | None) -> None:
        if act is not None:
            for section in called:
                acts[section].add(act)
        called.clear()

    cluster, trouble = _play(_watched(program, own, called.add), note_calls)
    troubles = {section: f"Your {section.names[0]} is left out. {why}" for section, why in file.left_out.items()}
    if trouble:
        for section in in_the_way(own, lambda borrowed: not _play(varied(Shop, program, borrowed=borrowed))[1]):
            troubles[section] = f"The night goes wrong with your {section.names[0]}. {offer_to_borrow(section)}"
    handlers = tuple(
        Handler(section.names[0], item, section in own, tuple(sorted(acts[section])), troubles.get(section, ""))
        for section, item in items.items()
        if not section.is_extra or section in own or section in troubles  # an extra task is never missing
    )
    shop = whole(program)
    return Rehearsal(shop, handlers, _play(shop)[0] if trouble else cluster, trouble)


def _play(shop: type[Shop], note_calls: Callable[[int | None], None] = lambda _: None) -> tuple[Cluster, str]:
    """Play all acts, until a handler fails, the story gets stuck, or it breaks a promise. Also return which, or ''.

    `note_calls` gets None before each act, and the act's number after it.
    """
    cluster = Cluster(SERVERS, server=shop)
    for number, act in enumerate(ACTS):
        try:
            for detour in act.detours:
                fork = cluster.now
                detour.run(cluster)
                cluster.goto(fork)
            note_calls(None)
            act.run(cluster)
        except RaftLabError as error:
            return cluster, str(error)
        note_calls(number)
        if cluster.violations:
            step, violation = cluster.violations[0]
            cluster.goto(step)
            return cluster, str(violation)
    return cluster, ""


def _watched(program: Program, sections: Sequence[Section], note_call: Callable[[Section], None]) -> type[Shop]:
    """Return the file's shop, which reports each call of the first method in these sections."""

    def watching(section: Section) -> Callable[..., Any]:
        def method(server: Server, *arguments: Any, **options: Any) -> Any:
            note_call(section)
            return getattr(super(watcher, server), section.names[0])(*arguments, **options)

        return method

    watcher = type("Watcher", (program.defined("MyRaft"),), {each.names[0]: watching(each) for each in sections})
    return type("MyShop", (program.defined("MyShop"), watcher), {})
