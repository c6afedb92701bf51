"""What happens when an answer has passed in a notebook: it joins the file, and its verdict shows where."""

from html import escape

from raft_lab.base.browser import on_a_page
from raft_lab.base.errors import RaftLabError
from raft_lab.course.exercises.feedback.card import element, folded, with_inline_styles
from raft_lab.course.exercises.presentation import InTheFile
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.own_raft import keeping
from raft_lab.course.own_raft.excerpts import outline_as_html, stretches_of
from raft_lab.course.own_raft.keeping import OwnFile
from raft_lab.course.own_raft.layers import FILE
from raft_lab.course.own_raft.program import Program
from raft_lab.course.own_raft.sections import SECTIONS, Section
from raft_lab.course.progress import folder

_KEEPS_ITS_POINTS = "Your answer keeps its points."


def after_joining(verdict: Verdict, section: Section) -> Verdict:
    """Put the answer that has just passed into the file. Return its verdict, with what the student must know."""
    return verdict._showing(in_the_file=_join(section))


def _join(section: Section) -> InTheFile:
    try:
        file = keeping.own_file(just_passed=section)
        if section in file.left_out:
            return InTheFile(notes=f"{_KEEPS_ITS_POINTS} {file.left_out[section]}")
        own = file.run()
        is_edited = file.is_edited(section)
    except RaftLabError as error:
        return InTheFile(notes=f"{_KEEPS_ITS_POINTS} {error}")
    notes = " ".join(file.notes.get(section, []))
    if is_edited:
        reason = f"You have changed “{section.heading}” in {FILE}, and that version stays."
        if not own.is_own(section):
            reason = f"“{section.heading}” in {FILE} still borrows our answer, because this cell has not changed."
        notes = f"{reason} To put this cell's answer there, delete the lines under that heading, and check again."
    stretches = stretches_of(file.text, section)
    if not stretches:
        return InTheFile(notes=notes)
    link = _link(file, section, stretches[-1].start)
    if not own.is_own(section):
        place = f"Your Raft borrows our answer, in {link}."
    else:
        place = f"Your {'version' if is_edited else 'answer'} is in {link}."
    return InTheFile(notes, place, _fold(own, section))


def _link(file: OwnFile, section: Section, index: int) -> str:
    """Return a link that opens the file at a section. Where there is no file to open, it leads to the fold."""
    words = f"{FILE}, line {index + 1}"
    if file.path is None or on_a_page():
        return f'<a class="rl-verdict-link" href="#{_anchor(section)}">{words}</a>'
    address = f"{folder.NAME}/{FILE}#line={index}"  # JupyterLab counts these from 0; see also our own_file.js
    return f'<a class="rl-verdict-link" href="{address}" data-raft-lab-heading="{escape(section.heading)}">{words}</a>'


def _fold(own: Program, section: Section) -> str:
    sections = [each for each in SECTIONS if not each.is_extra or own.is_own(each)]
    title = f"Show it in {FILE}, where you have written {sum(map(own.is_own, sections))} of {len(sections)} sections"
    outline = f'<div id="{_anchor(section)}">{outline_as_html(own, section)}</div>'
    return with_inline_styles(element("div", "case", folded(title, outline)))


def _anchor(section: Section) -> str:
    return f"my-raft-{section.task}"
