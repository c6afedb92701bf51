"""Use the panel of real Kubernetes without a browser."""

import time

PATIENCE_S = 600


def send(panel, **request):
    """Send a request as the script does, and return what the panel shows then."""
    panel._handle_custom_msg({**request, "n": 1}, [])
    return panel._seen


def next_offer(panel):
    """Wait until the panel shows a button, an ending or an error, and return what it shows."""
    deadline_s = time.monotonic() + PATIENCE_S
    while True:
        seen = send(panel, do="look")
        if seen["error"] or seen["move"]["label"] or seen["move"]["is_ending"]:
            return seen
        assert time.monotonic() < deadline_s, f"the story is stuck: {seen['move']['words']}"
        time.sleep(0.05)


def play_story(panel, until=None, before_move=lambda seen: None):
    """Press whatever the strip offers, up to the ending, an error, or the button `until`. Return what is shown then."""
    for _ in range(30):
        seen = next_offer(panel)
        if seen["error"] or seen["move"]["is_ending"] or seen["move"]["label"] == until:
            return seen
        before_move(seen)
        send(panel, **seen["move"]["request"])
    raise AssertionError(f"the story goes round in circles: {seen['move']['words']}")


def tickets(seen):
    """Return the customers to whom kubectl has said "created"."""
    return [card["person"] for card in seen["frame"]["cards"] if card["seat"]]
