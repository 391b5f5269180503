package dev.vez.ports.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.consensus.ProposalResult.Committed;
import dev.vez.ports.consensus.RecordingListener.Heard;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** The nodes of one group in a test, and the entries that they have acknowledged. */
final class ReplicaCluster {

  /** A leader and its term. It can lose the leadership at any time. */
  record Leadership(Replica leader, long term) {}

  private static final int GROUP = 1;

  /** A busy machine disturbs some attempts. If all are disturbed, the cause is a bug. */
  private static final int ATTEMPTS_MAX = 10;

  private final LongFunction<ReplicatedLogFactory> opener;
  private final LongFunction<String> addresses;
  private final Consumer<BooleanSupplier> await;
  private final Consumer<List<Runnable>> all;
  private final SortedMap<Long, Replica> replicas = new TreeMap<>();
  private final SortedMap<Long, Heard> answered = new TreeMap<>();
  private final List<Replica> deleted = new ArrayList<>();
  private int lastText;

  /**
   * @param opener opens the consensus of a node, based on the files of its earlier runs
   * @param await waits until a condition is true
   * @param all runs independent tasks, and returns when all are complete
   */
  ReplicaCluster(
      LongFunction<ReplicatedLogFactory> opener,
      LongFunction<String> addresses,
      Consumer<BooleanSupplier> await,
      Consumer<List<Runnable>> all) {
    this.opener = opener;
    this.addresses = addresses;
    this.await = await;
    this.all = all;
  }

  /** Starts nodes 1 to {@code count}, which form the group. */
  void startVoters(int count) {
    for (long nodeId = 1; nodeId <= count; nodeId++) {
      replicas.put(nodeId, new Replica(nodeId, 1));
    }
    runAll(replicas.values().stream().<Runnable>map(it -> () -> start(it)).toList());
  }

  /** Starts a node that waits until it is added. */
  Replica startStranger(long nodeId) {
    return startNew(nodeId, List.of());
  }

  /** Starts a node with an empty store. */
  Replica startNew(long nodeId, List<GroupMember> initialMembers) {
    Replica replica = new Replica(nodeId, incarnationOf(nodeId));
    replicas.put(nodeId, replica);
    start(replica, initialMembers);
    return replica;
  }

  void start(Replica replica) {
    start(replica, replicas.keySet().stream().map(this::voter).toList());
  }

  void start(Replica replica, List<GroupMember> initialMembers) {
    replica.start(opener.apply(replica.nodeId()), GROUP, initialMembers);
  }

  /** Deletes a running replica. The next one on its node is a new incarnation. */
  void delete(long nodeId) {
    replica(nodeId).stop();
    deleted.add(replicas.remove(nodeId));
    try (ReplicatedLogFactory groups = opener.apply(nodeId)) {
      groups.delete(GROUP);
    }
  }

  private long incarnationOf(long nodeId) {
    return 1 + deleted.stream().filter(it -> it.nodeId() == nodeId).count();
  }

  Replica replica(long nodeId) {
    return Objects.requireNonNull(replicas.get(nodeId));
  }

  GroupMember voter(long nodeId) {
    return new GroupMember(
        nodeId, incarnationOf(nodeId), addresses.apply(nodeId), GroupMember.Role.VOTER);
  }

  GroupMember learner(long nodeId) {
    return voter(nodeId).as(GroupMember.Role.LEARNER);
  }

  Collection<Replica> replicas() {
    return replicas.values();
  }

  List<Replica> running() {
    return replicas.values().stream().filter(Replica::isRunning).toList();
  }

  /** Stops all running nodes. */
  void close() {
    runAll(running().stream().<Runnable>map(it -> it::stop).toList());
  }

