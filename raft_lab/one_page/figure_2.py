"""Take the no-op away from a page, so that `fuzz` can try a change as it would be in Figure 2."""

from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.one_page.host import Hosted, as_server
from raft_lab.raft import Server, base
from raft_lab.sim.shop.server import Shop
from raft_lab.sim.switches.switching import with_rules
from raft_lab.sim.traits import ServerTraits


class WithoutNoOp:
    """Makes a page whose new leaders call `append(None)`, as ours do, send heartbeats instead."""

    def append(self: Any, command: object) -> None:
        if command is None:
            self.on_heartbeat_timeout()
        else:
            super().append(command)  # type: ignore[misc]  # the page comes after this class


def without_its_no_op(server: type[Hosted]) -> type[Server] | None:
    """Return servers that run the same page without its no-op, or None if the page is not built like ours."""
    page, machine = server.page, base(server).__bases__[-1]
    is_plain = machine in (Server, Shop) and not ServerTraits(server).rules_off
    if not (is_plain and _has_our_append(page) and hasattr(page, "on_heartbeat_timeout")):
        return None
    try:
        changed = as_server(type(page.__name__, (WithoutNoOp, page), {"__module__": page.__module__}), machine)
    except HandlerError:
        return None
    return with_rules(changed, *server.rules_on)


def _has_our_append(page: type) -> bool:
    """Return whether the page has a method `append(self, command)`."""
    code = getattr(getattr(page, "append", None), "__code__", None)
    return code is not None and code.co_varnames[: code.co_argcount] == ("self", "command")
