"""The roles, by the names that `practice` takes."""

from functools import cache
from typing import Any

from raft_lab.course.shifts.follower import FollowerRole
from raft_lab.course.shifts.joint import LeaderWithTwoLists
from raft_lab.course.shifts.leader import LeaderRole
from raft_lab.course.shifts.read import LeaderWithRead
from raft_lab.course.shifts.role import Role
from raft_lab.course.shifts.snapshot import FollowerWithSnapshot
from raft_lab.course.shifts.voter import Voter

_OF_SERVERS: dict[str, Role[Any]] = {
    role.name: role
    for role in (Voter(), FollowerRole(), LeaderRole(), FollowerWithSnapshot(), LeaderWithTwoLists(), LeaderWithRead())
}
ROLES = (*_OF_SERVERS, "worker", "pod")


@cache
def role_named(name: str) -> Role[Any]:
    """Return one of the `ROLES`. The shifts of servers need not wait for the import of etcd and Kubernetes."""
    if name == "worker":
        from raft_lab.course.shifts.worker import Worker

        return Worker()
    if name == "pod":
        from raft_lab.course.shifts.pod import PodOnStandby

        return PodOnStandby()
    return _OF_SERVERS[name]
