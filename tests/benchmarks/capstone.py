"""How long each stage of the capstone takes to pass, beside the tick of `append-entries`.

    python -m benchmarks.capstone [--rounds 3] [--slips OTHER_CHECKOUT] [--ticks OTHER_CHECKOUT]

Each check is the first in a new IPython shell, so it also records its answer and rehearses the grader. The table has
the median processor time in seconds. The command fails if a stage takes more than three times as long as the tick.

With `--slips`, the table has the time until the ✗ for a typo in each handler, here and in another checkout.
With `--ticks`, it has the time until the ✓ of each stage, here and in another checkout.
"""

import argparse
import ast
import json
import re
from pathlib import Path
from statistics import median

from benchmarks.ticks import HERE, IN_A_SHELL, imports_and_solution, run_python
from raft_lab.course.capstone.stages import STAGES
from raft_lab.course.declarations.graded import GRADED

MAX_RATIO = 3
PASSES = "(verdict.passed or verdict.unwritten) and not verdict.record.warning"


def cell_up_to(stage: int) -> tuple[str, str]:
    """Return the imports and the answer cell, with our page up to this stage."""
    later = {name for following in STAGES[stage:] for name in following.needs}
    tree = ast.parse(GRADED["your-raft"].solution)
    page = next(node for node in tree.body if isinstance(node, ast.ClassDef))
    page.body = [node for node in page.body if name_of(node) not in later]
    return "from raft_lab.course import YOUR_RAFT", f"{ast.unparse(tree)}\nYOUR_RAFT.check(Raft)"


def name_of(node: ast.stmt) -> str:
    return ast.unparse(node.targets[0]) if isinstance(node, ast.Assign) else getattr(node, "name", "")


def seconds_for(cell: tuple[str, str], checkout: Path = HERE, expected: str = PASSES) -> float:
    script = IN_A_SHELL.replace("verdict.passed and not verdict.record.warning", expected)
    return json.loads(run_python(checkout, script, given=json.dumps([cell])).splitlines()[-1])[0]


def cell_with_a_typo(stage: int, handler: str) -> tuple[str, str]:
    """Return our page up to a stage, with a misspelled field at the beginning of a handler."""
    imports, cell = cell_up_to(stage)
    return imports, re.sub(rf"(def {handler}\(.*\n)", r"\1        self.curent_term\n", cell)


def compare_slips(other: Path, rounds: int) -> None:
    print(f"{'':26}{'there':>8}{'here':>8}{'ratio':>8}")
    for stage in STAGES[:-1]:
        for handler in stage.needs:
            compare(handler, cell_with_a_typo(stage.number, handler), "verdict.failed_stage", other, rounds)


def compare_ticks(other: Path, rounds: int) -> None:
    print(f"{'':26}{'there':>8}{'here':>8}{'ratio':>8}")
    for stage in STAGES:
        compare(stage.name, cell_up_to(stage.number), PASSES, other, rounds)


def compare(name: str, cell: tuple[str, str], expected: str, other: Path, rounds: int) -> None:
    pairs = [[seconds_for(cell, one, expected) for one in (other, HERE)] for _ in range(rounds)]
    there, here = map(median, zip(*pairs, strict=True))
    print(f"{name:26}{there:8.2f}{here:8.2f}{here / there:8.2f}", flush=True)


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--slips", type=Path, metavar="OTHER_CHECKOUT")
    parser.add_argument("--ticks", type=Path, metavar="OTHER_CHECKOUT")
    options = parser.parse_args()
    if options.ticks:
        compare_ticks(options.ticks.resolve(), options.rounds)
        return
    if options.slips:
        compare_slips(options.slips.resolve(), options.rounds)
        return
    cells = {"append-entries": imports_and_solution(GRADED["append-entries"])}
    cells |= {stage.name: cell_up_to(stage.number) for stage in STAGES}
    rounds = [{name: seconds_for(cell) for name, cell in cells.items()} for _ in range(options.rounds)]
    medians = {name: median(times[name] for times in rounds) for name in cells}
    tick = medians["append-entries"]
    print(f"{'':18}{'seconds':>8}{'ratio':>8}")
    for name, seconds in medians.items():
        print(f"{name:18}{seconds:8.2f}{seconds / tick:8.2f}")
    if max(medians.values()) > MAX_RATIO * tick:
        raise SystemExit(f"A stage takes more than {MAX_RATIO} times as long as the tick.")


if __name__ == "__main__":
    main()
