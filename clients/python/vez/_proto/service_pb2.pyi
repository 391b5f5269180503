from . import message_pb2 as _message_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

ALREADY_RUNNING: ErrorReason
API_KEY_NOT_FOUND: ErrorReason
BATCH_CLOSED: ErrorReason
CANCEL_RESULT_CANCELLED: CancelResult
CANCEL_RESULT_DEAD: CancelResult
CANCEL_RESULT_NOT_FOUND: CancelResult
CANCEL_RESULT_RUNNING: CancelResult
CANCEL_RESULT_UNSPECIFIED: CancelResult
CROSS_GROUP: ErrorReason
DESCRIPTOR: _descriptor.FileDescriptor
DRAINING: ErrorReason
ERROR_REASON_UNSPECIFIED: ErrorReason
GROUP_NOT_FOUND: ErrorReason
INVALID_ARGUMENT: ErrorReason
JOB_STATE_CANCELLED: JobState
JOB_STATE_DEAD: JobState
JOB_STATE_EXPIRED: JobState
JOB_STATE_PENDING: JobState
JOB_STATE_RECURRING: JobState
JOB_STATE_REPLACED: JobState
JOB_STATE_RETRYING: JobState
JOB_STATE_RUNNING: JobState
JOB_STATE_SCHEDULED: JobState
JOB_STATE_SUCCEEDED: JobState
JOB_STATE_UNKNOWN: JobState
JOB_STATE_UNSPECIFIED: JobState
JOB_STATE_WAITING_FOR_BATCH: JobState
LEASE_LOST: ErrorReason
LEASE_NOT_FOUND: ErrorReason
LIMIT_REACHED: ErrorReason
MESSAGE_NOT_FOUND: ErrorReason
NACK_RESULT_DEAD: NackResult
NACK_RESULT_DROPPED: NackResult
NACK_RESULT_POSTPONED: NackResult
NACK_RESULT_RETRYING: NackResult
NACK_RESULT_UNSPECIFIED: NackResult
NODE_BEHIND: ErrorReason
NODE_FAILED: ErrorReason
NOT_LEADER: ErrorReason
ON_CONFLICT_FAIL: OnConflict
ON_CONFLICT_REPLACE: OnConflict
ON_CONFLICT_SKIP: OnConflict
OUTCOME_UNKNOWN: ErrorReason
PARENT_QUEUE_NOT_FOUND: ErrorReason
PERMISSION_DENIED: ErrorReason
PUBLISH_STATUS_CREATED: PublishStatus
PUBLISH_STATUS_DUPLICATE: PublishStatus
PUBLISH_STATUS_REPLACED: PublishStatus
PUBLISH_STATUS_SKIPPED: PublishStatus
PUBLISH_STATUS_UNSPECIFIED: PublishStatus
QUEUE_ALREADY_EXISTS: ErrorReason
QUEUE_NOT_FOUND: ErrorReason
SCRIPT_FAILED: ErrorReason
SETTLE_STATUS_CANCELLED: SettleStatus
SETTLE_STATUS_FAILED: SettleStatus
SETTLE_STATUS_LEASE_LOST: SettleStatus
SETTLE_STATUS_NOT_FOUND: SettleStatus
SETTLE_STATUS_SETTLED: SettleStatus
SETTLE_STATUS_UNSPECIFIED: SettleStatus
TENANT_BACKLOG_FULL: ErrorReason
TOO_MANY_GROUPS: ErrorReason
UNAUTHENTICATED: ErrorReason
UNIQUE_KEY_CONFLICT: ErrorReason
WRONG_GROUP: ErrorReason

