"""The client of Vez, a message broker for multi-tenant workloads.

Start with :class:`Client`.
"""

from ._client import Client
from ._consumer import Consumer
from ._errors import VezError
from ._handler import Job
from ._message import Message, Published

__all__ = ["Client", "Consumer", "Job", "Message", "Published", "VezError"]
