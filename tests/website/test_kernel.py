"""The Python behind a page. It replaces libraries for good, so each conversation has a process of its own."""

import json
import subprocess
import sys

import pytest
import rpds
from hypothesis import given, settings, strategies as st

from raft_lab.tools.website.kernel import persistent
from raft_lab.tools.website.kernel.widgets import VIEW

pytestmark = pytest.mark.slow

WORKER = """\
import json, sys
from raft_lab.tools.website.kernel.conversation import Conversation

news = []
conversation = Conversation(sys.argv[1], lambda text: news.append(json.loads(text)))
for number, request in enumerate(json.load(sys.stdin), 1):
    shown = [item["output"]["data"] for item in news if "data" in item.get("output", {})]
    views = [view for data in shown for view in data.values() if isinstance(view, dict)]
    conversation.receive(json.dumps({"number": number, "widget": views and views[-1]["id"], **request}))
json.dump({"news": news, "modules": list(sys.modules)}, sys.__stdout__)
"""


@pytest.fixture
def talk(tmp_path):
    """Return a function that sends requests, of which a text is one to run it. Others go to the latest widget."""

    def talked(role, *requests):
        requests = [{"do": "run", "text": request} if isinstance(request, str) else request for request in requests]
        command = [sys.executable, "-c", WORKER, role]
        done = subprocess.run(command, input=json.dumps(requests), cwd=tmp_path, capture_output=True, text=True)
        assert done.returncode == 0, done.stderr
        return json.loads(done.stdout)

    return talked


def outputs_of(heard, run):
    return [item["output"] for item in heard["news"] if item.get("run") == run]


def test_cells_share_their_variables_and_show_what_a_notebook_would(talk):
    heard = talk("cells", "seat = 14", "print('Ben')\nseat + 1", "seat;", "1 / 0", "import sys\nsys.exit()", "seat")
    assert outputs_of(heard, 1) == outputs_of(heard, 3) == []
    *printed, value = outputs_of(heard, 2)
    assert "".join(output["text"] for output in printed) == "Ben\n"
    assert value["data"] == {"text/plain": "15"}
    assert "ZeroDivisionError: division by zero" in outputs_of(heard, 4)[0]["traceback"]
    assert [item["ok"] for item in heard["news"] if "done" in item] == [True, True, True, False, False, True]


def test_a_cell_cannot_check_a_class_that_only_its_earlier_version_has_defined(talk):
    sources = ["class Right: pass\nRight", "class Renamed: pass\nRight", "Right"]
    heard = talk("cells", *({"do": "run", "text": text, "cell": "answer"} for text in sources), "Right, Renamed")
    assert [item["ok"] for item in heard["news"] if "done" in item] == [True, False, False, True]


def test_a_cell_cannot_flood_the_page_or_wait_for_the_keyboard(talk):
    floods = ["print(14)", "print(14, end='')", "display(14)", "print(14); display(14)"]
    heard = talk("cells", *(f"for _ in range(30_000): {flood}" for flood in floods), "input()")
    assert [len(outputs_of(heard, run)) for run in (1, 2, 3, 4)] == [4001, 20_001, 201, 301]
    assert all("more than this page" in outputs_of(heard, run)[-1]["text"] for run in (1, 2, 3, 4))
    assert "cannot read from the keyboard" in outputs_of(heard, 5)[-1]["evalue"]


def test_a_lab_answers_without_jupyter_and_repeats_silently(talk):
    step = {"do": "send", "message": {"do": "step", "count": 1}}
    heard = talk("cells", "from raft_lab import Cluster\nCluster(3).lab()", {**step, "is_repeated": True}, step)
    assert outputs_of(heard, 1)[0]["data"][VIEW]["kind"] == "lab/lab.js"
    assert [item["message"]["cursor"] for item in heard["news"] if "message" in item] == [2]
    assert {"ipywidgets", "ipykernel", "pandas", "plotly"}.isdisjoint(heard["modules"])


def test_a_python_for_links_cannot_run_code(talk, tmp_path):
    heard = talk("links", "open('written', 'w')", "raft-lab:1;3;step:5")
    assert outputs_of(heard, 1)[0]["output_type"] == "error"
    assert VIEW in outputs_of(heard, 2)[0]["data"]
    assert not (tmp_path / "written").exists()
    assert "raft_lab.tools.website.kernel.cells" not in heard["modules"]


def test_the_page_hears_of_the_files_in_my_raft_that_a_cell_has_changed(talk):
    files = {"my_raft/kept.py": "1", "my_raft/deleted.py": "2", "01-leader-election.html": ""}
    source = "import os\nos.remove('my_raft/deleted.py')\nopen('my_raft/new.py', 'w').close()"
    heard = talk("cells", {"do": "fill", "files": files}, source, "pass")
    assert [item["files"] for item in heard["news"] if "files" in item] == [
        {"my_raft/deleted.py": None, "my_raft/new.py": ""}
    ]


@settings(derandomize=True, max_examples=50, deadline=None)
@given(st.lists(st.tuples(st.sampled_from(["insert", "discard"]), st.integers(0, 5))))
def test_the_replacements_for_rpds_have_the_same_content_as_the_real_ones(changes):
    maps = [persistent.HashTrieMap(), rpds.HashTrieMap()]
    sets = [persistent.HashTrieSet(), rpds.HashTrieSet()]
    for number, (change, key) in enumerate(changes):
        maps = [one.insert(key, number) if change == "insert" else one.discard(key) for one in maps]
        sets = [getattr(one, change)(key) for one in sets]
    assert dict(maps[0].items()) == dict(maps[1].items())
    assert set(sets[0]) == set(sets[1])
