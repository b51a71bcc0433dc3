# shellcheck shell=bash disable=SC2154,SC2034 # common.bash sets variables, and the tests use those that are set here
# A Kubernetes of one machine for a test that `isolate` has given its own namespaces: the control plane, a kubelet with
# containerd, kube-proxy, two CoreDNS that cache for 30 s, and local volumes. It can pull nothing. The test itself runs on
# that machine, so it knows the pods' names. The network namespace `outside` reaches only the machine.

machine=10.8.0.1
name_servers=(10.8.0.11 10.8.0.12)
cgroup=highwater-test-$RANDOM$RANDOM
export HOME=$work KUBECONFIG=$work/kubeconfig

start_kubernetes() {
    local program
    for program in etcd kube-{apiserver,controller-manager,scheduler,proxy} kubelet kubectl coredns containerd ctr runc iptables helm; do
        command -v "$program" > /dev/null || die "$program is missing: .ci/install.bash says where to get it"
    done
    chart=$release/highwater-chart-$version.tgz
    disk=$(mktemp -d)
    make_cgroups
    trap stop_kubernetes EXIT
    mkdir -p kubernetes
    protect_machine
    make_network
    start_api_server
    check 'containerd takes the image' start_containerd
    check 'the API server starts' await kubectl get --raw /readyz
    check 'Kubernetes starts' start_machine
    daemon statuses kubectl get pods -l app.kubernetes.io/name=highwater --watch -o json
}

# The cgroups and the volumes would outlast the namespaces.
stop_kubernetes() {
    local status=$? log
    if [ $status != 0 ]; then
        for log in /var/log/pods/*/*/*.log; do tail -v -n 12 "$log"; done
        timeout 10 kubectl get pods,events | tail -n 40
    fi >&2 || true
    exec 2> /dev/null
    [ $$ = 1 ] && kill -KILL -1 # as the first process of the namespace, this reaches only what the test has started
    await find "${cgroups[@]}" -ignore_readdir_race -depth -type d -delete || true
    rm -rf --one-file-system "$disk"
}

daemon() { # NAME COMMAND...
    "${@:2}" > "$work/kubernetes/$1.out" 2>&1 &
    disown
}

protect_machine() {
    local setting
    keep_changes_in_memory etc opt var/lib var/log
    mount --bind /proc/sys/net /proc/sys/net
    mount --rbind /proc/sys /proc/sys
    mount -o remount,bind,ro /proc/sys
    # The kubelet ends unless it can write these, so it gets copies.
    for setting in /proc/sys/{vm/{overcommit_memory,panic_on_oom},kernel/{panic,panic_on_oops,keys/root_max{keys,bytes}}}; do
        [ -e "$setting" ] || continue
        cat "$setting" > "kubernetes/${setting##*/}"
        mount --bind "kubernetes/${setting##*/}" "$setting"
    done
    mount --bind /dev/null /dev/kmsg
    hostname machine
    echo "127.0.0.1 localhost" > kubernetes/hosts
    echo 'nameserver 10.10.0.53' > kubernetes/resolv.conf
    mount --bind kubernetes/hosts /etc/hosts
    [ ! -L /etc/resolv.conf ] || rm /etc/resolv.conf
    touch /etc/resolv.conf
    mount --bind kubernetes/resolv.conf /etc/resolv.conf
    mount --make-rshared /
}

make_cgroups() {
    local folder
    cgroups=()
    while read -r folder; do
        mkdir "$folder/$cgroup"
        cgroups+=("$folder/$cgroup")
    done < <(findmnt -rno TARGET -t cgroup,cgroup2)
    give_cpu_share "$cgroup"
}

make_network() {
    local address
    ip netns add outside
    ip link add eth0 up type veth peer name eth0 netns outside
    for address in $machine "${name_servers[@]}"; do ip address add "$address/24" dev eth0; done
    ip -n outside address add 10.8.0.2/24 dev eth0
    ip -n outside link set eth0 up
    ip route add 10.10.0.0/24 dev eth0 # the Services
    echo 1 > /proc/sys/net/ipv4/ip_forward
    echo 20000 29999 > /proc/sys/net/ipv4/ip_local_port_range
}

