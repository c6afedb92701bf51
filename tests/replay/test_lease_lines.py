"""The lines of client-go's elector, in each wording and each wrapping. They are made up, in the shape of real ones."""

import pytest

from raft_lab.tools.replay.readers.lease_lines import LeaseLineKind, lease_line

pytestmark = pytest.mark.slow

KLOG = "I0412 07:00:18.300000       1 leaderelection.go:260] "
URL = "https://192.0.2.1/apis/coordination.k8s.io/v1/namespaces/shop/leases/billing?timeout=5s"


@pytest.mark.parametrize(
    ("words", "kind", "lease"),
    [
        ("attempting to acquire leader lease...", LeaseLineKind.WAITS, ""),
        ("attempting to acquire leader lease  shop/billing...", LeaseLineKind.WAITS, "shop/billing"),
        ('"Attempting to acquire leader lease..." lock="shop/billing"', LeaseLineKind.WAITS, "shop/billing"),
        ("successfully acquired lease shop/a1b2.example.com", LeaseLineKind.TOOK, "shop/a1b2.example.com"),
        ('"Successfully renewed lease" lock="shop/billing"', LeaseLineKind.RENEWED, "shop/billing"),
        ("lock is held by b_7 and has not yet expired", LeaseLineKind.SAW_HOLDER, ""),
        ("error retrieving resource lock shop/billing: Unauthorized", LeaseLineKind.REQUEST_FAILED, "shop/billing"),
        (f'Failed to update lock optimitically: Put "{URL}": EOF', LeaseLineKind.REQUEST_FAILED, "shop/billing"),
        ('"Error retrieving lease lock" err="EOF" lock="shop/billing"', LeaseLineKind.REQUEST_FAILED, "shop/billing"),
        ("Failed to release lock: resource name may not be empty", LeaseLineKind.RELEASE_FAILED, ""),
        (
            "failed to renew lease shop/billing: timed out waiting for the condition",
            LeaseLineKind.GAVE_UP,
            "shop/billing",
        ),
        ('"Leaderelection lost"', LeaseLineKind.REPORTED_LOSS, ""),
    ],
)
def test_old_and_new_wordings(words, kind, lease):
    line = lease_line(KLOG + words)
    assert (line.kind, line.lease, line.time) == (kind, lease, "Apr 12 07:00:18")


LOCK = 'lock="shop/billing"'
EACH_LOG_CALL = {
    # Until 0.34
    "attempting to acquire leader lease shop/billing...": "WAITS",
    "failed to acquire lease shop/billing": "NOT_TAKEN",
    "successfully acquired lease shop/billing": "TOOK",
    "successfully renewed lease shop/billing": "RENEWED",
    "failed to renew lease shop/billing: context deadline exceeded": "GAVE_UP",
    "error retrieving resource lock shop/billing: EOF": "REQUEST_FAILED",
    f'error initially creating leader election record: Post "{URL}": EOF': "REQUEST_FAILED",
    f'Failed to update lock: Put "{URL}": EOF': "REQUEST_FAILED",
    f'Failed to update lock optimistically: Put "{URL}": EOF, falling back to slow path': "REQUEST_FAILED",
    f'Failed to release lock: Put "{URL}": EOF': "RELEASE_FAILED",
    "lease lock not found: shop/billing": "SAW_NO_LEASE",
    "lock has expired: shop/billing": "SAW_EXPIRY",
    "lock is held by b_7 and has not yet expired: shop/billing": "SAW_HOLDER",
    "lock is marked as 'end of term': shop/billing": "SAW_SUCCESSOR",
    # Since 0.35
    f'"Attempting to acquire leader lease..." {LOCK}': "WAITS",
    f'"Failed to acquire lease" {LOCK}': "NOT_TAKEN",
    f'"Successfully acquired lease" {LOCK}': "TOOK",
    f'"Successfully renewed lease" {LOCK}': "RENEWED",
    f'"Failed to renew lease" {LOCK} err="context canceled"': "GAVE_UP",
    f'"error retrieving resource lock" err="EOF" {LOCK}': "REQUEST_FAILED",
    f'"Error retrieving lease lock" err="EOF" {LOCK}': "REQUEST_FAILED",
    f'"Error initially creating lease lock" err="EOF" {LOCK}': "REQUEST_FAILED",
    f'"Failed to update lock" err="EOF" {LOCK}': "REQUEST_FAILED",
    f'"Failed to update lease" err="EOF" {LOCK}': "REQUEST_FAILED",
    f'"Failed to update lease optimistically, falling back to slow path" {LOCK} err="EOF"': "REQUEST_FAILED",
    f'"Failed to release lease" err="EOF" {LOCK}': "RELEASE_FAILED",
    f'"Conflict when releasing lease, retrying" {LOCK}': "RELEASE_FAILED",
    f'"lease lock not found" {LOCK}': "SAW_NO_LEASE",
    f'"Lease lock not found" {LOCK} err="not found"': "SAW_NO_LEASE",
    f'"Lease has expired" {LOCK}': "SAW_EXPIRY",
    f'"Lease is held and has not yet expired" {LOCK} holder="b_7"': "SAW_HOLDER",
    f'"Lease is held by and has not yet expired" {LOCK} holder="b_7"': "SAW_HOLDER",
    f"\"Lease is marked as 'end of term'\" {LOCK}": "SAW_SUCCESSOR",
    # Since 0.38
    f'"Attempting to recover leader lease..." {LOCK}': "RECOVERS",
    f'"Attempting to recover leader lease..." {LOCK} recoveryDeadline="1m0s"': "RECOVERS",
    f'"Failed attempt to recover lease" {LOCK}': "NOT_RECOVERED",
    f'"Successfully recovered lease" {LOCK}': "RECOVERED",
    f'"Lease lock changed holder" {LOCK} holder="b_7"': "SAW_TAKEOVER",
    f'"Lease lock was deleted" {LOCK}': "SAW_DELETION",
    f'"Giving up on recovering leader lease" {LOCK}': "ENDED_RECOVERY",
    f'"Stopped attempting to recover leader lease" {LOCK} err="context canceled"': "ENDED_RECOVERY",
}
"""The calls in client-go's tools/leaderelection that name their lease, from 0.17 to 0.38."""


