"""Unusual input: strange names, commands, share lines and files."""

import os
import stat

import pytest

from raft_lab import ActionRefused, Cluster, History, HistoryError, TraceError
from systems import needs_fifos

ODD_NAMES = {
    "blank": " ",
    "a line break": "S\n1",
    "right to left override": "\u202eS1",
    "half a character": "\ud800",
    "a space behind": "S1 ",
    "very long": "S" * 41,
}


@pytest.mark.parametrize("name", ODD_NAMES.values(), ids=ODD_NAMES)
def test_a_name_that_nobody_could_read_is_refused(name):
    with pytest.raises(ValueError, match="a server's name is at most 40 printable characters"):
        Cluster([name, "S2", "S3"])
    with pytest.raises(ActionRefused, match="a server's name is at most 40 printable characters"):
        Cluster(3).boot(name)


def test_names_are_counted_like_numbers():
    with pytest.raises(ValueError, match="1 to 25 servers, not 30000"):
        Cluster([f"S{number}" for number in range(30_000)])
    cluster = Cluster(25)
    with pytest.raises(ActionRefused, match="at most 25 servers"):
        cluster.boot("S26")


ODD_COMMANDS = {
    "nothing": "",
    "lines": "set x\n1\r\n",
    "quotes": "set \"x\" '1' \\ ` ${x}",
    "another direction": "set \u202ex שלום 1",
    "markup": "<script>alert(1)</script>",
    "the marks of a share string": "a;b:c,d=e|f%3B+g#h>i~j",
    "what looks like a value": '{"is":"Command"}',
    "what looks like half a value": '{"is":[',
    "a zero byte": "a\0b",
}


@pytest.mark.slow
@pytest.mark.parametrize("command", ODD_COMMANDS.values(), ids=ODD_COMMANDS)
def test_any_command_comes_back_from_code_line_and_file(command, tmp_path):
    cluster = Cluster(3, seed=1)
    cluster.run_until(leader=True)
    cluster.propose(command)
    cluster.deliver_all()
    names = {"Cluster": Cluster}
    exec(cluster.code(), names)
    cluster.save(tmp_path / "run.json")
    for again in (names["cluster"], Cluster.from_share(cluster.share()), Cluster.load(tmp_path / "run.json")):
        assert again.world == cluster.world


ODD_LINES = {
    "thousands of servers": (f"raft-lab:1;{','.join(f'a{n}' for n in range(5000))}", "1 to 25 servers"),
    "a number of 5000 digits": (f"raft-lab:1;3;step:{'9' * 5000}", "4300 digits"),
    "a wait of ages": (f"raft-lab:1;3;wait:{'9' * 20}", "some thirty years"),
    "a stall of ages": (f"raft-lab:1;3;stall:{'9' * 20}", "some thirty years"),
    "a wait of more than ages": (f"raft-lab:1;3;wait:{'9' * 400}", "expected a whole number, found '9999"),
    "a wait in letters": ("raft-lab:1;3;wait:long", "its action 1, 'wait:long': expected a whole number"),
    "nested without end": (f"raft-lab:1;3;propose:S1:%7B%22is%22%3A{'%5B' * 100_000}", "while decoding a JSON array"),
    "a value that is none": ("raft-lab:1;3;propose:S1:%7B%22is%22%3A%22Server%22%7D", "expected a value, found"),
    "neither yes nor no": ("raft-lab:1;3;reconfigure:S1:S1,S2:S3:maybe", "expected yes or no, found 'maybe'"),
    "a log without terms": ("raft-lab:1;3;logs=S1:x", "a log looks like S1:1.set+x+1"),
    "a swap of nothing": ("raft-lab:1;3;swap:x", "should say which rules are switched"),
    "code for a class": ('raft-lab:1;3;server=__import__("os").abort()', "give that class"),
}


@pytest.mark.parametrize(("line", "why"), ODD_LINES.values(), ids=ODD_LINES)
def test_an_odd_share_string_is_refused_in_a_short_sentence(line, why):
    with pytest.raises(TraceError) as caught:
        Cluster.from_share(line)
    assert why in str(caught.value)
    assert len(str(caught.value)) < 600


def test_what_is_no_class_of_servers_cannot_do_a_run_again(tmp_path):
    Cluster(3).save(tmp_path / "run.json")
    with pytest.raises(ValueError, match="only subclasses of Server can replay a run, not 3"):
        Cluster.load(tmp_path / "run.json", 3)
    with pytest.raises(ValueError, match="only subclasses of Server can replay a run, not 3"):
        Cluster.from_share("raft-lab:1;3", 3)


@needs_fifos
def test_saving_keeps_links_and_touches_nothing_but_files(tmp_path):
    run, link, pipe = tmp_path / "run.json", tmp_path / "link.json", tmp_path / "pipe"
    run.touch(0o600)
    link.symlink_to(run)
    os.mkfifo(pipe)
    Cluster(3).save(link)
    assert link.is_symlink()
    assert stat.S_IMODE(run.stat().st_mode) == 0o600
    with pytest.raises(TraceError, match="something is there that must not be replaced"):
        Cluster(3).save(pipe)
    assert stat.S_ISFIFO(pipe.stat().st_mode)
    assert sorted(path.name for path in tmp_path.iterdir()) == ["link.json", "pipe", "run.json"]


@needs_fifos
def test_reading_waits_for_no_pipe_and_follows_no_circle(tmp_path):
    os.mkfifo(tmp_path / "pipe")
    (tmp_path / "circle").symlink_to(tmp_path / "circle")
    assert_unreadable(tmp_path / "pipe", "not an ordinary file")
    assert_unreadable(tmp_path / "circle", "symbolic links")


def test_a_binary_file_is_not_read(tmp_path):
    (tmp_path / "binary").write_bytes(bytes(range(128, 256)))
    assert_unreadable(tmp_path / "binary", "not text in UTF-8")


def test_a_folder_is_neither_read_nor_written(tmp_path):
    assert_unreadable(tmp_path, "folder")
    with pytest.raises(TraceError, match="it is a folder"):
        Cluster(3).save(tmp_path)
    assert list(tmp_path.iterdir()) == []


def assert_unreadable(path, why):
    with pytest.raises(TraceError, match=why):
        Cluster.load(path)
    with pytest.raises(HistoryError, match=why):
        History.load(path)
