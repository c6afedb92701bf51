"""Defaults for fields that the client left out, and Kubernetes' validation with its messages.

Sources: apimachinery validation, kubernetes/pkg/apis/coordination and core validation, with the words of version 1.32.
"""

import ipaddress
import re
import tomllib
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

from raft_lab.base.values import Value
from raft_lab.kube.api.errors import Cause, forbidden, invalid, invalid_value, required, too_long, unsupported
from raft_lab.kube.api.kinds import Kind
from raft_lab.kube.api.requests import Object


class Syntax(Value):
    """What a name may look like."""

    pattern: str
    longest: int
    message: str  # what Kubernetes says about other names

    def objection(self, text: str) -> str:
        """Return what is wrong with a name, or ""."""
        if len(text) > self.longest:
            return f"must be no more than {self.longest} characters"
        return "" if re.fullmatch(self.pattern, text) else self.message


_TABLE = tomllib.loads(Path(__file__).with_name("syntax.toml").read_text(encoding="utf-8"))
LABEL = Syntax(**_TABLE["label"])
SUBDOMAIN = Syntax(**_TABLE["subdomain"])
QUALIFIED = Syntax(**_TABLE["qualified"])
LABEL_VALUE = Syntax(**_TABLE["label_value"])
CONFIG_KEY = Syntax(**_TABLE["config_key"])

MAX_ANNOTATION_BYTES = 256 * 1024
MAX_CONFIG_BYTES = 1024 * 1024
NAMESPACE_LABEL = "kubernetes.io/metadata.name"


def with_defaults(kind: Kind, obj: Object) -> Object:
    """Return the object with Kubernetes' default values."""
    match kind.name:
        case "Endpoints":
            return {**obj, "subsets": [_with_protocol(subset) for subset in obj.get("subsets", ())]}
        case "Namespace":
            labels = {**obj["metadata"].get("labels", {}), NAMESPACE_LABEL: obj["metadata"].get("name", "")}
            meta = {**obj["metadata"], "labels": labels}
            return {**obj, "metadata": meta, "spec": {"finalizers": ["kubernetes"]}, "status": {"phase": "Active"}}
    return obj


def _with_protocol(subset: dict[str, Any]) -> dict[str, Any]:
    return {**subset, "ports": [{**port, "protocol": port.get("protocol", "TCP")} for port in subset.get("ports", ())]}


def validate(kind: Kind, obj: Object, before: Object | None = None) -> None:
    """Check an object, and raise an `ApiError` with all invalid fields."""
    causes = list(_metadata(kind, obj["metadata"]))
    if kind.name in _RULES:
        causes += _RULES[kind.name](obj)
    if before is not None and kind.name == "ConfigMap":
        causes += _immutable(obj, before)
    if causes:
        raise invalid(kind.group, kind.name, obj["metadata"].get("name", ""), causes)


def annotations_are_too_long(annotations: Mapping[str, str]) -> bool:
    """Return whether the annotations of an object take more than 256 KiB."""
    return sum(len(key.encode()) + len(value.encode()) for key, value in annotations.items()) > MAX_ANNOTATION_BYTES


def _is_config_key(key: str) -> bool:
    return not CONFIG_KEY.objection(key) and key not in (".", "..")


# Each of the following functions yields what is wrong with one part of an object.


def _metadata(kind: Kind, meta: dict[str, Any]) -> Iterator[Cause]:
    yield from _name(kind, meta.get("name", ""))
    if kind.namespaced and not meta.get("namespace"):
        yield required("metadata.namespace")
    yield from _labels(meta.get("labels", {}))
    yield from _annotations(meta.get("annotations", {}))
    for index, owner in enumerate(meta.get("ownerReferences", ())):
        yield from _owner(f"metadata.ownerReferences[{index}]", owner)


def _name(kind: Kind, name: str) -> Iterator[Cause]:
    syntax = LABEL if kind.name == "Namespace" else SUBDOMAIN
    if not name:
        yield required("metadata.name", "name or generateName is required")
    elif why := syntax.objection(name):
        yield invalid_value("metadata.name", name, why)


def _labels(labels: Mapping[str, str]) -> Iterator[Cause]:
    for key, value in labels.items():
        yield from _qualified_name("metadata.labels", key)
        if why := LABEL_VALUE.objection(value):
            yield invalid_value("metadata.labels", value, why)


def _annotations(annotations: Mapping[str, str]) -> Iterator[Cause]:
    for key in annotations:
        yield from _qualified_name("metadata.annotations", key.lower())
    if annotations_are_too_long(annotations):
        yield too_long("metadata.annotations", MAX_ANNOTATION_BYTES)


def _owner(path: str, owner: Mapping[str, Any]) -> Iterator[Cause]:
    for field, word in {"apiVersion": "version", "kind": "kind", "name": "name", "uid": "uid"}.items():
        if not owner.get(field):
            yield invalid_value(f"{path}.{field}", "", f"{word} must not be empty")


