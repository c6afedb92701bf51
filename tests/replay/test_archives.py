"""`replay` unpacks archives in memory, uses only the lines that it can trust, and keeps to its limits."""

import bz2
import gzip
import lzma
import sys
import tarfile
import tracemalloc
import zipfile
from random import Random

import pytest

from raft_lab.tools.replay.files import folders, limits
from raft_lab.tools.replay.files.limits import MAX_LAYERS, MIB
from replay.packing import S1, S2, S3, as_tar, as_zip, log_of, read, saved

BOTH = {"s1.log": S1, "s2.log": S2}
DAMAGED = "it is cut short or damaged"
COMPRESSIONS = pytest.mark.parametrize("compress", [gzip.compress, bz2.compress, lzma.compress], ids=["gz", "bz", "xz"])


@pytest.fixture
def beside_s3(tmp_path):
    """Read a file named "packed" beside a plain log, which must always be read."""

    def unpack(data):
        texts, reasons = read(saved(tmp_path, {"packed": data, "s3.log": S3}))
        assert texts.pop("s3.log") == S3
        return texts, reasons

    return unpack


def entry(name, kind, target=""):
    info = tarfile.TarInfo(name)
    info.type, info.linkname = kind, target
    return info


@COMPRESSIONS
def test_compressed_files_may_be_joined_and_may_contain_archives(compress, beside_s3):
    assert beside_s3(compress(S1) + compress(S2)) == ({"packed": S1 + S2}, {})
    assert beside_s3(compress(as_tar(BOTH))) == (BOTH, {})
    assert beside_s3(compress(b"")) == ({}, {"packed": "it is empty"})


@COMPRESSIONS
def test_text_after_compressed_data_is_not_dropped_silently(compress, beside_s3):
    assert beside_s3(compress(S1) + S2) == ({}, {"packed": DAMAGED})


def test_a_python_without_lzma_still_reads_the_other_files(beside_s3, monkeypatch):
    monkeypatch.setitem(sys.modules, "lzma", None)
    reason = "this Python cannot unpack it"
    assert beside_s3(lzma.compress(S1)) == ({}, {"packed": reason})


def test_archives_may_contain_archives(beside_s3):
    n1 = lzma.compress(as_tar({"./var/etcd.log.gz": gzip.compress(S1)}))
    n2 = as_zip({"var\\etcd.log.gz": gzip.compress(S2), "__MACOSX/var/._etcd.log": b"\0\5"})
    texts = {"n1.tar.xz/var/etcd.log.gz": S1, "n2.zip/var/etcd.log.gz": S2}
    assert beside_s3(as_zip({"n1.tar.xz": n1, "n2.zip": n2})) == (texts, {})


@pytest.mark.parametrize("tar_format", [tarfile.GNU_FORMAT, tarfile.PAX_FORMAT])
def test_a_tar_may_have_long_paths_and_the_same_path_twice(tar_format, beside_s3):
    path = "../" + "long/" * 40 + "s.log"
    texts, reasons = beside_s3(as_tar({path: S1, f"./{path}": S2}, tar_format=tar_format))
    assert (texts, reasons) == ({"s.log": S1, "s.log (2)": S2}, {})


def test_empty_folders_and_links_out_of_an_archive_are_named(beside_s3):
    others = [
        entry("n1", tarfile.DIRTYPE),
        entry("n2", tarfile.DIRTYPE),
        entry("n1/same.log", tarfile.SYMTYPE, "s1.log"),
        entry("hard.log", tarfile.LNKTYPE, "n1/s1.log"),
        entry("outside.log", tarfile.SYMTYPE, "../s3.log"),
        entry("pipe", tarfile.FIFOTYPE),
    ]
    reasons = {"n2": "it is an empty folder", "outside.log": "it is a link to a file outside of the archive"}
    assert beside_s3(as_tar({"n1/s1.log": S1}, *others)) == ({"s1.log": S1}, reasons)
    assert beside_s3(as_zip({})) == ({}, {"packed": "it is an empty archive"})


def test_a_bad_member_hides_no_other(beside_s3):
    texts, reasons = beside_s3(as_tar({"bad.gz": gzip.compress(S1)[:12], "shot.png": b"\x89PNG"} | BOTH))
    assert texts == BOTH
    assert reasons == {"bad.gz": DAMAGED, "shot.png": "it is a picture, not text"}


def test_an_encrypted_member_is_named(beside_s3):
    data = bytearray(as_zip(BOTH))
    data[data.index(b"PK\1\2") + 8] |= 1
    assert beside_s3(data) == ({"s2.log": S2}, {"s1.log": "it is encrypted"})


def test_a_zip_member_that_could_fill_the_memory_is_named(beside_s3):
    texts, reasons = beside_s3(as_zip({"s1.log": S1}, zipfile.ZIP_BZIP2))
    assert (texts, reasons) == ({}, {"s1.log": "the zip archive uses an unusual compression for it"})


