{{- if .Values.restore.from }}
{{- if .Values.cluster.formed }}
{{- fail "Set cluster.formed to false: the restored node must form a new cluster" }}
{{- end }}
{{- $name := include "vez.name" . }}
# The StatefulSet uses this claim for node 1, because it has the name that the StatefulSet would give it.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $name }}-0
  labels:
    {{- include "vez.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  {{- with .Values.persistence.storageClass }}
  storageClassName: {{ . }}
  {{- end }}
  resources:
    requests:
      storage: {{ .Values.persistence.size }}
---
apiVersion: batch/v1
kind: Job
metadata:
  # A job cannot be changed, so each attempt gets a new one.
  name: {{ $name }}-restore-{{ .Release.Revision }}
  labels:
    {{- include "vez.labels" . | nindent 4 }}
spec:
  backoffLimit: 0
  template:
    metadata:
      # Not the labels of the brokers, which their services select.
      labels:
        app.kubernetes.io/name: vez-restore
        app.kubernetes.io/instance: {{ .Release.Name }}
    spec:
      restartPolicy: Never
      {{- with .Values.restore.serviceAccount }}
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
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: restore
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - backup
            - restore
            - {{ .Values.restore.from | quote }}
            - --data-dir=/data
            {{- with .Values.restore.backup }}
            - {{ printf "--backup=%s" . | quote }}
            {{- end }}
          env:
            - name: JDK_JAVA_OPTIONS
              value: {{ .Values.javaOptions | quote }}
          {{- with .Values.restore.envSecret }}
          envFrom:
            - secretRef:
                name: {{ . }}
          {{- end }}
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
            {{- if .Values.restore.claim }}
            - name: backups
              mountPath: /backups
              readOnly: true
            {{- end }}
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: data-{{ $name }}-0
        - name: tmp
          emptyDir: {}
        {{- with .Values.restore.claim }}
        - name: backups
          persistentVolumeClaim:
            claimName: {{ . }}
            readOnly: true
        {{- end }}
      # The volume may be bound to the machine on which this job runs.
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
