"""Two Rafts in Go whose authors, language models, saw only the description of the protocol.

`mistakes/` can make sixty mistakes, and `designs/` has twelve correct but unusual designs. Their own tests, which do
not use the lab, show the harm of each mistake and check the designs. The labels are model-labelled.

We have tuned the levels on them, so a measurement of what the levels find at first sight needs new mistakes.
"""

import json
import subprocess
from pathlib import Path

HERE = Path(__file__).parent
MISTAKES = json.loads((HERE / "mistakes" / "mistakes.json").read_text(encoding="utf-8"))
DESIGNS = json.loads((HERE / "designs" / "designs.json").read_text(encoding="utf-8"))


def built(name, folder):
    """Compile the Raft in `mistakes` or `designs`, and return its file."""
    subprocess.run(["go", "build", "-o", folder / name, "."], cwd=HERE / name, check=True)
    return folder / name