LONGER = {"s1.log": log_of("S1", 60), "s2.log": log_of("S2", 60)}
PACKED = {
    "tar": as_tar(LONGER).rstrip(b"\0"),
    "tar.gz": gzip.compress(as_tar(LONGER), mtime=0),
    "tar.bz2": bz2.compress(as_tar(LONGER)),
    "tar.xz": lzma.compress(as_tar(LONGER)),
    "zip": as_zip(LONGER),
}


@pytest.mark.slow
@pytest.mark.parametrize("kind", PACKED)
def test_an_archive_that_is_cut_anywhere_is_refused(kind, beside_s3):
    data = PACKED[kind]
    for end in [*Random(kind).sample(range(300 if kind == "tar" else 12, len(data)), 30), len(data) - 1]:
        assert beside_s3(data[:end]) == ({}, {"packed": DAMAGED}), end


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["tar.gz", "tar.bz2", "tar.xz", "zip"])
def test_a_changed_bit_gives_no_wrong_line_and_loses_none_silently(kind, beside_s3):
    random = Random(kind)
    for position in random.sample(range(12, len(PACKED[kind])), 60):
        data = bytearray(PACKED[kind])
        data[position] ^= 1 << random.randrange(8)
        texts, reasons = beside_s3(data)
        assert reasons or sorted(texts.values()) == sorted(LONGER.values()), position
        assert all(any(log.startswith(text) for log in LONGER.values()) for text in texts.values()), position


def test_a_damaged_header_is_not_taken_for_the_end_of_a_tar(beside_s3):
    assert beside_s3(as_tar(BOTH).replace(b"s2.log", b"s9.log")) == ({}, {"packed": DAMAGED})
    assert beside_s3(as_tar({"s1.log": S1}) + as_tar({"s2.log": S2})) == ({}, {"packed": DAMAGED})


def test_a_damaged_entry_of_a_zip_does_not_hide_the_next(beside_s3):
    data = bytearray(as_zip(BOTH))
    data[data.index(b"PK\1\2") + 33] = 1  # the length of its comment
    assert beside_s3(data) == ({}, {"packed": DAMAGED})


# --- Limits ---


@pytest.mark.slow
def test_a_long_line_costs_little_memory_and_the_other_lines_are_read(beside_s3):
    data = gzip.compress(S1) + gzip.compress(b"x" * MIB) * 100 + gzip.compress(b"\n" + S2)
    tracemalloc.start()
    try:
        result = beside_s3(data)
        _, peak_bytes = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert result == ({"packed": S1 + b"\n" + S2}, {"packed": "line 4 is longer than 10 MiB"})
    assert peak_bytes < 80 * MIB


@pytest.mark.slow
def test_too_many_lines_are_refused(beside_s3):
    bomb = gzip.compress(b"a\n" * MIB) * 6
    assert beside_s3(bomb) == ({}, {"packed": "with it, the logs have more than 5,000,000 lines"})


def test_too_much_text_is_refused(beside_s3, monkeypatch):
    monkeypatch.setattr(limits, "MAX_TEXT_BYTES", MIB)
    for data in (bytes(2 * MIB), gzip.compress(bytes(2 * MIB))):
        assert beside_s3(data) == ({}, {"packed": "with it, the logs have more than 1 MiB"})


def test_what_is_skipped_in_an_archive_counts_too(beside_s3, monkeypatch):
    monkeypatch.setattr(limits, "MAX_UNPACKED_BYTES", MIB)
    texts, reasons = beside_s3(gzip.compress(as_tar({"s1.log": S1, ".git/pack": bytes(2 * MIB), "s2.log": S2})))
    assert (texts, reasons) == ({}, {"packed": "the file unpacks to more than 1 MiB"})


def test_too_many_layers_are_refused(beside_s3):
    data = S1
    for _ in range(MAX_LAYERS):
        data = gzip.compress(data)
    assert beside_s3(data) == ({"packed": S1}, {})
    assert beside_s3(gzip.compress(data)) == ({}, {"packed": "it is packed more than 8 times"})


def test_too_many_files_are_refused(tmp_path, monkeypatch):
    for module in (folders, limits):
        monkeypatch.setattr(module, "MAX_FILES", 3)
    many = {f"{number}.log": S1 for number in range(4)}
    saved(tmp_path, {"s3.log": S3, "many.zip": as_zip(many), "many.tar": as_tar(many)})
    saved(tmp_path / "many", many)
    texts, reasons = read(*tmp_path.iterdir())
    assert texts["s3.log"] == S3
    assert reasons == dict.fromkeys(["many", "many.tar", "many.zip"], "it contains more than 3 files")
