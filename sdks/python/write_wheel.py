"""Packs a folder as a wheel: write_wheel.py FOLDER VERSION PLATFORM OUT. It needs only the standard library."""

import base64
import csv
import hashlib
import re
import sys
import zipfile
from pathlib import Path

OLDEST_GLIBC = 17

METADATA = """\
Metadata-Version: 2.1
Name: ibid
Version: {version}
Summary: An offline-first document database that syncs
License: Apache-2.0. The folder licenses has the terms of the native library's parts
Classifier: Framework :: AsyncIO
Classifier: Topic :: Database :: Database Engines/Servers
Classifier: Typing :: Typed
Requires-Python: >=3.15
Requires-Dist: cbor2>=6.4
Description-Content-Type: text/markdown

{readme}"""


def platform_tag(platform: str, folder: Path) -> str:
    """Returns the tag by which pip rejects a system that cannot load the library."""
    system, processor, *libc = platform.split("-")
    if system == "windows":
        return "win_" + processor.replace("x64", "amd64")
    processor = processor.replace("x64", "x86_64")
    if system == "macos":
        return f"macosx_11_0_{processor}"
    processor = processor.replace("arm64", "aarch64")
    if libc == ["musl"]:
        return f"musllinux_1_2_{processor}"
    needed = (
        int(minor) for file in folder.rglob("*.so") for minor in re.findall(rb"GLIBC_2\.(\d+)", file.read_bytes())
    )
    return f"manylinux_2_{max([OLDEST_GLIBC, *needed])}_{processor}"


def write_wheel(folder: Path, version: str, platform: str, out: Path) -> None:
    tag = f"py3-none-{platform_tag(platform, folder)}"
    info = folder / f"ibid-{version}.dist-info"
    readme = Path(__file__).with_name("README.md").read_text("utf-8")
    (info / "METADATA").write_text(METADATA.format(version=version, readme=readme), "utf-8")
    (info / "WHEEL").write_text(f"Wheel-Version: 1.0\nGenerator: ibid\nRoot-Is-Purelib: false\nTag: {tag}\n")
    files = sorted(path for path in folder.rglob("*") if path.is_file())
    record = info / "RECORD"
    with record.open("w", encoding="utf-8", newline="") as text:
        rows = csv.writer(text)
        for file in files:
            digest = base64.urlsafe_b64encode(hashlib.sha256(file.read_bytes()).digest()).decode().rstrip("=")
            rows.writerow([file.relative_to(folder), f"sha256={digest}", file.stat().st_size])
        rows.writerow([record.relative_to(folder), "", ""])
    with zipfile.ZipFile(
        out / f"ibid-{version}-{tag}.whl", "w", zipfile.ZIP_DEFLATED, strict_timestamps=False
    ) as wheel:
        for file in [*files, record]:
            wheel.write(file, file.relative_to(folder))


if __name__ == "__main__":
    write_wheel(Path(sys.argv[1]), sys.argv[2], sys.argv[3], Path(sys.argv[4]))
