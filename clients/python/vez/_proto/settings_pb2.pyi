from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DECLARE_MODE_CREATE: DeclareMode
DECLARE_MODE_MERGE: DeclareMode
DECLARE_MODE_UNSPECIFIED: DeclareMode
DESCRIPTOR: _descriptor.FileDescriptor
SCRIPT_STATE_ACTIVE: ScriptState
SCRIPT_STATE_BROKEN: ScriptState
SCRIPT_STATE_OFF: ScriptState
SCRIPT_STATE_UNSPECIFIED: ScriptState

class DeclareRequest(_message.Message):
    __slots__ = ["clear", "dry_run", "mode", "settings", "target"]
    CLEAR_FIELD_NUMBER: _ClassVar[int]
    DRY_RUN_FIELD_NUMBER: _ClassVar[int]
    MODE_FIELD_NUMBER: _ClassVar[int]
    SETTINGS_FIELD_NUMBER: _ClassVar[int]
    TARGET_FIELD_NUMBER: _ClassVar[int]
    clear: _containers.RepeatedScalarFieldContainer[str]
    dry_run: bool
    mode: DeclareMode
    settings: Settings
    target: Target
    def __init__(self, target: _Optional[_Union[Target, _Mapping]] = ..., settings: _Optional[_Union[Settings, _Mapping]] = ..., dry_run: bool = ..., mode: _Optional[_Union[DeclareMode, str]] = ..., clear: _Optional[_Iterable[str]] = ...) -> None: ...

class DescribeSettingsRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class DescribeSettingsResponse(_message.Message):
    __slots__ = ["settings"]
    SETTINGS_FIELD_NUMBER: _ClassVar[int]
    settings: _containers.RepeatedCompositeFieldContainer[SettingDescription]
    def __init__(self, settings: _Optional[_Iterable[_Union[SettingDescription, _Mapping]]] = ...) -> None: ...

class LaneLimits(_message.Message):
    __slots__ = ["concurrency", "rate"]
    CONCURRENCY_FIELD_NUMBER: _ClassVar[int]
    RATE_FIELD_NUMBER: _ClassVar[int]
    concurrency: int
    rate: float
    def __init__(self, concurrency: _Optional[int] = ..., rate: _Optional[float] = ...) -> None: ...

class Limits(_message.Message):
    __slots__ = ["backlog", "burst", "concurrency", "rate"]
    BACKLOG_FIELD_NUMBER: _ClassVar[int]
    BURST_FIELD_NUMBER: _ClassVar[int]
    CONCURRENCY_FIELD_NUMBER: _ClassVar[int]
    RATE_FIELD_NUMBER: _ClassVar[int]
    backlog: int
    burst: float
    concurrency: int
    rate: float
    def __init__(self, concurrency: _Optional[int] = ..., rate: _Optional[float] = ..., burst: _Optional[float] = ..., backlog: _Optional[int] = ...) -> None: ...

class ListSettingsRequest(_message.Message):
    __slots__ = ["only_limits", "page_token", "queue"]
    ONLY_LIMITS_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    only_limits: bool
    page_token: str
    queue: str
    def __init__(self, queue: _Optional[str] = ..., only_limits: bool = ..., page_token: _Optional[str] = ...) -> None: ...

class ListSettingsResponse(_message.Message):
    __slots__ = ["next_page_token", "targets"]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    TARGETS_FIELD_NUMBER: _ClassVar[int]
    next_page_token: str
    targets: _containers.RepeatedCompositeFieldContainer[SettingsView]
    def __init__(self, targets: _Optional[_Iterable[_Union[SettingsView, _Mapping]]] = ..., next_page_token: _Optional[str] = ...) -> None: ...

class OverrideRequest(_message.Message):
    __slots__ = ["clear", "dry_run", "settings", "target"]
    CLEAR_FIELD_NUMBER: _ClassVar[int]
    DRY_RUN_FIELD_NUMBER: _ClassVar[int]
    SETTINGS_FIELD_NUMBER: _ClassVar[int]
    TARGET_FIELD_NUMBER: _ClassVar[int]
    clear: _containers.RepeatedScalarFieldContainer[str]
    dry_run: bool
    settings: Settings
    target: Target
    def __init__(self, target: _Optional[_Union[Target, _Mapping]] = ..., settings: _Optional[_Union[Settings, _Mapping]] = ..., clear: _Optional[_Iterable[str]] = ..., dry_run: bool = ...) -> None: ...

