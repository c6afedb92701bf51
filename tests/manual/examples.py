"""Read the examples of a page: its blocks of code, the comments before them, and the output after them.

| before a block | meaning |
|---|---|
| nothing | Python runs. In `sh`, every line must be a `raft-lab` command, and runs. |
| `<!-- file: s1.log -->` | The block is written to that file. |
| `<!-- uncomment in: a.toml -->` | That file has the block's lines as comments, and their `#` is removed. |
| `<!-- fill in: a.csv -->` | The block's cells are typed into that table, in the lines with the same first cell. |
| `<!-- exit: 1 -->` | Each command of the block ends with this exit code. |
| `<!-- raises: RaftLabError -->` | The Python block raises this error, which becomes its output. |
| `<!-- only raft-lab: WHY -->` | The `raft-lab` lines run, and the block's other lines do not. |
| `<!-- tested in: tests/FILE.py -->` | That test, or several with commas between them, runs such an example. |
| `<!-- not run: WHY -->` | No test can run the block. Here it is only parsed. |
| `<!-- output -->` | This `text` block is the output of the last code, although words come between them. |

A `text` block directly after code is its output. `<!-- all tested in: tests/FILE.py -->` counts for the rest of a page.
The code may print more lines than the page shows. Blocks of data, and those in other languages such as Go, do not run.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

import mistune

COMMENTS = (
    "file",
    "uncomment in",
    "fill in",
    "exit",
    "raises",
    "only raft-lab",
    "tested in",
    "all tested in",
    "not run",
    "output",
)
DATA = {"text", "json", "jsonl", "yaml", "toml", "ini", "csv", "edn", "clojure", "html", "markdown", "diff", "mermaid"}
OTHER_PROGRAMS = {"go", "java", "rust", "c", "cpp", "js", "javascript"}

_COMMENT = re.compile(rf"<!--\s*({'|'.join(COMMENTS)})(?::\s*(\S.*?))?\s*-->", re.DOTALL)
_parse = mistune.create_markdown(renderer=None, plugins=["table"])


class ExampleError(Exception):
    """An example does not do what its page says."""


@dataclass
class Example:
    """A block of a page.

    Attributes:
        language: the word after the opening fence, or "".
        code: the text of the block.
        comments: what the comments before it say, such as `{"exit": "1"}`.
        output: the lines that the page shows as its output.
    """

    language: str
    code: str
    comments: dict[str, str]
    output: list[str] = field(default_factory=list)

    @property
    def is_code(self) -> bool:
        """Whether a reader would run the block. An unknown language counts, so that a typo skips nothing."""
        return "file" not in self.comments and self.language not in DATA | OTHER_PROGRAMS

    @property
    def runs(self) -> bool:
        return self.is_code and not {"tested in", "not run"} & self.comments.keys()

    @property
    def named_tests(self) -> list[str]:
        return self.comments["tested in"].split(", ") if "tested in" in self.comments else []

    def error(self, problem: str) -> ExampleError:
        return ExampleError(f"{problem}\n\nThe example is:\n{self.code}")


def examples_of(markdown: str) -> list[Example]:
    """Return a page's blocks in order. A block of output is part of the example that prints it."""
    examples: list[Example] = []
    for_all: dict[str, str] = {}
    comments: dict[str, str] = {}
    follows_code = False
    for token in _leaves(_parse(markdown)):
        if token["type"] == "block_html" and token["raw"].lstrip().startswith("<!--"):
            comments |= dict(_COMMENT.findall(token["raw"]))
            if "all tested in" in comments:
                for_all = {"tested in": comments.pop("all tested in")}
        elif token["type"] == "block_code":
            block = Example(token.get("attrs", {}).get("info", ""), token["raw"], for_all | comments)
            is_output = block.language == "text" and "file" not in comments and (follows_code or "output" in comments)
            if is_output:
                _last_code(examples, block).output += block.code.splitlines()
            else:
                examples.append(block)
            comments, follows_code = {}, block.is_code
        elif comments:
            raise ExampleError(f"No block follows the comment {comments}.")
        else:
            follows_code = False
    return examples


def _last_code(examples: list[Example], output: Example) -> Example:
    for example in reversed(examples):
        if example.is_code:
            return example
    raise output.error("No code comes before this output.")


def _leaves(tokens: Any) -> Iterator[dict[str, Any]]:
    """Yield paragraphs, headings and blocks, also those inside lists and quotations."""
    for token in tokens:
        if token["type"] in ("list", "list_item", "block_quote"):
            yield from _leaves(token["children"])
        elif token["type"] != "blank_line":
            yield token


def missing_line(expected: list[str], printed: str) -> str | None:
    """Return the first expected line that was not printed in its turn. `…` stands for anything, and spaces are alike.

    A line must match a whole printed line, so that "3" does not match "13".
    """
    remaining = (" ".join(line.split()) for line in printed.splitlines())
    for line in expected:
        pieces = [piece.strip() for piece in " ".join(line.split()).split("…")]
        pattern = re.compile(".*".join(map(re.escape, pieces)))
        if any(pieces) and not any(pattern.fullmatch(candidate) for candidate in remaining):
            return line
    return None
