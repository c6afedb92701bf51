"""Make the Python that live pages load: Pyodide's core, and raft_lab in packs of bytecode (`kernel/packing.py`)."""

import hashlib
import os
import subprocess
import sys
import tempfile
import zipfile
from importlib import import_module
from pathlib import Path

from raft_lab.tools.website.errors import CannotPublish

_PACKAGES = ("raft_lab", "lazy_loader", "pygments", "traitlets", "tqdm", "yaml")  # none needs a compiled module
_OF_PYGMENTS = ("*.py", "filters/*.py", "lexers/_mapping.py", "lexers/**/__init__.py", "lexers/**/python.py")
"""A page colours only Python. The other languages would add almost a megabyte."""
_LEFT_OUT = {"__pycache__", "_lessons", "jupyter", "templates"}
_SUFFIXES_LEFT_OUT = (".js", ".ts", ".md", ".png", ".proto", ".so", ".pyd")  # the page itself loads the scripts
_LINES_OF_A_FAILURE = 15


def make_packs(core: Path, cache: Path | None = None) -> dict[str, bytes]:
    """Return the packs of `kernel/packing.py` by their names.

    Args:
        core: a folder with Pyodide.
        cache: a folder in which to keep the packs until the package changes, or None.

    Raises:
        CannotPublish: if Pyodide fails.
    """
    files = _package_files()
    if cache is None:
        return _packs_of(files, core)
    kept = cache / _fingerprint({**files, "pyodide": (core / "pyodide.mjs").read_bytes()})
    if not kept.exists():
        cache.mkdir(parents=True, exist_ok=True)
        with tempfile.NamedTemporaryFile(dir=cache, delete=False) as unfinished:
            _write_zip(Path(unfinished.name), _packs_of(files, core))
        Path(unfinished.name).replace(kept)
    with zipfile.ZipFile(kept) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


def _package_files() -> dict[str, bytes]:
    """Return the files that a page's Python needs, by their paths among the installed packages."""
    files = {}
    for name in _PACKAGES:
        folder = Path(str(import_module(name).__file__)).parent
        for path in sorted(folder.rglob("*")):
            relative = path.relative_to(folder.parent)
            if path.is_file() and _is_needed(relative):
                files[relative.as_posix()] = path.read_bytes()
    return files


def _is_needed(path: Path) -> bool:
    if not _LEFT_OUT.isdisjoint(path.parts) or path.suffix in _SUFFIXES_LEFT_OUT:
        return False
    if path.is_relative_to("pygments"):
        return any(path.full_match(f"pygments/{pattern}") for pattern in _OF_PYGMENTS)
    if path.is_relative_to("raft_lab/tools/website"):  # the rest of that folder builds the site
        return path.parent.name == "kernel" or path.stem == "__init__"
    is_our_style_sheet = path.is_relative_to("raft_lab") and "static" in path.parts and path.suffix == ".css"
    return not is_our_style_sheet  # they are in the scripts


def _packs_of(files: dict[str, bytes], core: Path) -> dict[str, bytes]:
    with tempfile.TemporaryDirectory(prefix="raft-lab-packs-") as folder:
        work = Path(folder)
        _write_zip(work / "packages.zip", files)
        _run_in_deno(Path(__file__).with_name("packing.js"), core.resolve(), work)
        return {path.stem: path.read_bytes() for path in work.glob("*.pack")}


def _run_in_deno(script: Path, core: Path, work: Path) -> None:
    rights = ("--allow-read", "--allow-write", "--allow-env")
    process = subprocess.run(  # noqa: S603
        [sys.executable, "-m", "deno", "run", "--no-config", "--no-lock", *rights, script, core, work],
        env={**os.environ, "NO_COLOR": "1", "DENO_NO_UPDATE_CHECK": "1"},
        capture_output=True,
        text=True,
        errors="replace",
        check=False,
    )
    if process.returncode:
        lines = [line[:200] for line in process.stderr.splitlines() if line.strip() and not line.startswith("    at ")]
        last_lines = "\n".join(lines[-_LINES_OF_A_FAILURE:])
        raise CannotPublish(f"Pyodide could not compile raft_lab. It said:\n{last_lines}")


def _write_zip(path: Path, files: dict[str, bytes]) -> None:
    with zipfile.ZipFile(path, "w") as archive:
        for name, content in files.items():
            archive.writestr(zipfile.ZipInfo(name), content)


def _fingerprint(files: dict[str, bytes]) -> str:
    return hashlib.sha256(repr(sorted(files.items())).encode()).hexdigest()[:20]
