{{- $backup := .Values.backup | default dict }}
{{- $schedule := dig "schedule" "0 2 * * *" $backup }}
{{- if and $backup.store $schedule (not $backup.restore) }}
{{- $servers := list }}
{{- range until (min 3 .Values.nodes | int) }}
{{- $servers = append $servers (printf "%s-%d.%s:9092" (include "highwater.name" $) . (include "highwater.domain" $)) }}
{{- end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "highwater.name" . | trunc 45 }}-backup
  labels:
    {{- include "highwater.labels" . | nindent 4 }}
spec:
  schedule: {{ quote $schedule }}
  {{- with $backup.timeZone }}
  timeZone: {{ quote . }}
  {{- end }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # Without it, one pod that never ends would forbid all later backups.
      activeDeadlineSeconds: {{ $backup.activeDeadlineSeconds | default 43200 | int }}
      backoffLimit: 3
      template:
        metadata:
          # Not those of the nodes: the Service, the disruption budget and the PodMonitor must not select this pod.
          labels:
            app.kubernetes.io/name: highwater-backup
            app.kubernetes.io/instance: {{ quote .Release.Name }}
            {{- with $backup.podLabels }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          annotations:
            {{- with $backup.podAnnotations }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
            highwater.io/start.sh: |
              {{- .Files.Get "files/start.sh" | nindent 14 }}
        spec:
          restartPolicy: Never
          {{- with include "highwater.serviceAccount" . }}
          serviceAccountName: {{ quote . }}
          {{- end }}
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext: {{ include "highwater.podSecurity" . }}
          imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
          {{- with .Values.priorityClassName }}
          priorityClassName: {{ quote . }}
          {{- end }}
          nodeSelector: {{ toJson .Values.nodeSelector }}
          tolerations: {{ toJson .Values.tolerations }}
          containers:
            # It only leads the steps. The brokers upload, so it needs neither the store nor its Secret.
            - name: backup
              {{- include "highwater.image" . | nindent 14 }}
              command: [/bin/bash, /mnt/shared/config/start.sh, backup, --bootstrap-server, {{ join "," $servers | quote }}{{ range $backup.extraArgs }}, {{ quote . }}{{ end }}]
              resources: {{ with $backup.resources }}{{ toJson . }}{{ else }}{requests: {cpu: 100m, memory: 512Mi}, limits: {memory: 512Mi}}{{ end }}
              securityContext: {{ include "highwater.containerSecurity" . }}
              volumeMounts:
                - {name: settings, mountPath: /mnt/shared/config}
                - {name: tmp, mountPath: /tmp}
                {{- if .Values.tls.secretName }}
                - {name: tls, mountPath: /etc/highwater/tls}
                {{- end }}
                {{- if .Values.logins.secretName }}
                - {name: logins, mountPath: /etc/highwater/logins}
                {{- end }}
          volumes:
            - name: settings
              downwardAPI:
                items:
                  - {path: start.sh, fieldRef: {fieldPath: "metadata.annotations['highwater.io/start.sh']"}}
            - {name: tmp, emptyDir: {}}
            {{- with .Values.tls.secretName }}
            - {name: tls, secret: {secretName: {{ quote . }}}}
            {{- end }}
            {{- with .Values.logins.secretName }}
            - {name: logins, secret: {secretName: {{ quote . }}}}
            {{- end }}
{{- end }}
