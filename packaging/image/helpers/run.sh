#!/bin/bash
# The name by which Bitnami's image starts a node. It is no link, because users mount scripts of their own on it.
exec /etc/kafka/docker/run "$@"
