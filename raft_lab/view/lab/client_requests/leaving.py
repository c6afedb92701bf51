"""Which requests a record keeps. Their number is limited, so that a run can last for hours."""

from collections.abc import Collection, Sequence

from raft_lab.view.lab.client_requests.requests import SentRequest, Status

LINGER_STEPS = 120  # how long a nameless client stays after its request has ended
MAX_ENDED_CLIENTS = 24  # how many clients are remembered whose requests have ended, besides those with tickets
MAX_OPEN_REQUESTS = 200  # how many requests are remembered that can still be answered


def has_lingered(request: SentRequest, number: int) -> bool:
    """Return whether it is time for a nameless client to leave, after `number` steps."""
    return request.is_nameless and request.ended_at is not None and number - request.ended_at > LINGER_STEPS


def remembered(requests: Sequence[SentRequest], number: int, staying: Collection[str]) -> tuple[SentRequest, ...]:
    """Return the requests that the picture may show again after `number` steps. No client of `staying` leaves."""
    requests = _best_attempts_last(requests, number)
    latest = {request.client: request for request in requests}
    ended = [request for request in latest.values() if request.ended_at is not None and request.client not in staying]
    ended.sort(key=lambda request: request.ended_at or 0)
    leaving = {request.client for request in ended[:-MAX_ENDED_CLIENTS]}
    leaving |= {request.client for request in ended if has_lingered(request, number)}
    kept = [
        request
        for request in requests
        if request.client not in leaving and (request.ended_at is None or request is latest[request.client])
    ]
    answerable = [request for request in kept if request.ended_at is None]
    for request in answerable[:-MAX_OPEN_REQUESTS]:
        kept.remove(request)
    return tuple(kept)


def _best_attempts_last(requests: Sequence[SentRequest], number: int) -> Sequence[SentRequest]:
    """Of a client's attempts, show one that was just answered, and an open one rather than a lost one."""
    for ended in [request for request in requests if request.ended_at == number]:
        attempts = [request for request in requests if request.client == ended.client]
        latest = attempts[-1]
        alive = [request for request in attempts if request.is_open and not request.is_cut_off]
        if ended.status is Status.ANSWERED and latest.status is not Status.ANSWERED and ended.repeats(latest):
            requests = _moved_to_end(ended, requests)
        elif ended is latest and ended.status is Status.LOST and alive:
            requests = _moved_to_end(alive[-1], requests)
    return requests


def _moved_to_end(moved: SentRequest, requests: Sequence[SentRequest]) -> list[SentRequest]:
    return [*(request for request in requests if request is not moved), moved]