class BatchCounts(_message.Message):
    __slots__ = ["all_succeeded", "dropped", "failed", "succeeded", "unfinished"]
    ALL_SUCCEEDED_FIELD_NUMBER: _ClassVar[int]
    DROPPED_FIELD_NUMBER: _ClassVar[int]
    FAILED_FIELD_NUMBER: _ClassVar[int]
    SUCCEEDED_FIELD_NUMBER: _ClassVar[int]
    UNFINISHED_FIELD_NUMBER: _ClassVar[int]
    all_succeeded: bool
    dropped: int
    failed: int
    succeeded: int
    unfinished: int
    def __init__(self, unfinished: _Optional[int] = ..., succeeded: _Optional[int] = ..., failed: _Optional[int] = ..., dropped: _Optional[int] = ..., all_succeeded: bool = ...) -> None: ...

class BatchRef(_message.Message):
    __slots__ = ["message_id", "queue", "unique_key"]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    UNIQUE_KEY_FIELD_NUMBER: _ClassVar[int]
    message_id: str
    queue: str
    unique_key: str
    def __init__(self, queue: _Optional[str] = ..., unique_key: _Optional[str] = ..., message_id: _Optional[str] = ...) -> None: ...

class CancelAllRequest(_message.Message):
    __slots__ = ["queue", "tenant"]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    queue: str
    tenant: str
    def __init__(self, queue: _Optional[str] = ..., tenant: _Optional[str] = ...) -> None: ...

class CancelAllResponse(_message.Message):
    __slots__ = ["cancelled"]
    CANCELLED_FIELD_NUMBER: _ClassVar[int]
    cancelled: int
    def __init__(self, cancelled: _Optional[int] = ...) -> None: ...

class CancelRequest(_message.Message):
    __slots__ = ["message_ids", "queue", "tenant", "unique_keys"]
    MESSAGE_IDS_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    UNIQUE_KEYS_FIELD_NUMBER: _ClassVar[int]
    message_ids: _containers.RepeatedScalarFieldContainer[str]
    queue: str
    tenant: str
    unique_keys: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, queue: _Optional[str] = ..., unique_keys: _Optional[_Iterable[str]] = ..., tenant: _Optional[str] = ..., message_ids: _Optional[_Iterable[str]] = ...) -> None: ...

class CancelResponse(_message.Message):
    __slots__ = ["results"]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    results: _containers.RepeatedScalarFieldContainer[CancelResult]
    def __init__(self, results: _Optional[_Iterable[_Union[CancelResult, str]]] = ...) -> None: ...

class CloseBatchRequest(_message.Message):
    __slots__ = ["batch", "cancel", "tenant"]
    BATCH_FIELD_NUMBER: _ClassVar[int]
    CANCEL_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    batch: BatchRef
    cancel: bool
    tenant: str
    def __init__(self, batch: _Optional[_Union[BatchRef, _Mapping]] = ..., tenant: _Optional[str] = ..., cancel: bool = ...) -> None: ...

class CloseBatchResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class Decline(_message.Message):
    __slots__ = ["unknown_type"]
    UNKNOWN_TYPE_FIELD_NUMBER: _ClassVar[int]
    unknown_type: bool
    def __init__(self, unknown_type: bool = ...) -> None: ...

