package io.highwater.broker.cli;

import io.highwater.broker.api.CompatibilityStatement;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.cli.Arguments.WrongUsageException;
import io.highwater.broker.disk.FatalErrors;
import io.highwater.controlplane.format.FirstMetadata;
import java.io.PrintStream;
import java.util.List;

/**
 * The command line of {@code bin/highwater}. Exit codes: 0 success, 1 failure with one sentence about the reason, 2
 * wrong usage.
 */
public final class Commands {
    private static final int REFUSED = 1;
    private static final int WRONG_USAGE = 2;
    private static final List<String> USAGE = List.of(
            "highwater COMMAND [OPTION]...",
            "",
            "  start     run one broker in the foreground; the first start formats its log directories",
            "  format    format empty log directories; needed before the first start of several controllers",
            "  doctor    check settings, log directories, certificates, logins and plugins of a stopped node",
            "  verify    look for damage in the log directories of a stopped node, or compare running replicas",
            "  why       say what is wrong in the cluster, or with one group or topic: why group NAME, why topic NAME",
            "  drain     move all replicas off a broker, alive or dead: drain ID",
            "  balance   even out replicas and leaders over the brokers",
            "  can-stop  say whether a node can stop without harm to partitions or the quorum: can-stop ID",
            "  rebuild-index  restore __remote_log_metadata from the tiered store",
            "  version   print the versions of Highwater, of Kafka's protocol, and of Java",
            "  apis      print the supported versions of each Kafka API, as Markdown",
            "  cluster   run several brokers on this machine in the background: highwater cluster help",
            "",
            "  -c FILE, --config FILE       Kafka's server.properties; without it, a single node that listens on"
                    + " loopback",
            "  --set NAME=VALUE             a setting, which overrides the file; can be repeated",
            "",
            "with format only:",
            "  -t ID, --cluster-id ID       the cluster id, the same for all nodes",
            "  --standalone                 this controller starts a quorum alone, and others can join later; or",
            "  --initial-controllers LIST   ID@HOST:PORT:DIRECTORY_ID, separated by commas, the same for all of them; or",
            "  --no-initial-controllers     this controller joins an existing quorum",
            "  -S USER, --add-scram USER    a first user, as SCRAM-SHA-512=[name=NAME,password=PASSWORD]; can be repeated",
            "  -r V, --release-version V    the feature levels of this Kafka release, such as 4.3; by default the newest",
            "  -f F, --feature F            one feature level, as NAME=LEVEL; can be repeated",
            "  --ignore-formatted           succeed if all directories are formatted for this cluster already",
            "",
            "with doctor:",
            "  --bootstrap-server HOST:PORT ask a running Kafka cluster whether Highwater can take it over",
            "  --command-config FILE        the client's settings for that, such as TLS and a login",
            "",
            "with verify, which exits with 1 for damage or differences, and with 3 if something stays unchecked:",
            "  DIRECTORY...                 log directories, Kafka's too; without any, those of the settings; or",
            "  --bootstrap-server HOST:PORT compare the replicas of this cluster; takes --command-config FILE",
            "  --json                       print the result as JSON",
            "",
            "with rebuild-index, which exits with 3 if the store lacks records, or something stays unchecked:",
            "  -c FILE                      the settings of a broker, which name the store",
            "  --bootstrap-server HOST:PORT the running cluster; takes --command-config FILE",
            "  --execute                    restore; without it, only show what would be restored",
            "",
            "with drain, balance and can-stop, which exit with 3 if the work is not done or the node cannot stop:",
            "  --bootstrap-server HOST:PORT the cluster, 127.0.0.1:9092 by default; takes --command-config FILE",
            "  --json                       print JSON, one object on each line",
            "  --dry-run                    drain, balance: print moves, bytes and time, and change nothing",
            "  --no-wait                    drain, balance: store the request, and return",
            "  --status                     drain, balance: print the requests, and how far the moves are",
            "  --cancel                     drain, balance: delete the request, and cancel its moves",
            "  --unregister                 drain: unregister the broker once it is empty and stopped",
            "  --allow-fewer-racks          drain: accept that partitions end up in fewer racks",
            "  --wait SECONDS               can-stop: ask again for so long while the answer is no",
            "",
            "with why, after the name:",
            "  --bootstrap-server HOST:PORT any broker's address for clients, by which its HTTP port is found; or",
            "  --url URL                    the HTTP port of any broker; http://127.0.0.1:9404 by default",
            "  --command-config FILE        a client's ssl.* and sasl.jaas.config, or highwater.http.token",
            "  --json                       print the answer as JSON, with all events",
            "",
            "with start, and with doctor to check such a start:",
            "  --format                     format empty log directories first. Only for a node's first start:",
            "                               later, an empty directory may be a disk that is not mounted.",
            "                               Takes --standalone, --initial-controllers or --no-initial-controllers");

    /**
     * Classes of libraries that take long to initialize, in the order in which a start needs them. Most of a start is
     * spent in loading classes.
     */
    private static final List<String> SLOW_CLASSES = List.of(
            "org.apache.kafka.server.metrics.KafkaYammerMetrics",
            "io.netty.buffer.PooledByteBufAllocator",
            "io.vertx.core.impl.VertxImpl",
            "org.apache.kafka.common.protocol.ApiKeys",
            "org.apache.kafka.storage.internals.log.UnifiedLog",
            "org.apache.kafka.raft.KafkaRaftClient",
            "com.fasterxml.jackson.databind.node.InternalNodeMapper",
            "org.apache.kafka.clients.NetworkClient",
            "org.apache.kafka.controller.QuorumController",
            "org.apache.kafka.coordinator.group.GroupCoordinatorService");

