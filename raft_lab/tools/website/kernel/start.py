"""What the worker calls when Pyodide has started."""

import json
import sys
from collections.abc import Callable
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.website.kernel import generated_code
from raft_lab.tools.website.kernel.packs import PackFinder


class PackMissing(RaftLabError):
    """A part of the page's Python could not be downloaded."""


def start(role: str, post: Callable[[str], object], download: Callable[[str], Any]) -> Callable[[str], None]:
    """Return the function that receives the page's requests.

    Args:
        role: "cells" or "links"; see `Conversation`.
        post: sends a text to the page.
        download: returns the pack with a name as a `Uint8Array`, or else a sentence that says why it cannot.
    """

    def fetch(name: str) -> bytes:
        pack = download(name)
        if isinstance(pack, str):
            post(json.dumps({"failed": pack}))  # the page ends this Python, before a check can blame the reader's code
            raise PackMissing(pack)
        return bytes(pack.to_bytes())

    generated_code.reuse()
    sys.meta_path.append(PackFinder(fetch))
    from raft_lab.tools.website.kernel.conversation import Conversation  # it may need the finder

    return Conversation(role, post).receive
