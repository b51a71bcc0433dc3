# The number of pods. Each is a broker.
nodes: 3
# So many of the first pods are also controllers. An odd number, which cannot be changed later.
controllers: 3
# By default it follows from the namespace and the name of the release.
clusterId: ""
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

# Lines of server.properties. They override those of the chart, but cannot set ids, roles, listeners or directories.
# Passwords belong in env.
settings: {}
# More variables of the container, such as KAFKA_OPTS.
env: []

storage:
  size: 10Gi
  # By default the cluster's default class.
  className: ""

# The max heap is a third of the memory limit.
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

monitoring:
  # These two need the Prometheus operator.
  podMonitor: false
  alerts: false
  # ConfigMaps for the sidecar of Grafana's chart.
  dashboards: false
  # For all three, so that Prometheus and Grafana select them.
  labels: {}
  # More fields of the PodMonitor's endpoint, such as basicAuth.
  endpoint: {}

nodeSelector: {}
tolerations: []
# By default the pods prefer different machines.
affinity: {}
