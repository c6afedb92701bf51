"""etcd's HTTP API: /health, /version, /metrics, and the methods as JSON under /v3/ (etcd's gRPC gateway).

Bytes are in base64, and 64-bit numbers are strings. A stream is one JSON object per line.
"""

import json
from collections.abc import AsyncIterator, Iterable, Mapping
from http import HTTPStatus
from typing import Any

import grpc
from aiohttp import web
from google.protobuf.json_format import MessageToDict

from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.errors import EtcdError
from raft_lab.tools.serve.addresses import is_from_other_site
from raft_lab.tools.serve.etcd_api.json_requests import parse_requests
from raft_lab.tools.serve.etcd_api.member import CLUSTER_VERSION, VERSION
from raft_lab.tools.serve.etcd_api.metrics import Metrics
from raft_lab.tools.serve.etcd_api.service import Service, service_name

METHODS = {method.json_path: method for method in wire.METHOD.values() if method.json_path}
HTTP_STATUS = {
    "INVALID_ARGUMENT": 400,
    "OUT_OF_RANGE": 400,
    "UNAUTHENTICATED": 401,
    "PERMISSION_DENIED": 403,
    "NOT_FOUND": 404,
    "FAILED_PRECONDITION": 400,
    "RESOURCE_EXHAUSTED": 429,
    "UNIMPLEMENTED": 501,
    "UNAVAILABLE": 503,
    "DEADLINE_EXCEEDED": 504,
}
"""HTTP's status for each code of gRPC; 500 for the others. (Debian's build of etcd 3.4 answers 412 instead of 400.)"""


class JsonApi:
    """Answers HTTP requests for one member.

    Args:
        metrics: the member's metrics.
        services: its services, by name.
        hosts: the names of this machine; requests from pages of other sites are refused. None accepts all requests.
    """

    def __init__(self, metrics: Metrics, services: Mapping[str, Service], hosts: frozenset[str] | None) -> None:
        self._metrics = metrics
        self._member = metrics.member
        self._services = services
        self._hosts = hosts

    async def answer(self, http: web.Request) -> web.StreamResponse:
        """Answer any request."""
        if is_from_other_site(http.host, http.headers.get("Origin"), self._hosts):
            return web.Response(status=403, text="this API accepts requests only from programs on its own machine\n")
        match http.path:
            case "/metrics":
                return web.Response(body=self._metrics.text(), headers={"Content-Type": "text/plain; version=0.0.4"})
            case "/health" | "/version" if http.method != "GET":
                return _method_not_allowed(allowed="GET")
            case "/health":
                return await self._health()
            case "/version":
                return _json_response({"etcdserver": VERSION, "etcdcluster": CLUSTER_VERSION})

        method = _method_at(http.path)
        if method is None:
            return web.Response(status=404, text="404 page not found\n")
        if http.method != "POST":
            return _method_not_allowed(allowed="POST")
        service = self._services[service_name(method)]
        if method.stream_in or method.stream_out:
            return await _answer_with_stream(http, service, method)
        return await _answer_with_message(http, service, method)

    async def _health(self) -> web.Response:
        if await self._is_healthy():
            return _json_response({"health": "true"})
        return _json_response({"health": "false"}, HTTPStatus.SERVICE_UNAVAILABLE)

    async def _is_healthy(self) -> bool:
        if self._member.state.leader_id is None:
            return False
        try:
            await self._member.confirm_with_majority()
        except EtcdError:
            return False
        return True


def _method_at(path: str) -> wire.Method | None:
    version, _, rest = path.removeprefix("/").partition("/")
    if version not in ("v3", "v3beta"):
        return None
    return METHODS.get(rest.replace("kv/lease/", "lease/"))  # etcd offers some calls about leases at both paths


class _Context:
    """Takes the place of gRPC's context of a call. The services only ask it for the metadata."""

    def __init__(self, http: web.Request) -> None:
        self._headers = http.headers

    def invocation_metadata(self) -> list[tuple[str, str]]:
        return [(name.lower().removeprefix("grpc-metadata-"), value) for name, value in self._headers.items()]


async def _read_requests(http: web.Request, method: wire.Method) -> list[Any]:
    """Return the messages in the body. There is at least one."""
    body = await http.read()
    text = body.decode(errors="replace")  # like Go, ignore the charset that the client names
    return parse_requests(text, wire.message_class(method.request))


async def _answer_with_message(http: web.Request, service: Service, method: wire.Method) -> web.Response:
    try:
        request, *_ = await _read_requests(http, method)
        response = await service.call(method, request, _Context(http))
    except EtcdError as error:
        content = {"error": error.text, "message": error.text, "code": _grpc_number(error)}
        return _json_response(content, _http_status(error))
    return _json_response(_as_dict(response))


async def _answer_with_stream(http: web.Request, service: Service, method: wire.Method) -> web.StreamResponse:
    stream = web.StreamResponse(headers={"Content-Type": "application/json"})
    try:
        requests = await _read_requests(http, method)
        request_or_stream = _as_stream(requests) if method.stream_in else requests[0]
        async for response in service.stream(method, request_or_stream, _Context(http)):
            if not stream.prepared:
                await stream.prepare(http)
            await stream.write(_json_line({"result": _as_dict(response)}))
    except EtcdError as error:
        if not stream.prepared:
            return _json_response(_error_in_stream(error), _http_status(error))
        await stream.write(_json_line(_error_in_stream(error)))  # the status 200 has already been sent
    return stream


async def _as_stream(messages: Iterable[Any]) -> AsyncIterator[Any]:
    for message in messages:
        yield message


def _error_in_stream(error: EtcdError) -> dict[str, object]:
    status = _http_status(error)
    return {
        "error": {
            "grpc_code": _grpc_number(error),
            "http_code": status,
            "message": error.text,
            "http_status": status.phrase,
        }
    }


def _grpc_number(error: EtcdError) -> int:
    number, _ = grpc.StatusCode[error.code].value
    return int(number)


def _http_status(error: EtcdError) -> HTTPStatus:
    return HTTPStatus(HTTP_STATUS.get(error.code, 500))


def _method_not_allowed(allowed: str) -> web.Response:
    return web.Response(status=405, text="Method Not Allowed\n", headers={"Allow": allowed})


def _as_dict(message: Any) -> Any:
    return MessageToDict(message, preserving_proto_field_name=True)


def _json_line(content: object) -> bytes:
    return json.dumps(content, separators=(",", ":"), ensure_ascii=False).encode() + b"\n"


def _json_response(content: object, status: int = 200) -> web.Response:
    return web.Response(body=_json_line(content).rstrip(), status=status, content_type="application/json")
