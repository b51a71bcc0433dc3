# Rules of the kind that installations of Kafka have: they depend on the order of an MBean's keys, and on its attributes.
lowercaseOutputName: true
rules:
  - pattern: 'kafka\.(\w+)<type=(\w+), name=(\w+), topic=(.+), partition=(\d+)><>Value'
    name: kafka_$1_$2_$3
    labels: {topic: $4, partition: $5}
    type: GAUGE
  - pattern: 'kafka\.(\w+)<type=(\w+), name=(\w+)PerSec, topic=(.+)><>Count'
    name: kafka_$1_$2_$3_total
    labels: {topic: $4}
    type: COUNTER
  - pattern: 'kafka\.(\w+)<type=(\w+), name=(\w+)PerSec><>Count'
    name: kafka_$1_$2_$3_total
    type: COUNTER
  - pattern: 'kafka\.(\w+)<type=(\w+), name=(\w+)Percent><>MeanRate'
    name: kafka_$1_$2_$3_percent
    type: GAUGE
  - pattern: 'kafka\.(\w+)<type=(\w+), name=(\w+), request=(\w+)><>(\d+)thPercentile'
    name: kafka_$1_$2_$3
    labels: {request: $4, quantile: 0.$5}
    type: GAUGE
  - pattern: 'kafka\.(\w+)<type=(\w+), name=(\w+)><>Value'
    name: kafka_$1_$2_$3
    type: GAUGE
  - pattern: 'kafka\.server<type=(socket-server-metrics), listener=(\w+), networkProcessor=\d+><>([a-z-]+):'
    name: kafka_server_$1_$3
    labels: {listener: $2}
    type: GAUGE
  - pattern: 'kafka\.server<type=raft-metrics><>([a-z-]+):'
    name: kafka_server_raftmetrics_$1
    type: GAUGE
