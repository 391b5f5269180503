from . import cluster_pb2 as _cluster_pb2
from . import message_pb2 as _message_pb2
from . import service_pb2 as _service_pb2
from . import settings_pb2 as _settings_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

BATCH_ACTION_CANCEL: BatchAction
BATCH_ACTION_CLOSE: BatchAction
BATCH_ACTION_RELEASE: BatchAction
BATCH_ACTION_UNSPECIFIED: BatchAction
DESCRIPTOR: _descriptor.FileDescriptor
MESSAGE_STATE_PENDING: MessageState
MESSAGE_STATE_RECURRING: MessageState
MESSAGE_STATE_RETRYING: MessageState
MESSAGE_STATE_RUNNING: MessageState
MESSAGE_STATE_SCHEDULED: MessageState
MESSAGE_STATE_UNSPECIFIED: MessageState
MESSAGE_STATE_WAITING_FOR_BATCH: MessageState
PROBLEM_KIND_BACKLOG: ProblemKind
PROBLEM_KIND_BACKUP_OLD: ProblemKind
PROBLEM_KIND_BATCH_STALLED: ProblemKind
PROBLEM_KIND_BLOCKED: ProblemKind
PROBLEM_KIND_DEAD_LETTERS: ProblemKind
PROBLEM_KIND_DECLINED: ProblemKind
PROBLEM_KIND_DISK_NEARLY_FULL: ProblemKind
PROBLEM_KIND_EXPIRING: ProblemKind
PROBLEM_KIND_FAILING: ProblemKind
PROBLEM_KIND_GROUP_UNAVAILABLE: ProblemKind
PROBLEM_KIND_HANDLERS_HANG: ProblemKind
PROBLEM_KIND_LONG_RUNNING: ProblemKind
PROBLEM_KIND_NODE_DOWN: ProblemKind
PROBLEM_KIND_NO_DEAD_LETTER_QUEUE: ProblemKind
PROBLEM_KIND_NO_LEADER: ProblemKind
PROBLEM_KIND_NO_WORKER: ProblemKind
PROBLEM_KIND_PAUSED: ProblemKind
PROBLEM_KIND_REPLICAS_DIVERGED: ProblemKind
PROBLEM_KIND_RETRYING: ProblemKind
PROBLEM_KIND_SCHEDULE_OVERDUE: ProblemKind
PROBLEM_KIND_SCHEDULE_SKIPPING: ProblemKind
PROBLEM_KIND_SHARED_LIMIT: ProblemKind
PROBLEM_KIND_SLOTS_HELD: ProblemKind
PROBLEM_KIND_TENANT_LIMIT: ProblemKind
PROBLEM_KIND_UNSPECIFIED: ProblemKind
PROBLEM_KIND_WORKERS_LOST: ProblemKind
QUEUE_STATE_DELIVERING: QueueState
QUEUE_STATE_NO_WORKER: QueueState
QUEUE_STATE_PAUSED: QueueState
QUEUE_STATE_RUNNING_LIMIT: QueueState
QUEUE_STATE_UNSPECIFIED: QueueState
QUEUE_STATE_WORKERS_BUSY: QueueState
SCHEDULE_ACTION_PAUSE: ScheduleAction
SCHEDULE_ACTION_RESUME: ScheduleAction
SCHEDULE_ACTION_RUN_NOW: ScheduleAction
SCHEDULE_ACTION_UNSPECIFIED: ScheduleAction
WAIT_REASON_LANES: WaitReason
WAIT_REASON_LANE_CONCURRENCY: WaitReason
WAIT_REASON_LANE_PAUSED: WaitReason
WAIT_REASON_LANE_RATE: WaitReason
WAIT_REASON_NO_MESSAGES: WaitReason
WAIT_REASON_SCHEDULED: WaitReason
WAIT_REASON_SHARED_LIMIT_CONCURRENCY: WaitReason
WAIT_REASON_SHARED_LIMIT_PAUSED: WaitReason
WAIT_REASON_SHARED_LIMIT_RATE: WaitReason
WAIT_REASON_TENANT_CONCURRENCY: WaitReason
WAIT_REASON_TENANT_PAUSED: WaitReason
WAIT_REASON_TENANT_RATE: WaitReason
WAIT_REASON_TURN: WaitReason
WAIT_REASON_UNSPECIFIED: WaitReason
WAIT_REASON_WORKER_TIME: WaitReason

class AddGroupPatternsRequest(_message.Message):
    __slots__ = ["limits", "name", "queues"]
    LIMITS_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    QUEUES_FIELD_NUMBER: _ClassVar[int]
    limits: _containers.RepeatedScalarFieldContainer[str]
    name: str
    queues: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, name: _Optional[str] = ..., queues: _Optional[_Iterable[str]] = ..., limits: _Optional[_Iterable[str]] = ...) -> None: ...

class AddGroupPatternsResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class ApiKey(_message.Message):
    __slots__ = ["created_at_ms", "expires_at_ms", "key_id", "name", "permissions", "superadmin", "tenant"]
    CREATED_AT_MS_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_MS_FIELD_NUMBER: _ClassVar[int]
    KEY_ID_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    PERMISSIONS_FIELD_NUMBER: _ClassVar[int]
    SUPERADMIN_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    created_at_ms: int
    expires_at_ms: int
    key_id: str
    name: str
    permissions: _containers.RepeatedCompositeFieldContainer[Permission]
    superadmin: bool
    tenant: str
    def __init__(self, key_id: _Optional[str] = ..., name: _Optional[str] = ..., created_at_ms: _Optional[int] = ..., expires_at_ms: _Optional[int] = ..., superadmin: bool = ..., tenant: _Optional[str] = ..., permissions: _Optional[_Iterable[_Union[Permission, _Mapping]]] = ...) -> None: ...

class BatchMember(_message.Message):
    __slots__ = ["attempts", "message_id", "place", "queue", "state", "tenant"]
    ATTEMPTS_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    PLACE_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    attempts: int
    message_id: str
    place: str
    queue: str
    state: MessageState
    tenant: str
    def __init__(self, queue: _Optional[str] = ..., message_id: _Optional[str] = ..., state: _Optional[_Union[MessageState, str]] = ..., tenant: _Optional[str] = ..., attempts: _Optional[int] = ..., place: _Optional[str] = ...) -> None: ...

class ChangeBatchRequest(_message.Message):
    __slots__ = ["action", "message_id", "queue", "tenant", "unique_key"]
    ACTION_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    UNIQUE_KEY_FIELD_NUMBER: _ClassVar[int]
    action: BatchAction
    message_id: str
    queue: str
    tenant: str
    unique_key: str
    def __init__(self, queue: _Optional[str] = ..., tenant: _Optional[str] = ..., unique_key: _Optional[str] = ..., action: _Optional[_Union[BatchAction, str]] = ..., message_id: _Optional[str] = ...) -> None: ...

class ChangeBatchResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class ChangeScheduleRequest(_message.Message):
    __slots__ = ["action", "queue", "tenant", "unique_key"]
    ACTION_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    UNIQUE_KEY_FIELD_NUMBER: _ClassVar[int]
    action: ScheduleAction
    queue: str
    tenant: str
    unique_key: str
    def __init__(self, queue: _Optional[str] = ..., tenant: _Optional[str] = ..., unique_key: _Optional[str] = ..., action: _Optional[_Union[ScheduleAction, str]] = ...) -> None: ...

class ChangeScheduleResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class Checkpoint(_message.Message):
    __slots__ = ["created_at_ms", "digest", "files", "id", "log_index", "machine_version", "version"]
    CREATED_AT_MS_FIELD_NUMBER: _ClassVar[int]
    DIGEST_FIELD_NUMBER: _ClassVar[int]
    FILES_FIELD_NUMBER: _ClassVar[int]
    ID_FIELD_NUMBER: _ClassVar[int]
    LOG_INDEX_FIELD_NUMBER: _ClassVar[int]
    MACHINE_VERSION_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    created_at_ms: int
    digest: str
    files: _containers.RepeatedCompositeFieldContainer[CheckpointFile]
    id: str
    log_index: int
    machine_version: int
    version: Version
    def __init__(self, id: _Optional[str] = ..., log_index: _Optional[int] = ..., created_at_ms: _Optional[int] = ..., digest: _Optional[str] = ..., files: _Optional[_Iterable[_Union[CheckpointFile, _Mapping]]] = ..., version: _Optional[_Union[Version, _Mapping]] = ..., machine_version: _Optional[int] = ...) -> None: ...

class CheckpointFile(_message.Message):
    __slots__ = ["bytes", "name", "revision"]
    BYTES_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    bytes: int
    name: str
    revision: str
    def __init__(self, name: _Optional[str] = ..., bytes: _Optional[int] = ..., revision: _Optional[str] = ...) -> None: ...

class ConfigEntry(_message.Message):
    __slots__ = ["key", "value"]
    KEY_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    key: str
    value: str
    def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...

class CreateApiKeyRequest(_message.Message):
    __slots__ = ["expires_at_ms", "name", "superadmin", "tenant"]
    EXPIRES_AT_MS_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    SUPERADMIN_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    expires_at_ms: int
    name: str
    superadmin: bool
    tenant: str
    def __init__(self, name: _Optional[str] = ..., expires_at_ms: _Optional[int] = ..., superadmin: bool = ..., tenant: _Optional[str] = ...) -> None: ...

class CreateApiKeyResponse(_message.Message):
    __slots__ = ["key", "key_id"]
    KEY_FIELD_NUMBER: _ClassVar[int]
    KEY_ID_FIELD_NUMBER: _ClassVar[int]
    key: str
    key_id: str
    def __init__(self, key_id: _Optional[str] = ..., key: _Optional[str] = ...) -> None: ...

class CreateCheckpointRequest(_message.Message):
    __slots__ = ["group"]
    GROUP_FIELD_NUMBER: _ClassVar[int]
    group: str
    def __init__(self, group: _Optional[str] = ...) -> None: ...

class CreateGroupRequest(_message.Message):
    __slots__ = ["limits", "name", "nodes", "queues"]
    LIMITS_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    NODES_FIELD_NUMBER: _ClassVar[int]
    QUEUES_FIELD_NUMBER: _ClassVar[int]
    limits: _containers.RepeatedScalarFieldContainer[str]
    name: str
    nodes: _containers.RepeatedScalarFieldContainer[int]
    queues: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, name: _Optional[str] = ..., queues: _Optional[_Iterable[str]] = ..., limits: _Optional[_Iterable[str]] = ..., nodes: _Optional[_Iterable[int]] = ...) -> None: ...

class CreateGroupResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class DeclareSchedulesRequest(_message.Message):
    __slots__ = ["force", "queue", "schedules"]
    FORCE_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    SCHEDULES_FIELD_NUMBER: _ClassVar[int]
    force: bool
    queue: str
    schedules: _containers.RepeatedCompositeFieldContainer[_service_pb2.NewMessage]
    def __init__(self, queue: _Optional[str] = ..., schedules: _Optional[_Iterable[_Union[_service_pb2.NewMessage, _Mapping]]] = ..., force: bool = ...) -> None: ...

class DeclareSchedulesResponse(_message.Message):
    __slots__ = ["changed", "removed", "superseded"]
    CHANGED_FIELD_NUMBER: _ClassVar[int]
    REMOVED_FIELD_NUMBER: _ClassVar[int]
    SUPERSEDED_FIELD_NUMBER: _ClassVar[int]
    changed: int
    removed: int
    superseded: bool
    def __init__(self, changed: _Optional[int] = ..., removed: _Optional[int] = ..., superseded: bool = ...) -> None: ...

class DeleteGroupRequest(_message.Message):
    __slots__ = ["force", "name"]
    FORCE_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    force: bool
    name: str
    def __init__(self, name: _Optional[str] = ..., force: bool = ...) -> None: ...

class DeleteGroupResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class DeleteQueueRequest(_message.Message):
    __slots__ = ["queue"]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    queue: str
    def __init__(self, queue: _Optional[str] = ...) -> None: ...

class DeleteQueueResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class DescribeQueuesRequest(_message.Message):
    __slots__ = ["counts", "queue"]
    COUNTS_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    counts: bool
    queue: str
    def __init__(self, queue: _Optional[str] = ..., counts: bool = ...) -> None: ...

class DescribeQueuesResponse(_message.Message):
    __slots__ = ["queues"]
    QUEUES_FIELD_NUMBER: _ClassVar[int]
    queues: _containers.RepeatedCompositeFieldContainer[QueueDescription]
    def __init__(self, queues: _Optional[_Iterable[_Union[QueueDescription, _Mapping]]] = ...) -> None: ...

class DisableAuthenticationRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class DisableAuthenticationResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class EraseTenantRequest(_message.Message):
    __slots__ = ["confirm", "tenant"]
    CONFIRM_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    confirm: str
    tenant: str
    def __init__(self, tenant: _Optional[str] = ..., confirm: _Optional[str] = ...) -> None: ...

class EraseTenantResponse(_message.Message):
    __slots__ = ["api_keys", "messages", "still_active"]
    API_KEYS_FIELD_NUMBER: _ClassVar[int]
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    STILL_ACTIVE_FIELD_NUMBER: _ClassVar[int]
    api_keys: int
    messages: int
    still_active: bool
    def __init__(self, messages: _Optional[int] = ..., api_keys: _Optional[int] = ..., still_active: bool = ...) -> None: ...

