# Alerts for a Highwater cluster. Severity: page = act at once, at any hour; warning = act today; info = no action needed yet.
# One Prometheus job is one cluster. A job counts as one if any of its nodes reported a broker state within the last day.
# Each expression is on one line, because the tests read this file line by line.
groups:
  - name: highwater-availability
    rules:
      - alert: BrokerDown
        expr: up == 0 and on (job) last_over_time(kafka_server_kafkaserver_brokerstate[1d])
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "Prometheus has not reached {{ $labels.instance }} of {{ $labels.job }} for a minute."
          runbook: "Does the process run, does /healthz answer, what are the last lines of its log? `bin/highwater doctor -c FILE` says whether it can start. Start it again: it recovers by itself. If the machine is lost, move its replicas with highwater drain ID. Until then watch UnderMinIsr and OfflinePartitions."
      - alert: BrokerMissing
        # A pod that cannot be scheduled has no address, and so no series up.
        expr: max by (job) (kafka_controller_kafkacontroller_fencedbrokercount) > 0 unless max by (job) (kafka_controller_kafkacontroller_activebrokercount + kafka_controller_kafkacontroller_fencedbrokercount) <= count by (job) (kafka_server_kafkaserver_brokerstate or up == 0)
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "A broker of {{ $labels.job }} is fenced, and is no target of Prometheus"
          description: "For five minutes, more brokers have been registered than Prometheus knows."
          runbook: "/api/cluster lists the fenced brokers. In Kubernetes, kubectl describe pod says why a pod is not scheduled. If the broker was removed for good, unregister it with highwater drain ID --unregister. If it runs, add it to Prometheus, and see FencedBroker."
      - alert: BrokerNotServing
        expr: kafka_server_kafkaserver_brokerstate != 3
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is {{ if eq $value 1.0 }}starting{{ else if eq $value 2.0 }}opening its logs{{ else if eq $value 6.0 }}handing over{{ else if eq $value 7.0 }}stopping{{ else }}not running{{ end }}"
          description: "It has not been in the state running for five minutes."
          runbook: "/readyz says what it waits for. Starting: it cannot reach or register with the controller. Opening its logs: it recovers them after a crash; its log file shows the progress. Handing over: the controller moves leadership to other brokers; if it stays in this state, a partition has no other in-sync replica."
      - alert: FencedBroker
        expr: max by (job) (kafka_controller_kafkacontroller_fencedbrokercount) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} registered brokers of {{ $labels.job }} are fenced"
          description: "A fenced broker leads no partition and is in no ISR."
          runbook: "/api/cluster lists them. If the broker is down, see BrokerDown. If it runs, its heartbeats do not arrive: check the network between it and the active controller, and its log. If it was removed for good, unregister it with kafka-cluster unregister."
      - alert: OfflinePartitions
        expr: max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} have no leader"
          description: "Nobody can write to them or read from them."
          runbook: "The Cluster dashboard and kafka-topics --describe --unavailable-partitions list them, /api/partitions/TOPIC/N says which replicas could lead. Bring one of the last in-sync or eligible (ELR) replicas back: then nothing is lost. Only if all of them are lost for good, make an unclean election with kafka-leader-election; it loses records."
      - alert: NoActiveController
        expr: (sum by (job) (kafka_controller_kafkacontroller_activecontrollercount) or 0 * max by (job) (last_over_time(kafka_controller_kafkacontroller_activecontrollercount[1d]) and on (job) up)) != 1
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.job }} has {{ $value }} active controllers"
          description: "Without an active controller there are no elections, no new topics and no ISR changes. Two can be reported for one scrape interval after an election."
          runbook: "More than half of the controllers must run and reach each other: see kafka-metadata-quorum describe --status and the KRaft dashboard. Start the missing ones."
      - alert: CommittedRecordsTruncated
        # Not increase(): a replica truncates right after its start, before the first scrape.
        expr: highwater_committed_truncations_total > 0 unless highwater_committed_truncations_total == highwater_committed_truncations_total offset 1h
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has removed committed records that its leader lacks"
          description: "Consumers no longer get them. They are kept aside within highwater.aside.max.bytes and highwater.aside.retention.ms."
          runbook: "/api/events?kind=TRUNCATED names the offsets and the folder. Copy it elsewhere, read it with kafka-dump-log --print-data-log --files FILE, and produce again what is needed."
      - alert: UncleanLeaderElection
        expr: max by (job) (increase(highwater_controller_outofsyncelections_total[5m])) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.job }}: a replica that may lack committed records became leader"
          description: "Acknowledged records may be lost. Unlike Kafka's count of unclean elections, this leaves out the last in-sync replica that returns after a crash."
          runbook: "The log of a controller names the partitions. Keep the data directories of the replicas that were in sync: their logs contain the records. Set unclean.leader.election.enable=false where this must not happen."
      - alert: CertificateExpiresSoon
        expr: highwater_certificate_expiry_timestamp_seconds - time() > 0 < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The certificate {{ $labels.subject }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "After that, new connections to listener {{ $labels.listener }} fail. Lower the limit if you renew certificates less than 14 days before their end."
          runbook: "Put a new certificate in the place of its file, which needs no restart. If you have done so, the node's log says why it keeps the old one."
      - alert: CertificateExpired
        expr: time() - highwater_certificate_expiry_timestamp_seconds >= 0
        labels: {severity: page}
        annotations:
          summary: "The certificate {{ $labels.subject }} of {{ $labels.instance }} expired {{ $value | humanizeDuration }} ago"
          description: "Clients and nodes that check it cannot open new connections to listener {{ $labels.listener }}."
          runbook: "As CertificateExpiresSoon. Open connections still work, so restart nothing before the certificate is renewed."
      - alert: CertificateRenewalRefused
        expr: highwater_certificate_refused_renewals > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use a new certificate, truststore or token"
          description: "The node keeps the old one, which may expire. A restart would load the new one, or fail."
          runbook: "highwater why gives the reason. Correct the file, which needs no restart."

  - name: highwater-replication
    rules:
      - alert: UnderMinIsr
        expr: sum by (job, instance) (kafka_server_replicamanager_underminisrpartitioncount) > 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} refuses acks=all for {{ $value }} partitions"
          description: "Fewer replicas are in sync than min.insync.replicas."
          runbook: "kafka-topics --describe --under-min-isr-partitions lists them, /api/partitions/TOPIC/N says why each replica is missing. Bring the brokers back or wait until the followers have caught up (lag on the Replication dashboard). Lowering min.insync.replicas makes writes possible again, but records are then less safe."
      - alert: AtMinIsr
        # Without a missing replica, as on a single node, there is nothing to repair.
        expr: sum by (job, instance) (kafka_cluster_partition_atminisr and kafka_cluster_partition_underreplicated == 1) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: {{ $value }} partitions are one failure from refusing writes"
          description: "Replicas are missing, and exactly min.insync.replicas are in sync."
          runbook: "As UnderReplicatedPartitions, but urgent; do not restart another broker now. A topic whose replication factor equals min.insync.replicas raises DurabilityLint instead."
      - alert: UnderReplicatedPartitions
        expr: sum by (job, instance) (kafka_server_replicamanager_underreplicatedpartitions) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} leads {{ $value }} partitions with replicas missing"
          description: "Some of their replicas are not in sync."
          runbook: "/api/isr-changes says who was removed, when and why. fenced or disconnected: the broker died or cannot be reached. lagging: see FollowerLagGrowing. If all leaders removed the same broker, that broker has the problem. If one leader removed all its followers, check the leader's network and disk."
      - alert: HwStuck
        expr: (kafka_log_log_logendoffset - kafka_log_log_highwatermark) > 0 and kafka_log_log_logendoffset offset 1m > kafka_log_log_highwatermark and changes(kafka_log_log_highwatermark[1m]) == 0 and on (job, instance, topic, partition) kafka_cluster_partition_replicascount > 0
        for: 10s
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.topic }}-{{ $labels.partition }}: the high watermark does not advance, {{ $value }} records before the end of the log"
          description: "{{ $labels.instance }} leads it and has records that are not committed: producers with acks=all wait, consumers do not see them."
          runbook: "/api/partitions/TOPIC/N names the replica that the leader waits for, and the waiting produce requests. The cause is usually a follower that is in sync but does not fetch (paused, its disk hangs), or too few in-sync replicas. The leader removes such a follower from the ISR after replica.lag.time.max.ms; if it cannot, the controller does not answer: see NoActiveController."
      - alert: FollowerLagGrowing
        expr: max by (job, follower) (highwater_follower_lag_seconds > 10 and delta(highwater_follower_lag_records[5m]) > 0) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Follower {{ $labels.follower }} of {{ $labels.job }} is {{ $value | humanizeDuration }} behind, and more with time"
          description: "It fetches more slowly than producers write, or not at all."
          runbook: "Look at broker {{ $labels.follower }} on the Broker dashboard: idle share of its event loops, disk, network. Is it throttled (follower.replication.throttled.rate)? Does it have too many replicas? Its num.replica.fetchers and replica.fetch.max.bytes limit how much it can fetch."
      - alert: IsrChurn
        expr: max by (job, instance) (changes(highwater_isr_changes_total{direction="shrink",reason!~"shutdown|reassigned"}[10m])) > 2 and sum by (job, instance) (increase(highwater_isr_changes_total{direction="expand"}[10m])) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Replicas leave and rejoin the ISR on {{ $labels.instance }} again and again"
          description: "Replicas were removed {{ $value }} times in ten minutes, apart from shutdowns and reassignments."
          runbook: "/api/isr-changes groups them by replica and cause. Long pauses of a broker (JVM dashboard: time in collections), a slow disk, or a replica.lag.time.max.ms that is too short for the load."
      - alert: RefusedIsrChanges
        expr: round(sum by (job, instance) (increase(kafka_server_replicamanager_failedisrupdates_total[10m]))) > 10
        for: 5m
        labels: {severity: info}
        annotations:
          summary: "The controller refuses ISR changes of {{ $labels.instance }}"
          description: "{{ $value | humanize }} times in ten minutes. A few after an election are normal."
          runbook: "The broker's log shows each refusal. If they continue, the metadata of this broker are out of date; the KRaft dashboard shows how far it is behind."
      - alert: PreferredReplicaImbalance
        expr: max by (job) (kafka_controller_kafkacontroller_preferredreplicaimbalancecount) > 0
        for: 30m
        labels: {severity: info}
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} are not led by their first replica"
          description: "Load may be uneven."
          runbook: "With auto.leader.rebalance.enable=true the controller corrects this within seconds once the preferred replica is in sync. By hand: kafka-leader-election --election-type preferred --all-topic-partitions."

  - name: highwater-latency
    rules:
      - alert: AckWaitSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(highwater_commit_latency_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "acks=all waits {{ $value | humanizeDuration }} for replicas on {{ $labels.instance }} (p99)"
          description: "From the append to the leader's log until all in-sync replicas have it."
          runbook: "The slowest in-sync follower decides. Replication dashboard: which follower lags; then that broker's disk, CPU and network."
      - alert: ProduceSlow
        expr: kafka_network_requestmetrics_totaltimems{request="Produce",quantile="0.99"} / 1000 > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Produce takes {{ $value | humanizeDuration }} on {{ $labels.instance }} (p99)"
          description: "From the last byte of the request until the response is written."
          runbook: "Broker dashboard, Produce by part: handler = CPU or disk of this broker; waiting for others = AckWaitSlow; waiting for earlier responses = one connection sends requests faster than they can be answered."
      - alert: EventLoopsBusy
        expr: kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent < 0.2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Event loops of {{ $labels.instance }} are idle only {{ $value | humanizePercentage }} of the time"
          description: "Below 20 %, responses are delayed."
          runbook: "If the JVM dashboard shows the loops rarely on a processor, they wait: for a CPU limit, other processes, the disk or garbage collections. If not, the Broker dashboard shows which requests take the time. Does this broker lead more partitions than others (PreferredReplicaImbalance)? Does one client fetch without waiting, or produce tiny batches (linger.ms, batch.size)? Otherwise the cluster needs more cores or more brokers."
      - alert: CoordinatorSlow
        expr: kafka_server_group_coordinator_metrics_event_queue_time_ms_p99 / 1000 > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Group requests wait {{ $value | humanizeDuration }} on {{ $labels.instance }} (p99)"
          description: "Members whose heartbeats are late by more than the session timeout are removed from their group."
          runbook: "Groups dashboard, coordinators: if replication takes long, see AckWaitSlow, for __consumer_offsets; otherwise look for too many commits (auto.commit.interval.ms, consumers that commit each record)."

  - name: highwater-disk
    rules:
      - alert: OfflineLogDirectory
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
        for: 10s
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} log directories of {{ $labels.instance }} have failed"
          description: "Their replicas are offline until the broker is restarted with a working disk."
          runbook: "The broker's log has the error; kafka_log_logmanager_logdirectoryoffline names the directory. Stop the broker, replace a broken disk by an empty one, run `highwater format` with the cluster's id, and start it: it copies its replicas from other brokers."
      - alert: DiskStalled
        expr: highwater_log_directory_stalled > 0
        for: 10s
        labels: {severity: page}
        annotations:
          summary: "The disk of {{ $labels.directory }} on {{ $labels.instance }} hangs or crawls"
          description: "The broker gives up its work if enough other replicas are in sync. Otherwise writes wait for this disk."
          runbook: "Look at the device with iostat and in the kernel's log. The broker's log says whether it has given up its work, or names a partition that needs it. It returns by itself when the disk works again."
      - alert: OfflineReplicas
        expr: kafka_server_replicamanager_offlinereplicacount > 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} replicas of {{ $labels.instance }} are offline"
          description: "Their logs cannot be used. A partition without another in-sync replica serves nobody."
          runbook: "The broker's log names each replica and the cause after `The replica is offline`. A replica comes back by itself when its setting is corrected or its files can be used; after a damaged file, restart the broker."
      - alert: DiskSpaceLow
        expr: highwater_log_directory_free_ratio < 0.15
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.directory }} of {{ $labels.instance }} has {{ $value | humanizePercentage }} left"
          description: "Writes to a full disk are refused until it has space again."
          runbook: "Largest topics: Topics dashboard. Reduce their retention.ms or retention.bytes (takes effect within log.retention.check.interval.ms), move replicas, or grow the disk."
      - alert: DiskWillFill
        expr: predict_linear(highwater_log_directory_free_bytes[6h], 86400) < 0 and highwater_log_directory_free_ratio < 0.5
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.directory }} of {{ $labels.instance }} is full within a day"
          description: "If it grows as in the last six hours."
          runbook: "As DiskSpaceLow, but less urgent. A new topic grows until its retention begins to delete segments; then this alert clears by itself."
      - alert: FlushSlow
        expr: kafka_log_logflushstats_logflushrateandtimems{quantile="0.99"} / 1000 > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A flush takes {{ $value | humanizeDuration }} on {{ $labels.instance }} (p99)"
          description: "The disk is overloaded or failing."
          runbook: "iostat -x and the kernel's log on that machine. Records are safe by replication, not by flushes, but new segments and checkpoints wait for flushes."

  - name: highwater-clients
    rules:
      - alert: ConsumerLagGrowing
        # Only groups that have members or commit. A partition does not count if the group has read all that was stable five
        # minutes ago: then it waits for an open transaction, or the records have old timestamps. The + 1 is for a marker.
        # Once retention has overtaken a commit, the lag stops growing. The group still falls behind while records are written.
        expr: max by (job, consumergroup, topic) (highwater_consumergroup_lag_seconds unless kafka_consumergroup_current_offset + 1 >= on (job, topic, partition) group_left () max by (job, topic, partition) (kafka_topic_partition_current_offset offset 5m - kafka_cluster_partition_laststableoffsetlag offset 5m)) > 300 and (sum by (job, consumergroup, topic) (delta(kafka_consumergroup_lag[15m])) > 0 or count by (job, consumergroup, topic) (kafka_consumergroup_current_offset < on (job, topic, partition) group_left () max by (job, topic, partition) (kafka_topic_partition_oldest_offset and delta(kafka_topic_partition_current_offset[15m]) > 0))) and on (job, consumergroup) (max_over_time(kafka_consumergroup_members[5m]) > 0 or changes(kafka_consumergroup_current_offset[5m]) > 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.consumergroup }} is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}, and more with time"
          description: "Its consumers run, but read less than is written, or nothing."
          runbook: "kafka-consumer-groups --describe: is each partition assigned? If the group no longer needs the topic, use --delete-offsets. Is one partition behind (a frequent key, a record that always fails) or all (too few members, slow processing)? Compare the lag with the topic's retention: deleted records can no longer be read."
      - alert: ConsumerGroupInactive
        expr: max by (job, consumergroup, topic) (highwater_consumergroup_lag_seconds) > 300 and (sum by (job, consumergroup, topic) (delta(kafka_consumergroup_lag[15m])) > 0 or count by (job, consumergroup, topic) (kafka_consumergroup_current_offset < on (job, topic, partition) group_left () max by (job, topic, partition) (kafka_topic_partition_oldest_offset and delta(kafka_topic_partition_current_offset[15m]) > 0))) unless on (job, consumergroup) (max_over_time(kafka_consumergroup_members[5m]) > 0 or changes(kafka_consumergroup_current_offset[5m]) > 0)
        for: 15m
        labels: {severity: info}
        annotations:
          summary: "Group {{ $labels.consumergroup }} has no consumers, and is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}"
          description: "It is a batch job between two runs, is abandoned, or its consumers are down. Route this as a warning for groups that must always run."
          runbook: "Start its consumers before retention deletes the unread records. Delete groups that are no longer used: kafka-consumer-groups --delete."
      - alert: ConsumerLagLarge
        expr: sum by (job, consumergroup, topic) (kafka_consumergroup_lag) > 100000
        for: 15m
        labels: {severity: info}
        annotations:
          summary: "Group {{ $labels.consumergroup }} is {{ $value | humanize }} records behind in {{ $labels.topic }}"
          description: "Set the limit to what is usual for your groups."
          runbook: "As ConsumerLagGrowing. Delete groups that are no longer used: kafka-consumer-groups --delete."
      - alert: ConsumerLagMissing
        expr: sum by (job, instance) (highwater_consumergroup_unknown_lags) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not know the lag of some of its groups"
          description: "Those lags and their sums have no series, so the other alerts on lags cannot fire for them."
          runbook: "Run highwater why. A partition may have no leader, or the coordinator may be loading. With ACLs, the brokers need Read on all topics."
      - alert: ScrapeFiltered
        expr: max by (job, instance) (highwater_scrape_filtered) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The scrape of {{ $labels.instance }} lacks series that its user may not see"
          description: "Dashboards and alerts do not cover those topics, groups or clients."
          runbook: "Let Prometheus use the token of highwater.http.metrics.token.file. Or give its user Describe and DescribeConfigs on the cluster and on all topics, and Describe on all groups."
      - alert: DeadLettersLost
        # increase() misses a counter that is above zero at its first scrape. The comparison alone would forget a loss at a restart.
        expr: sum by (job, instance) (increase(highwater_share_dead_letters_total{result="lost"}[1h]) > 0 or (highwater_share_dead_letters_total{result="lost"} > 0 unless highwater_share_dead_letters_total{result="lost"} == last_over_time(highwater_share_dead_letters_total{result="lost"}[1d] offset 1h)))
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has archived records of a share group without writing their dead letters"
          description: "Within the last hour, a group's errors.deadletterqueue.topic.name was deleted while dead letters waited. The records are not delivered again, but stay in their own topic until retention deletes them."
          runbook: "Search the broker's log for 'without writing them to its dead-letter topic'. Each such line names the group, the partition and the first offset. Read the records with kafka-console-consumer --topic T --partition P --offset O, and process them by hand."
      - alert: TopicWentQuiet
        expr: sum by (job, topic) (increase(kafka_server_brokertopicmetrics_messagesin_total{topic!="",topic!~"__.*"}[10m])) == 0 and sum by (job, topic) (increase(kafka_server_brokertopicmetrics_messagesin_total{topic!="",topic!~"__.*"}[1h] offset 10m)) > 0
        for: 1m
        labels: {severity: info}
        annotations:
          summary: "Nothing was written to {{ $labels.topic }} for ten minutes, after an hour with records"
          description: "Its producers may be down, or finished."
          runbook: "Are they connected, are they refused (Broker dashboard: errors)? If a topic is meant to be quiet at times, silence this for it."
      - alert: ConnectionsRefused
        expr: sum by (job, instance) (increase(highwater_network_connections_refused_total[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses connections"
          description: "max.connections.per.ip, the quota of an address or the limit of open files is reached."
          runbook: "Clients by software on the Broker dashboard. Usual causes: a client that opens a connection for each record, or limits that are too low."
      - alert: ConnectionsEvicted
        expr: sum by (job, instance) (increase(highwater_network_connections_evicted_total[5m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} closes connections to make room for new ones"
          description: "It has as many as its open files, its heap or max.connections allow."
          runbook: "The log names the limit and the addresses. Stop a client that leaks connections, or raise the limit."
      - alert: SegmentsEvicted
        expr: sum by (job, instance) (rate(highwater_log_segment_evictions_total[5m])) > 10
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps closing segments to open others"
          description: "Its busy partitions need more files or memory mappings than it may have, which slows writes and reads."
          runbook: "Raise ulimit -n, vm.max_map_count and, if it is set, highwater.log.max.open.segments. Or move partitions to other brokers."
      - alert: StateNearLimit
        expr: sum by (job, instance) (highwater_state_bytes) / sum by (job, instance) (highwater_state_max_bytes) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its room for partitions, groups and producers"
          description: "At highwater.state.max.bytes it refuses new ones."
          runbook: "highwater_state_bytes shows which kind grows. Delete what is unused, add brokers, or raise HIGHWATER_HEAP."
      - alert: StateRefused
        expr: sum by (job, instance, kind) (increase(highwater_state_refusals_total[5m])) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses new {{ $labels.kind }}"
          description: "Clients get POLICY_VIOLATION, because highwater.state.max.bytes is reached or the heap is almost full."
          runbook: "The log names the cause. Delete topics or groups, let producers expire earlier, or raise HIGHWATER_HEAP."
      - alert: CoordinatorFailed
        expr: highwater_broker_failed_coordinators > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} could not load the state of groups or transactions"
          description: "The groups or transactional ids in one or more partitions of an internal topic cannot work, and their lags are missing."
          runbook: "highwater why names the partitions and the error. A restart of the broker, or a new leader of the partition, loads it again."
      - alert: LateTransactions
        expr: sum by (job, instance) (kafka_server_replicamanager_partitionswithlatetransactionscount) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: {{ $value }} partitions have a transaction that does not end"
          description: "Its producer has been idle for longer than transaction.max.timeout.ms. Consumers with read_committed cannot read beyond its first record."
          runbook: "/api/events?kind=LATE_TRANSACTION names the partitions and producers. kafka-transactions find-hanging --broker-id N lists the transactions that no coordinator knows; end them with kafka-transactions abort --topic T --partition P --start-offset O."

  - name: highwater-durability
    rules:
      - alert: ReplicasStayDamaged
        expr: sum by (job, instance) (highwater_damaged_replicas) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: {{ $value }} replicas are damaged and not repaired"
          description: "Their damaged offsets have fewer copies than they should."
          runbook: "/api/events?kind=UNREPAIRED says what each repair waits for. Start absent replicas, make room for a segment, and check the disk."
      - alert: ScrubOverdue
        expr: max by (job, instance) (highwater_scrub_overdue_seconds) > 3600
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the scrub is {{ $value | humanizeDuration }} late"
          description: "The broker does not check all its logs within highwater.scrub.interval.ms, so corruption can stay unnoticed for longer."
          runbook: "Raise highwater.scrub.bytes.per.second with kafka-configs: each 10 TB of logs need 16 MiB/s to be checked in a week. If highwater_scrub_bytes_total grows more slowly than that setting, the disk is too slow or the segments are tiny; then raise the interval."
      - alert: OffsetsWithoutGoodCopy
        expr: sum by (job, instance) (highwater_repair_lost_offsets) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }}: no replica has a good copy of {{ $value }} offsets"
          description: "Consumers stop at these offsets."
          runbook: "/api/events?kind=UNREPAIRED names the offsets, and the command that gives them up. Start absent replicas first."
      # A failed read counts until the next one succeeds, and there may be no next one.
      - alert: TieringFails
        expr: sum by (job, instance, activity) (highwater_tiering_failing_partitions{activity!="fetch"}) > 0 or (sum by (job, instance, activity) (highwater_tiering_failing_partitions{activity="fetch"}) > 0 and on (job, instance) increase(kafka_server_brokertopicmetrics_remotefetcherrors_total{topic=""}[3m]) > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: tiered storage fails for {{ $value }} partitions ({{ $labels.activity }})"
          description: "Segments that are not copied fill the disk, and records that are only in the store may be unreadable."
          runbook: "/api/events?kind=TIERING_FAILED names the partitions and the cause. Check that this broker reaches the store, its credentials and the store's space; for metadata, that __remote_log_metadata has leaders. The broker tries again by itself."
      # 36 hours are a day and a backup of 12 hours. Before the first backup the age is +Inf; then the store must be so old.
      - alert: BackupTooOld
        expr: min by (job) (highwater_backup_age_seconds) > 36 * 3600 unless (min by (job) (highwater_backup_age_seconds) > 1000000000 unless on (job) last_over_time(highwater_backup_age_seconds[1d] offset 36h))
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has {{ if gt $value 1000000000.0 }}no complete backup{{ else }}no backup newer than {{ $value | humanizeDuration }}{{ end }}"
          description: "No backup has completed for 36 hours. Change the limit if your backups are not daily."
          runbook: "Does the schedule run? The output of highwater backup has the reason of a failure; with the chart, it is in the log of the CronJob's last pod. Check that each broker reaches the store, its credentials and the store's space. If a backup takes too long, raise highwater.backup.bytes.per.second."
      - alert: ReplicaMovesStalled
        expr: max by (job) (highwater_balance_stalled) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: replicas should move, and none can"
          description: "A drained broker does not become empty, or the replicas of a dead one are not rebuilt."
          runbook: "highwater balance --status names the partitions and the reasons. Start or add brokers, or free disk space; the moves then go on by themselves. highwater drain ID --cancel ends a drain."
      - alert: DurabilityLint
        expr: sum by (job, rule) (highwater_durability_lint_warnings) > 0
        for: 15m
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.job }}: {{ $value }} warnings of {{ $labels.rule }}"
          description: "Records are less safe than they could be."
          runbook: "/api/lint names the topics and producers, the reason, and the command that corrects it."
