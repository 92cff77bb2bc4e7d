"""Builds the site, and serves it. docs.sh explains the options, and installs the generator."""

import argparse
import json
import re
import shutil
import signal
import subprocess
import sys
import tomllib
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NoReturn

from api_links import repair_links
from manual import Manual
from search import extend_index

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
LOGO = ROOT / "server/http/src/main/resources/io/ibid/server/console/logo.svg"

# A page from file:// may start a worker from a blob, but not from a file.
WORKER_FROM_BLOB = """if (location.protocol === 'file:') {
  window.Worker = class extends Worker {
    constructor() { super(URL.createObjectURL(new Blob([%s], { type: 'text/javascript' }))); }
  };
}
"""


class Options(argparse.Namespace):
    port: int
    out: Path | None
    api: bool
    strict: bool
    site_url: str | None
    sources_url: str | None


class OptionParser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        self.exit(2, f"error: {message}; see ./ibid docs --help\n")


class QuietHandler(SimpleHTTPRequestHandler):
    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        """Only errors are logged."""


def web_address(text: str) -> str:
    if not re.fullmatch(r"https?://\S+", text):
        raise argparse.ArgumentTypeError(f"{text!r} is no address such as https://example.com/ibid")
    return text


def parse_options() -> Options:
    parser = OptionParser(add_help=False, allow_abbrev=False)
    destination = parser.add_mutually_exclusive_group()
    destination.add_argument("--port", type=int, default=4000)
    destination.add_argument("--out", type=Path)
    parser.add_argument("--api", action="store_true")
    parser.add_argument("--strict", action="store_true")
    parser.add_argument("--site-url", type=web_address)
    parser.add_argument("--sources-url", type=web_address)
    options = parser.parse_args(namespace=Options())
    if not 0 <= options.port <= 65535:
        parser.error("--port must be between 0 and 65535")
    if options.out and options.out.exists() and (not options.out.is_dir() or any(options.out.iterdir())):
        parser.error(f"--out {options.out} must be a new or an empty folder")
    return options


def build(work: Path, options: Options) -> None:
    """Builds the site into the folder `site` of `work`."""
    api = work / "api"
    if options.api and subprocess.call([HERE / "api.sh", api], stdout=sys.stderr) != 0:
        sys.exit("error: the API references were not built; fix the error above, or leave out --api")
    print("building the site", file=sys.stderr)
    manual = Manual(ROOT, options.sources_url, [index.parent.name for index in api.glob("*/index.html")])
    search_entries = manual.prepare_search()
    dead_links = sorted(manual.dead_links) + repair_links(api)
    for link in dead_links:
        print(f"{'error' if options.strict else 'warning'}: {link}", file=sys.stderr)
    if options.strict and dead_links:
        sys.exit(1)
    manual.write(work / "docs")
    generate(work, {"nav": manual.menu, "site_url": options.site_url, "strict": options.strict})
    extend_index(work / "site", search_entries)
    add_assets(work / "site/assets")
    if not options.site_url:
        (work / "site/404.html").unlink()  # its links are absolute
    if options.api:
        api.rename(work / "site/api")


def generate(work: Path, settings: dict[str, object]) -> None:
    project = tomllib.loads((HERE / "zensical.toml").read_text(encoding="utf-8"))["project"]
    (work / "mkdocs.yml").write_text(json.dumps(project | settings))
    run = subprocess.run([sys.executable, "-m", "zensical", "build"], cwd=work, capture_output=True, text=True)
    if run.returncode != 0:
        sys.exit(f"{run.stdout}{run.stderr}error: Zensical could not build the site")


def add_assets(assets: Path) -> None:
    shutil.rmtree(assets / "stylesheets/classic")  # the other variant of the theme
    shutil.copy(LOGO, assets)
    for name in "manual.css", "manual.js":
        shutil.copy(HERE / name, assets)
    (worker,) = assets.glob("javascripts/workers/*.js")
    source = "\n".join(file.read_text(encoding="utf-8") for file in (worker, HERE / "questions.js"))
    worker.write_text(source, encoding="utf-8")
    (assets / "instead-of-iframe-worker.js").write_text(WORKER_FROM_BLOB % json.dumps(source))


def serve(work: Path, options: Options) -> None:
    try:
        server = ThreadingHTTPServer(("127.0.0.1", options.port), partial(QuietHandler, directory=work / "site"))
    except OSError as cause:
        sys.exit(f"error: cannot listen on port {options.port}: {cause.strerror}; choose another with --port")
    with server:
        build(work, options)
        print(f"The manual is at http://127.0.0.1:{server.server_port}/ until you press Ctrl-C.", flush=True)
        server.serve_forever()


def main() -> None:
    options = parse_options()
    for ending in signal.SIGHUP, signal.SIGINT, signal.SIGTERM:
        signal.signal(ending, lambda number, _: sys.exit(128 + number))  # so that the temporary folder is deleted
    with TemporaryDirectory(prefix="ibid-site-") as work:
        if options.out:
            options.out.mkdir(parents=True, exist_ok=True)
            build(Path(work), options)
            shutil.copytree(Path(work, "site"), options.out, dirs_exist_ok=True)
            print(options.out.resolve() / "index.html")
        else:
            serve(Path(work), options)


if __name__ == "__main__":
    try:
        main()
    except OSError as cause:
        sys.exit(f"error: cannot build the site: {cause}")
