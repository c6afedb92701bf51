"""Requests of the Kubernetes API, as values. `resource` is the plural of a kind, such as "leases".

Objects are dicts, as in Kubernetes' JSON. Do not change an object that you got from the API.
"""

from typing import Any

from raft_lab.base.values import Value

Object = dict[str, Any]  # an object of the API with its apiVersion, kind, metadata and other fields


class Get(Value):
    """Read one object.

    Attributes:
        resource: the plural of the kind: "leases", "endpoints", "configmaps", "events" or "namespaces".
        namespace: the object's namespace; "" if its kind has none.
        name: the object's name.
        resource_version: how fresh the object must be: "" for the newest version, "0" for any that an etcd member has,
            or the oldest acceptable version.

    Example:
        >>> from raft_lab.kube import Get, scenarios
        >>> electors = scenarios.three_pods()
        >>> lease = electors.ask(Get("leases", "default", "demo"))
        >>> lease["spec"]["holderIdentity"]
        'pod-a'
    """

    resource: str
    namespace: str
    name: str
    resource_version: str = ""


class List(Value):
    """Read all objects of a kind.

    Attributes:
        resource: the plural of the kind: "leases", "endpoints", "configmaps", "events" or "namespaces".
        namespace: only objects in this namespace; "" for all.
        label_selector: only objects with these labels, such as "app=web,tier!=db".
        field_selector: only objects with these fields, such as "metadata.name=web".
        limit: the largest number of objects to return; 0 for all.
        continue_: the metadata.continue of the previous page, to get the next one.
        resource_version: how fresh the list must be; see `Get` and the next attribute.
        resource_version_match: "Exact" for the state at this version, or "NotOlderThan". With "", a list with a limit
            is exact, and other lists are not older.

    Example:
        >>> from raft_lab.kube import List, scenarios
        >>> electors = scenarios.three_pods()
        >>> leases = electors.ask(List("leases"))
        >>> [lease["metadata"]["name"] for lease in leases["items"]]
        ['demo']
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
    """Create an object. If it exists, the API refuses with 409 AlreadyExists.

    Attributes:
        resource: the plural of the kind: "leases", "endpoints", "configmaps", "events" or "namespaces".
        namespace: the object's namespace; "" if its kind has none.
        object: the object, with metadata.name or metadata.generateName.
        strict: refuse fields that Kubernetes does not know, instead of dropping them.
        dry_run: return the object without writing it.
        manager: who owns the written fields in metadata.managedFields; "" to record no owner.

    Example:
        >>> from raft_lab.kube import Create, scenarios
        >>> electors = scenarios.three_pods()
        >>> config = {"metadata": {"name": "colors"}, "data": {"sky": "blue"}}
        >>> electors.ask(Create("configmaps", "default", config))["data"]
        {'sky': 'blue'}
    """

    resource: str
    namespace: str
    object: Object
    strict: bool = False
    dry_run: bool = False
    manager: str = ""


class Update(Value):
    """Replace an object.

    Attributes:
        resource: the plural of the kind: "leases", "endpoints", "configmaps", "events" or "namespaces".
        namespace: the object's namespace; "" if its kind has none.
        name: the object's name.
        object: the new object. If it has a metadata.resourceVersion and the stored object has another one, the API
            refuses with 409 Conflict. An update of an existing Lease must have one.
        strict: refuse fields that Kubernetes does not know, instead of dropping them.
        dry_run: return the object without writing it.
        manager: who owns the written fields in metadata.managedFields; "" to record no owner.

    Example:
        >>> from raft_lab.kube import ApiError, Get, Update, scenarios
        >>> electors = scenarios.three_pods()
        >>> lease = electors.ask(Get("leases", "default", "demo"))
        >>> electors.run(3)  # the leader renews the lease in the meantime
        >>> try:
        ...     electors.ask(Update("leases", "default", "demo", lease))
        ... except ApiError as error:
        ...     print(error.code, error.reason)
        409 Conflict
    """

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
        resource: the plural of the kind: "leases", "endpoints", "configmaps", "events" or "namespaces".
        namespace: the object's namespace; "" if its kind has none.
        name: the object's name.
        patch: the change: a list of operations for "json", otherwise an object.
        how: "json" (RFC 6902), "merge" (RFC 7386), "strategic" (Kubernetes' own), or "apply" (server-side apply).
        strict: refuse fields that Kubernetes does not know, instead of dropping them.
        dry_run: return the object without writing it.
        manager: who owns the written fields in metadata.managedFields; "" to record no owner.
            Without a manager, "apply" only merges.
        force: let "apply" take over fields that other managers own, instead of reporting a conflict.

    Example:
        >>> from raft_lab.kube import Patch, scenarios
        >>> electors = scenarios.three_pods()
        >>> change = {"spec": {"holderIdentity": "me"}}
        >>> electors.ask(Patch("leases", "default", "demo", change))["spec"]["holderIdentity"]
        'me'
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
    """Delete an object. An object with finalizers is only marked, and stays until they are removed.

    Attributes:
        resource: the plural of the kind: "leases", "endpoints", "configmaps", "events" or "namespaces".
        namespace: the object's namespace; "" if its kind has none.
        name: the object's name.
        uid: delete the object only if it has this uid; "" for any.
        resource_version: delete the object only if it has this version; "" for any.
        dry_run: return the answer without deleting anything.

    Example:
        >>> from raft_lab.kube import Delete, scenarios
        >>> electors = scenarios.three_pods()
        >>> electors.ask(Delete("leases", "default", "demo"))["status"]
        'Success'
    """

    resource: str
    namespace: str
    name: str
    uid: str = ""
    resource_version: str = ""
    dry_run: bool = False


class Watch(Value):
    """Report changes. `raft_lab.kube.api.watch` shows how a program receives them.

    Attributes:
        resource: the plural of the kind: "leases", "endpoints", "configmaps", "events" or "namespaces".
        namespace: only objects in this namespace; "" for all.
        label_selector: only objects with these labels, such as "app=web,tier!=db".
        field_selector: only objects with these fields, such as "metadata.name=web".
        resource_version: report changes after this version. With "" or "0", report all existing objects first.
        bookmarks: report the latest resourceVersion from time to time.
        initial_events: report all existing objects first (sendInitialEvents). With `bookmarks`, a bookmark marks
            their end.
    """

    resource: str
    namespace: str = ""
    resource_version: str = ""
    label_selector: str = ""
    field_selector: str = ""
    bookmarks: bool = False
    initial_events: bool = False


Request = Get | List | Create | Update | Patch | Delete | Watch


class ApiResponse(Value):
    """The API's response to a successful request.

    Attributes:
        code: the HTTP status code: 200, or 201 if an object was created.
        body: the object, the list, or a Status. For a `Watch`, it is a `raft_lab.kube.api.watch.WatchStart`.
        unknown_fields: the paths of the request's fields that were dropped, because the kind does not have them.
    """

    code: int
    body: Any
    unknown_fields: tuple[str, ...] = ()
