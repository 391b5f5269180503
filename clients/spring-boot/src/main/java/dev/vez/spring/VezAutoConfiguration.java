package dev.vez.spring;

import com.fasterxml.jackson.annotation.JsonFormat;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.client.Instrumentation;
import dev.vez.client.JsonCodec;
import dev.vez.client.Middleware;
import dev.vez.client.OutcomeHook;
import dev.vez.client.TemporaryBroker;
import dev.vez.client.TlsOptions;
import dev.vez.client.VezClient;
import io.micrometer.observation.ObservationRegistry;
import io.opentelemetry.api.OpenTelemetry;
import java.math.BigDecimal;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;

/** Creates the Vez beans. The application may define its own client or {@link JsonCodec}. */
@AutoConfiguration(
    afterName = {
      "org.springframework.boot.autoconfigure.jackson.JacksonAutoConfiguration",
      "org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration"
    })
@EnableConfigurationProperties(VezProperties.class)
public final class VezAutoConfiguration {

  VezAutoConfiguration() {}

  @Bean
  static ConfigurationPropertiesBindHandlerAdvisor vezStrictNumbers(Environment environment) {
    return parent -> new StrictNumbers(parent, environment);
  }

  @Bean
  @ConditionalOnMissingBean
  VezClient vezClient(
      VezProperties properties,
      Environment environment,
      BeanFactory beans,
      ObjectProvider<JsonCodec> json,
      ObjectProvider<TemporaryBroker> temporary) {
    ClientOptions options =
        ClientOptions.DEFAULT
            .withTimeout(properties.timeout())
            .withIdempotency(properties.idempotent())
            .withWorkerName(properties.workerName())
            .withInstrumentation(instrumentation(beans))
            .withJson(json.getIfAvailable(() -> JsonCodec.DEFAULT));
    TemporaryBroker broker = temporary.getIfAvailable();
    if (broker != null) {
      return VezClient.of(BrokerAddress.parse(broker.address()), options);
    }
    List<BrokerAddress> addresses = BrokerAddress.parseAll(properties.addr());
    if (addresses.stream().anyMatch(BrokerAddress::secure)) {
      options =
          options.withTls(
              new TlsOptions(properties.tlsCaCert(), properties.tlsCert(), properties.tlsKey()));
    } else if (hasTlsProperties(properties, environment)) {
      throw new IllegalArgumentException(
          "vez.addr must start with https:// because vez.tls-* is set");
    }
    return VezClient.of(addresses, options.withApiKey(properties.apiKey()));
  }

  private static Instrumentation instrumentation(BeanFactory beans) {
    Instrumentation all = Instrumentation.DEFAULT.withPublishCheck(Transactions.warningOnce());
    for (Middleware each : beans.getBeanProvider(Middleware.class).orderedStream().toList()) {
      all = all.withMiddleware(each);
    }
    for (OutcomeHook each : beans.getBeanProvider(OutcomeHook.class).orderedStream().toList()) {
      all = all.withOutcomeHook(each);
    }
    for (VezHeaders each : beans.getBeanProvider(VezHeaders.class).orderedStream().toList()) {
      all = all.withHeaders(each);
    }
    if (!isPresent("io.opentelemetry.api.OpenTelemetry")) {
      return all;
    }
    OpenTelemetry bean = beans.getBeanProvider(OpenTelemetry.class).getIfUnique();
    return bean == null ? all : all.withOpenTelemetry(bean);
  }

  private static boolean isPresent(String className) {
    return ClassUtils.isPresent(className, VezAutoConfiguration.class.getClassLoader());
  }

