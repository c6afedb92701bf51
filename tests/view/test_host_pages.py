"""Outputs keep their look on other people's pages: in dark themes, and in shadow roots."""

import json
from pathlib import Path

import pytest

from raft_lab import Cluster, History, Operation, check_linearizable, explore
from raft_lab.course import course_map
from raft_lab.view.histories.picture import html
from view.every_widget import every_widget
from view.lab_page import PAGE

pytestmark = pytest.mark.browser

READERS = Path(__file__).with_name("host_pages.js")
DARK_HOST = """
:root { color-scheme: dark; --jp-layout-color1: white; --jp-ui-font-color1: #d5d5d5; }
body { background: #1f1f1f; color: #ccc; }"""
"""The dark themes of VS Code and Colab have pale text, but their scripts for widgets say that the paper is white."""
SHOW_TWICE = """async ([code, css, state]) => {
  await start(await importCode(code), css, JSON.parse(state), 998);
  const el = document.createElement("div");
  el.style.width = "998px";
  views.push({ el, close: await module.default.render({ model: new Model(JSON.parse(state)), el }) });
  document.body.appendChild(document.createElement("div")).attachShadow({ mode: "open" }).append(el);
  for (let paintings = 0; paintings < 3; paintings++) await new Promise(requestAnimationFrame);
}"""
FONTS = "views.map(({ el }) => getComputedStyle(el.querySelector('.raft-lab')).fontFamily.split(',')[0])"


@pytest.mark.nightly
def test_every_widget_is_readable_in_a_dark_host_and_has_its_styles_in_a_shadow_root(lab):
    page = lab.page
    page.add_script_tag(path=READERS)
    problems = {}
    states = {state.pop("_esm"): state for state in (widget.get_state() for widget in every_widget())}
    for script, state in states.items():
        page.evaluate("views.forEach((view) => view.close?.())")
        page.set_content(PAGE)
        page.evaluate(SHOW_TWICE, [script, DARK_HOST, json.dumps(state)])
        faint, fonts = page.evaluate("faintTexts()"), page.evaluate(FONTS)
        if faint or fonts != ["Inter", "Inter"]:
            problems[script.partition("\n")[0]] = (faint, fonts)
    assert problems == {}


def test_outputs_without_a_script_are_readable_in_a_dark_host(lab):
    history = History([Operation("Ben", "read", "x", called=0, returned=1)])
    outputs = [
        html(history, check_linearizable(history)),
        course_map()._repr_html_(),
        explore(Cluster(1), term=1)._repr_html_(),
    ]
    lab.page.set_content(f"<!doctype html><style>{DARK_HOST}</style>{''.join(outputs)}")
    lab.page.add_script_tag(path=READERS)
    assert lab.page.evaluate("faintTexts()") == []
