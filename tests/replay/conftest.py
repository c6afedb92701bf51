import re
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

from raft_lab import replay

PAGE = Path(__file__).parents[2] / "lessons" / "manual" / "your-own-raft.md"


@pytest.fixture(scope="session")
def program(go_compiler: str, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Build `raft.go` with the functions that the page for students shows."""
    folder = tmp_path_factory.mktemp("go")
    logger = "\n".join(re.findall(r"```go\n(.*?)```", PAGE.read_text(encoding="utf-8"), re.DOTALL))
    (folder / "record.go").write_text(f'package main\n\nimport (\n"encoding/json"\n"fmt"\n)\n\n{logger}')
    shutil.copy(Path(__file__).with_name("raft.go"), folder)
    built = folder / "raft"
    subprocess.run([go_compiler, "build", "-o", built, "raft.go", "record.go"], cwd=folder, check=True)
    return built


@pytest.fixture
def report(tmp_path: Path) -> Callable[..., str]:
    """Return a function that saves lines as `a.log`, and returns the report about all files in `tmp_path`."""

    def report_about(*lines: str) -> str:
        (tmp_path / "a.log").write_text("\n".join(lines) + "\n", encoding="utf-8")
        return str(replay(tmp_path))

    return report_about
