"""Most reports in these tests are about the same few settings, so each search is made only once."""

import functools

import pytest

from raft_lab.tools.lease import report

remembered_search = functools.cache(report.can_two_work)


@pytest.fixture(autouse=True)
def _search_once(monkeypatch):
    monkeypatch.setattr(report, "can_two_work", remembered_search)
