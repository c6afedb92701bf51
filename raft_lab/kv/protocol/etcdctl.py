"""Parse etcdctl commands, so that users can type commands in the lab."""

import shlex

from raft_lab.kv.protocol import requests as etcd


def parse_request(line: str) -> etcd.Request:
    """Return the request for a line such as `put app-config/background-color '#ccc'`.

    The supported commands are put, get, del, compaction, and lease grant, revoke and keep-alive. `set` means put, as in
    the lab's own state machine. Lease ids are hexadecimal, as in etcdctl.

    Raises:
        ValueError: if the line is none of these commands.
    """
    words = shlex.split(line)
    options = [word for word in words if word.startswith("--")]
    arguments = [word for word in words if not word.startswith("--")]
    prev_kv = "--prev-kv" in options
    match arguments:
        case ["put" | "set", key, value]:
            return etcd.Put(etcd.as_bytes(key), etcd.as_bytes(value), _lease_id(options), prev_kv)
        case ["get", *keys] if len(keys) in (1, 2):
            return etcd.Range(*_range(keys, options))
        case ["del", *keys] if len(keys) in (1, 2):
            return etcd.DeleteRange(*_range(keys, options), prev_kv)
        case ["compaction" | "compact", revision]:
            return etcd.Compaction(int(revision))
        case ["lease", "grant", ttl]:
            return etcd.LeaseGrant(int(ttl))
        case ["lease", "revoke", lease_id]:
            return etcd.LeaseRevoke(int(lease_id, 16))
        case ["lease", "keep-alive", lease_id]:
            return etcd.LeaseKeepAlive(int(lease_id, 16))
    raise ValueError(f"{line!r} is none of put KEY VALUE, get KEY, del KEY, compaction REVISION, lease grant TTL")


def _lease_id(options: list[str]) -> int:
    for option in options:
        if option.startswith("--lease="):
            return int(option.removeprefix("--lease="), 16)
    return 0


def _range(keys: list[str], options: list[str]) -> tuple[bytes, bytes]:
    """Return the first key and the `range_end` for the arguments `KEY` or `KEY END`."""
    end = keys[1] if len(keys) == 2 else ""
    return etcd.range_of(keys[0], end, prefix="--prefix" in options, from_key="--from-key" in options)
