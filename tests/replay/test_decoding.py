"""The lines of a log and their numbers are the same, however it was encoded or indented."""

import gzip
import json
from random import Random

import pytest

from raft_lab import replay
from raft_lab.tools.replay.files.finding import logs_in
from replay.packing import S1, S2, log_of, read, saved

pytestmark = pytest.mark.slow


@pytest.fixture
def lines_in(tmp_path):
    def numbered_lines(data, encoding="utf-8"):
        (log,), unread = logs_in([saved(tmp_path, {"s.log": data})], encoding)
        assert unread == []
        return list(log.lines())

    return numbered_lines


@pytest.mark.parametrize("encoding", ["utf-16", "utf-16-le", "utf-16-be"])
def test_lines_in_utf_16_are_named_also_after_lines_in_utf_8(encoding, tmp_path):
    wide = S2.decode().encode(encoding)
    texts, reasons = read(saved(tmp_path, {"wide.log": wide, "joined.log": log_of("S1", 20) + wide}))
    assert texts["joined.log"].strip() == log_of("S1", 20).strip()
    assert reasons["wide.log"] == "it is not text in UTF-8"
    assert "another encoding" in reasons["joined.log"]


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
@pytest.mark.parametrize("line_end", ["\n", "\r\n", "\r\r\n", "\r"], ids=repr)
def test_any_line_ends_give_the_same_numbers_in_a_large_file(encoding, line_end, lines_in):
    lines = log_of("S1", 25_000).decode().splitlines()
    assert lines_in(line_end.join(lines).encode(encoding), encoding) == list(enumerate(lines, start=1))


def test_a_progress_bar_does_not_change_the_numbers(lines_in):
    assert lines_in(b"10%\r90%\rleads\nnext\nlast\n")[2:] == [(1, "leads"), (2, "next"), (3, "last")]


def test_replaced_bytes_keep_names_apart(lines_in):
    assert lines_in("Zoé\nZoë\n".encode("latin-1")) == [(1, "Zo\ufffde9"), (2, "Zo\ufffdeb")]


def test_nul_bytes_that_hide_nothing_are_ignored(lines_in):
    assert lines_in(bytes(20_000_000) + S1) == lines_in(S1.replace(b"\n", b"\n\0")) == lines_in(S1)


def test_a_hole_after_a_crash_is_named_and_the_half_line_before_it_is_dropped(tmp_path):
    saved(tmp_path, {"s.log": S1 + b"became leader at term 1" + bytes(600_000) + S2})
    assert read(tmp_path) == ({"s.log": S1 + S2}, {"s.log": "line 4 has NUL bytes in place of text, as after a crash"})


def test_binary_data_within_a_log_is_named(tmp_path):
    before = log_of("S1", 200)
    texts, reasons = read(saved(tmp_path, {"s.log": before + gzip.compress(Random(1).randbytes(2000)) + b"\n" + S2}))
    assert texts["s.log"].startswith(before)
    assert texts["s.log"].endswith(S2)
    assert "is binary data" in reasons["s.log"]


OBJECTS = [{"server": f"S{n}", "term": 1, "role": "leader", "log": [{"term": 1, "command": '}"{'}]} for n in (1, 2)]
LAYOUTS = {
    "jq": "\n".join(json.dumps(item, indent=2) for item in OBJECTS),
    "tabs": "\n".join(json.dumps(item, indent="\t") for item in OBJECTS),
    "a list": json.dumps(OBJECTS, indent=4),
    "a list with an item in each line": "[" + ",\n ".join(map(json.dumps, OBJECTS)) + "]",
    "a list with }, {": "[" + ", ".join(json.dumps(item, indent=2) for item in OBJECTS) + "]",
    "after a prefix": "\n".join("state: " + json.dumps(item, indent=2) for item in OBJECTS),
}


@pytest.mark.parametrize("layout", LAYOUTS)
def test_indented_json_has_the_number_of_its_first_line(layout, lines_in, tmp_path):
    text = LAYOUTS[layout]
    beginnings = [text.rindex("{", 0, text.index(f'"{item["server"]}"')) for item in OBJECTS]
    numbers = [text.count("\n", 0, position) + 1 for position in beginnings]
    lines = [line for line in lines_in(text.encode()) if "{" in line.text]
    assert [line.number for line in lines] == numbers
    assert [json.loads(line.text.removeprefix("state: ").rstrip(",]")) for line in lines] == OBJECTS
    assert replay(tmp_path).violations


def test_json_that_was_cut_off_does_not_swallow_the_next_lines(lines_in):
    text = '{\n  "server": "S1",\n{"server": "S2", "log": [\n{"term": 3}\nfunc main() {\n  12:00:01 S3 leads\n'
    assert lines_in(text.encode()) == [(1, '{ "server": "S1",'), *enumerate(text.splitlines()[2:], start=3)]
