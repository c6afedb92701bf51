"""A file of another kind is called what it is, by `raft-lab export` and by `raft-lab check-history`."""

import bz2
import io
import lzma
import os
import shutil
import sys

import pytest

from raft_lab import Cluster, History, HistoryError, TraceError
from systems import needs_fifos

EVENTS = b"{:type :invoke, :f :write, :value 1, :process 0}\n{:type :ok, :f :write, :value 1, :process 0}\n"
OTHERS = {
    "bzip2": (bz2.compress(EVENTS), "compressed with bzip2; unpack it first"),
    "xz": (lzma.compress(EVENTS), "compressed with xz; unpack it first"),
    "a page": (b"<!DOCTYPE html>\n<html>", "it is a web page"),
    "a notebook": (b'{\n "cells": []}', "it is a notebook"),
    "a puzzle's answer": (b"raft-lab-way:1;crash:S1", "it is the answer to a puzzle"),
}


def assert_refused(file, why):
    with pytest.raises(TraceError, match=why):
        Cluster.load(file)
    with pytest.raises(HistoryError, match=why):
        History.load(file)


@pytest.mark.parametrize(("content", "why"), OTHERS.values(), ids=OTHERS)
def test_another_kind_of_file_is_named(tmp_path, content, why):
    (tmp_path / "file").write_bytes(content)
    assert_refused(tmp_path / "file", why)


@pytest.mark.parametrize("kind", ["zip", "tar"])
def test_an_archive_is_named(tmp_path, kind):
    (tmp_path / "history.edn").write_bytes(EVENTS)
    archive = shutil.make_archive(str(tmp_path / "packed"), kind, tmp_path, "history.edn")
    assert_refused(archive, f"it is a {kind} archive; unpack it first")


@pytest.mark.parametrize("log", ["12:00:01 S1 became leader\n", '{"server": "S1"}\n{"server": "S2"}\n'])
@pytest.mark.tools
def test_export_sends_a_log_to_replay(tmp_path, capsys, log):
    from raft_lab.cli.dispatch import main

    (tmp_path / "s1.log").write_text(log, encoding="utf-8")
    assert main(["export", str(tmp_path / "s1.log")]) != 0
    assert "If it is a log, use raft-lab replay" in capsys.readouterr().err


def test_a_file_with_a_share_line_opens(tmp_path):
    cluster = Cluster(3)
    cluster.step(5)
    (tmp_path / "line.txt").write_text(cluster.share() + "\n", encoding="utf-8")
    assert Cluster.load(tmp_path / "line.txt").world == cluster.world


def test_runs_and_histories_are_told_apart(tmp_path):
    Cluster(3).save(tmp_path / "run.json")
    History(()).save(tmp_path / "history.json")
    with pytest.raises(HistoryError, match="it is a run saved by raft_lab, not a history"):
        History.load(tmp_path / "run.json")
    with pytest.raises(TraceError, match="Check it with raft-lab check-history"):
        Cluster.load(tmp_path / "history.json")


@pytest.mark.tools
def test_check_history_reads_the_standard_input(monkeypatch, capsys):
    from raft_lab.cli.dispatch import main

    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(EVENTS), encoding="utf-8"))
    assert main(["check-history", "-"]) == 0
    assert "1 operation of 1 client (standard input)" in capsys.readouterr().out


@needs_fifos
def test_a_history_can_come_through_a_pipe():
    reading, writing = os.pipe()
    os.write(writing, EVENTS)
    os.close(writing)
    try:
        assert len(History.load(f"/dev/fd/{reading}").operations) == 1
    finally:
        os.close(reading)
