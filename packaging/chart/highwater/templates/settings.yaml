apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "highwater.name" . }}
  labels:
    {{- include "highwater.labels" . | nindent 4 }}
  annotations:
    highwater.io/controllers: {{ .Values.controllers | quote }}
data:
  server.properties: |
    {{- include "highwater.settings" . | nindent 4 }}
  start.sh: |
    {{- .Files.Get "files/start.sh" | nindent 4 }}
