"""Give the same settings to uv, which does not read those of pip, and to pip, which would obey too many of them.

On many campuses, packages come only through a mirror or a proxy. Without these settings, uv would wait for PyPI.
Each setting is translated, matters only to pip, or does not apply here. With any other, including one that pip adds
later, pip installs.
"""

import ast
import contextlib
import math
import os
import re
import urllib.parse
import urllib.request
from collections.abc import Mapping
from datetime import datetime

LIST_SETTINGS = """
from pip._internal.configuration import Configuration
configuration = Configuration(isolated=False)
configuration.load()
settings = {}
for name, value in configuration.items():
    settings |= value if isinstance(value, dict) else {name: value}  # newer versions group them by file
for name, value in settings.items():
    print(f"{name}={value!r}")
"""
"""A program for the user's Python. It prints pip's settings in the format of `pip config list`.

That command will not do. It obeys settings such as `user` and `python`, and then hides others. And if two files set the
same name, newer versions do not show which of them wins. If this program fails, pip installs with its own settings.
"""

_SECTIONS = ("global", "install", ":env:")  # the later one wins
_SYNONYMS = {"default-timeout": "timeout", "pypi-url": "index-url"}
_VARIABLES = {
    "index-url": ("UV_DEFAULT_INDEX", "UV_INDEX_URL"),  # the second is deprecated, but a user's uv may be old
    "extra-index-url": ("UV_INDEX", "UV_EXTRA_INDEX_URL"),
    "find-links": ("UV_FIND_LINKS",),
    "trusted-host": ("UV_INSECURE_HOST",),
    "client-cert": ("SSL_CLIENT_CERT",),
    "retries": ("UV_HTTP_RETRIES",),
    "timeout": ("UV_HTTP_TIMEOUT",),
    "cache-dir": ("UV_CACHE_DIR",),
    "no-cache-dir": ("UV_NO_CACHE",),
    "uploaded-prior-to": ("UV_EXCLUDE_NEWER",),
}
_CONSTRAINTS = ("constraint", "build-constraint")
_TRANSLATED = {*_VARIABLES, *_CONSTRAINTS, "no-index", "cert", "proxy"}
_ONLY_FOR_PIP = {
    # What pip prints and asks:
    *("quiet", "verbose", "debug", "log", "log-file", "local-log", "report", "progress-bar", "no-color", "no-input"),
    *("disable-pip-version-check", "no-python-version-warning", "no-warn-script-location", "no-warn-conflicts"),
    *("root-user-action", "exists-action", "format"),
    # How pip itself works:
    *("use-feature", "resume-retries", "no-clean", "compile", "no-compile"),
}
_NOT_APPLICABLE = {
    # Where the settings come from:
    *("config-file", "isolated"),
    # We install into `.venv`, for its Python:
    *("user", "no-user", "target", "prefix", "root", "src", "source", "source-dir", "source-directory"),
    *("python", "python-version", "platform", "implementation", "abi", "ignore-requires-python"),
    *("require-virtualenv", "require-venv", "break-system-packages"),
    # We install what the checkout needs, from wheels. The checkout itself is a folder, which has no hash.
    *("requirement", "requirements-from-script", "editable", "group", "require-hashes"),
    *("dry-run", "no-deps", "no-dependencies", "only-deps", "only-dependencies"),
    *("upgrade", "upgrade-strategy", "force-reinstall", "ignore-installed"),
    *("only-binary", "no-binary", "prefer-binary", "use-pep517", "no-build-isolation", "check-build-dependencies"),
}


def read_settings(listing: str) -> dict[str, str]:
    """Return the settings that apply to `pip install`, from the output of `LIST_SETTINGS`."""
    settings = {}
    for section in _SECTIONS:
        for name, quoted in re.findall(rf"^{section}\.([\w-]+)=(['\"].*['\"])\s*$", listing, re.MULTILINE):
            if value := ast.literal_eval(quoted).strip():
                settings[_SYNONYMS.get(name, name)] = value
    return settings


def uses_an_index(settings: Mapping[str, str]) -> bool:
    """Return False if pip may look only into folders of wheels."""
    return settings.get("no-index", "").lower() not in ("1", "on", "t", "true", "y", "yes")