  void await(BooleanSupplier condition) {
    try {
      await.accept(condition);
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "; nodes:" + describe(), e);
    }
  }

  <T> T await(CompletableFuture<T> future) {
    await(future::isDone);
    return future.join();
  }

  /**
   * Waits until a running node is the leader. If there are several, returns the one with the
   * highest term.
   */
  Replica awaitLeader() {
    return awaitLeadership().leader();
  }

  Leadership awaitLeadership() {
    return awaitLeadershipAfter(0);
  }

  /** Waits until a running node is the leader in a term after {@code term}. */
  Leadership awaitLeadershipAfter(long term) {
    List<Leadership> found = new ArrayList<>();
    await(
        () -> {
          running().stream()
              .map(it -> new Leadership(it, it.leaderTerm()))
              .filter(it -> it.term() > term)
              .forEach(found::add);
          return !found.isEmpty();
        });
    return Collections.max(found, Comparator.comparingLong(Leadership::term));
  }

  /**
   * Whether a leadership has lasted until now. Only a commit in its term proves this: a library may
   * fail the requests of a deposed leader before it tells the listener.
   */
  boolean hasLasted(Leadership leadership) {
    return propose(leadership.leader(), leadership.term(), 1, 0) == 1;
  }

  /**
   * Repeats an attempt that an election has disturbed. Failed assertions are never repeated.
   *
   * @param attempt returns nothing if it was disturbed
   */
  <T> T untilUndisturbed(Function<Leadership, Optional<T>> attempt) {
    for (int i = 0; i < ATTEMPTS_MAX; i++) {
      Optional<T> result = attempt.apply(awaitLeadership());
      if (result.isPresent()) {
        return result.get();
      }
      finishInheritedChange();
    }
    throw new AssertionError(
        "The leader changed in each of " + ATTEMPTS_MAX + " attempts; nodes:" + describe());
  }

  /** Returns an observation during which the leader did not change. */
  <T> T underOneLeader(Function<Leadership, T> observation) {
    return untilUndisturbed(it -> Optional.of(observation.apply(it)).filter(_ -> hasLasted(it)));
  }

  /**
   * A new leader rejects membership changes until it has committed both steps of one that its
   * predecessor began.
   */
  void finishInheritedChange() {
    write(1);
    write(1);
  }

  List<Replica> followers() {
    return others(awaitLeader());
  }

  /** Returns all running nodes but one. */
  List<Replica> others(Replica replica) {
    return running().stream().filter(it -> it != replica).toList();
  }

  /**
   * Writes entries one after the other, whichever node is the leader. Returns once all are
   * acknowledged.
   */
  void write(int count) {
    write(count, 0);
  }

  /**
   * Writes entries one after the other, whichever node is the leader. Returns once all are
   * acknowledged. An entry with an unknown outcome is replaced by another one.
   *
   * @param bytes minimum size of each entry; 0 for a short text
   */
  void write(int count, int bytes) {
    int missing = count;
    while (missing > 0) {
      Leadership current = awaitLeadership();
      missing -= propose(current.leader(), current.term(), missing, bytes);
    }
  }

  /**
   * Like {@link #write}, for tests that depend on the length of the log: a leader change adds at
   * most one entry with an unknown outcome.
   */
  void writeOneByOne(int count, int bytes) {
    for (int i = 0; i < count; i++) {
      write(1, bytes);
    }
  }

  private int propose(Replica leader, long term, int count, int bytes) {
    List<String> texts = new ArrayList<>();
    List<CompletableFuture<ProposalResult>> answers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] entry = nextText(bytes);
      texts.add(ReplicaListener.textOf(entry));
      answers.add(leader.propose(term, entry));
    }
    int committed = 0;
    for (int i = 0; i < count; i++) {
      if (await(answers.get(i)) instanceof Committed(long index, long stamped) && stamped == term) {
        noteAnswered(new Heard(index, stamped, texts.get(i)));
        committed++;
      }
    }
    return committed;
  }

  void noteAnswered(Heard entry) {
    assertThat(answered.put(entry.index(), entry)).as("entry replaced by %s", entry).isNull();
  }

  /** Returns a text that was not proposed before, padded to a size. */
  byte[] nextText(int bytes) {
    lastText++;
    byte[] text = ("entry " + lastText).getBytes(StandardCharsets.UTF_8);
    return text.length >= bytes ? text : Arrays.copyOf(text, bytes);
  }

  /**
   * Waits until all running nodes have all acknowledged entries. Fails if the nodes have different
   * entries.
   */
  void assertAgreed() {
    assertAgreed(running());
  }

  void assertAgreed(List<Replica> members) {
    if (!answered.isEmpty()) {
      await(
          () -> members.stream().allMatch(it -> it.disk().applied().index() >= answered.lastKey()));
    }
    for (Replica member : members) {
      // AssertJ's containsAll takes quadratic time.
      Set<Heard> stored = new HashSet<>(member.disk().entries());
      assertThat(answered.values())
          .as("acknowledged entries that node %d lacks", member.nodeId())
          .filteredOn(it -> !stored.contains(it))
          .isEmpty();
    }
    List<List<Heard>> held = new ArrayList<>();
    members.forEach(it -> held.add(it.disk().entries()));
    int common = held.stream().mapToInt(List::size).min().orElse(0);
    assertThat(held.stream().map(entries -> entries.subList(0, common)).distinct()).hasSize(1);
  }

  /** Checks the rules that hold in every test. Call this after {@link #close}. */
  void assertNoViolations() {
    List<Replica> ever = Stream.concat(deleted.stream(), replicas.values().stream()).toList();
    assertThat(ever).allSatisfy(it -> assertThat(it.violations()).isEmpty());
    assertThat(ever.stream().flatMap(Replica::termsLed))
        .as("terms of all leaders")
        .doesNotHaveDuplicates();
    assertThat(refusedAndHeld()).as("reported as not appended, but committed").isEmpty();
  }

  /** Returns entries that some node has although they were reported as not appended. */
  List<String> refusedAndHeld() {
    Set<String> refused = new HashSet<>();
    replicas.values().forEach(it -> refused.addAll(it.refused()));
    return replicas.values().stream()
        .flatMap(it -> it.disk().entries().stream())
        .map(Heard::text)
        .filter(refused::contains)
        .distinct()
        .toList();
  }

  private String describe() {
    StringBuilder text = new StringBuilder();
    for (Replica each : running()) {
      text.append("\n  ").append(each.nodeId()).append(" leads in ").append(each.leaderTerm());
      text.append(", has ").append(each.disk().applied()).append(", ").append(each.group().view());
      text.append(", violations ").append(each.violations());
    }
    return text.append("\n  answered up to ").append(lastAnswered()).toString();
  }

  private void runAll(List<Runnable> tasks) {
    all.accept(tasks);
  }

  /** Returns the log index of the last acknowledged entry, 0 if there is none. */
  long lastAnswered() {
    return answered.isEmpty() ? 0 : answered.lastKey();
  }
}
