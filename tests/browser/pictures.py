"""Take the pictures in `lessons/images`, in a real JupyterLab. `animation.py` records the animation.

python -m browser.pictures                # in the folder tests; needs pillow, Go, Kubernetes, and the font Inter
python -m browser.pictures game incident  # some of them
"""

from __future__ import annotations

import io
import subprocess
import sys
import tempfile
from collections.abc import Callable
from functools import partial
from pathlib import Path

from PIL import Image, ImageOps

from browser.chromium import ARGUMENTS, find_chromium
from browser.driver import Browser, Locator, sync_playwright
from browser.jupyter import Jupyter, running_jupyter
from browser.moments import PICTURES
from browser.notebook import Notebook, close_notebooks, write_notebook
from course.answer_cells import filled_in
from course.pages import PLAIN
from course.wrong import WRONG
from grading.handed_in import cell, notebook
from manual.examples import examples_of
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.scenes import compaction, election, etcd, kubernetes, membership, replication
from raft_lab.raft.messages import RequestVote
from raft_lab.view.widget import Widget
from view.gallery import NOTEBOOK_ON_A_LAPTOP, Shown
from view.workbench_runs import longer_but_older_log

TESTS = Path(__file__).parents[1]
WIDTH = 838  # of a README on GitHub
SHARPNESS = 2
COLOURS = 256
TILE = (780, 420)  # a lesson's picture in the README, in which two stand side by side
GUIDES = ("stepping", "election", "replication", "compaction", "membership", "clients", "store", "pods")
# For each lesson: a scene, what to press in it, and the box around its one idea, as left, top, right and bottom.
SCENES = {
    "election": (election.the_network_heals, [], (215, 52, 680, 305)),
    "replication": (replication.a_little_later, ["main"] * 3, (4, 128, 480, 415)),
    "compaction": (compaction.ada_cuts_the_log, ["End"], (435, 80, 994, 400)),
    "membership": (membership.ada_adds_a_step, [], (176, 110, 822, 448)),
    "store": (etcd.two_workers_count, ["Home", "ArrowRight", "ArrowRight"], (4, 112, 600, 432)),
    "pods": (kubernetes.three_pods_and_a_printer, [], (268, 62, 994, 292)),
}

# A first attempt, because the README must not show the answer to a task.
_HASTY_VOTER = """\
from raft_lab import Shop
from raft_lab.raft.messages import RequestVoteReply


class Mine(Shop):
    def on_request_vote(self, m):
        is_long_enough = m.last_log_index >= self.log.last_index
        if is_long_enough:
            self.voted_for = m.src
        self.send(RequestVoteReply(self.id, m.src, self.current_term, is_long_enough))
"""
_SCREEN = {"device_scale_factor": SHARPNESS, "reduced_motion": "reduce"}
_ONLY_CELLS = f"""
.jp-Notebook .jp-Cell {{ width: {WIDTH}px; padding: 0 0 6px; --jp-code-font-size: 15px; }}
.jp-InputPrompt, .jp-OutputPrompt, .jp-Collapser, .jp-cell-toolbar, .jp-OutputArea-promptOverlay {{
  display: none !important;
}}
.jp-Cell .jp-InputArea-editor {{ padding: 6px; border-radius: 8px; }}
"""
_TABLE_BESIDE_CHART = """
.jp-OutputArea { display: grid !important; grid-template-columns: auto 1fr; align-items: center; gap: 8px; }
.jp-OutputArea-child:has(.raft-lab) { grid-column: span 2; }
.jp-OutputArea-child:has(table.dataframe) { width: 396px; }
table.dataframe { font: 12px Inter !important; }
.jp-RenderedHTMLCommon { padding: 0 !important; }
"""


