package com.alipay.sofa.jraft.core;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/** Reads and replaces the configuration of a node, which JRaft 1.4.1 does not make public. */
public final class Configurations {

  private static final VarHandle CONF;

  static {
    try {
      CONF =
          MethodHandles.privateLookupIn(NodeImpl.class, MethodHandles.lookup())
              .findVarHandle(NodeImpl.class, "conf", ConfigurationEntry.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private Configurations() {}

  /** Returns the members, including voters that only the old part of a joint consensus has. */
  public static Configuration joint(NodeImpl node) {
    ConfigurationEntry entry = node.getConf();
    return entry == null || entry.getConf() == null
        ? new Configuration()
        : new Configuration(entry.listPeers(), entry.getConf().getLearners());
  }

  /**
   * Call this when a node has refused a pre-vote. A voter whose removal is not committed may be the
   * only one who can win (Ongaro 2014, section 4.2.2), but JRaft does not let it stand. In memory,
   * it therefore joins its own configuration again, by joint consensus.
   */
  public static void standAlthoughRemoved(NodeImpl node) {
    node.writeLock.lock();
    try {
      ConfigurationEntry entry = node.getConf();
      PeerId self = node.getServerId();
      if (node.getLeaderId() == null && !entry.contains(self) && !entry.containsLearner(self)) {
        Configuration joined = entry.getConf().copy();
        joined.addPeer(self.copy());
        // With an ID of no entry, JRaft returns to the configuration of its log at the next append.
        CONF.set(node, new ConfigurationEntry(new LogId(), joined, entry.getConf()));
      }
    } finally {
      node.writeLock.unlock();
    }
  }
}
