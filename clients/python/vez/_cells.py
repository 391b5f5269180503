"""Cells: independent brokers or clusters, each with every queue and a subset of the tenants."""

from __future__ import annotations

import hashlib
import os
import random
import re
import threading
from contextlib import suppress
from dataclasses import dataclass
from urllib.parse import unquote

from . import _arguments
from ._connection import Nodes
from ._endpoints import Endpoints, File
from ._proto import service_pb2
from ._publisher import Outcome, Publisher

# The cells of this many keys are remembered.
_CACHED_MAX = 10_000

_CELL = re.compile(r"(?!(?:pin|consume)\s*=)([A-Za-z0-9._-]{1,64})\s*=\s*([^=]+)")
_PIN = re.compile(r"pin:\s*(.*?)\s*=\s*([^=]*)", re.DOTALL)


@dataclass(frozen=True, eq=False)
class Cell:
    name: str  # Empty for an address without names.
    nodes: Nodes
    publisher: Publisher
    cells: Cells

    def check_stays(self, queue: str) -> None:
        """Checks a message with a unique key but no tenant, which must stay in this cell with its job or batch."""
        if (home := self.cells.of(queue, "")) is not self:
            raise ValueError(
                f"queue {queue} belongs to cell {home.name}, but this message stays in cell {self.name} with its job "
                "or batch, where its unique key would not be found. Pin both queues to one cell, or use a tenant"
            )


