"""Find the random runs from which the shifts deal, and write them down: python -m course.shift_runs [ROLE ...].

Run it in the folder tests after a change to a role's runs or traps. It takes about half a minute for each role.
"""

import inspect
import sys
from pathlib import Path

from raft_lab.course.shifts.dealing import situations_in
from raft_lab.course.shifts.roles import ROLES, role_named

RUNS_OF_A_TRAP = 40
MOST_RUNS = 3000  # the rarest traps are in about one run of a hundred
HEADER = "# For each trap, random runs that show it in different pictures. Written by `python -m course.shift_runs`.\n"


def runs_with_new_pictures(role):
    runs = {trap.id: [] for trap in role.traps}
    seen = {trap.id: set() for trap in role.traps}
    for run in range(MOST_RUNS):
        wanted = [trap for trap in role.traps if len(runs[trap.id]) < RUNS_OF_A_TRAP]
        situations = situations_in(role, run) if wanted else []
        for trap in wanted:
            sights = {role.sight(situation) for situation in situations if role.tests(trap, situation)}
            if sights - seen[trap.id]:
                runs[trap.id].append(run)
                seen[trap.id] |= sights
    return runs


if __name__ == "__main__":
    for role in map(role_named, sys.argv[1:] or ROLES):
        lines = [f"{trap} = {runs}\n" for trap, runs in runs_with_new_pictures(role).items()]
        Path(inspect.getfile(type(role))).with_suffix(".toml").write_text(HEADER + "".join(lines), encoding="utf-8")
