"""etcd's service Auth, which behaves like an etcd without users. Users cannot be added."""

from typing import Any

from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.errors import EtcdError, server_error
from raft_lab.tools.serve.etcd_api.service import Service

NO_USER = server_error("FAILED_PRECONDITION", "user name not found")
NO_ROLE = server_error("FAILED_PRECONDITION", "role name not found")
NO_USERS_HERE = EtcdError(
    "UNIMPLEMENTED", "raft_lab has no users or roles: every client that reaches this endpoint may do everything"
)


class AuthService(Service):
    """Answers all calls about users and roles. The answers do not depend on the requests."""

    name = "Auth"

    async def call(self, method: wire.Method, request: Any, context: Any) -> Any:
        """Return a response with the fields in `_ANSWERS`, or raise the error in it."""
        with self._serving(method, context):
            answer = _ANSWERS[method.name]
            if isinstance(answer, EtcdError):
                raise answer
            return self._as_message(self.response(method.response, **answer))


_ANSWERS: dict[str, EtcdError | dict[str, int]] = {
    "AuthDisable": {},
    "AuthStatus": {"authRevision": 1},
    "UserList": {},
    "RoleList": {},
    "AuthEnable": server_error("FAILED_PRECONDITION", "root user does not exist"),
    "Authenticate": server_error("FAILED_PRECONDITION", "authentication is not enabled"),
    "UserAdd": NO_USERS_HERE,
    "RoleAdd": NO_USERS_HERE,
    "UserGet": NO_USER,
    "UserDelete": NO_USER,
    "UserChangePassword": NO_USER,
    "UserGrantRole": NO_USER,
    "UserRevokeRole": NO_USER,
    "RoleGet": NO_ROLE,
    "RoleDelete": NO_ROLE,
    "RoleGrantPermission": NO_ROLE,
    "RoleRevokePermission": NO_ROLE,
}
