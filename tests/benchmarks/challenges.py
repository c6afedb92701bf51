"""How long each challenge takes to pass, beside the tick of `increment`.

    python -m benchmarks.challenges

Each check is the first in a new IPython shell, so it also records its answer and rehearses the grader. The table has
the median processor time of three rounds. The command fails if a challenge takes more than 3 s.
"""

from statistics import median

from benchmarks.capstone import seconds_for
from benchmarks.ticks import imports_and_solution
from course.answer_cells import CHALLENGES
from raft_lab.course.declarations.graded import GRADED

MAX_SECONDS = 3


def main() -> None:
    seconds = {}
    for name in ("increment", *CHALLENGES):
        seconds[name] = median(seconds_for(imports_and_solution(GRADED[name])) for _ in range(3))
        print(f"{name:10} {seconds[name]:.2f} s")
    raise SystemExit(any(seconds[name] > MAX_SECONDS for name in CHALLENGES))


if __name__ == "__main__":
    main()