start_api_server() {
    local token key=$work/kubernetes/api.key certificate=$work/kubernetes/api.crt
    token=$(openssl rand -hex 16)
    echo "$token,admin,1,system:masters" > kubernetes/tokens.csv
    openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=api -addext subjectAltName=IP:$machine \
        -keyout "$key" -out "$certificate" 2> /dev/null
    daemon etcd etcd --data-dir kubernetes/etcd
    # Old versions of etcd cannot serve WatchList. From 1.35 on, pods get the zone of their machine by default.
    daemon api kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address $machine \
        --feature-gates WatchList=false,PodTopologyLabelsAdmission=true --service-cluster-ip-range 10.10.0.0/24 \
        --tls-cert-file "$certificate" --tls-private-key-file "$key" --token-auth-file kubernetes/tokens.csv \
        --service-account-issuer https://test.invalid --service-account-key-file "$key" --service-account-signing-key-file "$key" \
        --kubelet-preferred-address-types InternalIP
    install -m 600 /dev/stdin "$KUBECONFIG" << YAML
apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: "https://$machine:6443", certificate-authority: $certificate}}]
users: [{name: admin, user: {token: "$token"}}]
contexts: [{name: test, context: {cluster: test, user: admin}}]
current-context: test
YAML
}

start_containerd() {
    mkdir -p kubernetes/cni
    jq -n '{cniVersion: "0.4.0", name: "pods", plugins: [{type: "bridge", isDefaultGateway: true, hairpinMode: true,
        ipam: {type: "host-local", subnet: "10.9.0.0/24"}}]}' > kubernetes/cni/pods.conflist
    cat > kubernetes/containerd.toml << TOML
version = 2
root = "$work/kubernetes/containerd"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/sandbox:1"
disable_apparmor = true
restrict_oom_score_adj = true
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "${CNI_PLUGINS:-/usr/lib/cni}"
conf_dir = "$work/kubernetes/cni"
TOML
    daemon containerd containerd --config kubernetes/containerd.toml
    await test -S /run/containerd/containerd.sock && import_image "$release/highwater-$version.oci.tar" && import_sandbox
}

import_image() { ctr -n k8s.io images import "$1"; } # FILE

# The image for the process that holds a pod's namespaces is ours, with another command.
import_sandbox() {
    local folder=kubernetes/sandbox
    mkdir $folder
    tar -x -C $folder -f "$release/highwater-$version.oci.tar" blobs manifest.json
    jq '.config = {User: "1000", Entrypoint: ["/usr/bin/sleep", "infinity"]}' "$folder/$(jq -r '.[0].Config' $folder/manifest.json)" \
        > $folder/config.json
    jq '[.[0] + {Config: "config.json", RepoTags: ["localhost/sandbox:1"]}]' $folder/manifest.json > $folder/new.json
    mv $folder/new.json $folder/manifest.json
    tar -c -C $folder blobs config.json manifest.json | import_image - && rm -r $folder
}

start_machine() {
    local address priority
    priority=$(< /proc/self/oom_score_adj)
    daemon controllers kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 \
        --flex-volume-plugin-dir "$work/kubernetes/plugins" --root-ca-file kubernetes/api.crt --pvclaimbinder-sync-period 2s
    # Without its default constraints, pods spread only if the chart asks for it.
    cat > kubernetes/scheduler.yaml << YAML
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
clientConnection: {kubeconfig: $KUBECONFIG}
leaderElection: {leaderElect: false}
profiles: [{pluginConfig: [{name: PodTopologySpread, args: {defaultingType: List}}]}]
YAML
    daemon scheduler kube-scheduler --config kubernetes/scheduler.yaml --secure-port 0
    cat > kubernetes/kubelet.yaml << YAML
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
cgroupRoot: /$cgroup
clusterDNS: [10.10.0.53]
clusterDomain: cluster.local
containerLogMaxSize: 1Gi
evictionHard: {memory.available: 1Mi}
failCgroupV1: false
failSwapOn: false
localStorageCapacityIsolation: false
oomScoreAdj: $priority
volumePluginDir: $work/kubernetes/plugins
YAML
    daemon kubelet kubelet --config kubernetes/kubelet.yaml --kubeconfig "$KUBECONFIG" --node-ip $machine \
        --root-dir "$work/kubernetes/kubelet" --node-labels topology.kubernetes.io/zone=home
    daemon proxy kube-proxy --kubeconfig "$KUBECONFIG" --cluster-cidr 10.9.0.0/24 --oom-score-adj "$priority" \
        --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
    for address in "${name_servers[@]}"; do
        cat > "kubernetes/$address.conf" << CONF
. {
    bind $address
    kubernetes cluster.local in-addr.arpa {
        kubeconfig $KUBECONFIG
        ttl 30
    }
    cache 30
    loadbalance
}
CONF
        daemon "dns-$address" coredns -conf "kubernetes/$address.conf"
    done
    await kubectl get namespace kube-system && cluster_objects | kubectl create -f - &&
        kubectl label namespace default pod-security.kubernetes.io/{enforce,warn}=restricted &&
        await kubectl get serviceaccount default && await kubectl wait node/machine --for condition=ready &&
        await timeout 2 getent hosts kubernetes.default.svc.cluster.local
}

