"""The class list for exams.md."""

from pathlib import Path


def prepare(folder: Path) -> None:
    (folder / "class.csv").write_text("Name,Email\nAda,ada@uni.edu\n", encoding="utf-8")
