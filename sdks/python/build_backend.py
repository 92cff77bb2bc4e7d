"""Lets pip install the SDK from a clone or its URL (PEP 517). The clone's launcher builds the wheel."""

import subprocess
import sys
from pathlib import Path

LAUNCHER = Path(__file__).resolve().parents[2] / "ibid"


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: str | None = None) -> str:
    if sys.platform == "win32" or not LAUNCHER.is_file():
        sys.exit("error: Ibid builds only in a whole clone, on Linux or macOS. Install the wheel of a release instead")
    command = [str(LAUNCHER), "package", "--sdk", "python", "--linked", "--out", wheel_directory]
    build = subprocess.run(command, stdout=subprocess.PIPE, text=True)
    if build.returncode != 0:
        sys.exit("error: Ibid's native library was not built. Fix the error above, or install the wheel of a release")
    return Path(build.stdout.strip()).name


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    sys.exit("error: Ibid has no source distribution, because its wheel is built from the whole clone")
