"""Sort all modules into packs, and compile them. This runs in Pyodide while the site is built.

Only Pyodide can write bytecode that Pyodide reads, and only it knows which modules it needs to start. There are six
packs. The first is loaded at once (`unpacking.py`), and the others when one of their modules is imported (`packs.py`):

- "first" has what Pyodide needs to start, and what a lab of Raft or the game needs;
- "exercises" is small, and has what checks a reader's code, with random runs and searches;
- "advanced" is small, and has what only the later lessons about Raft need, with histories, charts and the card;
- "workbench" is small, and has what shows the code of a step, with the source code of the engine;
- "second" has the folders of raft_lab for etcd, Kubernetes and checks, and the libraries that they need;
- "rest" has all other modules, as source code. Only a reader's own code imports them.

`_pack_in_lesson` sorts the files of the lessons' folders, and the lists below sort the rest.
"""

import contextlib
import importlib
import io
import json
import lzma
import marshal
import re
import sys
import zipfile
from collections.abc import Collection, Iterable
from importlib.util import MAGIC_NUMBER
from pathlib import Path

from raft_lab.base.browser import NotInBrowser
from raft_lab.course.folders import LessonFolder, lesson_folders
from raft_lab.tools.website.kernel import generated_code, unpacking
from raft_lab.tools.website.kernel.packs import HOMES
from raft_lab.tools.website.kernel.unpacking import BOOT_ZIP, FIRST_PACK, LIBRARY, PACKAGES

EXERCISES = (
    "check/compare/",
    "check/explore.py",
    "check/fuzz/",
    "course/exercises/",
    "course/progress/closing.py",
    "course/progress/map",
    "course/own_raft/",
    "course/staging/directing.py",
    "guard/",
)
"""The modules of raft_lab that are in the pack "exercises", unless a list below has them."""
ADVANCED = (
    "check/quorum_pairs.py",
    "check/rounds.py",
    "course/card/",
    "course/challenges/",
    "course/clauses/",
    "course/examining/",
    "course/practising.py",
    "course/problems/",
    "course/rules.py",
    "course/safety/",
    "course/staging/preparing.py",
    "course/shifts/",
    "game/personal/",
    "histories/",
    "guard/drift.py",
    "view/figure.py",
    "sim/given_logs/",
    "sim/cluster/run_files.py",
    "sim/saved/outcomes.py",
    "sim/saved/own_classes.py",
    "sim/saved/own_reading.py",
    "sim/saved/patches.py",
    "sim/saved/playing.py",
    "sim/saved/recorded.py",
    "sim/saved/trace.py",
    "sim/saved/values_of_",
    "sim/saved/violations.py",
    "sim/scenarios/relatives.py",
    "view/chart",
    "view/data_frames.py",
    "view/histories/",
    "view/leaders.py",
    "view/plain_charts.py",
    "course/pictures/strips/",
    "view/tables.py",
    "view/unfinished.py",
)
"""The folders and files of raft_lab that are in the pack "advanced"."""
WORKBENCH = ("sim/why/", "view/workbench/")
"""The folders of raft_lab that are in the pack "workbench"."""
LOADED_LATER = (
    "kv/",
    "kube/",
    "tools/replay/",
    "tools/layout/",
    "tools/lease/",
    "tools/grading/",
    "view/elections/",
    "course/pictures/programs/",
    "course/pictures/stack/",
    "view/loopback.py",
    "view/site.py",
    "view/values/etcd.py",
    "course/declarations/graded.py",
    "course/declarations/nbgrader_cells.py",
    "course/capstone/",
    "check/directed_runs/",
    "check/unreached.py",
    "one_page/",
    "course/copies/",
    "course/homework.py",
    "course/proxies/",
    "course/quiz/",
    "course/records/",
    "course/sweeps.py",
    "histories/first_values.py",
    "histories/readings.py",
)
"""The folders and files of raft_lab that are in the second pack: etcd, Kubernetes, real logs, grading, the capstone,
readers' copies, and whatever only these need."""
UNUSED_FOLDERS = (
    "tools/programs/",
    "tools/serve/",
    "cli/",
    "first_command/",
    "view/bundler/",
    "__main__.py",
    "tools/website/kernel/packing.py",
)
"""Those that no page needs. A browser tab can neither start programs nor open ports, and its scripts come bundled."""
USED_FIRST = (
    "raft_lab.tools.website.kernel.conversation",
    "raft_lab.tools.website.kernel.cells",
    "raft_lab.tools.website.kernel.links",
    "raft_lab.check.fuzz.stepper",
    "raft_lab.view.game.widget",
    "raft_lab.course.copies.assigned",
    "raft_lab.course.lessons.tour.start",
    "raft_lab.course.lessons.tour.scenes",
    "raft_lab.course.lessons.tour.runs",
    "raft_lab.course.lessons.election.runs",
    "raft_lab.course.lessons.election.scenes",
)
"""The first pack has everything that these modules import, whatever the lists above say."""
USED_BY_ADVANCED = ("statistics",)
"""The libraries in the pack "advanced". Without them, lesson 05 would wait for the large second pack."""
USED_BY_CHECKS = ("_ast_unparse", "multiprocessing.synchronize", "tqdm.auto")
"""A check imports these only while it runs. They are in the second pack, so that it does not need the rest."""
TRIED_IN_VAIN = ("yaml.cyaml",)
"""A library of the second pack tries to import these, and fails. That must not need the rest either."""

