"""Commands with which people reach a served cluster from a terminal."""

import os
import subprocess

from raft_lab.base.terminal import shell_command


def etcdctl(endpoints: object, *words: str) -> str:
    """Return a command for a served cluster. Add what an old etcdctl needs, unless there is a new one here."""
    line = shell_command("etcdctl", "--endpoints", endpoints, *words)
    try:
        asked = subprocess.run(["etcdctl", "version"], capture_output=True, timeout=5)  # noqa: S607
        is_new = b"API version: 3" in asked.stdout
    except (OSError, subprocess.TimeoutExpired):  # it is not installed here
        is_new = False
    if is_new:
        return line
    other_shell = "cmd.exe: set ETCDCTL_API=3" if os.name == "nt" else "bash, zsh or fish: export ETCDCTL_API=3"
    return (
        f"{line}\nIf etcdctl is older than version 3.4, as on Ubuntu 22.04, first choose its API.\n"
        f"    In {other_shell}\n"
        "    In PowerShell: $env:ETCDCTL_API=3"
    )
