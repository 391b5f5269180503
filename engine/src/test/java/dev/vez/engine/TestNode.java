package dev.vez.engine;

import dev.vez.domain.config.ConfigLimits;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.engine.admin.AdminOptions;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.group.GroupOptions;
import dev.vez.engine.hooks.HookOptions;
import dev.vez.engine.hooks.OnScriptError;
import dev.vez.engine.node.Node;
import dev.vez.engine.standalone.StandaloneLog;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishSequence;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.api.QueueStats;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.hooks.FakeHookCompiler;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.ClockOffsetStore;
import dev.vez.ports.runtime.FakeCronParser;
import dev.vez.ports.runtime.SeededRandomSource;
import dev.vez.ports.runtime.VirtualProcess;
import dev.vez.ports.runtime.VirtualScheduler;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.FakeFreeSpace;
import dev.vez.ports.storage.ForwardingStores;
import dev.vez.ports.storage.InMemoryNodeFiles;
import dev.vez.ports.storage.InMemoryStateStore;
import dev.vez.ports.storage.InMemoryStateStores;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreWrite;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A standalone node in virtual time. Its disk survives crashes. */
public final class TestNode {

  /**
   * Limits are small, so that tests reach the maximum size of an entry and deliveries read from the
   * store. Unapplied entries are not limited by size, because the only thread could not wait.
   */
  public static final EngineOptions OPTIONS =
      new EngineOptions(
          new GroupOptions(8, 4_096, 2, 4, 1 << 29, 100, 0, false),
          2_000,
          RequestLimits.DEFAULT,
          new HookOptions(2, 100, 512 << 10, OnScriptError.DEFAULT, true),
          new AdminOptions(3, new ConfigLimits(5, 300)),
          GroupSettings.DEFAULT,
          10_000,
          1_000,
          5_000,
          MachineVersion.NEWEST);

  public final VirtualScheduler scheduler;
  public final InMemoryStateStores disk = new InMemoryStateStores();
  public final InMemoryNodeFiles files = new InMemoryNodeFiles();
  public final ClockOffsetStore clockOffset = files.clockOffset(0);
  public final FakeFreeSpace freeSpace = new FakeFreeSpace();

  /** Disk space of deleted messages that was not reclaimed yet. */
  public long deletedBytes;

  /** Number of attempts to reclaim disk space. */
  public int reclaims;

  public final FakeHookCompiler hooks = new FakeHookCompiler();
  private @Nullable InMemoryStateStore store;
  private EngineOptions options;
  private ReplicatedLogFactory consensus = (group, applied, members) -> new StandaloneLog(applied);
  public final RecordingTelemetry telemetry = new RecordingTelemetry();
  private VirtualProcess process;
  private Node broker;

  /** Outlives a process, because the next one may create message IDs in the same millisecond. */
  private final SeededRandomSource random = new SeededRandomSource(1);

  private CompletionStage<Void> ready = new CompletableFuture<>();

  public TestNode() {
    this(new VirtualScheduler(), OPTIONS);
  }

  public TestNode(VirtualScheduler scheduler, EngineOptions options) {
    this.scheduler = scheduler;
    this.options = options;
    this.process = scheduler.process();
    this.broker = newBroker();
  }

  /** Creates a node and starts it. */
  public static TestNode started() {
    TestNode node = new TestNode();
    node.start();
    return node;
  }

  /** Creates a node with a queue and starts it. */
  public static TestNode withQueue(String queue) {
    TestNode node = started();
    node.createQueue(queue);
    return node;
  }

  /** Starts the node and runs it until it accepts calls. */
  public void start() {
    beginStart();
    scheduler.runUntil(() -> ready.toCompletableFuture().isDone());
    ready.toCompletableFuture().join();
  }

  public void beginStart() {
    ready = broker.start();
  }

  public CompletionStage<Void> ready() {
    return ready;
  }

  /** Shuts the node down regularly. */
  public void stop() {
    CompletableFuture<Void> stopped = broker.stop().toCompletableFuture();
    scheduler.runUntil(stopped::isDone);
    stopped.join();
  }

  /** Simulates a power loss. {@code survivors} chooses how much of the unsynced data survives. */
  public void crash(IntUnaryOperator survivors) {
    process.crash();
    disk.crash(survivors);
  }

  /** Creates a new process on the same disk, without starting it. */
  public void replaceProcess() {
    process = scheduler.process();
    broker = newBroker();
  }

  /** Simulates a power loss that loses all unsynced data, and restarts the node. */
  public void crashAndRestart() {
    crash(unsynced -> 0);
    replaceProcess();
    start();
  }

  /**
   * Simulates a power loss that loses all unsynced data, and restarts the node with other options.
   */
  public void crashAndRestart(EngineOptions newOptions) {
    useOptions(newOptions);
    crashAndRestart();
  }

