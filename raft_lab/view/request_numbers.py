"""The kernel's half of `static/frame/kernel_link.js`."""

from raft_lab.view.payload import Json


class RequestNumbers:
    """The browser numbers its requests. Our messages repeat the latest number, so it knows which answers are missing.

    Example:
        >>> from raft_lab.view.request_numbers import RequestNumbers
        >>> numbers = RequestNumbers()
        >>> numbers.read({"do": "step", "n": 7})
        {'do': 'step'}
        >>> numbers.stamped({"type": "done"})
        {'type': 'done', 'heard': 7}
    """

    def __init__(self) -> None:
        self._latest = 0

    def read(self, request: object) -> Json:
        """Note a request's number, and return the request without it. Return {} if it is not a dictionary."""
        if not isinstance(request, dict):
            return {}
        self._latest = request.get("n", 0)
        return {key: value for key, value in request.items() if key != "n"}

    def stamped(self, message: Json) -> Json:
        """Return a message for the browser with the number of the latest request."""
        return {**message, "heard": self._latest}
