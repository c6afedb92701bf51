"""Reading objects: one or many, with the requested freshness, in pages."""

import base64
import json
from dataclasses import replace
from typing import Any

from raft_lab.kube.api import errors
from raft_lab.kube.api.objects import from_store, kind_of
from raft_lab.kube.api.requests import Get, List, Object, Watch
from raft_lab.kube.api.selectors import selector
from raft_lab.kv.clients.clients import Pause, Program
from raft_lab.kv.protocol.errors import COMPACTED, FUTURE_REVISION, EtcdError
from raft_lab.kv.protocol.requests import Range, RangeResponse, prefix_end

FRESHNESS_TIMEOUT_US, POLL_US = 3_000_000, 250_000  # how long to wait for a future revision, and how often to check


def get(request: Get) -> Program:
    """Read one object."""
    kind = kind_of(request.resource)
    found = yield from read(Range(kind.key(request.namespace, request.name)), request.resource_version)
    if not found.kvs:
        raise errors.not_found(kind, request.name)
    return from_store(found.kvs[0])


def read(wanted: Range, resource_version: str) -> Program:
    """Read keys with the requested freshness: "" for the newest state, "0" for any, or N for revision N or newer."""
    least = parse_resource_version(resource_version)
    if resource_version == "":
        return (yield wanted)
    # Any member may answer from its own state, as kube-apiserver does from its cache.
    found = yield replace(wanted, serializable=True)
    waited = 0
    while found.revision < least:
        if waited >= FRESHNESS_TIMEOUT_US:
            raise errors.too_large_resource_version(least, found.revision)
        if waited:
            yield Pause(POLL_US)
        found = yield wanted
        waited += POLL_US
    return found


def parse_resource_version(text: str) -> int:
    """Return the revision that a resourceVersion names, or 0 if it is empty."""
    if text != "" and not (text.isascii() and text.isdecimal() and int(text) < 1 << 63):
        why = "a resource version is a whole number, as the API has given it"
        raise errors.bad_request(f'Invalid value: "{text}": {why}')
    return int(text or 0)


def key_range(request: List | Watch) -> tuple[bytes, bytes]:
    """Return the keys that a list or watch covers: a whole kind, one namespace, or a single object."""
    kind = kind_of(request.resource)
    named = [part for part in request.field_selector.split(",") if part.startswith("metadata.name=")]
    if named and (request.namespace or not kind.namespaced):
        return kind.key(request.namespace, named[0].partition("=")[2].removeprefix("=")), b""
    prefix = kind.key(request.namespace)
    return prefix, prefix_end(prefix)


def _continue_token(revision: int, start: str) -> str:
    """Return what clients send to get the next page: the revision that all pages show, and the page's first key."""
    words = {"v": "meta.k8s.io/v1", "rv": revision or -1, "start": start}
    return base64.urlsafe_b64encode(json.dumps(words, separators=(",", ":")).encode()).rstrip(b"=").decode()


def _parse_continue(token: str) -> tuple[int, str]:
    """Return the revision, or 0 for the newest, and the first key."""
    try:
        words = json.loads(base64.urlsafe_b64decode(token + "=" * (-len(token) % 4)))
        revision, start = words["rv"], words["start"]
        if words["v"] != "meta.k8s.io/v1" or type(revision) is not int or not start or ".." in start.split("/"):
            raise ValueError
        return max(revision, 0), str(start)
    except (ValueError, KeyError, TypeError, AttributeError):
        raise errors.bad_request("continue key is not valid: give it as an earlier list has given it") from None


def list_objects(request: List) -> Program:
    """Read many objects. The program returns the list."""
    kind = kind_of(request.resource)
    wanted = selector(kind, request.label_selector, request.field_selector)
    _check_version_match(request)
    begin, end = key_range(request)
    prefix = kind.key(request.namespace)
    revision, start = _start_of(request, begin, prefix)
    items: list[Object] = []
    while True:
        left = request.limit - len(items) if request.limit else 0
        found: RangeResponse = yield from _page(request, Range(start, end, left, revision), prefix)
        if not request.continue_ or revision:
            revision = revision or found.revision
        items += [item for kv in found.kvs if wanted(item := from_store(kv))]
        if not found.more or (request.limit and len(items) >= request.limit):
            break
        start = found.kvs[-1].key + b"\0"
    meta: dict[str, Any] = {"resourceVersion": str(revision or found.revision)}
    if found.more:
        last = found.kvs[-1].key + b"\0"
        meta["continue"] = _continue_token(revision or found.revision, last.removeprefix(prefix).decode())
        if not request.label_selector and not request.field_selector:
            meta["remainingItemCount"] = found.count - len(found.kvs)
    return {
        "kind": f"{kind.name}List",
        "apiVersion": kind.api_version,
        "metadata": meta,
        # Only the list has a kind and an apiVersion.
        "items": [{name: item[name] for name in item if name not in ("kind", "apiVersion")} for item in items],
    }


def _start_of(request: List, begin: bytes, prefix: bytes) -> tuple[int, bytes]:
    """Return the revision and the first key of a page."""
    if request.continue_:
        if request.resource_version not in ("", "0"):
            raise errors.bad_request("specifying resource version is not allowed when using continue")
        revision, start = _parse_continue(request.continue_)
        return revision, prefix + start.encode()
    # A list with a limit is exact by default, so that all its pages show the same version.
    match = request.resource_version_match or ("Exact" if request.limit else "")
    return (parse_resource_version(request.resource_version) if match == "Exact" else 0), begin


def _page(request: List, wanted: Range, prefix: bytes) -> Program:
    try:
        if wanted.revision or request.continue_:
            return (yield wanted)
        return (yield from read(wanted, request.resource_version))
    except EtcdError as error:
        if error == COMPACTED:
            raise _expired(request, wanted, prefix) from None
        if error == FUTURE_REVISION:
            raise errors.too_large_resource_version(wanted.revision, 0) from None
        raise


def _expired(request: List, wanted: Range, prefix: bytes) -> Exception:
    if not request.continue_:
        return errors.expired("The resourceVersion for the provided list is too old.")
    message = (
        "The provided continue parameter is too old to display a consistent list result. You can start a new list "
        "without the continue parameter, or use the continue token in this response to retrieve the remainder of the "
        "results. Continuing with the provided token results in an inconsistent list - objects that were created, "
        "modified, or deleted between the time the first chunk was returned and now may show up in the list."
    )
    return errors.expired(message, {"continue": _continue_token(0, wanted.key.removeprefix(prefix).decode())})


def _check_version_match(request: List) -> None:
    match, given, field = request.resource_version_match, request.resource_version, "resourceVersionMatch"
    refused = {
        "resourceVersionMatch is forbidden unless resourceVersion is provided": not given,
        "resourceVersionMatch is forbidden when continue is provided": request.continue_,
        'resourceVersionMatch "exact" is forbidden for resourceVersion "0"': match == "Exact" and given == "0",
    }
    causes = [errors.forbidden(field, why) for why, so in refused.items() if so]
    if match not in ("Exact", "NotOlderThan"):
        causes.append(errors.unsupported(field, match, "Exact", "NotOlderThan", ""))
    if match and causes:
        raise errors.invalid("meta.k8s.io", "ListOptions", "", causes)