  /** Sets the options of the next process. */
  public void useOptions(EngineOptions newOptions) {
    options = newOptions;
  }

  public void useConsensus(ReplicatedLogFactory newConsensus) {
    consensus = newConsensus;
    broker = newBroker();
  }

  public GroupServices services() {
    return broker.defaultServices();
  }

  public Node broker() {
    return broker;
  }

  public VirtualProcess process() {
    return process;
  }

  public InMemoryStateStore store() {
    return Objects.requireNonNull(store, "Expected the store to be open");
  }

  /** Deletes payloads directly in the store, without the engine. */
  public void losePayloads() {
    AppliedPosition applied = store().applied();
    List<Mutation> losses =
        store().image().all(RecordKey.Type.PAYLOAD).stream()
            .<Mutation>map(record -> new Mutation.Remove(record.key()))
            .toList();
    // The next entry of the engine gets the index after this one.
    crash(unsynced -> unsynced);
    replaceProcess();
    var opened = disk.open(GroupId.DEFAULT.number());
    opened.write(new StoreWrite(new AppliedPosition(applied.index() + 1, applied.term()), losses));
    opened.sync();
    opened.close();
    start();
  }

  /** Creates a queue as {@code fila.v1} does, so its first retry has no delay. */
  public String createQueue(String name) {
    return accepted(services().admin().createQueue(new NewQueue(name, "", "", 0)));
  }

  /** Creates a queue with declared settings. */
  public String createQueue(String name, Settings settings) {
    accepted(change(SettingsChange.declare(Target.ofQueue(name), settings)));
    return name;
  }

  /** Declares or overrides settings. */
  public CompletionStage<Result<SettingsAdmin.View>> change(SettingsChange change) {
    return services().settings().change(change, /* isDryRun= */ false);
  }

  public String createQueue(String name, String onEnqueueScript) {
    return accepted(services().admin().createQueue(new NewQueue(name, onEnqueueScript, "", 0)));
  }

  public CompletableFuture<Result<MessageId>> publish(String queue, String body) {
    return publish(queue, body, 1);
  }

  public CompletableFuture<Result<MessageId>> publish(String queue, String body, long origin) {
    return publish(queue, message(Map.of("header", body), bytes(body)), origin);
  }

  /** Publishes a message as a unary call does. */
  public CompletableFuture<Result<MessageId>> publish(
      String queue, PublishInput.Message message, long origin) {
    return services()
        .messaging()
        .publish(PublishInput.of(queue, message, origin))
        .thenApply(result -> Result.single(result).map(PublishedMessage::id))
        .toCompletableFuture();
  }

  public CompletableFuture<Result<List<Result<MessageId>>>> publishAll(
      String queue, long origin, String... bodies) {
    return ids(services().messaging().publish(batch(queue, origin, bodies))).toCompletableFuture();
  }

  /** Returns only the IDs of messages, whether they are new or duplicates. */
  public static CompletionStage<Result<List<Result<MessageId>>>> ids(
      CompletionStage<Result<List<Result<PublishedMessage>>>> batch) {
    return batch.thenApply(
        result ->
            result.map(
                messages ->
                    messages.stream().map(each -> each.map(PublishedMessage::id)).toList()));
  }

  /** Messages with the given bodies, and a header with the same text. */
  public static PublishInput batch(String queue, long origin, String... bodies) {
    return new PublishInput(
        queue,
        Stream.of(bodies).map(body -> message(Map.of("header", body), bytes(body))).toList(),
        origin,
        new PublishSequence());
  }

  /** Messages with the given texts as idempotency keys and bodies. */
  public static PublishInput keyed(String queue, String... keys) {
    return new PublishInput(
        queue,
        Stream.of(keys)
            .map(
                key ->
                    new PublishInput.Message(
                        MessageContent.of(Map.of("header", key), bytes(key)), key))
            .toList(),
        1,
        new PublishSequence());
  }

  /** A message without an idempotency key. */
  public static PublishInput.Message message(Map<String, String> headers, Bytes payload) {
    return new PublishInput.Message(MessageContent.of(headers, payload), "");
  }

  /** Content that only has a job type, which must be short ASCII text. */
  public static MessageContent ofType(String type) {
    String typeField = "\u0082\u0001" + (char) type.length() + type; // Field 16 in protobuf.
    return new MessageContent(Bytes.wrap(typeField.getBytes(StandardCharsets.ISO_8859_1)));
  }

  /** A message without payload, whose headers have values of 8,000 characters. */
  public static PublishInput.Message withLargeHeaders(int count) {
    return message(
        IntStream.range(0, count)
            .boxed()
            .collect(Collectors.toMap(i -> "name-" + i, _ -> "v".repeat(8_000))),
        Bytes.EMPTY);
  }