@pytest.mark.parametrize(("words", "kind"), EACH_LOG_CALL.items())
def test_each_message_of_the_elector_is_read(words, kind):
    line = lease_line(KLOG + words)
    assert (line.kind.name, line.lease) == (kind, "shop/billing")


@pytest.mark.parametrize("words", [words for words in EACH_LOG_CALL if LOCK in words or URL in words])
def test_these_messages_need_no_source_file(words):
    assert lease_line(f"07:00:18 {words}").kind.name == EACH_LOG_CALL[words]


@pytest.mark.parametrize(
    ("words", "kind"),
    [
        ("Creating lease candidate", "IS_CANDIDATE"),
        ("Created lease candidate", "IS_CANDIDATE"),
        ("lease candidate exists. Renewing.", "IS_CANDIDATE"),
        ('"Lease candidate exists. Renewing."', "IS_CANDIDATE"),
        ('leasecandidate.go:230] "Ensuring lease failed" err="EOF"', "IS_CANDIDATE"),
        ("[-]leaderElection failed: failed election to renew leadership on lease billing", "IS_STUCK"),
        ("stopped attempting to renew leadership on lease billing", "IS_STUCK"),
        ("lock is held by b_7 and has not yet expired", "SAW_HOLDER"),
    ],
)
def test_the_messages_without_the_name_of_a_lease_are_read(words, kind):
    assert lease_line(words).kind.name == kind


def test_an_election_may_use_the_namespace_of_the_nodes_leases():
    assert lease_line(KLOG + "successfully acquired lease kube-node-lease/mine").lease == "kube-node-lease/mine"


@pytest.mark.parametrize(
    ("text", "time"),
    [
        ('{"ts":1775977218300.12,"msg":"successfully acquired lease shop/billing\\n"}', "2026-04-12 07:00:18 UTC"),
        ('{"ts":1775977218.3,"msg":"Successfully acquired lease","lock":"shop/billing"}', "2026-04-12 07:00:18 UTC"),
        ("1.7759772183e+09\tINFO\tsuccessfully acquired lease shop/billing", "2026-04-12 07:00:18 UTC"),
        (
            '2026-04-12T07:00:18.3-06:00\tINFO\tSuccessfully acquired lease\t{"lock": "shop/billing"}',
            "2026-04-12T07:00:18-06:00",
        ),
        (f"Apr 12 09:00:18 node-a k3s[911]: {KLOG}successfully acquired lease shop/billing", "Apr 12 09:00:18"),
        (
            'time="2026-04-12 07:00:18" msg="\\"Successfully acquired lease\\" lock=\\"shop/billing\\""',
            "2026-04-12 07:00:18",
        ),
        ("successfully acquired lease shop/billing\r\n", ""),
        (f"\x1b[32m{KLOG}successfully\xa0acquired lease shop/billing\x1b[0m", "Apr 12 07:00:18"),
    ],
)
def test_each_wrapping_keeps_its_time_as_written_or_names_the_zone(text, time):
    line = lease_line(text)
    assert (line.kind, line.lease, line.time) == (LeaseLineKind.TOOK, "shop/billing", time)


@pytest.mark.parametrize(
    "text",
    [
        f'E0412 07:00:18.300000 812 controller.go:195] "Failed to update lease" err="Put \\"{URL}\\": EOF"',
        "[ERROR] expiration: failed to renew lease database/creds/app/x7",
        "[ERROR] expiration: failed to renew lease secret/app: waiting for a leader election",
        '{"msg":"failed to renew lease secret/app: EOF","lease_id":"secret/app"}',
        "successfully renewed lease kube-node-lease/node-a",
        '"Failed to update lease" lock="kube-node-lease/node-a"',
        f"failed to renew lease kube-system/apiserver-{'a2' * 13}: EOF",
        "failed to update lease fleet/managed-cluster-lease: EOF",
        "E0412 07:00:18.300000 812 heartbeat.go:95] failed to renew lease fleet/member-1: EOF",
        'E0412 07:00:18.300000 812 controller.go:195] "Failed to update lease" err="lost in a leader election"',
        '"Failed to update lease" node="leaderelection-test"',
        "failed to renew lease 694d77aa9e38260f: etcdserver: requested lease not found",
        "successfully acquired lease 10.244.1.0/24",
        "redis: failed to release lock: jobs/nightly",
        "Ensuring lease failed",
        "4c1e9a07d2b35f68 became leader at term 6",
    ],
)
def test_the_leases_of_nodes_and_of_other_programs_are_no_elections(text):
    assert lease_line(text) is None
