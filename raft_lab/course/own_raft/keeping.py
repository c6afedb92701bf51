"""Keep `my_raft.py` up to date with the answers that have passed, and lose none of the student's edits.

A ledger notes for each section which answer was put there last, and the text that this gave. An answer joins the file
when it differs from that one. So the same rule serves a new pass, a folder of an earlier version, a notebook from
another computer, and a pass that had to wait for a repair of the file. Without a folder, the kernel has the text.
"""

import contextlib
import functools
import hashlib
import itertools
import json
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from raft_lab.base.browser import IN_BROWSER, on_a_page
from raft_lab.base.errors import RaftLabError, TraceError
from raft_lab.base.files import Unreadable, read_whole, write_whole
from raft_lab.course.folders import folder_of
from raft_lab.course.own_raft import program
from raft_lab.course.own_raft.layers import FILE, Layers, hidden_by_layers
from raft_lab.course.own_raft.other_folders import ThisFolder, offer_after_the_cell
from raft_lab.course.own_raft.sections import SECTIONS, Section
from raft_lab.course.own_raft.store import KVServer
from raft_lab.course.own_raft.text import layout
from raft_lab.course.own_raft.text.joining import Joined, joined, with_ours
from raft_lab.course.own_raft.text.layout import BrokenFile, CannotJoin
from raft_lab.course.progress import answers, folder, saving
from raft_lab.course.progress.carrying import Files
from raft_lab.course.progress.outline import Item
from raft_lab.course.records.old_paths import with_new_paths
from raft_lab.guard.printing import silence
from raft_lab.sim.shop.server import Shop

LEDGER = "ticks/sections.json"
FORMAT = 1
EARLIER = "earlier"
_BORROWED = "borrowed"  # in the ledger, in place of the hash of a text
_LONGEST_WAIT_S = 30  # for another notebook that writes the file


@dataclass
class OwnFile:
    """The student's file, with all answers that could join it.

    Attributes:
        text: its text.
        ledger: for each task, the hashes of the answer that was put into its section last, and of the text it gave.
        left_out: why each answer that has passed is not in the file.
        notes: for each section that has just been written, sentences on what the student may not expect.
        path: where it is on disk, or None.
    """

    text: str
    ledger: dict[str, list[str]]
    left_out: dict[Section, str] = field(default_factory=dict)
    notes: dict[Section, list[str]] = field(default_factory=dict)
    path: Path | None = None

    def is_edited(self, section: Section) -> bool:
        """Return whether the student has changed a section by hand, since it was last written."""
        text = layout.text_of(self.text, section)
        if section.task in self.ledger:
            return _hash(text) != self.ledger[section.task][1] and not self.is_reverted(section)
        return text not in ("", layout.borrowing(section))

    def is_reverted(self, section: Section) -> bool:
        """Return whether a section is as before its first pass, because an editor has saved an old text over it."""
        is_on_purpose = self.ledger.get(section.task, ["", ""])[1] == _BORROWED
        return not is_on_purpose and layout.text_of(self.text, section) == layout.borrowing(section)

    def run(self) -> program.Program:
        """Run it as it is. Raise `BrokenFile` if it has a mistake."""
        return program.run(self.text)

    def _replace(self, section: Section, new: Joined, answer_hash: str) -> None:
        """Take a new text for one section. If that replaces an edit by hand, first keep a copy of the file."""
        notes = list(new.notes)
        old_text, new_text = layout.text_of(self.text, section), layout.text_of(new.file, section)
        if self.path and old_text and old_text != new_text and self.is_edited(section):
            copy = _keep_a_copy(self.path, self.text)
            notes.append(f"You had edited this section by hand. That version is now in {folder.NAME}/{copy}.")
        self.text, self.notes[section] = new.file, notes
        self.ledger[section.task] = [answer_hash, _hash(new_text)]


def own_file(just_passed: Section | None = None) -> OwnFile:
    """Return the student's file, after bringing it up to date. It is created when the first answer has passed.

    Args:
        just_passed: the task that has just passed. Its answer also fills a section that the student has emptied.

    Raises:
        BrokenFile: the file cannot be read.
    """
    my_raft = None if IN_BROWSER else folder.my_raft("")
    downloads = answers.restore_downloads(my_raft) if my_raft else []
    with _editing() as file:
        for files in downloads[:1]:
            _adopt(file, files)
        for section in SECTIONS:
            _bring_in(file, section, section == just_passed)
    if my_raft:
        offer_after_the_cell(ThisFolder(my_raft, [item_of(section) for section in SECTIONS], take_over))
    if file.path and file.notes and not on_a_page():
        from raft_lab.course.own_raft.companions import write_companions  # only a new answer needs a picture

        write_companions(file.path.parent, file.text)
    return file


