"""How values show themselves: as indented text here, and as cards, pictures, tables and labs in `view/`.

This is the only module that imports from higher layers. Each function at its end imports one view when it is called,
so a cluster runs without Jupyter, pandas and plotly. Annotations in lower layers also get the views' types from here.

A `repr` stays on one line, because generated code and checksums use it. A cell and `print` get `text_of`, which breaks
long lines and shortens long collections.
"""

import textwrap
from collections.abc import Mapping, Sequence
from dataclasses import MISSING, fields, is_dataclass
from typing import TYPE_CHECKING, Any, ClassVar, NamedTuple, TypeVar, Unpack

if TYPE_CHECKING:
    from plotly.graph_objects import Figure

    from raft_lab.histories.history import History as History
    from raft_lab.histories.linearizability import Linearizability
    from raft_lab.kube.pods.electors import Electors
    from raft_lab.kube.records import LeaderElectionRecord
    from raft_lab.kube.search.question import Fence
    from raft_lab.kv.clients.watch import BaseWatch
    from raft_lab.kv.protocol.responses import RangeResponse
    from raft_lab.sim import Cluster
    from raft_lab.view.elections.widget import ElectorsLab as ElectorsLab
    from raft_lab.view.lab.options import LabOptions as LabOptions
    from raft_lab.view.lab.widget import Lab as Lab
    from raft_lab.view.questions import Progress as Progress, Question as Question
    from raft_lab.view.tables import Tables as Tables
    from raft_lab.view.tours import Tour as Tour

T = TypeVar("T")

_WIDTH = 100
_INDENT = "    "
_MAX_ITEMS = 10  # of a collection inside another value
_MAX_LINES = 4  # of a single text


class Words(str):
    """Text that is shown without quotes."""

    __slots__ = ()

    def __repr__(self) -> str:
        return str(self)


class Parts(NamedTuple):
    """A value, taken apart for `text_of`. Each item has a label before it, such as "term=" or ''."""

    opening: str
    items: Sequence[tuple[str, object]]
    closing: str


class Shown:
    """Something that a notebook shows readably, alone or in a list."""

    __slots__ = ()
    _details: ClassVar[tuple[str, ...]] = ()  # the fields that are left out while they have their defaults

    def _parts(self) -> Parts | None:
        """Return the parts to show, or None for its fields or items."""
        return None

    def _repr_pretty_(self, printer: Any, _is_cycle: bool) -> None:
        print_lines(printer, text_of(self).split("\n"))

    def _repr_mimebundle_(self, **_: object) -> dict[str, str]:
        formats = {"text/plain": text_of(self)}
        if card := _card_of(self):
            formats["text/html"] = card
        return formats


class ShownList(Shown, list[T]):
    """A list that prints its items below each other."""

    def __str__(self) -> str:
        return text_of(self)


def print_lines(printer: Any, lines: Sequence[str]) -> None:
    """Give lines to IPython's printer, which indents them if they are inside a list."""
    first, *others = lines
    printer.text(first)
    for line in others:
        printer.break_()
        printer.text(line)


def shown_fields(value: Any) -> dict[str, Any]:
    """Return the fields of a dataclass by name, except details that have their defaults."""
    details = value._details if isinstance(value, Shown) else ()
    shown = {}
    for field in fields(value):
        item = getattr(value, field.name)
        if field.name in details:
            default = field.default if field.default_factory is MISSING else field.default_factory()
            if item == default:
                continue
        if field.repr:
            shown[field.name] = item
    return shown


def shortened(items: Sequence[T], max_items: int = _MAX_ITEMS) -> list[T | Words]:
    """Return the items. If there are more than `max_items`, a few words take the place of those in the middle."""
    if len(items) <= max_items:
        return list(items)
    at_start, at_end = 2, max_items - 3
    return [*items[:at_start], Words(f"… {len(items) - at_start - at_end} more …"), *items[-at_end:]]