_OURS = f"{PACKAGES}/raft_lab/"
_SHOWN_TO_READERS = f"{_OURS}one_page/raft.py"  # lesson 14 needs its source
_TRACED = re.compile(rf"{_OURS}(raft/\w+|course/own_raft/layers)\.py")  # the workbench shows their lines
_WITHOUT_DOCSTRINGS = 2  # a level of optimization
_INTERNAL = (
    "base/",
    "check/compare/",
    "check/fuzz/generation/",
    "check/fuzz/recovery/",
    "check/search/",
    "course/clauses/",
    "course/copies/",
    "course/exercises/feedback/",
    "course/progress/",
    "histories/formats/",
    "guard/",
    "sim/switches/lesson_",
    "sim/switches/names.py",
    "sim/cluster/awaited.py",
    "sim/cluster/blocks.py",
    "sim/cluster/checking.py",
    "sim/cluster/descent.py",
    "sim/cluster/fates.py",
    "sim/cluster/goals.py",
    "sim/cluster/paths.py",
    "sim/cluster/request_goals.py",
    "sim/cluster/skipped.py",
    "sim/same_outcome.py",
    "sim/given_logs/",
    "sim/narration/captions/",
    "sim/narration/facts/",
    "sim/narration/key_steps/",
    "sim/saved/",
    "view/elections/",
    "view/game/",
    "view/histories/",
    "view/lab/",
    "view/picture/",
    "view/values/",
    "view/workbench/",
    "tools/website/",
)
"""The folders of raft_lab that lose their docstrings. In the others, `help()` and the invariants need them."""
_INTERNAL_IN_LESSON = re.compile(r"/lessons/\w+/(clauses/|checks/|tasks\.py|runs\.py)")
_LZMA = {"id": lzma.FILTER_LZMA2, "preset": 6 | lzma.PRESET_EXTREME, "lc": 4, "pb": 0}
"""Settings that suit marshalled code, whose values are not aligned. They save about 1%."""
_UNCHECKED_HEADER = MAGIC_NUMBER + bytes(12)  # there is no source file to compare the bytecode with

Files = dict[str, bytes]
"""The contents of files, by their absolute paths."""


def make_packs() -> dict[str, bytes]:
    """Return "boot", the zip file with the first pack, and the other packs by their names."""
    generated_code.reuse()
    files = _standard_library() | _installed_files()
    libraries = [path for path in files if not path.startswith(_OURS)]
    ours = [path for path in files if path.startswith(_OURS) and not _is_in(UNUSED_FOLDERS, path)]
    sources = {path: files[path] for path in ours if _TRACED.fullmatch(path)}

    encodings = _take(files, _paths_of([name for name in sys.modules if name.startswith("encodings")], libraries))
    used_first = _loaded_with(USED_FIRST)
    first = _take(files, [*_paths_of(used_first, libraries), *_with_their_data(_paths_of(used_first, ours), ours)])
    first |= _take(files, [path for path in ours if _pack_of(path) == "first"])
    exercises = _take(files, [path for path in ours if _pack_of(path) == "exercises"])
    advanced = _take(files, [path for path in ours if _pack_of(path) == "advanced"])
    workbench = _take(files, [path for path in ours if _pack_of(path) == "workbench"])
    first[generated_code.SAVED] = generated_code.saved()
    advanced |= _take(files, _paths_of(_loaded_with(USED_BY_ADVANCED), libraries))
    _load_pygments()
    # The modules that are named here count even if their import fails.
    used_later = _loaded_with([*map(_module_in, ours), *USED_BY_CHECKS]) | {*USED_BY_CHECKS, *TRIED_IN_VAIN}
    second = _take(files, [*ours, *_paths_of(used_later, libraries)])

    to_compile = {
        "first": first,
        "exercises": exercises,
        "advanced": advanced,
        "workbench": workbench,
        "second": second,
    }
    packs = {name: _compiled(pack) for name, pack in to_compile.items()} | {"rest": files}
    homes = {_module_in(path): (name, path) for name, pack in packs.items() for path in pack if _module_in(path)}
    packs["first"][HOMES] = json.dumps(homes).encode()
    packs["workbench"] |= sources
    packed = {name: lzma.compress(marshal.dumps(pack), filters=[_LZMA]) for name, pack in packs.items()}
    return {"boot": _boot_zip(encodings, packed.pop("first")), **packed}


