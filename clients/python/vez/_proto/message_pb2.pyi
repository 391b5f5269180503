from google.protobuf import timestamp_pb2 as _timestamp_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class Message(_message.Message):
    __slots__ = ["headers", "id", "metadata", "payload", "tenant", "timestamps", "type"]
    class HeadersEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    HEADERS_FIELD_NUMBER: _ClassVar[int]
    ID_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    PAYLOAD_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMPS_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    headers: _containers.ScalarMap[str, str]
    id: str
    metadata: MessageMetadata
    payload: bytes
    tenant: str
    timestamps: MessageTimestamps
    type: str
    def __init__(self, id: _Optional[str] = ..., headers: _Optional[_Mapping[str, str]] = ..., payload: _Optional[bytes] = ..., metadata: _Optional[_Union[MessageMetadata, _Mapping]] = ..., timestamps: _Optional[_Union[MessageTimestamps, _Mapping]] = ..., tenant: _Optional[str] = ..., type: _Optional[str] = ...) -> None: ...

class MessageMetadata(_message.Message):
    __slots__ = ["attempts", "lane", "queue", "shared_limits", "tenant", "weight"]
    ATTEMPTS_FIELD_NUMBER: _ClassVar[int]
    LANE_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    SHARED_LIMITS_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    WEIGHT_FIELD_NUMBER: _ClassVar[int]
    attempts: int
    lane: str
    queue: str
    shared_limits: _containers.RepeatedScalarFieldContainer[str]
    tenant: str
    weight: int
    def __init__(self, tenant: _Optional[str] = ..., weight: _Optional[int] = ..., shared_limits: _Optional[_Iterable[str]] = ..., attempts: _Optional[int] = ..., queue: _Optional[str] = ..., lane: _Optional[str] = ...) -> None: ...

class MessageTimestamps(_message.Message):
    __slots__ = ["leased_at", "published_at"]
    LEASED_AT_FIELD_NUMBER: _ClassVar[int]
    PUBLISHED_AT_FIELD_NUMBER: _ClassVar[int]
    leased_at: _timestamp_pb2.Timestamp
    published_at: _timestamp_pb2.Timestamp
    def __init__(self, published_at: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ..., leased_at: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ...) -> None: ...
