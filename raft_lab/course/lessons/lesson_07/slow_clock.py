"""Measure what a leader's slow clock does to its lease."""

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    pass
