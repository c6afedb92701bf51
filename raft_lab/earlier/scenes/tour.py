"""The scenes that only earlier editions of the tour show."""

import re

from raft_lab.course.scenes.etcd import shop_page
from raft_lab.earlier.scenes.tour_growing import (
    HastyShop as HastyShop,
    a_snapshot as a_snapshot,
    both_lists as both_lists,
    one_new_list as one_new_list,
)
from raft_lab.kube import Electors, scenarios
from raft_lab.kv import KV, Put, create_revision
from raft_lab.sim import Cluster
from raft_lab.view.elections.focus import Focus
from raft_lab.view.elections.record import explained_fields, stored_record
from raft_lab.view.elections.widget import ElectorsLab
from raft_lab.view.rehearsals.box_office import box_office_picture
from raft_lab.view.rehearsals.workers import Hall
from raft_lab.view.site import Site
from raft_lab.view.values import pieces
from raft_lab.view.widget import Picture

_ANNOTATION = "control-plane.alpha.kubernetes.io/leader"
_MEANINGS = ("who leads", "others wait", "since when", "last renewal", "takeovers")
_TIMESTAMP = re.compile(r'"[\d-]+T([\d:]+)[.\d]*Z"')


def a_page_that_watches() -> tuple[Cluster, KV, Site]:
    """Return three servers of etcd, a client, and a page that watches its colour on the leader."""
    return shop_page()


def get_then_put() -> Picture:
    """Let you choose the order in which two programs look at a key, and then write it."""
    return box_office_picture(_look_and_then_sell)


def one_transaction() -> Picture:
    """Let you try the same with programs that look and write in one transaction."""
    return box_office_picture(_sell_if_free)


def _look_and_then_sell(store: KV, hall: Hall, customer: str) -> None:
    if not store.get("seat14").kvs:
        store.put("seat14", customer)
        hall.print_ticket(14, customer)


def _sell_if_free(store: KV, hall: Hall, customer: str) -> None:
    if store.txn(create_revision("seat14") == 0, Put(b"seat14", customer.encode())).succeeded:
        hall.print_ticket(14, customer)


def three_pods() -> ElectorsLab:
    """Let you crash the pod that prints tickets, and follow a request from its successor down to Raft."""
    return ElectorsLab(_printing_pods(), sells_tickets=True, focus=Focus(("Crash", "Next leader", "Next request")))


def a_frozen_pod() -> ElectorsLab:
    """Challenge you to make two pods print tickets at the same time."""
    focus = Focus(("Pause", "Resume", "Next leader", "Run 1 s"), pause_seconds=600, wanted_workers=2)
    return ElectorsLab(_printing_pods(), sells_tickets=True, focus=focus)


def _printing_pods() -> Electors:
    electors = scenarios.three_pods()
    electors.run(8)
    return electors


def the_record() -> "_TwoRecords":
    """Show the record of an election as the talk had it, in an annotation, beside today's Lease."""
    return _TwoRecords(_five_fields(scenarios.demo_of_2019()), _five_fields(_printing_pods()))


def _five_fields(electors: Electors) -> list[tuple[str, str]]:
    """Return the names and the values of the fields that these pods have stored in etcd, with times in short."""
    fields = explained_fields(stored_record(electors))[: len(_MEANINGS)]
    return [(name, _TIMESTAMP.sub(r"\1", value)) for name, value, _ in fields]


class _TwoRecords:
    """The fields of an annotation and those of a Lease, which a notebook shows side by side."""

    def __init__(self, annotation: list[tuple[str, str]], lease: list[tuple[str, str]]) -> None:
        self._fields_by_title = {f"2019: the annotation {_ANNOTATION}": annotation, "Today: a Lease": lease}

    def __repr__(self) -> str:
        return "\n".join(
            "\n  ".join([title, *(f"{name}: {value}" for name, value in fields)])
            for title, fields in self._fields_by_title.items()
        )

    def _repr_html_(self) -> str:
        cards = (pieces.card(pieces.bold(title), _table_of(fields)) for title, fields in self._fields_by_title.items())
        return f'<div style="display:flex;flex-wrap:wrap;gap:12px">{"".join(cards)}</div>'


def _table_of(fields: list[tuple[str, str]]) -> str:
    rows = zip(fields, _MEANINGS, strict=True)
    return pieces.table(
        [], [(f"{pieces.name(name)} {pieces.quiet(meaning)}", pieces.code(value)) for (name, value), meaning in rows]
    )
