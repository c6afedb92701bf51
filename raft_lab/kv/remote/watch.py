"""A watch on a real etcd. A thread of its own receives the events."""

from __future__ import annotations

import queue
import threading
import time
from collections.abc import Callable
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from raft_lab.kv.clients.watch import BaseWatch
from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.errors import EtcdError
from raft_lab.kv.protocol.requests import WatchCreate
from raft_lab.kv.protocol.responses import WatchResponse
from raft_lab.kv.remote.failures import RETRY_PAUSE_S, grpc, is_from_etcd

if TYPE_CHECKING:
    from raft_lab.kv.remote.connection import RemoteConnection

_REQUIRE_LEADER = ("hasleader", "true")  # with this metadata, a member ends the stream when it has no leader


class RemoteWatch(BaseWatch):
    """A watch on a real etcd. When its connection breaks, it continues at another member without missing a change.

    At a member that has no leader, it falls silent. With `needs_leader`, it moves on then, too.

    Attributes:
        listeners: functions to call after each response.
    """

    def __init__(
        self, connection: RemoteConnection, request: WatchCreate, member_index: int, needs_leader: bool
    ) -> None:
        super().__init__(request)
        self.server = connection.addresses[member_index]
        self.listeners: set[Callable[[], object]] = set()
        self._connection = connection
        self._member_index = member_index
        self._metadata = (_REQUIRE_LEADER,) if needs_leader else ()
        self._stream: Any = None  # gRPC's call
        self._new_response = threading.Condition()
        self._created = threading.Event()
        self._failure = EtcdError("DEADLINE_EXCEEDED", "")  # what to report if no member accepts the watch

        threading.Thread(target=self._listen, daemon=True).start()
        # Only when a member has accepted the watch is it certain to miss no later change.
        if not self._created.wait(connection.timeout_s):
            self.cancel()
            raise connection.no_answer([self._failure])

    def wait_for_more(self) -> tuple[WatchResponse, ...]:
        """Wait until there are responses that no program has received, and return them."""
        with self._new_response:
            self._new_response.wait_for(lambda: len(self.responses) > self.taken)
            return self.hand_over()

    def cancel(self) -> None:
        super().cancel()
        if self._stream is not None:
            self._stream.cancel()

    def _listen(self) -> None:
        """Receive responses until the watch ends, from one member after another."""
        while not (self.ended or self._connection.closed):
            requests: queue.SimpleQueue[Any] = queue.SimpleQueue()  # the stream stays open until this yields None
            try:
                for message in self._open_stream(requests):
                    self._receive(wire.to_value(message))
                    if self.ended:
                        return
            except grpc.RpcError as error:
                self._move_to_next_member(wire.error_of(error))
            except ValueError:  # gRPC raises this if the channel was closed
                return
            finally:
                requests.put(None)
            time.sleep(RETRY_PAUSE_S)

    def _open_stream(self, requests: queue.SimpleQueue[Any]) -> Any:
        """Ask the current member for all changes that are still missing, and return its stream of responses."""
        create = replace(self.request, start_revision=self.next_revision)
        requests.put(wire.message_class("WatchRequest")(create_request=wire.to_message(create)))
        channel = self._connection.channels[self._member_index]
        if self._connection.credentials.user:
            self._connection.revision(channel)  # any call renews the token; a watch without one would be canceled
        call = wire.callable_of(channel, "Watch/Watch")
        outgoing = iter(requests.get, None)  # yields what is put into the queue, until that is None
        self._stream = call(outgoing, metadata=(*self._metadata, *self._connection.token))
        if self.ended:  # it was canceled before the stream existed
            self._stream.cancel()
        return self._stream

    def _receive(self, response: WatchResponse) -> None:
        with self._new_response:
            self.take([response])
            self._new_response.notify_all()
        for listener in list(self.listeners):
            listener()
        self._created.set()

    def _move_to_next_member(self, error: EtcdError) -> None:
        if not is_from_etcd(self._failure):  # etcd's own message says more than gRPC's, so keep it
            self._failure = error
        self._member_index = (self._member_index + 1) % len(self._connection.channels)
        self.server = self._connection.addresses[self._member_index]
