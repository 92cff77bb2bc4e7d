"""Ctrl-C, the GIL, fork and the interpreter's exit."""

import os
import signal
import subprocess
import sys
import textwrap
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from ibid import Ditto, DittoConfig, DittoError, Store

INSERT = "INSERT INTO cars DOCUMENTS ({})"
LIMIT = 100


def run_program(folder: Path, source: str, **variables: str) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, "-c", "from ibid import *\n" + textwrap.dedent(source)]
    return subprocess.run(
        command, cwd=folder, env=os.environ | variables, capture_output=True, text=True, timeout=LIMIT
    )


@pytest.fixture
def ctrl_c() -> Iterator[threading.Timer]:
    """The timer runs Python code, so it fires only if the waiting call has released the GIL."""
    former = signal.signal(signal.SIGINT, signal.default_int_handler)  # A background job ignores the signal.
    timer = threading.Timer(0.5, os.kill, (os.getpid(), signal.SIGINT))
    yield timer
    timer.cancel()
    signal.signal(signal.SIGINT, former)


WAITS: dict[str, Callable[[Store], object]] = {
    "write": lambda store: store.execute_sync(INSERT),
    "transaction": lambda store: store.transaction().__enter__(),
    "loop": lambda store: list(store.observe("SELECT * FROM cars")),
}


@pytest.mark.parametrize("wait", WAITS)
def test_ctrl_c_interrupts_a_waiting_call(store: Store, ctrl_c: threading.Timer, wait: str) -> None:
    with ThreadPoolExecutor(1) as thread:
        writer = thread.submit(store.transaction().__enter__).result()
    ctrl_c.start()
    with pytest.raises(KeyboardInterrupt):
        WAITS[wait](store)
    writer.rollback()
    store.execute(INSERT).result(30)
    assert len(store.execute_sync("SELECT * FROM cars")) == 1
    assert not store.observers


def test_the_exit_finishes_writes_despite_a_callback_that_hangs(tmp_path: Path) -> None:
    ended = run_program(
        tmp_path,
        f"""
        import threading
        DittoLogger.minimum_log_level = LogLevel.ERROR
        store = Ditto.open_sync(DittoConfig("shop")).store
        is_called = threading.Event()
        store.register_observer("SELECT * FROM cars", lambda _: is_called.set() or threading.Event().wait())
        store.register_observer("SELECT * FROM cars", len)
        is_called.wait()
        for _ in range(200):
            store.execute({INSERT!r})
        raise SystemExit(7)
        """,
    )
    assert (ended.returncode, ended.stderr) == (7, "")
    with Ditto.open(DittoConfig("shop", persistence_directory=tmp_path / "ditto-shop")) as ditto:
        assert len(ditto.store.execute_sync("SELECT * FROM cars")) == 200


def test_a_fork_gets_an_error_and_does_not_disturb_its_parent(tmp_path: Path) -> None:
    ended = run_program(
        tmp_path,
        f"""
        import os, sys
        if os.fork():  # An import alone does not start the library.
            sys.exit(os.waitstatus_to_exitcode(os.wait()[1]))
        with Ditto.open() as ditto, ditto.presence.observe(id):
            waiting = ditto.sync.when_synced(ditto.store.execute_sync({INSERT!r}).commit_id)
            if os.fork() == 0:
                for call in (Ditto.open, waiting.result, ditto.sync.stop, lambda: ditto.store.execute({INSERT!r})):
                    try:
                        call()
                    except DittoError as error:
                        print(error)
                sys.exit()
            assert os.wait()[1] == 0
            ditto.store.execute_sync({INSERT!r})
        """,
    )
    assert (ended.returncode, ended.stdout.count('get_context("spawn")')) == (0, 4), ended.stderr


def test_a_database_without_a_variable_can_be_found_and_closed(tmp_path: Path) -> None:
    config = DittoConfig("notebook", persistence_directory=tmp_path)
    Ditto.open_sync(config).store.execute_sync(INSERT)
    with pytest.raises(DittoError, match=r"Ditto\.instances\(\).*lifespan"):
        Ditto.open_sync(config)

    for ditto in Ditto.instances():
        ditto.close().result()
    assert Ditto.instances() == []
    with Ditto.open(config) as ditto:
        assert len(ditto.store.execute_sync("SELECT * FROM cars")) == 1


def test_the_log_reaches_logging_up_to_its_last_line(tmp_path: Path) -> None:
    ended = run_program(
        tmp_path,
        """
        import asyncio, logging, sys
        logging.basicConfig(stream=sys.stdout)
        async def main():
            DittoLogger.forward_to_logging()
            for number in range(2000):
                DittoLogger.log(LogLevel.ERROR, str(number))
        asyncio.run(main())
        """,
    )
    assert (ended.stdout.split(), ended.stderr) == ([f"ERROR:ibid:{number}" for number in range(2000)], "")


def test_a_missing_library_names_the_remedy(tmp_path: Path) -> None:
    ended = run_program(tmp_path, "Ditto.open()", IBID_LIBRARY=str(tmp_path / "absent.so"))
    assert "Install the wheel for this platform" in ended.stderr
