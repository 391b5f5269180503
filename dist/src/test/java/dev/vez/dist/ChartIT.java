package dev.vez.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import com.marcnuri.helm.TemplateCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lints and renders the Helm chart. */
@Tag("packages")
class ChartIT {

  private static final String VALIDATOR = "kubernetes-validate";

  @TempDir private static Path folder;

  @BeforeAll
  static void unpack() {
    Host.run(
        new ProcessBuilder(
            "tar",
            "xzf",
            Artifacts.file(Artifacts.NAME + "-chart.tgz").toString(),
            "-C",
            folder.toString()));
  }

  @Test
  void shouldPassLint() {
    LintResult result = new Helm(chart()).lint().strict().call();
    assertThat(result.isFailed()).as("%s", result.getMessages()).isFalse();
  }

  @Test
  void shouldFormOneCluster() {
    String cluster = template().set("secret", "keys").call();
    assertThat(cluster)
        .contains(
            "kind: StatefulSet",
            "kind: PodDisruptionBudget",
            "replicas: 3",
            "node_id = 3",
            "advertise_addr = \"test-vez-2.test-vez-nodes.apps.svc:5556\"",
            "key: cluster-secret",
            "key: api-key");
    // Only node 1 has no peers: it creates the cluster, and the others join it.
    assertThat(cluster.split("peers = \\[", -1)).hasSize(3);
    assertThat(template().set("secret", "keys").set("cluster.formed", true).call())
        .containsSubsequence("node_id = 1", "peers = [", "node_id = 2", "peers = [");
  }

  @Test
  void shouldRunStandaloneBroker() {
    assertThat(template().set("replicas", 1).set("insecure", true).call())
        .contains("- --insecure")
        .doesNotContain("[cluster]", "PodDisruptionBudget", "secretKeyRef");
  }

  @Test
  void shouldMountCertificates() {
    assertThat(template().set("secret", "keys").set("tls.existingSecret", "certificate").call())
        .contains(
            "cert_file = \"/etc/vez-tls/tls.crt\"",
            "secretName: certificate",
            "mountPath: /etc/vez-tls");
  }

  @Test
  void shouldSendTrafficOnlyToNodesThatServeCalls() {
    assertThat(template().set("secret", "keys").call())
        .contains("listen_addr = \"0.0.0.0:5580\"", "path: /ready", "scheme: HTTP\n");
    assertThat(template().set("secret", "keys").set("tls.existingSecret", "certificate").call())
        .contains("path: /ready", "scheme: HTTPS\n");
  }

  @Test
  void shouldInstallMonitoring() {
    assertThat(
            template()
                .set("secret", "keys")
                .set("metrics.podMonitor", true)
                .set("metrics.alerts", true)
                .set("metrics.labels.release", "prometheus")
                .set("metrics.runbooks", "https://example.com/vez/")
                .set("metrics.dashboard", true)
                .call())
        .contains(
            "kind: PodMonitor",
            "key: metrics-token",
            "kind: PrometheusRule",
            "release: prometheus",
            "alert: VezDiskFull",
            // Templates of Prometheus, not of Helm.
            "{{ $labels.instance }}",
            "runbook_url: https://example.com/vez/docs/operations/alerts.md#vezdiskfull",
            "grafana_dashboard: \"1\"",
            "\"title\": \"Replication lag\"");
  }

  @Test
  void shouldReadMetricsWithTls() {
    assertThat(
            template()
                .set("secret", "keys")
                .set("tls.existingSecret", "certificate")
                .set("metrics.podMonitor", true)
                .call())
        .contains("scheme: https", "serverName: test-vez.apps.svc", "key: ca.crt");
  }

  @Test
  void shouldRestoreToTheVolumeOfTheFirstNodeWhileNoBrokerRuns() {
    TemplateCommand restoring =
        template()
            .set("secret", "keys")
            .set("restore.from", "s3://bucket/vez")
            .set("restore.envSecret", "aws");
    assertThat(restoring.call())
        .contains("replicas: 0", "helm.sh/resource-policy: keep", "name: data-test-vez-0")
        .containsSubsequence(
            "kind: Job", "- restore", "s3://bucket/vez", "name: aws", "claimName: data-test-vez-0");
    assertThatThrownBy(() -> restoring.set("cluster.formed", true).call())
        .hasMessageContaining("Set cluster.formed to false");
    assertThat(template().set("secret", "keys").call()).doesNotContain("kind: Job");
  }

  @Test
  void shouldRunRelaysOutsideTheBrokersServices() {
    TemplateCommand chart = template().set("secret", "keys").set("metrics.podMonitor", true);
    assertThat(chart.call()).doesNotContain("kind: Deployment");
    assertThat(chart.set("relay.secret", "shop").call())
        .containsSubsequence(
            "kind: Deployment",
            "template:",
            "app.kubernetes.io/name: vez-relay",
            "- relay",
            "http://test-vez.apps.svc:5555",
            "key: postgres-url",
            "key: api-key",
            "path: /health")
        .contains("kind: PodMonitor\nmetadata:\n  name: test-vez-relay");
  }

