"""Errors of the API, with the codes, reasons and messages of Kubernetes."""

import json
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.kube.api.kinds import Kind


@dataclass
class ApiError(RaftLabError):
    """The API refused a request. The request changed nothing, unless the error is a timeout (504).

    Attributes:
        code: the HTTP status code, such as 404 or 409.
        reason: Kubernetes' name for the error, such as "NotFound" or "Conflict".
        message: what went wrong, in Kubernetes' words.
        details: the object and the causes, for programs.
        metadata: the metadata of the Status. For an expired list, it has a token with which the list can continue.
    """

    code: int
    reason: str
    message: str
    details: dict[str, Any] = field(default_factory=dict)
    metadata: dict[str, Any] = field(default_factory=dict)

    def status(self) -> dict[str, Any]:
        """Return the Status object, which is the body of the HTTP response."""
        head = {"kind": "Status", "apiVersion": "v1", "metadata": self.metadata, "status": "Failure"}
        description = _without_empty({"message": self.message, "reason": self.reason, "details": self.details})
        return {**head, **description, "code": self.code}

    def __str__(self) -> str:
        return self.message


class Cause(Value):
    """One invalid field of an object."""

    reason: str  # such as "FieldValueInvalid", "FieldValueRequired" or "FieldValueForbidden"
    field: str  # the path of the field, such as "spec.leaseDurationSeconds"
    message: str  # what is wrong with it


def invalid_value(path: str, value: object, why: str) -> Cause:
    """Report an invalid value."""
    return Cause("FieldValueInvalid", path, f"Invalid value: {json.dumps(value, ensure_ascii=False)}: {why}")


def unsupported(path: str, value: object, *known: str) -> Cause:
    """Report a value that is not one of the known ones."""
    listed = ", ".join(f'"{supported}"' for supported in known)
    return Cause("FieldValueNotSupported", path, f"Unsupported value: {json.dumps(value)}: supported values: {listed}")


def required(path: str, why: str = "") -> Cause:
    """Report a missing field."""
    return Cause("FieldValueRequired", path, f"Required value: {why}" if why else "Required value")


def too_long(path: str, max_bytes: int) -> Cause:
    """Report a field that is too long."""
    return Cause("FieldValueTooLong", path, f"Too long: may not be more than {max_bytes} bytes")


def forbidden(path: str, why: str) -> Cause:
    """Report a field that must not be set, or must not change."""
    return Cause("FieldValueForbidden", path, f"Forbidden: {why}")


def not_found(kind: Kind, name: str) -> ApiError:
    """Report that the object does not exist."""
    return ApiError(404, "NotFound", f'{kind.qualified} "{name}" not found', kind.details(name))


MODIFIED = "the object has been modified; please apply your changes to the latest version and try again"


def conflict(kind: Kind, name: str, why: str = MODIFIED) -> ApiError:
    """Report that the object has another version or uid than the request expects."""
    message = f'Operation cannot be fulfilled on {kind.qualified} "{name}": {why}'
    return ApiError(409, "Conflict", message, kind.details(name))


def invalid(group: str, kind: str, name: str, causes: Sequence[Cause]) -> ApiError:
    """Report invalid fields of an object."""
    problems = ", ".join(f"{cause.field}: {cause.message}" for cause in causes)
    if len(causes) != 1:
        problems = f"[{problems}]"
    qualified_kind = f"{kind}.{group}" if group else kind
    details = _without_empty({"name": name, "group": group, "kind": kind})
    details["causes"] = [{"reason": cause.reason, "message": cause.message, "field": cause.field} for cause in causes]
    return ApiError(422, "Invalid", f'{qualified_kind} "{name}" is invalid: {problems}', details)


def invalid_patch(cause: Cause) -> ApiError:
    """Report an invalid patch. Like Kubernetes, name no object."""
    return invalid(group="", kind="", name="", causes=[cause])


def bad_request(message: str) -> ApiError:
    """Report that the request cannot be parsed."""
    return ApiError(400, "BadRequest", message)


def expired(message: str, metadata: dict[str, Any] | None = None) -> ApiError:
    """Report that the requested revision was compacted."""
    return ApiError(410, "Expired", message, metadata=metadata or {})


def too_large_resource_version(wanted: int, current: int) -> ApiError:
    """Report that the store did not reach the requested revision in time."""
    cause = {"reason": "ResourceVersionTooLarge", "message": "Too large resource version"}
    message = f"Timeout: Too large resource version: {wanted}, current: {current}"
    return ApiError(504, "Timeout", message, {"causes": [cause], "retryAfterSeconds": 1})


def timeout(why: str) -> ApiError:
    """Report that the store did not answer in time. A write may have happened, or may still happen."""
    return ApiError(504, "Timeout", f"Timeout: {why}")


def store_failed(why: str) -> ApiError:
    """Report an error of the store."""
    return ApiError(500, "", why)


def _without_empty(fields: dict[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in fields.items() if value}
