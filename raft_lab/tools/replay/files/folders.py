"""List the files in a folder and its subfolders."""

import os
import re
from itertools import islice
from pathlib import Path

from raft_lab.tools.replay.files.formats import CLUTTER, EMPTY_FOLDER, clutter_in
from raft_lab.tools.replay.files.limits import MAX_FILES, ONLY_LOGS
from raft_lab.tools.replay.files.obstacles import SPECIAL_FILE, Gap, obstacle_for

_OF_A_PROJECT = re.compile(r".+\.(?:py|pyc|go|java|class|rs|c|h|cpp|hpp)|go\.mod|go\.sum|Makefile|README(?:\.\w+)?")
"""Files that lie beside the logs of a student's own Raft. They are read only if they are passed by name."""


def files_under(top: Path) -> list[Path | Gap]:
    """Return the files at any depth, and whatever cannot be read. Follow links, but list each folder once."""
    found: list[Path | Gap] = []
    visited = set()
    waiting = [top]
    entry_count = 0
    while waiting:
        folder = waiting.pop()
        real_path = os.path.realpath(folder)
        if real_path in visited:
            continue
        visited.add(real_path)
        try:
            with os.scandir(folder) as listing:
                entries = sorted(islice(listing, MAX_FILES + 1), key=lambda entry: entry.name)
        except OSError as error:
            found.append(obstacle_for(error).at(folder.parts))
            continue

        entry_count += len(entries)
        if entry_count > MAX_FILES:
            return [Gap(top.parts, f"it contains more than {MAX_FILES:,} files", ONLY_LOGS)]
        if all(clutter_in((entry.name,)) for entry in entries):
            found.append(Gap(folder.parts, EMPTY_FOLDER))
        files, subfolders = _sort_out([Path(entry) for entry in entries])
        found += files
        waiting += reversed(subfolders)
    return found


def _sort_out(paths: list[Path]) -> tuple[list[Path | Gap], list[Path]]:
    """Return the files, and the folders."""
    files: list[Path | Gap] = []
    folders = []
    for path in paths:
        try:
            if clutter_in((path.name,)):
                files.append(Gap(path.parts, CLUTTER, is_harmless=True))
            elif path.is_dir():
                folders.append(path)
            elif _OF_A_PROJECT.fullmatch(path.name):
                files.append(Gap(path.parts, "it belongs to a program's source code", is_harmless=True))
            elif path.exists() and not path.is_file():  # reading it might never end
                files.append(Gap(path.parts, SPECIAL_FILE, is_harmless=True))
            else:
                files.append(path)
        except OSError as error:
            files.append(obstacle_for(error).at(path.parts))
    return files, folders
