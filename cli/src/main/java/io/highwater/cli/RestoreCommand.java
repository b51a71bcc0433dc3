package io.highwater.cli;

/** {@code highwater restore}, whose options choose one of three commands. */
final class RestoreCommand extends CommandGroup {
    static final String FILE = "the node's server.properties, with highwater.backup.store";
    static final String TOPICS =
            "only these topics, with commas; with --bootstrap-server, into that running cluster; with --finish, finish only these";
    static final String SKIP_CORRUPT =
            "restore the intact records of a corrupt backup, and name the offsets that are lost";
    static final String DRY_RUN = "say what would be restored, and change nothing";
    static final String CLUSTER =
            "the running cluster, for --topics or --finish; for --finish, by default the local one";

    RestoreCommand() {
        super(
                Jvm.CLIENT,
                "WARN",
                "restore",
                "[ID]",
                "fill the empty log directories of a node from a backup, by default the newest, in place of format; or restore topics into a running cluster",
                "0 if it is done, 1 if not",
                new NodeRestoreCommand(),
                new TopicRestoreCommand(),
                new FinishRestoreCommand());
    }

    @Override
    Command choose(CommandLine line) {
        boolean hasCluster = line.has("--bootstrap-server") || line.has("--command-config");
        return parts.get(line.has("--finish") ? 2 : hasCluster && line.has("--topics") ? 1 : 0);
    }

    @Override
    String refusal(Command part, String option) {
        if (option.equals("--all")) {
            return "--all needs --finish";
        }
        if (part instanceof TopicRestoreCommand) {
            return "a restore into a running cluster takes no broker ids, cluster id or controllers";
        }
        return switch (option) {
            case "--as", "--until", "--groups" -> "--as, --until and --groups need --topics and --bootstrap-server";
            case "--skip-corrupt", "--broker-ids", "--cluster-id", "--dry-run" ->
                "--finish and " + option + " do not go together";
            default -> "a restore into a running cluster needs --topics or --finish, and takes no controllers";
        };
    }
}