def take_over(files: Files) -> str:
    """Take the program from the files of another folder. If this one stays in use, return a sentence that says so."""
    with _editing() as file:
        return _adopt(file, files)


def _adopt(file: OwnFile, files: Files) -> str:
    """Use another computer's or folder's program, with its edits, unless this one has edits or that one is broken.

    Its copy among the earlier versions also says that it has been here, so an old download never comes back.
    """
    text = files.get(f"{folder.NAME}/{FILE}")
    if not (text and file.path):
        return ""
    name = f"{EARLIER}/{file.path.stem}_from_{_hash(text)}.py"
    if (file.path.parent / name).exists():
        return ""
    try:
        (file.path.parent / EARLIER).mkdir(exist_ok=True)
        write_whole(file.path.parent / name, text)
    except (OSError, TraceError):  # its answers still join this file
        return ""
    try:
        with silence():
            program.run(text := read_whole(file.path.parent / name)).defined("MyShop")
    except (BrokenFile, Unreadable, MemoryError, RecursionError):  # the last two come from the parser
        return f"The other {FILE} has a mistake, so this one stays. The other one is in {folder.NAME}/{name}."
    rebuilt = OwnFile(layout.blank(), {})
    for section in SECTIONS:
        if section.task in file.ledger:
            _bring_in(rebuilt, section, has_just_passed=False)
    if file.text not in (text, rebuilt.text):
        return f"You have edited {FILE} here, so it stays. The other one is in {folder.NAME}/{name}."
    file.text, file.ledger = text, _ledger_in(files.get(f"{folder.NAME}/{LEDGER}", ""))
    return ""


def borrow_for(section: Section) -> OwnFile:
    """Put the line that borrows our answer into a section. The student's own text stays in a copy of the file."""
    own_file()
    with _editing() as file:
        new = with_ours(file.text, section)
        notes = new.notes
        if file.path and file.path.exists() and layout.text_of(file.text, section) != layout.text_of(new.file, section):
            notes = [*notes, f"Your version is in {folder.NAME}/{_keep_a_copy(file.path, file.text)}."]
        file.text, file.notes[section] = new.file, notes
        if section.task in file.ledger:
            file.ledger[section.task] = [file.ledger[section.task][0], _BORROWED]
    return file


def item_of(section: Section) -> Item:
    """Return a section's task on the map, without loading the exercises of its lesson."""
    return Item(folder_of(section.lesson).notebook, section.task, section.title)


def _bring_in(file: OwnFile, section: Section, has_just_passed: bool) -> None:
    module, why_missing = _latest_module(section, has_just_passed)
    last_answer, *_ = file.ledger.get(section.task, [""])
    try:
        if not module:
            if why_missing and not last_answer:
                file.left_out[section] = why_missing
        elif last_answer == _hash(module) and not _has_lost_its_answer(file, section, has_just_passed):
            pass
        elif not (last_answer or has_just_passed) and file.is_edited(section):  # the file came without its ledger
            file.ledger[section.task] = [_hash(module), _hash_if_joined(file.text, section, module)]
        else:
            new = checked_join(file.text, section, module)
            file._replace(section, new, _hash(module))
            if new.changes_others:
                _restore_helpers(file, section)
    except BrokenFile as error:
        file.left_out[section] = f"{error} The answer joins the file once you have repaired that."
    except CannotJoin as error:
        file.left_out[section] = f"It cannot join your Raft, because {error}, and check it again."


def _has_lost_its_answer(file: OwnFile, section: Section, has_just_passed: bool) -> bool:
    if has_just_passed and layout.is_emptied(file.text, section):
        return True
    with contextlib.suppress(BrokenFile):  # running the file reports its mistake
        return file.is_reverted(section)
    return False


def _latest_module(section: Section, has_just_passed: bool) -> tuple[str, str]:
    """Return what `saved_module` does. If another kernel has passed the task since this one, return that answer."""
    item = item_of(section)
    home = folder.my_raft(item.notebook)
    if home and not has_just_passed and item.key in answers.memory.achievements.keys() - answers.memory.unsaved.keys():
        saved = saving.load(home, item.key)
        if isinstance(saved, saving.Achievement) and saved.module:
            return with_new_paths(saved.module), ""
    return answers.saved_module(item)


def _hash_if_joined(text: str, section: Section, module: str) -> str:
    """Return the hash of the text that an answer would give its section, or '' if it cannot join."""
    with contextlib.suppress(BrokenFile, CannotJoin):
        return _hash(layout.text_of(checked_join(text, section, module).file, section))
    return ""


