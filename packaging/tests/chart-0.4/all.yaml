nodes: 5
controllers: 3
clusterId: QWxsVmFsdWVzT2ZDaGFydA
clusterDomain: example.test
stopWaitSeconds: 10
image: {repository: example.test/highwater, tag: own, pullPolicy: Always, pullSecrets: [{name: pull}]}
settings: {broker.rack: one, listener.name.clients.ssl.client.auth: requested, super.users: [User:a]}
env: [{name: KAFKA_LISTENER_NAME_CLIENTS_MAX_CONNECTIONS, value: "100"}]
storage: {size: 1Ti, className: fast}
resources: {limits: {memory: 4Gi}}
tls: {secretName: a}
logins: {secretName: b}
monitoring: {podMonitor: true, labels: {release: prometheus}, endpoint: {interval: 5s}}
nodeSelector: {disk: fast}
tolerations: [{operator: Exists}]
affinity: {podAffinity: {}}
global: {other: 1}
