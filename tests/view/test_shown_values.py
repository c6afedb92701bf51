"""What a reader sees when a cell ends with a state, a log, a message, or anything else that Tab leads to."""

import re
from collections import deque
from collections.abc import Iterator, Mapping

import pytest
from IPython.core.completer import IPCompleter, provisionalcompleter
from IPython.core.formatters import DisplayFormatter

import raft_lab
from raft_lab import AppendEntriesReply, Cluster, Entry, PaxosShop, Server, Shop, Timing
from raft_lab.base.values import NEVER
from raft_lab.course.proxies.encoding import pack, unpack
from raft_lab.kv import KV, KVServer

MARKUP = "<i>$x$"
ONLY_OF_TRANSACTIONS = "replies"
MAX_LINE_CHARS = 300  # a step prints as a few sentences


def in_a_cell(value: object) -> dict[str, str]:
    return DisplayFormatter().format(value)[0]


def words_on_card(value: object) -> str:
    return " ".join(re.sub(r"<[^>]+>", " ", in_a_cell(value)["text/html"]).split())


def busy(server: type[Server]) -> dict[str, object]:
    """Return a cluster with long logs, a follower far behind and messages in flight, and some of its handles."""
    cluster = Cluster(3, server=server, timing=Timing(heartbeat_ms=40))
    cluster.run_until(leader=True)
    cluster.crash("S1")
    store = KV(cluster) if server is KVServer else None
    for seat in range(20):
        answer = store.put(f"seat{seat}", MARKUP) if store else cluster.order(MARKUP, seat)
    read = cluster.read()
    cluster.run(100)
    if server is not PaxosShop:
        cluster.compact("S2")
    cluster.restart("S1")
    cluster.heartbeat("S3")
    cluster.step(2)
    return {"cluster": cluster, "answer": answer, "read": read, "enabled": cluster.enabled()}


def reached_by_tab(variables: Mapping[str, object]) -> Iterator[tuple[str, object]]:
    """Yield public attributes and items with their code. Of each attribute of each class, a few values are enough."""
    waiting = deque(variables.items())
    seen: dict[object, set[int]] = {}
    while waiting:
        code, value = waiting.popleft()
        yield code, value
        parts = {}
        if isinstance(value, Mapping):
            parts = {f"[{key!r:.20}]": item for key, item in list(value.items())[-3:]}
        elif isinstance(value, list | tuple) and value:
            parts = {"[0]": value[0], "[-1]": value[-1]}
        elif type(value).__module__.startswith("raft_lab") and not isinstance(value, int):
            names = [name for name in dir(value) if not name.startswith("_") and name != ONLY_OF_TRANSACTIONS]
            parts = {f".{name}": getattr(value, name, None) for name in names}
        for name, part in parts.items():
            alike = seen.setdefault((type(value), name, type(part)), set())
            is_a_table = any(kind.__module__.startswith("pandas") for kind in type(part).__mro__)
            if len(alike) < 3 and id(part) not in alike and not callable(part) and not is_a_table:
                alike.add(id(part))
                waiting.append((code + name, part))


@pytest.mark.slow
@pytest.mark.parametrize(
    "server", [Shop, *(pytest.param(other, marks=pytest.mark.slow) for other in (KVServer, PaxosShop))]
)
def test_everything_that_tab_reaches_is_readable(server, capsys):
    formatter = DisplayFormatter()
    flaws, kinds = [], set()
    for code, value in reached_by_tab(busy(server)):
        kinds.add(type(value).__name__)
        formats, _ = formatter.format(value)
        text, html = formats["text/plain"], formats.get("text/html", "")
        if found := re.search(r"46116860184|at 0x", f"{text} {html} {value} {value!r}"):
            flaws.append(f"{code} shows {found[0]}")
        if MARKUP in html:
            flaws.append(f"{code} does not escape text")
        if not isinstance(value, str) and max(map(len, text.split("\n"))) > MAX_LINE_CHARS:
            flaws.append(f"{code} has an endless line")

    assert not flaws, "\n".join(flaws)
    assert kinds >= {"State", "Leader", "Progress", "Log", "Snapshot", "AppendEntries", "World", "Timing", "Tables"}
    assert "Traceback" not in "".join(capsys.readouterr())  # IPython only prints the errors of a display


def test_a_state_shows_the_names_to_type_and_marks_only_committed_entries():
    cluster = Cluster(3)
    cluster.run(500)
    cluster.propose("set x 1")
    leader = cluster["S3"]

    assert "log 1 · term 1 ✓ no-op 2 · term 1 set x 1 commit_index 1" in words_on_card(leader)
    assert "next_index 2 2 match_index 1 1" in words_on_card(leader)
    assert "    log=Log[1: no-op (term 1), 2: set x 1 (term 1)]," in str(leader).splitlines()
    assert "     commit_index=1," in in_a_cell([leader, leader])["text/plain"].splitlines()


def test_a_long_log_says_how_many_entries_it_leaves_out():
    log = Cluster(1, logs={"S1": [(1, f"e{index}") for index in range(1, 101)]})["S1"].log

    assert "e2 (term 1), … 91 more …, 94: e94" in " ".join(str(log).split())
    assert "e2 … 87 more … 90 · term 1 e90" in words_on_card(log)


@pytest.mark.parametrize(
    "value",
    [
        AppendEntriesReply("S1", "S2", 1, True),
        AppendEntriesReply("S1", "S2", 1, False, conflict_index=3, sent_at=0),
        Timing(latency_us=(1, 1001), heartbeat_ms=20, speeds={"S1": 0.5}),
    ],
    ids=["defaults", "details", "timing"],
)
def test_a_repr_is_still_code_for_the_same_value(value):
    kind = type(value).__name__
    assert eval(repr(value), {kind: getattr(raft_lab, kind)}) == value


def test_never_keeps_its_name_in_saved_runs_and_reaches_the_grader_as_a_number(tmp_path):
    cluster = Cluster(3)
    cluster.run_until(leader=True)
    Cluster.at(cluster.world).save(tmp_path / "run.json")

    assert Cluster.load(tmp_path / "run.json")["S3"].role.progress["S1"].acked_at is NEVER
    assert unpack(pack(NEVER)) == NEVER


@pytest.mark.sample(1)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("typed", "offered"), [("cluster.", "crash"), ('cluster["S1"].', "commit_index"), ("cluster.tables.", "leaders")]
)
def test_tab_offers_what_comes_next(typed, offered):
    completer = IPCompleter(namespace={"cluster": Cluster(3)})
    completer.disable_matchers = [m.__qualname__ for m in completer.matchers if "jedi" not in m.__name__]
    with provisionalcompleter():
        assert offered in [completion.text for completion in completer.completions(typed, len(typed))]


def test_a_step_breaks_its_line_between_words():
    step = Cluster(3).step()
    first, second = in_a_cell(step)["text/plain"].splitlines()

    assert f"{first} {second}" == repr(step)


def test_a_card_puts_no_spaces_into_a_long_text():
    assert "x" * 120 in words_on_card(Entry(1, "x" * 120))


def test_a_log_shows_an_entry_whose_arguments_were_swapped():
    log = Cluster(1)["S1"].log.append(Entry(MARKUP, 1))

    assert "term &lt;i&gt;" in words_on_card(log)
