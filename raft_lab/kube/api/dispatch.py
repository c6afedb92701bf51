"""Turn a request to the Kubernetes API into the program that answers it."""

from collections.abc import Callable
from typing import Any

from raft_lab.kube.api.errors import ApiError, store_failed, timeout
from raft_lab.kube.api.kinds import SYSTEM_NAMESPACES
from raft_lab.kube.api.reads import get, list_objects
from raft_lab.kube.api.requests import Answer, Create, Delete, Get, List, Patch, Request, Update, Watch
from raft_lab.kube.api.watch import start_watch
from raft_lab.kube.api.writes import Clock, create, delete, patch, update
from raft_lab.kv import EtcdError, Unknown
from raft_lab.kv.clients.clients import Program

_READS: dict[type, Callable[[Any], Program]] = {Get: get, List: list_objects, Watch: start_watch}
_WRITES: dict[type, Callable[[Any, Clock], Program]] = {Create: create, Update: update, Patch: patch, Delete: delete}


def perform(request: Request, clock: Clock) -> Program:
    """Perform a request. The program returns the object or the list, or raises an `ApiError` if it is refused or fails.

    `clock` is the API server's clock. The uid of a new object depends on its key and on this time.
    """
    done: Answer = yield from answer(request, clock)
    return done.body


def answer(request: Request, clock: Clock) -> Program:
    """Perform a request like `perform`, but return an `Answer`, which includes the HTTP status code."""
    try:
        if type(request) in _READS:
            return Answer(200, (yield from _READS[type(request)](request)))
        if type(request) in _WRITES:
            return (yield from _WRITES[type(request)](request, clock))
    except EtcdError as error:
        raise store_failed(error.text) from error
    except Unknown as error:
        raise timeout(str(error)) from error
    raise TypeError(f"a request of the API is Get, List, Create, Update, Patch, Delete or Watch, not {request!r}")


def bootstrap(clock: Clock) -> Program:
    """Create the system namespaces that do not exist yet."""
    for name in SYSTEM_NAMESPACES:
        try:
            yield from perform(Create("namespaces", "", {"metadata": {"name": name}}), clock)
        except ApiError as error:
            if error.reason != "AlreadyExists":
                raise
