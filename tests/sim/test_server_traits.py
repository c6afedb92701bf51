"""The traits of a class follow from its attributes, whenever they are set and however the class is wrapped."""

import gc
import weakref

from raft_lab import Cluster, Paxos, Server, Shop, without
from raft_lab.histories.recorder import Recorder, recorder_for
from raft_lab.search.memo import MemoizedServer
from raft_lab.sim.traits import ServerTraits


def test_a_wrapper_has_the_traits_of_its_class():
    assert ServerTraits(MemoizedServer(Paxos)).rewrites_terms
    traits = ServerTraits(MemoizedServer(without(Shop, "current-term commit")))
    assert traits.sells_tickets
    assert traits.rules_off == ("current-term commit",)


def test_an_attribute_that_is_set_later_counts_for_subclasses_too():
    parent = type("Parent", (Server,), {})
    traits = ServerTraits(type("Child", (parent,), {}))
    assert not traits.takes_orders
    parent.takes_orders = True
    assert traits.takes_orders


def test_asking_does_not_keep_a_class_alive():
    server = type("Mine", (Server,), {})
    assert ServerTraits(server).can_be_searched
    reference = weakref.ref(server)
    del server
    gc.collect()
    assert reference() is None


def test_a_students_attributes_are_not_taken_for_those_of_a_wrapper_or_a_program():
    class Mine(Shop):
        behaviour = "polite"
        recorder = "Ben"
        broken_by = "Mo"

    cluster = Cluster(3, server=Mine)
    cluster.timeout("S1")
    assert cluster.world.is_shop
    assert type(recorder_for(cluster.world)) is Recorder
