"""A `print` in a page helps to debug a few steps, and floods nothing."""

import io
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import redirect_stdout
from types import SimpleNamespace

import pytest

from one_page.written_pages import on_message, page_with
from raft_lab import Cluster, as_server
from raft_lab.guard import printing
from raft_lab.guard.printing import PAUSE_S, REST_OF_STEPS, SHOWN_OF_STEPS, printing_to, silence

SHORTENED = "got one\n" * SHOWN_OF_STEPS + REST_OF_STEPS


@pytest.fixture(autouse=True)
def notebook(monkeypatch):
    """Let the test choose the running cell and the time."""
    notebook = SimpleNamespace(execution_count=1, seconds=0)
    monkeypatch.setitem(sys.modules, "IPython", SimpleNamespace(get_ipython=lambda: notebook))
    monkeypatch.setattr(printing, "time", SimpleNamespace(monotonic=lambda: notebook.seconds))
    return notebook


def talkative(line="print('got', 'one')"):
    return Cluster(3, server=as_server(page_with(*on_message(line))))


def test_a_long_run_shows_its_first_lines_and_the_cells_own_prints(capsys):
    usual, cluster = sys.stdout, talkative()
    for _ in range(10):
        cluster.run(100)
    print("done")
    assert capsys.readouterr().out == SHORTENED + "done\n"
    assert sys.stdout is usual


@pytest.mark.parametrize("line", ["print('x' * 3000, end='')", "import sys; sys.stderr.write('x\\n')"])
def test_other_ways_to_print_are_limited_too(line, capsys):
    talkative(line).run(1000)
    assert "".join(capsys.readouterr()).splitlines(keepends=True)[SHOWN_OF_STEPS:] == [REST_OF_STEPS]


@pytest.mark.parametrize("change", [{"execution_count": 2}, {"seconds": PAUSE_S}])
def test_a_few_steps_print_again_in_a_new_cell_or_after_a_pause(change, notebook, capsys):
    cluster = talkative()
    cluster.run(1000)
    capsys.readouterr()
    vars(notebook).update(change)
    cluster.run(100)
    assert set(capsys.readouterr().out.splitlines()) == {"got one"}


def test_servers_in_the_background_do_not_print_into_later_cells_or_checks(notebook, capsys):
    cluster = talkative()
    with ThreadPoolExecutor(1) as background:
        background.submit(cluster.run, 1000).result()
        notebook.execution_count += 1
        with silence():
            background.submit(cluster.run, 200).result()
    assert capsys.readouterr().out == SHORTENED


def test_checks_and_hidden_rehearsals_do_not_use_up_the_lines(capsys):
    cluster, checked = talkative(), io.StringIO()
    with printing_to(checked):
        cluster.run(1000)
    with redirect_stdout(io.StringIO()):
        cluster.run(1000)
    cluster.run(1000)
    assert checked.getvalue().count("got one") > SHOWN_OF_STEPS
    assert capsys.readouterr().out == SHORTENED
