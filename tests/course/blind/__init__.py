"""Answers that a language model wrote without seeing the checks. Each says why it is right or wrong (model-labelled).

The checks have been improved with them since, so a new measurement needs new answers.
"""

import tomllib
from pathlib import Path

from course.frames import framed


def blind_answers(kind: str) -> list[dict[str, str]]:
    """Return all "right" or all "wrong" answers."""
    files = sorted(Path(__file__).parent.glob(f"{kind}_*.toml"))
    return [answer for file in files for answer in tomllib.loads(file.read_text(encoding="utf-8"))["answer"]]


def with_blind_answers(kind: str, bank: dict[str, dict[str, str]]) -> dict[str, dict[str, str]]:
    """Return a bank with the "right" or the "wrong" answers, except those for which `misjudged` gives a reason."""
    bank = {task: dict(answers) for task, answers in bank.items()}
    for answer in blind_answers(kind):
        if "misjudged" not in answer:
            bank.setdefault(answer["task"], {})[answer["title"]] = framed(answer["task"], answer["code"])
    return bank
