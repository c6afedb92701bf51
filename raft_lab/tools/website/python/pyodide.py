"""Find or download the core of Pyodide, the Python that runs in the reader's browser."""

import base64
import hashlib
import http.client
import io
import json
import os
import re
import tarfile
import tempfile
import urllib.error
import urllib.request
from pathlib import Path

import platformdirs

from raft_lab.base.files import Unreadable, read_whole
from raft_lab.tools.website.errors import CannotPublish

VERSION = "314.0.8"
"""The version that we test. The release of jupyterlite-pyodide-kernel that pyproject.toml pins uses it, too."""
INTEGRITY = "sha512-74Wq1kXOC+CCEzAfxuRAO701nAcCMLjf8NrwvWpu8S41dVMXwXmLQ05dYB+F4e46AdnGo0oq7YHSVUpHsoarLQ=="
"""The hash of npm's package, as `npm view pyodide@VERSION dist.integrity` prints it."""
CDN = f"https://cdn.jsdelivr.net/pyodide/v{VERSION}/full/"
"""Where the full notebook finds Pyodide with its compiled packages, unless the site has a copy."""
CORE_FILES = ("pyodide.mjs", "pyodide.asm.mjs", "pyodide.asm.wasm", "python_stdlib.zip", "pyodide-lock.json")
"""The files that start Python without any packages."""

_UNPACKED = (*CORE_FILES, "package.json")
_DEFAULT_REGISTRY = "https://registry.npmjs.org/"
_MAX_DOWNLOAD_BYTES = 64 * 2**20  # the package has about 6 MB
_TIMEOUT_S = 30
_WITHOUT_NETWORK = f"To build without this download, name a copy of Pyodide {VERSION} with --pyodide"


def core(copy: Path | None = None) -> Path:
    """Return a folder that has Pyodide's `CORE_FILES`. It may have other files, too. Do not change it.

    Args:
        copy: a folder with Pyodide, which is checked and returned. If it is None, Pyodide comes from the registry
            that npm is configured with, and stays in the user's cache folder. Neither Node nor npm is needed.

    Raises:
        CannotPublish: the copy lacks a file, or Pyodide cannot be downloaded or stored.
    """
    if copy is not None:
        _check_copy(copy)
        return copy
    folder = platformdirs.user_cache_path("raft_lab", appauthor=False) / f"pyodide-{VERSION}"
    try:
        folder.mkdir(parents=True, exist_ok=True)
        _unpack(_package(folder / f"pyodide-{VERSION}.tgz"), folder)
    except OSError as error:
        raise CannotPublish(f"Pyodide cannot be stored in {folder}: {error.strerror}. {_WITHOUT_NETWORK}") from None
    return folder


def check_cdn() -> None:
    """Raise `CannotPublish` if Pyodide's CDN is out of reach. JupyterLite would fail without naming it."""
    _fetch(f"{CDN}pyodide-lock.json")


def version_warning(copy: Path) -> str:
    """Return a warning if a copy of Pyodide is not known to have the version that we test. Otherwise return ""."""
    try:
        version = json.loads(read_whole(copy / "package.json"))["version"]
    except (FileNotFoundError, Unreadable, ValueError, LookupError, TypeError):
        return f"{copy} has no package.json that names its version. raft_lab is tested with Pyodide {VERSION}."
    if version == VERSION:
        return ""
    return f"{copy} has Pyodide {version}, but raft_lab is tested with {VERSION}. Try the site before you publish it."


def _check_copy(copy: Path) -> None:
    if not (copy / "pyodide-lock.json").is_file():
        raise CannotPublish(f"{copy} has no pyodide-lock.json; name a folder with Pyodide")
    for name in CORE_FILES:
        if not (copy / name).is_file():
            raise CannotPublish(f"{copy} has no {name}; name a folder with a complete copy of Pyodide {VERSION}")


def _package(cached: Path) -> bytes:
    """Return npm's package. Download it unless the cache has an undamaged copy."""
    if cached.is_file() and _is_genuine(package := cached.read_bytes()):
        return package
    package = _download()
    _store(cached, package)
    return package


def _is_genuine(package: bytes) -> bool:
    digest = base64.b64encode(hashlib.sha512(package).digest()).decode()
    return f"sha512-{digest}" == INTEGRITY


def _download() -> bytes:
    registry = _registry()
    if not registry.lower().startswith(("http://", "https://")) or "@" in registry:
        raise CannotPublish(f"npm's registry must be an http or https address without a password. {_WITHOUT_NETWORK}")
    address = f"{registry.rstrip('/')}/pyodide/-/pyodide-{VERSION}.tgz"
    package = _fetch(address)
    if not _is_genuine(package):
        raise CannotPublish(f"the download of {address} has the wrong hash. Try again. {_WITHOUT_NETWORK}")
    return package


def _fetch(address: str) -> bytes:
    try:
        with urllib.request.urlopen(address, timeout=_TIMEOUT_S) as response:  # noqa: S310  the scheme is checked
            return bytes(response.read(_MAX_DOWNLOAD_BYTES))
    except urllib.error.HTTPError as error:
        error.close()
        raise CannotPublish(f"the request for {address} got the answer {error.code}. {_WITHOUT_NETWORK}") from None
    except (OSError, ValueError, http.client.HTTPException) as error:
        cause = getattr(error, "reason", error)
        raise CannotPublish(f"cannot download {address} ({cause}). Are you offline? {_WITHOUT_NETWORK}") from None


def _registry() -> str:
    """Return the registry that npm would use: from the environment, or from the nearest file with npm's settings."""
    environment = {name.lower(): value for name, value in os.environ.items() if value}
    if "npm_config_registry" in environment:
        return environment["npm_config_registry"]
    files = [".npmrc", environment.get("npm_config_userconfig", "~/.npmrc"), environment.get("npm_config_globalconfig")]
    for file in filter(None, files):
        try:
            settings = read_whole(Path(file).expanduser())
        except (FileNotFoundError, Unreadable):
            continue
        if registries := re.findall(r"""^[ \t]*registry[ \t]*=[ \t]*["']?([^\s"';#]+)""", settings, re.MULTILINE):
            return os.path.expandvars(str(registries[-1]))
    return _DEFAULT_REGISTRY


def _unpack(package: bytes, folder: Path) -> None:
    """Write those files of the package that the folder lacks, or that were changed there."""
    with tarfile.open(fileobj=io.BytesIO(package)) as archive:
        for member in archive:
            name = member.name.removeprefix("package/")
            if name in _UNPACKED and (file := archive.extractfile(member)):
                content, target = file.read(), folder / name
                if not target.is_file() or target.read_bytes() != content:
                    _store(target, content)


def _store(target: Path, content: bytes) -> None:
    """Write a draft and rename it, so that another build never reads half a file."""
    with tempfile.TemporaryDirectory(dir=target.parent, prefix=".draft-") as folder:
        draft = Path(folder, target.name)
        draft.write_bytes(content)
        draft.replace(target)
