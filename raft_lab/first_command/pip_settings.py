"""Give pip's settings to uv, which does not read them.

On many campuses, packages come only through a mirror or a proxy. Without these settings, uv would wait for PyPI.
"""

import ast
import os
import re
import urllib.parse
import urllib.request
from collections.abc import Mapping

_SECTIONS = ("global", "install", ":env:")  # the later one wins
_SINGLE_VALUES = {
    "index-url": "UV_INDEX_URL",
    "client-cert": "SSL_CLIENT_CERT",
    "retries": "UV_HTTP_RETRIES",
    "timeout": "UV_HTTP_TIMEOUT",
    "default-timeout": "UV_HTTP_TIMEOUT",
}
_LISTS = {"extra-index-url": "UV_EXTRA_INDEX_URL", "trusted-host": "UV_INSECURE_HOST"}


def read_settings(listing: str) -> dict[str, str]:
    """Return the settings that apply to `pip install`, from the output of `pip config list`."""
    settings = {}
    for section in _SECTIONS:
        for name, quoted in re.findall(rf"^{section}\.([\w-]+)=(['\"].*['\"])\s*$", listing, re.MULTILINE):
            if value := ast.literal_eval(quoted).strip():
                settings[name] = value
    return settings


def uses_an_index(settings: Mapping[str, str]) -> bool:
    """Return False if pip may look only into folders of wheels."""
    return settings.get("no-index", "").lower() not in ("1", "on", "t", "true", "y", "yes")


def has_several_servers(settings: Mapping[str, str]) -> bool:
    """Return whether pip asks other servers besides its main index."""
    other_sources = [*settings.get("extra-index-url", "").split(), *settings.get("find-links", "").split()]
    return any(source.startswith(("http:", "https:")) for source in other_sources)


def options_for_uv(settings: Mapping[str, str]) -> list[str]:
    """Return the settings that uv gets on its command line."""
    options = [f"--constraint={file}" for file in settings.get("constraint", "").split()]
    if not uses_an_index(settings):
        options.append("--no-index")
    return options


def variables_for_uv(settings: Mapping[str, str]) -> dict[str, str]:
    """Return the other settings. Addresses can contain passwords, which other users could read on a command line."""
    variables = {variable: settings[name] for name, variable in _SINGLE_VALUES.items() if name in settings}
    variables |= {variable: " ".join(settings[name].split()) for name, variable in _LISTS.items() if name in settings}
    if "find-links" in settings:
        variables["UV_FIND_LINKS"] = ",".join(map(os.path.expanduser, settings["find-links"].split()))
    if "extra-index-url" in settings:
        variables["UV_INDEX_STRATEGY"] = "unsafe-best-match"  # uv's name for what pip does: it asks all indexes
    variables["UV_SYSTEM_CERTS"] = "1"  # like pip, trust the certificates that a campus has added to the system
    variables = {name: value for name, value in variables.items() if name not in os.environ}  # uv's own come first

    if certificates := settings.get("cert") or os.environ.get("REQUESTS_CA_BUNDLE"):
        variables["SSL_CERT_FILE"] = certificates
    for scheme in ("http", "https"):
        if proxy := settings.get("proxy") or _proxies_of_the_system(settings).get(scheme):
            variables[f"{scheme.upper()}_PROXY"] = proxy
    return variables


def _proxies_of_the_system(settings: Mapping[str, str]) -> dict[str, str]:
    """Return the proxies that Windows or macOS is set up with, unless the mirror is among their exceptions."""
    mirror = urllib.parse.urlsplit(settings.get("index-url", "")).hostname
    if mirror and urllib.request.proxy_bypass(mirror):
        return {}
    return urllib.request.getproxies()