class ErrorGroup(_message.Message):
    __slots__ = ["count", "example", "first_ago_ms", "last_ago_ms", "pattern", "tenants"]
    COUNT_FIELD_NUMBER: _ClassVar[int]
    EXAMPLE_FIELD_NUMBER: _ClassVar[int]
    FIRST_AGO_MS_FIELD_NUMBER: _ClassVar[int]
    LAST_AGO_MS_FIELD_NUMBER: _ClassVar[int]
    PATTERN_FIELD_NUMBER: _ClassVar[int]
    TENANTS_FIELD_NUMBER: _ClassVar[int]
    count: int
    example: str
    first_ago_ms: int
    last_ago_ms: int
    pattern: str
    tenants: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, pattern: _Optional[str] = ..., example: _Optional[str] = ..., count: _Optional[int] = ..., first_ago_ms: _Optional[int] = ..., last_ago_ms: _Optional[int] = ..., tenants: _Optional[_Iterable[str]] = ...) -> None: ...

class Estimate(_message.Message):
    __slots__ = ["earliest_ms", "latest_ms"]
    EARLIEST_MS_FIELD_NUMBER: _ClassVar[int]
    LATEST_MS_FIELD_NUMBER: _ClassVar[int]
    earliest_ms: int
    latest_ms: int
    def __init__(self, earliest_ms: _Optional[int] = ..., latest_ms: _Optional[int] = ...) -> None: ...

class ExplainRequest(_message.Message):
    __slots__ = ["longest_wait_first", "queue", "tenant"]
    LONGEST_WAIT_FIRST_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    longest_wait_first: bool
    queue: str
    tenant: str
    def __init__(self, queue: _Optional[str] = ..., tenant: _Optional[str] = ..., longest_wait_first: bool = ...) -> None: ...

class ExplainResponse(_message.Message):
    __slots__ = ["batches", "causes", "connected_workers", "dead_letters", "errors", "last_deliveries", "longest_wait_ms", "oldest_running_ms", "pending", "problems", "rates", "retrying", "running", "scheduled", "schedules", "state", "tenants", "waiting", "worker_use", "workers", "workers_wanted"]
    BATCHES_FIELD_NUMBER: _ClassVar[int]
    CAUSES_FIELD_NUMBER: _ClassVar[int]
    CONNECTED_WORKERS_FIELD_NUMBER: _ClassVar[int]
    DEAD_LETTERS_FIELD_NUMBER: _ClassVar[int]
    ERRORS_FIELD_NUMBER: _ClassVar[int]
    LAST_DELIVERIES_FIELD_NUMBER: _ClassVar[int]
    LONGEST_WAIT_MS_FIELD_NUMBER: _ClassVar[int]
    OLDEST_RUNNING_MS_FIELD_NUMBER: _ClassVar[int]
    PENDING_FIELD_NUMBER: _ClassVar[int]
    PROBLEMS_FIELD_NUMBER: _ClassVar[int]
    RATES_FIELD_NUMBER: _ClassVar[int]
    RETRYING_FIELD_NUMBER: _ClassVar[int]
    RUNNING_FIELD_NUMBER: _ClassVar[int]
    SCHEDULED_FIELD_NUMBER: _ClassVar[int]
    SCHEDULES_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    TENANTS_FIELD_NUMBER: _ClassVar[int]
    WAITING_FIELD_NUMBER: _ClassVar[int]
    WORKERS_FIELD_NUMBER: _ClassVar[int]
    WORKERS_WANTED_FIELD_NUMBER: _ClassVar[int]
    WORKER_USE_FIELD_NUMBER: _ClassVar[int]
    batches: int
    causes: _containers.RepeatedCompositeFieldContainer[ProblemCause]
    connected_workers: _containers.RepeatedCompositeFieldContainer[Worker]
    dead_letters: int
    errors: _containers.RepeatedCompositeFieldContainer[ErrorGroup]
    last_deliveries: _containers.RepeatedScalarFieldContainer[str]
    longest_wait_ms: int
    oldest_running_ms: int
    pending: int
    problems: _containers.RepeatedCompositeFieldContainer[Problem]
    rates: Rates
    retrying: int
    running: int
    scheduled: int
    schedules: int
    state: QueueState
    tenants: _containers.RepeatedCompositeFieldContainer[TenantStatus]
    waiting: _containers.RepeatedCompositeFieldContainer[WaitingTenants]
    worker_use: _containers.RepeatedCompositeFieldContainer[WorkerUse]
    workers: int
    workers_wanted: int
    def __init__(self, state: _Optional[_Union[QueueState, str]] = ..., workers: _Optional[int] = ..., waiting: _Optional[_Iterable[_Union[WaitingTenants, _Mapping]]] = ..., tenants: _Optional[_Iterable[_Union[TenantStatus, _Mapping]]] = ..., pending: _Optional[int] = ..., running: _Optional[int] = ..., longest_wait_ms: _Optional[int] = ..., dead_letters: _Optional[int] = ..., worker_use: _Optional[_Iterable[_Union[WorkerUse, _Mapping]]] = ..., last_deliveries: _Optional[_Iterable[str]] = ..., workers_wanted: _Optional[int] = ..., oldest_running_ms: _Optional[int] = ..., scheduled: _Optional[int] = ..., retrying: _Optional[int] = ..., problems: _Optional[_Iterable[_Union[Problem, _Mapping]]] = ..., rates: _Optional[_Union[Rates, _Mapping]] = ..., errors: _Optional[_Iterable[_Union[ErrorGroup, _Mapping]]] = ..., connected_workers: _Optional[_Iterable[_Union[Worker, _Mapping]]] = ..., causes: _Optional[_Iterable[_Union[ProblemCause, _Mapping]]] = ..., batches: _Optional[int] = ..., schedules: _Optional[int] = ...) -> None: ...

class GetConfigRequest(_message.Message):
    __slots__ = ["key"]
    KEY_FIELD_NUMBER: _ClassVar[int]
    key: str
    def __init__(self, key: _Optional[str] = ...) -> None: ...

class GetConfigResponse(_message.Message):
    __slots__ = ["value"]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    value: str
    def __init__(self, value: _Optional[str] = ...) -> None: ...

class GetHealthRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class GetHealthResponse(_message.Message):
    __slots__ = ["clustered", "problems"]
    CLUSTERED_FIELD_NUMBER: _ClassVar[int]
    PROBLEMS_FIELD_NUMBER: _ClassVar[int]
    clustered: bool
    problems: _containers.RepeatedCompositeFieldContainer[Problem]
    def __init__(self, problems: _Optional[_Iterable[_Union[Problem, _Mapping]]] = ..., clustered: bool = ...) -> None: ...

class GetOverviewRequest(_message.Message):
    __slots__ = ["limit", "name_contains", "offset"]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    NAME_CONTAINS_FIELD_NUMBER: _ClassVar[int]
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    limit: int
    name_contains: str
    offset: int
    def __init__(self, name_contains: _Optional[str] = ..., offset: _Optional[int] = ..., limit: _Optional[int] = ...) -> None: ...

