import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.client.TlsOptions;
import dev.vez.client.VezClient;
import java.nio.file.Path;

/** Connects to the broker that VEZ_ADDR, VEZ_API_KEY and VEZ_TLS_CA_CERT name. */
final class Connection {

  private Connection() {}

  static VezClient open() {
    String address = System.getenv().getOrDefault("VEZ_ADDR", "http://localhost:5555");
    ClientOptions options = ClientOptions.DEFAULT;
    String authorities = System.getenv("VEZ_TLS_CA_CERT");
    if (authorities != null && !address.startsWith("http://")) { // Default: the JDK's CAs.
      options = options.withTls(new TlsOptions(Path.of(authorities), null, null));
    }
    String apiKey = System.getenv("VEZ_API_KEY");
    if (apiKey != null) {
      options = options.withApiKey(apiKey);
    }
    return VezClient.of(BrokerAddress.parseAll(address), options);
  }
}
