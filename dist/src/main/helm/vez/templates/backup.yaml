{{- if and .Values.backup.to (not .Values.restore.from) }}
{{- $backup := .Values.backup }}
{{- $tls := .Values.tls.existingSecret }}
{{- $isMutual := and $tls .Values.tls.requireClientCertificates }}
{{- if and $isMutual (not $backup.tlsSecret) }}
{{- fail "Backups need a client certificate: set backup.tlsSecret" }}
{{- end }}
{{- if not (or $backup.claim (hasPrefix "s3://" $backup.to)) }}
{{- fail "Backups in a folder need a volume: set backup.claim" }}
{{- end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  # Kubernetes allows 52 characters.
  name: {{ include "vez.name" . | trunc 45 | trimSuffix "-" }}-backup
  labels:
    {{- include "vez.labels" . | nindent 4 }}
spec:
  schedule: {{ $backup.schedule | quote }}
  # A new backup would make a running one fail.
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: {{ int $backup.timeoutSeconds }}
      template:
        metadata:
          # Not the labels of the brokers, which their services select.
          labels:
            app.kubernetes.io/name: vez-backup
            app.kubernetes.io/instance: {{ .Release.Name }}
        spec:
          restartPolicy: Never
          {{- with $backup.serviceAccount }}
          serviceAccountName: {{ . }}
          {{- end }}
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile:
              type: RuntimeDefault
          imagePullSecrets:
            {{- toYaml .Values.image.pullSecrets | nindent 12 }}
          containers:
            - name: backup
              image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
              imagePullPolicy: {{ .Values.image.pullPolicy }}
              args:
                - backup
                - create
                - {{ $backup.to | quote }}
                - --keep={{ int $backup.keep }}
                - --addr={{ include "vez.address" . }}
                {{- if $tls }}
                - --tls-ca-cert=/etc/vez-tls/ca.crt
                {{- end }}
                {{- if $isMutual }}
                - --tls-cert=/etc/vez-tls/tls.crt
                - --tls-key=/etc/vez-tls/tls.key
                {{- end }}
                {{- with $backup.extraArgs }}
                {{- toYaml . | nindent 16 }}
                {{- end }}
              env:
                - name: JDK_JAVA_OPTIONS
                  value: -XX:MaxRAMPercentage=50
                {{- if not .Values.insecure }}
                - name: VEZ_API_KEY
                  valueFrom:
                    secretKeyRef:
                      name: {{ include "vez.secret" . }}
                      key: api-key
                {{- end }}
              {{- with $backup.envSecret }}
              envFrom:
                - secretRef:
                    name: {{ . }}
              {{- end }}
              resources:
                {{- toYaml $backup.resources | nindent 16 }}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              volumeMounts:
                - name: tmp
                  mountPath: /tmp
                {{- if $backup.claim }}
                - name: backups
                  mountPath: /backups
                {{- end }}
                {{- if $tls }}
                - name: tls
                  mountPath: /etc/vez-tls
                {{- end }}
          volumes:
            - name: tmp
              emptyDir: {}
            {{- with $backup.claim }}
            - name: backups
              persistentVolumeClaim:
                claimName: {{ . }}
            {{- end }}
            {{- if $tls }}
            - name: tls
              secret:
                secretName: {{ $backup.tlsSecret | default $tls }}
                {{- if not $backup.tlsSecret }}
                # Without the brokers' private key.
                items: [{key: ca.crt, path: ca.crt}]
                {{- end }}
            {{- end }}
          nodeSelector:
            {{- toYaml .Values.nodeSelector | nindent 12 }}
          tolerations:
            {{- toYaml .Values.tolerations | nindent 12 }}
{{- end }}
