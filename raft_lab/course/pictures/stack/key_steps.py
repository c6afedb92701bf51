"""Choose the key steps of a move that its story does not sum up, such as one from a student's code."""

from raft_lab.course.pictures.stack.frames import News

_MOST_RECAPS = 4  # more sentences do not fit into one caption


def key_steps(news: dict[int, News]) -> dict[int, News]:
    """Return the captions at which a move waits for the reader, by their frames. The last one is at its last frame.

    Args:
        news: the caption of each of the move's frames, by the frame's number.
    """
    end = max(news)
    causes = _causes_among(news) or [end]
    groups = [causes[start : start + _MOST_RECAPS] for start in range(0, len(causes), _MOST_RECAPS)]
    stops = [*(group[-1] for group in groups[:-1]), end]
    return {stop: _summary([news[frame] for frame in group]) for stop, group in zip(stops, groups, strict=True)}


def _causes_among(news: dict[int, News]) -> list[int]:
    """Return the frames on which an outcome can depend."""
    causes: list[int] = []
    for frame, caption in news.items():
        if not caption.recap:
            continue
        if causes and _replaces(caption, news[causes[-1]]):
            causes.pop()
        causes.append(frame)
    return causes


def _replaces(later: News, earlier: News) -> bool:
    return later.topic == earlier.topic if later.topic else later == earlier


def _summary(events: list[News]) -> News:
    if len(events) == 1:
        return events[0]
    return News(events[-1].headline, " ".join(event.recap for event in events))
