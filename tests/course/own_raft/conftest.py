import pytest

from raft_lab.course.progress.answers import memory


@pytest.fixture(autouse=True)
def no_answers_yet():
    memory.clear()
    yield
    memory.clear()
