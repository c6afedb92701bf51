"""Choose the quotations that a report shows, and arrange them by pod and by lease."""

from collections import defaultdict

from raft_lab.base.words import counted
from raft_lab.tools.layout.sections import Quotation, Quotations, Section
from raft_lab.tools.lease.notes import notes_for
from raft_lab.tools.lease.story import MAX_LEASES, LeaseEvent, LeaseStory, cited

_MAX_STORIES = 4
_MAX_EVENTS = 8  # of one lease
_MAX_EVENTS_AFTER_LOSS = 2
_MAX_NEARBY = 6
_NEARBY = "Other lines nearby:"
_PREVIOUS_LOG = "In general, `kubectl logs --previous POD` prints the log from before a container's restart."


def story_sections(stories: tuple[LeaseStory, ...]) -> list[Section]:
    """Return a section for each of the first stories, and the notes on their words. Stories with a loss come first."""
    ordered = sorted(stories, key=lambda story: not story.has_loss)
    sections = [_section(story, is_one_of_several=len(stories) > 1) for story in ordered[:_MAX_STORIES]]
    if others := ordered[_MAX_STORIES:]:
        with_loss = sum(story.has_loss for story in others)
        sections.append(
            Section(f"Not shown: {len(others):,} more of the pods or logs, at least {with_loss:,} with a loss.")
        )

    groups = [group for section in sections for group in section.quotations]
    notes = notes_for(
        of_elector=(line.words for group in groups if group.title != _NEARBY for line in group.lines),
        nearby=(line.words for group in groups if group.title == _NEARBY for line in group.lines),
    )
    if ordered and not ordered[0].has_loss:
        notes += (_PREVIOUS_LOG,)
    return [*sections, Section("", notes)] if notes else sections


def _section(story: LeaseStory, *, is_one_of_several: bool) -> Section:
    shown = {title: _around_last_loss(events) for title, events in _by_lease(story).items()}
    shown[_NEARBY] = sorted(story.nearby[:_MAX_NEARBY])
    quotations = tuple(Quotations(title, tuple(map(_quotation, events))) for title, events in shown.items() if events)
    account = story.coverage
    if left_out := len(story.events) + len(story.nearby) - sum(map(len, shown.values())):
        account += f" Not shown: {counted(left_out, 'more quotation')}, which `stories` has in Python."
    heading = f"{story.log}: {story.summary}" if is_one_of_several else story.summary
    return Section(heading, quotations=quotations, notes=(account,))


def _by_lease(story: LeaseStory) -> dict[str, list[LeaseEvent]]:
    """Return the events under their titles. If there are too many leases, those that were lost last are kept."""
    if not story.has_several_leases:
        return {"": list(story.events)}
    events_of: dict[str, list[LeaseEvent]] = defaultdict(list)
    for event in story.events:
        events_of[event.lease].append(event)
    unnamed = events_of.pop("", [])
    lost = [event.lease for event in reversed(story.events) if event.is_loss and event.lease]
    leases = list(dict.fromkeys([*lost, *events_of]))[:MAX_LEASES]
    titled = {f"Lines about {lease}:": events_of[lease] for lease in leases}
    return titled | {"Other lines about an election:": unnamed}


def _around_last_loss(events: list[LeaseEvent]) -> list[LeaseEvent]:
    last_loss = max((index for index, event in enumerate(events) if event.is_loss), default=len(events))
    last_recovery = max((index for index, event in enumerate(events) if event.is_recovery), default=0)
    end = max(_MAX_EVENTS, last_loss + 1 + _MAX_EVENTS_AFTER_LOSS, last_recovery + 1)
    return events[:end][-_MAX_EVENTS:]


def _quotation(event: LeaseEvent) -> Quotation:
    return Quotation(cited(event.number, event.time), event.quote, event.calculation)