class QueueScript(_message.Message):
    __slots__ = ["function", "reason", "state"]
    FUNCTION_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    function: str
    reason: str
    state: ScriptState
    def __init__(self, function: _Optional[str] = ..., state: _Optional[_Union[ScriptState, str]] = ..., reason: _Optional[str] = ...) -> None: ...

class SettingDescription(_message.Message):
    __slots__ = ["choices", "default_value", "expected", "help", "name", "requires_global_admin", "targets", "type"]
    CHOICES_FIELD_NUMBER: _ClassVar[int]
    DEFAULT_VALUE_FIELD_NUMBER: _ClassVar[int]
    EXPECTED_FIELD_NUMBER: _ClassVar[int]
    HELP_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    REQUIRES_GLOBAL_ADMIN_FIELD_NUMBER: _ClassVar[int]
    TARGETS_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    choices: _containers.RepeatedScalarFieldContainer[str]
    default_value: str
    expected: str
    help: str
    name: str
    requires_global_admin: bool
    targets: _containers.RepeatedScalarFieldContainer[str]
    type: str
    def __init__(self, name: _Optional[str] = ..., targets: _Optional[_Iterable[str]] = ..., type: _Optional[str] = ..., expected: _Optional[str] = ..., choices: _Optional[_Iterable[str]] = ..., default_value: _Optional[str] = ..., help: _Optional[str] = ..., requires_global_admin: bool = ...) -> None: ...

