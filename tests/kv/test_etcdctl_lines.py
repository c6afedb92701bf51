"""Requests as lines of etcdctl: how they are printed, and how typed lines are parsed."""

import pytest

from raft_lab.kv.protocol import requests as etcd
from raft_lab.kv.protocol.etcdctl import parse_request
from raft_lab.kv.protocol.requests import Compare, CompareResult, CompareTarget, DeleteRange, Put, Range, Txn

BOTH_WAYS = {
    "put a 1": Put("a", "1"),
    "put 'two words' ''": Put("two words"),
    "put a -1 --prev-kv": Put("a", "-1", prev_kv=True),
    "put a 1 --lease=1f --prev-kv": Put("a", "1", lease=31, prev_kv=True),
    "get a": Range("a"),
    "get a c": Range("a", "c"),
    "get b a": Range("b", "a"),
    "get ab --prefix": Range("ab", "ac"),
    "get a --from-key": Range("a", "\0"),
    "get '' --prefix": Range("\0", "\0"),
    "del a": DeleteRange("a"),
    "del a c --prev-kv": DeleteRange("a", "c", prev_kv=True),
    "del ab --prefix": DeleteRange("ab", "ac"),
    "compaction 12": etcd.Compaction(12),
    "lease grant 60": etcd.LeaseGrant(60),
    "lease revoke 1f": etcd.LeaseRevoke(31),
    "lease keep-alive --once 1f": etcd.LeaseKeepAlive(31),
}
ONLY_PARSED = {
    "set a 1": Put("a", "1"),
    "put --prev-kv --lease=10 a 1": Put("a", "1", lease=16, prev_kv=True),
    "get '' --from-key": Range("\0", "\0"),
    "compact 12": etcd.Compaction(12),
}
ONLY_PRINTED = {
    "put a --ignore-value": Put("a", ignore_value=True),
    r"put a '\xff' --ignore-lease": Put("a", b"\xff", ignore_lease=True),
    "get '\0' c": Range("\0", "c"),
    "get a --limit=1 --keys-only --rev=4": Range("a", limit=1, keys_only=True, revision=4),
    "get a --count-only --consistency=s": Range("a", count_only=True, serializable=True),
    "get a --sort-by=key --order=descend": Range("a", sort_order=etcd.SortOrder.DESCEND),
    "get a --sort-by=value --order=none": Range("a", sort_target=etcd.SortTarget.VALUE),
    "get a --sort-by=8 --order=9": Range("a", sort_order=9, sort_target=8),
    "get a --min-mod-revision=1 --max-mod-revision=2": Range("a", min_mod_revision=1, max_mod_revision=2),
    "get a --min-create-revision=3 --max-create-revision=4": Range("a", min_create_revision=3, max_create_revision=4),
    "version(a) = 0": Compare("a"),
    "create(a, c) > 1": Compare("a", CompareTarget.CREATE, CompareResult.GREATER, 1, "c"),
    "mod(a) < 2": Compare("a", CompareTarget.MOD, CompareResult.LESS, 2),
    "value(a) != 'x y'": Compare("a", CompareTarget.VALUE, CompareResult.NOT_EQUAL, "x y"),
    "8(a) ?9 0": Compare("a", 8, 9),
    "txn if true": Txn(),
    "txn if true else {get a; del b}": Txn((), (), [Range("a"), DeleteRange("b")]),
    "txn if version(a) = 0 and version(b) = 0 then {get a}": Txn([Compare("a"), Compare("b")], [Range("a")]),
    "compaction 1 --physical": etcd.Compaction(1, physical=True),
    "lease grant 60 --id=1f": etcd.LeaseGrant(60, id=31),
    "lease timetolive 1f": etcd.LeaseTimeToLive(31),
    "lease timetolive 1 --keys": etcd.LeaseTimeToLive(1, keys=True),
    "lease list": etcd.LeaseLeases(),
    "lease expire": etcd.LeaseExpire(),
    "lease extend": etcd.LeaseExtend(),
    "open a session": etcd.RegisterClient(),
    "barrier": etcd.Barrier(),
    "watch a": etcd.WatchCreate("a"),
    "watch a c --rev=5 --prev-kv --progress-notify": etcd.WatchCreate("a", "c", 5, True, prev_kv=True),
}


def test_a_line_is_parsed_into_its_request():
    requests = BOTH_WAYS | ONLY_PARSED
    assert {line: parse_request(line) for line in requests} == requests


def test_a_request_prints_as_its_line():
    requests = BOTH_WAYS | ONLY_PRINTED
    assert [str(request) for request in requests.values()] == list(requests)


@pytest.mark.parametrize("line", ["", "put a", "put a 1 2", "get", "get a b c", "del", "del a b c", "lease", "add a 1"])
def test_a_line_with_an_unknown_command_or_the_wrong_number_of_arguments_is_refused(line):
    with pytest.raises(ValueError, match="is none of put KEY VALUE"):
        parse_request(line)


@pytest.mark.parametrize("line", ["put a 1 --lease=g", "lease revoke g", "lease grant 1f", "compaction 1f"])
def test_lease_ids_are_hexadecimal_and_other_numbers_are_decimal(line):
    with pytest.raises(ValueError, match="invalid literal"):
        parse_request(line)
