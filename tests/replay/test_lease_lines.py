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
        "4c1e9a07d2b35f68 became leader at term 6",
    ],
)
def test_the_leases_of_nodes_and_of_other_programs_are_no_elections(text):
    assert lease_line(text) is None
