"""Exceptions. Invalid arguments raise ValueError instead."""

from .types import TxnFailure


class KonsulError(Exception):
    """Base class of this package's exceptions."""


class APIError(KonsulError):
    """The agent rejected the request."""

    def __init__(self, status: int, message: str, retry_after: float = 0) -> None:
        super().__init__(status, message)
        self.status = status
        """The HTTP status code."""
        self.message = message
        """The response body."""
        self.retry_after = retry_after
        """The `Retry-After` header, or 0."""

    def __str__(self) -> str:
        return f"HTTP {self.status}: {self.message}"


class PermissionDenied(APIError):
    """The token is unknown or lacks a permission."""


class Unavailable(KonsulError):
    """No agent served the request, and nothing was written. `__cause__` is the last failure."""


class OutcomeUnknown(KonsulError):
    """The write may have been applied, or may still be. Read before repeating it."""


class TxnError(KonsulError):
    """The transaction was rolled back."""

    def __init__(self, errors: list[TxnFailure]) -> None:
        super().__init__(errors)
        self.errors = errors
        """The failed operations."""

    def __str__(self) -> str:
        return "; ".join(f"operation {each['OpIndex']}: {each['What']}" for each in self.errors)


class LockLost(KonsulError):
    """The lock is no longer held."""


class Closed(KonsulError):
    """The client or the watch was closed."""


TRANSIENT = (Unavailable, OutcomeUnknown)
