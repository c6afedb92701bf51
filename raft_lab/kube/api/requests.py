"""Requests of the Kubernetes API, as values. `resource` is the plural of a kind, such as "leases".

Objects are dicts, as in Kubernetes' JSON. Do not change an object that you got from the API.
"""

from typing import Any, TypeAlias

from raft_lab.base.values import Value

Object: TypeAlias = dict[str, Any]  # an object of the API with its apiVersion, kind, metadata and other fields


class Get(Value):
    """Read one object. `namespace` is "" if the kind has none.

    `resource_version` is "" for the newest version, "0" for any that an etcd member has, or the oldest acceptable one.
    """

    resource: str
    namespace: str
    name: str
    resource_version: str = ""


class List(Value):
    """Read all objects of a kind.

    Attributes:
        namespace: the namespace; "" for all.
        label_selector: such as "app=web,tier!=db".
        field_selector: such as "metadata.name=web".
        limit: the largest number of objects to return; 0 for all.
        continue_: the metadata.continue of the previous page.
        resource_version: see `Get` and the next attribute.
        resource_version_match: "Exact" for the state at this version, or "NotOlderThan".
    """

    resource: str
    namespace: str = ""
    label_selector: str = ""
    field_selector: str = ""
    limit: int = 0
    continue_: str = ""
    resource_version: str = ""
    resource_version_match: str = ""


class Create(Value):
    """Create an object.

    Attributes:
        object: the object, with a name or metadata.generateName.
        strict: refuse fields that Kubernetes does not know, instead of dropping them.
        dry_run: return the object without writing it.
        manager: who owns the written fields in metadata.managedFields; "" to record no owner.
    """

    resource: str
    namespace: str
    object: Object
    strict: bool = False
    dry_run: bool = False
    manager: str = ""


class Update(Value):
    """Replace an object. If metadata.resourceVersion is set, only that version is replaced. See `Create`."""

    resource: str
    namespace: str
    name: str
    object: Object
    strict: bool = False
    dry_run: bool = False
    manager: str = ""


class Patch(Value):
    """Change parts of an object.

    Attributes:
        patch: the change: a list of operations for "json", otherwise an object.
        how: "json" (RFC 6902), "merge" (RFC 7386), "strategic" (Kubernetes' own), or "apply" (server-side apply).
        manager: see `Create`. Without a manager, "apply" only merges.
        force: let "apply" take over fields that other managers own, instead of reporting a conflict.
    """

    resource: str
    namespace: str
    name: str
    patch: Any
    how: str = "merge"
    strict: bool = False
    dry_run: bool = False
    manager: str = ""
    force: bool = False


class Delete(Value):
    """Delete an object. If `uid` or `resource_version` is given, delete it only if it has that uid or version."""

    resource: str
    namespace: str
    name: str
    uid: str = ""
    resource_version: str = ""
    dry_run: bool = False


class Watch(Value):
    """Report changes.

    Attributes:
        namespace: the namespace; "" for all.
        resource_version: report changes after this version. With "" or "0", report all existing objects first.
        bookmarks: report the latest resourceVersion from time to time.
        initial_events: report all existing objects first, then a bookmark that marks their end (sendInitialEvents).
    """

    resource: str
    namespace: str = ""
    resource_version: str = ""
    label_selector: str = ""
    field_selector: str = ""
    bookmarks: bool = False
    initial_events: bool = False


Request: TypeAlias = Get | List | Create | Update | Patch | Delete | Watch


class Answer(Value):
    """The result of a request."""

    code: int  # the HTTP status code: 200, or 201 if an object was created
    body: Any  # the object, the list, or a Status; for a `Watch`, a `raft_lab.kube.api.watch.WatchStart`
    unknown: tuple[str, ...] = ()  # the paths of fields in the request that the kind lacks; they were dropped
