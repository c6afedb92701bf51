"""Reading objects: one or many, with the requested freshness, in pages."""

import base64
import json
from dataclasses import replace
from typing import Any, NamedTuple

from raft_lab.kube.api import errors
from raft_lab.kube.api.kinds import Kind
from raft_lab.kube.api.objects import from_store, kind_of
from raft_lab.kube.api.requests import Get, List, Object, Watch
from raft_lab.kube.api.selectors import Selector, selector
from raft_lab.kv.clients.process import Pause, Program
from raft_lab.kv.protocol.errors import COMPACTED, FUTURE_REVISION, EtcdError
from raft_lab.kv.protocol.keys import prefix_end
from raft_lab.kv.protocol.requests import Range
from raft_lab.kv.protocol.responses import RangeResponse

FRESHNESS_TIMEOUT_US = 3_000_000  # how long to wait for a revision that the store has not reached yet
POLL_US = 250_000  # how often to check for it
_TOKEN_VERSION = "meta.k8s.io/v1"  # noqa: S105 - the format of continue tokens, which are no secrets


class _Position(NamedTuple):
    """Where a page of a list begins."""

    revision: int  # the revision that the page shows; 0 for the newest
    key: bytes


def get(request: Get) -> Program:
    """Read one object."""
    kind = kind_of(request.resource)
    response = yield from read(Range(kind.key(request.namespace, request.name)), request.resource_version)
    if not response.kvs:
        raise errors.not_found(kind, request.name)
    return from_store(response.kvs[0])


def read(keys: Range, resource_version: str) -> Program:
    """Read keys with the requested freshness: "" for the newest state, "0" for any, or N for revision N or newer."""
    oldest_acceptable = parse_resource_version(resource_version)
    if resource_version == "":
        return (yield keys)
    # Any member may answer from its own state, as kube-apiserver does from its cache.
    response = yield replace(keys, serializable=True)
    if response.revision >= oldest_acceptable:
        return response
    # That member may only be behind, so ask for the newest state at once. After that, wait for the store to get there.
    response = yield keys
    waited_us = POLL_US  # the first attempt counts toward the timeout like the others
    while response.revision < oldest_acceptable:
        if waited_us >= FRESHNESS_TIMEOUT_US:
            raise errors.too_large_resource_version(oldest_acceptable, response.revision)
        yield Pause(POLL_US)
        response = yield keys
        waited_us += POLL_US
    return response


def parse_resource_version(text: str) -> int:
    """Return the revision that a resourceVersion names, or 0 if it is empty."""
    if text == "":
        return 0
    if not (text.isascii() and text.isdecimal() and int(text) < 1 << 63):
        why = "a resource version is a whole number, as the API has given it"
        raise errors.bad_request(f'Invalid value: "{text}": {why}')
    return int(text)


def key_range(request: List | Watch) -> tuple[bytes, bytes]:
    """Return the first key and the range end of a list or watch: a whole kind, one namespace, or a single object."""
    kind = kind_of(request.resource)
    name = _selected_name(request.field_selector)
    spans_namespaces = kind.namespaced and not request.namespace  # then several objects can have that name
    if name is not None and not spans_namespaces:
        return kind.key(request.namespace, name), b""  # without an end, the range is this one key
    prefix = kind.key(request.namespace)
    return prefix, prefix_end(prefix)


def _selected_name(field_selector: str) -> str | None:
    """Return the name in a selector with "metadata.name=x" or "metadata.name==x", or None."""
    for requirement in field_selector.split(","):
        if requirement.startswith("metadata.name="):
            return requirement.removeprefix("metadata.name=").removeprefix("=")
    return None


def list_objects(request: List) -> Program:
    """Read many objects. The program returns the list."""
    kind = kind_of(request.resource)
    is_selected = selector(kind, request.label_selector, request.field_selector)
    _check_version_match(request)
    prefix = kind.key(request.namespace)
    first_key, end = key_range(request)
    position = _first_position(request, first_key, prefix)
    # The first read of a list shows the newest state (revision 0), and all later reads repeat its revision. Only a list
    # that continues after its revision was compacted has none to repeat. Then each read of this page shows the newest.
    repeats_revision = not request.continue_ or position.revision != 0

    # Selectors drop objects after they are read, so one page may need several reads.
    items: list[Object] = []
    while True:
        limit = request.limit - len(items) if request.limit else 0  # 0 means no limit
        keys = Range(position.key, end, limit=limit, revision=position.revision)
        response: RangeResponse = yield from _read_part(request, keys, prefix)
        items += _selected_objects(response, is_selected)
        revision = position.revision or response.revision  # the revision that this read has shown
        if not response.more:
            return _as_list(kind, items, {"resourceVersion": str(revision)})
        next_key = response.kvs[-1].key + b"\0"  # the smallest key after the last one that was read
        if request.limit and len(items) >= request.limit:
            next_page = _Position(revision, next_key)  # the next page always gets a revision to repeat
            return _as_list(kind, items, _page_metadata(request, response, next_page, prefix))
        position = _Position(revision if repeats_revision else 0, next_key)


