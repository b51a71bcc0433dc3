apiVersion: v2
name: highwater
description: A cluster of Highwater, a Kafka-compatible broker
type: application
# packaging/release sets both.
version: 0.0.0
appVersion: latest
