"""The fixed table of the classes that a saved run can need, with their modules.

A file contains only the names of classes. The user who opens it need not have imported etcd's store, Kubernetes or the
course, so a class is imported when a file asks for it. A file cannot import any module that is not listed here.
"""

from importlib import import_module
from typing import Any

SERVERS = {
    "Paxos": "raft_lab.raft.relatives.paxos",
    "OwnTerms": "raft_lab.raft.relatives.paxos",
    "Copy": "raft_lab.sim.copies",
    "SwitchesAtOnce": "raft_lab.sim.switches.lesson_04",
    "PrimaryAndBackup": "raft_lab.sim.shop.backup",
    "PaxosShop": "raft_lab.sim.shop.paxos",
    "Shop": "raft_lab.sim.shop.server",
    "OnePage": "raft_lab.one_page.host",
    "OnePageShop": "raft_lab.one_page.host",
    "KVServer": "raft_lab.kv.server",
    "TheosShop0": "raft_lab.course.lessons.design.pictures.claims",
    "TheosShop1": "raft_lab.course.lessons.design.pictures.claims",
    "TheosShop2": "raft_lab.course.lessons.design.pictures.claims",
    "TheosShop3": "raft_lab.course.lessons.design.pictures.claims",
    "TheosShop4": "raft_lab.course.lessons.design.pictures.claims",
    "TheosShop5": "raft_lab.course.lessons.design.pictures.claims",
    "RaftWithOrders": "raft_lab.course.exercises.feedback.with_orders",
    "Suspect1": "raft_lab.course.lessons.breaking.checks.suspects",
    "Suspect2": "raft_lab.course.lessons.breaking.checks.suspects",
    "Suspect3": "raft_lab.course.lessons.breaking.checks.suspects",
    "SuspectShop1": "raft_lab.course.lessons.breaking.checks.suspects",
    "SuspectShop2": "raft_lab.course.lessons.breaking.checks.suspects",
    "SuspectShop3": "raft_lab.course.lessons.breaking.checks.suspects",
    "ForgetsSessions": "raft_lab.course.saved_servers",
    "MosShop": "raft_lab.course.lessons.compaction.scenes",
    "ShopOnCall": "raft_lab.course.saved_servers",
    "ShopWithoutADisk": "raft_lab.course.lessons.compaction.scenes",
    "HastyShop": "raft_lab.course.saved_servers",
    "JonasShop": "raft_lab.course.lessons.membership.pictures.stages",
    "AttackedShop": "raft_lab.course.saved_servers",
    "AttackedPaxosShop": "raft_lab.course.saved_servers",
    "MosShop1": "raft_lab.course.lessons.replication.pictures.mos_shop",
    "MosShop2": "raft_lab.course.lessons.replication.pictures.mos_shop",
    "MosShop3": "raft_lab.course.lessons.replication.pictures.mos_shop",
    "MosShop4": "raft_lab.course.lessons.replication.pictures.mos_shop",
    "MosShop5": "raft_lab.course.lessons.replication.pictures.mos_shop",
}
"""Our subclasses of `Server` whose runs people save. Files and links contain these names, so they must never change."""

MODULES = {
    **SERVERS,
    "Clients": "raft_lab.kv.clients.clients",  # they repeat what users asked of the store
    "Electors": "raft_lab.kube.pods.electors",  # they repeat what users asked of pods
    "as_in_1_7": "raft_lab.sim.saved.engine_of_1_7",  # it gives a class the methods that old share lines may need
    "Program": "raft_lab.tools.programs.server",  # it stands for a server that was a separate program
    "EXTENDED": "raft_lab.one_page.messages",  # the classes of messages to which a page has added fields, by name
    "OwnClasses": "raft_lab.sim.saved.own_classes",  # it finds the classes of a user's values
    "decode_own": "raft_lab.sim.saved.own_reading",  # it reads those values
    "Decimal": "decimal",  # a user's values can contain it
    "KINDS": "raft_lab.tools.programs.lines.protocol",  # the classes of such a program's messages, by name
}
"""For each name, the module that defines it."""


def load_class(name: str) -> Any:
    """Import and return what a name in `MODULES` stands for."""
    return getattr(import_module(MODULES[name]), name)
