# Number of brokers: 1, or 3 or more for a cluster. Two would fail if either of them does.
# Change it with helm upgrade, not with kubectl scale: each node has its own configuration file.
replicas: 3

image:
  # Where you have pushed the image to.
  repository: vez
  # The version of the chart by default.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Name of a Secret that you have created. Its keys:
#   api-key         API key of the first administrator, for example from: vez auth token
#   cluster-secret  output of: vez cluster secret
#   metrics-token   what Prometheus sends, if metrics.podMonitor is set, 16 characters or more
secret: ""

# Whether every program that can connect may use the brokers without an API key.
insecure: false

cluster:
  # jraft or ratis. It cannot be changed later.
  consensus: jraft
  # Set this to true once the cluster runs. If node 1 then loses its volume, it joins the others
  # instead of creating a new cluster.
  formed: false

groups:
  # Maximum number of Raft groups besides "default", up to 32: docs/operations/groups.md
  # More than 8 need more memory, and memory.store_bytes in "config".
  max: 0

tls:
  # Secret of the type kubernetes.io/tls, for example from cert-manager. Names of the certificate:
  # RELEASE-vez, RELEASE-vez.NAMESPACE.svc and *.RELEASE-vez-nodes.NAMESPACE.svc
  existingSecret: ""
  # Whether clients need a certificate that ca.crt of the same secret has signed.
  requireClientCertificates: false

# More configuration, in TOML. All keys: docs/reference/configuration.md
# The chart writes the sections server, http, tls, cluster and groups itself: set their keys by extraEnv,
# for example VEZ_CLUSTER_ELECTION_TIMEOUT_MS.
config: ""
#  [queue]
#  max_attempts = 10

# More arguments of "vez server".
extraArgs: []
# More environment variables, as in a pod.
extraEnv: []

# Options for Java. The heap must leave room for the store and for network buffers.
javaOptions: -XX:MaxRAMPercentage=50

resources:
  requests:
    cpu: "1"
    memory: 2Gi
  limits:
    memory: 2Gi

persistence:
  # The default class if empty. Use local SSDs: an enqueue waits for the disk.
  storageClass: ""
  size: 20Gi

# Creates backups on a schedule: docs/operations/backup.md
backup:
  # s3://BUCKET/PREFIX, or a folder below /backups if claim is set. Without it, there are no backups.
  to: ""
  # In the format of a CronJob.
  schedule: "0 * * * *"
  # Number of backups to keep. Older ones are deleted after each successful backup.
  keep: 48
  # A backup that takes longer is stopped, so that it cannot block the next ones.
  timeoutSeconds: 21600
  # Name of a Secret with environment variables, such as AWS_REGION and AWS_ACCESS_KEY_ID.
  envSecret: ""
  # A service account whose role may list, read, write and delete in the bucket.
  serviceAccount: ""
  # A PersistentVolumeClaim that is mounted at /backups.
  claim: ""
  # A Secret with the brokers' ca.crt, and with tls.crt and tls.key if they require client certificates.
  # Without it, the job trusts ca.crt of tls.existingSecret.
  tlsSecret: ""
  # More arguments of "vez backup create".
  extraArgs: []
  resources:
    requests:
      cpu: 250m
      memory: 512Mi
    limits:
      memory: 512Mi

# Restores a backup into a new release. While "from" is set, no broker runs. The steps: docs/operations/backup.md
restore:
  # s3://BUCKET/PREFIX, or a folder below /backups if claim is set.
  from: ""
  # Name as in "vez backup list". The latest backup by default.
  backup: ""
  # Name of a Secret with environment variables, such as AWS_REGION and AWS_ACCESS_KEY_ID.
  envSecret: ""
  # A service account whose role may read the bucket.
  serviceAccount: ""
  # A PersistentVolumeClaim that is mounted at /backups. User 65532 must own the backups in it.
  claim: ""

# Publishes the rows of an outbox in PostgreSQL: docs/guides/outbox.md
relay:
  # Name of a Secret that you have created. Without it, no relay runs. Its keys:
  #   postgres-url  postgres://USER:PASSWORD@HOST:PORT/DATABASE
  #   api-key       an API key that may produce for the queues
  # All keys are also files in /etc/vez-relay, for example for the URL's parameter sslrootcert.
  secret: ""
  replicas: 2
  # The brokers to publish to; this release by default.
  address: ""
  # A Secret with the brokers' ca.crt, and with tls.crt and tls.key if they require client certificates.
  # Without it, the relay trusts ca.crt of tls.existingSecret, or public CAs if address is set.
  tlsSecret: ""
  # More arguments of "vez relay".
  extraArgs: []
  resources:
    requests:
      cpu: 250m
      memory: 512Mi
    limits:
      memory: 512Mi

service:
  type: ClusterIP
  port: 5555
  # The HTTP API.
  httpPort: 5580
  annotations: {}

metrics:
  # Whether to create a PodMonitor and a PrometheusRule with alerts. They require the Prometheus Operator.
  podMonitor: false
  alerts: false
  # Labels by which Prometheus selects both, for example release: prometheus
  labels: {}
  # Where the folder "docs" of Vez is published, ending with a slash. Alerts link to its pages.
  runbooks: ""
  # Whether to create a ConfigMap with a dashboard. Grafana finds it by the label grafana_dashboard.
  dashboard: false

# Time for a node to transfer the leadership, complete open calls and sync its data.
terminationGracePeriodSeconds: 90

podAnnotations: {}
nodeSelector: {}
tolerations: []
# By default, the brokers prefer different machines.
affinity: {}
# Spreads the brokers evenly over zones: preferred, required or none.
# With "required", a pod stays pending instead of joining a zone that has its share.
zones: preferred
