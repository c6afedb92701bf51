"""How fresh a read is, which keys it asks etcd for, and how a list is split into pages."""

import base64
import json

import pytest

from kube.direct_store import DirectServer
from kube.stores import refused
from raft_lab.kube import Create, Delete, Get, List
from raft_lab.kube.api.selectors import field_of
from raft_lab.kv.clients.process import Pause
from raft_lab.kv.protocol.errors import NO_LEADER
from raft_lab.kv.protocol.requests import Compaction


@pytest.fixture
def api() -> DirectServer:
    return DirectServer()


def add(api, names: str, namespace: str = "default") -> None:
    """Create a ConfigMap for each letter. Vowels get the label "vowel"."""
    for name in names:
        labels = {"vowel": ""} if name in "aeiou" else {}
        api(Create("configmaps", namespace, {"metadata": {"name": name, "labels": labels}}))


def names(page) -> str:
    return "".join(item["metadata"]["name"] for item in page["items"])


def token(**changes: object) -> str:
    """Return a continue token in the format of kube-apiserver (apiserver/pkg/storage/continue.go)."""
    text = json.dumps({"v": "meta.k8s.io/v1", "rv": 2, "start": "a\0", **changes}, separators=(",", ":"))
    return base64.urlsafe_b64encode(text.encode()).decode().rstrip("=")


# Freshness


@pytest.mark.parametrize(
    ("version", "found", "reads"), [("", "abc", 1), ("0", "ab", 1), ("2", "ab", 1), ("3", "ab", 1), ("4", "abc", 2)]
)
def test_a_member_that_is_behind_answers_only_if_its_revision_is_new_enough(api, version, found, reads):
    add(api, "ab")
    api.store.stale = api.store.state
    add(api, "c")

    assert names(api(List("configmaps", resource_version=version))) == found
    assert len(api.store.asked) == reads


def test_a_get_of_any_version_may_be_stale(api):
    api.store.stale = api.store.state
    add(api, "a")

    assert refused(api, Get("configmaps", "default", "a", "0")).code == 404
    assert api(Get("configmaps", "default", "a"))


@pytest.mark.parametrize("written", ["a", "ab"])
def test_a_read_waits_until_the_store_reaches_its_version(api, written):
    api.store.before_request(5, lambda: add(api, written))

    assert names(api(List("configmaps", resource_version="2"))) == written
    assert [type(asked) is Pause for asked in api.store.asked] == [False, False, True, False, True, False]


def test_a_read_tries_four_times_a_second_for_three_seconds(api):
    error = refused(api, Get("configmaps", "default", "a", "2"))

    assert [asked for asked in api.store.asked if type(asked) is Pause] == [Pause(250_000)] * 11
    assert (error.code, error.reason) == (504, "Timeout")
    assert error.details == {
        "causes": [{"reason": "ResourceVersionTooLarge", "message": "Too large resource version"}],
        "retryAfterSeconds": 1,
    }


@pytest.mark.parametrize(
    ("version", "code"),
    [("-1", 400), ("1.0", 400), ("٣", 400), (str(2**63 + 1), 400), (str(2**63), 400), (str(2**63 - 1), 504)],
)
def test_a_version_is_a_non_negative_64_bit_number_in_ascii_digits(api, version, code):
    assert refused(api, Get("configmaps", "default", "a", version)).code == code


@pytest.mark.parametrize(
    ("version", "match", "limit", "found", "shown_version"),
    [
        ("2", "", 0, "ab", "3"),
        ("2", "", 5, "a", "2"),
        ("2", "NotOlderThan", 5, "ab", "3"),
        ("2", "Exact", 0, "a", "2"),
        ("2", "Exact", 5, "a", "2"),
        ("0", "NotOlderThan", 0, "ab", "3"),
        ("0", "", 5, "ab", "3"),
    ],
)
def test_a_list_is_exact_on_request_or_if_it_has_a_limit(api, version, match, limit, found, shown_version):
    add(api, "ab")

    page = api(List("configmaps", limit=limit, resource_version=version, resource_version_match=match))

    assert (names(page), page["metadata"]) == (found, {"resourceVersion": shown_version})


def test_an_exact_list_does_not_wait_for_a_future_version(api):
    error = refused(api, List("configmaps", resource_version="9", resource_version_match="Exact"))

    assert (error.code, error.message) == (504, "Timeout: Too large resource version: 9, current: 0")
    assert len(api.store.asked) == 1


def test_other_errors_of_the_store_are_passed_on(api):
    def fail():
        raise NO_LEADER

    api.store.before_request(1, fail)

    assert refused(api, List("configmaps")).message == NO_LEADER.text


@pytest.mark.parametrize(
    ("options", "why"),
    [
        ({"resource_version": "", "resource_version_match": "Exact"}, "unless resourceVersion is provided"),
        ({"resource_version": "0", "resource_version_match": "NotOlderThan", "continue_": "x"}, "continue is provided"),
        ({"resource_version": "0", "resource_version_match": "Exact"}, 'forbidden for resourceVersion "0"'),
        ({"resource_version": "0", "resource_version_match": "Any"}, 'values: "Exact", "NotOlderThan", ""'),
    ],
)
def test_contradictory_list_options_are_invalid(api, options, why):
    error = refused(api, List("configmaps", **options))

    (cause,) = error.details.pop("causes")
    assert (error.code, error.details) == (422, {"group": "meta.k8s.io", "kind": "ListOptions"})
    assert cause["field"] == "resourceVersionMatch"
    assert cause["message"].endswith(why)


# Pages


