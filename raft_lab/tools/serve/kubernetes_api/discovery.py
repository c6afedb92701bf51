"""Discovery: the version, groups and resources of the API, and the OpenAPI schemas for kubectl's checks of objects."""

import functools
import tomllib
from pathlib import Path
from typing import Any

from raft_lab.kube.api.fields import STRUCTS, StructField
from raft_lab.kube.api.kinds import KINDS, Kind

_TABLE = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
VERSION: dict[str, str] = _TABLE["version"]
_SCHEMAS: dict[str, dict[str, str]] = _TABLE["schemas"]
GROUPS = sorted({kind.group for kind in KINDS.values()})
VERBS = ("create", "delete", "deletecollection", "get", "list", "patch", "update", "watch")


def root_of(group: str) -> str:
    """Return the path of a group's resources."""
    return f"/apis/{group}/v1" if group else "/api/v1"


def kinds_of(group: str) -> list[Kind]:
    """Return the kinds of a group."""
    return [kind for kind in KINDS.values() if kind.group == group]


@functools.cache
def documents() -> dict[str, dict[str, Any]]:
    """Return all discovery documents by path."""
    named_groups = [group for group in GROUPS if group]  # the core group has no name, and lives under /api
    openapi_paths: dict[str, Any] = {}
    by_path: dict[str, dict[str, Any]] = {
        "/": {"paths": ["/api", "/api/v1", "/apis", *(f"/apis/{group}" for group in named_groups), "/version"]},
        "/version": VERSION,
        "/api": {"kind": "APIVersions", "versions": ["v1"], "serverAddressByClientCIDRs": []},
        "/apis": {"kind": "APIGroupList", "apiVersion": "v1", "groups": [_group(group) for group in named_groups]},
    }
    for group in named_groups:
        by_path[f"/apis/{group}"] = {"kind": "APIGroup", "apiVersion": "v1", **_group(group)}
    for group in GROUPS:
        root = root_of(group)
        by_path[root] = _resource_list(group)
        by_path[f"/openapi/v3{root}"] = openapi(group)
        openapi_paths[root.removeprefix("/")] = {"serverRelativeURL": f"/openapi/v3{root}"}
    by_path["/openapi/v3"] = {"paths": openapi_paths}
    return by_path


def _group(group: str) -> dict[str, Any]:
    version = {"groupVersion": f"{group}/v1", "version": "v1"}
    return {"name": group, "versions": [version], "preferredVersion": version}


def _resource_list(group: str) -> dict[str, Any]:
    return {
        "kind": "APIResourceList",
        "apiVersion": "v1",
        "groupVersion": f"{group}/v1" if group else "v1",
        "resources": [_resource(kind) for kind in kinds_of(group)],
    }


def _resource(kind: Kind) -> dict[str, Any]:
    return {
        "name": kind.plural,
        "singularName": kind.name.lower(),
        "namespaced": kind.namespaced,
        "kind": kind.name,
        "verbs": list(VERBS),
        "shortNames": list(kind.short),
    }


def openapi(group: str) -> dict[str, Any]:
    """Return the OpenAPI document of a group: its operations, and the schemas of all objects."""
    schemas = {_schema_name(struct): _struct_schema(struct) for struct in STRUCTS}
    paths: dict[str, Any] = {}
    for kind in kinds_of(group):
        paths |= _operations(kind)
        schema = schemas[_schema_name(kind.name)]
        schema["x-kubernetes-group-version-kind"] = [kind.gvk]
        schema["description"] = kind.text
        schema["properties"] = {
            "apiVersion": {"type": "string", "description": "Group and version of the kind."},
            "kind": {"type": "string", "description": "The kind of the object."},
            **schema["properties"],
        }
    info = {"title": "Kubernetes", "version": VERSION["gitVersion"]}
    return {"openapi": "3.0.0", "info": info, "paths": paths, "components": {"schemas": schemas}}


def _schema_name(struct: str) -> str:
    if struct in ("ObjectMeta", "OwnerReference", "ManagedFieldsEntry"):
        return f"io.k8s.apimachinery.pkg.apis.meta.v1.{struct}"
    if struct.startswith("Lease"):
        return f"io.k8s.api.coordination.v1.{struct}"
    return f"io.k8s.api.core.v1.{struct}"


def _reference(struct: str) -> dict[str, str]:
    return {"$ref": f"#/components/schemas/{_schema_name(struct)}"}


def _struct_schema(struct: str) -> dict[str, Any]:
    fields = STRUCTS[struct]
    properties = {name: {**_schema(field.type), "description": field.text} for name, field in fields.items()}
    schema: dict[str, Any] = {"type": "object", "description": "", "properties": properties}
    required = [name for name, field in fields.items() if _clients_must_send(name, field)]
    if required:
        schema["required"] = required
    return schema


def _clients_must_send(name: str, field: StructField) -> bool:
    # Structs have defaults, and events need not say who reports them.
    return field.required and field.type in ("string", "int32") and not name.startswith("reporting")


def _schema(type: str) -> dict[str, Any]:
    if type in STRUCTS:
        return {"allOf": [_reference(type)], "default": {}}
    if type in _SCHEMAS:
        return dict(_SCHEMAS[type])
    if type.startswith("[]"):
        return {"type": "array", "items": _schema(type.removeprefix("[]"))}
    return {"type": "object", "additionalProperties": _schema(type.removeprefix("map[string]"))}


def _operations(kind: Kind) -> dict[str, Any]:
    """Return the operations on a kind, by path and HTTP method."""
    content = {"schema": _reference(kind.name)}
    dry_run = _query_parameter("dryRun", "string")
    writing = [dry_run, _query_parameter("fieldValidation", "string"), _query_parameter("fieldManager", "string")]
    patching = [*writing, _query_parameter("force", "boolean")]
    body = {"content": {"*/*": content}}

    def operation(action: str, **details: object) -> dict[str, Any]:
        return {
            "x-kubernetes-action": action,
            "x-kubernetes-group-version-kind": kind.gvk,
            "responses": {"200": {"description": "OK", "content": {"application/json": content}}},
            **details,
        }

    scope = root_of(kind.group)
    if kind.namespaced:
        scope += "/namespaces/{namespace}"
    collection = f"{scope}/{kind.plural}"
    return {
        collection: {"get": operation("list"), "post": operation("post", parameters=writing, requestBody=body)},
        collection + "/{name}": {
            "get": operation("get"),
            "put": operation("put", parameters=writing, requestBody=body),
            "patch": operation("patch", parameters=patching, requestBody=body),
            "delete": operation("delete", parameters=[dry_run]),
        },
    }


def _query_parameter(name: str, type: str) -> dict[str, Any]:
    return {"name": name, "in": "query", "schema": {"type": type}}