  public MessageId published(String queue, String body) {
    return accepted(publish(queue, body));
  }

  /** Attaches a consumer. */
  public RecordingSink consume(String queue, int window, RecordingSink sink) {
    CompletableFuture<Result<Subscription>> result = consumeLater(queue, window, sink);
    accepted(result);
    return sink;
  }

  public RecordingSink consume(String queue, int window) {
    return consume(queue, window, new RecordingSink());
  }

  public CompletableFuture<Result<Subscription>> consumeLater(
      String queue, int window, RecordingSink sink) {
    return sink.consume(services().messaging(), queue, window).toCompletableFuture();
  }

  /** Subscribes a consumer with explicit credit. Its sink hands over every delivery at once. */
  public Subscription subscribe(SubscribeRequest request, RecordingSink sink) {
    Subscription subscription = accepted(services().messaging().subscribe(request, sink));
    sink.subscribed(subscription);
    return subscription;
  }

  /** Settles a message 1,500 times in one request, and publishes another one before the answer. */
  public List<Result<Settled>> settleManyAndPublish(String queue, Settlement settlement) {
    CompletionStage<Result<List<Result<Settled>>>> settled =
        services()
            .messaging()
            .settle(new SettleInput(queue, Collections.nCopies(1_500, settlement), false));
    accepted(publish(queue, "a"));
    return accepted(settled);
  }

  public CompletableFuture<Result<Settled>> ack(Delivery delivery) {
    return ack(delivery.queue(), delivery.message().id(), delivery.lease());
  }

  public CompletableFuture<Result<Settled>> ack(String queue, MessageId message) {
    return ack(queue, message, LeaseId.NONE);
  }

  public CompletableFuture<Result<Settled>> ack(String queue, MessageId message, LeaseId lease) {
    return settle(queue, new Settlement.Ack(new LeasedMessage(message, lease)));
  }

  public CompletableFuture<Result<Settled>> nack(
      String queue, MessageId message, LeaseId lease, String error) {
    return settle(queue, new Settlement.Nack(new LeasedMessage(message, lease), error));
  }

  public CompletableFuture<Result<Settled>> extend(
      String queue, MessageId message, LeaseId lease, long durationMillis) {
    return settle(queue, new Settlement.Extend(new LeasedMessage(message, lease), durationMillis));
  }

  /** Settles a message as a unary call does. */
  private CompletableFuture<Result<Settled>> settle(String queue, Settlement settlement) {
    return services()
        .messaging()
        .settle(SettleInput.of(queue, settlement))
        .thenApply(Result::single)
        .toCompletableFuture();
  }

  public QueueSummary summary(String queue) {
    return stats(queue).summary();
  }

  public QueueStats stats(String queue) {
    return accepted(services().admin().queueStats(queue));
  }

  public List<QueueSummary> queues() {
    return accepted(services().admin().listQueues());
  }

  /** Runs the node until a call is answered. */
  public <T> Result<T> await(CompletionStage<Result<T>> call) {
    CompletableFuture<Result<T>> future = call.toCompletableFuture();
    scheduler.runUntil(future::isDone);
    return future.join();
  }

  /** Runs the node until a call succeeds. Fails if it is rejected. */
  public <T> T accepted(CompletionStage<Result<T>> call) {
    return switch (await(call)) {
      case Result.Accepted<T>(var value) -> value;
      case Result.Rejected<T>(var reason) ->
          throw new AssertionError("Expected success, but got " + reason);
    };
  }

  /** Runs the node until a call is rejected. Fails if it succeeds. */
  public <T> Rejection rejected(CompletionStage<Result<T>> call) {
    return switch (await(call)) {
      case Result.Accepted<T>(var value) ->
          throw new AssertionError("Expected a rejection, but got " + value);
      case Result.Rejected<T>(var reason) -> reason;
    };
  }

  public static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private Node newBroker() {
    return new Node(
        new EnginePorts(
            process,
            files,
            process,
            process,
            random,
            new OpenedStores(),
            freeSpace,
            consensus,
            _ -> hooks,
            new FakeCronParser(),
            (_, _) -> {},
            telemetry),
        options,
        null,
        null);
  }

  /** Opens the store of the disk and remembers it. */
  private final class OpenedStores extends ForwardingStores {

    OpenedStores() {
      super(disk);
    }

    @Override
    public StateStore open(int group) {
      InMemoryStateStore opened = disk.open(group);
      store = opened;
      return opened;
    }

    @Override
    public void reclaim() {
      reclaims++;
      freeSpace.leave(freeSpace.bytes() + deletedBytes);
      deletedBytes = 0;
    }

    @Override
    public long messageBytes(int group, QueueId queue) {
      return disk.messageBytes(group, queue);
    }
  }
}
