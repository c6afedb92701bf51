"""Write the file that tells kubectl where the API is, but never over a file that has anything else in it."""

import json
import re
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import file_named, refuse_unwritable, write_whole

_MAX_FILE_BYTES = 4096  # our files are much smaller
_SERVED_URL = re.compile(r'http://[^\s"/@]+:\d+')
_EARLIER_YAML = """\
apiVersion: v1
kind: Config
clusters:
- name: raft-lab
  cluster:
    server: URL
users:
- name: raft-lab
  user: {}
contexts:
- name: raft-lab
  context:
    cluster: raft-lab
    user: raft-lab
    namespace: default
current-context: raft-lab
"""
"""What some earlier versions wrote. The others wrote today's JSON, with other line breaks."""


def write_kubeconfig(path: Path, url: str) -> Path:
    """Write the file for an API at this address, and return its absolute path. Raise as `check_replaceable` does."""
    check_replaceable(path)
    return write_whole(path, _template().replace("URL", url)).resolve()


def check_replaceable(path: Path) -> None:
    """Check that the file is missing, empty, or just as raft_lab wrote it. Another may belong to a real cluster.

    Raises:
        RaftLabError: the file must not be replaced, or cannot be written.
    """
    file = file_named(path)
    refuse_unwritable(file)
    if file.exists() and not _is_ours_or_empty(file):
        raise RaftLabError(
            f"{file} already exists, and raft_lab did not write it, or it was changed since. It was left as it is. "
            "Name a new file for the kubeconfig, or name none to get a temporary one."
        )


def _is_ours_or_empty(file: Path) -> bool:
    try:
        if not file.is_file() or file.stat().st_size > _MAX_FILE_BYTES:
            return False
        text = _SERVED_URL.sub("URL", file.read_text(encoding="utf-8"))
        if text.strip() in ("", _EARLIER_YAML.strip()):
            return True
        return bool(json.loads(text) == json.loads(_template()))
    except (OSError, ValueError, RecursionError):  # it is unreadable, or not JSON
        return False


def _template() -> str:
    return Path(__file__).with_name("kubeconfig.json").read_text(encoding="utf-8")  # valid YAML, too
