package dev.vez.systemtests.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * The fixture for brokers and clusters. It gives them folders and ports, and stops them after the
 * test, or after the last test of the class if its field is static.
 *
 * <pre>{@code
 * @RegisterExtension final Brokers brokers = new Brokers();
 *
 * brokers.shared();                                // one for each JVM; use newQueue()
 * brokers.start("queue.max_attempts=1");           // a broker of its own, in this JVM
 * brokers.create().asProcess("-Xmx128m").start();  // for signals, heap limits and old releases
 * brokers.cluster(3).start();                      // in this JVM
 * brokers.cluster(3).asProcesses().withFaultyNetwork().start();
 * }</pre>
 *
 * <p>After a failure, the data and the logs of the brokers stay in {@code target/brokers}. A test
 * also fails if a broker logs an error; see {@link ExpectErrors}.
 */
public final class Brokers
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {

  static final Path ROOT = Path.of("target", "brokers").toAbsolutePath();

  private static final AtomicInteger QUEUES = new AtomicInteger();

  private final Deque<AutoCloseable> created = new ConcurrentLinkedDeque<>();
  private final AtomicInteger folders = new AtomicInteger();
  private @Nullable ExtensionContext owner;
  private @Nullable Path folder;
  private volatile boolean hasFailed;

  /**
   * Returns the standalone broker with default settings that all tests of this JVM share. Tests
   * must not stop or configure it, and use only queues named by {@link #newQueue}.
   */
  public Broker shared() {
    return context()
        .getRoot()
        .getStore(ExtensionContext.Namespace.GLOBAL)
        .computeIfAbsent(Shared.class, _ -> new Shared(newFolder("shared")), Shared.class)
        .broker;
  }

  /** Returns a queue name that no other test of this JVM uses. Does not create the queue. */
  public static String newQueue() {
    return "queue-" + QUEUES.incrementAndGet();
  }

  /** Starts a standalone broker in this JVM, with an empty data folder. */
  public Broker start(String... settings) {
    return create().start(settings);
  }

  /** Prepares a standalone broker with an empty data folder. */
  public Broker create() {
    return at(folder().resolve("broker-" + folders.incrementAndGet()));
  }

  /** Prepares a standalone broker with this data folder. */
  public Broker at(Path dataFolder) {
    return closeLater(new Broker(dataFolder, folder()));
  }

  /** Prepares nodes 1 to {@code nodes} of a cluster. Node 1 is the founder. */
  public Cluster cluster(int nodes) {
    return new Cluster(this, folder().resolve("cluster-" + folders.incrementAndGet()), nodes);
  }

  /** Closes a resource at the end, before everything that was created earlier. */
  public <T extends AutoCloseable> T closeLater(T resource) {
    created.push(resource);
    return resource;
  }

  /** An existing folder, which is deleted at the end unless a test has failed. */
  public synchronized Path folder() {
    if (folder == null) {
      folder = newFolder(context().getRequiredTestClass().getSimpleName());
    }
    return folder;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    beforeEach(context);
  }

  @Override
  public synchronized void beforeEach(ExtensionContext context) {
    if (owner == null) {
      owner = context;
      hasFailed = false;
    }
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    hasFailed |= LoggedErrors.hasUnexpected();
    hasFailed |=
        context
            .getExecutionException()
            .filter(e -> !(e instanceof TestAbortedException))
            .isPresent();
    if (context.equals(context())) {
      close();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws Exception {
    afterEach(context);
  }

  private synchronized ExtensionContext context() {
    if (owner == null) {
      throw new IllegalStateException("Use the field only in tests, and add @RegisterExtension");
    }
    return owner;
  }

  private void close() throws Exception {
    try {
      closeAll();
    } finally {
      Path used;
      synchronized (this) {
        used = folder;
        folder = null;
        owner = null;
      }
      if (used != null && (hasFailed || LoggedErrors.hasUnexpected())) {
        System.out.println("The data and logs of the brokers are in " + used);
      } else if (used != null) {
        Folders.delete(used);
      }
    }
  }

  /** Closes all resources, even if some of them fail. */
  private void closeAll() throws Exception {
    if (!created.isEmpty()) {
      try {
        created.pop().close();
      } finally {
        closeAll();
      }
    }
  }

  private static Path newFolder(String name) {
    try {
      return Files.createTempDirectory(Files.createDirectories(ROOT), name + "-");
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot create a folder in " + ROOT, e);
    }
  }

  /** JUnit closes it after the last test. */
  private static final class Shared implements AutoCloseable {

    private final Broker broker;

    Shared(Path folder) {
      broker = Broker.at(folder).start();
    }

    @Override
    public void close() {
      broker.close();
      Folders.delete(broker.dataFolder());
    }
  }
}
