"""Running a page's cell again does not disturb the servers that already run."""

import pytest

from one_page.written_pages import SAFE, before_class, on_message, page_with
from raft_lab import Cluster, as_server
from raft_lab.base.errors import HandlerError

ENUM = SAFE["an enum of roles"]
MANY_DEFINITIONS = """
import abc, contextlib, dataclasses, enum, functools, typing
LIMIT = 1
class Colour(enum.StrEnum):
    RED = "red"
    @property
    def is_red(self): return self is Colour.RED
class Level(enum.IntEnum):
    LOW = 1
class Pair(typing.NamedTuple):
    colour: Colour = Colour.RED
@dataclasses.dataclass(frozen=True, slots=True)
class Settings:
    colour: Colour = Colour.RED
    limit: int = dataclasses.field(default_factory=lambda: LIMIT)
SETTINGS = Settings()
@functools.cache
def limit(term): return LIMIT
TABLE = {Colour.RED: functools.partial(limit), SETTINGS: Level.LOW}
class Checked(abc.ABC, typing.Generic[typing.AnyStr]):
    @staticmethod
    @contextlib.contextmanager
    def limited(): yield LIMIT
    @functools.singledispatchmethod
    def limit_of(self, value): return None
    @limit_of.register
    def _(self, value: Pair): return LIMIT
    def check(self, m):
        assert isinstance(m, RequestVote | RequestVoteReply | AppendEntries | AppendEntriesReply)
        assert isinstance(self, Raft) and TABLE[Settings()] is Level(1)
        assert Pair().colour.is_red and SETTINGS.colour.is_red and Colour("red") == "red"
        with self.limited() as value:
            assert value == TABLE[Colour.RED](m.term) == self.limit_of(Pair()) == 1
"""
STYLES = {name: SAFE[name] for name in ("an enum of roles", "dataclasses", "defaultdicts", "helpers")}
STYLES["many definitions"] = (
    *before_class(MANY_DEFINITIONS),
    *("class Raft:", "class Raft(Checked):"),
    *on_message("super().check(m)"),
)


@pytest.fixture
def notebook():
    return {"__name__": "notebook"}


def elect(cluster, server):
    cluster.timeout(server)
    cluster.deliver_all()
    return cluster


def started(page):
    return elect(Cluster(3, server=as_server(page)), "S1")


def after_more_work(cluster):
    cluster.propose("set x 1")
    cluster.deliver_all()
    cluster.crash("S1")
    cluster.restart("S1")
    return elect(cluster, "S2").world.servers


@pytest.mark.parametrize("style", STYLES)
def test_servers_go_on_as_if_the_cell_had_not_run_again(style, notebook):
    undisturbed = started(page_with(*STYLES[style]))
    cluster = started(page_with(*STYLES[style], notebook=notebook))
    page_with(*STYLES[style], notebook=notebook)
    notebook["LIMIT"] = 2
    assert after_more_work(cluster) == after_more_work(undisturbed)


def test_the_cell_may_run_in_the_middle_of_a_step(notebook):
    notebook["reruns"] = (page_with(*ENUM, notebook=notebook) for _ in range(1))
    request = "def on_client_request(self, command):"
    cluster = started(page_with(*ENUM, request, f"{request}\n        next(reruns, None)", notebook=notebook))
    assert after_more_work(cluster) == after_more_work(started(page_with(*ENUM)))


def test_only_new_servers_see_a_new_constant(notebook):
    page = page_with(*before_class("STEP = 1"), "current_term += 1", "current_term += STEP", notebook=notebook)
    old = started(page)
    page = page_with(*before_class("STEP = 10"), "current_term += 1", "current_term += STEP", notebook=notebook)
    assert started(page)["S1"].current_term == 10
    assert elect(old, "S2")["S2"].current_term == 2
    assert as_server(page) is as_server(page)


@pytest.mark.parametrize("mistake", ["1 / (2 - m.term)", "while m.term == 2: pass", "if m.term == 2: SEEN.append(1)"])
def test_a_mistake_is_explained_as_before(mistake, notebook):
    changes = (*before_class("SEEN = []"), *on_message(mistake))
    with pytest.raises(HandlerError, match=r"line \d+") as before:
        elect(started(page_with(*changes)), "S2")
    cluster = started(page_with(*changes, notebook=notebook))
    page_with(notebook=notebook)
    with pytest.raises(HandlerError) as after:
        elect(cluster, "S2")
    assert str(after.value) == str(before.value)


def test_a_helper_that_is_repaired_in_another_cell_counts_at_once():
    notebook = {"__name__": "__main__", "step": lambda: 1 // 0}
    server = as_server(page_with("current_term += 1", "current_term += step()", notebook=notebook))
    notebook["step"] = lambda: 1

    cluster = Cluster(3, server=server)
    cluster.timeout("S1")
    assert cluster["S1"].current_term == 1
