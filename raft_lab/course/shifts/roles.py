"""The roles, by the names that `practice` takes. Each is imported only when it is used, as is etcd or Kubernetes."""

from functools import cache
from importlib import import_module
from typing import Any

from raft_lab.course.shifts.role import Role

ROLES = ("voter", "follower", "leader", "snapshot", "joint", "read", "worker", "pod")
"""Each is also the name of a module of this folder, which has the role as `ROLE`."""


@cache
def role_named(name: str) -> Role[Any]:
    """Return one of the `ROLES`."""
    role: Role[Any] = import_module(f"{__package__}.{name}").ROLE
    return role
