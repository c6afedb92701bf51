"""The classes with which an instructor writes a story. `raft_lab.course` offers them beside `Question` and `Puzzle`."""

from raft_lab.view.tours import Move as Move, Tour as Tour
