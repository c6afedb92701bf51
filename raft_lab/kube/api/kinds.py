"""The kinds of objects that the API has, and the keys under which etcd stores them."""

import tomllib
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from raft_lab.base.values import Value


class Kind(Value):
    """A kind of object."""

    name: str  # such as "Lease"
    text: str  # what it is for
    plural: str  # such as "leases", as in requests
    columns: Mapping[str, str]  # the columns of kubectl's table, each with the field that it shows
    group: str = ""  # the API group; "" for the core group
    prefix: str = ""  # the prefix of its objects' keys in etcd
    short: Sequence[str] = ()  # short names for kubectl
    namespaced: bool = True  # whether its objects belong to namespaces
    created_by_update: bool = False  # whether updating an object that does not exist creates it
    needs_version: bool = False  # whether an update must name the resourceVersion that it replaces
    fields: Sequence[str] = ()  # what field selectors may name, besides the name and the namespace

    @property
    def api_version(self) -> str:
        """The group and version, as in an object's apiVersion."""
        return f"{self.group}/v1" if self.group else "v1"

    @property
    def gvk(self) -> dict[str, str]:
        """The group, version and kind, as in discovery documents."""
        return {"group": self.group, "version": "v1", "kind": self.name}

    @property
    def qualified(self) -> str:
        """The plural and the group, as in error messages."""
        return f"{self.plural}.{self.group}" if self.group else self.plural

    def details(self, name: str) -> dict[str, Any]:
        """Return the details of a Status about one object."""
        details = {"name": name, "group": self.group, "kind": self.plural}
        return {key: value for key, value in details.items() if value}

    def key(self, namespace: str, name: str = "") -> bytes:
        """Return the key of an object; without a name, the prefix of its namespace; without both, that of the kind."""
        folder = f"{self.prefix}/{namespace}" if self.namespaced and namespace else self.prefix
        return f"{folder}/{name}".encode()


_TABLE = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
KINDS = {row["plural"]: Kind(name, **row) for name, row in _TABLE.items()}  # all kinds, by plural

SYSTEM_NAMESPACES = ("default", "kube-node-lease", "kube-public", "kube-system")
"""Namespaces that always exist and cannot be deleted."""
