"""`replay` finds the logs among what people hand over, and names everything else."""

import gzip
import io
import os
import sys
import threading

import pytest

from raft_lab import Cluster
from raft_lab.tools.replay import ReplayError
from raft_lab.tools.replay.files.finding import logs_in
from replay.packing import S1, S2, S3, as_tar, as_zip, log_of, read, saved
from systems import needs_fifos, no_such_file


def harmless_in(*arguments):
    _, unread = logs_in(arguments)
    return {file.name: file.reason for file in unread if file.is_harmless}


def test_folders_are_searched_at_any_depth_and_names_are_as_short_as_possible(tmp_path):
    saved(tmp_path, {"a/n1/etcd.log": S1, "a/n2/etcd.log": S2, "b/c/d/.hidden.log": S3})
    assert read(tmp_path) == ({"n1/etcd.log": S1, "n2/etcd.log": S2, ".hidden.log": S3}, {})


def test_what_systems_and_tools_leave_in_a_folder_is_harmless(tmp_path):
    saved(tmp_path, {"s1.log": S1, ".DS_Store": b"\0\0\0\1Bud1", "__MACOSX/._s1.log": b"\0\5", ".git/HEAD": b"ref"})
    Cluster(3).lab().save_html(tmp_path / "page.html")
    assert read(tmp_path) == ({"s1.log": S1}, {})
    assert harmless_in(tmp_path).keys() == {".DS_Store", "__MACOSX", ".git", "page.html"}


def test_empty_and_missing_files_and_empty_folders_are_named(tmp_path):
    saved(tmp_path, {"s1.log": S1, "s2.log": b"", "s3.log": b"\r\n \n", "s4.log": bytes(5000), "n5/.DS_Store": b"1"})
    texts, reasons = read(tmp_path, tmp_path / "s6.log")
    assert texts == {"s1.log": S1}
    assert no_such_file() in reasons.pop((tmp_path / "s6.log").as_posix())
    assert reasons == {
        "s2.log": "it is empty",
        "s3.log": "it is empty",
        "s4.log": "it contains no text",
        "n5": "it is an empty folder",
    }


@needs_fifos
def test_links_are_followed_once_and_a_pipe_in_a_folder_is_not_waited_for(tmp_path):
    saved(tmp_path, {"logs/s1.log": S1, "elsewhere/s2.log": S2})
    logs = tmp_path / "logs"
    links = {"back": logs, "same.log": "s1.log", "n2": "../elsewhere", "broken.log": "gone.log", "loop": "loop"}
    for name, target in links.items():
        (logs / name).symlink_to(target)
    os.mkfifo(logs / "pipe")
    texts, reasons = read(logs)
    assert texts == {"s1.log": S1, "s2.log": S2}
    assert reasons.keys() == {str(logs / "broken.log"), str(logs / "loop")}
    assert harmless_in(logs).keys() == {"pipe"}


@needs_fifos
def test_a_pipe_that_is_named_is_read(tmp_path):
    pipe = tmp_path / "pipe"
    os.mkfifo(pipe)
    writer = threading.Thread(target=pipe.write_bytes, args=[as_zip({"s1.log": S1})], daemon=True)
    writer.start()
    assert read(pipe) == ({"s1.log": S1}, {})
    writer.join()


@pytest.mark.parametrize(
    ("data", "name"), [(S1, "standard input"), (gzip.compress(as_tar({"s1.log": S1})), "s1.log")], ids=["text", "tar"]
)
def test_the_standard_input_is_read_once_and_stays_open(data, name, monkeypatch):
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(data), "utf-8"))
    assert read("-", "-") == ({name: S1}, {})
    assert not sys.stdin.closed


def test_patterns_and_the_home_folder_are_expanded(tmp_path, monkeypatch):
    saved(tmp_path, {"s1.log": S1, "s2.log": S2, "s[1].txt": S3})
    for variable in ("HOME", "USERPROFILE"):
        monkeypatch.setenv(variable, str(tmp_path))
    assert read("~/*.log") == ({"s1.log": S1, "s2.log": S2}, {})
    assert read(tmp_path / "s[1].txt") == ({"s[1].txt": S3}, {})


