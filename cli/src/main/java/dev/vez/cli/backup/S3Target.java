package dev.vez.cli.backup;

import dev.vez.app.tls.TrustManagers;
import dev.vez.cli.support.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/**
 * Backups in a bucket of Amazon S3 or of a compatible store. Credentials, region and endpoint come
 * from the environment variables and files that all AWS tools read.
 */
final class S3Target implements BackupTarget {

  private static final Pattern ADDRESS = Pattern.compile("s3://([^/]+)/*(.*?)/*");

  private final String address;
  private final String bucket;
  private final String prefix;
  private final S3Client client;

  private S3Target(String address, String bucket, String folder, S3Client client) {
    this.address = address;
    this.bucket = bucket;
    this.prefix = folder.isEmpty() ? "" : folder + "/";
    this.client = client;
  }

  /**
   * Returns the target with this address, without accessing it.
   *
   * @throws CommandFailure if the address or a setting is invalid, or if the region or credentials
   *     are missing
   */
  static S3Target of(String address, Map<String, String> environment) {
    Matcher parts = ADDRESS.matcher(address);
    if (!parts.matches()) {
      throw new CommandFailure(
          "the target must be a folder or s3://BUCKET/PREFIX, but is \"" + address + "\"");
    }
    AwsSettings settings = new AwsSettings(environment);
    AwsConnections connections = new AwsConnections(settings);
    AwsHttpService.install();
    Region region = region(settings);
    DefaultCredentialsProvider credentials = DefaultCredentialsProvider.builder().build();
    try {
      credentials.resolveCredentials();
    } catch (SdkException missing) {
      // The long text says why a profile or role cannot be used.
      throw new CommandFailure(
          "no AWS credentials found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use"
              + " a profile or role\n"
              + missing.getMessage(),
          missing);
    }
    S3ClientBuilder client =
        S3Client.builder()
            .httpClient(UrlConnectionHttpClient.create(connections))
            .forcePathStyle(true)
            .region(region)
            .credentialsProvider(credentials)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
    // By default, the SDK sends a checksum after the content. Many compatible stores reject it, or
    // store it as part of the object. Backups have their own checksums, and are read back.
    if (SdkSystemSetting.AWS_REQUEST_CHECKSUM_CALCULATION.getStringValue().isEmpty()
        && settings.ofProfile("request_checksum_calculation").isEmpty()) {
      client.requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED);
    }
    try {
      return new S3Target(address, parts.group(1), parts.group(2), client.build());
    } catch (RuntimeException invalid) { // The SDK has no exception type for invalid settings.
      throw new CommandFailure(
          "invalid AWS settings; check that AWS_ENDPOINT_URL and AWS_ENDPOINT_URL_S3 are unset or have the form https://HOST:PORT (%s)"
              .formatted(invalid.getMessage()),
          invalid);
    }
  }

  /** Like the AWS CLI: AWS_REGION, then AWS_DEFAULT_REGION, the profile, and instance metadata. */
  private static Region region(AwsSettings settings) {
    // A property, so that the STS client sees it too. Without a region, that client ignores
    // AWS_ENDPOINT_URL and sends its token to Amazon.
    if (SdkSystemSetting.AWS_REGION.getStringValue().filter(name -> !name.isBlank()).isEmpty()) {
      settings
          .variable("AWS_DEFAULT_REGION")
          .ifPresent(name -> System.setProperty(SdkSystemSetting.AWS_REGION.property(), name));
    }
    try {
      return new DefaultAwsRegionProviderChain().getRegion();
    } catch (SdkException missing) {
      throw new CommandFailure(
          "no AWS region found: set AWS_REGION (any value works if the store is not Amazon S3)",
          missing);
    }
  }

  @Override
  public List<Item> list() throws IOException {
    return call(
        "",
        () ->
            client
                .listObjectsV2Paginator(each -> each.bucket(bucket).prefix(prefix).delimiter("/"))
                .contents()
                .stream()
                .map(
                    each ->
                        new Item(
                            each.key().substring(prefix.length()),
                            each.size(),
                            each.lastModified()))
                .toList());
  }

  @Override
  public InputStream read(String name) throws IOException {
    return call(name, () -> client.getObject(each -> each.bucket(bucket).key(prefix + name)));
  }

  @Override
  public void write(String name, long bytes, Content content) throws IOException {
    RequestBody body =
        RequestBody.fromContentProvider(
            () -> {
              try {
                return content.open();
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            },
            bytes,
            "application/octet-stream");
    call(name, () -> client.putObject(each -> each.bucket(bucket).key(prefix + name), body));
  }

  @Override
  public void delete(String name) throws IOException {
    call(name, () -> client.deleteObject(each -> each.bucket(bucket).key(prefix + name)));
  }

  private <T> T call(String name, Supplier<T> request) throws IOException {
    try {
      return request.get();
    } catch (NoSuchKeyException e) {
      throw new NoSuchFileException(prefix + name);
    } catch (SdkException e) {
      for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
        // The broker failed while the S3 client was reading from it.
        if (cause instanceof CommandFailure failure) {
          throw failure;
        }
        if (TrustManagers.isOtherAuthority(cause)) {
          throw new IOException(
              "the server's certificate was signed by an unknown CA; set AWS_CA_BUNDLE to a PEM file with the CA's certificate",
              e);
        }
      }
      throw new IOException(name.isEmpty() ? reason(e) : prefix + name + ": " + reason(e), e);
    }
  }

  private static String reason(SdkException e) {
    AwsErrorDetails details =
        e instanceof AwsServiceException failure ? failure.awsErrorDetails() : null;
    return details == null
        ? String.valueOf(e.getMessage())
        : details.errorMessage() + " (" + details.errorCode() + ")";
  }

  @Override
  public String toString() {
    return address;
  }
}