class Delivery(_message.Message):
    __slots__ = ["batch", "client_deadline_ms", "counts", "deadline_ms", "first_delivery_ms", "keeps_result", "last_attempt", "lease_id", "lease_ms", "losses", "max_attempts", "message", "progress", "run", "timed", "timeout_ms", "unique_key", "visibility_timeout_ms"]
    BATCH_FIELD_NUMBER: _ClassVar[int]
    CLIENT_DEADLINE_MS_FIELD_NUMBER: _ClassVar[int]
    COUNTS_FIELD_NUMBER: _ClassVar[int]
    DEADLINE_MS_FIELD_NUMBER: _ClassVar[int]
    FIRST_DELIVERY_MS_FIELD_NUMBER: _ClassVar[int]
    KEEPS_RESULT_FIELD_NUMBER: _ClassVar[int]
    LAST_ATTEMPT_FIELD_NUMBER: _ClassVar[int]
    LEASE_ID_FIELD_NUMBER: _ClassVar[int]
    LEASE_MS_FIELD_NUMBER: _ClassVar[int]
    LOSSES_FIELD_NUMBER: _ClassVar[int]
    MAX_ATTEMPTS_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    PROGRESS_FIELD_NUMBER: _ClassVar[int]
    RUN_FIELD_NUMBER: _ClassVar[int]
    TIMED_FIELD_NUMBER: _ClassVar[int]
    TIMEOUT_MS_FIELD_NUMBER: _ClassVar[int]
    UNIQUE_KEY_FIELD_NUMBER: _ClassVar[int]
    VISIBILITY_TIMEOUT_MS_FIELD_NUMBER: _ClassVar[int]
    batch: BatchRef
    client_deadline_ms: int
    counts: BatchCounts
    deadline_ms: int
    first_delivery_ms: int
    keeps_result: bool
    last_attempt: bool
    lease_id: bytes
    lease_ms: int
    losses: int
    max_attempts: int
    message: _message_pb2.Message
    progress: bytes
    run: ScheduledRun
    timed: bool
    timeout_ms: int
    unique_key: str
    visibility_timeout_ms: int
    def __init__(self, lease_id: _Optional[bytes] = ..., message: _Optional[_Union[_message_pb2.Message, _Mapping]] = ..., lease_ms: _Optional[int] = ..., visibility_timeout_ms: _Optional[int] = ..., client_deadline_ms: _Optional[int] = ..., deadline_ms: _Optional[int] = ..., timed: bool = ..., timeout_ms: _Optional[int] = ..., last_attempt: bool = ..., max_attempts: _Optional[int] = ..., losses: _Optional[int] = ..., first_delivery_ms: _Optional[int] = ..., unique_key: _Optional[str] = ..., batch: _Optional[_Union[BatchRef, _Mapping]] = ..., run: _Optional[_Union[ScheduledRun, _Mapping]] = ..., keeps_result: bool = ..., progress: _Optional[bytes] = ..., counts: _Optional[_Union[BatchCounts, _Mapping]] = ...) -> None: ...

class Done(_message.Message):
    __slots__ = ["lease_id", "publish", "result", "used", "worked_ms"]
    class UsedEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: int
        def __init__(self, key: _Optional[str] = ..., value: _Optional[int] = ...) -> None: ...
    LEASE_ID_FIELD_NUMBER: _ClassVar[int]
    PUBLISH_FIELD_NUMBER: _ClassVar[int]
    RESULT_FIELD_NUMBER: _ClassVar[int]
    USED_FIELD_NUMBER: _ClassVar[int]
    WORKED_MS_FIELD_NUMBER: _ClassVar[int]
    lease_id: bytes
    publish: _containers.RepeatedCompositeFieldContainer[PublishRequest]
    result: bytes
    used: _containers.ScalarMap[str, int]
    worked_ms: int
    def __init__(self, lease_id: _Optional[bytes] = ..., worked_ms: _Optional[int] = ..., used: _Optional[_Mapping[str, int]] = ..., publish: _Optional[_Iterable[_Union[PublishRequest, _Mapping]]] = ..., result: _Optional[bytes] = ...) -> None: ...

class Extend(_message.Message):
    __slots__ = ["duration_ms", "exact", "lease_id", "progress"]
    DURATION_MS_FIELD_NUMBER: _ClassVar[int]
    EXACT_FIELD_NUMBER: _ClassVar[int]
    LEASE_ID_FIELD_NUMBER: _ClassVar[int]
    PROGRESS_FIELD_NUMBER: _ClassVar[int]
    duration_ms: int
    exact: bool
    lease_id: bytes
    progress: bytes
    def __init__(self, lease_id: _Optional[bytes] = ..., duration_ms: _Optional[int] = ..., exact: bool = ..., progress: _Optional[bytes] = ...) -> None: ...

