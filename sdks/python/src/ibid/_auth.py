"""Logins."""

import dataclasses
from collections.abc import Callable
from datetime import timedelta
from typing import Any, ClassVar

from ._errors import AuthenticationError
from ._observer import KEEP_MANY, Observer, Questions
from ._pending import Pending
from ._properties import SnakeCaseProperties
from ._queue import Queue, ignore
lazy from ._ditto import Ditto  # That module imports this one.

type ExpirationHandler = Callable[[Ditto, timedelta], object]


class AuthenticationProvider(str):
    """The name of the provider at the server that checks a token. A plain string works too."""

    DEVELOPMENT: ClassVar[str] = "__playgroundProvider"
    """The provider of `ibid serve --dev-token`."""


@dataclasses.dataclass(frozen=True)
class AuthenticationStatus:
    """Who is logged in."""

    is_authenticated: bool
    user_id: str | None


class Authenticator(SnakeCaseProperties):
    """Logs in at the database's server. Without a server its calls fail with `sdk/unsupported`."""

    def __init__(self, queue: Queue, ditto: Ditto) -> None:
        self._queue = queue
        self._ditto = ditto
        self._handler: ExpirationHandler | None = None
        self._questions: Questions | None = None

    @property
    def expiration_handler(self) -> ExpirationHandler | None:
        """The function that calls `login` whenever a login is due. It gets the database and the remaining time.

        An async function runs on the event loop that has set it. A plain function gets a thread, and may block.
        """
        return self._handler

    @expiration_handler.setter
    def expiration_handler(self, handler: ExpirationHandler | None) -> None:
        former = self._questions
        self._questions = None if handler is None else self._ask(handler)
        self._handler = handler
        if former is not None:
            former.cancel()

    def _ask(self, handler: ExpirationHandler) -> Questions:
        return Questions(
            self._queue,
            "auth.handler",
            handler,
            lambda event: handler(self._ditto, timedelta(milliseconds=event["leftMs"])),
            lambda event, _: self._queue.post("auth.handled", question=event["question"]),
        )

    @property
    def status(self) -> AuthenticationStatus:
        """Who is logged in. A login outlasts a restart of the app."""
        return _status_of(self._queue.call("auth.status"))

    def observe_status(
        self, callback: Callable[[AuthenticationStatus], object] | None = None
    ) -> Observer[AuthenticationStatus]:
        """Reports the status, and then each change."""
        return Observer(self._queue, "auth.observe", {}, _status_of, callback, KEEP_MANY)

    def login(self, token: str, provider: str) -> Pending[str | None]:
        """Logs in, and returns the provider's JSON for the app, if any. A failure is an `AuthenticationError`."""
        return self._queue.send("auth.login", _client_info_of, token=token, provider=provider)

    def logout(self) -> Pending[None]:
        """Stops sync, and discards the login. The documents stay, and so does undelivered work."""
        return self._queue.send("auth.logout", ignore)

    def remember(self, secret: str) -> Pending[None]:
        """Remembers the present login and its renewals under a PIN or key, so that `switch_to` can return to it."""
        return self._queue.send("auth.remember", ignore, secret=secret)

    def lock(self) -> Pending[None]:
        """Works like `logout`, but keeps the user's remembered login."""
        return self._queue.send("auth.lock", ignore)

    def switch_to(self, user_id: str, secret: str) -> Pending[None]:
        """Changes to a remembered user, without the server. Start sync again if a lock has stopped it.

        A failure is an `AuthenticationError`. The tenth wrong secret in a row erases the login.
        """
        return self._queue.send("auth.switchTo", ignore, userID=user_id, secret=secret)

    @property
    def remembered_users(self) -> list[str]:
        """The users to whom `switch_to` can change, in ascending order."""
        return list(self._queue.call("auth.rememberedUsers"))


def _status_of(fields: dict[str, Any]) -> AuthenticationStatus:
    return AuthenticationStatus(fields["isAuthenticated"], fields.get("userID"))


def _client_info_of(reply: dict[str, Any]) -> str | None:
    if failure := reply.get("error"):
        error = AuthenticationError(failure["code"], failure["message"])
        error.is_rejected = bool(reply.get("isRejected"))
        error.client_info = reply.get("clientInfo")
        raise error
    return reply.get("clientInfo")
