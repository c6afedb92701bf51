import re
import shutil
import subprocess
from pathlib import Path

import pytest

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
