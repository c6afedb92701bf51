"""Draw the guides' charts with each page's own code. In the folder tests/, run:

python -m manual.experiment_picture
"""

from pathlib import Path
from typing import Any

from browser.chromium import ARGUMENTS, find_chromium
from browser.driver import sync_playwright
from manual.examples import examples_of

LESSONS = Path(__file__).parents[2] / "lessons"


def figure_of(guide: str) -> Any:
    """Run the page's examples until one has made `figure`, and return that."""
    names: dict[str, Any] = {}
    for example in examples_of((LESSONS / "manual" / guide).read_text(encoding="utf-8")):
        exec(example.code, names)
        if "figure" in names:
            break
    return names["figure"]


def draw(guide: str, picture: str) -> None:
    figure = figure_of(guide)
    figure.update_layout(width=720, height=300, font_size=14, margin={"l": 60, "r": 20, "t": 20, "b": 50})
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS)
        page = browser.new_page(device_scale_factor=1.5)
        page.set_content(figure.to_html(config={"staticPlot": True}))
        page.locator(".point").first.wait_for()
        page.locator(".plotly-graph-div").screenshot(path=LESSONS / "images" / picture)
        browser.close()


if __name__ == "__main__":
    draw("experiments.md", "experiment.png")
    draw("your-own-project.md", "project.png")