def text_of(value: object, label: str = "", depth: int = 0, width: int = _WIDTH) -> str:
    """Return a value after its `label`: in one line if there is room at this `depth`, or else with indented parts."""
    room = max(width - depth * len(_INDENT), width // 2)
    parts = _parts_of(value)
    if parts is None:
        return _wrapped(f"{label}{value!r}", room)
    is_complete = depth == 0 or is_dataclass(value)
    texts = []
    for item in parts.items if is_complete else shortened(parts.items):
        part_label, part = ("", item) if isinstance(item, Words) else item
        texts.append(text_of(part, part_label, depth + 1, width))
    line = f"{label}{parts.opening}{', '.join(texts)}{parts.closing}"
    if len(line) <= room and "\n" not in line:
        return line
    inside = textwrap.indent(",\n".join(texts), _INDENT)
    return f"{label}{parts.opening}\n{inside},\n{parts.closing.removeprefix(',')}"


def _wrapped(text: str, room: int) -> str:
    wrapper = textwrap.TextWrapper(room, subsequent_indent=_INDENT, max_lines=_MAX_LINES, placeholder=" …")
    return "\n".join(line if len(line) <= room else wrapper.fill(line) for line in text.split("\n"))


def _parts_of(value: Any) -> Parts | None:
    """Return the parts of a dataclass or a collection, or None if the value's own `repr` is the best text."""
    if isinstance(value, Shown) and (parts := value._parts()):
        return parts
    if isinstance(value, Mapping):
        return Parts("{", [(f"{text_of(key, depth=1)}: ", item) for key, item in value.items()], "}")
    if isinstance(value, list):
        return Parts("[", [("", item) for item in value], "]")
    if type(value) is tuple:
        return Parts("(", [("", item) for item in value], ",)" if len(value) == 1 else ")")
    if isinstance(value, set | frozenset) and value:
        return Parts("{", [("", item) for item in sorted(value, key=repr)], "}")
    opening = f"{type(value).__name__}("
    if is_dataclass(value) and repr(value).startswith(opening):
        return Parts(opening, [(f"{name}=", item) for name, item in shown_fields(value).items()], ")")
    return None


# The views


def cluster_lab(cluster: "Cluster", **options: "Unpack[LabOptions]") -> "Lab":
    """Return a cluster as a live picture with controls."""
    from raft_lab.view.lab.widget import Lab

    return Lab(cluster, **options)


def cluster_tables(cluster: "Cluster") -> "Tables":
    """Return a cluster as DataFrames."""
    from raft_lab.view.tables import Tables

    return Tables(cluster)


def cluster_timeline(cluster: "Cluster") -> "Figure":
    """Return a chart of the servers' roles and terms."""
    from raft_lab.view.charts import timeline

    return timeline(cluster)


def cluster_operations(cluster: "Cluster") -> "History":
    """Return a cluster's run as its clients saw it."""
    from raft_lab.histories.recorder import history_of

    return history_of(cluster)


def cluster_picture(cluster: "Cluster") -> dict[str, str]:
    """Return a cluster's still picture, by MIME type."""
    from raft_lab.view.picture import mimebundle

    return mimebundle(cluster)


def history_picture(history: "History", verdict: "Linearizability | None" = None) -> dict[str, str]:
    """Return the picture of a history and of the verdict on it, by MIME type."""
    from raft_lab.view.histories.picture import mimebundle

    return mimebundle(history, verdict)


def election_lab(electors: "Electors", title: str, may_write: "Fence | None" = None) -> "ElectorsLab":
    """Return an election of pods as a live picture with controls."""
    from raft_lab.view.elections.widget import ElectorsLab

    return ElectorsLab(electors, title=title, may_write=may_write)


def election_picture(electors: "Electors") -> dict[str, str]:
    """Return an election's still picture, by MIME type."""
    from raft_lab.view.elections.still import mimebundle

    return mimebundle(electors)


def record_html(record: "LeaderElectionRecord") -> str:
    """Return the card of an election's record."""
    from raft_lab.view.elections.record_card import record_card

    return record_card(record)


def watch_html(watch: "BaseWatch") -> str:
    """Return the card of a watch."""
    from raft_lab.view.values.etcd import watch_card

    return watch_card(watch)


def range_html(response: "RangeResponse") -> str:
    """Return the card of the keys that a client has read."""
    from raft_lab.view.values.etcd import range_card

    return range_card(response)


def _card_of(value: Shown) -> str:
    """Return the card of any other value, or '' if it has none."""
    from raft_lab.view.values.cards import card_of

    return card_of(value)
