"""Put a copy of Pyodide together that needs no CDN: `python -m website.pyodide FOLDER`.

Its core comes from npm and the pure-Python packages from PyPI. Compiled packages exist only on the CDN, so the modules
in `standins/` take their place. They show that the lessons run, not how fast the real packages are. The experiments
need the real pandas, so `try_out.py` runs one before a site is deployed.
"""

from __future__ import annotations

import hashlib
import json
import shutil
import subprocess
import sys
import zipfile
from pathlib import Path

import yaml

from raft_lab.tools.website.python.pyodide import core

STANDINS = Path(__file__).with_name("standins")
COMPILED = {"rpds-py": "rpds", "pandas": "pandas", "numpy": "numpy", "pyyaml": "yaml"}
NEEDED = (
    "ipython",
    "jedi",
    "lazy-loader",
    "micropip",
    "packaging",
    "traitlets",
    "typing-extensions",
    "tqdm",
    "narwhals",
    "jsonschema",
)


def assemble(folder: Path) -> Path:
    """Write the copy into a new folder."""
    shutil.copytree(core(), folder, ignore=shutil.ignore_patterns("*.tgz", ".*"))
    path = folder / "pyodide-lock.json"
    lock = json.loads(path.read_text(encoding="utf-8"))
    kept = _needed_packages(lock["packages"])
    wheels = _download_pure_packages(kept, lock["info"]["python"], folder)
    for name, package in kept.items():
        wheel = _standin(folder, name, package["version"]) if name in COMPILED else wheels[name]
        package |= {"file_name": wheel.name, "sha256": hashlib.sha256(wheel.read_bytes()).hexdigest()}
        package["depends"] = [other for other in package["depends"] if other in kept]
    lock["packages"] = kept
    path.write_text(json.dumps(lock), encoding="utf-8")
    return folder


def has_standins(site: Path) -> bool:
    """Return whether a site was built with such a copy."""
    return any(site.glob("static/pyodide/pandas-*-none-any.whl"))


def _needed_packages(packages: dict[str, dict]) -> dict[str, dict]:
    """Return the entries of the lock file that the lessons need, with their dependencies. Stand-ins have none."""
    kept = {}
    waiting = [*NEEDED, *COMPILED]
    while waiting:
        name = waiting.pop()
        if name in packages and name not in kept:
            kept[name] = packages[name]
            if name in COMPILED:
                kept[name]["depends"] = []
            waiting += kept[name]["depends"]
    kept.pop("pyrsistent", None)
    return kept


def _download_pure_packages(packages: dict[str, dict], python: str, folder: Path) -> dict[str, Path]:
    """Download the wheels of the packages that are not compiled, and return them by package."""
    pure = [f"{name}=={package['version']}" for name, package in packages.items() if name not in COMPILED]
    download = [sys.executable, "-m", "pip", "download", "-q", "--no-deps", "--only-binary=:all:", "-d", folder]
    subprocess.run([*download, "--python-version", python, *pure], check=True)
    return {wheel.name.partition("-")[0].lower().replace("_", "-"): wheel for wheel in folder.glob("*.whl")}


def _standin(folder: Path, name: str, version: str) -> Path:
    """Make a wheel of a stand-in."""
    module, stem = COMPILED[name], f"{name.replace('-', '_')}-{version}"
    wheel = folder / f"{stem}-py3-none-any.whl"
    with zipfile.ZipFile(wheel, "w") as archive:
        if module == "yaml":  # it also works without its compiled part
            for path in sorted(Path(yaml.__file__).parent.glob("*.py")):
                archive.write(path, f"yaml/{path.name}")
        else:
            archive.write(STANDINS / f"{module}.py", f"{module}.py")
        archive.writestr(f"{stem}.dist-info/METADATA", f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n")
        archive.writestr(f"{stem}.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
        archive.writestr(f"{stem}.dist-info/RECORD", "")
    return wheel


if __name__ == "__main__":
    assemble(Path(sys.argv[1]))