  /** Primary, so that code that injects a {@code Publisher} respects transactions. */
  @Bean
  @Primary
  VezTemplate vezTemplate(
      VezClient client, VezProperties properties, ObjectProvider<DataSource> dataSources) {
    if (!properties.outbox()) {
      return new VezTemplate(client, null);
    }
    DataSource dataSource = dataSources.getIfUnique();
    if (dataSource == null || !isPresent("org.springframework.jdbc.core.JdbcTemplate")) {
      throw new IllegalStateException(
          "vez.outbox requires spring-boot-starter-jdbc, and a single or primary DataSource");
    }
    return new VezTemplate(client, new Outbox(dataSource));
  }

  /** As in all clients, a plain address ignores the variable, which may be for another broker. */
  private static boolean hasTlsProperties(VezProperties properties, Environment environment) {
    return properties.tlsCert() != null
        || properties.tlsKey() != null
        || (properties.tlsCaCert() != null
            && environment.getProperty("VEZ_TLS_CA_CERT", "").isEmpty());
  }

  @Bean
  VezLifecycle vezLifecycle(
      VezClient client,
      VezProperties properties,
      ConfigurableListableBeanFactory beans,
      ObjectProvider<ObservationRegistry> observations) {
    return new VezLifecycle(
        client, properties, beans, observations.getIfUnique(() -> ObservationRegistry.NOOP));
  }

  /**
   * Payloads use the application's mapper, so they follow {@code spring.jackson.*}, except for what
   * all clients agree on: times and decimals are strings, and unknown fields are ignored.
   */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.boot.jackson.autoconfigure.JacksonProperties")
  @ConditionalOnBean(type = "tools.jackson.databind.json.JsonMapper")
  static class Jackson3 {

    @Bean
    @ConditionalOnMissingBean
    JsonCodec vezJsonCodec(JsonMapper original) {
      JsonMapper mapper =
          original
              .rebuild()
              .withConfigOverride(
                  BigDecimal.class,
                  each -> each.setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.STRING)))
              .disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
              .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
              .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
              .build();
      return new JsonCodec() {
        @Override
        public byte[] encode(Object value) {
          return mapper.writeValueAsBytes(value);
        }

        @Override
        public <T> T decode(byte[] json, Class<T> type) {
          return mapper.readValue(json, type);
        }
      };
    }
  }

  /** The same for Spring Boot 3. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.boot.autoconfigure.jackson.JacksonProperties")
  @ConditionalOnBean(type = "com.fasterxml.jackson.databind.ObjectMapper")
  static class Jackson2 {

    @Bean
    @ConditionalOnMissingBean
    JsonCodec vezJsonCodec(com.fasterxml.jackson.databind.ObjectMapper original) {
      var mapper = original.copy();
      mapper
          .configOverride(BigDecimal.class)
          .setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.STRING));
      mapper.disable(com.fasterxml.jackson.databind.SerializationFeature.WRITE_DATES_AS_TIMESTAMPS);
      mapper.disable(
          com.fasterxml.jackson.databind.DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
          com.fasterxml.jackson.databind.DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
      return new JsonCodec() {
        @Override
        public byte[] encode(Object value) throws Exception {
          return mapper.writeValueAsBytes(value);
        }

        @Override
        public <T> T decode(byte[] json, Class<T> type) throws Exception {
          return mapper.readValue(json, type);
        }
      };
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
  @ConditionalOnBooleanProperty(name = "management.health.vez.enabled", matchIfMissing = true)
  static class HealthOfBoot4 {

    @Bean
    HealthIndicator vezHealthIndicator(VezLifecycle vez) {
      return () ->
          vez.problem()
              .map(it -> Health.down().withDetail("error", it))
              .orElse(Health.up())
              .build();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
  @ConditionalOnBooleanProperty(name = "management.health.vez.enabled", matchIfMissing = true)
  static class HealthOfBoot3 {

    @Bean
    org.springframework.boot.actuate.health.HealthIndicator vezHealthIndicator(VezLifecycle vez) {
      return () -> {
        var health = org.springframework.boot.actuate.health.Health.up();
        vez.problem().ifPresent(problem -> health.down().withDetail("error", problem));
        return health.build();
      };
    }
  }
}
