"""In a real JupyterLab, no output takes a user's text for a formula."""

import pytest

from browser.driver import expect
from browser.notebook import Notebook, write_notebook

pytestmark = pytest.mark.browser

LOGGED = "Failed to heartbeat to 10.0.0.2:8300: lookup $ or $ failed: no such host"
OUTPUTS = r"""
from IPython.display import HTML
from raft_lab import KV, Cluster, check_linearizable, replay
from raft_lab.course.exercises.feedback.card import boxed
from raft_lab.kv import etcd
from raft_lab.view.charts import bars

TEXT = r"$5 or $6 \(x\)"
store = KV(3)
store.put("ben", TEXT)
cluster = Cluster([TEXT, "B", "C"])
cluster.elect(TEXT)
cluster.run_until(cluster.propose(f"set ben {TEXT}"))
logs = cluster.tables.logs

display(store.history(), check_linearizable(store.history(), etcd()), store.get("ben"), HTML(boxed(TEXT)))
display(cluster, cluster[TEXT], cluster.messages, cluster.operations)
display(logs, logs[logs.committed], cluster.tables.ledger, cluster.tables.servers, cluster.tables.events)
display(cluster.timeline(), bars([{"x": TEXT, "y": 1, "group": TEXT}], x="x", y="y", group="group"))
display(replay("dollars.log"))
display(HTML("<p id='formula'>$x^2$</p>"))
"""


def test_dollar_signs_in_pictures_tables_charts_and_logs_are_no_formula(page, jupyter):
    (jupyter.root / "dollars.log").write_text(f"2024/02/01 09:00:02 [ERR] raft: {LOGGED}\n", encoding="utf-8")
    notebook = Notebook(page, jupyter, write_notebook(jupyter.scratch, OUTPUTS))
    notebook.run_all()

    expect(page.locator("#formula mjx-container")).to_have_count(1)  # so MathJax has done its work
    expect(page.locator(".js-plotly-plot").filter(has_text=r"$5 or $6 \(x\)")).to_have_count(2)
    expect(page.locator("mjx-container, .js-plotly-plot [class*=math-group]")).to_have_count(1)
    expect(page.locator(".raft-history").first).to_contain_text("$5 or $6")
    expect(page.locator(".jp-OutputArea").first).to_contain_text(LOGGED)
