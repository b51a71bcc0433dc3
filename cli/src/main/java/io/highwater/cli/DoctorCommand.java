package io.highwater.cli;

/**
 * {@code highwater doctor}: checks whether the broker would start and its stores work, and lists unsafe
 * settings. If the node runs, it lists its conditions. Leaves nothing changed.
 */
final class DoctorCommand extends Command {
    final NodeOptions node = new NodeOptions(this, NodeOptions.FILE);
    private final Option<Boolean> format = flag("--format", "check a start with --format");
    private final VoterOptions voters = new VoterOptions(this, meaning -> "with --format: as for start");
    private final ClusterOptions cluster =
            new ClusterOptions(this, "check this running Kafka cluster instead of a node");

    DoctorCommand() {
        super(
                Jvm.PLAIN,
                "WARN",
                "doctor",
                "",
                "check that a stopped node would start, or that Highwater can take over a running Kafka cluster; for a running Highwater node, list its current problems",
                "0 if the check passes, 1 if it fails");
    }

    @Override
    void check() throws WrongUsageException {
        refuseIf(voters.value != null && !format.isGiven(), name + " takes initial controllers only with --format");
        cluster.exclude(node);
        exclude(cluster.servers, format);
        exclude(cluster.file, format);
    }

    @Override
    int run() throws WrongUsageException, InterruptedException {
        if (cluster.isGiven()) {
            return new ClusterDoctor(out).run(cluster.named());
        }
        return new NodeDoctor(out).run(node.config(), node.file.value(), format.isGiven(), voters.value);
    }
}
