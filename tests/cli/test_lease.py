"""`raft-lab lease` takes durations, the flags of Kubernetes, files and the standard input."""

import io
import json

import pytest

from raft_lab.cli import main

LEASE = json.dumps({"kind": "Lease", "spec": {"holderIdentity": "a", "leaseDurationSeconds": 20}}, indent=4)


@pytest.mark.slow
@pytest.mark.parametrize(
    "words",
    [
        "20 12 3",
        "20s/12s/3s",
        "--leader-elect=true --leader-elect-lease-duration=20s --leader-elect-renew-deadline 12s --retry-period 3",
    ],
)
def test_durations_are_arguments_or_flags(words, capsys):
    assert main(["lease", *words.split()]) == 4
    assert "LeaseDuration 20 s (given), RenewDeadline 12 s (given), RetryPeriod 3 s (given)" in capsys.readouterr().out


@pytest.mark.slow
def test_a_lease_from_powershell_needs_its_encoding(tmp_path, capsys):
    (tmp_path / "lease").write_text(LEASE, encoding="utf-16")
    assert main(["lease", str(tmp_path / "lease")]) == 2
    assert "--encoding utf-16" in capsys.readouterr().err
    main(["lease", str(tmp_path / "lease"), "--encoding=utf-16"])
    assert "LeaseDuration 20 s (from the Lease)" in capsys.readouterr().out


def test_a_lease_comes_through_a_pipe(monkeypatch, capsys):
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(LEASE.encode()), encoding="utf-8"))
    assert main(["lease", "--renew-deadline=12s"]) == 4
    assert "LeaseDuration 20 s (from the Lease), RenewDeadline 12 s (given)" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("words", "why"),
    [
        ("10 15 2", "must be greater than"),
        ("nowhere", "there is no file"),
        ("15 --time-to-stop soon", "not a duration"),
    ],
)
def test_unusable_input_gets_one_line_and_exit_code_2(words, why, capsys):
    assert main(["lease", *words.split()]) == 2
    assert why in capsys.readouterr().err


@pytest.mark.slow
@pytest.mark.parametrize(
    ("words", "code"),
    [
        ("15 10 2 --no-release-on-cancel --request-timeout 5 --time-to-stop 0", 0),
        ("15 10 2 --no-release-on-cancel --request-timeout 5 --time-to-stop 4", 1),
        ("15 14 2", 1),
        ("15 10 2", 4),
        ("15", 4),
    ],
    ids=["safe", "stops too slowly", "unsafe whatever is missing", "open", "no durations"],
)
def test_only_safe_settings_get_exit_code_0(words, code):
    assert main(["lease", *words.split()]) == code