class Settings(_message.Message):
    __slots__ = ["attributes", "backlog", "burst", "concurrency", "dead_letter_queue", "delay_ms", "fair_by", "idempotency_scope", "idempotency_window_ms", "keep_order", "max_attempts", "max_per_consumer", "on_enqueue", "on_failure", "paused", "per_lane", "per_tenant", "rate", "require_tenant", "retry_delays_ms", "shared_limits", "tags", "timeout_ms", "ttl_ms", "visibility_timeout_ms", "weight"]
    class AttributesEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    class TagsEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    ATTRIBUTES_FIELD_NUMBER: _ClassVar[int]
    BACKLOG_FIELD_NUMBER: _ClassVar[int]
    BURST_FIELD_NUMBER: _ClassVar[int]
    CONCURRENCY_FIELD_NUMBER: _ClassVar[int]
    DEAD_LETTER_QUEUE_FIELD_NUMBER: _ClassVar[int]
    DELAY_MS_FIELD_NUMBER: _ClassVar[int]
    FAIR_BY_FIELD_NUMBER: _ClassVar[int]
    IDEMPOTENCY_SCOPE_FIELD_NUMBER: _ClassVar[int]
    IDEMPOTENCY_WINDOW_MS_FIELD_NUMBER: _ClassVar[int]
    KEEP_ORDER_FIELD_NUMBER: _ClassVar[int]
    MAX_ATTEMPTS_FIELD_NUMBER: _ClassVar[int]
    MAX_PER_CONSUMER_FIELD_NUMBER: _ClassVar[int]
    ON_ENQUEUE_FIELD_NUMBER: _ClassVar[int]
    ON_FAILURE_FIELD_NUMBER: _ClassVar[int]
    PAUSED_FIELD_NUMBER: _ClassVar[int]
    PER_LANE_FIELD_NUMBER: _ClassVar[int]
    PER_TENANT_FIELD_NUMBER: _ClassVar[int]
    RATE_FIELD_NUMBER: _ClassVar[int]
    REQUIRE_TENANT_FIELD_NUMBER: _ClassVar[int]
    RETRY_DELAYS_MS_FIELD_NUMBER: _ClassVar[int]
    SHARED_LIMITS_FIELD_NUMBER: _ClassVar[int]
    TAGS_FIELD_NUMBER: _ClassVar[int]
    TIMEOUT_MS_FIELD_NUMBER: _ClassVar[int]
    TTL_MS_FIELD_NUMBER: _ClassVar[int]
    VISIBILITY_TIMEOUT_MS_FIELD_NUMBER: _ClassVar[int]
    WEIGHT_FIELD_NUMBER: _ClassVar[int]
    attributes: _containers.ScalarMap[str, str]
    backlog: int
    burst: float
    concurrency: int
    dead_letter_queue: str
    delay_ms: int
    fair_by: str
    idempotency_scope: str
    idempotency_window_ms: int
    keep_order: bool
    max_attempts: int
    max_per_consumer: int
    on_enqueue: str
    on_failure: str
    paused: bool
    per_lane: LaneLimits
    per_tenant: Limits
    rate: float
    require_tenant: bool
    retry_delays_ms: _containers.RepeatedScalarFieldContainer[int]
    shared_limits: _containers.RepeatedScalarFieldContainer[str]
    tags: _containers.ScalarMap[str, str]
    timeout_ms: int
    ttl_ms: int
    visibility_timeout_ms: int
    weight: int
    def __init__(self, visibility_timeout_ms: _Optional[int] = ..., timeout_ms: _Optional[int] = ..., max_attempts: _Optional[int] = ..., retry_delays_ms: _Optional[_Iterable[int]] = ..., delay_ms: _Optional[int] = ..., ttl_ms: _Optional[int] = ..., fair_by: _Optional[str] = ..., keep_order: bool = ..., idempotency_scope: _Optional[str] = ..., require_tenant: bool = ..., shared_limits: _Optional[_Iterable[str]] = ..., max_per_consumer: _Optional[int] = ..., on_enqueue: _Optional[str] = ..., on_failure: _Optional[str] = ..., per_tenant: _Optional[_Union[Limits, _Mapping]] = ..., paused: bool = ..., concurrency: _Optional[int] = ..., rate: _Optional[float] = ..., burst: _Optional[float] = ..., backlog: _Optional[int] = ..., weight: _Optional[int] = ..., dead_letter_queue: _Optional[str] = ..., idempotency_window_ms: _Optional[int] = ..., tags: _Optional[_Mapping[str, str]] = ..., attributes: _Optional[_Mapping[str, str]] = ..., per_lane: _Optional[_Union[LaneLimits, _Mapping]] = ...) -> None: ...

class SettingsView(_message.Message):
    __slots__ = ["declared", "effective", "hidden", "overridden", "scripts", "target"]
    DECLARED_FIELD_NUMBER: _ClassVar[int]
    EFFECTIVE_FIELD_NUMBER: _ClassVar[int]
    HIDDEN_FIELD_NUMBER: _ClassVar[int]
    OVERRIDDEN_FIELD_NUMBER: _ClassVar[int]
    SCRIPTS_FIELD_NUMBER: _ClassVar[int]
    TARGET_FIELD_NUMBER: _ClassVar[int]
    declared: Settings
    effective: Settings
    hidden: _containers.RepeatedScalarFieldContainer[str]
    overridden: Settings
    scripts: _containers.RepeatedCompositeFieldContainer[QueueScript]
    target: Target
    def __init__(self, target: _Optional[_Union[Target, _Mapping]] = ..., declared: _Optional[_Union[Settings, _Mapping]] = ..., overridden: _Optional[_Union[Settings, _Mapping]] = ..., effective: _Optional[_Union[Settings, _Mapping]] = ..., hidden: _Optional[_Iterable[str]] = ..., scripts: _Optional[_Iterable[_Union[QueueScript, _Mapping]]] = ...) -> None: ...

class Target(_message.Message):
    __slots__ = ["limit", "queue", "tenant"]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    TENANT_FIELD_NUMBER: _ClassVar[int]
    limit: str
    queue: str
    tenant: str
    def __init__(self, queue: _Optional[str] = ..., tenant: _Optional[str] = ..., limit: _Optional[str] = ...) -> None: ...

class DeclareMode(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class ScriptState(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []
