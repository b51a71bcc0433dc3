package io.highwater.broker.replicas;

import io.highwater.broker.partition.PartitionServices;
import io.highwater.storage.segment.OpenSegments;

/**
 * The objects that the classes of this package share.
 *
 * @param image the latest one that has been applied
 * @param map all partitions of this broker
 * @param directories the log directories
 * @param placement chooses the directory of a new replica
 * @param settings of logs
 * @param work of disk workers on whole replicas
 * @param openSegments of all logs
 * @param partitions the objects that all partitions share
 */
record ReplicaServices(
        AppliedImage image,
        PartitionMap map,
        DataDirectories directories,
        ReplicaPlacement placement,
        CurrentSettings settings,
        ReplicaWork work,
        OpenSegments openSegments,
        PartitionServices partitions) {}
