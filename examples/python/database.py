"""Opens the database, logs in and subscribes."""

import contextlib
import os
from collections.abc import Generator
from datetime import timedelta
from pathlib import Path

from ibid import AuthenticationError, AuthenticationProvider, Ditto, DittoConfig, DittoConfigConnect

SERVER = os.environ.get("TASKS_SERVER", "http://127.0.0.1:4080")
PROVIDER = os.environ.get("TASKS_PROVIDER", AuthenticationProvider.DEVELOPMENT)
TOKEN = os.environ.get("TASKS_TOKEN", "PASTE_TOKEN")

APP_FOLDER = Path(__file__).parent
SCHEMA = (APP_FOLDER / "schema.dql").read_text(encoding="utf-8-sig")


@contextlib.contextmanager
def open_database(device: str) -> Generator[Ditto]:
    """Does not wait for the server, so the app opens offline too."""
    with Ditto.open(DittoConfig("tasks", DittoConfigConnect.server(SERVER), APP_FOLDER / f"ditto-{device}")) as ditto:
        prepare(ditto)
        ditto.auth.expiration_handler = log_in
        ditto.sync.start()
        yield ditto


def prepare(ditto: Ditto) -> None:
    ditto.store.execute_sync("ALTER SYSTEM SET schema = :schema", {"schema": SCHEMA})
    # A subscription says which documents to fetch from other peers.
    ditto.sync.register_subscription("SELECT * FROM tasks")


def log_in(ditto: Ditto, _remaining: timedelta) -> None:
    # The SDK retries after a failure, and sync_status.py shows its cause.
    with contextlib.suppress(AuthenticationError):
        ditto.auth.login(TOKEN, PROVIDER).result()
