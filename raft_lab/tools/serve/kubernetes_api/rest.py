"""The Kubernetes API over HTTP: turn HTTP requests into requests of `raft_lab.kube`, and results into responses."""

import asyncio
import json
import re
from collections.abc import Awaitable
from dataclasses import replace
from typing import Any, NamedTuple
from urllib.parse import unquote

from aiohttp import web

from raft_lab.base.errors import RaftLabError
from raft_lab.kube.api.dispatch import answer
from raft_lab.kube.api.errors import ApiError, timeout
from raft_lab.kube.api.kinds import KINDS, Kind
from raft_lab.kube.api.requests import ApiResponse, Create, Delete, Get, List, Object, Patch, Request, Update, Watch
from raft_lab.kv.clients.process import Program, one_request
from raft_lab.kv.protocol.requests import Range
from raft_lab.tools.serve.addresses import is_from_other_site
from raft_lab.tools.serve.kubernetes_api import discovery, parsing
from raft_lab.tools.serve.kubernetes_api.formats import ResponseFormat, negotiate
from raft_lab.tools.serve.kubernetes_api.storage import Storage
from raft_lab.tools.serve.kubernetes_api.watches import HEADERS, now_us, stream

PATCH_TYPES = {  # the kinds of patches, by media type
    "application/json-patch+json": "json",
    "application/merge-patch+json": "merge",
    "application/strategic-merge-patch+json": "strategic",
    "application/apply-patch+yaml": "apply",
}
REQUEST_SECONDS = 60.0  # the timeout of a request that names none, and of the first step of a watch
HEALTH_SECONDS = 2  # if the store takes longer to answer, the server is not healthy (`--etcd-healthcheck-timeout`)

_PATH = re.compile(
    r"(?P<root>/api/v1|/apis/[^/]+/v1)(/namespaces/(?P<namespace>[^/]+))?/(?P<plural>[^/]+)(/(?P<name>[^/]+))?/*"
)


class Target(NamedTuple):
    """The object or the collection that a path names."""

    kind: Kind
    namespace: str  # "" if the path names none
    name: str  # "" for a collection

    @property
    def spans_namespaces(self) -> bool:
        """Whether it covers all namespaces. Such a collection can only be read."""
        return self.kind.namespaced and not self.namespace


def parse_path(path: str) -> Target | None:
    """Return what a path names, or None if it names no objects.

    Like Go's server, decode the path before splitting it, so no name has a slash.
    """
    match = _PATH.fullmatch(unquote(path))
    if match is None:
        return None
    kind = KINDS.get(match["plural"])
    if kind is None or match["root"] != discovery.root_of(kind.group):
        return None
    target = Target(kind, match["namespace"] or "", match["name"] or "")
    if target.namespace and not kind.namespaced:
        return None  # objects of this kind belong to no namespace
    if target.name and target.spans_namespaces:
        return None  # a name is only unique within a namespace
    return target


