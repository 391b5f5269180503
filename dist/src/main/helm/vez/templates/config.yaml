{{- if and .Values.tls.requireClientCertificates (not .Values.tls.existingSecret) }}
{{- fail "Client certificates need TLS: set tls.existingSecret" }}
{{- end }}
{{- $name := include "vez.name" . }}
{{- $domain := printf "%s-nodes.%s.svc" $name .Release.Namespace }}
{{- $replicas := int .Values.replicas }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels:
    {{- include "vez.labels" . | nindent 4 }}
data:
  {{- range $index := until $replicas }}
  {{ $name }}-{{ $index }}.toml: |
    [server]
    listen_addr = "0.0.0.0:5555"

    [http]
    listen_addr = "0.0.0.0:5580"
    {{- if $.Values.tls.existingSecret }}

    [tls]
    cert_file = "/etc/vez-tls/tls.crt"
    key_file = "/etc/vez-tls/tls.key"
    {{- if $.Values.tls.requireClientCertificates }}
    ca_file = "/etc/vez-tls/ca.crt"
    {{- end }}
    {{- end }}
    {{- if gt $replicas 1 }}

    [cluster]
    enabled = true
    node_id = {{ add $index 1 }}
    advertise_addr = "{{ $name }}-{{ $index }}.{{ $domain }}:5556"
    consensus = "{{ $.Values.cluster.consensus }}"
    {{- if or $index $.Values.cluster.formed }}
    peers = [
      {{- range $peer := until $replicas }}
      {{- if ne $peer $index }}
      "{{ $name }}-{{ $peer }}.{{ $domain }}:5556",
      {{- end }}
      {{- end }}
    ]
    {{- end }}
    {{- end }}
    {{- with $.Values.groups.max }}

    [groups]
    max = {{ int . }}
    {{- end }}
    {{- with $.Values.config }}

    {{- . | nindent 4 }}
    {{- end }}
  {{- end }}
