"""The words for etcd's requests and responses. The answers resemble what etcdctl prints."""

from typing import Any

from raft_lab.base.words import inflected
from raft_lab.kv.protocol import requests as etcd, responses
from raft_lab.kv.protocol.etcdctl import parse_request
from raft_lab.kv.protocol.keys import shown
from raft_lab.raft.vocabulary import Vocabulary


class EtcdVocabulary(Vocabulary):
    """How the lab words the requests and responses of etcd's store."""

    def slip(self, op: Any) -> tuple[str, str]:
        """Return the key and the value that `op` writes, or its command and its arguments."""
        match request := _parsed(op):
            case etcd.Put(key, value) if not request.ignore_value:
                return shown(key), f"= {shown(value)}"
            case etcd.Txn():
                return "txn", _first_key(request)
        command, _, arguments = str(request).partition(" ")
        return command or str(request), arguments

    def answer(self, op: Any, reply: Any) -> str:
        """Return the `reply` to `op` in a few words."""
        match reply:
            case responses.PutResponse() | responses.CompactionResponse() | responses.LeaseRevokeResponse():
                return "OK"
            case responses.RangeResponse(kvs=(only,)):
                return str(only)
            case responses.RangeResponse(count=count):
                return _number_or_no(count, "key")
            case responses.DeleteRangeResponse(deleted=count):
                return f"{_number_or_no(count, 'key')} deleted"
            case responses.TxnResponse(succeeded=succeeded):
                return "SUCCESS" if succeeded else "FAILURE"
            case responses.LeaseGrantResponse(id=id):
                return f"lease {id:x} granted"
            case responses.LeaseKeepAliveResponse(ttl=ttl) | responses.LeaseTimeToLiveResponse(ttl=ttl):
                return f"{ttl} s left" if ttl > 0 else "no time left"
            case responses.LeaseLeasesResponse(leases=leases):
                return _number_or_no(len(leases), "lease")
            case responses.LeaseExpireResponse(expired=expired):
                return f"{_number_or_no(len(expired), 'lease')} ended"
            case responses.Response():
                return "OK"
        return super().answer(op, reply)


def _parsed(op: Any) -> Any:
    """Return the request for a line of etcdctl. Return a request, or a line that is none, as it is."""
    if not isinstance(op, str):
        return op
    try:
        return parse_request(op)
    except ValueError:
        return op


def _first_key(txn: etcd.Txn) -> str:
    """Return the first key that a transaction compares or uses, or ''."""
    parts = (*txn.compare, *txn.success, *txn.failure)
    return next((shown(part.key) for part in parts if not isinstance(part, etcd.Txn | None)), "")


def _number_or_no(count: int, noun: str) -> str:
    return f"{count or 'no'} {inflected(count, noun)}"
