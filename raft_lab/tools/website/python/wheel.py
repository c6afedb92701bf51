"""Make a wheel of this package as it is installed here, so that a browser can load it."""

import base64
import hashlib
import zipfile
from importlib import metadata
from pathlib import Path

import raft_lab

_LEFT_OUT = {"__pycache__", "_lessons", "exam-questions.md"}
_WHEEL_FILE = b"Wheel-Version: 1.0\nGenerator: raft_lab\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
_FIXED_DATE = (2000, 1, 1, 0, 0, 0)  # so that the same files always give the same wheel


def build_wheel(folder: Path) -> Path:
    """Write the wheel into a new folder, and return its path."""
    version = raft_lab.__version__
    dist_info = f"raft_lab-{version}.dist-info"
    files = _package_files()
    files[f"{dist_info}/METADATA"] = _metadata_file(version)
    files[f"{dist_info}/WHEEL"] = _WHEEL_FILE
    files[f"{dist_info}/RECORD"] = _record_file(files, own_name=f"{dist_info}/RECORD")

    folder.mkdir(parents=True)
    wheel = folder / f"raft_lab-{version}-py3-none-any.whl"
    with zipfile.ZipFile(wheel, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, content in files.items():
            archive.writestr(zipfile.ZipInfo(name, _FIXED_DATE), content, zipfile.ZIP_DEFLATED)
    return wheel


def _package_files() -> dict[str, bytes]:
    """Return the content of each file of the package, by its name in the wheel."""
    package = Path(raft_lab.__file__).parent
    files = {}
    for path in sorted(package.rglob("*")):
        relative = path.relative_to(package)
        if path.is_file() and _LEFT_OUT.isdisjoint(relative.parts):
            files[f"raft_lab/{relative.as_posix()}"] = path.read_bytes()
    return files


def _metadata_file(version: str) -> bytes:
    """Return the wheel's metadata. It requires no extras."""
    lines = ["Metadata-Version: 2.1", "Name: raft_lab", f"Version: {version}"]
    requirements = metadata.requires("raft_lab") or []
    lines += [f"Requires-Dist: {requirement}" for requirement in requirements if "extra ==" not in requirement]
    return "".join(f"{line}\n" for line in lines).encode()


def _record_file(files: dict[str, bytes], own_name: str) -> bytes:
    """Return the list of all files with their hashes and sizes. It also lists itself, without either."""
    lines = []
    for name, content in files.items():
        digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=")
        lines.append(f"{name},sha256={digest},{len(content)}\n")
    lines.append(f"{own_name},,\n")
    return "".join(lines).encode()
