"""The client of Vez, a message broker for multi-tenant workloads.

Start with :class:`Client` or :class:`AsyncClient`. The module ``vez.testing`` helps to test applications.
"""

from ._async import AsyncClient, AsyncConsumer
from ._client import Client
from ._consumer import Consumer
from ._errors import VezError
from ._job import Job, Pause, Permanent, RetryAfter, Snooze, Stopped, StopReason, Verdict
from ._message import Message, MessageOptions, Published
from ._settings import Limits, LimitSettings, QueueSettings, TenantSettings

__all__ = [
    "AsyncClient",
    "AsyncConsumer",
    "Client",
    "Consumer",
    "Job",
    "LimitSettings",
    "Limits",
    "Message",
    "MessageOptions",
    "Pause",
    "Permanent",
    "Published",
    "QueueSettings",
    "RetryAfter",
    "Snooze",
    "StopReason",
    "Stopped",
    "TenantSettings",
    "Verdict",
    "VezError",
]
