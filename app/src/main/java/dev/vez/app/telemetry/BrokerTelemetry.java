package dev.vez.app.telemetry;

import dev.vez.app.config.Config;
import dev.vez.app.config.ConfigKeys;
import dev.vez.app.config.HttpKeys;
import dev.vez.engine.BuildVersion;
import dev.vez.ports.monitoring.NodeMonitor;
import dev.vez.ports.telemetry.Telemetry;
import io.grpc.ServerInterceptor;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.MeterProvider;
import io.opentelemetry.exporter.otlp.metrics.OtlpGrpcMetricExporter;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporter;
import io.opentelemetry.exporter.prometheus.PrometheusMetricReader;
import io.opentelemetry.sdk.metrics.InstrumentSelector;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.opentelemetry.sdk.metrics.SdkMeterProviderBuilder;
import io.opentelemetry.sdk.metrics.View;
import io.opentelemetry.sdk.metrics.export.MetricReader;
import io.opentelemetry.sdk.metrics.export.PeriodicMetricReader;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Metrics and traces of a server. Metrics are disabled if neither an OTLP endpoint nor the HTTP
 * server is configured.
 */
public final class BrokerTelemetry implements AutoCloseable {

  /** Name of the program that provides the metrics. */
  private static final String SCOPE = "dev.vez";

  /**
   * Maximum number of attribute sets per instrument. Further ones are combined into a single
   * overflow set.
   */
  private static final int ATTRIBUTE_SETS_MAX = 50_000;

  /** Interval at which metrics are sent to the collector. */
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private static final long FLUSH_MILLIS_MAX = 2_000;

  private final Optional<SdkMeterProvider> meters;
  private final Optional<SdkTracerProvider> tracers;
  private final PrometheusRegistry prometheus;

  /** Does nothing if metrics are disabled. */
  private final Meter meter;

  private final BrokerMeter counters;
  private final Attributes common;

  private BrokerTelemetry(
      Optional<SdkMeterProvider> meters,
      Optional<SdkTracerProvider> tracers,
      MeteredQueues queues,
      PrometheusRegistry prometheus) {
    this.prometheus = prometheus;
    this.meters = meters;
    this.tracers = tracers;
    this.common = queues.common;
    this.meter = meters.<MeterProvider>map(each -> each).orElse(MeterProvider.noop()).get(SCOPE);
    this.counters = new BrokerMeter(meter, queues);
  }

  /**
   * Opens the configured exporters.
   *
   * @param common attributes of every metric, such as the node ID in a cluster
   */
  public static BrokerTelemetry open(Config config, Attributes common) {
    List<MetricReader> readers = new ArrayList<>();
    PrometheusRegistry prometheus = new PrometheusRegistry();
    if (config.get(HttpKeys.LISTEN_ADDR).isPresent()) {
      PrometheusMetricReader reader =
          PrometheusMetricReader.builder()
              // It lacks the HELP line that some tools require. vez.build.info contains the
              // version.
              .setTargetInfoMetricEnabled(false)
              .build();
      prometheus.register(reader);
      readers.add(reader);
    }
    Optional<String> collector = config.get(ConfigKeys.OTLP_ENDPOINT).map(URI::toString);
    collector.map(BrokerTelemetry::otlp).ifPresent(readers::add);
    Resource resource =
        Resource.getDefault()
            .merge(
                Resource.create(
                    Attributes.builder()
                        .put("service.name", config.get(ConfigKeys.SERVICE_NAME))
                        .put("service.version", BuildVersion.number())
                        .build()));
    MeteredQueues queues = new MeteredQueues(common, config.get(ConfigKeys.METRICS_KEYS));
    return new BrokerTelemetry(
        readers.isEmpty() ? Optional.empty() : Optional.of(meters(readers, resource)),
        collector.map(endpoint -> tracers(endpoint, resource)),
        queues,
        prometheus);
  }

  /** The metrics for Prometheus, which are collected when they are read. */
  public PrometheusRegistry prometheus() {
    return prometheus;
  }

  /** Receives the events of the engine. */
  public Telemetry telemetry() {
    return meters.isPresent() ? counters : Telemetry.NONE;
  }

  /** Interceptors for the client port, outermost first. */
  public List<ServerInterceptor> interceptors() {
    return tracers
        .<List<ServerInterceptor>>map(
            provider -> List.of(new ServerSpans(provider.get(BrokerTelemetry.class.getName()))))
        .orElse(List.of());
  }

  /**
   * Registers the gauges. Must be called after the engine has started.
   *
   * @param directBytes direct memory in use, in bytes
   * @param directBytesMax limit of the direct memory, in bytes
   */
  public void watch(
      NodeMonitor monitor, DiskReadings disk, LongSupplier directBytes, long directBytesMax) {
    var _ = new QueueGauges(meter, monitor, counters, common);
    NodeGauges node = new NodeGauges(meter, common);
    node.watch(monitor);
    node.watch(disk);
    node.watchMemory(directBytes, directBytesMax);
  }

  /**
   * Reports when a certificate of this node expires.
   *
   * @param connections what it is used for: {@code clients} or {@code nodes}
   */
  public void certificateExpiry(String connections, Supplier<Instant> expiry) {
    Attributes attributes = common.toBuilder().put("connections", connections).build();
    var _ =
        meter
            .gaugeBuilder("vez.certificate.expiry_timestamp")
            .ofLongs()
            .setUnit("s")
            .setDescription(
                "Time when the TLS certificate expires, in seconds since the Unix epoch")
            .buildWithCallback(gauge -> gauge.record(expiry.get().getEpochSecond(), attributes));
  }

  /** Exports the remaining data, within a time limit, and closes the exporters. */
  @Override
  public void close() {
    meters.ifPresent(provider -> provider.shutdown().join(FLUSH_MILLIS_MAX, TimeUnit.MILLISECONDS));
    tracers.ifPresent(
        provider -> provider.shutdown().join(FLUSH_MILLIS_MAX, TimeUnit.MILLISECONDS));
  }

  private static SdkMeterProvider meters(List<MetricReader> readers, Resource resource) {
    SdkMeterProviderBuilder builder =
        SdkMeterProvider.builder()
            .setResource(resource)
            .registerView(
                InstrumentSelector.builder().setName("vez.*").build(),
                View.builder().setCardinalityLimit(ATTRIBUTE_SETS_MAX).build());
    readers.forEach(builder::registerMetricReader);
    return builder.build();
  }

  private static MetricReader otlp(String endpoint) {
    return PeriodicMetricReader.builder(
            OtlpGrpcMetricExporter.builder().setEndpoint(endpoint).build())
        .setInterval(INTERVAL)
        .build();
  }

  private static SdkTracerProvider tracers(String endpoint, Resource resource) {
    return SdkTracerProvider.builder()
        .setResource(resource)
        .addSpanProcessor(
            BatchSpanProcessor.builder(OtlpGrpcSpanExporter.builder().setEndpoint(endpoint).build())
                .build())
        .build();
  }
}
