#!/usr/bin/python3
"""Takes screenshots of the web UI on the demo or on a running daemon. Needs a build and `deploy/install.sh browser`."""
import argparse
import io
import pathlib
import sys
import tempfile

from PIL import Image

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from support.program import ROOT  # noqa: E402
from support.demo import running_demo  # noqa: E402
from ui.browser import DEMO_PAGES, Browser  # noqa: E402

README_IMAGE = ROOT / "docs/images/overview.png"
WIDTH = 1280


def capture(browser, url, theme, path):
    """Saves the whole page. A palette keeps the file small."""
    browser.emulate(theme, WIDTH)
    browser.open(url)
    browser.emulate(theme, WIDTH, browser.run("return document.body.offsetHeight"))
    browser.run("return new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
    image = Image.open(io.BytesIO(browser.driver.get_screenshot_as_png())).convert("RGB")
    image.quantize(256, Image.Quantize.MAXCOVERAGE, kmeans=50, dither=Image.Dither.NONE).save(path, optimize=True)
    print(f"{path}: {path.stat().st_size // 1000} kB")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    source = parser.add_mutually_exclusive_group(required=True)
    source.add_argument("--readme", metavar="URL", help="save the README's image from a daemon that monitors an aged cluster")
    source.add_argument("--all", type=pathlib.Path, metavar="FOLDER", help="save every page of the demo in both themes")
    arguments = parser.parse_args()
    folder = arguments.all
    if arguments.readme:
        with Browser() as browser:
            return capture(browser, arguments.readme, "light", README_IMAGE)
    with tempfile.TemporaryDirectory() as work, running_demo(pathlib.Path(work)) as url, Browser() as browser:
        folder.mkdir(parents=True, exist_ok=True)
        for name, page in DEMO_PAGES.items():
            for theme in ("light", "dark"):
                capture(browser, url + page, theme, folder / f"{name}-{theme}.png")


if __name__ == "__main__":
    main()