def _load_pygments() -> None:
    """Colour some code, so that the second pack gets all of Pygments that this needs."""
    from raft_lab.course.exercises.feedback.coloured_code import code_as_html  # it must not be in the first pack

    code_as_html("pass")


def _pack_of(path: str) -> str:
    """Return the pack for a file of raft_lab, unless `USED_FIRST` needs it."""
    for lesson in lesson_folders():
        if Path(path).is_relative_to(lesson.path):
            return _pack_in_lesson(lesson, Path(path).relative_to(lesson.path).as_posix())
    if _is_in(LOADED_LATER, path):
        return "second"
    if _is_in(WORKBENCH, path):
        return "workbench"
    if _is_in(ADVANCED, path):
        return "advanced"
    return "exercises" if _is_in(EXERCISES, path) and _module_in(path) else "first"


def _pack_in_lesson(lesson: LessonFolder, file: str) -> str:
    pack: str = lesson.outline.get("pack", "advanced")
    if file in ("lesson.toml", "questions.toml", "solutions.toml", "__init__.py"):  # no import would fetch these
        return "first"
    if pack == "second":
        return pack
    if file.startswith(("tasks.py", "milestones.py", "checks/")) and not lesson.outline.get("optional"):
        return "exercises"
    return "advanced" if file.startswith("clauses/") or "_shift." in file else pack


def _standard_library() -> Files:
    """Return the modules that are not built into Python itself."""
    frozen = [name for name, module in sys.modules.items() if module.__spec__ and module.__spec__.origin == "frozen"]
    with zipfile.ZipFile(BOOT_ZIP) as archive:
        files = {f"{LIBRARY}/{name}": archive.read(name) for name in archive.namelist() if not name.endswith("/")}
    _take(files, _paths_of(frozen, files))
    return files


def _installed_files() -> Files:
    return {str(path): path.read_bytes() for path in sorted(Path(PACKAGES).rglob("*")) if path.is_file()}


def _take(files: Files, paths: Iterable[str]) -> Files:
    """Remove some files from a collection, as far as they are still there, and return them."""
    return {path: files.pop(path) for path in sorted(files.keys() & paths)}


def _is_in(places: tuple[str, ...], path: str) -> bool:
    """Return whether a path is one of these files of raft_lab, or lies in one of these folders."""
    return path.removeprefix(_OURS).startswith(places)


def _module_in(path: str) -> str:
    """Return the name of the module in a file, or "" if the file has other content."""
    name, _, suffix = path.removeprefix(f"{PACKAGES}/").removeprefix(f"{LIBRARY}/").rpartition(".")
    return name.removesuffix("/__init__").replace("/", ".") if suffix in ("py", "pyc") else ""


def _paths_of(modules: Collection[str], paths: Iterable[str]) -> list[str]:
    return [path for path in paths if _module_in(path) in modules]


def _with_their_data(modules: Iterable[str], paths: Iterable[str]) -> list[str]:
    """Return the paths of some modules, and of the files that have their names, such as `mistakes.toml`."""
    names = {Path(module).with_suffix("") for module in modules}
    return [path for path in paths if Path(path).with_suffix("") in names]


def _loaded_with(modules: Iterable[str]) -> set[str]:
    """Import some modules, and return the names of all modules that are loaded then."""
    for module in modules:
        if module and not module.endswith("__main__"):
            with contextlib.suppress(ImportError, NotInBrowser):  # it needs a library that a page lacks
                importlib.import_module(module)
    return set(sys.modules)


def _compiled(files: Files) -> Files:
    """Return the files with bytecode in place of source code."""
    compiled = {}
    for path, content in files.items():
        if path.endswith(".py") and path != _SHOWN_TO_READERS:
            needs_docstrings = path.startswith(_OURS) and not (
                _is_in(_INTERNAL, path) or _INTERNAL_IN_LESSON.search(path)
            )
            level = 0 if needs_docstrings else _WITHOUT_DOCSTRINGS
            code = compile(content, path, "exec", dont_inherit=True, optimize=level)
            compiled[f"{path}c"] = _UNCHECKED_HEADER + marshal.dumps(code)
        else:
            compiled[path] = content
    return compiled


def _boot_zip(encodings: Files, first_pack: bytes) -> bytes:
    """Return the zip file with which Pyodide starts. Python needs its encodings before it runs `sitecustomize`."""
    modules = {**encodings, f"{LIBRARY}/sitecustomize.py": Path(unpacking.__file__).read_bytes()}
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for path, bytecode in _compiled(modules).items():
            archive.writestr(zipfile.ZipInfo(path.removeprefix(f"{LIBRARY}/")), bytecode)
        archive.writestr(zipfile.ZipInfo(FIRST_PACK), first_pack)
    return content.getvalue()