def needs_pip(settings: Mapping[str, str]) -> bool:
    """Return whether uv would ignore or misread one of the settings."""
    return (
        bool(settings.keys() - _TRANSLATED - _ONLY_FOR_PIP - _NOT_APPLICABLE)
        or "," in settings.get("find-links", "")  # uv would split the path there
        or _has_several_servers(settings)  # if one of them is down, pip goes on, but uv waits and fails
    )


def _has_several_servers(settings: Mapping[str, str]) -> bool:
    """Return whether pip asks other servers besides its main index."""
    other_sources = [*settings.get("extra-index-url", "").split(), *settings.get("find-links", "").split()]
    return any(source.startswith(("http:", "https:")) for source in other_sources)


def variables_for_pip(settings: Mapping[str, str]) -> dict[str, str]:
    """Return variables with which pip has the settings that apply here, and no others.

    No option undoes a setting such as `prefix`. So pip reads none of its files, and the user's variables become empty.
    """
    variables = {name: "" for name in os.environ if name.startswith("PIP_")}
    for name, value in settings.items():
        if name not in _NOT_APPLICABLE:
            variables[f"PIP_{name.upper().replace('-', '_')}"] = value
    return variables | {"PIP_CONFIG_FILE": os.devnull}


def options_for_uv(settings: Mapping[str, str]) -> list[str]:
    """Return the settings that uv gets on its command line."""
    options = [f"--{name}={file}" for name in _CONSTRAINTS for file in settings.get(name, "").split()]
    if not uses_an_index(settings):
        options.append("--no-index")
    return options


def variables_for_uv(settings: Mapping[str, str]) -> dict[str, str]:
    """Return the other settings. Addresses can contain passwords, which other users could read on a command line."""
    variables: dict[str, str] = {}
    for name, names_in_uv in _VARIABLES.items():
        if name in settings and os.environ.keys().isdisjoint(names_in_uv):
            variables |= dict.fromkeys(names_in_uv, _value_for_uv(name, settings[name]))
    if "extra-index-url" in settings:
        variables["UV_INDEX_STRATEGY"] = "unsafe-best-match"  # uv's name for what pip does: it asks all indexes
    variables["UV_SYSTEM_CERTS"] = "1"  # like pip, trust the certificates that a campus has added to the system
    variables = {name: value for name, value in variables.items() if name not in os.environ}  # uv's own come first

    bundle = os.environ.get("REQUESTS_CA_BUNDLE") or os.environ.get("CURL_CA_BUNDLE")  # pip prefers these to `cert`
    if certificates := bundle or _expanded(settings.get("cert", "")):
        is_folder = os.path.isdir(certificates)  # noqa: PTH112  raises no error
        variables["SSL_CERT_DIR" if is_folder else "SSL_CERT_FILE"] = certificates
    for scheme in ("http", "https"):
        if proxy := settings.get("proxy") or _proxies_of_the_system(settings).get(scheme):
            variables[f"{scheme.upper()}_PROXY"] = proxy
    return variables


def _value_for_uv(name: str, value: str) -> str:
    """Return a setting's value in the form that uv reads. If it is invalid, the installers will say so."""
    with contextlib.suppress(ValueError, OverflowError):
        match name:
            case "extra-index-url" | "trusted-host":
                value = " ".join(value.split())
            case "find-links":
                value = ",".join(map(_expanded, value.split()))
            case "client-cert":
                value = _expanded(value)
            case "cache-dir":
                value = f"{_expanded(value)}{os.sep}uv"
            case "no-cache-dir":
                value = "1"  # even "false" turns pip's cache off
            case "timeout":
                value = str(math.ceil(float(value)))
            case "uploaded-prior-to" if not value.startswith("P"):  # both read a duration, such as P7D
                value = datetime.fromisoformat(value).astimezone().isoformat()  # for uv, a date is the end of that day
    return value


def _expanded(path: str) -> str:
    """Replace "~" with the home folder, as pip does."""
    return os.path.expanduser(path)  # noqa: PTH111  `Path` would damage an address


def _proxies_of_the_system(settings: Mapping[str, str]) -> dict[str, str]:
    """Return the proxies that Windows or macOS is set up with, unless the mirror is among their exceptions."""
    mirror = urllib.parse.urlsplit(settings.get("index-url", "")).hostname
    if mirror and urllib.request.proxy_bypass(mirror):
        return {}
    return urllib.request.getproxies()
