"""Shows the tasks as numbered lines, and runs the user's commands."""

import threading
import time
import uuid
from collections.abc import Callable

from ibid import QueryResult, Store

from schema_generated import Tasks

TASKS = "SELECT * FROM tasks WHERE coalesce(deleted, false) = false ORDER BY createdAt, _id"
HELP = "Commands: add TITLE, done N, undo N, rename N TITLE, remove N, quit"


class CommandError(Exception):
    """The user has typed something that the app does not understand."""


class TaskList:
    """A task keeps its number, so a remote edit cannot redirect a command to another task."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self._numbers: dict[str, int] = {}
        self._numbers_lock = threading.Lock()  # An observer calls back on another thread.
        for task in store.execute_sync(TASKS).decode(Tasks):
            self._assign_number(task)

    def lines(self) -> list[str]:
        return self._lines_of(self._store.execute_sync(TASKS))

    def observe(self, show: Callable[[list[str]], None]) -> None:
        """Reports the lines now, and after each local or remote change."""
        self._store.register_observer(TASKS, lambda result: show(self._lines_of(result)))

    def run(self, line: str) -> None:
        """A write is on disk when this returns, with or without a network."""
        match line.split():
            case ["add", *words]:
                self._add(" ".join(words))
            case ["done", number]:
                self._update("UPDATE tasks SET done = true WHERE _id = :id", number)
            case ["undo", number]:
                self._update("UPDATE tasks SET done = false WHERE _id = :id", number)
            case ["rename", number, *words]:
                self._update("UPDATE tasks SET title = :title WHERE _id = :id", number, title=" ".join(words))
            case ["remove", number]:
                # A flag keeps the task removed even if somebody else ticks it off at the same time.
                self._update("UPDATE tasks SET deleted = true WHERE _id = :id", number)
            case _:
                raise CommandError(HELP)

    def _add(self, title: str) -> None:
        task = Tasks(_id=str(uuid.uuid4()), title=title, done=False, deleted=False, createdAt=int(time.time() * 1000))
        self._store.execute_sync("INSERT INTO tasks DOCUMENTS (:task)", {"task": task})
        self._assign_number(task)

    def _update(self, statement: str, number: str, **arguments: object) -> None:
        self._store.execute_sync(statement, {"id": self._id_of(number), **arguments})

    def _lines_of(self, result: QueryResult) -> list[str]:
        return [
            f"{self._assign_number(task)} [{'x' if task.get('done') else ' '}] {task['title']}"
            for task in result.decode(Tasks)
        ]

    def _assign_number(self, task: Tasks) -> int:
        with self._numbers_lock:
            return self._numbers.setdefault(task["_id"], len(self._numbers) + 1)

    def _id_of(self, typed: str) -> str:
        with self._numbers_lock:
            for task_id, number in self._numbers.items():
                if str(number) == typed:
                    return task_id
        raise CommandError(f'No task has the number "{typed}".')
