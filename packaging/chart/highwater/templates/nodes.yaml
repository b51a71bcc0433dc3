{{- $hasRacks := (.Values.rackAwareness).enabled -}}
{{- $isExternal := (.Values.externalAccess).enabled -}}
{{- $restore := (.Values.backup).restore -}}
{{- $pause := ternary .Values.minReadySeconds 60 (hasKey .Values "minReadySeconds") | int -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "highwater.name" . | quote }}
  labels:
    {{- include "highwater.labels" . | nindent 4 }}
  annotations:
    highwater.io/controllers: {{ .Values.controllers | quote }}
spec:
  replicas: {{ .Values.nodes }}
  serviceName: {{ include "highwater.name" . | quote }}
  # No pod is ready without a quorum, so all must start together. An update still takes one pod at a time.
  podManagementPolicy: Parallel
  minReadySeconds: {{ $pause }}
  selector:
    matchLabels:
      {{- include "highwater.labels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "highwater.labelsWith" (list . .Values.podLabels) | nindent 8 }}
      # Not in a ConfigMap: there a bad setting would also reach the old pods, when one of them restarts.
      annotations:
        highwater.io/server.properties: |
          {{- include "highwater.settings" . | nindent 10 }}
        highwater.io/start.sh: |
          {{- .Files.Get "files/start.sh" | nindent 10 }}
        highwater.io/stop.sh: |
          {{- .Files.Get "files/stop.sh" | nindent 10 }}
        {{- with .Values.apply }}
        highwater.io/apply.yaml: {{ toJson . }}
        {{- end }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- with include "highwater.serviceAccount" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      automountServiceAccountToken: {{ (.Values.serviceAccount).automount | default false }}
      # A service named kafka would add variables that look like settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ add 300 .Values.stopWaitSeconds }}
      securityContext: {{ include "highwater.podSecurity" . }}
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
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
                    {{- include "highwater.labels" . | nindent 20 }}
        {{- end }}
      {{- if .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- range .Values.topologySpreadConstraints }}
        {{- /* Without a selector, an entry would count no pods. */}}
        - {{ set (deepCopy .) "labelSelector" (.labelSelector | default (dict "matchLabels" (include "highwater.labels" $ | fromYaml))) | toJson }}
        {{- end }}
      {{- else if $hasRacks }}
      # Not only preferred, because a volume usually keeps its pod in the first zone for good.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              {{- include "highwater.labels" . | nindent 14 }}
      {{- end }}
      containers:
        - name: highwater
          {{- include "highwater.image" . | nindent 10 }}
          {{- if $restore }}
          command: [/bin/bash, /mnt/shared/config/start.sh, restore, {{ quote $restore }}, --broker-ids, {{ until (int .Values.nodes) | join "," | quote }}]
          {{- else }}
          command: [/bin/bash, /mnt/shared/config/start.sh]
          {{- end }}
          env:
            - {name: CLUSTER_ID, value: {{ include "highwater.clusterId" . | quote }}}
            - {name: CONTROLLERS, value: {{ .Values.controllers | quote }}}
            - {name: DOMAIN, value: {{ include "highwater.domain" . | quote }}}
            {{- if .Values.apply }}
            - {name: HIGHWATER_APPLY, value: /mnt/shared/config/apply.yaml}
            {{- end }}
            {{- if $hasRacks }}
            - {name: CHART_ZONE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
            {{- end }}
            {{- with (.Values.backup).secretName }}
            # Not as AWS_ variables, which tiered storage would use too.
            - {name: KAFKA_HIGHWATER_BACKUP_CONFIG_STORAGE_AWS_ACCESS_KEY_ID, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: AWS_ACCESS_KEY_ID}}}
            - {name: KAFKA_HIGHWATER_BACKUP_CONFIG_STORAGE_AWS_SECRET_ACCESS_KEY, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: AWS_SECRET_ACCESS_KEY}}}
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
            {{- if $isExternal }}
            {{- include "highwater.externalVariables" . | nindent 12 }}
            {{- end }}
          ports:
            - {name: clients, containerPort: 9092}
            - {name: controller, containerPort: 9093}
            - {name: http, containerPort: 9404}
            {{- if $isExternal }}
            - {name: external, containerPort: 9094}
            {{- end }}
          {{- if $restore }}
          readinessProbe:
            exec: {command: [test, -e, /tmp/restored]}
          {{- else }}
          # This answers during a long recovery too.
          livenessProbe:
            httpGet: {path: /healthz, port: http, scheme: {{ include "highwater.scheme" . | upper }}}
            timeoutSeconds: 5
            failureThreshold: 12
          # An update or an eviction goes on only when the last pod's replicas are in sync.
          readinessProbe:
            httpGet: {path: /readyz/in-sync, port: http, scheme: {{ include "highwater.scheme" . | upper }}}
            {{- if semverCompare "<1.34.0-0" .Capabilities.KubeVersion.Version }}
            # These versions ignore minReadySeconds in an update of Parallel pods.
            initialDelaySeconds: {{ $pause }}
            {{- end }}
            periodSeconds: 2
            timeoutSeconds: 2
          {{- if and .Values.stopWaitSeconds (ge (int .Values.controllers) 3) }}
          # Kubernetes does not look at the pods that it has not yet updated. With one controller, waiting cannot help.
          lifecycle:
            preStop:
              exec:
                command: [/bin/bash, /mnt/shared/config/stop.sh, {{ int .Values.stopWaitSeconds | quote }}]
          {{- end }}
          {{- end }}
          resources: {{ toJson .Values.resources }}
          securityContext: {{ include "highwater.containerSecurity" . }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
            - {name: settings, mountPath: /mnt/shared/config}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.tls.secretName }}
            - {name: tls, mountPath: /etc/highwater/tls}
            {{- end }}
            {{- if .Values.logins.secretName }}
            - {name: logins, mountPath: /etc/highwater/logins}
            {{- end }}
            {{- if include "highwater.hasMetricsToken" . }}
            - {name: metrics-token, mountPath: /etc/highwater/metrics}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: settings
          downwardAPI:
            items:
              {{- range list "server.properties" "start.sh" "stop.sh" (and .Values.apply "apply.yaml") | compact }}
              - {path: {{ . }}, fieldRef: {fieldPath: "metadata.annotations['highwater.io/{{ . }}']"}}
              {{- end }}
        - {name: tmp, emptyDir: {}}
        {{- with .Values.tls.secretName }}
        - {name: tls, secret: {secretName: {{ quote . }}}}
        {{- end }}
        {{- with .Values.logins.secretName }}
        - {name: logins, secret: {secretName: {{ quote . }}}}
        {{- end }}
        {{- if include "highwater.hasMetricsToken" . }}
        - {name: metrics-token, secret: {secretName: "{{ include "highwater.name" . }}-metrics-token"}}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
