package dev.vez.app.server;

import dagger.Module;
import dagger.Provides;
import dev.vez.adapters.luaj.LuaHookCompiler;
import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.app.config.AuthKeys;
import dev.vez.app.config.Config;
import dev.vez.app.config.ConfigKeys;
import dev.vez.app.runtime.DiskSpace;
import dev.vez.app.runtime.SecureRandomSource;
import dev.vez.app.runtime.SplittableRandomSource;
import dev.vez.app.runtime.SystemClock;
import dev.vez.app.runtime.ThreadExecutors;
import dev.vez.app.runtime.ThreadTimers;
import dev.vez.app.runtime.UnixCronParser;
import dev.vez.app.telemetry.BrokerTelemetry;
import dev.vez.engine.EngineOptions;
import dev.vez.engine.EnginePorts;
import dev.vez.engine.access.AccessOptions;
import dev.vez.engine.access.ClientAccess;
import dev.vez.engine.access.TokenHash;
import dev.vez.engine.node.Node;
import dev.vez.engine.standalone.StandaloneLog;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.RandomSource;
import dev.vez.ports.storage.StateStoreFactory;
import jakarta.inject.Singleton;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the node with its adapters: RocksDB, LuaJ and, in a cluster, a consensus library. */
@Module
final class EngineModule {

  private static final Logger LOG = LoggerFactory.getLogger(EngineModule.class);

  private EngineModule() {}

  private static void logUncaught(Thread thread, Throwable failure) {
    LOG.error("A task on thread {} failed", thread.getName(), failure);
  }

  @Provides
  @Singleton
  static Clock clock() {
    return new SystemClock();
  }

  @Provides
  @Singleton
  static ThreadTimers timers() {
    return new ThreadTimers(EngineModule::logUncaught);
  }

  @Provides
  @Singleton
  static StateStoreFactory stores(DataFolder folder, Config config) {
    return folder.openStores(
        new RocksDbOptions(
            config.isInCluster() ? Durability.LOG : Durability.WAL,
            config.get(ConfigKeys.STORE_BYTES),
            config.groupShares(),
            /* group= */ 0));
  }

  @Provides
  @Singleton
  static ReplicatedLogFactory consensus(
      DataFolder folder, Config config, Optional<ClusterMember> member) {
    return member
        .map(it -> ConsensusLibraries.member(it, config, folder.createPrivate(folder.consensus())))
        .orElse((group, applied, members) -> new StandaloneLog(applied));
  }

  @Provides
  @Singleton
  static ReplicaStatusLog health() {
    return new ReplicaStatusLog();
  }

  @Provides
  @Singleton
  static Node node(
      Clock clock,
      ThreadTimers timers,
      StateStoreFactory stores,
      ReplicatedLogFactory consensus,
      ReplicaStatusLog health,
      DataFolder folder,
      Config config,
      Optional<ClusterMember> member,
      BrokerTelemetry telemetry) {
    RandomSource random = new SplittableRandomSource();

    EnginePorts ports =
        new EnginePorts(
            clock,
            new DiskNodeFiles(folder.path(), folder.groups()),
            timers,
            new ThreadExecutors(EngineModule::logUncaught),
            random,
            stores,
            new DiskSpace(folder.path(), config.get(ConfigKeys.STORAGE_BYTES)),
            consensus,
            runtimeConfig ->
                new LuaHookCompiler(
                    EngineOptionsMapper.scriptLimits(config), runtimeConfig, random),
            new UnixCronParser(),
            health::changed,
            telemetry.telemetry());
    EngineOptions options = EngineOptionsMapper.config(config);
    return member
        .map(it -> new Node(ports, options, it.setup(), it.peers()))
        .orElseGet(() -> new Node(ports, options, null, null));
  }

  @Provides
  @Singleton
  static ClientAccess access(Node node, Config config) {
    String bootstrapKey = config.get(AuthKeys.BOOTSTRAP_KEY);
    return node.access(
        new AccessOptions(
            bootstrapKey.isEmpty() ? null : TokenHash.of(bootstrapKey),
            new SecureRandomSource(),
            EngineOptionsMapper.keysMax(),
            config.get(AuthKeys.SCRIPTS)));
  }
}
