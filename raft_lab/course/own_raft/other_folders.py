"""Offer to bring in the Raft from earlier homework, if a student has unpacked that into another folder."""

import contextlib
import sys
from collections.abc import Callable, Sequence
from html import escape
from pathlib import Path
from typing import Any, NamedTuple

from raft_lab.base.assigned import comes_from_assign
from raft_lab.base.errors import RaftLabError
from raft_lab.base.showing import NO_FORMULAS
from raft_lab.course.copies.notebook_files import DamagedNotebook, versions_in
from raft_lab.course.progress import answers, carrying, folder, saving
from raft_lab.course.progress.answers import memory
from raft_lab.course.progress.outline import Item

_MAX_FOLDERS = 5  # in one offer


class ThisFolder(NamedTuple):
    """The folder of the running notebook.

    Attributes:
        my_raft: its progress.
        items: the tasks from which the Raft grows.
        take_over: gives it the program among some files, and returns a remark.
    """

    my_raft: Path
    items: Sequence[Item]
    take_over: Callable[[carrying.Files], str]

    @property
    def lessons(self) -> set[str]:
        """The numbers of its lessons. These must earn their ticks here, where they are handed in."""
        return {file.name[:2] for file in self.my_raft.parent.glob("[01][0-9]-*.ipynb")}

    def lacks_from(self, other: Path) -> int:
        """Return how many answers to other lessons have passed in that folder, and not in this one."""
        lessons = self.lessons
        there = (item for item in self.items if isinstance(saving.load(other, item.key), saving.Achievement))
        return sum(item.notebook[:2] not in lessons and answers.achieved(item) is None for item in there)

    def useful_among(self, others: list[Path]) -> list[Path]:
        """Return the folders with answers that this one lacks. The one with the most comes first."""
        return sorted(filter(self.lacks_from, others), key=self.lacks_from, reverse=True)[:_MAX_FOLDERS]

    def bring_in(self, other: Path) -> str:
        """Copy another folder's work, and say what has happened."""
        files = carrying.files_of(other)
        try:
            carrying.add_ticks(self.my_raft, files, without_lessons=self.lessons)
            remark = self.take_over(files)
        except RaftLabError as error:
            return f"Your answers could not be copied: {error}"
        return f"✓ Your answers are now in this folder, too. {remark} Run the cell again to use them."


def offer_after_the_cell(here: ThisFolder) -> None:
    """Show the offer below the running cell, if another folder has answers that this one lacks. This runs none."""
    if memory.other_folders is None:
        memory.other_folders = carrying.folders_near(here.my_raft) if _has_homework(here.my_raft.parent) else []
    useful = here.useful_among(memory.other_folders)
    if not useful or memory.is_offering:
        return
    shell = sys.modules["IPython"].get_ipython()

    def show(*_: object) -> None:
        from IPython.display import display

        shell.events.unregister("post_run_cell", show)
        memory.is_offering = False
        display(offer(here, useful))  # type: ignore[no-untyped-call]

    memory.is_offering = True
    shell.events.register("post_run_cell", show)


def offer(here: ThisFolder, others: list[Path]) -> Any:
    """Return a widget with the path of each folder, and a button that brings in its Raft."""
    import ipywidgets

    news = ipywidgets.HTML(
        _html(
            "<b>Your earlier Raft is in another folder,</b> so this lesson uses our code in its place. "
            "You can copy your answers here. Choose only a folder of your own, because the lesson will run its code."
        )
    )

    def row(other: Path) -> Any:
        words = f"<code>{escape(str(other))}</code> has {here.lacks_from(other)} of your answers."
        button = ipywidgets.Button(description="Bring it in", button_style="primary", tooltip=f"Copy from {other}")
        button.layout.flex = "none"  # a long path would squeeze it

        def bring(_: object) -> None:
            news.value = _html(escape(here.bring_in(other)))
            box.children = (news, *map(row, here.useful_among(others)))

        button.on_click(bring)
        return ipywidgets.HBox([button, ipywidgets.HTML(_html(words))])

    def decline(_: object) -> None:
        memory.other_folders = []
        box.layout.display = "none"

    no = ipywidgets.Button(description="Not now")
    no.on_click(decline)
    frame = {"border": "1px solid #8888", "padding": "8px 12px", "margin": "8px 0"}
    box = ipywidgets.VBox([news, *map(row, others), no], layout=frame)
    return box


def _has_homework(home: Path) -> bool:
    notebook = folder.running_notebook() or next(home.glob("*.ipynb"), None)
    with contextlib.suppress(OSError, DamagedNotebook, LookupError, TypeError, AttributeError):
        return notebook is not None and comes_from_assign(versions_in(notebook)[0])
    return False


def _html(content: str) -> str:
    return f'<div class="{NO_FORMULAS}" role="status" style="line-height:28px;overflow-wrap:anywhere">{content}</div>'
