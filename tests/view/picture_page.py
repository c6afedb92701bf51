"""Show a picture on a plain page, with a model that has nothing but `get`."""

from typing import Any

from raft_lab.view.widget import Picture

_SHOW = """async ([code, state]) => {
  const { default: widget } = await import(URL.createObjectURL(new Blob([code], { type: "text/javascript" })));
  await widget.render({ model: { get: (name) => state[name] }, el: document.querySelector("main") });
}"""


def show(page: Any, picture: Picture) -> Any:
    """Show a picture, and return the page."""
    page.set_content("<!doctype html><main></main>")
    page.evaluate(_SHOW, [picture._esm, picture.get_state("data")])
    return page
