"""Turn a request to the Kubernetes API into the program that answers it."""

from raft_lab.kube.api.errors import ApiError, store_failed, timeout
from raft_lab.kube.api.kinds import SYSTEM_NAMESPACES
from raft_lab.kube.api.reads import get, list_objects
from raft_lab.kube.api.requests import ApiResponse, Create, Delete, Get, List, Patch, Request, Update, Watch
from raft_lab.kube.api.watch import start_watch
from raft_lab.kube.api.writes import Clock, create, delete, patch, update
from raft_lab.kv import EtcdError, Unknown
from raft_lab.kv.clients.process import Program


def perform(request: Request, clock: Clock) -> Program:
    """Return the program that performs a request on a store. Run it with `kv.run`, or with `yield from`.

    Args:
        request: a `Get`, `List`, `Create`, `Update`, `Patch`, `Delete` or `Watch`.
        clock: returns the API server's time in microseconds since 1970. New objects get their creationTimestamp from
            it, and their uid depends on it.

    Returns:
        A program that returns the object, the list, the Status of a deletion, or the `WatchStart` of a watch.

    Raises:
        ApiError: the API refuses the request, or the store fails. It is raised when the program runs.
        TypeError: `request` is not a request of the API.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.kube import Create, perform
        >>> from raft_lab.kv import KV, KVServer
        >>> kv = KV(Cluster(3, server=KVServer))
        >>> request = Create("leases", "default", {"metadata": {"name": "demo"}})
        >>> kv.run(perform(request, clock=lambda: 0))["metadata"]["resourceVersion"]
        '2'
    """
    response: ApiResponse = yield from answer(request, clock)
    return response.body


def answer(request: Request, clock: Clock) -> Program:
    """Perform a request like `perform`, but return an `ApiResponse`, which includes the HTTP status code."""
    try:
        return (yield from _dispatch(request, clock))
    except EtcdError as error:
        raise store_failed(error.text) from error
    except Unknown as error:
        raise timeout(str(error)) from error


def _dispatch(request: Request, clock: Clock) -> Program:
    match request:
        case Get():
            return ApiResponse(200, (yield from get(request)))
        case List():
            return ApiResponse(200, (yield from list_objects(request)))
        case Watch():
            return ApiResponse(200, (yield from start_watch(request)))
        case Create():
            return (yield from create(request, clock))
        case Update():
            return (yield from update(request, clock))
        case Patch():
            return (yield from patch(request, clock))
        case Delete():
            return (yield from delete(request, clock))
    raise TypeError(f"a request of the API is Get, List, Create, Update, Patch, Delete or Watch, not {request!r}")


def bootstrap(clock: Clock) -> Program:
    """Return the program that creates the system namespaces that do not exist yet. `clock` is as in `perform`."""
    for name in SYSTEM_NAMESPACES:
        try:
            yield from perform(Create("namespaces", "", {"metadata": {"name": name}}), clock)
        except ApiError as error:
            if error.reason != "AlreadyExists":
                raise
