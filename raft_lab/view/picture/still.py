"""Put the still picture together: the floor and the clients, the headline with its reason, and the logs.

It is drawn from the same frame as the lab. It brings its own white paper, so it is readable on light and dark pages.
"""

from raft_lab.base.words import inflected
from raft_lab.sim import Step
from raft_lab.sim.cluster.base_cluster import BaseCluster
from raft_lab.view.alt_text import image_with_text
from raft_lab.view.lab.encoding import frames
from raft_lab.view.lab.encoding.caption import caption_in_lab
from raft_lab.view.palette import ALARM, ALARM_WASH, FONT, INK, LINE, PAPER, SOFT
from raft_lab.view.payload import Json
from raft_lab.view.picture.clients import clients
from raft_lab.view.picture.floor import floor, partition_of
from raft_lab.view.picture.logs import logs
from raft_lab.view.picture.pen import (
    INNER_WIDTH,
    MARGIN,
    SMALLEST_SIZE,
    WIDTH,
    Block,
    Font,
    box,
    element,
    escaped,
    label,
    paragraph,
    placed,
    stacked,
)
from raft_lab.view.picture.plain import label_of, label_of_relative, text

_NAMESPACES = {"xmlns": "http://www.w3.org/2000/svg", "xmlns:xlink": "http://www.w3.org/1999/xlink"}
_STAMP_FONT = Font(28, True, PAPER)
_STAMP_TILT = -3
_INSET = 6  # between the edge of the paper and a vermilion band


def mimebundle(cluster: BaseCluster) -> dict[str, str]:
    """Return what a notebook shows for a cluster at the end of a cell."""
    words, picture = text(cluster), svg(cluster)
    return {"text/plain": words, "image/svg+xml": picture, "text/html": image_with_text(picture, words)}


def svg(cluster: BaseCluster, *, with_logs: bool = True) -> str:
    """Draw the current step: the servers on their floor, the clients, what has happened, and the logs."""
    step = cluster.now
    frame = frames.frame(step)
    is_loud = "disaster" in frame
    ground = ALARM_WASH if is_loud else PAPER
    picture = stacked(floor(frame, ground), _stamp(frame), clients(frame), gap=10, padding=MARGIN)
    whole = stacked(picture, _band(step, frame), logs(frame) if with_logs else Block())
    height = whole.height + _INSET
    paper = box(1, 1, WIDTH - 2, height - 2, 14, fill=ground, stroke=ALARM if is_loud else LINE)
    return element(
        "svg",
        element("title", escaped(text(cluster))) + paper + whole.drawing,
        **_NAMESPACES,
        viewBox=f"0 0 {WIDTH} {height:g}",
        width=WIDTH,
        height=height,
        role="img",
        font_family=FONT,
        font_size=SMALLEST_SIZE,
        fill=INK,
        stroke_width=1.6,
        stroke_linecap="round",
        stroke_linejoin="round",
    )


def _stamp(frame: Json) -> Block:
    if "disaster" not in frame:
        return Block()
    words = frame["disaster"]["stamp"]
    room = min(_STAMP_FONT.width_of(words), INNER_WIDTH / 2)
    sign = box(-room / 2 - 16, -23, room + 32, 46, 9, fill=ALARM, stroke=INK, stroke_width=2.4)
    return Block(placed(WIDTH / 2, 32, sign, label(0, 10, words, room, _STAMP_FONT, "middle"), turn=_STAMP_TILT), 66)


def _band(step: Step, frame: Json) -> Block:
    """Draw the headline and the reason. After a broken promise, they are about that, on vermilion."""
    disaster = frame.get("disaster")
    if disaster:
        headline, reason = disaster["headline"], disaster["reason"]
    else:
        headline, reason = caption_in_lab(step, step.sentence)
    ink, soft = (PAPER, PAPER) if disaster else (INK, SOFT)
    modified = label_of(frame["modified"]) if frame["modified"] else ""
    words = stacked(
        paragraph(MARGIN, label_of_relative(step) or modified, INNER_WIDTH, Font(12, True, soft)),
        paragraph(MARGIN, headline, INNER_WIDTH, Font(20, True, ink)),
        paragraph(MARGIN, reason, INNER_WIDTH, Font(14, colour=soft)),
        paragraph(MARGIN, _network_words(frame), INNER_WIDTH, Font(colour=soft), max_lines=2),
        gap=2,
        padding=11,
    )
    if disaster:
        ground = box(_INSET, 0, WIDTH - 2 * _INSET, words.height, 9, fill=ALARM)
    else:
        ground = box(1, 0, WIDTH - 2, 1, 0, fill=LINE)
    return Block(ground + words.drawing, words.height)


def _network_words(frame: Json) -> str:
    """Say what the floor does not show: how many messages are in flight, and which links are cut within a group."""
    sentences = []
    if count := len(frame["messages"]):
        sentences.append(f"{count} {inflected(count, 'message is', 'messages are')} in flight.")
    links = [(src, dst) for group in partition_of(frame) for src in group for dst in group]
    if cuts := [f"{src}→{dst}" for src, dst in links if f"{src}>{dst}" in frame["cuts"]]:
        sentences.append(f"Links cut: {', '.join(cuts)}.")
    return " ".join(sentences)
