"""Someone who clicks is refused without Python, and someone who calls a method still gets its advice."""

import ast
import pickle
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

import raft_lab
from raft_lab import ActionRefused, Cluster, PrimaryAndBackup
from raft_lab.kube.scenarios import three_pods
from raft_lab.sim import scenarios
from raft_lab.view.elections.session import ElectionSession
from raft_lab.view.lab.encoding import frames
from raft_lab.view.lab.session import LabSession
from raft_lab.view.payload import error_text

PYTHON = re.compile(r"\b(cluster|electors)\.\w|\w\(|[a-z]_[a-z]|\w=\S|[a-z]Error\b")
PACKAGE = Path(raft_lab.__file__).parent
BEHIND_CLICKS = ["sim/actions/*.py", "kube/pods/actions.py", "view/lab/requests.py", "view/elections/requests.py"]


def refusals_of(session_class, subject, requests):
    sent = []
    more = [lambda name, value: None] if session_class is LabSession else []
    session = session_class(subject, sent.append, *more)
    if session_class is LabSession:
        session.tape()
    for request in requests:
        session.receive(request)
    return {message["text"] for message in sent if message.get("type") == "refused"}


def troubled() -> Cluster:
    cluster = scenarios.led(4)
    cluster.propose("set x 1")
    cluster.crash("S2")
    cluster.pause("S3")
    cluster.cut("S1", "S4")
    return cluster


def at_its_limit() -> Cluster:
    cluster = scenarios.led(3)
    cluster.step_limit = 1
    return cluster


def clicks_in(cluster: Cluster) -> Iterator[dict]:
    """Yield what the lab's menus and forms can send, also if they are out of date or wrongly filled in."""
    on_server = ["timeout", "heartbeat", "crash", "restart", "wipe", "pause", "wake", "compact", "boot"]
    calls = [("heal", []), ("boot", ["S9"]), ("partition", [list(cluster.servers)]), ("order", ["", "14", ""])]
    for server in cluster.servers:
        calls += [(verb, [server]) for verb in on_server]
        calls += [(verb, ["S1", server]) for verb in ("cut", "mend", "transfer_leadership")]
        calls += [("propose", [server, "set x 1"]), ("read", [server, "lease"]), ("reconfigure", [server, ["S1"], []])]
        calls += [("set_latency", ["S1", server, -1]), ("order", ["Ben", "two words", server])]
    for message in frames.frame(cluster.now)["messages"]:
        calls += [("deliver", [message]), ("release", [message]), ("delay", [message, 0])]
    at = cluster.now.id
    yield from ({"do": "act", "verb": verb, "args": args, "at": at} for verb, args in calls)
    yield {"do": "step", "count": 1, "at": at}


@pytest.mark.slow
@pytest.mark.parametrize("make", [troubled, at_its_limit, lambda: Cluster(2, server=PrimaryAndBackup)])
def test_no_click_in_a_lab_is_refused_with_python(make):
    cluster = make()
    refusals = refusals_of(LabSession, cluster, list(clicks_in(cluster)))
    assert len(refusals) > 5
    assert list(filter(PYTHON.search, refusals)) == []


def test_no_menu_explains_a_grey_action_with_python():
    frame = frames.frame(troubled().now)
    reasons = {why for part in ("servers", "messages") for one in frame[part].values() for why in one["can"].values()}
    assert "S2 has crashed; restart it first" in reasons
    assert list(filter(PYTHON.search, reasons)) == []


@pytest.mark.slow
def test_no_click_on_a_pod_is_refused_with_python():
    verbs = ["restart", "resume", "mend", "pause", "pause", "cut", "cut", "crash", "crash", "pause", "cut", "clock"]
    clicks = [{"do": verb, "pod": "pod-a", "seconds": 5, "speed": 2} for verb in verbs]
    usual = {"do": "try", "lease_duration": 15, "renew_deadline": 10, "retry_period": 2, "clock": 1, "pause": 30}
    clicks += [{**usual, name: 0} for name in ("lease_duration", "renew_deadline", "retry_period", "clock")]
    refusals = refusals_of(ElectionSession, three_pods(), clicks)
    assert "pod-a is still running" in refusals
    assert list(filter(PYTHON.search, refusals)) == []


def refusing_statements(tree: ast.AST) -> Iterator[ast.AST]:
    for node in ast.walk(tree):
        if isinstance(node, ast.Raise) and ast.unparse(node).startswith("raise ActionRefused"):
            yield node
        elif isinstance(node, ast.FunctionDef) and node.name in ("refusal", "refused_by"):
            yield from (part for part in ast.walk(node) if isinstance(part, ast.Return))


def texts_for_pictures(node: ast.AST) -> Iterator[str]:
    if isinstance(node, ast.Constant) and isinstance(node.value, str):
        yield node.value
    elif isinstance(node, ast.Call) and ast.unparse(node.func) == "with_python":
        yield from texts_for_pictures(node.args[0])
    elif not isinstance(node, ast.FormattedValue):
        for child in ast.iter_child_nodes(node):
            yield from texts_for_pictures(child)


@pytest.mark.slow
@pytest.mark.parametrize("pattern", BEHIND_CLICKS)
def test_a_new_refusal_puts_its_python_into_with_python(pattern):
    trees = [ast.parse(path.read_text(encoding="utf-8")) for path in PACKAGE.glob(pattern)]
    texts = [text for tree in trees for node in refusing_statements(tree) for text in texts_for_pictures(node)]
    assert texts
    assert list(filter(PYTHON.search, texts)) == []


def test_a_caller_in_python_keeps_the_advice():
    with pytest.raises(ActionRefused, match=r"restart it first: cluster\.restart\('S2'\)") as refused:
        troubled().timeout("S2")
    assert error_text(pickle.loads(pickle.dumps(refused.value))) == "S2 has crashed; restart it first"
