{{- if and .Values.relay.secret (not .Values.restore.from) }}
{{- $tls := .Values.tls.existingSecret }}
{{- if and $tls .Values.tls.requireClientCertificates (not .Values.relay.tlsSecret) }}
{{- fail "The relay needs a client certificate: set relay.tlsSecret" }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "vez.name" . }}-relay
  labels:
    {{- include "vez.labels" . | nindent 4 }}
spec:
  replicas: {{ int .Values.relay.replicas }}
  selector:
    matchLabels:
      {{- include "vez.relaySelector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "vez.relaySelector" . | nindent 8 }}
      annotations:
        {{- toYaml .Values.podAnnotations | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      imagePullSecrets:
        {{- toYaml .Values.image.pullSecrets | nindent 8 }}
      containers:
        - name: relay
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - relay
            - --http=0.0.0.0:5581
            {{- if .Values.relay.tlsSecret }}
            - --tls-ca-cert=/etc/vez-tls/ca.crt
            {{- if .Values.tls.requireClientCertificates }}
            - --tls-cert=/etc/vez-tls/tls.crt
            - --tls-key=/etc/vez-tls/tls.key
            {{- end }}
            {{- else if and $tls (not .Values.relay.address) }}
            - --tls-ca-cert=/etc/vez-tls/ca.crt
            {{- end }}
            {{- with .Values.relay.extraArgs }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          env:
            - name: JDK_JAVA_OPTIONS
              value: -XX:MaxRAMPercentage=50
            - name: VEZ_ADDR
              value: {{ .Values.relay.address | default (include "vez.address" .) | quote }}
            - name: VEZ_POSTGRES_URL
              valueFrom:
                secretKeyRef:
                  name: {{ .Values.relay.secret }}
                  key: postgres-url
            {{- if not .Values.insecure }}
            - name: VEZ_API_KEY
              valueFrom:
                secretKeyRef:
                  name: {{ .Values.relay.secret }}
                  key: api-key
            {{- end }}
          ports:
            - name: http
              containerPort: 5581
          # No liveness probe: the relay reconnects by itself, and exits after an unexpected error.
          readinessProbe:
            httpGet:
              path: /health
              port: http
            periodSeconds: 5
          resources:
            {{- toYaml .Values.relay.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: tmp
              mountPath: /tmp
            - name: secret
              mountPath: /etc/vez-relay
            {{- if or .Values.relay.tlsSecret $tls }}
            - name: tls
              mountPath: /etc/vez-tls
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: secret
          secret:
            secretName: {{ .Values.relay.secret }}
        {{- if or .Values.relay.tlsSecret $tls }}
        - name: tls
          secret:
            secretName: {{ .Values.relay.tlsSecret | default $tls }}
            {{- if not .Values.relay.tlsSecret }}
            # Without the brokers' private key.
            items: [{key: ca.crt, path: ca.crt}]
            optional: true
            {{- end }}
        {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "vez.relaySelector" . | nindent 14 }}
      nodeSelector:
        {{- toYaml .Values.nodeSelector | nindent 8 }}
      tolerations:
        {{- toYaml .Values.tolerations | nindent 8 }}
{{- if .Values.metrics.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "vez.name" . }}-relay
  labels:
    {{- include "vez.labels" . | nindent 4 }}
    {{- with .Values.metrics.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "vez.relaySelector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: http
{{- end }}
{{- end }}
