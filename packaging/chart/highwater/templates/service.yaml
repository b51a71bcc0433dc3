apiVersion: v1
kind: Service
metadata:
  name: {{ include "highwater.name" . | quote }}
  labels:
    {{- include "highwater.labelsWith" (list . (.Values.service).labels) | nindent 4 }}
  {{- with (.Values.service).annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  clusterIP: None
  # The controllers must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "highwater.labels" . | nindent 4 }}
  ports:
    - {name: clients, port: 9092}
    - {name: controller, port: 9093}
    - {name: http, port: 9404}
