{{- if (.Values.externalAccess).enabled }}
{{- $service := .Values.externalAccess.service | default dict }}
{{- /* This refuses lists that are too short. */}}
{{- $_ := include "highwater.externalAddresses" . }}
{{- range $number := until (int .Values.nodes) }}
{{- $pod := printf "%s-%d" (include "highwater.name" $) $number }}
{{- $annotations := deepCopy ($service.annotations | default dict) }}
{{- with $service.loadBalancerAnnotations }}{{ $annotations = mergeOverwrite $annotations (index . $number) }}{{ end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $pod }}-external
  labels:
    {{- include "highwater.labelsWith" (list $ $service.labels) | nindent 4 }}
  {{- with $annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ include "highwater.externalType" $ }}
  # A pod that waits for one replica to catch up is not ready, but may lead other partitions.
  publishNotReadyAddresses: true
  {{- with $service.loadBalancerIPs }}
  loadBalancerIP: {{ index . $number | quote }}
  {{- end }}
  {{- range $name, $value := pick $service "externalTrafficPolicy" "loadBalancerClass" "loadBalancerSourceRanges" }}
  {{- if $value }}
  {{ $name }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
  selector:
    {{- include "highwater.labels" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    - name: external
      port: {{ include "highwater.externalPort" $ }}
      targetPort: external
      {{- with $service.nodePorts }}
      nodePort: {{ index . $number | int }}
      {{- end }}
{{- end }}
{{- end }}
