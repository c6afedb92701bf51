"""Write the file that tells kubectl where the API is, but never over a file that has anything else in it."""

import json
import re
from pathlib import Path

from raft_lab.base.file_kinds import OwnKind
from raft_lab.base.files import write_own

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


def _is_unchanged(text: str) -> bool:
    """Return whether a file is just as raft_lab wrote it. Any other may have the keys to a real cluster."""
    text = _SERVED_URL.sub("URL", text)
    if text.strip().splitlines() == _EARLIER_YAML.splitlines():
        return True
    try:
        return bool(json.loads(text) == json.loads(_template()))
    except (ValueError, RecursionError):
        return False


OWN_KUBECONFIG = OwnKind("a kubeconfig just as raft_lab wrote it", _is_unchanged)


def write_kubeconfig(path: Path, url: str) -> Path:
    """Write a private file for an API at this address, and return its absolute path. Raise as `write_own` does."""
    return write_own(path, _template().replace("URL", url), OWN_KUBECONFIG, is_private=True).resolve()


def _template() -> str:
    return Path(__file__).with_name("kubeconfig.json").read_text(encoding="utf-8")  # valid YAML, too
