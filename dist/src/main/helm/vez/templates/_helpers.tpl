{{- define "vez.name" -}}
{{- if contains "vez" .Release.Name }}{{ .Release.Name | trunc 50 | trimSuffix "-" }}{{ else }}{{ printf "%s-vez" .Release.Name | trunc 50 | trimSuffix "-" }}{{ end }}
{{- end }}

{{- define "vez.selector" -}}
app.kubernetes.io/name: vez
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{/* Another name, so that the brokers' services do not select the relays. */}}
{{- define "vez.relaySelector" -}}
app.kubernetes.io/name: vez-relay
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "vez.labels" -}}
{{ include "vez.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{- define "vez.secret" -}}
{{ required "Create a Secret and set its name as the value \"secret\"; see values.yaml" .Values.secret }}
{{- end }}

{{/* The address of the brokers for clients. */}}
{{- define "vez.address" -}}
{{ ternary "http" "https" (empty .Values.tls.existingSecret) }}://{{ include "vez.name" . }}.{{ .Release.Namespace }}.svc:{{ int .Values.service.port }}
{{- end }}
