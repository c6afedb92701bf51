"""A user passes the long log of a program that has no lease."""

import pytest

from raft_lab.kube import lease_report
from raft_lab.kube.records import BadRecord
from raft_lab.tools.lease import sources

pytestmark = pytest.mark.slow


def test_the_error_names_the_file_and_what_it_lacks(tmp_path, monkeypatch):
    monkeypatch.setattr(sources, "MAX_TEXT_CHARS", 100)
    (tmp_path / "web.log").write_text("served a page\n" * 20)
    with pytest.raises(BadRecord, match=r"no line about leader election was recognized in web\.log"):
        lease_report(tmp_path / "web.log")
