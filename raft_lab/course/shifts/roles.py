"""The roles, by the names that `practice` takes."""

from typing import Any

from raft_lab.course.shifts.follower import Follower
from raft_lab.course.shifts.leader import Leader
from raft_lab.course.shifts.role import Role
from raft_lab.course.shifts.voter import Voter

ROLES: dict[str, Role[Any]] = {role.name: role for role in (Voter(), Follower(), Leader())}
