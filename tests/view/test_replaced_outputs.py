"""Running a lab's cell again frees the old lab, unless the notebook can still reach it."""

import gc

import pytest

from course.kernel import Kernel


@pytest.fixture
def run():
    """Return a function that runs a cell as JupyterLab does, and returns the notebook's variables."""
    with Kernel() as kernel:
        kernel.shell.display_formatter.mimebundle_formatter.enabled = True

        def run_cell(code, cell):
            kernel.shell.get_parent = lambda: {"metadata": {"cellId": cell}}
            kernel.run(code)
            assert kernel.error is None
            return kernel.shell.user_ns

        run_cell("import weakref\nfrom raft_lab import Cluster\nclusters = []", "setup")
        yield run_cell


@pytest.mark.slow
def test_only_the_results_that_ipython_names_with_underscores_stay(run):
    for _ in range(8):
        names = run("cluster = Cluster(3)\nclusters.append(weakref.ref(cluster))\ncluster.lab()", "lab")
    gc.collect()

    assert [cluster() is not None for cluster in names["clusters"]] == [False] * 5 + [True] * 3


@pytest.mark.parametrize(
    "keeping", ["first = lab", "labs = {'first': [lab]}", "lab"], ids=["a variable", "a dict", "another cell"]
)
def test_a_lab_that_is_still_in_use_stays_open(run, keeping):
    old = run("lab = Cluster(3).lab()\nlab", "lab")["lab"]
    run(keeping, "other")
    run("lab = Cluster(3).lab()\nlab", "lab")
    assert old.comm is not None

    run("first = labs = None\nCluster(3).lab()", "other")
    assert old.comm is None


def test_a_lab_in_a_box_of_another_cell_stays_open(run):
    old = run("lab = Cluster(3).lab()\nlab", "lab")["lab"]
    run("from ipywidgets import HBox, VBox\ndisplay(VBox([HBox([lab])]))", "box")
    run("lab = Cluster(3).lab()\nlab", "lab")
    assert old.comm is not None
