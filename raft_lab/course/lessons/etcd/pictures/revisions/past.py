"""The part of a store's past that fits into the picture."""

import re
from dataclasses import dataclass
from itertools import chain

from raft_lab.kv.store.store import Store

MOST_REVISIONS = 7
MOST_KEYS = 4
_MOST_LETTERS = 24
_FIRST_CHANGE = 2  # revision 1 is the empty store


@dataclass(frozen=True)
class Version:
    """What a put or a deletion has made of a key.

    Attributes:
        value: the value as short text, or None for a deletion.
        create_revision: the revision that created the key.
        mod_revision: the revision of the put or the deletion.
        version: the number of puts since the key was created.
        last_revision: the last revision that needs this version. A compaction at any later one deletes it.
    """

    value: str | None
    create_revision: int
    mod_revision: int
    version: int
    last_revision: int


@dataclass(frozen=True)
class Lane:
    """The versions of one key.

    Attributes:
        key: the key as short text.
        seat: the seat's number, if the key is a seat and its values are names; otherwise "".
        versions: the oldest comes first.
    """

    key: str
    seat: str
    versions: list[Version]

    def at(self, revision: int) -> Version | None:
        """Return what a read at this revision finds."""
        puts = [version for version in self.versions if version.value is not None]
        return next((put for put in puts if put.mod_revision <= revision <= put.last_revision), None)


@dataclass(frozen=True)
class Past:
    """The latest revisions of the keys that have changed most recently.

    Attributes:
        first: the first revision in the picture.
        latest: the store's revision.
        lanes: the keys in the picture.
        omissions: sentences about what the picture leaves out.
    """

    first: int
    latest: int
    lanes: list[Lane]
    omissions: list[str]

    @property
    def watch_from(self) -> int | None:
        """The next revision that the imagined watch needs, or None if no compaction could overtake a watch.

        It is that of a deletion if possible, because a missed deletion shows the harm best.
        """
        choices = range(self.first + 1, self.latest)
        versions = [version for lane in self.lanes for version in lane.versions]
        deletions = {version.mod_revision for version in versions if version.value is None}
        return max(deletions.intersection(choices) or choices, default=None)


def past_of(store: Store) -> Past:
    """Choose the revisions and the keys to draw."""
    oldest = min(max(store.base_revision, _FIRST_CHANGE), store.revision)
    first = max(oldest, store.revision - MOST_REVISIONS + 1)
    revisions = range(first, store.revision + 1)
    changed = (event.kv for revision in revisions for event in store.events(revision))
    last_change = {kv.key: kv.mod_revision for kv in chain(store.at(first), changed)}
    keys = sorted(last_change, key=last_change.__getitem__)[-MOST_KEYS:]
    keys.sort(key=lambda key: (len(key), key))  # seat7 comes before seat14

    limits = []
    if len(last_change) > MOST_KEYS:
        limits.append(f"{MOST_KEYS} of {len(last_change)} keys")
    if first > oldest:
        limits.append(f"the last {MOST_REVISIONS} revisions")
    omissions = [f"You see {' and '.join(limits)}."] if limits else []
    if store.compacted == first:
        omissions.append(f"Your store is compacted at {first}.")
    return Past(first, store.revision, [_lane_of(store, key, revisions) for key in keys], omissions)


def _lane_of(store: Store, key: bytes, revisions: range) -> Lane:
    by_mod_revision = {}
    for revision in revisions:
        if (kv := store.at(revision).get(key)) is not None:
            put = Version(_short_text(kv.value), kv.create_revision, kv.mod_revision, kv.version, revision)
            by_mod_revision[kv.mod_revision] = put
        elif any(event.kv.key == key for event in store.events(revision)):
            by_mod_revision[revision] = Version(None, 0, revision, 0, revision)
    versions = list(by_mod_revision.values())
    values = [version.value for version in versions if version.value is not None]
    has_owners = all(value.isalpha() and value.istitle() for value in values)
    seat = re.fullmatch(rb"seat(\d\d?)", key)
    return Lane(_short_text(key), seat[1].decode() if seat and has_owners else "", versions)


def _short_text(raw: bytes) -> str:
    """Return printable text. A long one loses its middle, because keys often differ only at their ends."""
    text = raw.decode(errors="backslashreplace")
    if len(text) > _MOST_LETTERS:
        half = _MOST_LETTERS // 2
        text = f"{text[:half]}…{text[-half:]}"
    text = "".join(letter if letter.isprintable() else repr(letter)[1:-1] for letter in text)
    return text if text.strip() else f'"{text}"'
