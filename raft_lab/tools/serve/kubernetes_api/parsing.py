"""Parse the query and the body of HTTP requests."""

import contextlib
import json
import re
from collections.abc import Iterable, Mapping
from typing import Any, TypedDict

import yaml
from aiohttp import web

from raft_lab.kube.api import errors
from raft_lab.kube.api.errors import ApiError, Cause, bad_request
from raft_lab.kube.api.requests import Delete, List, Watch
from raft_lab.tools.serve.kubernetes_api.protobuf import read_protobuf

MAX_BODY_BYTES = 3 * 1024 * 1024  # the largest body in bytes, as in Kubernetes
MAX_MANAGER_BYTES = 128
PROTOBUF = "application/vnd.kubernetes.protobuf"
_YAML_TYPES = ("application/yaml", "application/apply-patch+yaml")
_SUPPORTED_TYPES = ("application/json", PROTOBUF, *_YAML_TYPES)
_UNSPECIFIC_TYPES = ("", "application/octet-stream")  # such a body is read as JSON
OPTIONS = {"POST": "CreateOptions", "PUT": "UpdateOptions", "PATCH": "PatchOptions", "DELETE": "DeleteOptions"}
_SECONDS_PER_UNIT = {"ns": 1e-9, "us": 1e-6, "µs": 1e-6, "ms": 1e-3, "s": 1.0, "m": 60.0, "h": 3600.0}
_DURATION_PART = r"(\d+(?:\.\d+)?)(ns|us|µs|ms|s|m|h)"  # a number and a unit

Query = Mapping[str, str]


class WriteOptions(TypedDict):
    """The options that `Create`, `Update` and `Patch` have in common."""

    strict: bool
    dry_run: bool
    manager: str


async def read_body(http: web.Request, empty: Any = None) -> Any:
    """Return the decoded body, or `empty` if there is none. Refuse an invalid body (400) or media type (415)."""
    media_type = http.headers.get("Content-Type", "").partition(";")[0].strip().lower()
    if media_type not in (*_SUPPORTED_TYPES, *_UNSPECIFIC_TYPES) and not media_type.endswith("+json"):
        raise unsupported(_SUPPORTED_TYPES)
    data = await http.read()
    if not data and empty is not None:
        return empty
    if media_type == PROTOBUF:
        return read_protobuf(data)
    return _yaml(data) if media_type in _YAML_TYPES else _json(data)


def _json(data: bytes) -> Any:
    try:
        value = json.loads(data, parse_constant=_refuse_constant)
        if b"\\ud" in data.lower():  # half of a surrogate pair is not a character, so replace it with "?"
            value = json.loads(json.dumps(value, ensure_ascii=False).encode("utf-8", "replace"))
        return value
    except (ValueError, RecursionError) as error:
        raise bad_request(f"the body of the request is not JSON: {error}") from None


def _refuse_constant(text: str) -> Any:
    """Refuse NaN and Infinity. Python's decoder accepts them, but they are not JSON."""
    raise ValueError(f"{text} is not a number")


def _yaml(data: bytes) -> Any:
    """Parse YAML. Try JSON first, since most clients send it, and every JSON document is valid YAML."""
    with contextlib.suppress(ApiError):
        return _json(data)
    try:
        value = yaml.load(data, _Loader)  # noqa: S506  a safe loader
        return json.loads(json.dumps(value, allow_nan=False))  # keys such as 1 and true become text, as in Kubernetes
    except (yaml.YAMLError, ValueError, TypeError, RecursionError) as error:
        raise bad_request(f"the body of the request is not YAML: {error}") from None


class _Loader(yaml.SafeLoader):
    """Keeps dates as text, as JSON does. Refuses aliases, since a few of them can expand to gigabytes."""

    def fetch_alias(self) -> None:
        raise yaml.YAMLError("aliases are not allowed")


_Loader.yaml_implicit_resolvers = {
    first_letter: [(tag, pattern) for tag, pattern in resolvers if not tag.endswith(":timestamp")]
    for first_letter, resolvers in yaml.SafeLoader.yaml_implicit_resolvers.items()
}


def unsupported(known: Iterable[str]) -> ApiError:
    """Report an unsupported media type."""
    message = f"the body of the request was in an unknown format - accepted media types include: {', '.join(known)}"
    return ApiError(415, "UnsupportedMediaType", message)


def list_request(resource: str, namespace: str, query: Query) -> List:
    """Return the request for a list."""
    return List(
        resource,
        namespace,
        label_selector=query.get("labelSelector", ""),
        field_selector=query.get("fieldSelector", ""),
        limit=parse_int(query, "limit"),
        continue_=query.get("continue", ""),
        resource_version=query.get("resourceVersion", ""),
        resource_version_match=query.get("resourceVersionMatch", ""),
    )


