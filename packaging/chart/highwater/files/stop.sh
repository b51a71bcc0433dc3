#!/bin/bash
# stop.sh SECONDS: waits until this node can stop without harm, or for so long. Kubernetes stops it afterwards in any case.
pod=${HOSTNAME%%.*}
# The node's options for Java, such as its heap and its JMX port, are not for a second process.
exec env -i PATH="$PATH" JAVA_HOME="${JAVA_HOME:-}" HIGHWATER_HEAP=128m \
    highwater can-stop "${pod##*-}" --wait "$1" --bootstrap-server "$pod.$DOMAIN:9092" --command-config /tmp/client.properties
