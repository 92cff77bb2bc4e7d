"""The Python program for KilledLists, which describes its commands."""

import os
import sys

from ibid import Ditto, DittoConfig, DittoConfigConnect, QueryResult

INSERT = "INSERT INTO notes DOCUMENTS ({'_id': {'team': 'red', 'key': :title}, 'title': :title})"

shown: list[str] = []


def show(result: QueryResult) -> None:
    shown[:] = [row["title"] for row in result.rows]


server = DittoConfigConnect.server(os.environ["LIST_SERVER"], os.environ["LIST_CA"])
with Ditto.open(DittoConfig("notes", server)) as ditto:
    ditto.auth.expiration_handler = lambda ditto, _: ditto.auth.login(os.environ["LIST_TOKEN"], "staff")
    ditto.sync.register_subscription("SELECT * FROM notes")
    ditto.store.register_observer("SELECT title FROM notes", show)
    for line in sys.stdin:
        match line.split():
            case ["sync"]:
                ditto.sync.start()
            case ["list"]:
                print("shown", " ".join(shown), flush=True)
            case ["add", title]:
                ditto.store.execute_sync(INSERT, {"title": title})
                print(f"saved {title}", flush=True)
            case _:
                raise ValueError(line)
