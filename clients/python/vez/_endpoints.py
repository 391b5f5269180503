"""The client's addresses and credentials, from its arguments and the environment."""

from __future__ import annotations

import ipaddress
import logging
import os
import re
from pathlib import Path
from typing import NamedTuple, Union

from . import _arguments

File = Union[str, "os.PathLike[str]"]

_LOG = logging.getLogger("vez")

_DEFAULT_PORT = 5555

_ADDRESS = re.compile(r"(?:(https?)://)?(?:\[([0-9a-f:.]+)\]|([a-z0-9_.-]+))(?::([0-9]{1,5}))?/?")


class Tls(NamedTuple):
    """The contents of PEM files."""

    ca: bytes | None
    cert: bytes | None
    key: bytes | None


class Endpoints:
    """The validated connection arguments of :class:`vez.Client`."""

    def __init__(
        self, address: str | None, api_key: str | None, tls_ca: File | None, tls_cert: File | None, tls_key: File | None
    ) -> None:
        if address is None:
            self.nodes, scheme = _parse("VEZ_ADDR", os.environ.get("VEZ_ADDR") or "http://localhost:5555")
        else:
            self.nodes, scheme = _parse("address", _arguments.text("address", address))

        self.api_key = os.environ.get("VEZ_API_KEY", "") if api_key is None else _arguments.text("api_key", api_key)
        if not re.fullmatch("[!-~]*", self.api_key):
            field = "VEZ_API_KEY" if api_key is None else "api_key"
            raise ValueError(f"{field} must contain only printable ASCII characters, without spaces or line breaks")

        tls = Tls(_read("tls_ca", tls_ca), _read("tls_cert", tls_cert), _read("tls_key", tls_key))
        if (tls.cert is None) != (tls.key is None):
            raise ValueError("tls_cert and tls_key must be set together")
        if scheme == "http" and any(tls):
            raise ValueError("tls_ca, tls_cert and tls_key require an address that begins with https://")
        if scheme != "http" and tls.ca is None:
            tls = tls._replace(ca=_read("VEZ_TLS_CA_CERT", os.environ.get("VEZ_TLS_CA_CERT") or None))
        if tls.ca is None and (scheme == "https" or any(tls)) and "GRPC_DEFAULT_SSL_ROOTS_FILE_PATH" not in os.environ:
            # Python's ssl module reads this variable, but gRPC does not. Like that module, tolerate a missing file.
            file = os.environ.get("SSL_CERT_FILE", "")
            if os.path.isfile(file):
                tls = tls._replace(ca=_read("SSL_CERT_FILE", file))
            elif file:
                _LOG.warning("Ignoring SSL_CERT_FILE because %s does not exist", file)
        self.tls = tls if scheme == "https" or any(tls) else None

        remote = [host for host, _ in self.nodes if not is_loopback(host)]
        if self.api_key and not self.tls and remote:
            _LOG.warning(
                "The API key is sent in clear text to %s. Use https:// to protect it.",
                ", ".join(remote),
            )


def is_loopback(host: str) -> bool:
    try:
        address = ipaddress.ip_address(host)
    except ValueError:
        return f".{host}".rstrip(".").endswith(".localhost")
    return (getattr(address, "ipv4_mapped", None) or address).is_loopback


def _parse(field: str, addresses: str) -> tuple[list[tuple[str, int]], str | None]:
    """Returns the host and port of each node, and their scheme if an address has one."""
    if "=" in addresses or ";" in addresses:
        raise ValueError(
            f"{field}: cells are no longer supported: list the nodes of one cluster, separated by commas, "
            "and scale out with Raft groups"
        )
    nodes = []
    schemes = set()
    for part in addresses.split(","):
        if "@" in part:  # The error must not repeat a password.
            raise ValueError(f"{field} must not contain a user name or password. Use api_key.")
        match = _ADDRESS.fullmatch(part.strip().lower())
        if not match or not 0 < (port := int(match[4] or _DEFAULT_PORT)) < 65536:
            raise ValueError(f"{field}: expected http://HOST:PORT or https://HOST:PORT, but got {part!r}")
        nodes.append((match[2] or match[3], port))
        if match[1]:
            schemes.add(match[1])
    if len(schemes) > 1:
        raise ValueError(f"{field}: cannot mix http:// and https:// addresses: {addresses!r}")
    return nodes, next(iter(schemes), None)


def _read(field: str, file: File | None) -> bytes | None:
    if file is None:
        return None
    if not isinstance(file, (str, os.PathLike)):
        raise _arguments.wrong_type(field, "the path of a PEM file", file)
    if "-----BEGIN" in str(file):  # The error must not repeat a private key.
        raise ValueError(f"{field} must be the path of a PEM file, not its contents")
    try:
        content = Path(file).read_bytes()
    except OSError as error:
        raise ValueError(f"{field}: cannot read {file}: {error.strerror}") from error
    if b"-----BEGIN" not in content:
        raise ValueError(f"{field}: {file} is not a PEM file")
    return content
