"""Which of our pages the rough night of lesson 14 breaks.

    python -m benchmarks.rough_night

The night is the lesson's own cell. A wrong page is unsafe if the capstone's check leads it to a broken promise of Raft
or of the shop, and not only to an error or a standstill. The command fails if the night breaks a right page.
"""

from collections import Counter
from concurrent.futures import ProcessPoolExecutor

from course.pages import DESIGNS, FINISHED, HABITS, WRONG, edited, page_of
from course.rough_night import rough_night
from raft_lab import HandlerError
from raft_lab.course import YOUR_RAFT


def outcome(source):
    try:
        cluster = rough_night(page_of(source))
    except HandlerError:
        return "stops with an error"
    return "breaks a promise" if cluster.violations else "gets through"


def kind_and_outcome(source):
    run = YOUR_RAFT.check(page_of(source)).counterexample
    is_unsafe = run is not None and run.cluster().violations
    return "unsafe" if is_unsafe else "otherwise wrong", outcome(source)


def main():
    right = [*FINISHED.values(), *map(edited, DESIGNS.values()), *(edited([name]) for name in HABITS)]
    with ProcessPoolExecutor() as pool:
        counts = Counter(("right", result) for result in pool.map(outcome, right))
        counts.update(pool.map(kind_and_outcome, [edited(edits) for _, edits in WRONG.values()]))
    for (kind, result), count in sorted(counts.items()):
        print(f"{count:4} {kind}: {result}")
    return counts["right", "gets through"] < len(right)


if __name__ == "__main__":
    raise SystemExit(main())
