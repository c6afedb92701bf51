"""A demo of configuration in etcd: a small web page whose background colour follows a key of the store."""

from raft_lab.kv import KV, Event
from raft_lab.kv.clients.users_watches import abandon
from raft_lab.view.assets import Script
from raft_lab.view.loopback import PageWidget
from raft_lab.view.payload import Json

SHOWN = 5  # how many of the latest changes the page lists


class Site(PageWidget):
    """A page that reads its background colour from a key, and then watches the key.

    It never needs a reload: each change arrives as an event, together with the previous value (prev_kv).

    Args:
        store: the client with which the page reads and watches.
        key: the key whose value is a colour, such as "#ccc".
        member: the server to which the watch connects at first. By default, the client chooses one.

    Attributes:
        key: the key that the page follows.
        watch: the watch on that key.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.kv import KV, KVServer
        >>> from raft_lab.view.site import Site
        >>> cluster = Cluster(3, server=KVServer)
        >>> store = KV(cluster)
        >>> site = Site(store)
        >>> _ = store.put(site.key, "#ccc")
        >>> _ = cluster.run(200)  # until the watch's server has applied the change, too
        >>> site.colour
        '#ccc'
    """

    page_title = "A page that follows a key"
    script = "site/site"
    _esm = Script("site/site.js")

    def __init__(self, store: KV, key: str = "app-config/background-color", *, member: str | None = None) -> None:
        super().__init__()
        self.key = key
        response = store.get(key)
        self._first_colour = _text(response.kvs[0].value) if response.kvs else ""
        self.watch = store.watch(key, revision=response.revision + 1, prev_kv=True, member=member)
        self._stop_listening = store.connection.follow(self.watch, self._refresh)
        self._refresh()

    def _content(self) -> Json:
        events = self.watch.events
        return {
            "key": self.key,
            "colour": _text(events[-1].kv.value) if events else self._first_colour,
            "changes": [_encode_change(event) for event in events[-SHOWN:]],
            "member": self.watch.server or "",
        }

    def state(self) -> Json:
        """Return what the page shows: "key", "colour", "changes" and "member"."""
        return dict(self.seen)

    @property
    def colour(self) -> str:
        """The page's background colour, or "" if the key does not exist."""
        return str(self.seen["colour"])

    @property
    def changes(self) -> list[Json]:
        """The latest five changes of the key, each with its "revision", "type", "value" and the value "before"."""
        return list(self.seen["changes"])

    @property
    def member(self) -> str:
        """The server that serves the watch, or "" if none does."""
        return str(self.seen["member"])

    def close(self) -> None:
        """Stop watching the key and serving the page."""
        abandon(self.watch)
        super().close()

    def _draw(self) -> dict[str, str]:
        return {"text/plain": f"a page with the background {self.colour or 'of its own'}: {self.watch}"}


def _text(value: bytes) -> str:
    return value.decode(errors="replace")


def _encode_change(event: Event) -> Json:
    return {
        "revision": event.kv.mod_revision,
        "type": event.type,
        "value": _text(event.kv.value),
        "before": _text(event.prev_kv.value) if event.prev_kv else None,
    }