class Cells:
    """The cells of a client. An address without names is a single cell."""

    def __init__(
        self,
        address: str | None,
        api_key: str | None,
        tls: tuple[File | None, File | None, File | None],
        timeout: float,
        is_idempotent: bool,
    ) -> None:
        field = "VEZ_ADDR" if address is None else "address"
        text = os.environ.get(field, "") if address is None else _arguments.text(field, address)
        if "=" in text or ";" in text:
            addresses, pins, consumed = _parse(field, text)
            keys = _api_keys(api_key, list(addresses))
            found = {}
            for name, nodes_text in addresses.items():
                is_plain = nodes_text.startswith("http://") and "https://" in text  # The files are for the other cells.
                found[name] = Endpoints(nodes_text, keys[name], *((None, None, None) if is_plain else tls))
        else:
            found, pins, consumed = {"": Endpoints(address, api_key, *tls)}, {}, []
        self._configuration = found, pins, consumed, timeout, is_idempotent
        self.renew()

    def renew(self) -> None:
        """Creates the cells. Repeat it after gevent has patched the process, because locks must know greenlets."""
        found, pins, consumed, timeout, is_idempotent = self._configuration
        threads = threading.local()
        by_name = {}
        for name, each in found.items():
            nodes = Nodes(each)
            publisher = Publisher(nodes, timeout, is_idempotent, threads, cell=name if len(found) > 1 else "")
            by_name[name] = Cell(name, nodes, publisher, self)
        self.all = list(by_name.values())
        self._consumed = [each for each in self.all if each.name in consumed] or self.all
        self._pins = {key: by_name[name] for key, name in pins.items()}
        self._cached: dict[str, Cell] = {}

    @property
    def is_in_callback(self) -> bool:
        return self.all[0].publisher.is_in_callback  # The same for all cells.

    def of(self, queue: str, tenant: str) -> Cell:
        """Returns the cell of a tenant, or of the queue if the tenant is empty."""
        if len(self.all) == 1:
            return self.all[0]
        key = tenant or _arguments.queue_name(queue)
        cell = self._pins.get(key) or self._cached.get(key)
        if cell is None:
            if len(self._cached) >= _CACHED_MAX:
                self._cached.clear()
            cell = max(self.all, key=lambda each: hashlib.sha256(f"{each.name}\0{key}".encode()).digest())
            self._cached[key] = cell
        return cell

    def send(self, messages: list[tuple[str, service_pb2.NewMessage]], *, may_block: bool = True) -> list[Outcome]:
        """Hands each message to the publisher of its cell. Returns the outcomes in the order of the messages."""
        homes = [(self.of(queue, each.tenant), queue) for queue, each in messages]
        parts: dict[tuple[Cell, str], list[service_pb2.NewMessage]] = {}
        for home, (_, message) in zip(homes, messages):
            parts.setdefault(home, []).append(message)
        outcomes = {
            (cell, queue): iter(cell.publisher.send(queue, part, may_block=may_block))
            for (cell, queue), part in parts.items()
        }
        return [next(outcomes[home]) for home in homes]

    def divide(self, concurrency: int | None) -> list[tuple[Cell, int]]:
        """Returns each cell for workers with its part of a concurrency, by default 1."""
        count = len(self._consumed)
        total = concurrency or count
        if total < count:
            raise ValueError(
                f"concurrency must be at least {count}, one per cell, but is {total}. Raise it, or choose "
                "cells with consume:NAME in the address"
            )
        offset = random.randrange(count)  # So that many workers spread their remainders evenly.
        return [(cell, (total + (index + offset) % count) // count) for index, cell in enumerate(self._consumed)]


def _parse(field: str, text: str) -> tuple[dict[str, str], dict[str, str], list[str]]:
    """Returns the address of each cell, the cell of each pinned key, and the cells that ``consume:`` names."""
    addresses: dict[str, str] = {}
    pins: dict[str, str] = {}
    consumed: list[str] = []
    references = []  # Entries, each with the name of a cell that must exist.

    def invalid(expected: str, entry: str) -> ValueError:
        without_password = re.sub(r"[^/]*:[^/]*@", "...@", entry) if not entry.startswith("pin:") else entry
        return ValueError(f"{field}: expected {expected}, but got {without_password!r}")

    for entry in filter(None, map(str.strip, text.split(";"))):
        if pin := _PIN.fullmatch(entry):
            if not (key := _decode(pin[1])) or "," in pin[1] or key in pins:
                raise invalid("a pin with a single, unique, percent-encoded key", entry)
            pins[key] = pin[2]
            references.append((entry, pin[2]))
        elif entry.startswith("consume:") and not consumed:
            consumed = [each.strip() for each in entry.removeprefix("consume:").split(",")]
            references += [(entry, each) for each in consumed]
        elif (cell := _CELL.fullmatch(entry)) and cell[1] not in addresses:
            addresses[cell[1]] = cell[2]
        else:
            forms = "NAME=ADDRESSES with a unique name, pin:KEY=NAME, or a single consume:NAME,NAME"
            raise invalid(f"{forms}, separated by semicolons", entry)
    if not addresses:
        raise invalid("at least one cell, such as a=https://node1;b=https://node2", text)
    for entry, name in references:
        if name not in addresses:
            raise invalid(f"one of the cells {', '.join(addresses)}", entry)
    return addresses, pins, consumed


def _decode(key: str) -> str:
    """Returns an empty string for an invalid encoding."""
    with suppress(UnicodeDecodeError):
        if not re.search("%(?![0-9A-Fa-f]{2})", key):
            return unquote(key, errors="strict")
    return ""


def _api_keys(api_key: str | None, names: list[str]) -> dict[str, str | None]:
    """Returns the API key of each cell, from one key or from a list ``a=KEY;b=KEY``. Errors never contain a key."""
    field = "VEZ_API_KEY" if api_key is None else "api_key"
    text = os.environ.get(field, "") if api_key is None else _arguments.text(field, api_key)
    if ";" not in text and not text.startswith(tuple(f"{name}=" for name in names)):
        return dict.fromkeys(names, api_key)
    entries = [each.partition("=") for each in text.split(";")]
    keys: dict[str, str | None] = {}
    for name in names:
        own = [key.strip() for cell, separator, key in entries if separator and cell.strip() == name]
        if len(own) != 1:
            raise ValueError(
                f"{field} must have exactly one {name}=KEY entry (separated by semicolons), but has {len(own)}"
            )
        keys[name] = own[0]
    return keys
