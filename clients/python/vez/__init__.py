"""The Python client for Vez, a message broker for multi-tenant workloads.

Start with :class:`Client` or :class:`AsyncClient`. The module ``vez.testing`` has test helpers.
"""

from ._admin import Admin
from ._async_client import AsyncClient, AsyncConsumer
from ._attempt import StopReason
from ._batch import AsyncBatch, Batch
from ._client import Client
from ._consumer import Consumer
from ._errors import UniqueKeyConflict, VezError
from ._job import Decline, Job, JobBatch, Pause, Permanent, RetryAfter, Snooze, Stopped, Verdict
from ._job_router import route
from ._job_type import JobType
from ._message import Message, MessageOptions, Published
from ._middleware import AsyncMiddleware, Middleware
from ._outcomes import Outcome
from ._proto import admin_pb2
from ._settings import LaneLimits, Limits, LimitSettings, QueueSettings, TenantSettings
from ._status import Counts, Status

__all__ = [
    "Admin",
    "AsyncBatch",
    "AsyncClient",
    "AsyncConsumer",
    "AsyncMiddleware",
    "Batch",
    "Client",
    "Consumer",
    "Counts",
    "Decline",
    "Job",
    "JobBatch",
    "JobType",
    "LaneLimits",
    "LimitSettings",
    "Limits",
    "Message",
    "MessageOptions",
    "Middleware",
    "Outcome",
    "Pause",
    "Permanent",
    "Published",
    "QueueSettings",
    "RetryAfter",
    "Snooze",
    "Status",
    "StopReason",
    "Stopped",
    "TenantSettings",
    "UniqueKeyConflict",
    "Verdict",
    "VezError",
    "admin_pb2",
    "route",
]