class Studio:
    """A JupyterLab in which only the cells of a notebook can be seen."""

    def __init__(self, browser: Browser, jupyter: Jupyter) -> None:
        self.jupyter = jupyter
        self.page = browser.new_page(**_SCREEN, viewport={"width": 1400, "height": 1900})
        self.page.set_default_timeout(120_000)

    def run(self, name: str, *cells: str) -> Locator:
        """Run these cells in a new notebook, and return them."""
        close_notebooks(self.page)
        self.jupyter.stop_kernels()
        self.notebook = Notebook(self.page, self.jupyter, write_notebook(self.jupyter.root / f"{name}.ipynb", *cells))
        self.page.add_style_tag(content=_ONLY_CELLS)
        self.notebook.run_all()
        assert self.notebook.errors() == []
        return self.page.locator(".jp-CodeCell")

    def shoot(self, element: Locator) -> Image.Image:
        """Return a picture of an element, once it is at rest."""
        self.page.evaluate("document.activeElement.blur()")  # or it would have a frame
        self.page.mouse.move(1, 1)
        self.page.wait_for_timeout(1500)
        return Image.open(io.BytesIO(self.page.screenshot(clip=element.bounding_box()))).convert("RGB")

    def shoot_scene(self, scene: Widget, presses: list[str]) -> Image.Image:
        """Return a picture of a scene on a laptop, after presses of its "main" button, or of keys on its handle."""
        page = self.page.context.browser.new_page(**_SCREEN, viewport=NOTEBOOK_ON_A_LAPTOP)
        shown = Shown(page, scene)
        for press in presses:
            if press == "main":
                page.locator(".rl-main").click()
            else:
                page.get_by_role("slider").first.press(press)
            shown.settle()
        page.evaluate("document.activeElement.blur()")
        picture = Image.open(io.BytesIO(shown.root.screenshot())).convert("RGB")
        page.close()
        return picture

    def command(self, arguments: str) -> None:
        """Run `raft-lab` in the notebooks' folder. Its exit code may say that it has found a mistake."""
        subprocess.run([sys.executable, "-m", "raft_lab", *arguments.split()], cwd=self.jupyter.root, check=False)

    def shoot_page(self, file: str, down_to: str, margin: int = 14) -> Image.Image:
        """Return a picture of a web page in the notebooks' folder, from its top to below an element."""
        page = self.page.context.browser.new_page(**_SCREEN, viewport={"width": WIDTH, "height": 1900})
        page.goto((self.jupyter.root / file).as_uri())
        page.wait_for_timeout(1500)
        last = page.locator(down_to).first.bounding_box()
        clip = {"x": 0, "y": 0, "width": WIDTH, "height": last["y"] + last["height"] + margin}
        picture = Image.open(io.BytesIO(page.screenshot(clip=clip))).convert("RGB")
        page.close()
        return ImageOps.expand(ImageOps.crop(picture, SHARPNESS), SHARPNESS, "#d1d1d1")


def python(studio: Studio) -> Image.Image:
    """The lab, the table and the chart that the README's example gives."""
    readme = (TESTS.parent / "README.md").read_text(encoding="utf-8")
    code = next(example.code for example in examples_of(readme) if example.language == "python")
    cell = studio.run("python", code)
    style = studio.page.add_style_tag(content=_TABLE_BESIDE_CHART)
    studio.notebook.run_all()  # a chart takes its width when it is drawn
    studio.notebook.lab()
    cell.locator(".main-svg").first.wait_for()
    picture = studio.shoot(cell.locator(".jp-OutputArea"))
    style.evaluate("style => style.remove()")
    return picture


def fence(studio: Studio) -> Image.Image:
    """A pause that sells a seat twice, and below it the same pause with a fence."""
    harm, fenced = (studio.shoot_scene(kubernetes.the_fence(), [*["ArrowRight"] * 9, *more]) for more in ([], ["main"]))
    picture = Image.new("RGB", (harm.width, harm.height + fenced.height + 16), "white")
    picture.paste(harm)
    picture.paste(fenced, (0, harm.height + 16))
    return picture


def workbench(studio: Studio) -> Image.Image:
    """The step at which a student's voter grants a vote that Raft refuses."""
    cluster = longer_but_older_log(_HASTY_VOTER)
    requests = [step for step in cluster.history if isinstance(getattr(step.action, "message", None), RequestVote)]
    cluster.goto(requests[-1].id)
    return studio.shoot_scene(cluster.lab(show="code"), [])


def shortest_run(studio: Studio) -> Image.Image:
    """A wrong line, and the end of the shortest run that shows its harm."""
    cells = studio.run(
        "shortest-run",
        "from raft_lab import Cluster, Server, explore",
        "class Mine(Server):\n"
        "    def may_vote_for(self, candidate):\n"
        "        return True  # even if this server has already voted\n\n"
        'result = explore(Cluster(3, server=Mine), invariants=["Election Safety"])\n'
        'result.counterexample.lab(show="ring")',
    )
    studio.notebook.lab().root.press("End")
    return studio.shoot(cells.nth(1))


def game(studio: Studio) -> Image.Image:
    """A level of the game, one move before the win."""
    studio.run("game", "import raft_lab\nraft_lab.play(2)")
    for handle in ("move='tear S1'", "move='timer S2'", "customer=Ben", "place=S2", "customer=Noor"):
        studio.page.click(f"[data-{handle}]")
        studio.page.wait_for_timeout(1000)
    return studio.shoot(studio.page.locator(".rl-game"))


def any_language(studio: Studio) -> Image.Image:
    """A Raft in Go, with a mistake that `fuzz` finds."""
    program = studio.jupyter.root / "my-raft"
    build = ["go", "build", "-ldflags=-X main.bug=ignores-logs", "-o", program, "."]
    subprocess.run(build, cwd=TESTS / "programs" / "go", check=True)
    cells = studio.run(
        "any-language",
        "from raft_lab import fuzz, program",
        'report = fuzz(program("./my-raft"), level=2)  # compiled from Go\nreport.whole_run.lab(show="ring")',
    )
    studio.notebook.lab().root.press("End")
    return studio.shoot(cells.nth(1))