def _check_version_match(request: List) -> None:
    match = request.resource_version_match
    if not match:
        return
    field = "resourceVersionMatch"
    causes = []
    if not request.resource_version:
        causes.append(errors.forbidden(field, "resourceVersionMatch is forbidden unless resourceVersion is provided"))
    if request.continue_:
        causes.append(errors.forbidden(field, "resourceVersionMatch is forbidden when continue is provided"))
    if match == "Exact" and request.resource_version == "0":
        causes.append(errors.forbidden(field, 'resourceVersionMatch "exact" is forbidden for resourceVersion "0"'))
    if match not in ("Exact", "NotOlderThan"):
        causes.append(errors.unsupported(field, match, "Exact", "NotOlderThan", ""))
    if causes:
        raise errors.invalid("meta.k8s.io", "ListOptions", "", causes)


def _first_position(request: List, first_key: bytes, prefix: bytes) -> _Position:
    if request.continue_:
        if request.resource_version not in ("", "0"):
            raise errors.bad_request("specifying resource version is not allowed when using continue")
        return _parse_continue_token(request.continue_, prefix)
    # A list with a limit is exact by default, so that all its pages show the same version.
    is_exact_by_default = request.limit and not request.resource_version_match
    if is_exact_by_default or request.resource_version_match == "Exact":
        return _Position(parse_resource_version(request.resource_version), first_key)
    return _Position(0, first_key)


def _read_part(request: List, keys: Range, prefix: bytes) -> Program:
    """Read some keys of a list, and turn the store's complaints about the revision into errors of the API."""
    try:
        if keys.revision or request.continue_:  # the revision is settled, so the resourceVersion no longer matters
            return (yield keys)
        return (yield from read(keys, request.resource_version))
    except EtcdError as error:
        if error == COMPACTED:
            raise _expired(request, keys.key, prefix) from None
        if error == FUTURE_REVISION:
            raise errors.too_large_resource_version(keys.revision, 0) from None
        raise


def _expired(request: List, next_key: bytes, prefix: bytes) -> errors.ApiError:
    if not request.continue_:
        return errors.expired("The resourceVersion for the provided list is too old.")
    message = (
        "The provided continue parameter is too old to display a consistent list result. You can start a new list "
        "without the continue parameter, or use the continue token in this response to retrieve the remainder of the "
        "results. Continuing with the provided token results in an inconsistent list - objects that were created, "
        "modified, or deleted between the time the first chunk was returned and now may show up in the list."
    )
    return errors.expired(message, {"continue": _continue_token(_Position(0, next_key), prefix)})


def _selected_objects(response: RangeResponse, is_selected: Selector) -> list[Object]:
    return [obj for obj in map(from_store, response.kvs) if is_selected(obj)]


def _page_metadata(request: List, last_read: RangeResponse, next_page: _Position, prefix: bytes) -> dict[str, Any]:
    """Return the metadata of a page that is not the last one."""
    metadata: dict[str, Any] = {
        "resourceVersion": str(next_page.revision),
        "continue": _continue_token(next_page, prefix),
    }
    if not request.label_selector and not request.field_selector:  # otherwise the number is unknown
        metadata["remainingItemCount"] = last_read.count - len(last_read.kvs)
    return metadata


def _as_list(kind: Kind, objects: list[Object], metadata: dict[str, Any]) -> Object:
    # Only the list has a kind and an apiVersion.
    items = [{name: obj[name] for name in obj if name not in ("kind", "apiVersion")} for obj in objects]
    return {"kind": f"{kind.name}List", "apiVersion": kind.api_version, "metadata": metadata, "items": items}


def _continue_token(position: _Position, prefix: bytes) -> str:
    """Return what clients send to get the next page. As in Kubernetes, -1 stands for the newest revision."""
    fields = {"v": _TOKEN_VERSION, "rv": position.revision or -1, "start": position.key.removeprefix(prefix).decode()}
    text = json.dumps(fields, separators=(",", ":"))
    return base64.urlsafe_b64encode(text.encode()).rstrip(b"=").decode()


def _parse_continue_token(token: str, prefix: bytes) -> _Position:
    try:
        missing = -len(token) % 4  # Base64 comes in groups of four characters, but tokens leave out the padding
        padding = "=" * missing
        fields = json.loads(base64.urlsafe_b64decode(token + padding))
        revision, start = fields["rv"], fields["start"]
        if fields["v"] != _TOKEN_VERSION or type(revision) is not int:
            raise ValueError
        if not start or ".." in start.split("/"):  # like Kubernetes, refuse a path that leads out of the list
            raise ValueError
    except (ValueError, KeyError, TypeError, AttributeError):
        raise errors.bad_request("continue key is not valid: give it as an earlier list has given it") from None
    return _Position(max(revision, 0), prefix + start.encode())  # the token has -1 where we have 0
