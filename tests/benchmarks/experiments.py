"""How long the slowest experiments of the lessons take, here and in another checkout.

    python -m benchmarks.experiments OTHER_CHECKOUT

The two take turns. The table has the lowest processor time of two rounds, after the imports and a first chart.
"""

import sys
from pathlib import Path

from benchmarks.two_checkouts import HERE, measure

SETUP = """
import sys
sys.path.append("tests")
import plotly.express as px
from lessons.cells import experiment
from raft_lab import styled
from raft_lab.course.scenes import compaction, etcd, kubernetes, membership
styled(px.strip([1]))
"""


def main() -> None:
    checkouts = (Path(sys.argv[1]).resolve(), HERE)
    for lesson in ("03", "04", "06", "07"):
        rounds = [[measure(checkout, SETUP, f"experiment({lesson!r})") for checkout in checkouts] for _ in range(2)]
        other, this = map(min, zip(*rounds, strict=True))
        print(f"lesson {lesson}: {other:.0f} ms there, {this:.0f} ms here, ratio {this / other:.2f}", flush=True)


if __name__ == "__main__":
    main()