class GetOverviewResponse(_message.Message):
    __slots__ = ["problems", "queues", "queues_with_problems", "total_queues"]
    PROBLEMS_FIELD_NUMBER: _ClassVar[int]
    QUEUES_FIELD_NUMBER: _ClassVar[int]
    QUEUES_WITH_PROBLEMS_FIELD_NUMBER: _ClassVar[int]
    TOTAL_QUEUES_FIELD_NUMBER: _ClassVar[int]
    problems: _containers.RepeatedCompositeFieldContainer[Problem]
    queues: _containers.RepeatedCompositeFieldContainer[QueueOverview]
    queues_with_problems: int
    total_queues: int
    def __init__(self, queues: _Optional[_Iterable[_Union[QueueOverview, _Mapping]]] = ..., total_queues: _Optional[int] = ..., queues_with_problems: _Optional[int] = ..., problems: _Optional[_Iterable[_Union[Problem, _Mapping]]] = ...) -> None: ...

class GetVersionRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class GroupInfo(_message.Message):
    __slots__ = ["has_leader", "leaving_nodes", "limits", "name", "nodes", "number", "progress", "queues", "raft"]
    HAS_LEADER_FIELD_NUMBER: _ClassVar[int]
    LEAVING_NODES_FIELD_NUMBER: _ClassVar[int]
    LIMITS_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    NODES_FIELD_NUMBER: _ClassVar[int]
    NUMBER_FIELD_NUMBER: _ClassVar[int]
    PROGRESS_FIELD_NUMBER: _ClassVar[int]
    QUEUES_FIELD_NUMBER: _ClassVar[int]
    RAFT_FIELD_NUMBER: _ClassVar[int]
    has_leader: bool
    leaving_nodes: _containers.RepeatedScalarFieldContainer[int]
    limits: _containers.RepeatedScalarFieldContainer[str]
    name: str
    nodes: _containers.RepeatedScalarFieldContainer[int]
    number: int
    progress: str
    queues: _containers.RepeatedScalarFieldContainer[str]
    raft: _cluster_pb2.ClusterGroup
    def __init__(self, name: _Optional[str] = ..., number: _Optional[int] = ..., queues: _Optional[_Iterable[str]] = ..., limits: _Optional[_Iterable[str]] = ..., nodes: _Optional[_Iterable[int]] = ..., leaving_nodes: _Optional[_Iterable[int]] = ..., has_leader: bool = ..., raft: _Optional[_Union[_cluster_pb2.ClusterGroup, _Mapping]] = ..., progress: _Optional[str] = ...) -> None: ...

class LaneStatus(_message.Message):
    __slots__ = ["attempts", "blocked", "lane", "pending", "reason", "running", "wait_ms", "waited_ms"]
    ATTEMPTS_FIELD_NUMBER: _ClassVar[int]
    BLOCKED_FIELD_NUMBER: _ClassVar[int]
    LANE_FIELD_NUMBER: _ClassVar[int]
    PENDING_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    RUNNING_FIELD_NUMBER: _ClassVar[int]
    WAITED_MS_FIELD_NUMBER: _ClassVar[int]
    WAIT_MS_FIELD_NUMBER: _ClassVar[int]
    attempts: int
    blocked: bool
    lane: str
    pending: int
    reason: WaitReason
    running: int
    wait_ms: int
    waited_ms: int
    def __init__(self, lane: _Optional[str] = ..., pending: _Optional[int] = ..., running: _Optional[int] = ..., reason: _Optional[_Union[WaitReason, str]] = ..., wait_ms: _Optional[int] = ..., waited_ms: _Optional[int] = ..., attempts: _Optional[int] = ..., blocked: bool = ...) -> None: ...

class LimitStatus(_message.Message):
    __slots__ = ["concurrency_limit", "running", "tokens"]
    CONCURRENCY_LIMIT_FIELD_NUMBER: _ClassVar[int]
    RUNNING_FIELD_NUMBER: _ClassVar[int]
    TOKENS_FIELD_NUMBER: _ClassVar[int]
    concurrency_limit: int
    running: int
    tokens: int
    def __init__(self, tokens: _Optional[int] = ..., running: _Optional[int] = ..., concurrency_limit: _Optional[int] = ...) -> None: ...

class ListApiKeysRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class ListApiKeysResponse(_message.Message):
    __slots__ = ["keys"]
    KEYS_FIELD_NUMBER: _ClassVar[int]
    keys: _containers.RepeatedCompositeFieldContainer[ApiKey]
    def __init__(self, keys: _Optional[_Iterable[_Union[ApiKey, _Mapping]]] = ...) -> None: ...

class ListBatchMembersRequest(_message.Message):
    __slots__ = ["queue", "tenant", "unique_key"]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    UNIQUE_KEY_FIELD_NUMBER: _ClassVar[int]
    queue: str
    tenant: str
    unique_key: str
    def __init__(self, queue: _Optional[str] = ..., tenant: _Optional[str] = ..., unique_key: _Optional[str] = ...) -> None: ...

class ListBatchMembersResponse(_message.Message):
    __slots__ = ["members", "truncated", "unfinished"]
    MEMBERS_FIELD_NUMBER: _ClassVar[int]
    TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    UNFINISHED_FIELD_NUMBER: _ClassVar[int]
    members: _containers.RepeatedCompositeFieldContainer[BatchMember]
    truncated: bool
    unfinished: int
    def __init__(self, members: _Optional[_Iterable[_Union[BatchMember, _Mapping]]] = ..., unfinished: _Optional[int] = ..., truncated: bool = ...) -> None: ...

class ListConfigRequest(_message.Message):
    __slots__ = ["prefix", "start_after"]
    PREFIX_FIELD_NUMBER: _ClassVar[int]
    START_AFTER_FIELD_NUMBER: _ClassVar[int]
    prefix: str
    start_after: str
    def __init__(self, prefix: _Optional[str] = ..., start_after: _Optional[str] = ...) -> None: ...

class ListConfigResponse(_message.Message):
    __slots__ = ["entries"]
    ENTRIES_FIELD_NUMBER: _ClassVar[int]
    entries: _containers.RepeatedCompositeFieldContainer[ConfigEntry]
    def __init__(self, entries: _Optional[_Iterable[_Union[ConfigEntry, _Mapping]]] = ...) -> None: ...

class ListGroupsRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class ListGroupsResponse(_message.Message):
    __slots__ = ["groups", "groups_max"]
    GROUPS_FIELD_NUMBER: _ClassVar[int]
    GROUPS_MAX_FIELD_NUMBER: _ClassVar[int]
    groups: _containers.RepeatedCompositeFieldContainer[GroupInfo]
    groups_max: int
    def __init__(self, groups: _Optional[_Iterable[_Union[GroupInfo, _Mapping]]] = ..., groups_max: _Optional[int] = ...) -> None: ...

class ListLanesRequest(_message.Message):
    __slots__ = ["lane", "page_token", "queue", "tenant"]
    LANE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    lane: str
    page_token: str
    queue: str
    tenant: str
    def __init__(self, queue: _Optional[str] = ..., tenant: _Optional[str] = ..., lane: _Optional[str] = ..., page_token: _Optional[str] = ...) -> None: ...

