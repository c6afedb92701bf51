"""All our models, by name."""

from collections.abc import Callable
from functools import partial

from raft_lab.histories.models.etcd_store import etcd
from raft_lab.histories.models.key_value_store import key_value, register
from raft_lab.histories.models.model import Model
from raft_lab.histories.models.queues import queue
from raft_lab.histories.models.small_objects import counter, growing_set, lock, versioned_register
from raft_lab.histories.models.state_machine import machine

MODELS: dict[str, Callable[..., Model]] = {
    "register": register,
    "key-value store": key_value,
    "state machine": machine,
    "etcd store": etcd,
    "lock": lock,
    "mutex": partial(lock, owned=False),
    "versioned register": versioned_register,
    "counter": counter,
    "set": growing_set,
    "queue": queue,
    "unordered queue": partial(queue, ordered=False),
}
"""The function that makes each model. If two models know the same operations, the stricter one comes first."""
