"""Headless Chromium, driven by Playwright. `scripts/setup browser` installs both."""

import contextlib
import os
import shutil

ARGUMENTS = [
    # Neither the browser nor a page may reach anything but the loopback interface.
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
    "--no-proxy-server",
    # Emulating a GPU would take more CPU time than all the rest.
    "--disable-gpu",
    "--disable-software-rasterizer",
]
HINT = "run `scripts/setup browser`"


class MissingBrowser(Exception):
    pass


@contextlib.contextmanager
def chromium():
    """The browser that CHROMIUM names, or the one on the PATH."""
    # Imported late: `make test` collects the browser's tests, without Playwright, before it deselects them.
    try:
        from playwright.sync_api import sync_playwright
    except ImportError:
        raise MissingBrowser(f"Playwright is not installed: {HINT}") from None
    executable = os.environ.get("CHROMIUM") or shutil.which("chromium")
    if not executable:
        raise MissingBrowser(f"no chromium is on the PATH: {HINT}, or name one with CHROMIUM=FILE")
    with sync_playwright() as playwright:
        with contextlib.closing(
            playwright.chromium.launch(executable_path=executable, args=ARGUMENTS)
        ) as browser:
            yield browser
