"""Recognize files that are not logs, and say what the user can do instead."""

import re

from raft_lab.base.file_kinds import ZSTD, kind_of, packing_of, why_not_text
from raft_lab.tools.replay.files.obstacles import Obstacle, Place

BEGINNING_BYTES = 4096  # this much of a file shows its format

EMPTY_FOLDER = "it is an empty folder"

_OUR_PAGE = '<meta name="generator" content="raft_lab">'

_USE_THE_LOG = "Pass the log that the server prints, for example from journalctl or kubectl logs."
_COPY_THE_TEXT = "Save the text of the log in a file."

_BINARY_FORMATS = {  # by how they begin
    rb"LPKSHHRH": ("it is a binary file of journald", "Export it first: journalctl --file FILE -o json > journal.log"),
    rb".{16}\xed\xda\x0c\xed": ("it is a database of etcd or another server (bbolt)", _USE_THE_LOG),
    # A write-ahead log begins with the length of a record, and that record has the type 4: a checksum.
    rb"[\x04-\x08]\0{6}[\0\x81-\x87]\x08\x04\x10": ("it is etcd's write-ahead log, which stores data", _USE_THE_LOG),
    rb"ElfFile\0": ("it is an event log of Windows", "Export it first: wevtutil qe FILE /lf /f:text > events.log"),
    rb"\x04\x22\x4d\x18": ("it is compressed with lz4", "Unpack it first: lz4 -d FILE"),
    rb"\x1f\x9d": ("it is compressed with the program compress", "Unpack it first: gzip -d FILE"),
    rb"GIF8[79]a|RIFF....WEBP|....ftyphei": ("it is a picture, not text", _COPY_THE_TEXT),
    rb"\x7fELF|\xcf\xfa\xed\xfe|MZ\x90\0": ("it is a program or a core dump", "If it is a program, leave it out."),
    rb"PK\x03\x04.{26}\[Content_Types]\.xml": ("it is a document of Word or Excel", _COPY_THE_TEXT),
}

_CLUTTER = re.compile(
    r"\.DS_Store|__MACOSX|\._.*|Thumbs\.db|desktop\.ini|\..*\.sw[op]"
    r"|\.git|\.gitignore|\.gitkeep|\.hg|\.svn|\.idea|\.vscode|\.venv|\.ipynb_checkpoints|__pycache__"
)
CLUTTER = "an operating system or a tool keeps its own data there"


def clutter_in(path: Place) -> Place:
    """Return the path up to a name such as `.DS_Store` or `.git`, or () if it has none. Other hidden files are read."""
    for depth, name in enumerate(path, start=1):
        if _CLUTTER.fullmatch(name):
            return path[:depth]
    return ()


def refuse_known_binary(beginning: bytes) -> None:
    """Raise an `Obstacle` if a file that begins with these bytes is neither text nor an archive of logs."""
    for pattern, (reason, advice) in _BINARY_FORMATS.items():
        if re.match(pattern, beginning, re.DOTALL):
            raise Obstacle(reason, advice)


def refuse_other_than_log(beginning: bytes) -> None:
    """Raise an `Obstacle` if a file that we cannot unpack is known not to be the text of a log."""
    if packing := packing_of(beginning):
        advice = "Unpack it first: zstd -d FILE" if packing == ZSTD else "Unpack it first, for example with 7-Zip."
        raise Obstacle(f"it is {packing}", advice)
    if reason := why_not_text(beginning):
        raise Obstacle(reason, _COPY_THE_TEXT)
    text = beginning.decode(errors="replace")
    kind, advice = kind_of(text)
    is_web_page = text.lstrip().startswith("<")
    if is_web_page and _OUR_PAGE in text:
        raise Obstacle("it is a web page that raft_lab wrote", is_harmless=True)
    if kind and not is_web_page:  # the web page of a test run may contain its log
        raise Obstacle(f"it is {kind}, not a log", f"{advice}.")
