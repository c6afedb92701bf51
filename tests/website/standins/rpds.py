"""A stand-in for rpds-py in Pyodide, for tests without its CDN: the same values, as copies of dict and frozenset."""


class HashTrieMap:
    __slots__ = ("_items",)

    def __init__(self, value=(), **more):
        self._items = dict(value._items if isinstance(value, HashTrieMap) else value, **more)

    @classmethod
    def convert(cls, value):
        return value if isinstance(value, cls) else cls(value)

    @classmethod
    def fromkeys(cls, keys, value=None):
        return cls(dict.fromkeys(keys, value))

    def __getitem__(self, key):
        return self._items[key]

    def __contains__(self, key):
        return key in self._items

    def __iter__(self):
        return iter(self._items)

    def __len__(self):
        return len(self._items)

    def __eq__(self, other):
        return self._items == getattr(other, "_items", other)

    def __hash__(self):
        return hash(frozenset(self._items.items()))

    def __reduce__(self):
        return type(self), (self._items,)

    def __repr__(self):
        return f"HashTrieMap({self._items!r})"

    def get(self, key, default=None):
        return self._items.get(key, default)

    def keys(self):
        return self._items.keys()

    def values(self):
        return self._items.values()

    def items(self):
        return self._items.items()

    def insert(self, key, value):
        return HashTrieMap({**self._items, key: value})

    def remove(self, key):
        items = dict(self._items)
        del items[key]
        return HashTrieMap(items)

    def discard(self, key):
        return self.remove(key) if key in self._items else self

    def update(self, *others, **more):
        items = dict(self._items)
        for other in others:
            items.update(getattr(other, "_items", other))
        return HashTrieMap({**items, **more})


class HashTrieSet:
    __slots__ = ("_items",)

    def __init__(self, value=()):
        self._items = frozenset(value)

    def __contains__(self, item):
        return item in self._items

    def __iter__(self):
        return iter(self._items)

    def __len__(self):
        return len(self._items)

    def __eq__(self, other):
        return self._items == getattr(other, "_items", other)

    def __hash__(self):
        return hash(self._items)

    def __reduce__(self):
        return type(self), (self._items,)

    def insert(self, item):
        return HashTrieSet(self._items | {item})

    def remove(self, item):
        if item not in self._items:
            raise KeyError(item)
        return HashTrieSet(self._items - {item})

    def discard(self, item):
        return HashTrieSet(self._items - {item})

    def update(self, *others):
        return HashTrieSet(self._items.union(*others))


class List(tuple):
    __slots__ = ()

    def __new__(cls, value=()):
        return super().__new__(cls, value)

    @property
    def first(self):
        return self[0]

    @property
    def rest(self):
        return List(self[1:])

    def push_front(self, item):
        return List((item, *self))