class Failure(_message.Message):
    __slots__ = ["code", "leader_address", "message", "reason", "retry_after_ms", "retryable"]
    CODE_FIELD_NUMBER: _ClassVar[int]
    LEADER_ADDRESS_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    RETRYABLE_FIELD_NUMBER: _ClassVar[int]
    RETRY_AFTER_MS_FIELD_NUMBER: _ClassVar[int]
    code: int
    leader_address: str
    message: str
    reason: str
    retry_after_ms: int
    retryable: bool
    def __init__(self, code: _Optional[int] = ..., reason: _Optional[str] = ..., message: _Optional[str] = ..., retry_after_ms: _Optional[int] = ..., leader_address: _Optional[str] = ..., retryable: bool = ...) -> None: ...

class FindGroupsRequest(_message.Message):
    __slots__ = ["queues"]
    QUEUES_FIELD_NUMBER: _ClassVar[int]
    queues: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, queues: _Optional[_Iterable[str]] = ...) -> None: ...

class FindGroupsResponse(_message.Message):
    __slots__ = ["groups"]
    GROUPS_FIELD_NUMBER: _ClassVar[int]
    groups: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, groups: _Optional[_Iterable[str]] = ...) -> None: ...

class LookupRequest(_message.Message):
    __slots__ = ["message_id", "queue", "tenant", "unique_key", "wait_ms"]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    UNIQUE_KEY_FIELD_NUMBER: _ClassVar[int]
    WAIT_MS_FIELD_NUMBER: _ClassVar[int]
    message_id: str
    queue: str
    tenant: str
    unique_key: str
    wait_ms: int
    def __init__(self, queue: _Optional[str] = ..., tenant: _Optional[str] = ..., unique_key: _Optional[str] = ..., wait_ms: _Optional[int] = ..., message_id: _Optional[str] = ...) -> None: ...

class LookupResponse(_message.Message):
    __slots__ = ["attempts", "closed", "counts", "due_in_ms", "error", "last_run_ms", "message_id", "next_run_ms", "paused", "progress", "repeat", "result", "skipped_runs", "state"]
    ATTEMPTS_FIELD_NUMBER: _ClassVar[int]
    CLOSED_FIELD_NUMBER: _ClassVar[int]
    COUNTS_FIELD_NUMBER: _ClassVar[int]
    DUE_IN_MS_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    LAST_RUN_MS_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    NEXT_RUN_MS_FIELD_NUMBER: _ClassVar[int]
    PAUSED_FIELD_NUMBER: _ClassVar[int]
    PROGRESS_FIELD_NUMBER: _ClassVar[int]
    REPEAT_FIELD_NUMBER: _ClassVar[int]
    RESULT_FIELD_NUMBER: _ClassVar[int]
    SKIPPED_RUNS_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    attempts: int
    closed: bool
    counts: BatchCounts
    due_in_ms: int
    error: str
    last_run_ms: int
    message_id: str
    next_run_ms: int
    paused: bool
    progress: bytes
    repeat: Repeat
    result: bytes
    skipped_runs: int
    state: JobState
    def __init__(self, state: _Optional[_Union[JobState, str]] = ..., message_id: _Optional[str] = ..., attempts: _Optional[int] = ..., due_in_ms: _Optional[int] = ..., progress: _Optional[bytes] = ..., result: _Optional[bytes] = ..., error: _Optional[str] = ..., counts: _Optional[_Union[BatchCounts, _Mapping]] = ..., closed: bool = ..., repeat: _Optional[_Union[Repeat, _Mapping]] = ..., next_run_ms: _Optional[int] = ..., last_run_ms: _Optional[int] = ..., skipped_runs: _Optional[int] = ..., paused: bool = ...) -> None: ...

