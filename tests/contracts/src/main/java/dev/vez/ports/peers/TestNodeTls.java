package dev.vez.ports.peers;

import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** Test certificates for nodes 1 to 3, which trust only each other. */
public final class TestNodeTls {

  /**
   * Created by {@code keytool -genkeypair -keyalg EC -validity 36500 -dname "CN=node 1" -ext
   * san=uri:vez:node:1 -alias node-1}, and likewise for the other nodes.
   */
  private static final String FILE = "nodes.p12";

  private static final char[] PASSWORD = "not a secret".toCharArray();

  /** Decrypting a key takes longer than most tests. */
  private static final Map<Long, NodeTls> LOADED = new ConcurrentHashMap<>();

  private TestNodeTls() {}

  /** Returns the settings of a node. */
  public static NodeTls of(long nodeId) {
    return LOADED.computeIfAbsent(nodeId, TestNodeTls::create);
  }

  private static NodeTls create(long nodeId) {
    try {
      KeyStore all = load();
      KeyStore own = KeyStore.getInstance("PKCS12");
      own.load(null, null);
      String name = "node-" + nodeId;
      own.setKeyEntry(name, all.getKey(name, PASSWORD), PASSWORD, all.getCertificateChain(name));
      KeyStore trusted = KeyStore.getInstance("PKCS12");
      trusted.load(null, null);
      for (int node = 1; node <= 3; node++) {
        trusted.setCertificateEntry("node-" + node, all.getCertificate("node-" + node));
      }
      // The algorithm PKIX would decrypt the key again in every handshake.
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(own, PASSWORD);
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(trusted);
      return new NodeTls(
          (X509ExtendedKeyManager) keys.getKeyManagers()[0],
          new AnyAddress((X509ExtendedTrustManager) trust.getTrustManagers()[0]));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private static KeyStore load() throws GeneralSecurityException, IOException {
    KeyStore all = KeyStore.getInstance("PKCS12");
    try (InputStream in = TestNodeTls.class.getResourceAsStream(FILE)) {
      all.load(in, PASSWORD);
    }
    return all;
  }
}