  @Test
  void shouldConnectRelaysWithTls() {
    TemplateCommand chart =
        template()
            .set("secret", "keys")
            .set("relay.secret", "shop")
            .set("tls.existingSecret", "certificate");
    assertThat(chart.call())
        .contains("https://test-vez.apps.svc:5555", "--tls-ca-cert=", "items: [{key: ca.crt");
    assertThatThrownBy(() -> chart.set("tls.requireClientCertificates", true).call())
        .hasMessageContaining("set relay.tlsSecret");
    assertThat(chart.set("relay.tlsSecret", "client").call())
        .contains("--tls-key=", "secretName: client");
  }

  @ParameterizedTest
  @CsvSource({
    "replicas, 2, set replicas to 1",
    "replicas, 0, replicas",
    "replica, 5, replica",
    "cluster.formd, true, formd",
    "cluster.consensus, raft, jraft",
    "groups.max, 33, 32",
    "relay.replica, 3, replica",
    "persistence.size, 20GB, size",
    "tls.requireClientCertificates, true, set tls.existingSecret",
    "backup.schedule, hourly, schedule",
    "backup.to, /tmp/vez, s3://",
    "backup.to, /backups/vez, set backup.claim"
  })
  void shouldRejectInvalidValues(String key, String value, String error) {
    assertThatThrownBy(() -> template().set("secret", "keys").set(key, value).call())
        .hasMessageContaining(error);
  }

  @Test
  void shouldAllowGroupsOnAnyNumberOfNodes() {
    TemplateCommand chart = template().set("secret", "keys").set("replicas", 6);
    assertThat(chart.call()).doesNotContain("[groups]");
    assertThat(chart.set("groups.max", 8).call())
        .containsSubsequence("node_id = 6", "[groups]\n    max = 8\n");
  }

  @Test
  void shouldSpreadBrokersOverZones() {
    TemplateCommand chart = template().set("secret", "keys");
    assertThat(chart.call()).containsSubsequence("topology.kubernetes.io/zone", "ScheduleAnyway");
    assertThat(chart.set("zones", "required").call()).contains("DoNotSchedule");
    assertThat(chart.set("zones", "none").call()).doesNotContain("topologySpreadConstraints");
  }

  @Test
  void shouldScheduleBackupsExceptDuringARestore() {
    TemplateCommand chart = template().set("secret", "keys");
    assertThat(chart.call()).doesNotContain("CronJob");
    assertThat(chart.set("backup.to", "s3://bucket/vez").call())
        .containsSubsequence(
            "kind: CronJob",
            "Forbid",
            "s3://bucket/vez",
            "--keep=48",
            "--addr=http://test-vez.apps.svc:5555",
            "key: api-key");
    assertThat(chart.set("restore.from", "s3://bucket/vez").call()).doesNotContain("CronJob");
  }

  /** The validator has no schemas for the resources of the Prometheus Operator. */
  @Test
  void shouldMatchTheSchemasOfKubernetes() throws IOException {
    assumeTrue(Host.isInstalled(VALIDATOR), "requires " + VALIDATOR);
    TemplateCommand chart =
        template()
            .set("secret", "keys")
            .set("relay.secret", "shop")
            .set("backup.to", "s3://bucket/vez")
            .set("metrics.dashboard", true);
    String plain = chart.call();
    String withTls =
        chart
            .set("tls.existingSecret", "certificate")
            .set("backup.claim", "backups")
            .set("backup.envSecret", "aws")
            .set("backup.serviceAccount", "backups")
            .set("persistence.storageClass", "ssd")
            .set("nodeSelector.disk", "ssd")
            .call();
    String restoring =
        chart
            .set("restore.from", "/backups/vez")
            .set("restore.claim", "backups")
            .set("restore.envSecret", "aws")
            .call();

    assertThat(validate(String.join("\n---\n", plain, withTls, restoring)))
        .contains("statefulset/", "deployment/", "cronjob/", " job/")
        .doesNotContain("WARN");
    assertThatThrownBy(() -> validate(plain.replace("maxSkew", "maxSkev")))
        .hasMessageContaining("maxSke");
  }

  private static String validate(String manifests) throws IOException {
    Path file = Files.writeString(folder.resolve("manifests.yaml"), manifests);
    return Host.run(new ProcessBuilder(VALIDATOR, "--strict", file.toString()));
  }

  @Test
  void shouldRequireSecret() {
    assertThatThrownBy(() -> template().call()).hasMessageContaining("Create a Secret");
  }

  private static TemplateCommand template() {
    return new Helm(chart()).template().withName("test").withNamespace("apps");
  }

  private static Path chart() {
    return folder.resolve("vez");
  }
}
