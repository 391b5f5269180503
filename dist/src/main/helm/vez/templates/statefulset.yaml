{{- if eq (int .Values.replicas) 2 }}
{{- fail "A cluster of 2 nodes stops if either node does: set replicas to 1, or to 3 or more" }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "vez.name" . }}
  labels:
    {{- include "vez.labels" . | nindent 4 }}
spec:
  replicas: {{ if .Values.restore.from }}0{{ else }}{{ int .Values.replicas }}{{ end }}
  serviceName: {{ include "vez.name" . }}-nodes
  # New nodes ask the others until they may join, so all can start at once. Updates go one by one.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "vez.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "vez.labels" . | nindent 8 }}
      annotations:
        checksum/config: {{ include (print $.Template.BasePath "/config.yaml") . | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false # Kubernetes would set variables that begin with VEZ_.
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: vez
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - server
            - --config=/etc/vez/$(POD_NAME).toml
            {{- if .Values.insecure }}
            - --insecure
            {{- end }}
            {{- with .Values.extraArgs }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: JDK_JAVA_OPTIONS
              value: {{ .Values.javaOptions | quote }}
            {{- if gt (int .Values.replicas) 1 }}
            - name: VEZ_CLUSTER_SECRET
              valueFrom:
                secretKeyRef:
                  name: {{ include "vez.secret" . }}
                  key: cluster-secret
            {{- end }}
            {{- if not .Values.insecure }}
            - name: VEZ_BOOTSTRAP_APIKEY
              valueFrom:
                secretKeyRef:
                  name: {{ include "vez.secret" . }}
                  key: api-key
            {{- end }}
            {{- if .Values.metrics.podMonitor }}
            - name: VEZ_HTTP_METRICS_TOKEN
              valueFrom:
                secretKeyRef:
                  name: {{ include "vez.secret" . }}
                  key: metrics-token
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: grpc
              containerPort: 5555
            - name: nodes
              containerPort: 5556
            - name: http
              containerPort: 5580
          # The port opens once the node has joined its cluster, and stays open while it cannot serve: a restart would
          # not help then. A new node may wait for the others for long. The port is open while the node copies a snapshot.
          startupProbe:
            tcpSocket:
              port: grpc
            periodSeconds: 2
            failureThreshold: 900
          livenessProbe:
            tcpSocket:
              port: grpc
            periodSeconds: 10
            failureThreshold: 6
          # A rolling update continues only when this node has caught up.
          readinessProbe:
            httpGet:
              path: /ready
              port: http
              scheme: {{ if .Values.tls.existingSecret }}HTTPS{{ else }}HTTP{{ end }}
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            - name: config
              mountPath: /etc/vez
            {{- if .Values.tls.existingSecret }}
            - name: tls
              mountPath: /etc/vez-tls
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: config
          configMap:
            name: {{ include "vez.name" . }}
        {{- with .Values.tls.existingSecret }}
        - name: tls
          secret:
            secretName: {{ . }}
        {{- end }}
      affinity:
        {{- if .Values.affinity }}
        {{- toYaml .Values.affinity | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "vez.selector" . | nindent 20 }}
        {{- end }}
      {{- if ne .Values.zones "none" }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: {{ eq .Values.zones "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
          labelSelector:
            matchLabels:
              {{- include "vez.selector" . | nindent 14 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
