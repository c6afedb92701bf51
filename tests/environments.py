"""Make environments with other versions of Python and of our dependencies."""

import os
import subprocess
import sys
from pathlib import Path

import needs


def uv(*arguments: str | Path) -> str:
    """Return what uv prints. If it fails, pytest shows its message."""
    needs.package("uv")
    return subprocess.check_output([sys.executable, "-m", "uv", "--no-python-downloads", *arguments], text=True)


def new_environment(folder: Path, version: str) -> Path:
    """Create an empty environment for a version of Python, such as "3.13". Return the path of its Python."""
    try:
        uv("venv", "--quiet", "--no-project", "--python", version, folder)
    except subprocess.CalledProcessError:
        needs.missing(f"Python {version} is not installed")
    return folder / ("Scripts/python.exe" if os.name == "nt" else "bin/python")
