"""Renew the pictures that are stored in lessons 00 to 07, so that these can be read without running them.

    python -m browser.stills          # in the folder tests; needs pillow, zopfli and the font Inter
    python -m browser.stills 03 05    # only these lessons

A picture that looks as before keeps its bytes. `lessons/stills.py` decides what each one shows.
"""

import argparse
import contextlib
import json
import os
import sys
from pathlib import Path

from browser.still_camera import Camera, look_alike
from lessons import shipping
from lessons.originals import STORED
from lessons.stills import ILLUSTRATED, MOST_BYTES, subjects_of
from raft_lab.base.files import write_whole
from raft_lab.course.copies.notebook_files import STILL, Json, stills_of, text_of


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("lessons", nargs="*", help="their numbers")
    numbers = [number.zfill(2) for number in parser.parse_args().lessons] or ILLUSTRATED
    if not set(numbers) <= set(ILLUSTRATED):
        parser.error(f"only these lessons have pictures: {', '.join(ILLUSTRATED)}")
    files = [STORED / f"{name}.ipynb" for name in shipping.stored_lessons() if name[:2] in numbers]
    os.environ["_RAFT_LAB_PRACTICE_SEED"] = "1"  # as in conftest.py, so that shifts and practice open as in the tests
    shipping.main()  # this refuses lessons that were run, whose outputs we would overwrite
    with contextlib.closing(Camera()) as camera:
        for file in files:
            renewed = _store(_take_pictures(file, camera), file)
            print(f"{file.name} has {file.stat().st_size:,} bytes. Renewed: {', '.join(renewed) or 'nothing'}.")
    if too_large := [file.name for file in files if file.stat().st_size >= MOST_BYTES]:
        sys.exit(f"These lessons are too large: {', '.join(too_large)}.")


def _take_pictures(file: Path, camera: Camera) -> dict[str, Json]:
    """Return a lesson's stills, by the ids of their cells."""
    stills = {}
    for subject in subjects_of(json.loads(file.read_bytes())):
        fingerprint = subject.fingerprint()  # the browser can change a widget that it shows
        still = camera.still_of(subject)
        still["metadata"][STILL] = fingerprint
        stills[subject.cell["id"]] = still
    return stills


def _store(stills: dict[str, Json], file: Path) -> list[str]:
    """Put stills into a lesson, and return the ids of the cells that this has changed."""
    notebook = json.loads(file.read_bytes())  # the author may have gone on writing
    renewed = []
    for cell in notebook["cells"]:
        outputs = [stills[cell["id"]]] if cell["id"] in stills else []
        for new, old in zip(outputs, stills_of(cell), strict=False):
            if new["data"]["text/plain"] == old["data"]["text/plain"] and look_alike(new, old):
                new["data"] = old["data"]
        if outputs != cell.get("outputs", []):
            cell["outputs"] = outputs
            renewed.append(cell["id"])
    if renewed:
        write_whole(file, text_of(notebook))
    return renewed


if __name__ == "__main__":
    main()
