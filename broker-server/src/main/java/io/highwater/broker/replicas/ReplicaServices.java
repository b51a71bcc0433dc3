package io.highwater.broker.replicas;

import io.highwater.broker.partition.PartitionServices;
import io.highwater.broker.replicas.recovery.Recoveries;
import io.highwater.storage.segment.OpenSegments;

/**
 * The objects that the classes of this package share.
 *
 * @param image the latest one that has been applied
 * @param map all partitions of this broker
 * @param directories the log directories
 * @param placement chooses the directory of a new replica
 * @param descriptions of replicas, for decisions
 * @param settings of logs
 * @param work of disk workers on whole replicas
 * @param openSegments of all logs
 * @param partitions the objects that all partitions share
 * @param recoveries decides whether a replica may lead, and repairs it
 */
record ReplicaServices(
        AppliedImage image,
        PartitionMap map,
        DataDirectories directories,
        ReplicaPlacement placement,
        ReplicaDescriptions descriptions,
        CurrentSettings settings,
        ReplicaWork work,
        OpenSegments openSegments,
        PartitionServices partitions,
        Recoveries recoveries) {}