def _qualified_name(path: str, text: str) -> Iterator[Cause]:
    prefix, slash, name = text.rpartition("/")
    has_invalid_prefix = bool(slash and SUBDOMAIN.objection(prefix))  # the prefix is optional
    if has_invalid_prefix or QUALIFIED.objection(name):
        yield invalid_value(path, text, QUALIFIED.message)


def _lease(lease: Object) -> Iterator[Cause]:
    spec = lease["spec"]
    duration, transitions = spec.get("leaseDurationSeconds"), spec.get("leaseTransitions")
    if duration is not None and duration <= 0:
        yield invalid_value("spec.leaseDurationSeconds", duration, "must be greater than 0")
    if transitions is not None and transitions < 0:
        yield invalid_value("spec.leaseTransitions", transitions, "must be greater than or equal to 0")
    if spec.get("strategy") is not None:
        yield from _qualified_name("spec.strategy", spec["strategy"])
    elif spec.get("preferredHolder"):
        yield forbidden("spec.preferredHolder", "may only be specified if `strategy` is defined")


def _endpoints(endpoints: Object) -> Iterator[Cause]:
    for index, subset in enumerate(endpoints.get("subsets", ())):
        yield from _subset(f"subsets[{index}]", subset)


def _subset(path: str, subset: dict[str, Any]) -> Iterator[Cause]:
    if not subset.get("addresses") and not subset.get("notReadyAddresses"):
        yield required(path, "must specify `addresses` or `notReadyAddresses`")
    for field in ("addresses", "notReadyAddresses"):
        for index, address in enumerate(subset.get(field, ())):
            yield from _address(f"{path}.{field}[{index}].ip", address["ip"])
    ports = subset.get("ports", ())
    for index, port in enumerate(ports):
        yield from _port(f"{path}.ports[{index}]", port, needs_name=len(ports) > 1)


def _address(path: str, text: str) -> Iterator[Cause]:
    try:
        address = ipaddress.ip_address(text)
    except ValueError:
        yield invalid_value(path, text, "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)")
        return
    if address.is_unspecified:
        yield invalid_value(path, text, f"may not be unspecified ({text})")
    if address.is_loopback:
        yield invalid_value(path, text, "may not be in the loopback range (127.0.0.0/8, ::1/128)")
    if address.is_link_local:
        yield invalid_value(path, text, "may not be in the link-local range (169.254.0.0/16, fe80::/10)")
    if text.lower().startswith(("224.0.0.", "ff02:")):
        yield invalid_value(path, text, "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)")


def _port(path: str, port: dict[str, Any], needs_name: bool) -> Iterator[Cause]:
    if needs_name and not port.get("name"):
        yield required(f"{path}.name")
    if not 1 <= port["port"] <= 65535:
        yield invalid_value(f"{path}.port", port["port"], "must be between 1 and 65535, inclusive")
    if port["protocol"] not in ("TCP", "UDP", "SCTP"):
        yield unsupported(f"{path}.protocol", port["protocol"], "SCTP", "TCP", "UDP")


def _config_map(config: Object) -> Iterator[Cause]:
    data, binary = config.get("data", {}), config.get("binaryData", {})
    for key in data:
        if not _is_config_key(key):
            yield invalid_value(f"data[{key}]", key, CONFIG_KEY.message)
        elif key in binary:
            yield invalid_value(f"data[{key}]", key, "duplicate of key present in binaryData")
    for key in binary:
        if not _is_config_key(key):
            yield invalid_value(f"binaryData[{key}]", key, CONFIG_KEY.message)
    text_bytes = sum(len(text.encode()) for text in data.values())
    binary_bytes = sum(len(text.rstrip("=")) * 3 // 4 for text in binary.values())  # base64: four letters, three bytes
    if text_bytes + binary_bytes > MAX_CONFIG_BYTES:
        yield too_long("", MAX_CONFIG_BYTES)


def _immutable(config: Object, before: Object) -> Iterator[Cause]:
    if before.get("immutable"):
        why = "field is immutable when `immutable` is set"
        if not config.get("immutable"):
            yield forbidden("immutable", why)
        for field in ("data", "binaryData"):
            if config.get(field) != before.get(field):
                yield forbidden(field, why)


def _event(event: Object) -> Iterator[Cause]:
    """Check that an Event is in the namespace of its object, or in "default" if that object has none."""
    involved_namespace = event["involvedObject"].get("namespace", "")
    if (involved_namespace or "default") != event["metadata"].get("namespace"):
        yield invalid_value("involvedObject.namespace", involved_namespace, "does not match event.namespace")


_RULES: dict[str, Callable[[Object], Iterator[Cause]]] = {
    "Lease": _lease,
    "Endpoints": _endpoints,
    "ConfigMap": _config_map,
    "Event": _event,
}
