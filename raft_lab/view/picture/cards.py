"""A server as a card: its head has its name and its term, its window its latest entry, and its hat is its role."""

from itertools import takewhile

from raft_lab.base.words import inflected
from raft_lab.view.palette import ALARM, INK, OFF, PAPER, SOFT, Hue, hue_of
from raft_lab.view.payload import Json
from raft_lab.view.picture.pen import BOLD, CROWN, HOURGLASS, PLAIN, QUIET, TICK, Font, box, element, label, placed

CARD_WIDTH = 128
CARD_HEIGHT = 78
LEADING_ROLES = ("leader", "primary")

_HALF = CARD_WIDTH // 2
_CRASHED_TILT = -4
_MAX_WHOLE_NAME_CHARS = 7
_HEAD = f"M{-_HALF} 26V11q0-11 11-11H{_HALF - 11}q11 0 11 11V26z"
AWNING = "M-56-22H56L70-5" + "a10 7.5 0 0 1-20 0" * 7 + "z"
AWNING_STRIPES = "M-40-22h16l-6 17a10 7.5 0 0 1-20 0zM-8-22H8l2 17a10 7.5 0 0 1-20 0zM24-22h16l10 17a10 7.5 0 0 1-20 0z"


def short_name(frame: Json, name: str) -> str:
    """Shorten a long name by leaving out the beginning that all long names share."""
    long_names = [other for other in frame["servers"] if len(other) > _MAX_WHOLE_NAME_CHARS]
    shared = list(takewhile(lambda letters: len(set(letters)) == 1, zip(*long_names, strict=False)))
    start = min(len(shared), len(name) - _MAX_WHOLE_NAME_CHARS + 1)
    return f"…{name[start:]}" if name in long_names and start > 1 else name


def role_words(frame: Json, name: str) -> str:
    """Return what a server is now, such as "follower", "learner" or "paused leader"."""
    server, quorum = frame["servers"][name], frame["quorum"]
    role: str = server["role"].replace("precandidate", "pre-candidate")
    if server["crashed"]:
        return "crashed"
    if "role" in server.get("unknown", ()):
        return "role unknown"
    if server["can"].get("wake") == "":  # only a paused server can wake up
        return f"paused {role}"
    voters = (*quorum["voters"], *quorum["old"])  # a recorded run may not name any
    if role == "follower" and voters and name not in voters:
        return "learner" if name in quorum["learners"] else "not a member"
    return role


def known_commit_index(server: Json) -> int:
    """Return the last index that a server knows to be committed. A crash undoes no commit."""
    before_crash = server.get("commit_index_before_crash", 0) if server["crashed"] else 0
    return int(max(server["commit_index"], before_crash))


def term_words(term: int) -> str:
    """Return "term 2", or "" for something that has no term."""
    return f"term {term}" if term > 0 else ""


def entry_lines(entry: Json) -> tuple[str, str]:
    """Return the two lines that say what an entry is. The second can be ""."""
    if entry["kind"] == "no-op":
        return "no-op", ""
    if entry["kind"] == "configuration":
        members = entry["text"].replace("} and {", " → ").replace(", learners {", " + learners ")
        return "members", members.translate(str.maketrans("", "", "{},"))
    first, second = entry.get("lines", (entry["text"], ""))
    return first, "sold out" if entry.get("outcome") == "sold out" else second


def slip_paper(width: float, height: float, hue: Hue, is_committed: bool) -> str:
    """Draw a slip from (0, 0). It is dashed until its entry is committed, and then solid and tinted."""
    if is_committed:
        return box(0, 0, width, height, 7, fill=hue.tint, stroke=hue.colour)
    return box(0, 0, width, height, 7, fill=PAPER, stroke=SOFT, stroke_dasharray="4")


