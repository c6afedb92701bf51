"""The sessions of both labs work without a notebook: any host that carries JSON can drive them."""

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

pytestmark = pytest.mark.slow

HEAVY = {"ipywidgets", "anywidget", "traitlets", "pandas", "plotly"}

A_LAB = """
from raft_lab import Cluster
from raft_lab.view.lab.session import LabSession

sent, published = [], {}
cluster = Cluster(3)
session = LabSession(cluster, sent.append, published.__setitem__, title="No notebook", show="logs")
opening = session.tape()
stop_listening = session.listen()
session.receive({"do": "act", "verb": "timeout", "args": ["S2"], "n": 1})
session.receive({"do": "act", "verb": "fly", "args": [], "n": 2})
session.ask("which server wins?")
cluster.crash("S3")
stop_listening()
cluster.restart("S3")
result = {"opening": opening, "sent": sent, "published": published}
"""

AN_ELECTION = """
from raft_lab.kube.scenarios import three_pods
from raft_lab.view.elections.session import ElectionSession

sent = []
electors = three_pods()
session = ElectionSession(electors, sent.append, title="No notebook")
opening = session.whole()
session.receive({"do": "crash", "pod": "pod-b"})
session.receive({"do": "fly", "n": 2})
session.stop_listening()
electors.run(1)
result = {"opening": opening, "sent": sent}
"""


def result_in_a_new_process(script: str) -> dict[str, Any]:
    """Run a script, and return its `result` after a trip through JSON. Check that it imported nothing heavy."""
    code = f"{script}\nimport json, sys\nprint(json.dumps([result, list(sys.modules)]))"
    done = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, cwd=Path(__file__).parents[2])
    assert done.returncode == 0, done.stderr
    result, modules = json.loads(done.stdout)
    assert HEAVY & set(modules) == set()
    return result


def test_a_lab_session_needs_no_library_for_widgets_tables_or_charts() -> None:
    result = result_in_a_new_process(A_LAB)
    clicked, refused, crashed = result["sent"]  # and nothing after the session stopped listening
    assert result["opening"]["title"] == "No notebook"
    assert [(step["verb"], step["actor"]) for step in clicked["steps"]] == [("timeout", "S2")]
    assert (refused["type"], refused["heard"], refused["steps"]) == ("refused", 2, [])
    assert [(step["verb"], step["actor"]) for step in crashed["steps"]] == [("crash", "S3")]
    assert result["published"]["options"]["show"] == ["logs"]
    assert result["published"]["options"]["ask"]["kind"] == "winner"


def test_an_election_session_needs_no_library_for_widgets_tables_or_charts() -> None:
    result = result_in_a_new_process(AN_ELECTION)
    crashed, _, refused = result["sent"]  # and nothing after the session stopped listening
    assert result["opening"]["pods"] == ["pod-a", "pod-b", "pod-c"]
    assert "crash" in crashed["news"]["code"]
    assert "down" in [span["text"] for span in crashed["news"]["open"] if span["lane"] == "pod-b"]
    assert refused == {"type": "refused", "text": "this picture cannot do that: {'do': 'fly'}", "heard": 2}