def test_copies_are_read_once_even_if_packed_or_made_earlier(tmp_path):
    whole = log_of("S1", 40)
    copies = {"s1 (1).log": whole, "s1.log.gz": gzip.compress(whole), "win.log": whole.replace(b"\n", b"\r\n")}
    saved(tmp_path, {"s1.log": whole, "earlier.log": whole[:-100]} | copies)
    assert read(tmp_path, tmp_path / "s1.log") == ({"s1.log": whole}, {})
    assert harmless_in(tmp_path) == dict.fromkeys([*copies, "earlier.log"], "it is a copy of s1.log")


def test_logs_that_only_begin_alike_are_no_copies(tmp_path):
    banner = b"Welcome\n" * 30
    files = {"s1.log": banner + S1, "s2.log": banner + S2, "s3.log": b"Welcome\n"}
    assert read(saved(tmp_path, files)) == (files, {})


def during(*hours):
    return "".join(f"2026-03-01 {hour:02}:00:00 a line at {hours}\n" for hour in hours).encode()


@pytest.mark.parametrize(
    "oldest_first",
    [
        ["etcd.log.10.gz", "etcd.log.2", "etcd.log"],
        ["messages-20260228", "messages-20260301.gz", "messages"],
        ["0.log.20260301-020000.gz", "0.log.20260301-040000", "0.log"],
        ["etcd-2026-03-01T02-00-00.000.log", "etcd-2026-03-01T04-00-00.000.log.gz", "etcd.log"],
        ["consul-1772323200000000000.log", "consul-1772330400000000000.log", "consul-1772337600000000000.log"],
    ],
    ids=["logrotate", "with dates", "kubelet", "etcd", "consul"],
)
def test_rotated_logs_form_a_series(oldest_first, tmp_path):
    saved(tmp_path, dict(zip(oldest_first, [during(1, 2), during(2, 4), during(5, 6)], strict=True)))
    logs, _ = logs_in([tmp_path])
    assert [(log.name, log.series) for log in logs] == [(name, oldest_first[-1]) for name in oldest_first]


@pytest.mark.parametrize(
    "files",
    [
        {"raft.log.1": during(1, 2), "raft.log.2": during(3, 4)},
        {"raft.log": during(1, 3), "raft.log.1": during(2, 4)},
        {"run-2026-03-01-1.log": during(1, 2), "run-2026-03-01-2.log": during(3, 4)},
        {"raft.log": S1, "raft.log.1": S2},
        {"n1/raft.log": during(3, 4), "n2/raft.log.1": during(1, 2)},
    ],
    ids=["only numbers", "at the same time", "two runs", "without times", "in two folders"],
)
def test_logs_that_may_be_from_several_servers_form_no_series(files, tmp_path):
    logs, _ = logs_in([saved(tmp_path, files)])
    assert len({log.series for log in logs}) == 2


@pytest.mark.parametrize(
    ("content", "explanation"),
    [
        (b"\x28\xb5\x2f\xfd\4X", "compressed with zstd. Unpack it first: zstd -d"),
        (b"7z\xbc\xaf\x27\x1c\0\4", "a 7z archive. Unpack it first"),
        (b"Rar!\x1a\x07\1\0", "a rar archive. Unpack it first"),
        (b"LPKSHHRH" + bytes(200), "journalctl --file"),
        (bytes(8) + b"\4" + bytes(7) + b"\xed\xda\x0c\xed\2\0\0\0", "a database of etcd"),
        (b"\4\0\0\0\0\0\0\x84\x08\4\x10\0\0\0\0\0", "etcd's write-ahead log"),
        (b"\x89PNG\r\n\x1a\n", "a picture"),
        (b"%PDF-1.7\n", "a PDF document"),
        (as_zip({"[Content_Types].xml": b"<xml>"}), "Word or Excel"),
        (S2.decode().encode("utf-32"), "not text in UTF-8"),
        (bytes(range(256)[::-1]) * 20, "not text in UTF-8"),
        (b"raft-lab:1;5;seed=7", "a share line, not a log. Open it with Cluster.from_share"),
    ],
    ids=lambda value: value[:16] if isinstance(value, str) else "",
)
def test_a_file_that_is_no_log_is_explained_and_hides_no_other(content, explanation, tmp_path):
    logs, (unread,) = logs_in([saved(tmp_path, {"a": content, "s1.log": S1})])
    assert [log.name for log in logs] == ["s1.log"]
    assert explanation in str(unread)
    assert not unread.is_harmless
    with pytest.raises(ReplayError, match=r"^a cannot be read: "):
        logs_in([tmp_path / "a"])
