#!/usr/bin/python3
"""Takes screenshots of the web UI on the demo. Run `tests/run.sh ui` first, which builds and installs what this needs."""

import argparse
import io
import itertools
import pathlib
import sys
import tempfile

from PIL import Image

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from support.demo import running_demo  # noqa: E402
from support.program import BINARY, INCIDENT_DEMO, ROOT  # noqa: E402
from ui.browser import DEMO_PAGES, Browser, fragment  # noqa: E402
from ui.clusters import LONG_NAME_PAGES, cluster_with_long_names  # noqa: E402

IMAGES = ROOT / "docs/images"
WIDTH = 1280
HEIGHT = 800
PHONE_WIDTH = 390


def save(png, path):
    """A palette keeps the file small."""
    image = Image.open(io.BytesIO(png)).convert("RGB")
    image.quantize(256, Image.Quantize.MAXCOVERAGE, kmeans=50, dither=Image.Dither.NONE).save(path, optimize=True)
    print(f"{path}: {path.stat().st_size // 1000} kB")


def show(browser, url, theme="light", width=WIDTH, height=None):
    """Opens a page in a window of `height` pixels, by default as high as the page."""
    browser.emulate(theme, width)
    browser.open(url)
    browser.emulate(theme, width, height or browser.run("return document.body.offsetHeight"))
    browser.run("return new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")


def save_readme_images(browser, url):
    show(browser, url, height=HEIGHT)
    save(browser.driver.get_screenshot_as_png(), IMAGES / "overview.png")
    show(browser, url + fragment("topic", topic="persistent://shop/orders/placed", remove="legacy-billing"))
    save(browser.all(".card:has(.ledger-bar)")[0].screenshot_as_png, IMAGES / "ledgers.png")


def save_all_pages(browser, url, pages, folder):
    folder.mkdir(parents=True, exist_ok=True)
    for (name, page), theme, width in itertools.product(pages.items(), ("light", "dark"), (WIDTH, PHONE_WIDTH)):
        show(browser, url + page, theme, width)
        (folder / f"{name}-{theme}-{width}.png").write_bytes(browser.driver.get_screenshot_as_png())


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    choice = parser.add_mutually_exclusive_group(required=True)
    choice.add_argument("--readme", action="store_true", help="save the README's images")
    choice.add_argument(
        "--all",
        type=pathlib.Path,
        metavar="FOLDER",
        help="save every page in both themes and two widths, also with long names",
    )
    arguments = parser.parse_args()
    program = BINARY if arguments.readme else INCIDENT_DEMO
    with tempfile.TemporaryDirectory() as work, running_demo(pathlib.Path(work), program) as url, Browser() as browser:
        if arguments.readme:
            save_readme_images(browser, url)
        else:
            save_all_pages(browser, url, DEMO_PAGES, arguments.all / "demo")
            with cluster_with_long_names() as other:
                save_all_pages(browser, other, LONG_NAME_PAGES, arguments.all / "long-names")


if __name__ == "__main__":
    main()