def card(frame: Json, name: str) -> str:
    """Draw a server's card with its hat. The middle of the card's top edge is at (0, 0)."""
    server = frame["servers"][name]
    role = role_words(frame, name)
    hue = hue_of(server["term"])
    is_crashed = server["crashed"]
    is_off = is_crashed or role.startswith("paused")
    is_culprit = name in frame.get("disaster", {}).get("servers", ())
    ink = SOFT if is_crashed else hue.text
    note = server.get("note") or term_words(server["term"])
    note_room = min(PLAIN.width_of(note), 76)
    parts = [
        box(-_HALF - 3, -3, CARD_WIDTH + 6, CARD_HEIGHT + 6, 14, stroke=ALARM, stroke_width=4) if is_culprit else "",
        box(-_HALF, 0, CARD_WIDTH, CARD_HEIGHT, 11, fill=OFF if is_off else PAPER, stroke=INK, stroke_width=3.4),
        box(-_HALF, 0, CARD_WIDTH, CARD_HEIGHT, 11, fill=OFF if is_off else PAPER),
        "" if is_crashed else element("path", d=_HEAD, fill=hue.colour),
        label(8 - _HALF, 19, short_name(frame, name), CARD_WIDTH - 19 - note_room, Font(14, True, ink)),
        label(_HALF - 8, 19, note, note_room, Font(colour=ink), "end"),
        _window(frame, server),
        _hat(role, hue.colour if "shop" in frame else ""),
    ]
    return placed(0, 0, *parts, turn=_CRASHED_TILT) if is_crashed else "".join(parts)


def _window(frame: Json, server: Json) -> str:
    unknown = server.get("unknown", ())
    if server["role"] in ("candidate", "precandidate") and not server["crashed"] and "votes" not in unknown:
        count = len(server["votes"])
        noun = "vote" if server["role"] == "candidate" else "pre-vote"
        return label(0, 56, f"{count} {inflected(count, noun)}", 112, BOLD, "middle")
    if "log" in unknown:
        return _remark("log not recorded")
    kinds = ("command",) if "shop" in frame else ("command", "configuration")
    for index, entry in reversed(server["log"].items()):
        if entry["kind"] in kinds:
            return _slip(entry, int(index) <= known_commit_index(server))
    if "shop" in frame and "contents" in server["snapshot"]:
        return label(0, 49, "snapshot", 112, BOLD, "middle") + _seats(server["snapshot"]["contents"])
    if "latest" in server:
        return _slip(server["latest"], is_committed=True)
    if server["snapshot"]["index"]:
        return _remark(f"snapshot to {server['snapshot']['index']}")
    if "shop" in frame:
        return _remark("no orders")
    if no_op := server["log"].get(str(server["last_index"])):
        return _slip(no_op, server["last_index"] <= known_commit_index(server))
    return _remark("no command yet")


def _remark(words: str) -> str:
    return label(0, 56, words, 112, QUIET, "middle")


def _seats(contents: list[str]) -> str:
    """Say what a snapshot contains. The last of its descriptions is the shortest."""
    return label(0, 64, contents[-1], 112, QUIET, "middle")


def _slip(entry: Json, is_committed: bool) -> str:
    first, second = entry_lines(entry)
    first_baseline = 16 if second else 23  # a single line is in the middle
    first_style = QUIET if entry["kind"] == "no-op" else BOLD
    return placed(
        -56,
        33,
        slip_paper(112, 38, hue_of(entry["term"]), is_committed),
        label(8, first_baseline, first, 84, first_style),
        label(8, 31, second, 98),
        placed(101, 11, TICK if is_committed else HOURGLASS),
    )


def _hat(role: str, awning_colour: str) -> str:
    """Draw a role above a card. In the shop, which gives a colour for it, a leader also has an awning."""
    if role in LEADING_ROLES:
        sign = box(-43, -22, 86, 22, 7) + placed(-29, -11, CROWN)
        sign += label(9, -7, role, 58, Font(12, True, PAPER), "middle")
        if not awning_colour:
            return sign
        cloth = element("path", d=AWNING, fill=awning_colour) + element("path", d=AWNING_STRIPES, fill=PAPER)
        return element("g", cloth, stroke=INK) + placed(0, -21, sign)
    if role in ("candidate", "pre-candidate"):
        dashes = "4" if role == "pre-candidate" else None
        sign = element("path", d="M-58-12l9-11h98l9 11-9 11h-98z", fill=PAPER, stroke=INK, stroke_dasharray=dashes)
        return sign + label(0, -8, role, 98, BOLD, "middle")
    words = {"crashed": "✕ crashed", "copy": ""}.get(role, role)
    return label(0, -8, words, CARD_WIDTH, QUIET, "middle")
