package dev.vez.cli.backup;

import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.utils.AttributeMap;

/**
 * Gives {@link AwsConnections} to the clients that the SDK creates for itself, such as the STS
 * client that assumes a role. Public because the SDK instantiates it by name.
 */
public final class AwsHttpService implements SdkHttpService {

  /** Makes this the SDK's default for the whole process. */
  static void install() {
    System.setProperty(
        SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(), AwsHttpService.class.getName());
  }

  @Override
  public SdkHttpClient.Builder<?> createHttpClientBuilder() {
    return new ClientBuilder();
  }

  private static final class ClientBuilder implements SdkHttpClient.Builder<ClientBuilder> {
    @Override
    public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
      return UrlConnectionHttpClient.create(new AwsConnections(new AwsSettings(System.getenv())));
    }
  }
}