class ListLanesResponse(_message.Message):
    __slots__ = ["lanes", "next_page_token", "total"]
    LANES_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    TOTAL_FIELD_NUMBER: _ClassVar[int]
    lanes: _containers.RepeatedCompositeFieldContainer[LaneStatus]
    next_page_token: str
    total: int
    def __init__(self, lanes: _Optional[_Iterable[_Union[LaneStatus, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., total: _Optional[int] = ...) -> None: ...

class ListQueuesRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class ListQueuesResponse(_message.Message):
    __slots__ = ["queues"]
    QUEUES_FIELD_NUMBER: _ClassVar[int]
    queues: _containers.RepeatedCompositeFieldContainer[QueueInfo]
    def __init__(self, queues: _Optional[_Iterable[_Union[QueueInfo, _Mapping]]] = ...) -> None: ...

class ListSharedLimitsRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class ListSharedLimitsResponse(_message.Message):
    __slots__ = ["limits"]
    LIMITS_FIELD_NUMBER: _ClassVar[int]
    limits: _containers.RepeatedCompositeFieldContainer[SharedLimitLevel]
    def __init__(self, limits: _Optional[_Iterable[_Union[SharedLimitLevel, _Mapping]]] = ...) -> None: ...

class MessageRequest(_message.Message):
    __slots__ = ["place", "queue"]
    PLACE_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    place: str
    queue: str
    def __init__(self, queue: _Optional[str] = ..., place: _Optional[str] = ...) -> None: ...

class MessageResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class MoveGroupRequest(_message.Message):
    __slots__ = ["name", "nodes"]
    NAME_FIELD_NUMBER: _ClassVar[int]
    NODES_FIELD_NUMBER: _ClassVar[int]
    name: str
    nodes: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, name: _Optional[str] = ..., nodes: _Optional[_Iterable[int]] = ...) -> None: ...

class MoveGroupResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class PauseRequest(_message.Message):
    __slots__ = ["duration_ms", "lane", "queue", "tenant"]
    DURATION_MS_FIELD_NUMBER: _ClassVar[int]
    LANE_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    duration_ms: int
    lane: str
    queue: str
    tenant: str
    def __init__(self, queue: _Optional[str] = ..., tenant: _Optional[str] = ..., lane: _Optional[str] = ..., duration_ms: _Optional[int] = ...) -> None: ...

class PauseResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class PeekMessagesRequest(_message.Message):
    __slots__ = ["lane", "limit", "page_token", "payloads", "place", "queue", "state", "tenant", "unique_key"]
    LANE_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    PAYLOADS_FIELD_NUMBER: _ClassVar[int]
    PLACE_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    UNIQUE_KEY_FIELD_NUMBER: _ClassVar[int]
    lane: str
    limit: int
    page_token: str
    payloads: bool
    place: str
    queue: str
    state: MessageState
    tenant: str
    unique_key: str
    def __init__(self, queue: _Optional[str] = ..., state: _Optional[_Union[MessageState, str]] = ..., tenant: _Optional[str] = ..., limit: _Optional[int] = ..., page_token: _Optional[str] = ..., payloads: bool = ..., unique_key: _Optional[str] = ..., place: _Optional[str] = ..., lane: _Optional[str] = ...) -> None: ...

class PeekMessagesResponse(_message.Message):
    __slots__ = ["messages", "next_page_token"]
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    messages: _containers.RepeatedCompositeFieldContainer[PeekedMessage]
    next_page_token: str
    def __init__(self, messages: _Optional[_Iterable[_Union[PeekedMessage, _Mapping]]] = ..., next_page_token: _Optional[str] = ...) -> None: ...

class PeekedMessage(_message.Message):
    __slots__ = ["batch", "blocked", "closed", "counts", "declared", "declines", "error", "error_pattern", "expires_in_ms", "idle_ms", "key_tenant", "last_run_ms", "losses", "message", "next_run_ms", "paused", "payload_bytes", "place", "progress", "remaining_ms", "repeat", "run", "run_place", "skipped_in_row", "skipped_runs", "stack_trace", "state", "unique_key", "worker"]
    BATCH_FIELD_NUMBER: _ClassVar[int]
    BLOCKED_FIELD_NUMBER: _ClassVar[int]
    CLOSED_FIELD_NUMBER: _ClassVar[int]
    COUNTS_FIELD_NUMBER: _ClassVar[int]
    DECLARED_FIELD_NUMBER: _ClassVar[int]
    DECLINES_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    ERROR_PATTERN_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_IN_MS_FIELD_NUMBER: _ClassVar[int]
    IDLE_MS_FIELD_NUMBER: _ClassVar[int]
    KEY_TENANT_FIELD_NUMBER: _ClassVar[int]
    LAST_RUN_MS_FIELD_NUMBER: _ClassVar[int]
    LOSSES_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    NEXT_RUN_MS_FIELD_NUMBER: _ClassVar[int]
    PAUSED_FIELD_NUMBER: _ClassVar[int]
    PAYLOAD_BYTES_FIELD_NUMBER: _ClassVar[int]
    PLACE_FIELD_NUMBER: _ClassVar[int]
    PROGRESS_FIELD_NUMBER: _ClassVar[int]
    REMAINING_MS_FIELD_NUMBER: _ClassVar[int]
    REPEAT_FIELD_NUMBER: _ClassVar[int]
    RUN_FIELD_NUMBER: _ClassVar[int]
    RUN_PLACE_FIELD_NUMBER: _ClassVar[int]
    SKIPPED_IN_ROW_FIELD_NUMBER: _ClassVar[int]
    SKIPPED_RUNS_FIELD_NUMBER: _ClassVar[int]
    STACK_TRACE_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    UNIQUE_KEY_FIELD_NUMBER: _ClassVar[int]
    WORKER_FIELD_NUMBER: _ClassVar[int]
    batch: _service_pb2.BatchRef
    blocked: bool
    closed: bool
    counts: _service_pb2.BatchCounts
    declared: bool
    declines: int
    error: str
    error_pattern: str
    expires_in_ms: int
    idle_ms: int
    key_tenant: str
    last_run_ms: int
    losses: int
    message: _message_pb2.Message
    next_run_ms: int
    paused: bool
    payload_bytes: int
    place: str
    progress: bytes
    remaining_ms: int
    repeat: _service_pb2.Repeat
    run: _service_pb2.ScheduledRun
    run_place: str
    skipped_in_row: int
    skipped_runs: int
    stack_trace: str
    state: MessageState
    unique_key: str
    worker: Worker
    def __init__(self, message: _Optional[_Union[_message_pb2.Message, _Mapping]] = ..., state: _Optional[_Union[MessageState, str]] = ..., payload_bytes: _Optional[int] = ..., remaining_ms: _Optional[int] = ..., unique_key: _Optional[str] = ..., expires_in_ms: _Optional[int] = ..., worker: _Optional[_Union[Worker, _Mapping]] = ..., place: _Optional[str] = ..., error: _Optional[str] = ..., error_pattern: _Optional[str] = ..., stack_trace: _Optional[str] = ..., counts: _Optional[_Union[_service_pb2.BatchCounts, _Mapping]] = ..., closed: bool = ..., blocked: bool = ..., repeat: _Optional[_Union[_service_pb2.Repeat, _Mapping]] = ..., next_run_ms: _Optional[int] = ..., last_run_ms: _Optional[int] = ..., skipped_runs: _Optional[int] = ..., progress: _Optional[bytes] = ..., paused: bool = ..., skipped_in_row: _Optional[int] = ..., run_place: _Optional[str] = ..., declared: bool = ..., run: _Optional[_Union[_service_pb2.ScheduledRun, _Mapping]] = ..., idle_ms: _Optional[int] = ..., batch: _Optional[_Union[_service_pb2.BatchRef, _Mapping]] = ..., key_tenant: _Optional[str] = ..., declines: _Optional[int] = ..., losses: _Optional[int] = ...) -> None: ...

class Permission(_message.Message):
    __slots__ = ["kind", "pattern"]
    KIND_FIELD_NUMBER: _ClassVar[int]
    PATTERN_FIELD_NUMBER: _ClassVar[int]
    kind: str
    pattern: str
    def __init__(self, kind: _Optional[str] = ..., pattern: _Optional[str] = ...) -> None: ...

class PreviewScriptRequest(_message.Message):
    __slots__ = ["on_enqueue_script", "queue"]
    ON_ENQUEUE_SCRIPT_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    on_enqueue_script: str
    queue: str
    def __init__(self, queue: _Optional[str] = ..., on_enqueue_script: _Optional[str] = ...) -> None: ...

class PreviewScriptResponse(_message.Message):
    __slots__ = ["depth", "previews"]
    DEPTH_FIELD_NUMBER: _ClassVar[int]
    PREVIEWS_FIELD_NUMBER: _ClassVar[int]
    depth: int
    previews: _containers.RepeatedCompositeFieldContainer[ScriptPreview]
    def __init__(self, previews: _Optional[_Iterable[_Union[ScriptPreview, _Mapping]]] = ..., depth: _Optional[int] = ...) -> None: ...

class Problem(_message.Message):
    __slots__ = ["critical", "duration_ms", "kind", "lane", "shared_limit", "summary", "tenant", "unique_key"]
    CRITICAL_FIELD_NUMBER: _ClassVar[int]
    DURATION_MS_FIELD_NUMBER: _ClassVar[int]
    KIND_FIELD_NUMBER: _ClassVar[int]
    LANE_FIELD_NUMBER: _ClassVar[int]
    SHARED_LIMIT_FIELD_NUMBER: _ClassVar[int]
    SUMMARY_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    UNIQUE_KEY_FIELD_NUMBER: _ClassVar[int]
    critical: bool
    duration_ms: int
    kind: ProblemKind
    lane: str
    shared_limit: str
    summary: str
    tenant: str
    unique_key: str
    def __init__(self, kind: _Optional[_Union[ProblemKind, str]] = ..., critical: bool = ..., summary: _Optional[str] = ..., tenant: _Optional[str] = ..., shared_limit: _Optional[str] = ..., duration_ms: _Optional[int] = ..., lane: _Optional[str] = ..., unique_key: _Optional[str] = ...) -> None: ...

class ProblemCause(_message.Message):
    __slots__ = ["count", "dead", "error", "first_ago_ms", "job_type", "kind", "last_ago_ms", "message_id", "tenants", "unknown_type"]
    COUNT_FIELD_NUMBER: _ClassVar[int]
    DEAD_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    FIRST_AGO_MS_FIELD_NUMBER: _ClassVar[int]
    JOB_TYPE_FIELD_NUMBER: _ClassVar[int]
    KIND_FIELD_NUMBER: _ClassVar[int]
    LAST_AGO_MS_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    TENANTS_FIELD_NUMBER: _ClassVar[int]
    UNKNOWN_TYPE_FIELD_NUMBER: _ClassVar[int]
    count: int
    dead: bool
    error: str
    first_ago_ms: int
    job_type: str
    kind: ProblemKind
    last_ago_ms: int
    message_id: str
    tenants: _containers.RepeatedScalarFieldContainer[str]
    unknown_type: bool
    def __init__(self, kind: _Optional[_Union[ProblemKind, str]] = ..., job_type: _Optional[str] = ..., unknown_type: bool = ..., tenants: _Optional[_Iterable[str]] = ..., message_id: _Optional[str] = ..., dead: bool = ..., count: _Optional[int] = ..., error: _Optional[str] = ..., first_ago_ms: _Optional[int] = ..., last_ago_ms: _Optional[int] = ...) -> None: ...

class PurgeMessagesRequest(_message.Message):
    __slots__ = ["error", "lane", "older_than_ms", "queue", "reset", "tenant"]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    LANE_FIELD_NUMBER: _ClassVar[int]
    OLDER_THAN_MS_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    RESET_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    error: str
    lane: str
    older_than_ms: int
    queue: str
    reset: bool
    tenant: str
    def __init__(self, queue: _Optional[str] = ..., tenant: _Optional[str] = ..., older_than_ms: _Optional[int] = ..., lane: _Optional[str] = ..., reset: bool = ..., error: _Optional[str] = ...) -> None: ...

class PurgeMessagesResponse(_message.Message):
    __slots__ = ["purged"]
    PURGED_FIELD_NUMBER: _ClassVar[int]
    purged: int
    def __init__(self, purged: _Optional[int] = ...) -> None: ...

class QueueDescription(_message.Message):
    __slots__ = ["dead_letter_queue", "name", "pending", "retrying", "running", "scheduled", "settings"]
    DEAD_LETTER_QUEUE_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    PENDING_FIELD_NUMBER: _ClassVar[int]
    RETRYING_FIELD_NUMBER: _ClassVar[int]
    RUNNING_FIELD_NUMBER: _ClassVar[int]
    SCHEDULED_FIELD_NUMBER: _ClassVar[int]
    SETTINGS_FIELD_NUMBER: _ClassVar[int]
    dead_letter_queue: str
    name: str
    pending: int
    retrying: int
    running: int
    scheduled: int
    settings: _settings_pb2.Settings
    def __init__(self, name: _Optional[str] = ..., dead_letter_queue: _Optional[str] = ..., settings: _Optional[_Union[_settings_pb2.Settings, _Mapping]] = ..., pending: _Optional[int] = ..., running: _Optional[int] = ..., scheduled: _Optional[int] = ..., retrying: _Optional[int] = ...) -> None: ...

class QueueInfo(_message.Message):
    __slots__ = ["dead_letters", "group", "name", "pending", "retrying", "running", "scheduled", "workers"]
    DEAD_LETTERS_FIELD_NUMBER: _ClassVar[int]
    GROUP_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    PENDING_FIELD_NUMBER: _ClassVar[int]
    RETRYING_FIELD_NUMBER: _ClassVar[int]
    RUNNING_FIELD_NUMBER: _ClassVar[int]
    SCHEDULED_FIELD_NUMBER: _ClassVar[int]
    WORKERS_FIELD_NUMBER: _ClassVar[int]
    dead_letters: int
    group: str
    name: str
    pending: int
    retrying: int
    running: int
    scheduled: int
    workers: int
    def __init__(self, name: _Optional[str] = ..., pending: _Optional[int] = ..., running: _Optional[int] = ..., scheduled: _Optional[int] = ..., retrying: _Optional[int] = ..., dead_letters: _Optional[int] = ..., workers: _Optional[int] = ..., group: _Optional[str] = ...) -> None: ...

class QueueOverview(_message.Message):
    __slots__ = ["longest_wait_ms", "problem", "queue", "rates"]
    LONGEST_WAIT_MS_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    RATES_FIELD_NUMBER: _ClassVar[int]
    longest_wait_ms: int
    problem: Problem
    queue: QueueInfo
    rates: Rates
    def __init__(self, queue: _Optional[_Union[QueueInfo, _Mapping]] = ..., problem: _Optional[_Union[Problem, _Mapping]] = ..., longest_wait_ms: _Optional[int] = ..., rates: _Optional[_Union[Rates, _Mapping]] = ...) -> None: ...

class RateHistory(_message.Message):
    __slots__ = ["failed", "published", "succeeded"]
    FAILED_FIELD_NUMBER: _ClassVar[int]
    PUBLISHED_FIELD_NUMBER: _ClassVar[int]
    SUCCEEDED_FIELD_NUMBER: _ClassVar[int]
    failed: _containers.RepeatedScalarFieldContainer[int]
    published: _containers.RepeatedScalarFieldContainer[int]
    succeeded: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, published: _Optional[_Iterable[int]] = ..., succeeded: _Optional[_Iterable[int]] = ..., failed: _Optional[_Iterable[int]] = ...) -> None: ...

class Rates(_message.Message):
    __slots__ = ["backlog_change_per_second", "empty_in", "failed_per_second", "history", "published_per_second", "succeeded_per_second"]
    BACKLOG_CHANGE_PER_SECOND_FIELD_NUMBER: _ClassVar[int]
    EMPTY_IN_FIELD_NUMBER: _ClassVar[int]
    FAILED_PER_SECOND_FIELD_NUMBER: _ClassVar[int]
    HISTORY_FIELD_NUMBER: _ClassVar[int]
    PUBLISHED_PER_SECOND_FIELD_NUMBER: _ClassVar[int]
    SUCCEEDED_PER_SECOND_FIELD_NUMBER: _ClassVar[int]
    backlog_change_per_second: float
    empty_in: Estimate
    failed_per_second: float
    history: RateHistory
    published_per_second: float
    succeeded_per_second: float
    def __init__(self, published_per_second: _Optional[float] = ..., succeeded_per_second: _Optional[float] = ..., failed_per_second: _Optional[float] = ..., backlog_change_per_second: _Optional[float] = ..., empty_in: _Optional[_Union[Estimate, _Mapping]] = ..., history: _Optional[_Union[RateHistory, _Mapping]] = ...) -> None: ...

class ReadCheckpointRequest(_message.Message):
    __slots__ = ["file", "group", "id", "offset"]
    FILE_FIELD_NUMBER: _ClassVar[int]
    GROUP_FIELD_NUMBER: _ClassVar[int]
    ID_FIELD_NUMBER: _ClassVar[int]
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    file: str
    group: str
    id: str
    offset: int
    def __init__(self, id: _Optional[str] = ..., file: _Optional[str] = ..., offset: _Optional[int] = ..., group: _Optional[str] = ...) -> None: ...

class ReadCheckpointResponse(_message.Message):
    __slots__ = ["content"]
    CONTENT_FIELD_NUMBER: _ClassVar[int]
    content: bytes
    def __init__(self, content: _Optional[bytes] = ...) -> None: ...

class RedriveRequest(_message.Message):
    __slots__ = ["count", "dead_letter_queue", "destination", "dry_run", "error", "lane", "rate_per_second", "tenant"]
    COUNT_FIELD_NUMBER: _ClassVar[int]
    DEAD_LETTER_QUEUE_FIELD_NUMBER: _ClassVar[int]
    DESTINATION_FIELD_NUMBER: _ClassVar[int]
    DRY_RUN_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    LANE_FIELD_NUMBER: _ClassVar[int]
    RATE_PER_SECOND_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    count: int
    dead_letter_queue: str
    destination: str
    dry_run: bool
    error: str
    lane: str
    rate_per_second: int
    tenant: str
    def __init__(self, dead_letter_queue: _Optional[str] = ..., destination: _Optional[str] = ..., count: _Optional[int] = ..., tenant: _Optional[str] = ..., rate_per_second: _Optional[int] = ..., dry_run: bool = ..., error: _Optional[str] = ..., lane: _Optional[str] = ...) -> None: ...

class RedriveResponse(_message.Message):
    __slots__ = ["left", "redriven"]
    LEFT_FIELD_NUMBER: _ClassVar[int]
    REDRIVEN_FIELD_NUMBER: _ClassVar[int]
    left: int
    redriven: int
    def __init__(self, redriven: _Optional[int] = ..., left: _Optional[int] = ...) -> None: ...

class RetryMessagesRequest(_message.Message):
    __slots__ = ["error", "lane", "queue", "tenant"]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    LANE_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    error: str
    lane: str
    queue: str
    tenant: str
    def __init__(self, queue: _Optional[str] = ..., tenant: _Optional[str] = ..., lane: _Optional[str] = ..., error: _Optional[str] = ...) -> None: ...

class RetryMessagesResponse(_message.Message):
    __slots__ = ["retried"]
    RETRIED_FIELD_NUMBER: _ClassVar[int]
    retried: int
    def __init__(self, retried: _Optional[int] = ...) -> None: ...

class RevokeApiKeyRequest(_message.Message):
    __slots__ = ["key_id"]
    KEY_ID_FIELD_NUMBER: _ClassVar[int]
    key_id: str
    def __init__(self, key_id: _Optional[str] = ...) -> None: ...

class RevokeApiKeyResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class Scheduling(_message.Message):
    __slots__ = ["amounts", "shared_limits", "tenant", "weight"]
    AMOUNTS_FIELD_NUMBER: _ClassVar[int]
    SHARED_LIMITS_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    WEIGHT_FIELD_NUMBER: _ClassVar[int]
    amounts: _containers.RepeatedScalarFieldContainer[int]
    shared_limits: _containers.RepeatedScalarFieldContainer[str]
    tenant: str
    weight: int
    def __init__(self, tenant: _Optional[str] = ..., weight: _Optional[int] = ..., shared_limits: _Optional[_Iterable[str]] = ..., amounts: _Optional[_Iterable[int]] = ...) -> None: ...

class ScriptPreview(_message.Message):
    __slots__ = ["error", "message_id", "next", "present"]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    NEXT_FIELD_NUMBER: _ClassVar[int]
    PRESENT_FIELD_NUMBER: _ClassVar[int]
    error: str
    message_id: str
    next: Scheduling
    present: Scheduling
    def __init__(self, message_id: _Optional[str] = ..., present: _Optional[_Union[Scheduling, _Mapping]] = ..., next: _Optional[_Union[Scheduling, _Mapping]] = ..., error: _Optional[str] = ...) -> None: ...

class SetConfigRequest(_message.Message):
    __slots__ = ["key", "value"]
    KEY_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    key: str
    value: str
    def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...

class SetConfigResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class SetPermissionsRequest(_message.Message):
    __slots__ = ["key_id", "permissions"]
    KEY_ID_FIELD_NUMBER: _ClassVar[int]
    PERMISSIONS_FIELD_NUMBER: _ClassVar[int]
    key_id: str
    permissions: _containers.RepeatedCompositeFieldContainer[Permission]
    def __init__(self, key_id: _Optional[str] = ..., permissions: _Optional[_Iterable[_Union[Permission, _Mapping]]] = ...) -> None: ...

class SetPermissionsResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class SharedLimitLevel(_message.Message):
    __slots__ = ["burst", "name", "rate", "tokens"]
    BURST_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    RATE_FIELD_NUMBER: _ClassVar[int]
    TOKENS_FIELD_NUMBER: _ClassVar[int]
    burst: float
    name: str
    rate: float
    tokens: float
    def __init__(self, name: _Optional[str] = ..., tokens: _Optional[float] = ..., rate: _Optional[float] = ..., burst: _Optional[float] = ...) -> None: ...

class StopJobRequest(_message.Message):
    __slots__ = ["drop", "message_id", "queue"]
    DROP_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    drop: bool
    message_id: str
    queue: str
    def __init__(self, queue: _Optional[str] = ..., message_id: _Optional[str] = ..., drop: bool = ...) -> None: ...

class StopJobResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class TenantStatus(_message.Message):
    __slots__ = ["batches", "concurrency_limit", "last_start_in", "limit", "pending", "rates", "reason", "retrying", "running", "scheduled", "schedules", "shared_limit", "tenant", "wait_ms", "waited_ms", "weight", "worker_share"]
    BATCHES_FIELD_NUMBER: _ClassVar[int]
    CONCURRENCY_LIMIT_FIELD_NUMBER: _ClassVar[int]
    LAST_START_IN_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    PENDING_FIELD_NUMBER: _ClassVar[int]
    RATES_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    RETRYING_FIELD_NUMBER: _ClassVar[int]
    RUNNING_FIELD_NUMBER: _ClassVar[int]
    SCHEDULED_FIELD_NUMBER: _ClassVar[int]
    SCHEDULES_FIELD_NUMBER: _ClassVar[int]
    SHARED_LIMIT_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    WAITED_MS_FIELD_NUMBER: _ClassVar[int]
    WAIT_MS_FIELD_NUMBER: _ClassVar[int]
    WEIGHT_FIELD_NUMBER: _ClassVar[int]
    WORKER_SHARE_FIELD_NUMBER: _ClassVar[int]
    batches: int
    concurrency_limit: int
    last_start_in: Estimate
    limit: LimitStatus
    pending: int
    rates: Rates
    reason: WaitReason
    retrying: int
    running: int
    scheduled: int
    schedules: int
    shared_limit: str
    tenant: str
    wait_ms: int
    waited_ms: int
    weight: int
    worker_share: float
    def __init__(self, tenant: _Optional[str] = ..., pending: _Optional[int] = ..., running: _Optional[int] = ..., scheduled: _Optional[int] = ..., retrying: _Optional[int] = ..., concurrency_limit: _Optional[int] = ..., reason: _Optional[_Union[WaitReason, str]] = ..., shared_limit: _Optional[str] = ..., wait_ms: _Optional[int] = ..., limit: _Optional[_Union[LimitStatus, _Mapping]] = ..., weight: _Optional[int] = ..., waited_ms: _Optional[int] = ..., worker_share: _Optional[float] = ..., rates: _Optional[_Union[Rates, _Mapping]] = ..., last_start_in: _Optional[_Union[Estimate, _Mapping]] = ..., batches: _Optional[int] = ..., schedules: _Optional[int] = ...) -> None: ...

class TenantUse(_message.Message):
    __slots__ = ["tenant", "worker_ms"]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    WORKER_MS_FIELD_NUMBER: _ClassVar[int]
    tenant: str
    worker_ms: int
    def __init__(self, tenant: _Optional[str] = ..., worker_ms: _Optional[int] = ...) -> None: ...

class Version(_message.Message):
    __slots__ = ["newest_machine_version", "oldest_machine_version", "release"]
    NEWEST_MACHINE_VERSION_FIELD_NUMBER: _ClassVar[int]
    OLDEST_MACHINE_VERSION_FIELD_NUMBER: _ClassVar[int]
    RELEASE_FIELD_NUMBER: _ClassVar[int]
    newest_machine_version: int
    oldest_machine_version: int
    release: str
    def __init__(self, release: _Optional[str] = ..., oldest_machine_version: _Optional[int] = ..., newest_machine_version: _Optional[int] = ...) -> None: ...

class WaitingTenants(_message.Message):
    __slots__ = ["limit", "reason", "shared_limit", "tenants"]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    SHARED_LIMIT_FIELD_NUMBER: _ClassVar[int]
    TENANTS_FIELD_NUMBER: _ClassVar[int]
    limit: LimitStatus
    reason: WaitReason
    shared_limit: str
    tenants: int
    def __init__(self, reason: _Optional[_Union[WaitReason, str]] = ..., shared_limit: _Optional[str] = ..., tenants: _Optional[int] = ..., limit: _Optional[_Union[LimitStatus, _Mapping]] = ...) -> None: ...

class Worker(_message.Message):
    __slots__ = ["abandoned_handlers", "address", "api_key", "client", "concurrency", "name", "running_ms"]
    ABANDONED_HANDLERS_FIELD_NUMBER: _ClassVar[int]
    ADDRESS_FIELD_NUMBER: _ClassVar[int]
    API_KEY_FIELD_NUMBER: _ClassVar[int]
    CLIENT_FIELD_NUMBER: _ClassVar[int]
    CONCURRENCY_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    RUNNING_MS_FIELD_NUMBER: _ClassVar[int]
    abandoned_handlers: int
    address: str
    api_key: str
    client: str
    concurrency: int
    name: str
    running_ms: int
    def __init__(self, address: _Optional[str] = ..., api_key: _Optional[str] = ..., client: _Optional[str] = ..., running_ms: _Optional[int] = ..., name: _Optional[str] = ..., concurrency: _Optional[int] = ..., abandoned_handlers: _Optional[int] = ...) -> None: ...

class WorkerUse(_message.Message):
    __slots__ = ["others_ms", "tenants"]
    OTHERS_MS_FIELD_NUMBER: _ClassVar[int]
    TENANTS_FIELD_NUMBER: _ClassVar[int]
    others_ms: int
    tenants: _containers.RepeatedCompositeFieldContainer[TenantUse]
    def __init__(self, tenants: _Optional[_Iterable[_Union[TenantUse, _Mapping]]] = ..., others_ms: _Optional[int] = ...) -> None: ...

class ProblemKind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class BatchAction(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class ScheduleAction(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class QueueState(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class WaitReason(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class MessageState(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []
