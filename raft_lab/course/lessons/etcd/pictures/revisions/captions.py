"""What the picture says at each position of the read and of the cut."""

from typing import TypedDict

from raft_lab.course.lessons.etcd.pictures.revisions.past import Lane, Past


class Caption(TypedDict):
    """The words below the picture."""

    headline: str
    reason: str


def of_read(past: Past, revision: int) -> Caption:
    """Say what the store had at a revision."""
    if not past.lanes:
        return Caption(headline="Your store has no keys.", reason="Put one, and it appears here.")
    contents = "; ".join(_content(lane, revision) for lane in past.lanes)
    if revision == past.latest:
        return Caption(headline=f"Your store is at revision {revision}.", reason=f"Now: {contents}.")
    return Caption(
        headline="A change keeps the old version, so you can read the past.",
        reason=f"At revision {revision}: {contents}.",
    )


def _content(lane: Lane, revision: int) -> str:
    found = lane.at(revision)
    return f"{lane.key} = {found.value}" if found else f"{lane.key} does not exist"


def of_cut(past: Past, watch_from: int, cut: int) -> Caption:
    """Say what a compaction at the revision `cut` would do to the watch."""
    if cut > watch_from:
        return _of_cancelled_watch(past, watch_from, cut)
    headline = f"The page can catch up, because etcd has every change from revision {watch_from} on."
    if cut == past.first:
        return Caption(headline=headline, reason="But old versions fill the disk. Compaction deletes them.")
    reason = f"After a compaction at {cut}, a read at revision {cut - 1} fails."
    for lane in past.lanes:
        if (kept := lane.at(cut)) and kept.mod_revision < cut:
            reason += f" “{kept.value}” stays, because it is still the value at revision {cut}."
            break
    return Caption(headline=headline, reason=reason)


def _of_cancelled_watch(past: Past, watch_from: int, cut: int) -> Caption:
    for lane in past.lanes:
        on_page, last_change = lane.at(watch_from - 1), lane.versions[-1]
        if on_page and last_change.value is None and last_change.mod_revision < cut:
            news, harm = f"“{lane.key}” was deleted", "keep a key that does not exist"
            if lane.seat:
                news, harm = f"{on_page.value} left", f"keep {on_page.value} in a free seat"
            return Caption(
                headline=f"etcd can no longer say that {news}, so it cancels the watch.",
                reason=f"If it skipped to revision {cut}, the page would {harm}, and would not notice.",
            )
    return Caption(
        headline=f"The page needs revision {watch_from}, which is compacted, so etcd cancels the watch.",
        reason=f"If it skipped to revision {cut}, the page could miss a change, and would not notice.",
    )


def of_recovery(past: Past) -> Caption:
    """Say how the page gets up to date after its watch was cancelled."""
    return Caption(
        headline=f"The page reads the keys at revision {past.latest}, and watches from {past.latest + 1}.",
        reason=f"The read has the result of all changes up to {past.latest}, and the new watch brings all later ones.",
    )