def _restore_helpers(file: OwnFile, changed: Section) -> None:
    """Let the other answers join again, so that each has the helpers with which it was checked."""
    for section in SECTIONS:
        module, _ = _latest_module(section, has_just_passed=False)
        is_current = file.ledger.get(section.task, [""])[0] == _hash(module)
        if section != changed and is_current and not file.is_edited(section):
            try:
                file._replace(section, checked_join(file.text, section, module), _hash(module))
            except CannotJoin as error:
                file.notes[changed].append(f"“{section.title}” now runs with the new helper, because {error}.")


@functools.lru_cache(maxsize=64)
def checked_join(text: str, section: Section, module: str) -> Joined:
    """Return a file with an answer in its section, unless the file would then no longer run."""
    reserved = hidden_by_layers(Layers) | hidden_by_layers(Shop) | hidden_by_layers(KVServer)
    new = joined(text, section, module, reserved)
    with silence():
        try:
            program.run(new.file)
        except BrokenFile as error:
            program.run(text)  # the mistake may have been there before
            raise CannotJoin(f"{str(error).removesuffix('.')}. Write it as in the draft") from None
    return new


def _hash(text: str) -> str:
    return hashlib.sha256(text.encode(errors="backslashreplace")).hexdigest()[:12]


# The folder


@contextlib.contextmanager
def _editing() -> Iterator[OwnFile]:
    """Yield the file, and save it afterwards if it has changed. Meanwhile, other notebooks wait."""
    home = folder.my_raft("")
    with contextlib.ExitStack() as lock:
        path = home / FILE if home and home.is_dir() else None
        if path and not IN_BROWSER:
            _lock(path, lock)
        file = _read(path) if path and path.exists() else _in_the_kernel(path)
        before = file.text, dict(file.ledger)
        yield file
        if before != (file.text, file.ledger) or (path and file.ledger and not path.exists()):
            _save(file, has_new_text=before[0] != file.text)


def _lock(path: Path, held: contextlib.ExitStack) -> None:
    from filelock import FileLock, Timeout  # a browser has neither this package nor other processes

    try:
        held.enter_context(FileLock((path.parent / LEDGER).with_suffix(".lock"), timeout=_LONGEST_WAIT_S))
    except Timeout:
        raise RaftLabError(f"Another notebook is still writing {FILE}. Wait for it, or stop its kernel.") from None
    except OSError:  # a folder that cannot be written needs no lock
        pass


def _in_the_kernel(path: Path | None) -> OwnFile:
    """Return the file that has no place on disk. If the student has deleted theirs, it begins again."""
    text, ledger = answers.memory.own_file if answers.memory.own_file and not path else (layout.blank(), {})
    return OwnFile(text, dict(ledger), path=path)


def _read(path: Path) -> OwnFile:
    try:
        text = read_whole(path)
    except Unreadable as error:
        raise BrokenFile(f"{FILE} cannot be read: {error}.") from None
    return OwnFile(text, _ledger_beside(path), path=path)


def _ledger_beside(path: Path) -> dict[str, list[str]]:
    with contextlib.suppress(OSError, Unreadable):
        return _ledger_in(read_whole(path.parent / LEDGER))
    return {}


def _ledger_in(text: str) -> dict[str, list[str]]:
    """Return the ledger, or an empty one if it is damaged. Then no section is replaced without a copy."""
    content: Any = None
    with contextlib.suppress(ValueError, RecursionError):
        content = json.loads(text)
    match content:
        case {"format": 1, "sections": dict(sections)}:
            return {task: hashes for task, hashes in sections.items() if isinstance(hashes, list) and len(hashes) == 2}
    return {}


def _save(file: OwnFile, has_new_text: bool) -> None:
    """Write the text first. If the ledger is then missing, the same answers give the same text again."""
    if file.path is None:
        answers.memory.own_file = file.text, dict(file.ledger)
        return
    try:
        if has_new_text or not file.path.exists():
            write_whole(file.path, file.text)
        (file.path.parent / LEDGER).parent.mkdir(exist_ok=True)
        write_whole(file.path.parent / LEDGER, json.dumps({"format": FORMAT, "sections": file.ledger}, indent=2) + "\n")
    except (OSError, TraceError) as error:  # the next call puts the same answers into the text again
        for notes in file.notes.values():
            notes.append(f"Your labs run this answer, but it is not saved in {FILE}: {error}.")


def _keep_a_copy(path: Path, text: str) -> str:
    """Write a text into the folder for earlier versions, and return its path there."""
    names = (f"{EARLIER}/{path.stem}_{number}.py" for number in itertools.count(1))
    name = next(name for name in names if not (path.parent / name).exists())
    try:
        (path.parent / EARLIER).mkdir(exist_ok=True)
        write_whole(path.parent / name, text)
    except (OSError, TraceError) as error:
        raise BrokenFile(f"You have edited this section by hand, and no copy of it can be kept: {error}.") from None
    return name