def test_only_the_list_has_a_kind_and_an_api_version(api):
    created = api(Create("leases", "default", {"metadata": {"name": "a"}}))

    assert api(List("leases")) == {
        "kind": "LeaseList",
        "apiVersion": "coordination.k8s.io/v1",
        "metadata": {"resourceVersion": "2"},
        "items": [{"metadata": created["metadata"], "spec": {}}],
    }


@pytest.mark.parametrize(
    ("options", "found", "more"),
    [
        ({"limit": 1}, "a", {"continue": token(rv=7, start="a\0"), "remainingItemCount": 5}),
        ({"limit": 3}, "abc", {"continue": token(rv=7, start="c\0"), "remainingItemCount": 3}),
        ({"limit": 6}, "abcdei", {}),
        ({"limit": 2, "label_selector": "vowel"}, "ae", {"continue": token(rv=7, start="e\0")}),
        ({"limit": 2, "field_selector": "metadata.name!=b"}, "ac", {"continue": token(rv=7, start="c\0")}),
        ({"limit": 4, "label_selector": "vowel"}, "aei", {}),
    ],
)
def test_a_page_is_filled_to_its_limit_and_counts_the_rest_only_without_selectors(api, options, found, more):
    add(api, "abcdei")

    page = api(List("configmaps", "default", **options))

    assert (names(page), page["metadata"]) == (found, {"resourceVersion": "7", **more})


@pytest.mark.parametrize(
    ("continue_", "found", "version"),
    [("", "ae", "6"), (token(rv=6, start="a"), "ae", "6"), (token(rv=-1, start="a"), "a", "7")],
    ids=["first page", "later page", "after a compaction"],
)
def test_all_reads_for_one_page_show_one_revision_unless_the_token_has_none(api, continue_, found, version):
    add(api, "abcde")
    api.store.before_request(2, lambda: api(Delete("configmaps", "default", "e")))

    page = api(List("configmaps", "default", "vowel", limit=2, continue_=continue_))

    assert (names(page), page["metadata"]) == (found, {"resourceVersion": version})


def test_an_expired_token_is_replaced_by_one_for_the_newest_revision(api):
    add(api, "ab")
    api.store.stale = api.store.state
    add(api, "cd")
    api.store.ask(Compaction(5))

    error = refused(api, List("configmaps", "default", continue_=token()))
    page = api(List("configmaps", "default", limit=2, resource_version="0", continue_=token(rv=-1)))

    assert error.status()["metadata"] == {"continue": token(rv=-1)}
    assert (names(page), page["metadata"]["continue"]) == ("bc", token(rv=5, start="c\0"))
    assert refused(api, List("configmaps", resource_version="2", resource_version_match="Exact")).metadata == {}


@pytest.mark.parametrize("start", ["b", "b0", "b00"])
def test_a_token_of_any_length_needs_no_padding(api, start):
    add(api, "ac")

    assert names(api(List("configmaps", "default", continue_=token(rv=3, start=start)))) == "c"


@pytest.mark.parametrize(
    "changes", [{"v": "a"}, {"v": "z"}, {"rv": "2"}, {"rv": True}, {"start": ""}, {"start": "../x"}, {"start": 5}]
)
def test_a_malformed_token_is_refused(api, changes):
    add(api, "a")

    assert refused(api, List("configmaps", continue_=token(**changes))).code == 400


def test_a_token_cannot_be_combined_with_a_version(api):
    add(api, "a")

    assert refused(api, List("configmaps", resource_version="2", continue_=token())).code == 400


# Selectors


@pytest.mark.parametrize(
    ("resource", "namespace", "fields", "keys"),
    [
        ("leases", "", "", (b"/registry/leases/", b"/registry/leases0")),
        ("leases", "", "metadata.name=a", (b"/registry/leases/", b"/registry/leases0")),
        ("leases", "n", "metadata.name!=a", (b"/registry/leases/n/", b"/registry/leases/n0")),
        ("leases", "n", "metadata.name=a", (b"/registry/leases/n/a", b"")),
        ("leases", "n", "metadata.namespace=n,metadata.name==a", (b"/registry/leases/n/a", b"")),
        ("namespaces", "", "metadata.name=a", (b"/registry/namespaces/a", b"")),
    ],
)
def test_a_list_reads_one_key_if_only_one_object_can_match(api, resource, namespace, fields, keys):
    api(List(resource, namespace, field_selector=fields))

    (asked,) = api.store.asked
    assert (asked.key, asked.range_end, asked.limit, asked.revision) == (*keys, 0, 0)


@pytest.mark.parametrize(
    ("labels", "fields", "found"),
    [
        ("vowel=", "", "a"),
        ("vowel!=", "", "bc"),
        (" vowel == x ", "", ""),
        ("vowel in (x,), vowel", "", "a"),
        ("", " metadata.name==b , ", "b"),
        ("", "metadata.name!=b", "ac"),
    ],
)
def test_selectors_may_have_spaces_and_empty_values(api, labels, fields, found):
    add(api, "abc")

    assert names(api(List("configmaps", "", labels, fields))) == found


@pytest.mark.parametrize(("fields", "found"), [("source=kubelet", "a"), ("reason=", "b"), ("type!=Normal", "b")])
def test_events_have_more_fields_to_select_by(api, fields, found):
    more = {"source": {"component": "kubelet"}, "reason": "Started", "type": "Normal"}
    api(Create("events", "default", {"metadata": {"name": "a"}, **more}))
    api(Create("events", "default", {"metadata": {"name": "b"}}))

    assert names(api(List("events", field_selector=fields))) == found


def test_a_field_selector_needs_an_operator(api):
    assert refused(api, List("events", field_selector="reason")).code == 400


def test_a_field_is_text_and_a_missing_one_is_empty():
    assert [field_of({"a": {"b": 5}}, path) for path in ("a.b", "a.c", "x.y", "a.b.c")] == ["5", "", "", ""]
