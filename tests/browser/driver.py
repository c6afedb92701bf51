"""Playwright and axe, for files that the quick suite must be able to import without these large packages.

If they are not installed, the names are placeholders. No test then uses them, because `chromium_path` ends it first.
"""

from importlib.util import find_spec

__all__ = ["Axe", "Browser", "ConsoleMessage", "Frame", "Locator", "Page", "expect", "sync_playwright"]

if find_spec("axe_playwright_python"):  # it depends on Playwright
    from axe_playwright_python.sync_playwright import Axe
    from playwright.sync_api import Browser, ConsoleMessage, Frame, Locator, Page, expect, sync_playwright

    expect.set_options(timeout=30_000)  # patience for slow machines, not a claim about speed
else:
    Axe = Browser = ConsoleMessage = Frame = Locator = Page = expect = sync_playwright = object