# The Service of the name servers, and volumes that look like a new file system of ext4. Each is used once.
cluster_objects() {
    local number ports='[{name: udp, port: 53, protocol: UDP}, {name: tcp, port: 53, protocol: TCP}]'
    cat << YAML
apiVersion: v1
kind: Service
metadata: {name: dns, namespace: kube-system}
spec: {clusterIP: 10.10.0.53, ports: $ports}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: dns, namespace: kube-system, labels: {kubernetes.io/service-name: dns}}
addressType: IPv4
endpoints: [{addresses: [${name_servers[0]}]}, {addresses: [${name_servers[1]}]}]
ports: $ports
YAML
    for number in {1..20}; do
        install -d -m 700 "$disk/$number/lost+found"
        cat << YAML
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$number}
spec:
  accessModes: [ReadWriteOnce, ReadWriteMany]
  capacity: {storage: 10Gi}
  local: {path: $disk/$number}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
YAML
    done
}

# ---- for the tests ----

# The requests let several releases fit on a machine with two cores.
small=(--set 'minReadySeconds=0,resources.requests.cpu=100m,resources.requests.memory=256Mi')

is_rolled_out() { kubectl rollout status "statefulset/$1" --timeout 10m; } # RELEASE
pods_of() { kubectl get pods -l "app.kubernetes.io/name=highwater,app.kubernetes.io/instance=$1" "${@:2}"; } # RELEASE OPTION...
has_no_pods() { [ "$(pods_of "$1" -o json | jq '.items | length')" = 0 ]; } # RELEASE
uninstall() { helm uninstall "$1" && await has_no_pods "$1"; } # RELEASE
pod_says() { await prints "$2" kubectl logs "$1"; } # POD TEXT

# Until both name servers have the pods' present addresses, a tool with a short time limit can fail.
names_are_current() { # RELEASE
    local server pod address
    while read -r pod address; do
        for server in "${name_servers[@]}"; do
            echo "nameserver $server" > kubernetes/one-server
            prints "$address " unshare --mount sh -c 'mount --bind kubernetes/one-server /etc/resolv.conf && exec "$@"' sh \
                getent ahostsv4 "$pod.$1.default.svc.cluster.local" || return
        done
    done <<< "$(pods_of "$1" -o json | jq -r '.items[] | "\(.metadata.name) \(.status.podIP)"')"
}
is_reachable() { is_rolled_out "$1" && await names_are_current "$1"; } # RELEASE

# Keeps the log in the file POD.said, also after the pod has gone.
follow() { # POD
    kubectl logs --follow "$1" > "$1.said" &
    await test -s "$1.said"
}

# Of all nodes so far, none has been restarted or has ended with an error, and at least one has been seen to end.
all_have_ended_well() {
    jq -sce '[.[] | .metadata.name as $pod | .status.containerStatuses[]? | select(.restartCount > 0 or .state.terminated)
        | {$pod, restartCount, exitCode: .state.terminated.exitCode}] | unique
        | ., (length > 0 and all(.restartCount == 0 and .exitCode == 0))' kubernetes/statuses.out
}

# Makes the claim `backups`, and prints the values that mount it.
claim_for_backups() {
    jq -n '{apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: {name: "backups"},
        spec: {accessModes: ["ReadWriteMany"], resources: {requests: {storage: "1Gi"}}}}' | kubectl create -f - > /dev/null
    echo 'extraVolumes: [{name: backups, persistentVolumeClaim: {claimName: backups}}]'
    echo 'extraVolumeMounts: [{name: backups, mountPath: /backups}]'
}

# Runs the command of the manual's page on Kubernetes that begins with these words.
as_in_manual() { # WORDS
    local command
    command=$(grep -m 1 "^$1" <(sed -e :a -e '/\\$/{N;s/\\\n//;ba' -e '}' "$tests/../../docs/start/kubernetes.md")) || return
    echo "$command"
    bash -ec "$command"
}
