"""Each test has real databases in temporary folders, and needs no server."""

import socket
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

from ibid import Ditto, DittoConfig, DittoError, DittoLogger, DittoTransportConfig, LogLevel

from database import prepare
from task_list import TaskList

TIMEOUT_SECONDS = 60


def setUpModule() -> None:
    """Checks the app's statements against its schema, before the tests."""
    subprocess.run(["ibid", "lint", "--schema", "schema.dql", "."], cwd=Path(__file__).parent, check=True)


def connect(listener: Ditto, dialer: Ditto) -> None:
    """Syncs two databases through a free port of this machine."""
    with socket.create_server(("127.0.0.1", 0)) as probe:
        host, port = probe.getsockname()
    listening, dialing = DittoTransportConfig(), DittoTransportConfig()
    listening.listen.tcp.enabled = True
    listening.listen.tcp.interface_ip = host
    listening.listen.tcp.port = port
    dialing.connect.tcp_servers.add(f"{host}:{port}")
    listener.transport_config, dialer.transport_config = listening, dialing
    listener.sync.start()
    dialer.sync.start()


class TaskListTest(unittest.TestCase):
    def setUp(self) -> None:
        DittoLogger.minimum_log_level = LogLevel.ERROR

    def open_database(self) -> Ditto:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        ditto = Ditto.open_sync(DittoConfig("tasks", persistence_directory=folder.name))
        self.addCleanup(lambda: ditto.close().result())
        prepare(ditto)
        return ditto

    def wait_for_lines(self, tasks: TaskList, expected: list[str]) -> None:
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while tasks.lines() != expected and time.monotonic() < deadline:
            time.sleep(0.02)
        self.assertEqual(tasks.lines(), expected)

    def test_a_task_needs_a_title_and_keeps_its_number(self) -> None:
        tasks = TaskList(self.open_database().store)
        with self.assertRaisesRegex(DittoError, "title"):
            tasks.run("add")

        tasks.run("add Tea")
        tasks.run("add Milk")
        tasks.run("remove 1")

        self.assertEqual(tasks.lines(), ["2 [ ] Milk"])

    def test_a_rename_on_one_device_merges_with_a_tick_on_another(self) -> None:
        first, second = self.open_database(), self.open_database()
        ann, bob = TaskList(first.store), TaskList(second.store)
        connect(first, second)
        ann.run("add Tea")
        self.wait_for_lines(bob, ["1 [ ] Tea"])

        second.sync.stop()
        ann.run("rename 1 Green tea")
        bob.run("done 1")
        second.sync.start()

        self.wait_for_lines(ann, ["1 [x] Green tea"])
        self.wait_for_lines(bob, ["1 [x] Green tea"])
