"""Choose one representative for all states that differ only by a renaming of their components.

A renamed state is called an *image*. The representative is found in three steps, from cheap to expensive. Each step
keeps only the renamings that give the smallest result:

1. the shapes of the components, which no renaming changes, so that this step just sorts the components;
2. the renamed local states;
3. the renamed bag of messages.
"""

from collections.abc import Hashable, Iterable
from functools import partial
from typing import Any

from raft_lab.check.search.system import Bag, Interned, Memoized, System, Vector

type Candidates = tuple[int, ...]  # some renamings, as positions in `System.renamings`
IDENTITY: Candidates = (0,)  # only the renaming that changes nothing


class Symmetry:
    """The renamings of a system, with tables of what they do to local states and messages."""

    def __init__(self, system: System) -> None:
        self._system = system
        self._components = range(len(system.renamings[0]))
        # For each renaming and each position in an image: the component that moves to this position.
        self._sources = [tuple(map(renaming.index, self._components)) for renaming in system.renamings]
        self._shape_numbers: Interned[Hashable] = Interned()
        self._shapes: Memoized[int, int] = Memoized(self._shape_number)
        self._sorting: Memoized[Vector, Candidates] = Memoized(self._renamings_that_sort)
        # For each renaming: a table of the images of local states, and one of the images of messages.
        self._local_images = [Memoized(partial(system.image, renaming=renaming)) for renaming in system.renamings]
        self._message_images = [
            Memoized(partial(system.image_of_message, renaming=renaming)) for renaming in system.renamings
        ]

    def least(self, vector: Vector) -> tuple[Vector, Candidates]:
        """Return the image that represents `vector`, and the renamings that lead to it."""
        shapes = self._shapes
        candidates = self._sorting[tuple([shapes[local] for local in vector])]  # step 1
        if candidates == IDENTITY:
            return vector, candidates
        if len(candidates) > 1:  # some shapes are equal, so step 2 decides
            candidates = self._keep_smallest(candidates, vector)
        chosen = candidates[0]  # all that are left give the same vector
        images = self._local_images[chosen]
        return tuple([images[vector[source]] for source in self._sources[chosen]]), candidates

    def least_bag(self, bag: Bag, candidates: Candidates) -> Bag:
        """Return the smallest image of `bag` under these renamings."""
        if candidates == IDENTITY or not bag:
            return bag
        if len(candidates) == 1:
            return self._bag_image(bag, candidates[0])
        return min([self._bag_image(bag, renaming) for renaming in candidates])

    def _keep_smallest(self, candidates: Candidates, vector: Vector) -> Candidates:
        """Return the renamings whose images of `vector` are smallest, comparing them position by position."""
        images = self._local_images
        for position in self._components:
            values = [images[renaming][vector[self._sources[renaming][position]]] for renaming in candidates]
            candidates = _with_smallest(candidates, values)
            if len(candidates) == 1:
                break
        return candidates

    def _bag_image(self, bag: Bag, renaming: int) -> Bag:
        images = self._message_images[renaming]
        return tuple(sorted([images[message] for message in bag]))

    # The functions that fill the tables

    def _shape_number(self, local: int) -> int:
        return self._shape_numbers[self._system.shape(local)]

    def _renamings_that_sort(self, shapes: Vector) -> Candidates:
        images = [[shapes[source] for source in sources] for sources in self._sources]
        return _with_smallest(range(len(images)), images)


def _with_smallest(candidates: Iterable[int], values: list[Any]) -> Candidates:
    """Return the candidates that have the smallest value. `values` has one value for each of them."""
    smallest = min(values)
    return tuple([renaming for renaming, value in zip(candidates, values, strict=True) if value == smallest])