class Rest:
    """Answer HTTP requests.

    `hosts` are the names under which clients may reach the server, so that web pages of other sites cannot call it.
    None allows all names.
    """

    def __init__(self, storage: Storage, hosts: frozenset[str] | None = None) -> None:
        self.storage = storage
        self.hosts = hosts
        self.watchers = 0  # the number of open watches

    async def handle(self, http: web.Request) -> web.StreamResponse:
        """Answer one HTTP request. Every error becomes a Status object."""
        try:
            if is_from_other_site(http.host, http.headers.get("Origin"), self.hosts):
                raise ApiError(403, "Forbidden", "this API accepts requests only from programs on its own machine")
            return await self._answer(http)
        except Exception as error:  # without an answer, a bug of ours would look like a network failure
            failed = _api_error(error)
        response = _json(http, failed.code, failed.status())
        if seconds := failed.details.get("retryAfterSeconds"):
            response.headers["Retry-After"] = str(seconds)
        return response

    async def _answer(self, http: web.Request) -> web.StreamResponse:
        path = http.raw_path.partition("?")[0]
        if path.rstrip("/") in ("/healthz", "/livez", "/readyz"):
            return await self._health(path.strip("/"), "verbose" in http.query)
        document = discovery.documents().get(unquote(path.rstrip("/") or "/"))
        if http.method == "GET" and document:
            return _json(http, 200, document)
        if path == "/openapi/v2":  # kubectl needs an answer, but nothing in it
            return web.Response(content_type="application/com.github.proto-openapi.spec.v2.v1.0+protobuf")
        target = parse_path(path)
        if target is None:
            raise ApiError(404, "NotFound", "the server could not find the requested resource", {})
        return await self._answer_about_objects(http, target)

    async def _answer_about_objects(self, http: web.Request, target: Target) -> web.StreamResponse:
        response_format = negotiate(
            http.headers.get("Accept", ""), http.query.get("includeObject", "Metadata"), target.kind
        )
        request = await _read_request(http, target)
        timeout_s = parsing.parse_duration(http.query.get("timeout", "")) or REQUEST_SECONDS
        if isinstance(request, Watch):
            return await self._watch(http, request, response_format)

        client = parsing.client_of(http)
        if isinstance(request, Delete) and not request.name:  # it deletes a whole collection
            selection = parsing.list_request(request.resource, request.namespace, http.query)
            result = await _within(timeout_s, self._delete_all(selection, request, client))
        else:
            result = await _within(timeout_s, self.ask(request, client))

        response = _json(http, result.code, response_format.answer(result.body, now_us()))
        if http.query.get("fieldValidation", "Warn") == "Warn":
            for field in result.unknown_fields:
                response.headers.add("Warning", _warning(f'unknown field "{field}"'))
        return response

    async def _health(self, check: str, verbose: bool) -> web.Response:
        """Report whether the store answers, in a real API server's words."""
        try:
            async with asyncio.timeout(HEALTH_SECONDS):
                await self.storage.ask(one_request(Range(b"/registry/health", count_only=True)))
        except (RaftLabError, TimeoutError):
            failed = f"[+]ping ok\n[-]etcd failed: reason withheld\n{check} check failed\n"
            return web.Response(status=500, text=failed)
        return web.Response(text=f"[+]ping ok\n[+]etcd ok\n{check} check passed\n" if verbose else "ok")

    async def ask(self, request: Request, client: str = "") -> ApiResponse:
        """Run a request of the API for a client of this name."""
        result: ApiResponse = await self.storage.ask(_with_api_errors(answer(request, now_us)), client=client)
        return result

    async def _watch(self, http: web.Request, request: Watch, response_format: ResponseFormat) -> web.StreamResponse:
        start = (await _within(REQUEST_SECONDS, self.ask(request))).body
        if "sendInitialEvents" in http.query and not request.initial_events:
            start = replace(start, events=())  # the client has explicitly asked for none
        self.watchers += 1
        try:
            return await stream(self.storage, http, request, start, response_format)
        finally:
            self.watchers -= 1

    async def _delete_all(self, selection: List, options: Delete, client: str) -> ApiResponse:
        """Delete the selected objects one by one, with the options of `options`. Return their list."""
        listing = await self.ask(selection)
        for item in listing.body["items"]:
            await self._delete_listed(item["metadata"], options, client)
        return listing

    async def _delete_listed(self, meta: Object, options: Delete, client: str) -> None:
        """Delete the listed object with this metadata, but not a newer object that has taken its name."""
        uid = options.uid or meta["uid"]  # the client's own precondition comes first
        try:
            await self.ask(replace(options, name=meta["name"], uid=uid), client)
        except ApiError as error:
            if options.uid or options.resource_version:
                raise  # a client that has set preconditions must learn that they were not met
            is_gone_already = error.code in (404, 409)  # 409: the name now belongs to a new object
            if not is_gone_already:
                raise


async def _read_request(http: web.Request, target: Target) -> Request:
    """Return the request of the API that an HTTP request stands for."""
    if target.name:
        request = await _request_for_object(http, target)
    else:
        request = await _request_for_collection(http, target)
    if request is None:
        raise ApiError(405, "MethodNotAllowed", "the server does not allow this method on the requested resource")
    return request


async def _request_for_object(http: web.Request, target: Target) -> Request | None:
    kind, namespace, name = target
    match http.method:
        case "GET":
            return Get(kind.plural, namespace, name, http.query.get("resourceVersion", ""))
        case "PUT":
            return Update(kind.plural, namespace, name, await parsing.read_body(http), **parsing.write_options(http))
        case "PATCH":
            how = PATCH_TYPES.get(http.content_type)
            if how is None:
                raise parsing.unsupported(PATCH_TYPES)
            force = parsing.force_option(http, how)
            options = parsing.write_options(http)
            return Patch(kind.plural, namespace, name, await parsing.read_body(http), how, force=force, **options)
        case "DELETE":
            body = await parsing.read_body(http, empty={})
            return parsing.delete_request(kind.plural, namespace, name, http.query, body)
    return None


async def _request_for_collection(http: web.Request, target: Target) -> Request | None:
    resource, namespace = target.kind.plural, target.namespace
    match http.method:
        case "GET" if parsing.parse_bool(http.query, "watch"):
            return parsing.watch_request(resource, namespace, http.query)
        case "GET":
            return parsing.list_request(resource, namespace, http.query)
        case "POST" if not target.spans_namespaces:
            return Create(resource, namespace, await parsing.read_body(http), **parsing.write_options(http))
        case "DELETE" if not target.spans_namespaces:
            body = await parsing.read_body(http, empty={})
            return parsing.delete_request(resource, namespace, "", http.query, body)
    return None


async def _within(seconds: float, answering: Awaitable[ApiResponse]) -> ApiResponse:
    try:
        return await asyncio.wait_for(answering, seconds)
    except TimeoutError:
        raise timeout("request did not complete within requested timeout - context deadline exceeded") from None


def _with_api_errors(program: Program) -> Program:
    """Turn unexpected exceptions of a program into API errors, since they would stop the thread that runs it."""
    try:
        return (yield from program)
    except RaftLabError:
        raise
    except Exception as error:
        raise _api_error(error) from error


def _api_error(error: Exception) -> ApiError:
    match error:
        case ApiError():
            return error
        case web.HTTPRequestEntityTooLarge():
            return ApiError(
                413, "RequestEntityTooLarge", f"Request entity too large: limit is {parsing.MAX_BODY_BYTES}"
            )
        case web.HTTPException():
            return ApiError(error.status, "BadRequest", error.reason)
        case RaftLabError():
            return ApiError(503, "ServiceUnavailable", str(error))
    return ApiError(500, "InternalError", f"Internal error occurred: {error!r}")


def _json(http: web.Request, code: int, body: Any) -> web.Response:
    if _is_for_people(http):
        text = json.dumps(body, ensure_ascii=False, indent=2)
    else:
        text = json.dumps(body, ensure_ascii=False, separators=(",", ":"))
    return web.Response(status=code, body=text.encode("utf-8", "replace") + b"\n", headers=HEADERS)


def _warning(text: str) -> str:
    """Return the value of a Warning header: 299 is the code of a general warning, and "-" its sender (RFC 7234)."""
    return "299 - " + json.dumps(text)


def _is_for_people(http: web.Request) -> bool:
    """Return whether to indent the JSON. Like Kubernetes, do so on request, and for curl, wget and browsers."""
    if pretty := http.query.get("pretty"):
        return pretty.lower() in ("true", "t", "1")
    return http.headers.get("User-Agent", "").startswith(("curl", "Wget", "Mozilla/5.0"))