def incident(studio: Studio) -> Image.Image:
    """The logs of a real etcd in which one member has lost its data."""
    log = TESTS / "replay" / "etcd_clusters" / "wiped.3.5-json.log.gz"
    (studio.jupyter.root / "etcd.log.gz").write_bytes(log.read_bytes())
    studio.command("replay etcd.log.gz --output incident.html")
    return studio.shoot_page("incident.html", down_to=".rl-band", margin=0)


def kubectl(studio: Studio) -> Image.Image:
    """The real kubectl reads the Lease, after a paused pod and its successor have both worked."""
    cells = studio.run(
        "kubernetes",
        "from raft_lab.tools import serve\nfrom raft_lab.kube import lease_trial\n"
        f"%env KUBECACHEDIR={studio.jupyter.root / 'cache'}\n"
        'pods = lease_trial(fencing="resourceVersion")',
        "with serve.kubernetes(pods.cluster) as k8s:\n"
        "    !kubectl --kubeconfig {k8s.kubeconfig} get lease demo -o yaml | grep holder\n"
        "pods.lab()",
    )
    studio.page.locator(".rl-electors").wait_for()
    return studio.shoot(cells.nth(1))


def real_kubernetes(studio: Studio) -> Image.Image:
    """The real control plane has sold seat 14 twice, on a page that does not compare the logs."""
    cells = studio.run(
        "real-kubernetes",
        PLAIN.replace(" and is_up_to_date", ""),
        "from raft_lab import as_server\nfrom raft_lab.kv import KVServer\nfrom raft_lab.tools import serve\n"
        "serve.real_kubernetes(as_server(Raft, KVServer))",
    )
    studio.page.add_style_tag(content=".jp-Notebook .jp-Cell { width: 1044px; } .jp-InputArea { display: none; }")
    panel = cells.locator(".rl-control-plane")
    for label in ("Crash S", "Order for Ben", "Cut the power", "Order for Cleo", "Ask kubectl"):
        panel.locator(".rl-main", has_text=label).click()
    panel.locator(".rl-strip[data-ended]").wait_for()
    return studio.shoot(panel)


def grading(studio: Studio) -> Image.Image:
    """The page of an invented student who got one task of lesson 01 wrong."""
    answers = {name: task.solution for name, task in GRADED.items() if task.cell.startswith("l1-")}
    answers["request-vote"] = WRONG["request-vote"]["votes twice (1)"]
    cells = [cell(GRADED[name].cell, filled_in(GRADED[name], answer)) for name, answer in answers.items()]
    folder = studio.jupyter.root / "class" / "Dara"
    folder.mkdir(parents=True)
    (folder / "01-leader-election.ipynb").write_text(notebook(cells), encoding="utf-8")
    studio.command("assign hw1 --lessons 01 --seed 0")
    studio.command("grade hw1 class --release-answers")
    return studio.shoot_page("hw1/reports/Dara.html", down_to="em:has-text('One vote per term')")


def guide(name: str, studio: Studio) -> Image.Image:
    """What the code of a guide shows, at the place where the guide has its picture."""
    text = (PICTURES.parent / "manual" / f"{name}.md").read_text(encoding="utf-8")
    examples = examples_of(text[: text.index(f"../images/guide-{name}.png")])
    cell = studio.run(f"guide-{name}", "\n".join(example.code for example in examples))
    width = 900 if name == "clients" else WIDTH  # a narrower cell would cut off its history
    style = studio.page.add_style_tag(content=f".jp-Notebook .jp-Cell {{ width: {width}px; }}")
    shown = cell.locator(".rl-sheet, .jp-RenderedHTML > div").first
    shown.wait_for()
    picture = studio.shoot(shown)
    style.evaluate("style => style.remove()")
    return picture


def lesson(name: str, studio: Studio) -> Image.Image:
    """The one idea of a lesson's scene, for the README."""
    scene, presses, box = SCENES[name]
    idea = studio.shoot_scene(scene(), presses).crop([edge * SHARPNESS for edge in box])
    return ImageOps.pad(idea, TILE, Image.Resampling.LANCZOS, color="white")


SUBJECTS: dict[str, Callable[[Studio], Image.Image]] = {
    take.__name__.replace("_", "-"): take
    for take in (python, fence, workbench, shortest_run, game, any_language, incident, real_kubernetes, grading)
}
SUBJECTS["kubernetes"] = kubectl
SUBJECTS |= {f"guide-{name}": partial(guide, name) for name in GUIDES}
SUBJECTS |= {f"lesson-{name}": partial(lesson, name) for name in SCENES}


def main() -> None:
    """Take the pictures that the arguments name, or all."""
    with tempfile.TemporaryDirectory() as home, running_jupyter(Path(home)) as jupyter, sync_playwright() as playwright:
        studio = Studio(playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS), jupyter)
        for name in sys.argv[1:] or SUBJECTS:
            path = PICTURES / f"{name}.png"
            picture = SUBJECTS[name](studio)
            picture.quantize(COLOURS, Image.Quantize.MAXCOVERAGE, kmeans=1, dither=Image.Dither.NONE).save(
                path, optimize=True
            )
            print(path, path.stat().st_size // 1000, "kB")


if __name__ == "__main__":
    main()
