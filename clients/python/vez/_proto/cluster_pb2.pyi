from google.protobuf.internal import containers as _containers
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class ClusterGroup(_message.Message):
    __slots__ = ["committed_index", "diverged_nodes", "leader_node_id", "learners", "replicas", "term", "voters", "wanted_voters"]
    COMMITTED_INDEX_FIELD_NUMBER: _ClassVar[int]
    DIVERGED_NODES_FIELD_NUMBER: _ClassVar[int]
    LEADER_NODE_ID_FIELD_NUMBER: _ClassVar[int]
    LEARNERS_FIELD_NUMBER: _ClassVar[int]
    REPLICAS_FIELD_NUMBER: _ClassVar[int]
    TERM_FIELD_NUMBER: _ClassVar[int]
    VOTERS_FIELD_NUMBER: _ClassVar[int]
    WANTED_VOTERS_FIELD_NUMBER: _ClassVar[int]
    committed_index: int
    diverged_nodes: _containers.RepeatedScalarFieldContainer[int]
    leader_node_id: int
    learners: _containers.RepeatedScalarFieldContainer[int]
    replicas: _containers.RepeatedCompositeFieldContainer[GroupReplica]
    term: int
    voters: _containers.RepeatedScalarFieldContainer[int]
    wanted_voters: int
    def __init__(self, leader_node_id: _Optional[int] = ..., term: _Optional[int] = ..., voters: _Optional[_Iterable[int]] = ..., learners: _Optional[_Iterable[int]] = ..., committed_index: _Optional[int] = ..., replicas: _Optional[_Iterable[_Union[GroupReplica, _Mapping]]] = ..., wanted_voters: _Optional[int] = ..., diverged_nodes: _Optional[_Iterable[int]] = ...) -> None: ...

class ClusterNode(_message.Message):
    __slots__ = ["address", "client_address", "joining", "newest_machine_version", "node_id", "reachable", "snapshot_copy", "voter"]
    ADDRESS_FIELD_NUMBER: _ClassVar[int]
    CLIENT_ADDRESS_FIELD_NUMBER: _ClassVar[int]
    JOINING_FIELD_NUMBER: _ClassVar[int]
    NEWEST_MACHINE_VERSION_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    REACHABLE_FIELD_NUMBER: _ClassVar[int]
    SNAPSHOT_COPY_FIELD_NUMBER: _ClassVar[int]
    VOTER_FIELD_NUMBER: _ClassVar[int]
    address: str
    client_address: str
    joining: bool
    newest_machine_version: int
    node_id: int
    reachable: bool
    snapshot_copy: SnapshotProgress
    voter: bool
    def __init__(self, node_id: _Optional[int] = ..., address: _Optional[str] = ..., client_address: _Optional[str] = ..., voter: bool = ..., reachable: bool = ..., newest_machine_version: _Optional[int] = ..., joining: bool = ..., snapshot_copy: _Optional[_Union[SnapshotProgress, _Mapping]] = ...) -> None: ...

class GetStatusRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class GetStatusResponse(_message.Message):
    __slots__ = ["cluster_id", "group", "nodes"]
    CLUSTER_ID_FIELD_NUMBER: _ClassVar[int]
    GROUP_FIELD_NUMBER: _ClassVar[int]
    NODES_FIELD_NUMBER: _ClassVar[int]
    cluster_id: str
    group: ClusterGroup
    nodes: _containers.RepeatedCompositeFieldContainer[ClusterNode]
    def __init__(self, cluster_id: _Optional[str] = ..., nodes: _Optional[_Iterable[_Union[ClusterNode, _Mapping]]] = ..., group: _Optional[_Union[ClusterGroup, _Mapping]] = ...) -> None: ...

class GroupReplica(_message.Message):
    __slots__ = ["applied_index", "digest", "machine_version", "node_id"]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    DIGEST_FIELD_NUMBER: _ClassVar[int]
    MACHINE_VERSION_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    applied_index: int
    digest: str
    machine_version: int
    node_id: int
    def __init__(self, node_id: _Optional[int] = ..., applied_index: _Optional[int] = ..., digest: _Optional[str] = ..., machine_version: _Optional[int] = ...) -> None: ...

class RemoveNodeRequest(_message.Message):
    __slots__ = ["node_id"]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    node_id: int
    def __init__(self, node_id: _Optional[int] = ...) -> None: ...

class RemoveNodeResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class SnapshotProgress(_message.Message):
    __slots__ = ["bytes_per_second", "copied_bytes", "remaining_seconds", "total_bytes"]
    BYTES_PER_SECOND_FIELD_NUMBER: _ClassVar[int]
    COPIED_BYTES_FIELD_NUMBER: _ClassVar[int]
    REMAINING_SECONDS_FIELD_NUMBER: _ClassVar[int]
    TOTAL_BYTES_FIELD_NUMBER: _ClassVar[int]
    bytes_per_second: int
    copied_bytes: int
    remaining_seconds: int
    total_bytes: int
    def __init__(self, copied_bytes: _Optional[int] = ..., total_bytes: _Optional[int] = ..., bytes_per_second: _Optional[int] = ..., remaining_seconds: _Optional[int] = ...) -> None: ...

class TransferLeadershipRequest(_message.Message):
    __slots__ = ["node_id"]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    node_id: int
    def __init__(self, node_id: _Optional[int] = ...) -> None: ...

class TransferLeadershipResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...
