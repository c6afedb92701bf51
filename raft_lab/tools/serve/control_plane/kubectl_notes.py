"""Explain answers of kubectl that look like faults of Raft, but come from what this small Kubernetes lacks."""

import re

NO_NODE = "Pods stay Pending here, because there is no node: no machine could run their containers."

_WORKLOAD = r"(deployment|replicaset|statefulset|job|replicationcontroller)(\.apps|\.batch)?"
_SHOWS_A_WORKLOAD = re.compile(
    rf"^{_WORKLOAD}/\S+ (created|scaled|configured)$"
    r"|^NAME.* (UP-TO-DATE|DESIRED|COMPLETIONS) "
    r"|^Waiting for deployment ",
    re.MULTILINE,
)
_SHOWS_A_PENDING_POD = re.compile(r"^pod/\S+ created$| 0/\d+ +Pending |^Node: +<none>|no nodes available", re.MULTILINE)
_SHOWS_A_DELETED_NAMESPACE = re.compile(r'^namespace "\S+" deleted$|^\S+ +Terminating ', re.MULTILINE)


def note_on(output: str, why_no_controllers: str) -> str:
    """Return what the reader should know about this output, or ''.

    Args:
        output: what kubectl has printed.
        why_no_controllers: sentences that say why no controller manager runs, or '' if one does.
    """
    shows_a_workload = _SHOWS_A_WORKLOAD.search(output)
    if why_no_controllers and (shows_a_workload or _SHOWS_A_DELETED_NAMESPACE.search(output)):
        return f"It takes kube-controller-manager to create pods for you, or to empty a namespace. {why_no_controllers}"
    if shows_a_workload or _SHOWS_A_PENDING_POD.search(output):
        return NO_NODE
    return ""