class Nack(_message.Message):
    __slots__ = ["abandoned", "backoff_ms", "decline", "error", "job_type", "lease_id", "pause", "permanent", "retry_after", "snooze", "stack_trace", "used", "worked_ms"]
    class UsedEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: int
        def __init__(self, key: _Optional[str] = ..., value: _Optional[int] = ...) -> None: ...
    ABANDONED_FIELD_NUMBER: _ClassVar[int]
    BACKOFF_MS_FIELD_NUMBER: _ClassVar[int]
    DECLINE_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    JOB_TYPE_FIELD_NUMBER: _ClassVar[int]
    LEASE_ID_FIELD_NUMBER: _ClassVar[int]
    PAUSE_FIELD_NUMBER: _ClassVar[int]
    PERMANENT_FIELD_NUMBER: _ClassVar[int]
    RETRY_AFTER_FIELD_NUMBER: _ClassVar[int]
    SNOOZE_FIELD_NUMBER: _ClassVar[int]
    STACK_TRACE_FIELD_NUMBER: _ClassVar[int]
    USED_FIELD_NUMBER: _ClassVar[int]
    WORKED_MS_FIELD_NUMBER: _ClassVar[int]
    abandoned: bool
    backoff_ms: int
    decline: Decline
    error: str
    job_type: str
    lease_id: bytes
    pause: Pause
    permanent: Permanent
    retry_after: RetryAfter
    snooze: Snooze
    stack_trace: str
    used: _containers.ScalarMap[str, int]
    worked_ms: int
    def __init__(self, lease_id: _Optional[bytes] = ..., error: _Optional[str] = ..., worked_ms: _Optional[int] = ..., used: _Optional[_Mapping[str, int]] = ..., retry_after: _Optional[_Union[RetryAfter, _Mapping]] = ..., snooze: _Optional[_Union[Snooze, _Mapping]] = ..., permanent: _Optional[_Union[Permanent, _Mapping]] = ..., pause: _Optional[_Union[Pause, _Mapping]] = ..., decline: _Optional[_Union[Decline, _Mapping]] = ..., stack_trace: _Optional[str] = ..., abandoned: bool = ..., job_type: _Optional[str] = ..., backoff_ms: _Optional[int] = ...) -> None: ...

class NewMessage(_message.Message):
    __slots__ = ["batch", "batch_timeout_ms", "delay_ms", "handle", "headers", "idempotency_key", "keep_ms", "lane", "limits", "max_delay_ms", "on_conflict", "payload", "repeat", "tenant", "ttl_ms", "type", "unique_key"]
    class HeadersEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    class LimitsEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: int
        def __init__(self, key: _Optional[str] = ..., value: _Optional[int] = ...) -> None: ...
    BATCH_FIELD_NUMBER: _ClassVar[int]
    BATCH_TIMEOUT_MS_FIELD_NUMBER: _ClassVar[int]
    DELAY_MS_FIELD_NUMBER: _ClassVar[int]
    HANDLE_FIELD_NUMBER: _ClassVar[int]
    HEADERS_FIELD_NUMBER: _ClassVar[int]
    IDEMPOTENCY_KEY_FIELD_NUMBER: _ClassVar[int]
    KEEP_MS_FIELD_NUMBER: _ClassVar[int]
    LANE_FIELD_NUMBER: _ClassVar[int]
    LIMITS_FIELD_NUMBER: _ClassVar[int]
    MAX_DELAY_MS_FIELD_NUMBER: _ClassVar[int]
    ON_CONFLICT_FIELD_NUMBER: _ClassVar[int]
    PAYLOAD_FIELD_NUMBER: _ClassVar[int]
    REPEAT_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    TTL_MS_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    UNIQUE_KEY_FIELD_NUMBER: _ClassVar[int]
    batch: BatchRef
    batch_timeout_ms: int
    delay_ms: int
    handle: bool
    headers: _containers.ScalarMap[str, str]
    idempotency_key: str
    keep_ms: int
    lane: str
    limits: _containers.ScalarMap[str, int]
    max_delay_ms: int
    on_conflict: OnConflict
    payload: bytes
    repeat: Repeat
    tenant: str
    ttl_ms: int
    type: str
    unique_key: str
    def __init__(self, idempotency_key: _Optional[str] = ..., headers: _Optional[_Mapping[str, str]] = ..., payload: _Optional[bytes] = ..., type: _Optional[str] = ..., delay_ms: _Optional[int] = ..., ttl_ms: _Optional[int] = ..., unique_key: _Optional[str] = ..., on_conflict: _Optional[_Union[OnConflict, str]] = ..., handle: bool = ..., max_delay_ms: _Optional[int] = ..., tenant: _Optional[str] = ..., limits: _Optional[_Mapping[str, int]] = ..., lane: _Optional[str] = ..., batch: _Optional[_Union[BatchRef, _Mapping]] = ..., batch_timeout_ms: _Optional[int] = ..., repeat: _Optional[_Union[Repeat, _Mapping]] = ..., keep_ms: _Optional[int] = ...) -> None: ...

