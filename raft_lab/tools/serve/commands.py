"""Commands with which people reach a served cluster from a terminal."""

import os
import subprocess

from raft_lab.base.terminal import shell_command


def etcdctl(endpoints: object, *words: str) -> str:
    """Return an etcdctl command for a served cluster, ready to paste into a terminal.

    If this machine has no etcdctl of version 3.4 or later, further lines say how to make an older one work.

    Args:
        endpoints: what `serve.etcd` yields, or addresses with commas between them.
        *words: the rest of the command.

    Example:
        >>> from raft_lab.tools import serve
        >>> serve.etcdctl("127.0.0.1:23790", "put", "greeting", "hello world").splitlines()[0]
        'etcdctl --endpoints 127.0.0.1:23790 put greeting "hello world"'
    """
    command = shell_command("etcdctl", "--endpoints", endpoints, *words)
    if _has_new_etcdctl():
        return command
    in_other_shell = "cmd.exe: set ETCDCTL_API=3" if os.name == "nt" else "bash, zsh or fish: export ETCDCTL_API=3"
    return (
        f"{command}\nIf etcdctl is older than version 3.4, as on Ubuntu 22.04, first choose its API.\n"
        f"    In {in_other_shell}\n"
        "    In PowerShell: $env:ETCDCTL_API=3"
    )


def _has_new_etcdctl() -> bool:
    """Return whether this machine has an etcdctl that speaks version 3 of the API by default."""
    try:
        version = subprocess.run(["etcdctl", "version"], capture_output=True, timeout=5)  # noqa: S607
    except (OSError, subprocess.TimeoutExpired):
        return False
    return b"API version: 3" in version.stdout
