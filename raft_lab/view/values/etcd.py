"""What a client of etcd has read or watched, as a card with one row for each key or change."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raft_lab.base.showing import Unquoted, shortened
from raft_lab.view.values.pieces import bold, card, code, in_a_row, name, quiet, table

if TYPE_CHECKING:
    from raft_lab.kv.clients.watch import BaseWatch
    from raft_lab.kv.protocol.responses import KeyValue, RangeResponse

_COLUMNS = ("key", "value", "create_revision", "mod_revision", "version", "lease")


def range_card(response: RangeResponse) -> str:
    """Return the keys that a read has found, as HTML."""
    header = in_a_row({field: code(getattr(response, field)) for field in ("revision", "count", "more")})
    keys = [(f"[{position}]", kv) for position, kv in enumerate(response.kvs)]
    return card(f"{bold('RangeResponse')} &ensp;{header}", _keys_table("kvs", keys))


def watch_card(watch: BaseWatch) -> str:
    """Return the changes that a watch has received, as HTML."""
    keys = [(f"[{position}] {event.type}", event.kv) for position, event in enumerate(watch.events)]
    return card(bold(str(watch)), _keys_table("events", keys))


def _keys_table(attribute: str, labelled_keys: list[tuple[str, KeyValue]]) -> str:
    if not labelled_keys:
        return f"{name(attribute)} {quiet('is empty')}"
    rows = [item if isinstance(item, Unquoted) else _row(*item) for item in shortened(labelled_keys)]
    return table([name(column) for column in (attribute, *_COLUMNS)], rows)


def _row(label: str, kv: KeyValue) -> list[str]:
    return [name(label), *(code(repr(getattr(kv, column))) for column in _COLUMNS)]