class Pause(_message.Message):
    __slots__ = ["duration_ms", "limit", "minimum"]
    DURATION_MS_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    MINIMUM_FIELD_NUMBER: _ClassVar[int]
    duration_ms: int
    limit: str
    minimum: bool
    def __init__(self, duration_ms: _Optional[int] = ..., limit: _Optional[str] = ..., minimum: bool = ...) -> None: ...

class Permanent(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class PublishRequest(_message.Message):
    __slots__ = ["messages", "queue", "retry", "sequence"]
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    RETRY_FIELD_NUMBER: _ClassVar[int]
    SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    messages: _containers.RepeatedCompositeFieldContainer[NewMessage]
    queue: str
    retry: RetryKey
    sequence: int
    def __init__(self, sequence: _Optional[int] = ..., queue: _Optional[str] = ..., messages: _Optional[_Iterable[_Union[NewMessage, _Mapping]]] = ..., retry: _Optional[_Union[RetryKey, _Mapping]] = ...) -> None: ...

class PublishResponse(_message.Message):
    __slots__ = ["failure", "results", "sequence"]
    FAILURE_FIELD_NUMBER: _ClassVar[int]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    failure: Failure
    results: _containers.RepeatedCompositeFieldContainer[PublishResult]
    sequence: int
    def __init__(self, sequence: _Optional[int] = ..., results: _Optional[_Iterable[_Union[PublishResult, _Mapping]]] = ..., failure: _Optional[_Union[Failure, _Mapping]] = ...) -> None: ...

class PublishResult(_message.Message):
    __slots__ = ["failure", "has_handle", "message_id", "status", "unique_key"]
    FAILURE_FIELD_NUMBER: _ClassVar[int]
    HAS_HANDLE_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    STATUS_FIELD_NUMBER: _ClassVar[int]
    UNIQUE_KEY_FIELD_NUMBER: _ClassVar[int]
    failure: Failure
    has_handle: bool
    message_id: str
    status: PublishStatus
    unique_key: str
    def __init__(self, message_id: _Optional[str] = ..., failure: _Optional[_Union[Failure, _Mapping]] = ..., status: _Optional[_Union[PublishStatus, str]] = ..., unique_key: _Optional[str] = ..., has_handle: bool = ...) -> None: ...

class ReceiveRequest(_message.Message):
    __slots__ = ["client_time_ms", "max_messages", "queue", "wait_ms"]
    CLIENT_TIME_MS_FIELD_NUMBER: _ClassVar[int]
    MAX_MESSAGES_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    WAIT_MS_FIELD_NUMBER: _ClassVar[int]
    client_time_ms: int
    max_messages: int
    queue: str
    wait_ms: int
    def __init__(self, queue: _Optional[str] = ..., max_messages: _Optional[int] = ..., wait_ms: _Optional[int] = ..., client_time_ms: _Optional[int] = ...) -> None: ...

class ReceiveResponse(_message.Message):
    __slots__ = ["deliveries"]
    DELIVERIES_FIELD_NUMBER: _ClassVar[int]
    deliveries: _containers.RepeatedCompositeFieldContainer[Delivery]
    def __init__(self, deliveries: _Optional[_Iterable[_Union[Delivery, _Mapping]]] = ...) -> None: ...

class Repeat(_message.Message):
    __slots__ = ["catch_up_ms", "cron", "every_ms", "jitter_ms", "zone"]
    CATCH_UP_MS_FIELD_NUMBER: _ClassVar[int]
    CRON_FIELD_NUMBER: _ClassVar[int]
    EVERY_MS_FIELD_NUMBER: _ClassVar[int]
    JITTER_MS_FIELD_NUMBER: _ClassVar[int]
    ZONE_FIELD_NUMBER: _ClassVar[int]
    catch_up_ms: int
    cron: str
    every_ms: int
    jitter_ms: int
    zone: str
    def __init__(self, every_ms: _Optional[int] = ..., cron: _Optional[str] = ..., zone: _Optional[str] = ..., jitter_ms: _Optional[int] = ..., catch_up_ms: _Optional[int] = ...) -> None: ...

class RetryAfter(_message.Message):
    __slots__ = ["delay_ms", "minimum"]
    DELAY_MS_FIELD_NUMBER: _ClassVar[int]
    MINIMUM_FIELD_NUMBER: _ClassVar[int]
    delay_ms: int
    minimum: bool
    def __init__(self, delay_ms: _Optional[int] = ..., minimum: bool = ...) -> None: ...

class RetryKey(_message.Message):
    __slots__ = ["key", "positions", "window_ms"]
    KEY_FIELD_NUMBER: _ClassVar[int]
    POSITIONS_FIELD_NUMBER: _ClassVar[int]
    WINDOW_MS_FIELD_NUMBER: _ClassVar[int]
    key: str
    positions: _containers.RepeatedScalarFieldContainer[int]
    window_ms: int
    def __init__(self, key: _Optional[str] = ..., window_ms: _Optional[int] = ..., positions: _Optional[_Iterable[int]] = ...) -> None: ...

class ScheduledRun(_message.Message):
    __slots__ = ["planned_ms", "schedule"]
    PLANNED_MS_FIELD_NUMBER: _ClassVar[int]
    SCHEDULE_FIELD_NUMBER: _ClassVar[int]
    planned_ms: int
    schedule: str
    def __init__(self, schedule: _Optional[str] = ..., planned_ms: _Optional[int] = ...) -> None: ...

class SettleFailure(_message.Message):
    __slots__ = ["failure", "index"]
    FAILURE_FIELD_NUMBER: _ClassVar[int]
    INDEX_FIELD_NUMBER: _ClassVar[int]
    failure: Failure
    index: int
    def __init__(self, index: _Optional[int] = ..., failure: _Optional[_Union[Failure, _Mapping]] = ...) -> None: ...

class SettleRequest(_message.Message):
    __slots__ = ["acks", "done", "extends", "nacks", "queue", "releases", "sequence"]
    ACKS_FIELD_NUMBER: _ClassVar[int]
    DONE_FIELD_NUMBER: _ClassVar[int]
    EXTENDS_FIELD_NUMBER: _ClassVar[int]
    NACKS_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    RELEASES_FIELD_NUMBER: _ClassVar[int]
    SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    acks: _containers.RepeatedScalarFieldContainer[bytes]
    done: _containers.RepeatedCompositeFieldContainer[Done]
    extends: _containers.RepeatedCompositeFieldContainer[Extend]
    nacks: _containers.RepeatedCompositeFieldContainer[Nack]
    queue: str
    releases: _containers.RepeatedScalarFieldContainer[bytes]
    sequence: int
    def __init__(self, sequence: _Optional[int] = ..., acks: _Optional[_Iterable[bytes]] = ..., nacks: _Optional[_Iterable[_Union[Nack, _Mapping]]] = ..., extends: _Optional[_Iterable[_Union[Extend, _Mapping]]] = ..., done: _Optional[_Iterable[_Union[Done, _Mapping]]] = ..., queue: _Optional[str] = ..., releases: _Optional[_Iterable[bytes]] = ...) -> None: ...

class SettleResponse(_message.Message):
    __slots__ = ["failure", "failures", "nack_results", "results", "sequence"]
    FAILURES_FIELD_NUMBER: _ClassVar[int]
    FAILURE_FIELD_NUMBER: _ClassVar[int]
    NACK_RESULTS_FIELD_NUMBER: _ClassVar[int]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    failure: Failure
    failures: _containers.RepeatedCompositeFieldContainer[SettleFailure]
    nack_results: _containers.RepeatedScalarFieldContainer[NackResult]
    results: _containers.RepeatedScalarFieldContainer[SettleStatus]
    sequence: int
    def __init__(self, sequence: _Optional[int] = ..., results: _Optional[_Iterable[_Union[SettleStatus, str]]] = ..., failures: _Optional[_Iterable[_Union[SettleFailure, _Mapping]]] = ..., failure: _Optional[_Union[Failure, _Mapping]] = ..., nack_results: _Optional[_Iterable[_Union[NackResult, str]]] = ...) -> None: ...

class Snooze(_message.Message):
    __slots__ = ["delay_ms"]
    DELAY_MS_FIELD_NUMBER: _ClassVar[int]
    delay_ms: int
    def __init__(self, delay_ms: _Optional[int] = ...) -> None: ...

class SubscribeOpen(_message.Message):
    __slots__ = ["queue", "worker"]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    WORKER_FIELD_NUMBER: _ClassVar[int]
    queue: str
    worker: WorkerInfo
    def __init__(self, queue: _Optional[str] = ..., worker: _Optional[_Union[WorkerInfo, _Mapping]] = ...) -> None: ...

class SubscribeRequest(_message.Message):
    __slots__ = ["abandoned_handlers", "client_time_ms", "credit", "open", "settle", "started"]
    ABANDONED_HANDLERS_FIELD_NUMBER: _ClassVar[int]
    CLIENT_TIME_MS_FIELD_NUMBER: _ClassVar[int]
    CREDIT_FIELD_NUMBER: _ClassVar[int]
    OPEN_FIELD_NUMBER: _ClassVar[int]
    SETTLE_FIELD_NUMBER: _ClassVar[int]
    STARTED_FIELD_NUMBER: _ClassVar[int]
    abandoned_handlers: int
    client_time_ms: int
    credit: int
    open: SubscribeOpen
    settle: SettleRequest
    started: bytes
    def __init__(self, open: _Optional[_Union[SubscribeOpen, _Mapping]] = ..., credit: _Optional[int] = ..., settle: _Optional[_Union[SettleRequest, _Mapping]] = ..., started: _Optional[bytes] = ..., client_time_ms: _Optional[int] = ..., abandoned_handlers: _Optional[int] = ...) -> None: ...

class SubscribeResponse(_message.Message):
    __slots__ = ["deliveries", "settled", "stopped"]
    DELIVERIES_FIELD_NUMBER: _ClassVar[int]
    SETTLED_FIELD_NUMBER: _ClassVar[int]
    STOPPED_FIELD_NUMBER: _ClassVar[int]
    deliveries: _containers.RepeatedCompositeFieldContainer[Delivery]
    settled: _containers.RepeatedCompositeFieldContainer[SettleResponse]
    stopped: _containers.RepeatedScalarFieldContainer[bytes]
    def __init__(self, deliveries: _Optional[_Iterable[_Union[Delivery, _Mapping]]] = ..., settled: _Optional[_Iterable[_Union[SettleResponse, _Mapping]]] = ..., stopped: _Optional[_Iterable[bytes]] = ...) -> None: ...

class WorkerInfo(_message.Message):
    __slots__ = ["client", "concurrency", "name"]
    CLIENT_FIELD_NUMBER: _ClassVar[int]
    CONCURRENCY_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    client: str
    concurrency: int
    name: str
    def __init__(self, name: _Optional[str] = ..., concurrency: _Optional[int] = ..., client: _Optional[str] = ...) -> None: ...

class CancelResult(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class JobState(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class OnConflict(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class PublishStatus(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class ErrorReason(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class NackResult(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class SettleStatus(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []
