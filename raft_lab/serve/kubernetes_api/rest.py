"""The Kubernetes API over HTTP: turn HTTP requests into requests of `raft_lab.kube`, and results into responses."""

import asyncio
import json
import re
from collections.abc import Awaitable
from dataclasses import replace
from typing import Any
from urllib.parse import unquote

from aiohttp import web

from raft_lab.base.errors import RaftLabError
from raft_lab.kube.api.dispatch import answer
from raft_lab.kube.api.errors import ApiError, timeout
from raft_lab.kube.api.kinds import KINDS, Kind
from raft_lab.kube.api.requests import Answer, Create, Delete, Get, List, Patch, Request, Update, Watch
from raft_lab.kv.clients.process import Program, one_request
from raft_lab.kv.protocol.requests import Range
from raft_lab.serve.addresses import is_from_other_site
from raft_lab.serve.kubernetes_api import discovery, parsing
from raft_lab.serve.kubernetes_api.formats import ResponseFormat, negotiate
from raft_lab.serve.kubernetes_api.storage import Storage
from raft_lab.serve.kubernetes_api.watches import HEADERS, now_us, stream

PATCH_TYPES = {  # the kinds of patches, by media type
    "application/json-patch+json": "json",
    "application/merge-patch+json": "merge",
    "application/strategic-merge-patch+json": "strategic",
    "application/apply-patch+yaml": "apply",
}
REQUEST_SECONDS = 60.0  # the timeout of a request that names none, and of the first step of a watch
HEALTH_SECONDS = 2  # if the store takes longer to answer, the server is not healthy (`--etcd-healthcheck-timeout`)

_PATH = re.compile(r"(/api/v1|/apis/[^/]+/v1)(?:/namespaces/([^/]+))?/([^/]+)(?:/([^/]+))?/*")


def parse_path(path: str) -> tuple[Kind, str, str] | None:
    """Return the kind, the namespace and the name in a path, or None if it names no objects.

    The namespace and the name are "" if the path does not name them. Like Go's server, decode the path before
    splitting it, so no name has a slash.
    """
    found = _PATH.fullmatch(unquote(path))
    kind = KINDS.get(found[3]) if found else None
    if not found or not kind or found[1] != discovery.root_of(kind.group):
        return None
    namespace, name = found[2] or "", found[4] or ""
    if (namespace and not kind.namespaced) or (name and kind.namespaced and not namespace):
        return None
    return kind, namespace, name


class Rest:
    """Answer HTTP requests. Unless `hosts` is None, pages of other sites cannot call the API."""

    def __init__(self, storage: Storage, hosts: frozenset[str] | None = None) -> None:
        self.storage = storage
        self.hosts = hosts
        self.watchers = 0  # the number of open watches

    async def handle(self, http: web.Request) -> web.StreamResponse:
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
        if http.method == "GET" and (document := discovery.documents().get(unquote(path.rstrip("/") or "/"))):
            return _json(http, 200, document)
        if path == "/openapi/v2":  # kubectl needs an answer, but nothing in it
            return web.Response(content_type="application/com.github.proto-openapi.spec.v2.v1.0+protobuf")
        named = parse_path(path)
        if named is None:
            raise ApiError(404, "NotFound", "the server could not find the requested resource", {})
        wanted = negotiate(http.headers.get("Accept", ""), http.query.get("includeObject", "Metadata"), named[0])
        request = await self._request(http, *named)
        seconds = parsing.parse_duration(http.query.get("timeout", "")) or REQUEST_SECONDS
        client = parsing.client_of(http)
        if isinstance(request, Watch):
            return await self._watch(http, request, wanted)
        if isinstance(request, Delete) and not request.name:
            listed = parsing.list_request(request.resource, request.namespace, http.query)
            done = await self._within(self._delete_all(listed, request, client), seconds)
        else:
            done = await self._within(self.ask(request, client), seconds)
        response = _json(http, done.code, wanted.answer(done.body, now_us()))
        if done.unknown and http.query.get("fieldValidation", "Warn") == "Warn":
            for field in done.unknown:
                response.headers.add("Warning", "299 - " + json.dumps(f'unknown field "{field}"'))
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

    async def _request(self, http: web.Request, named: Kind, namespace: str, name: str) -> Request:
        kind, can_create = named.plural, not name and (namespace or not named.namespaced)
        match http.method, bool(name):
            case "GET", False if parsing.parse_bool(http.query, "watch"):
                return parsing.watch_request(kind, namespace, http.query)
            case "GET", False:
                return parsing.list_request(kind, namespace, http.query)
            case "GET", True:
                return Get(kind, namespace, name, http.query.get("resourceVersion", ""))
            case "POST", False if can_create:
                return Create(kind, namespace, await parsing.read_body(http), **parsing.write_options(http))
            case "PUT", True:
                return Update(kind, namespace, name, await parsing.read_body(http), **parsing.write_options(http))
            case "PATCH", True:
                how = PATCH_TYPES.get(http.content_type)
                if how is None:
                    raise parsing.unsupported(PATCH_TYPES)
                options = {**parsing.apply_options(http, how), **parsing.write_options(http)}
                return Patch(kind, namespace, name, await parsing.read_body(http), how, **options)
            case "DELETE", _ if name or can_create:
                body = await parsing.read_body(http, empty={})
                return parsing.delete_request(kind, namespace, name, http.query, body)
        raise ApiError(405, "MethodNotAllowed", "the server does not allow this method on the requested resource")

    async def ask(self, request: Request, client: str = "") -> Answer:
        """Run a request of the API for a client of this name."""
        done: Answer = await self.storage.ask(_with_api_errors(answer(request, now_us)), client=client)
        return done

    async def _within(self, asked: Awaitable[Answer], seconds: float) -> Answer:
        try:
            return await asyncio.wait_for(asked, seconds)
        except TimeoutError:
            raise timeout("request did not complete within requested timeout - context deadline exceeded") from None

    async def _watch(self, http: web.Request, request: Watch, wanted: ResponseFormat) -> web.StreamResponse:
        start = (await self._within(self.ask(request), REQUEST_SECONDS)).body
        if "sendInitialEvents" in http.query and not request.initial_events:
            start = replace(start, events=())
        self.watchers += 1
        try:
            return await stream(self.storage, http, request, start, wanted)
        finally:
            self.watchers -= 1

    async def _delete_all(self, listed: List, options: Delete, client: str) -> Answer:
        found = await self.ask(listed)
        for item in found.body["items"]:
            meta = item["metadata"]
            try:
                await self.ask(replace(options, name=meta["name"], uid=options.uid or meta["uid"]), client)
            except ApiError as error:
                if options.uid or options.resource_version or error.code not in (404, 409):
                    raise  # otherwise another client has deleted it already
        return found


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
            return ApiError(413, "RequestEntityTooLarge", f"Request entity too large: limit is {parsing.LARGEST}")
        case web.HTTPException():
            return ApiError(error.status, "BadRequest", error.reason)
        case RaftLabError():
            return ApiError(503, "ServiceUnavailable", str(error))
    return ApiError(500, "InternalError", f"Internal error occurred: {error!r}")


def _json(http: web.Request, code: int, body: Any) -> web.Response:
    """Return a response. Like Kubernetes, indent the JSON if people will read it."""
    agent = http.headers.get("User-Agent", "")
    pretty = http.query.get("pretty") or str(agent.startswith(("curl", "Wget", "Mozilla/5.0")))
    style: Any = {"indent": 2} if pretty.lower() in ("true", "t", "1") else {"separators": (",", ":")}
    text = json.dumps(body, ensure_ascii=False, **style).encode("utf-8", "replace") + b"\n"
    return web.Response(status=code, body=text, headers=HEADERS)
