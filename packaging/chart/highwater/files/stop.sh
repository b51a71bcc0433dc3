#!/bin/bash
# stop.sh SECONDS: waits until this node can stop without harm, or for so long. Kubernetes stops it afterwards in any case.
pod=${HOSTNAME%%.*}

# Kubernetes drops what a hook prints, but keeps the output of the first process.
if [ -w /proc/1/fd/1 ]; then exec > /proc/1/fd/1 2>&1; fi

# As after helm uninstall. A lost answer looks the same, so the name must fail five times while another one resolves.
is_service_gone() {
    for _ in 1 2 3 4 5; do
        ! getent hosts "$DOMAIN." && getent hosts "kubernetes.default.svc.${DOMAIN#*.*.svc.}." && sleep 0.5 || return
    done
} > /dev/null

# The node's options for Java, such as its heap and its JMX port, are not for a second process.
env -i PATH="$PATH" JAVA_HOME="${JAVA_HOME:-}" HIGHWATER_HEAP=128m \
    highwater can-stop "${pod##*-}" --wait "$1" --bootstrap-server "$pod.$DOMAIN:9092" --command-config /tmp/client.properties &
while kill -0 $! 2> /dev/null; do
    if is_service_gone; then
        echo "highwater: the Service $DOMAIN is gone, so this pod stops without asking the others"
        kill $!
        exit 0
    fi
    sleep 0.5
done
wait $!