def watch_request(resource: str, namespace: str, query: Query) -> Watch:
    """Return the request for a watch."""
    return Watch(
        resource,
        namespace,
        resource_version=query.get("resourceVersion", ""),
        label_selector=query.get("labelSelector", ""),
        field_selector=query.get("fieldSelector", ""),
        bookmarks=parse_bool(query, "allowWatchBookmarks"),
        initial_events=parse_bool(query, "sendInitialEvents"),
    )


def write_options(http: web.Request) -> WriteOptions:
    """Return the options of a create, an update or a patch."""
    query: Query = http.query
    validation = query.get("fieldValidation", "")
    supported = ("", "Ignore", "Strict", "Warn")
    if validation not in supported:
        raise _invalid_option(http.method, errors.unsupported("fieldValidation", validation, *supported))
    return WriteOptions(
        strict=validation == "Strict", dry_run=is_dry_run(http.method, query.get("dryRun")), manager=_manager(http)
    )


def _manager(http: web.Request) -> str:
    """Return the field manager: the query's fieldManager, or the first part of the User-Agent."""
    manager: str = http.query.get("fieldManager", "")
    if len(manager.encode()) > MAX_MANAGER_BYTES:
        raise _invalid_option(http.method, errors.too_long("fieldManager", MAX_MANAGER_BYTES))
    for position, letter in enumerate(manager):
        if not letter.isprintable():
            why = f"invalid character U+{ord(letter):04X} (at position {position})"
            raise _invalid_option(http.method, errors.invalid_value("fieldManager", manager, why))
    return manager or client_of(http) or "unknown"


def client_of(http: web.Request) -> str:
    """Return the name of the client program: the first part of the User-Agent."""
    program = http.headers.get("User-Agent", "").partition("/")[0]
    printable = "".join(letter for letter in program if letter.isprintable())
    return printable.encode()[:MAX_MANAGER_BYTES].decode(errors="ignore")


def force_option(http: web.Request, how: str) -> bool:
    """Return the option `force`. Refuse an apply without a fieldManager, and `force` in other kinds of patches."""
    if how == "apply" and not http.query.get("fieldManager"):
        raise _invalid_option(http.method, errors.required("fieldManager", "is required for apply patch"))
    if how != "apply" and "force" in http.query:
        raise _invalid_option(http.method, errors.forbidden("force", "may not be specified for non-apply patch"))
    return parse_bool(http.query, "force")


def is_dry_run(method: str, option: str | list[str] | None) -> bool:
    """Return whether the option dryRun asks to write nothing. It is text in a query, and a list in a body."""
    if not option:
        return False
    stages = [option] if isinstance(option, str) else option
    if any(stage not in ("", "All") for stage in stages):
        raise _invalid_option(method, errors.unsupported("dryRun", stages, "All"))
    return "All" in stages


def delete_request(resource: str, namespace: str, name: str, query: Query, body: Any) -> Delete:
    """Return the request for a deletion, with its preconditions."""
    if not isinstance(body, dict):
        raise bad_request("the body of a deletion must be DeleteOptions")
    conditions = body.get("preconditions") or {}
    if not isinstance(conditions, dict):
        raise bad_request("preconditions must be an object with uid and resourceVersion")
    return Delete(
        resource,
        namespace,
        name,
        uid=str(conditions.get("uid") or ""),
        resource_version=str(conditions.get("resourceVersion") or ""),
        dry_run=is_dry_run("DELETE", query.get("dryRun")) or is_dry_run("DELETE", body.get("dryRun")),
    )


def _invalid_option(method: str, cause: Cause) -> ApiError:
    return errors.invalid("meta.k8s.io", OPTIONS[method], "", [cause])


def parse_int(query: Query, name: str) -> int:
    """Return a whole number from the query, or 0 if it is missing."""
    text = query.get(name, "") or "0"
    if not re.fullmatch(r"\d{1,18}", text):
        raise bad_request(f"{name} must be a whole number, not {text[:40]!r}")
    return int(text)


def parse_bool(query: Query, name: str) -> bool:
    """Return a boolean from the query. Like Kubernetes, only "false", "0" and a missing parameter mean False."""
    return query.get(name, "false").lower() not in ("false", "0")


def parse_duration(text: str) -> float:
    """Return a Go duration such as "1.5s", "1m0s" or "300ms" in seconds, or 0 if the text is empty."""
    if len(text) > 40 or not re.fullmatch(f"({_DURATION_PART})*", text):
        raise bad_request(f'invalid timeout value: "{text[:40]}" is not a duration such as 1.5s')
    return sum(float(number) * _SECONDS_PER_UNIT[unit] for number, unit in re.findall(_DURATION_PART, text))
