# promtool test rules highwater.rules.test.yml
rule_files: [highwater.rules.yml]
evaluation_interval: 15s
tests:

  - name: a broker that is gone for a minute, and comes back
    interval: 15s
    input_series:
      - {series: 'up{job="hw",instance="b1"}', values: '1 1 0x8 1x8'}
      - {series: 'up{job="hw",instance="b2"}', values: '1x20'}
      - {series: 'up{job="node",instance="b1:9100"}', values: '0x20'}
      - {series: 'kafka_server_kafkaserver_brokerstate{job="hw",instance="b1"}', values: '3 3 stale'}
    promql_expr_test:
      - expr: ALERTS{alertname="BrokerDown",alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertname="BrokerDown",alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertname="BrokerDown",alertstate="firing",job="hw",instance="b1",severity="page"}', value: 1}
      - expr: ALERTS{alertname="BrokerDown",alertstate="firing"}
        eval_time: 3m
        exp_samples: []

  - name: the only controller is dead, and is no broker
    interval: 15s
    input_series:
      - {series: 'up{job="hw",instance="c1"}', values: '1 0x12'}
      - {series: 'kafka_controller_kafkacontroller_activecontrollercount{job="hw",instance="c1"}', values: '1 stale'}
      - {series: 'kafka_server_kafkaserver_brokerstate{job="hw",instance="b1"}', values: '3x12'}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertname="BrokerDown",alertstate="firing",job="hw",instance="c1",severity="page"}', value: 1}
          - {labels: 'ALERTS{alertname="NoActiveController",alertstate="firing",job="hw",severity="page"}', value: 1}

  - name: a pod that cannot be scheduled, beside brokers that are down, only fenced, or healthy and not scraped
    interval: 15s
    input_series:
      - {series: 'up{job="pending",instance="b1"}', values: '1x40'}
      - {series: 'kafka_server_kafkaserver_brokerstate{job="pending",instance="b1"}', values: '3x40'}
      - {series: 'up{job="pending",instance="b2"}', values: '1x40'}
      - {series: 'kafka_server_kafkaserver_brokerstate{job="pending",instance="b2"}', values: '3x40'}
      - {series: 'up{job="pending",instance="b3"}', values: '1 stale'}
      - {series: 'kafka_server_kafkaserver_brokerstate{job="pending",instance="b3"}', values: '3 stale'}
      - {series: 'kafka_controller_kafkacontroller_activebrokercount{job="pending",instance="b1"}', values: '3 2x29 3x9'}
      - {series: 'kafka_controller_kafkacontroller_fencedbrokercount{job="pending",instance="b1"}', values: '0 1x29 0x9'}
      - {series: 'up{job="down",instance="b1"}', values: '1x40'}
      - {series: 'kafka_server_kafkaserver_brokerstate{job="down",instance="b1"}', values: '3x40'}
      - {series: 'up{job="down",instance="b2"}', values: '1x40'}
      - {series: 'kafka_server_kafkaserver_brokerstate{job="down",instance="b2"}', values: '3x40'}
      - {series: 'up{job="down",instance="b3"}', values: '1 0x39'}
      - {series: 'kafka_server_kafkaserver_brokerstate{job="down",instance="b3"}', values: '3 stale'}
      - {series: 'kafka_controller_kafkacontroller_activebrokercount{job="down",instance="b1"}', values: '3 2x29 3x9'}
      - {series: 'kafka_controller_kafkacontroller_fencedbrokercount{job="down",instance="b1"}', values: '0 1x29 0x9'}
      - {series: 'up{job="fenced",instance="b1"}', values: '1x40'}
      - {series: 'kafka_server_kafkaserver_brokerstate{job="fenced",instance="b1"}', values: '3x40'}
      - {series: 'up{job="fenced",instance="b2"}', values: '1x40'}
      - {series: 'kafka_server_kafkaserver_brokerstate{job="fenced",instance="b2"}', values: '3x40'}
      - {series: 'up{job="fenced",instance="b3"}', values: '1x40'}
      - {series: 'kafka_server_kafkaserver_brokerstate{job="fenced",instance="b3"}', values: '3x40'}
      - {series: 'kafka_controller_kafkacontroller_activebrokercount{job="fenced",instance="b1"}', values: '3 2x29 3x9'}
      - {series: 'kafka_controller_kafkacontroller_fencedbrokercount{job="fenced",instance="b1"}', values: '0 1x29 0x9'}
      - {series: 'up{job="unwatched",instance="b1"}', values: '1x40'}
      - {series: 'kafka_server_kafkaserver_brokerstate{job="unwatched",instance="b1"}', values: '3x40'}
      - {series: 'up{job="unwatched",instance="b2"}', values: '1x40'}
      - {series: 'kafka_server_kafkaserver_brokerstate{job="unwatched",instance="b2"}', values: '3x40'}
      - {series: 'kafka_controller_kafkacontroller_activebrokercount{job="unwatched",instance="b1"}', values: '3x40'}
      - {series: 'kafka_controller_kafkacontroller_fencedbrokercount{job="unwatched",instance="b1"}', values: '0x40'}
    promql_expr_test:
      - expr: ALERTS{alertname="BrokerMissing",alertstate="firing"}
        eval_time: 4m
        exp_samples: []
      - expr: ALERTS{alertname="BrokerMissing",alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - {labels: 'ALERTS{alertname="BrokerMissing",alertstate="firing",job="pending",severity="page"}', value: 1}
      - expr: ALERTS{alertname="BrokerMissing",alertstate="firing"}
        eval_time: 9m
        exp_samples: []

  - name: a broker that does not get ready
    interval: 15s
    input_series:
      - {series: 'kafka_server_kafkaserver_brokerstate{job="hw",instance="b1"}', values: '1x30 3x10'}
    promql_expr_test:
      - expr: ALERTS{alertname="BrokerNotServing",alertstate="firing"}
        eval_time: 4m
        exp_samples: []
      - expr: ALERTS{alertname="BrokerNotServing",alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - {labels: 'ALERTS{alertname="BrokerNotServing",alertstate="firing",job="hw",instance="b1",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="BrokerNotServing",alertstate="firing"}
        eval_time: 9m
        exp_samples: []

  - name: fenced brokers, which every controller tells
    interval: 15s
    input_series:
      - {series: 'kafka_controller_kafkacontroller_fencedbrokercount{job="hw",instance="b1"}', values: '0 1x8 0x8'}
      - {series: 'kafka_controller_kafkacontroller_fencedbrokercount{job="hw",instance="b2"}', values: '0x20'}
    promql_expr_test:
      - expr: ALERTS{alertname="FencedBroker",alertstate="firing"}
        eval_time: 30s
        exp_samples: []
      - expr: ALERTS{alertname="FencedBroker",alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertname="FencedBroker",alertstate="firing",job="hw",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="FencedBroker",alertstate="firing"}
        eval_time: 3m
        exp_samples: []

  - name: partitions without a leader
    interval: 15s
    input_series:
      - {series: 'kafka_controller_kafkacontroller_offlinepartitionscount{job="hw",instance="b1"}', values: '0 2x8 0x8'}
    promql_expr_test:
      - expr: ALERTS{alertname="OfflinePartitions",alertstate="firing"}
        eval_time: 15s
        exp_samples: []
      - expr: ALERTS{alertname="OfflinePartitions",alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertname="OfflinePartitions",alertstate="firing",job="hw",severity="page"}', value: 1}
      - expr: ALERTS{alertname="OfflinePartitions",alertstate="firing"}
        eval_time: 3m
        exp_samples: []

  - name: no controller, and one again
    interval: 15s
    input_series:
      - {series: 'kafka_controller_kafkacontroller_activecontrollercount{job="hw",instance="b1"}', values: '1 0x8 1x8'}
      - {series: 'kafka_controller_kafkacontroller_activecontrollercount{job="hw",instance="b2"}', values: '0x20'}
    promql_expr_test:
      - expr: ALERTS{alertname="NoActiveController",alertstate="firing"}
        eval_time: 0s
        exp_samples: []
      - expr: ALERTS{alertname="NoActiveController",alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertname="NoActiveController",alertstate="firing",job="hw",severity="page"}', value: 1}
      - expr: ALERTS{alertname="NoActiveController",alertstate="firing"}
        eval_time: 3m
        exp_samples: []

  - name: an unclean election is told at once, for five minutes
    interval: 15s
    input_series:
      - {series: 'highwater_controller_outofsyncelections_total{job="hw",instance="b1"}', values: '0 0 1x60'}
      - {series: 'kafka_controller_controllerstats_uncleanleaderelections_total{job="hw",instance="b1"}', values: '0+1x62'}
    promql_expr_test:
      - expr: ALERTS{alertname="UncleanLeaderElection",alertstate="firing"}
        eval_time: 15s
        exp_samples: []
      - expr: ALERTS{alertname="UncleanLeaderElection",alertstate="firing"}
        eval_time: 1m
        exp_samples:
          - {labels: 'ALERTS{alertname="UncleanLeaderElection",alertstate="firing",job="hw",severity="page"}', value: 1}
      - expr: ALERTS{alertname="UncleanLeaderElection",alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: writes are refused
    interval: 15s
    input_series:
      - {series: 'kafka_server_replicamanager_underminisrpartitioncount{job="hw",instance="b1"}', values: '0 3x8 0x8'}
      - {series: 'kafka_server_replicamanager_underminisrpartitioncount{job="hw",instance="b2"}', values: '0x20'}
    promql_expr_test:
      - expr: ALERTS{alertname="UnderMinIsr",alertstate="firing"}
        eval_time: 15s
        exp_samples: []
      - expr: ALERTS{alertname="UnderMinIsr",alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertname="UnderMinIsr",alertstate="firing",job="hw",instance="b1",severity="page"}', value: 1}
      - expr: ALERTS{alertname="UnderMinIsr",alertstate="firing"}
        eval_time: 3m
        exp_samples: []

  - name: one failure from refusing
    interval: 15s
    input_series:
      - {series: 'kafka_cluster_partition_atminisr{job="hw",instance="b1",topic="orders",partition="0"}', values: '0 1x30 0x8'}
      - {series: 'kafka_cluster_partition_underreplicated{job="hw",instance="b1",topic="orders",partition="0"}', values: '0 1x30 0x8'}
    promql_expr_test:
      - expr: ALERTS{alertname="AtMinIsr",alertstate="firing"}
        eval_time: 4m
        exp_samples: []
      - expr: ALERTS{alertname="AtMinIsr",alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - {labels: 'ALERTS{alertname="AtMinIsr",alertstate="firing",job="hw",instance="b1",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="AtMinIsr",alertstate="firing"}
        eval_time: 9m
        exp_samples: []

  - name: replicas are missing, a restart is not told
    interval: 15s
    input_series:
      - {series: 'kafka_server_replicamanager_underreplicatedpartitions{job="hw",instance="b1"}', values: '0 3x8 0x8'}
      - {series: 'kafka_server_replicamanager_underreplicatedpartitions{job="hw",instance="b2"}', values: '0 1 1 0x20'}
    promql_expr_test:
      - expr: ALERTS{alertname="UnderReplicatedPartitions",alertstate="firing"}
        eval_time: 45s
        exp_samples: []
      - expr: ALERTS{alertname="UnderReplicatedPartitions",alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertname="UnderReplicatedPartitions",alertstate="firing",job="hw",instance="b1",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="UnderReplicatedPartitions",alertstate="firing"}
        eval_time: 3m
        exp_samples: []

  - name: the high watermark stands still before the end; on a follower it may
    interval: 15s
    input_series:
      - {series: 'kafka_cluster_partition_replicascount{job="hw",instance="b1",topic="orders",partition="0"}', values: '3x40'}
      - {series: 'kafka_log_log_logendoffset{job="hw",instance="b1",topic="orders",partition="0"}', values: '0+10x8 90x8'}
      - {series: 'kafka_log_log_highwatermark{job="hw",instance="b1",topic="orders",partition="0"}', values: '0+10x2 20x6 90x8'}
      - {series: 'kafka_cluster_partition_replicascount{job="hw",instance="b2",topic="orders",partition="0"}', values: '0x40'}
      - {series: 'kafka_log_log_logendoffset{job="hw",instance="b2",topic="orders",partition="0"}', values: '0+10x8 90x8'}
      - {series: 'kafka_log_log_highwatermark{job="hw",instance="b2",topic="orders",partition="0"}', values: '0x16'}
    promql_expr_test:
      - expr: ALERTS{alertname="HwStuck",alertstate="firing"}
        eval_time: 45s
        exp_samples: []
      - expr: ALERTS{alertname="HwStuck",alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertname="HwStuck",alertstate="firing",job="hw",instance="b1",topic="orders",partition="0",severity="page"}', value: 1}
      - expr: ALERTS{alertname="HwStuck",alertstate="firing"}
        eval_time: 3m
        exp_samples: []

  - name: the high watermark follows the end under load
    interval: 15s
    input_series:
      - {series: 'kafka_cluster_partition_replicascount{job="hw",instance="b1",topic="orders",partition="0"}', values: '3x40'}
      - {series: 'kafka_log_log_logendoffset{job="hw",instance="b1",topic="orders",partition="0"}', values: '10+10x40'}
      - {series: 'kafka_log_log_highwatermark{job="hw",instance="b1",topic="orders",partition="0"}', values: '0+10x40'}
      - {series: 'kafka_cluster_partition_replicascount{job="hw",instance="b3",topic="a",partition="1"}', values: '3x40'}
      - {series: 'kafka_log_log_logendoffset{job="hw",instance="b3",topic="a",partition="1"}', values: '7x40'}
      - {series: 'kafka_log_log_highwatermark{job="hw",instance="b3",topic="a",partition="1"}', values: '6x40'}
    promql_expr_test:
      - expr: ALERTS{alertname="HwStuck",alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertname="HwStuck",alertstate="firing",job="hw",instance="b3",topic="a",partition="1",severity="page"}', value: 1}

  - name: a write that is under way at each scrape is not stuck, also with one scrape a minute
    interval: 1m
    input_series:
      - {series: 'kafka_cluster_partition_replicascount{job="hw",instance="b1",topic="orders",partition="0"}', values: '3x5'}
      - {series: 'kafka_log_log_logendoffset{job="hw",instance="b1",topic="orders",partition="0"}', values: '1+100x5'}
      - {series: 'kafka_log_log_highwatermark{job="hw",instance="b1",topic="orders",partition="0"}', values: '0+100x5'}
    promql_expr_test:
      - expr: ALERTS{alertname="HwStuck"}
        eval_time: 2m45s
        exp_samples: []

  - name: a follower falls behind and catches up
    interval: 15s
    input_series:
      - {series: 'highwater_follower_lag_seconds{job="hw",instance="b1",follower="3",topic="orders",partition="0"}', values: '0 0+15x20 0x10'}
      - {series: 'highwater_follower_lag_records{job="hw",instance="b1",follower="3",topic="orders",partition="0"}', values: '0 0+100x20 0x10'}
      - {series: 'highwater_follower_lag_seconds{job="hw",instance="b1",follower="2",topic="orders",partition="0"}', values: '0x30'}
      - {series: 'highwater_follower_lag_records{job="hw",instance="b1",follower="2",topic="orders",partition="0"}', values: '0+1x30'}
    promql_expr_test:
      - expr: ALERTS{alertname="FollowerLagGrowing",alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertname="FollowerLagGrowing",alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - {labels: 'ALERTS{alertname="FollowerLagGrowing",alertstate="firing",job="hw",follower="3",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="FollowerLagGrowing",alertstate="firing"}
        eval_time: 6m
        exp_samples: []

  - name: in and out of sync again and again, unlike one crash with many partitions
    interval: 15s
    input_series:
      - {series: 'highwater_isr_changes_total{direction="shrink",reason="fenced",job="hw",instance="b1"}', values: '0+1x60'}
      - {series: 'highwater_isr_changes_total{direction="expand",reason="caught_up",job="hw",instance="b1"}', values: '0+1x60'}
      - {series: 'highwater_isr_changes_total{direction="shrink",reason="fenced",job="hw",instance="b2"}', values: '0 110x60'}
      - {series: 'highwater_isr_changes_total{direction="expand",reason="caught_up",job="hw",instance="b2"}', values: '0 0 110x60'}
    promql_expr_test:
      - expr: ALERTS{alertname="IsrChurn",alertstate="firing"}
        eval_time: 2m
        exp_samples: []
      - expr: ALERTS{alertname="IsrChurn",alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - {labels: 'ALERTS{alertname="IsrChurn",alertstate="firing",job="hw",instance="b1",severity="warning"}', value: 1}

  - name: the controller refuses
    interval: 15s
    input_series:
      - {series: 'kafka_server_replicamanager_failedisrupdates_total{job="hw",instance="b1"}', values: '0+1x60'}
    promql_expr_test:
      - expr: ALERTS{alertname="RefusedIsrChanges",alertstate="firing"}
        eval_time: 2m
        exp_samples: []
      - expr: ALERTS{alertname="RefusedIsrChanges",alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - {labels: 'ALERTS{alertname="RefusedIsrChanges",alertstate="firing",job="hw",instance="b1",severity="info"}', value: 1}

  - name: leaders are not where they should be
    interval: 15s
    input_series:
      - {series: 'kafka_controller_kafkacontroller_preferredreplicaimbalancecount{job="hw",instance="b1"}', values: '4x130 0x10'}
    promql_expr_test:
      - expr: ALERTS{alertname="PreferredReplicaImbalance",alertstate="firing"}
        eval_time: 29m
        exp_samples: []
      - expr: ALERTS{alertname="PreferredReplicaImbalance",alertstate="firing"}
        eval_time: 31m
        exp_samples:
          - {labels: 'ALERTS{alertname="PreferredReplicaImbalance",alertstate="firing",job="hw",severity="info"}', value: 1}
      - expr: ALERTS{alertname="PreferredReplicaImbalance",alertstate="firing"}
        eval_time: 34m
        exp_samples: []

  - name: acks=all waits long
    interval: 15s
    input_series:
      - {series: 'highwater_commit_latency_seconds_bucket{job="hw",instance="b1",le="0.25"}', values: '0+10x60'}
      - {series: 'highwater_commit_latency_seconds_bucket{job="hw",instance="b1",le="1"}', values: '0+20x60'}
      - {series: 'highwater_commit_latency_seconds_bucket{job="hw",instance="b1",le="+Inf"}', values: '0+20x60'}
    promql_expr_test:
      - expr: ALERTS{alertname="AckWaitSlow",alertstate="firing"}
        eval_time: 4m
        exp_samples: []
      - expr: ALERTS{alertname="AckWaitSlow",alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - {labels: 'ALERTS{alertname="AckWaitSlow",alertstate="firing",job="hw",instance="b1",severity="warning"}', value: 1}

  - name: acks=all does not wait
    interval: 15s
    input_series:
      - {series: 'highwater_commit_latency_seconds_bucket{job="hw",instance="b1",le="0.25"}', values: '0+20x60'}
      - {series: 'highwater_commit_latency_seconds_bucket{job="hw",instance="b1",le="1"}', values: '0+20x60'}
      - {series: 'highwater_commit_latency_seconds_bucket{job="hw",instance="b1",le="+Inf"}', values: '0+20x60'}
      - {series: 'highwater_commit_latency_seconds_bucket{job="hw",instance="b9",le="0.25"}', values: '0+1x60'}
      - {series: 'highwater_commit_latency_seconds_bucket{job="hw",instance="b9",le="1"}', values: '0+20x60'}
      - {series: 'highwater_commit_latency_seconds_bucket{job="hw",instance="b9",le="+Inf"}', values: '0+20x60'}
    promql_expr_test:
      - expr: ALERTS{alertname="AckWaitSlow",alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - {labels: 'ALERTS{alertname="AckWaitSlow",alertstate="firing",job="hw",instance="b9",severity="warning"}', value: 1}

  - name: produce is slow
    interval: 15s
    input_series:
      - {series: 'kafka_network_requestmetrics_totaltimems{job="hw",instance="b1",request="Produce",quantile="0.99"}', values: '1500x60'}
      - {series: 'kafka_network_requestmetrics_totaltimems{job="hw",instance="b1",request="Produce",quantile="0.5"}', values: '1500x60'}
      - {series: 'kafka_network_requestmetrics_totaltimems{job="hw",instance="b1",request="FetchConsumer",quantile="0.99"}', values: '1500x60'}
    promql_expr_test:
      - expr: ALERTS{alertname="ProduceSlow",alertstate="firing"}
        eval_time: 9m
        exp_samples: []
      - expr: ALERTS{alertname="ProduceSlow",alertstate="firing"}
        eval_time: 11m
        exp_samples:
          - {labels: 'ALERTS{alertname="ProduceSlow",alertstate="firing",job="hw",instance="b1",request="Produce",quantile="0.99",severity="warning"}', value: 1}

  - name: event loops have no time left
    interval: 15s
    input_series:
      - {series: 'kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent{job="hw",instance="b1"}', values: '0.1x50 0.9x10'}
    promql_expr_test:
      - expr: ALERTS{alertname="EventLoopsBusy",alertstate="firing"}
        eval_time: 9m
        exp_samples: []
      - expr: ALERTS{alertname="EventLoopsBusy",alertstate="firing"}
        eval_time: 11m
        exp_samples:
          - {labels: 'ALERTS{alertname="EventLoopsBusy",alertstate="firing",job="hw",instance="b1",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="EventLoopsBusy",alertstate="firing"}
        eval_time: 14m
        exp_samples: []

  - name: the coordinator has no time left
    interval: 15s
    input_series:
      - {series: 'kafka_server_group_coordinator_metrics_event_queue_time_ms_p99{job="hw",instance="b1"}', values: '3000x30 5x10'}
    promql_expr_test:
      - expr: ALERTS{alertname="CoordinatorSlow",alertstate="firing"}
        eval_time: 4m
        exp_samples: []
      - expr: ALERTS{alertname="CoordinatorSlow",alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - {labels: 'ALERTS{alertname="CoordinatorSlow",alertstate="firing",job="hw",instance="b1",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="CoordinatorSlow",alertstate="firing"}
        eval_time: 9m
        exp_samples: []

  - name: a log directory has failed
    interval: 15s
    input_series:
      - {series: 'kafka_log_logmanager_offlinelogdirectorycount{job="hw",instance="b1"}', values: '0 1x8 0x8'}
    promql_expr_test:
      - expr: ALERTS{alertname="OfflineLogDirectory",alertstate="firing"}
        eval_time: 15s
        exp_samples: []
      - expr: ALERTS{alertname="OfflineLogDirectory",alertstate="firing"}
        eval_time: 1m
        exp_samples:
          - {labels: 'ALERTS{alertname="OfflineLogDirectory",alertstate="firing",job="hw",instance="b1",severity="page"}', value: 1}
      - expr: ALERTS{alertname="OfflineLogDirectory",alertstate="firing"}
        eval_time: 3m
        exp_samples: []

  - name: a disk hangs
    interval: 15s
    input_series:
      - {series: 'highwater_log_directory_stalled{job="hw",instance="b1",directory="/data"}', values: '0 1x8 0x8'}
    promql_expr_test:
      - expr: ALERTS{alertname="DiskStalled",alertstate="firing"}
        eval_time: 15s
        exp_samples: []
      - expr: ALERTS{alertname="DiskStalled",alertstate="firing"}
        eval_time: 1m
        exp_samples:
          - {labels: 'ALERTS{alertname="DiskStalled",alertstate="firing",job="hw",instance="b1",directory="/data",severity="page"}', value: 1}
      - expr: ALERTS{alertname="DiskStalled",alertstate="firing"}
        eval_time: 3m
        exp_samples: []

  - name: a replica is offline
    interval: 15s
    input_series:
      - {series: 'kafka_server_replicamanager_offlinereplicacount{job="hw",instance="b1"}', values: '0 1x8 0x8'}
    promql_expr_test:
      - expr: ALERTS{alertname="OfflineReplicas",alertstate="firing"}
        eval_time: 15s
        exp_samples: []
      - expr: ALERTS{alertname="OfflineReplicas",alertstate="firing"}
        eval_time: 90s
        exp_samples:
          - {labels: 'ALERTS{alertname="OfflineReplicas",alertstate="firing",job="hw",instance="b1",severity="page"}', value: 1}
      - expr: ALERTS{alertname="OfflineReplicas",alertstate="firing"}
        eval_time: 3m
        exp_samples: []

  - name: little room
    interval: 15s
    input_series:
      - {series: 'highwater_log_directory_free_ratio{job="hw",instance="b1",directory="/data"}', values: '0.1x30 0.5x10'}
    promql_expr_test:
      - expr: ALERTS{alertname="DiskSpaceLow",alertstate="firing"}
        eval_time: 4m
        exp_samples: []
      - expr: ALERTS{alertname="DiskSpaceLow",alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - {labels: 'ALERTS{alertname="DiskSpaceLow",alertstate="firing",job="hw",instance="b1",directory="/data",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="DiskSpaceLow",alertstate="firing"}
        eval_time: 9m
        exp_samples: []

  - name: full within a day; another with much room is not told
    interval: 15s
    input_series:
      - {series: 'highwater_log_directory_free_ratio{job="hw",instance="b1",directory="/data"}', values: '0.4x500'}
      - {series: 'highwater_log_directory_free_bytes{job="hw",instance="b1",directory="/data"}', values: '1000000-1000x500'}
      - {series: 'highwater_log_directory_free_ratio{job="hw",instance="b2",directory="/data"}', values: '0.9x500'}
      - {series: 'highwater_log_directory_free_bytes{job="hw",instance="b2",directory="/data"}', values: '1000000-1000x500'}
    promql_expr_test:
      - expr: ALERTS{alertname="DiskWillFill",alertstate="firing"}
        eval_time: 20m
        exp_samples: []
      - expr: ALERTS{alertname="DiskWillFill",alertstate="firing"}
        eval_time: 1h
        exp_samples:
          - {labels: 'ALERTS{alertname="DiskWillFill",alertstate="firing",job="hw",instance="b1",directory="/data",severity="warning"}', value: 1}

  - name: flushes are slow
    interval: 15s
    input_series:
      - {series: 'kafka_log_logflushstats_logflushrateandtimems{job="hw",instance="b1",quantile="0.99"}', values: '2000x50'}
    promql_expr_test:
      - expr: ALERTS{alertname="FlushSlow",alertstate="firing"}
        eval_time: 9m
        exp_samples: []
      - expr: ALERTS{alertname="FlushSlow",alertstate="firing"}
        eval_time: 11m
        exp_samples:
          - {labels: 'ALERTS{alertname="FlushSlow",alertstate="firing",job="hw",instance="b1",quantile="0.99",severity="warning"}', value: 1}

  - name: a group falls behind; one that catches up is not told
    interval: 15s
    input_series:
      - {series: 'highwater_consumergroup_lag_seconds{job="hw",instance="b1",consumergroup="readers",topic="orders",partition="0"}', values: '0+15x200'}
      - {series: 'kafka_consumergroup_lag{job="hw",instance="b1",consumergroup="readers",topic="orders",partition="0"}', values: '0+15x200'}
      - {series: 'highwater_consumergroup_lag_seconds{job="hw",instance="b1",consumergroup="late",topic="orders",partition="0"}', values: '900x200'}
      - {series: 'kafka_consumergroup_lag{job="hw",instance="b1",consumergroup="late",topic="orders",partition="0"}', values: '9000-15x200'}
      - {series: 'kafka_consumergroup_members{job="hw",instance="b1",consumergroup="readers"}', values: '1x200'}
      - {series: 'kafka_consumergroup_members{job="hw",instance="b1",consumergroup="late"}', values: '1x200'}
    promql_expr_test:
      - expr: ALERTS{alertname="ConsumerLagGrowing",alertstate="firing"}
        eval_time: 5m
        exp_samples: []
      - expr: ALERTS{alertname="ConsumerLagGrowing",alertstate="firing"}
        eval_time: 30m
        exp_samples:
          - {labels: 'ALERTS{alertname="ConsumerLagGrowing",alertstate="firing",job="hw",consumergroup="readers",topic="orders",severity="warning"}', value: 1}

  - name: retention has overtaken groups, so that their lag stays the same; a topic without writes raises nothing
    interval: 1m
    input_series:
      - {series: 'highwater_consumergroup_lag_seconds{job="hw",instance="b1",consumergroup="stuck",topic="orders",partition="0"}', values: '3600x30'}
      - {series: 'kafka_consumergroup_lag{job="hw",instance="b1",consumergroup="stuck",topic="orders",partition="0"}', values: '600x30'}
      - {series: 'kafka_consumergroup_current_offset{job="hw",instance="b1",consumergroup="stuck",topic="orders",partition="0"}', values: '10x30'}
      - {series: 'kafka_consumergroup_members{job="hw",instance="b1",consumergroup="stuck"}', values: '1x30'}
      - {series: 'highwater_consumergroup_lag_seconds{job="hw",instance="b1",consumergroup="stopped",topic="orders",partition="0"}', values: '3600x30'}
      - {series: 'kafka_consumergroup_lag{job="hw",instance="b1",consumergroup="stopped",topic="orders",partition="0"}', values: '600x30'}
      - {series: 'kafka_consumergroup_current_offset{job="hw",instance="b1",consumergroup="stopped",topic="orders",partition="0"}', values: '10x30'}
      - {series: 'kafka_consumergroup_members{job="hw",instance="b1",consumergroup="stopped"}', values: '0x30'}
      - {series: 'highwater_consumergroup_lag_seconds{job="hw",instance="b1",consumergroup="idle",topic="quiet",partition="0"}', values: '3600x30'}
      - {series: 'kafka_consumergroup_lag{job="hw",instance="b1",consumergroup="idle",topic="quiet",partition="0"}', values: '600x30'}
      - {series: 'kafka_consumergroup_current_offset{job="hw",instance="b1",consumergroup="idle",topic="quiet",partition="0"}', values: '10x30'}
      - {series: 'kafka_consumergroup_members{job="hw",instance="b1",consumergroup="idle"}', values: '1x30'}
      - {series: 'kafka_topic_partition_oldest_offset{job="hw",instance="b2",topic="orders",partition="0"}', values: '100+10x30'}
      - {series: 'kafka_topic_partition_current_offset{job="hw",instance="b2",topic="orders",partition="0"}', values: '700+10x30'}
      - {series: 'kafka_topic_partition_oldest_offset{job="hw",instance="b2",topic="quiet",partition="0"}', values: '100x30'}
      - {series: 'kafka_topic_partition_current_offset{job="hw",instance="b2",topic="quiet",partition="0"}', values: '700x30'}
    promql_expr_test:
      - expr: ALERTS{alertname="ConsumerLagGrowing",alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="ConsumerLagGrowing",alertstate="firing",job="hw",consumergroup="stuck",topic="orders",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="ConsumerGroupInactive",alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="ConsumerGroupInactive",alertstate="firing",job="hw",consumergroup="stopped",topic="orders",severity="info"}', value: 1}

  - name: dead letters are lost after a scrape, before the first one, before a restart, and while nothing is scraped
    interval: 1m
    input_series:
      - {series: 'highwater_share_dead_letters_total{job="hw",instance="later",result="lost"}', values: '0x69 5x70'}
      - {series: 'highwater_share_dead_letters_total{job="hw",instance="first",result="lost"}', values: '_x70 5x70'}
      - {series: 'highwater_share_dead_letters_total{job="hw",instance="restarted",result="lost"}', values: '0x69 5 0x69'}
      - {series: 'highwater_share_dead_letters_total{job="hw",instance="unseen",result="lost"}', values: '0 _x69 5x70'}
      - {series: 'highwater_share_dead_letters_total{job="hw",instance="well",result="lost"}', values: '0x140'}
      - {series: 'highwater_share_dead_letters_total{job="hw",instance="well",result="written"}', values: '0+5x140'}
    promql_expr_test:
      - expr: ALERTS{alertname="DeadLettersLost",alertstate="firing"}
        eval_time: 69m
        exp_samples: []
      - expr: ALERTS{alertname="DeadLettersLost",alertstate="firing"}
        eval_time: 70m
        exp_samples:
          - {labels: 'ALERTS{alertname="DeadLettersLost",alertstate="firing",job="hw",instance="later",severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="DeadLettersLost",alertstate="firing",job="hw",instance="first",severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="DeadLettersLost",alertstate="firing",job="hw",instance="restarted",severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="DeadLettersLost",alertstate="firing",job="hw",instance="unseen",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="DeadLettersLost",alertstate="firing"}
        eval_time: 125m
        exp_samples:
          - {labels: 'ALERTS{alertname="DeadLettersLost",alertstate="firing",job="hw",instance="later",severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="DeadLettersLost",alertstate="firing",job="hw",instance="first",severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="DeadLettersLost",alertstate="firing",job="hw",instance="restarted",severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="DeadLettersLost",alertstate="firing",job="hw",instance="unseen",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="DeadLettersLost",alertstate="firing"}
        eval_time: 132m
        exp_samples: []

  - name: a group has much before it
    interval: 15s
    input_series:
      - {series: 'kafka_consumergroup_lag{job="hw",instance="b1",consumergroup="readers",topic="orders",partition="0"}', values: '60000x100'}
      - {series: 'kafka_consumergroup_lag{job="hw",instance="b2",consumergroup="readers",topic="orders",partition="1"}', values: '60000x100'}
    promql_expr_test:
      - expr: ALERTS{alertname="ConsumerLagLarge",alertstate="firing"}
        eval_time: 14m
        exp_samples: []
      - expr: ALERTS{alertname="ConsumerLagLarge",alertstate="firing"}
        eval_time: 16m
        exp_samples:
          - {labels: 'ALERTS{alertname="ConsumerLagLarge",alertstate="firing",job="hw",consumergroup="readers",topic="orders",severity="info"}', value: 1}

  - name: lags are missing, and a scrape is filtered
    interval: 15s
    input_series:
      - {series: 'highwater_consumergroup_unknown_lags{job="hw",instance="b1"}', values: '2x100'}
      - {series: 'highwater_consumergroup_unknown_lags{job="hw",instance="b2"}', values: '1x8 0x92'}
      - {series: 'highwater_scrape_filtered{job="hw",instance="b1"}', values: '0x100'}
      - {series: 'highwater_scrape_filtered{job="hw",instance="b2"}', values: '1x100'}
    promql_expr_test:
      - expr: ALERTS{alertname=~"ConsumerLagMissing|ScrapeFiltered",alertstate="firing"}
        eval_time: 11m
        exp_samples:
          - {labels: 'ALERTS{alertname="ConsumerLagMissing",alertstate="firing",job="hw",instance="b1",severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="ScrapeFiltered",alertstate="firing",job="hw",instance="b2",severity="warning"}', value: 1}

  - name: a topic that had records has none; one that never had is not told
    interval: 15s
    input_series:
      - {series: 'kafka_server_brokertopicmetrics_messagesin_total{job="hw",instance="b1",topic="orders"}', values: '0+5x80 400x80'}
      - {series: 'kafka_server_brokertopicmetrics_messagesin_total{job="hw",instance="b1",topic="old"}', values: '7x160'}
      - {series: 'kafka_server_brokertopicmetrics_messagesin_total{job="hw",instance="b1"}', values: '0+5x80 400x80'}
    promql_expr_test:
      - expr: ALERTS{alertname="TopicWentQuiet",alertstate="firing"}
        eval_time: 19m
        exp_samples: []
      - expr: ALERTS{alertname="TopicWentQuiet",alertstate="firing"}
        eval_time: 35m
        exp_samples:
          - {labels: 'ALERTS{alertname="TopicWentQuiet",alertstate="firing",job="hw",topic="orders",severity="info"}', value: 1}

  - name: connections are refused
    interval: 15s
    input_series:
      - {series: 'highwater_network_connections_refused_total{job="hw",instance="b1"}', values: '0+1x40 40x40'}
    promql_expr_test:
      - expr: ALERTS{alertname="ConnectionsRefused",alertstate="firing"}
        eval_time: 4m
        exp_samples: []
      - expr: ALERTS{alertname="ConnectionsRefused",alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - {labels: 'ALERTS{alertname="ConnectionsRefused",alertstate="firing",job="hw",instance="b1",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="ConnectionsRefused",alertstate="firing"}
        eval_time: 16m
        exp_samples: []

  - name: committed records are truncated before the first scrape
    interval: 1m
    input_series:
      - {series: 'highwater_committed_truncations_total{job="hw",instance="b1"}', values: '1x70'}
      - {series: 'highwater_committed_truncations_total{job="hw",instance="b2"}', values: '0x70'}
    promql_expr_test:
      - expr: ALERTS{alertname="CommittedRecordsTruncated",alertstate="firing"}
        eval_time: 1m
        exp_samples:
          - {labels: 'ALERTS{alertname="CommittedRecordsTruncated",alertstate="firing",job="hw",instance="b1",severity="page"}', value: 1}
      - expr: ALERTS{alertname="CommittedRecordsTruncated",alertstate="firing"}
        eval_time: 62m
        exp_samples: []

  - name: connections are evicted
    interval: 15s
    input_series:
      - {series: 'highwater_network_connections_evicted_total{job="hw",instance="b1"}', values: '0+1x40 40x40'}
    promql_expr_test:
      - expr: ALERTS{alertname="ConnectionsEvicted",alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - {labels: 'ALERTS{alertname="ConnectionsEvicted",alertstate="firing",job="hw",instance="b1",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="ConnectionsEvicted",alertstate="firing"}
        eval_time: 16m
        exp_samples: []

  - name: segments are evicted all the time, in one burst, or seldom
    interval: 15s
    input_series:
      - {series: 'highwater_log_segment_evictions_total{job="hw",instance="b1"}', values: '0+1500x60 90000x40'}
      - {series: 'highwater_log_segment_evictions_total{job="hw",instance="b2"}', values: '0x4 50000x96'}
      - {series: 'highwater_log_segment_evictions_total{job="hw",instance="b3"}', values: '0+15x100'}
    promql_expr_test:
      - expr: ALERTS{alertname="SegmentsEvicted",alertstate="firing"}
        eval_time: 13m
        exp_samples:
          - {labels: 'ALERTS{alertname="SegmentsEvicted",alertstate="firing",job="hw",instance="b1",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="SegmentsEvicted",alertstate="firing"}
        eval_time: 22m
        exp_samples: []

  - name: all kinds of state count together
    interval: 15s
    input_series:
      - {series: 'highwater_state_bytes{job="hw",instance="b1",kind="groups"}', values: '50x40 30x40'}
      - {series: 'highwater_state_bytes{job="hw",instance="b1",kind="producers"}', values: '40x80'}
      - {series: 'highwater_state_max_bytes{job="hw",instance="b1"}', values: '100x80'}
    promql_expr_test:
      - expr: ALERTS{alertname="StateNearLimit",alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - {labels: 'ALERTS{alertname="StateNearLimit",alertstate="firing",job="hw",instance="b1",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="StateNearLimit",alertstate="firing"}
        eval_time: 16m
        exp_samples: []

  - name: new groups are refused
    interval: 15s
    input_series:
      - {series: 'highwater_state_refusals_total{job="hw",instance="b1",kind="groups"}', values: '0+1x40 40x40'}
    promql_expr_test:
      - expr: ALERTS{alertname="StateRefused",alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - {labels: 'ALERTS{alertname="StateRefused",alertstate="firing",job="hw",instance="b1",kind="groups",severity="critical"}', value: 1}
      - expr: ALERTS{alertname="StateRefused",alertstate="firing"}
        eval_time: 16m
        exp_samples: []

  - name: a coordinator fails to load until its broker restarts
    interval: 15s
    input_series:
      - {series: 'highwater_broker_failed_coordinators{job="hw",instance="b1"}', values: '0 1x11 0x8'}
    promql_expr_test:
      - expr: ALERTS{alertname="CoordinatorFailed",alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertname="CoordinatorFailed",alertstate="firing",job="hw",instance="b1",severity="critical"}', value: 1}
      - expr: ALERTS{alertname="CoordinatorFailed",alertstate="firing"}
        eval_time: 4m
        exp_samples: []

  - name: a transaction does not end until it is aborted
    interval: 15s
    input_series:
      - {series: 'kafka_server_replicamanager_partitionswithlatetransactionscount{job="hw",instance="b1"}', values: '0 2x11 0x8'}
    promql_expr_test:
      - expr: ALERTS{alertname="LateTransactions",alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertname="LateTransactions",alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertname="LateTransactions",alertstate="firing",job="hw",instance="b1",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="LateTransactions",alertstate="firing"}
        eval_time: 4m
        exp_samples: []

  - name: a quick repair is quiet, damage that stays is not
    interval: 15s
    input_series:
      - {series: 'highwater_damaged_replicas{job="hw",instance="b1"}', values: '1x8 0x3 1x70 0x12'}
    promql_expr_test:
      - expr: ALERTS{alertname="ReplicasStayDamaged",alertstate="firing"}
        eval_time: 17m
        exp_samples: []
      - expr: ALERTS{alertname="ReplicasStayDamaged",alertstate="firing"}
        eval_time: 19m
        exp_samples:
          - {labels: 'ALERTS{alertname="ReplicasStayDamaged",alertstate="firing",job="hw",instance="b1",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="ReplicasStayDamaged",alertstate="firing"}
        eval_time: 22m
        exp_samples: []

  - name: offsets have no good copy until their loss is accepted
    interval: 15s
    input_series:
      - {series: 'highwater_repair_lost_offsets{job="hw",instance="b1"}', values: '0 10x11 0x8'}
    promql_expr_test:
      - expr: ALERTS{alertname="OffsetsWithoutGoodCopy",alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertname="OffsetsWithoutGoodCopy",alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertname="OffsetsWithoutGoodCopy",alertstate="firing",job="hw",instance="b1",severity="page"}', value: 1}
      - expr: ALERTS{alertname="OffsetsWithoutGoodCopy",alertstate="firing"}
        eval_time: 4m
        exp_samples: []

  - name: the remote store fails for eight minutes; the reader on b3 gives up at once
    interval: 15s
    input_series:
      - {series: 'highwater_tiering_failing_partitions{job="hw",instance="b1",activity="copy"}', values: '0 2x31 0x20'}
      - {series: 'highwater_tiering_failing_partitions{job="hw",instance="b2",activity="fetch"}', values: '0 1x31 0x20'}
      - {series: 'highwater_tiering_failing_partitions{job="hw",instance="b3",activity="fetch"}', values: '0 1x52'}
      - {series: 'kafka_server_brokertopicmetrics_remotefetcherrors_total{job="hw",instance="b2"}', values: '0+5x32 160x20'}
      - {series: 'kafka_server_brokertopicmetrics_remotefetcherrors_total{job="hw",instance="b3"}', values: '0 1x52'}
    promql_expr_test:
      - expr: ALERTS{alertname="TieringFails",alertstate="firing"}
        eval_time: 4m
        exp_samples: []
      - expr: ALERTS{alertname="TieringFails",alertstate="firing"}
        eval_time: 7m
        exp_samples:
          - {labels: 'ALERTS{alertname="TieringFails",alertstate="firing",job="hw",instance="b1",activity="copy",severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="TieringFails",alertstate="firing",job="hw",instance="b2",activity="fetch",severity="warning"}', value: 1}
      - expr: ALERTS{alertname="TieringFails",alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: moves stall, and one alert tells it for all brokers
    interval: 15s
    input_series:
      - {series: 'highwater_balance_stalled{job="hw",instance="b1"}', values: '1x90'}
      - {series: 'highwater_balance_stalled{job="hw",instance="b2"}', values: '1x90'}
      - {series: 'highwater_balance_stalled{job="goes-on",instance="b3"}', values: '1x40 0x50'}
    promql_expr_test:
      - expr: ALERTS{alertname="ReplicaMovesStalled",alertstate="firing"}
        eval_time: 14m
        exp_samples: []
      - expr: ALERTS{alertname="ReplicaMovesStalled",alertstate="firing"}
        eval_time: 16m
        exp_samples:
          - {labels: 'ALERTS{alertname="ReplicaMovesStalled",alertstate="firing",job="hw",severity="warning"}', value: 1}

  - name: the lint has found something, summed over brokers
    interval: 15s
    input_series:
      - {series: 'highwater_durability_lint_warnings{job="hw",instance="b1",rule="min-isr-one"}', values: '0x90'}
      - {series: 'highwater_durability_lint_warnings{job="hw",instance="b2",rule="min-isr-one"}', values: '2x90'}
    promql_expr_test:
      - expr: ALERTS{alertname="DurabilityLint",alertstate="firing"}
        eval_time: 14m
        exp_samples: []
      - expr: ALERTS{alertname="DurabilityLint",alertstate="firing"}
        eval_time: 16m
        exp_samples:
          - {labels: 'ALERTS{alertname="DurabilityLint",alertstate="firing",job="hw",rule="min-isr-one",severity="info"}', value: 1}

  - name: what an alert says, templates filled in
    interval: 15s
    input_series:
      - {series: 'kafka_server_replicamanager_underminisrpartitioncount{job="hw",instance="b1"}', values: '3x8'}
    alert_rule_test:
      - eval_time: 1m
        alertname: UnderMinIsr
        exp_alerts:
          - exp_labels: {job: hw, instance: b1, severity: page}
            exp_annotations:
              summary: "b1 refuses acks=all for 3 partitions"
              description: "Fewer replicas are in sync than min.insync.replicas."
              runbook: "kafka-topics --describe --under-min-isr-partitions lists them, /api/partitions/TOPIC/N says why each replica is missing. Bring the brokers back or wait until the followers have caught up (lag on the Replication dashboard). Lowering min.insync.replicas makes writes possible again, but records are then less safe."
