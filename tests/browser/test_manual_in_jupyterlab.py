"""The manual in the JupyterLab that `raft-lab lessons` starts."""

import shutil
import sys
from pathlib import Path

import pytest

from browser.driver import expect
from browser.jupyter import LESSONS, own_env, serving
from raft_lab.cli.jupyterlab import jupyterlab_environment

pytestmark = pytest.mark.browser

FILLER = "Some words.\n\n" * 80


def test_links_reach_the_anchors_of_github(page, jupyter):
    (jupyter.root / "first.md").write_text("# First\n\n[Onward](second.md#adas-vote-and-more)\n")
    second = f"# Second\n\n## Hint\n\n{FILLER}## Ada's `vote`, and more\n\n[Again](#hint-1)\n\n{FILLER}## Hint\n"
    (jupyter.root / "second.md").write_text(second)
    if not page.url.startswith(jupyter.url):
        page.goto(f"{jupyter.url}/lab")
    page.wait_for_function("window.jupyterapp?.restored.then(() => true)")
    page.evaluate("void jupyterapp.commands.execute('markdownviewer:open', { path: 'first.md' })")

    page.get_by_role("link", name="Onward").click()
    expect(page.get_by_role("heading", name="Ada's vote, and more")).to_be_in_viewport()
    page.get_by_role("link", name="Again").click()
    expect(page.get_by_role("heading", name="Hint").last).to_be_in_viewport()


@pytest.mark.nightly
def test_with_our_settings_the_manual_opens_rendered_and_leads_to_a_section_of_another_page(own_page, tmp_path):
    manual = shutil.copytree(LESSONS, tmp_path / "lessons") / "manual"
    (manual / "README.md").write_text("[Onward](hosting.md#teach-on-jupyterhub)")
    env = own_env(tmp_path) | {"JUPYTER_CONFIG_PATH": jupyterlab_environment()["JUPYTER_CONFIG_PATH"]}
    own_page.set_default_timeout(60_000)

    with serving(Path(sys.executable), manual, env, tmp_path / "log") as jupyter:
        own_page.goto(f"{jupyter.url}/lab")
        own_page.locator(".jp-DirListing-item", has_text="README.md").dblclick()
        own_page.get_by_role("link", name="Onward").click()
        expect(own_page.get_by_role("heading", name="Teach on JupyterHub")).to_be_in_viewport()
