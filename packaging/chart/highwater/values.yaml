# The number of pods. Each is a broker.
nodes: 3
# So many of the first pods are also controllers. An odd number, which cannot be changed later.
controllers: 3
# By default it follows from the namespace and the name of the release.
clusterId: ""
# The name of the pods and their Service, in place of the release's. It cannot change later, because the volumes have it.
fullnameOverride: ""
clusterDomain: cluster.local
# A pod that is to stop waits for at most so long while "highwater can-stop" says no. With 0 it does not ask.
stopWaitSeconds: 60
# An update stops the next pod only when the last one has been ready for so long, so that all know its new address.
minReadySeconds: 60

image:
  repository: highwater/highwater
  # By default the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Lines of server.properties. They override those of the chart, but cannot set ids, roles, listeners, directories or the
# address of HTTP. Passwords belong in env.
settings: {}
# The text of a file of "highwater apply": --set-file apply=FILE. A pod is ready only when the cluster has its topics,
# ACLs and quotas. Pods create each of them once, and change nothing that exists. A change restarts the pods.
apply: ""
# More variables of the container, such as KAFKA_OPTS.
env: []

storage:
  size: 10Gi
  # By default the cluster's default class.
  className: ""

# The max heap is a third of the memory limit. Change the memory request and the memory limit together.
resources:
  requests:
    cpu: 500m
    memory: 2Gi
  limits:
    memory: 2Gi

tls:
  # A Secret with tls.crt, tls.key and ca.crt, which turns on TLS.
  secretName: ""
logins:
  # A Secret whose keys are users and whose values are passwords, which turns on SASL/PLAIN. It must have the user "node".
  secretName: ""

# A second listener, on port 9094 of each pod, and a Service for each pod. It has the security of the inner listener.
# Each list has an entry for each pod, from pod 0 on, and may be longer.
externalAccess:
  enabled: false
  # The HOST or HOST:PORT that each pod advertises. By default, this is localhost:19094, localhost:19095 and so on for
  # ClusterIP, the address of the pod's machine for NodePort, and loadBalancerIPs for LoadBalancer.
  addresses: []
  # Allows NodePort, LoadBalancer and addresses other than loopback without TLS, or without logins or certificates of clients.
  allowInsecure: false
  service:
    # ClusterIP, for kubectl port-forward or a gateway; NodePort; or LoadBalancer.
    type: ClusterIP
    port: 9094
    annotations: {}
    labels: {}
    nodePorts: []
    externalTrafficPolicy: ""
    loadBalancerIPs: []
    # A map for each pod, such as its name for external-dns.
    loadBalancerAnnotations: []
    # These two hold for all pods.
    loadBalancerClass: ""
    loadBalancerSourceRanges: []

# Of the headless Service that names the pods.
service:
  annotations: {}
  labels: {}

serviceAccount:
  create: false
  # By default the release's name if it is created, and otherwise the namespace's default account.
  name: ""
  # Of the created account, such as a cloud role for S3.
  annotations: {}
  # Highwater needs no token for the API server, but an injected container may.
  automount: false

podAnnotations: {}
podLabels: {}

# Any user works. Where the platform chooses it, as OpenShift does, set runAsUser, runAsGroup and fsGroup to "".
# If one of these two maps is null as a whole, its defaults hold.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
containerSecurityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

# For example, plugins at /opt/kafka/libs.
extraVolumes: []
extraVolumeMounts: []

backup:
  # s3://BUCKET/PREFIX?region=..., or file:/PATH on one of extraVolumes that all pods share. Empty for no backups.
  store: ""
  # A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Without it, a role of the serviceAccount is used.
  secretName: ""
  # Each backup deletes all but so many of the newest. With 0 all stay.
  keep: 0
  # Of the CronJob. Empty for none.
  schedule: "0 2 * * *"
  # Of the schedule, such as Europe/Berlin. By default that of Kubernetes' controller manager.
  timeZone: ""
  # Kubernetes ends a run after so long, also one whose pod is pending. The next run reuses what it has uploaded.
  activeDeadlineSeconds: 43200
  # More options of "highwater backup", such as [--wait, "600", --exclude-topics, "scratch-*"].
  extraArgs: []
  # Of the CronJob's pod, which does not get those of the nodes.
  podLabels: {}
  podAnnotations: {}
  # By default 100m of CPU and 512Mi of memory.
  resources: {}
  # The id of a backup. The pods then only fill their empty volumes from it, and start no node.
  restore: ""

monitoring:
  # These two need the Prometheus operator.
  podMonitor: false
  alerts: false
  # ConfigMaps for the sidecar of Grafana's chart.
  dashboards: false
  # For all three, so that Prometheus and Grafana select them.
  labels: {}
  # More fields of the PodMonitor's endpoint. Unless they have a login, a secured cluster gets a token for /metrics.
  endpoint: {}

# These three also hold for the pod of a backup.
priorityClassName: ""
nodeSelector: {}
tolerations: []
# By default the pods prefer different machines.
affinity: {}
# Each pod takes its label topology.kubernetes.io/zone as broker.rack. Kubernetes sets that label from 1.35 on.
rackAwareness:
  enabled: false
# By default none, and with rackAwareness an even spread over the zones. An entry without a labelSelector gets the chart's.
topologySpreadConstraints: []
