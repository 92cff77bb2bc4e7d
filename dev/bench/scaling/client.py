"""Times statements and observers in the folder of its argument. ScriptClient describes stdin and stdout."""

import json
import sys
import time
from queue import SimpleQueue
from typing import Any

from ibid import Ditto, DittoConfig, DittoError, Store, StoreObserver


class Client:
    """One database, and at most one observer."""

    def __init__(self, store: Store) -> None:
        self.store = store
        self.results: SimpleQueue[object] = SimpleQueue()
        self.observer: StoreObserver | None = None

    def perform(self, request: dict[str, Any]) -> None:
        action, statement, args = request["action"], request["statement"], request["args"]
        self.results = SimpleQueue()
        if action in {"EXECUTE", "CHANGE"}:
            _ = self.store.execute_sync(statement, args).rows
        elif action == "OBSERVE":
            self.observer = self.store.register_observer(statement, lambda result: self.results.put(result.rows), args)
        elif action == "IDLE":
            time.sleep(request["ms"] / 1000)
        elif self.observer is not None:
            self.observer.cancel()
        if action in {"OBSERVE", "CHANGE"}:
            self.results.get(timeout=60)


def main(folder: str) -> None:
    with Ditto.open(DittoConfig("scaling", persistence_directory=folder)) as ditto:
        client = Client(ditto.store)
        for line in sys.stdin:
            request = json.loads(line)
            start = time.process_time_ns()
            try:
                client.perform(request)
                print(json.dumps({"ns": time.process_time_ns() - start}), flush=True)
            except DittoError as error:
                print(json.dumps({"error": str(error)}), flush=True)


if __name__ == "__main__":
    main(sys.argv[1])
