package io.highwater.benchmark;

import io.highwater.benchmark.load.BeyondMemoryLoad;
import io.highwater.benchmark.load.LibrdkafkaClient;
import io.highwater.benchmark.load.MeasuredLoad;
import io.highwater.benchmark.load.StartLoad;
import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.nodes.ClusterPlan;
import io.highwater.benchmark.nodes.ControlGroup;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.SlowSyncs;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One table of figures.
 *
 * @param freshNodes whether each scenario gets new clusters; otherwise each warms them up for the next
 */
record Section(String name, int nodes, boolean tls, boolean freshNodes, List<Scenario> scenarios) {
    /** A load, with its name on the command line and its title in the table. */
    record Scenario(String name, String title, Alternation alternation, OnCluster<MeasuredLoad> load) {}

    interface OnCluster<T> {
        T open(MeasuredCluster cluster) throws Exception;
    }

    /** Whether its data must not be in a memory file system. */
    boolean needsDisk() {
        return name.equals(DiskSection.NAME)
                || LightSections.NAMES.contains(name)
                || needsRoot()
                || name.equals(BusyDiskSections.BEYOND_MEMORY)
                || name.equals(BusyDiskSections.BUSY_DISK)
                || name.equals(ApplicationsSection.NAME)
                || name.equals(ExactlyOnceSections.DISK)
                || name.equals(BackupSection.NAME);
    }

    Map<String, Object> nodeSettings() {
        return switch (name) {
            // Without the first, Kafka never looks at flush.ms. Without the second, it would flush every topic.
            case DiskSection.NAME ->
                Map.of("log.flush.scheduler.interval.ms", 200, "log.flush.interval.ms", Long.MAX_VALUE);
            case BusyDiskSections.BEYOND_MEMORY -> BeyondMemoryLoad.NODE_SETTINGS;
            case Sections.START -> StartLoad.NODE_SETTINGS;
            case LibrdkafkaSection.NAME -> LibrdkafkaClient.NODE_SETTINGS;
            default -> Map.of();
        };
    }

    ClusterPlan.Disks disks() {
        return switch (name) {
            case Sections.HUNG_DISK -> ClusterPlan.Disks.OWN;
            case ExactlyOnceSections.VOLUME -> ClusterPlan.Disks.VOLUMES;
            case BusyDiskSections.SLOW_SYNCS -> ClusterPlan.Disks.SLOW_SYNCS;
            case BusyDiskSections.BEYOND_MEMORY, BusyDiskSections.BUSY_DISK ->
                scenarios.stream().anyMatch(BusyDiskSections::needsVolumes)
                        ? ClusterPlan.Disks.VOLUMES
                        : ClusterPlan.Disks.SHARED;
            default -> ClusterPlan.Disks.SHARED;
        };
    }

    /** A quorum of two would not let the follower stop. */
    int controllers() {
        return name.equals(BusyDiskSections.BEYOND_MEMORY) ? 1 : nodes;
    }

    /** The limit of each node, or 0. */
    int memoryMiB() {
        return name.equals(BusyDiskSections.BEYOND_MEMORY) ? BusyDiskSections.MEMORY_MIB : 0;
    }

    /** Says what this machine lacks for it. */
    Optional<String> obstacle() throws IOException, InterruptedException {
        if (name.equals(LibrdkafkaSection.NAME)) {
            return LibrdkafkaClient.obstacle();
        }
        boolean needsGroups = memoryMiB() > 0 || disks() == ClusterPlan.Disks.VOLUMES;
        Optional<String> noGroups = needsGroups ? ControlGroup.obstacle() : Optional.empty();
        return noGroups.isEmpty() && disks().haveSlowSyncs() ? SlowSyncs.obstacle() : noGroups;
    }

    /** Whether it mounts file systems. */
    boolean needsRoot() {
        return disks().areMounted();
    }

    boolean hasNoBaseline() {
        return name.equals(BackupSection.NAME) || name.equals(CommandsSection.NAME) || name.equals(MirrorSection.NAME);
    }

    Section with(List<Scenario> chosen) {
        return new Section(name, nodes, tls, freshNodes, chosen);
    }
}