    private Commands() {}

    /** Runs a command and exits. */
    public static void main(String[] words) {

        if (words.length > 0 && words[0].equals("start")) {
            Thread.setDefaultUncaughtExceptionHandler(FatalErrors::onUncaught);
            Thread loader = new Thread(Commands::initializeSlowClasses, "highwater-class-loader");
            loader.setDaemon(true);
            loader.start();
        }
        if (words.length > 0 && words[0].equals("train")) {
            initializeSlowClasses(); // the archive must have those too that only a restart needs
        }
        if (words.length > 0
                && List.of("doctor", "why", RebuildIndexCommand.NAME).contains(words[0])) {
            System.getProperties().putIfAbsent("highwater.log.level", "WARN");
        }
        if (words.length > 0 && BalanceCommandLine.OPTIONS.containsKey(words[0])) {
            System.getProperties().putIfAbsent("highwater.log.level", "ERROR");
            System.getProperties().putIfAbsent("highwater.log.target", "System.err");
        }
        if (words.length > 0 && words[0].equals("verify")) {
            System.getProperties().putIfAbsent("highwater.log.target", "System.err");
        }
        System.exit(run(words, System.out, System.err));
    }

    /** Runs beside the main thread, which reads the configuration and opens directories meanwhile. */
    private static void initializeSlowClasses() {
        for (String name : SLOW_CLASSES) {
            try {
                Class<?> unused = Class.forName(name);
            } catch (ClassNotFoundException | LinkageError e) {
                return; // The start reports this where it needs the class.
            }
        }
    }

    static int run(String[] words, PrintStream out, PrintStream err) {
        try {
            if (words.length == 0
                    || List.of(words).contains("--help")
                    || List.of(words).contains("-h")) {
                USAGE.forEach(out::println);
                return 0;
            }
            if (words[0].equals("why")) {
                return new WhyCommand(out).run(words);
            }
            if (BalanceCommandLine.OPTIONS.containsKey(words[0])) {
                return new BalanceCommandLine(out, err).run(words);
            }
            if (words[0].equals(RebuildIndexCommand.NAME)) {
                return new RebuildIndexCommand(out).run(words);
            }
            Command command = command(words[0], out, err);
            Arguments arguments = Arguments.parse(words, 1);
            if (arguments.clusterId() != null && !words[0].equals("format")) {
                throw new WrongUsageException(
                        words[0] + " takes no cluster id: it is for format, or --set highwater.cluster.id=ID");
            }
            if (arguments.voters() != null && !words[0].equals("format") && !arguments.format()) {
                throw new WrongUsageException(
                        words[0] + " takes no initial controllers: they are for format, or need --format");
            }
            if (!arguments.firstMetadata().equals(FirstMetadata.DEFAULT) && !words[0].equals("format")) {
                throw new WrongUsageException(
                        words[0] + " takes no SCRAM users, release version or features: they are for format");
            }
            if (arguments.ignoreFormatted() && !words[0].equals("format")) {
                throw new WrongUsageException("--ignore-formatted is for format");
            }
            if (arguments.format()
                    && (!List.of("start", "doctor").contains(words[0]) || arguments.bootstrapServer() != null)) {
                throw new WrongUsageException("--format is for start, and for doctor on a stopped node");
            }
            if (arguments.bootstrapServer() != null
                    && !List.of("doctor", "verify").contains(words[0])) {
                throw new WrongUsageException(
                        "--bootstrap-server is for doctor and verify, and for why and rebuild-index");
            }
            checkOptionsOfVerify(words[0], arguments);
            return command.run(arguments);
        } catch (WrongUsageException e) {
            err.println("highwater: " + e.getMessage()
                    + " (highwater --help lists commands, highwater start --help options)");
            return WRONG_USAGE;
        } catch (StartRefusedException e) {
            err.println("highwater: " + e.getMessage());
            return REFUSED;
        } catch (Exception e) {
            e.printStackTrace(err);
            return REFUSED;
        }
    }

    private static void checkOptionsOfVerify(String command, Arguments arguments) throws WrongUsageException {
        if (arguments.json() && !command.equals("verify")) {
            throw new WrongUsageException("--json is for verify");
        }
        if (arguments.directories().isEmpty()) {
            return;
        }
        if (!command.equals("verify")) {
            throw new WrongUsageException(
                    "unknown argument " + arguments.directories().get(0));
        }
        if (arguments.bootstrapServer() != null
                || arguments.file() != null
                || !arguments.settings().isEmpty()) {
            throw new WrongUsageException("verify takes only one of: directories, settings, --bootstrap-server");
        }
    }

    private static Command command(String name, PrintStream out, PrintStream err) throws WrongUsageException {
        return switch (name) {
            case "start" -> new StartCommand();
            case "format" -> new FormatCommand(out);
            case "doctor" ->
                arguments -> (arguments.bootstrapServer() == null
                                ? new DoctorCommand(out)
                                : new ClusterDoctorCommand(out))
                        .run(arguments);
            case "verify" -> new VerifyCommand(out, err);
            case "version", "--version" -> new VersionCommand(out);
            case "apis" ->
                arguments -> {
                    out.print(CompatibilityStatement.markdown());
                    return 0;
                };
            case "train" -> new TrainCommand();
            default -> throw new WrongUsageException("there is no command " + name);
        };
    }
}
