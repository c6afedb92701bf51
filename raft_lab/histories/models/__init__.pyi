from .catalog import MODELS as MODELS
from .etcd_store import etcd as etcd
from .key_value_store import key_value as key_value, register as register
from .model import ANY as ANY, LONGER as LONGER, SAME as SAME, Model as Model
from .queues import queue as queue
from .small_objects import (
    counter as counter,
    growing_set as growing_set,
    lock as lock,
    versioned_register as versioned_register,
)
from .state_machine import machine as machine
