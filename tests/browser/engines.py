"""Start the system's WebKitGTK or Firefox on a virtual screen. Playwright can only drive its own builds of them."""

from __future__ import annotations

import contextlib
import os
import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING

import needs

if TYPE_CHECKING:
    from selenium.webdriver.remote.webdriver import WebDriver

_WIDTH, _HEIGHT = 1366, 768
_OFF_IN_FIREFOX = (
    "app.normandy.enabled",
    "app.update.auto",
    "browser.region.update.enabled",
    "datareporting.healthreport.uploadEnabled",
    "datareporting.policy.dataSubmissionEnabled",
    "datareporting.usage.uploadEnabled",
    "dom.push.connection.enabled",
    "extensions.systemAddon.update.enabled",
    "extensions.update.enabled",
    "media.gmp-manager.updateEnabled",
    "network.captive-portal-service.enabled",
    "network.connectivity-service.enabled",
    "network.proxy.allow_bypass",
    "network.proxy.failover_direct",
    "toolkit.telemetry.enabled",
)


@contextlib.contextmanager
def running_browser(engine: str, home: Path) -> Iterator[WebDriver]:
    """Start "webkit" or "firefox" on a laptop's screen, with all of its files in `home`."""
    needs.package("selenium")
    start = {"webkit": _webkit, "firefox": _firefox}[engine]
    with _virtual_screen() as display:
        env = {"PATH": os.environ["PATH"], "HOME": str(home), "DISPLAY": display, "LANG": "en_US.UTF-8"}
        with start(env) as driver:
            driver.set_script_timeout(120)
            driver.command_executor.client_config.timeout = 150  # for WebKit, Selenium would wait forever
            driver.set_window_size(_WIDTH, _HEIGHT)
            yield driver


@contextlib.contextmanager
def _virtual_screen() -> Iterator[str]:
    command = [needs.program("Xvfb"), "-displayfd", "1", "-nolisten", "tcp", "-screen", "0", f"{_WIDTH}x{_HEIGHT}x24"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, encoding="utf-8") as server:
        try:
            assert server.stdout
            yield f":{int(server.stdout.readline())}"
        finally:
            server.terminate()


@contextlib.contextmanager
def _webkit(env: dict[str, str]) -> Iterator[WebDriver]:
    """Start WebKit's MiniBrowser, which has neither telemetry nor updates."""
    from selenium import webdriver

    without_gpu = env | {"WEBKIT_DISABLE_COMPOSITING_MODE": "1"}
    service = webdriver.WebKitGTKService(needs.program("WebKitWebDriver"), env=without_gpu)
    options = webdriver.WebKitGTKOptions()
    options.binary_location = str(min(Path("/usr/lib").glob("*/webkit*/MiniBrowser")))
    options.add_argument("--automation")
    with webdriver.WebKitGTK(options=options, service=service) as driver:
        yield driver


@contextlib.contextmanager
def _firefox(env: dict[str, str]) -> Iterator[WebDriver]:
    """Start Firefox without telemetry or updates. Its other requests to the internet end at a closed port of ours."""
    from selenium import webdriver

    service = webdriver.FirefoxService(needs.program("geckodriver"), env=env)
    options = webdriver.FirefoxOptions()
    options.binary_location = needs.program("firefox")
    for name in _OFF_IN_FIREFOX:
        options.set_preference(name, False)
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        address = f"127.0.0.1:{closed.getsockname()[1]}"
        options.proxy = webdriver.Proxy({"httpProxy": address, "sslProxy": address})
        with webdriver.Firefox(options=options, service=service) as driver:
            yield driver
