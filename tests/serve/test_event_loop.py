"""The thread on which clusters and servers run."""

import asyncio
import socket
import threading

import pytest

from raft_lab.tools.serve.addresses import listen
from raft_lab.tools.serve.event_loop import LoopThread

pytestmark = pytest.mark.slow


def test_no_loop_is_made_on_the_main_thread_where_windows_would_let_it_take_over_ctrl_c(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    makers, new = [], asyncio.new_event_loop
    monkeypatch.setattr(asyncio, "new_event_loop", lambda: makers.append(threading.current_thread()) or new())
    thread = LoopThread("test")
    thread.start()
    thread.stop()
    assert len(makers) == 1
    assert threading.main_thread() not in makers


def test_a_taken_port_is_told_in_the_systems_words(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("os.strerror", lambda _: "Unknown error")  # as on Windows, for errors of sockets
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        with pytest.raises(OSError, match=f"^port {port} on 127.0.0.1 is not available: .*; is it in use") as refused:
            listen("127.0.0.1", port)
    assert "Unknown error" not in str(refused.value)
    assert "while attempting" not in str(refused.value)
