package io.highwater.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.records.Shell;
import io.highwater.text.Phrases;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The command line of {@code bin/highwater}. Exit codes: 0 success, 1 failure with one sentence about the reason, 2
 * wrong usage, 4 too little heap.
 */
public final class Commands {
    private static final int REFUSED = 1;
    private static final int WRONG_USAGE = 2;
    private static final int NO_HEAP = 4;
    private static final int MAX_CAUSES = 20;

    /** With this property, the launcher learns whether a line is right before it spends time on it. */
    private static final String ONLY_CHECK = "highwater.only.check";

    /** In the order of the help. Two more are only for the launchers. */
    private static final String NAMES =
            "start format doctor verify produce consume copy cutover redrive apply export why drain balance can-stop backup restore"
                    + " rebuild-index testkit version apis demo lesson cluster";

    private Commands() {}

    /** Runs a command and exits. */
    public static void main(String[] words) {
        // Kafka's libraries write the numbers in file names with the digits of this locale.
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
        // The launcher for Windows cannot say which streams are terminals.
        String terminals = System.getProperty("highwater.terminals");
        Shell shell = new Shell(
                System.in,
                System.out,
                System.err,
                terminals != null ? terminals : hasConsole() ? "012" : "",
                StopSignals::install);
        if (words.length > 0 && words[0].startsWith("kafka-")) {
            runTool(words, shell);
            return;
        }
        Command command = commandOf(List.of(words));
        if (command != null) {
            command.prepareProcess(List.of(words));
        }
        System.exit(run(words, shell, DefaultCluster.ofThisFolder(shell)));
    }

    @SuppressWarnings("SystemConsoleNull") // since Java 25, there is again no console without a terminal
    private static boolean hasConsole() {
        return File.separatorChar != '/' && System.console() != null;
    }

    private static void runTool(String[] words, Shell shell) {
        System.setProperty("highwater.log.target", "System.err");
        try {
            KafkaTool.run(words, DefaultCluster.ofThisFolder(shell));
        } catch (WrongUsageException | StartRefusedException e) {
            shell.note(Reason.of(e));
            System.exit(e instanceof WrongUsageException ? WRONG_USAGE : REFUSED);
        } catch (InvocationTargetException e) {
            Objects.requireNonNullElse(e.getCause(), e).printStackTrace(shell.err());
            System.exit(REFUSED);
        } catch (IOException | ReflectiveOperationException e) {
            shell.note("cannot run " + words[0] + ": " + e);
            System.exit(REFUSED);
        }
    }

    /** Without input, terminal and signals. */
    static int run(String[] line, PrintStream out, PrintStream err) {
        Shell shell = new Shell(InputStream.nullInputStream(), out, err, "", stop -> {});
        return run(line, shell, DefaultCluster.ofThisFolder(shell));
    }

    static int run(String[] line, Shell shell, DefaultCluster otherwise) {
        PrintStream out = shell.out();
        PrintStream err = shell.err();
        List<String> words = new ArrayList<>(List.of(line));
        if (words.indexOf("help") == 0) {
            words.set(0, "--help");
        }
        boolean wantsHelp = words.isEmpty() || words.removeAll(List.of("--help", "-h"));
        Command command = commandOf(words);
        if (wantsHelp) {
            out.print(command == null ? Help.ofAll() : Help.of(command));
            return 0;
        }
        try {
            Command parsed = parse(words);
            return Boolean.getBoolean(ONLY_CHECK) ? 0 : parsed.execute(shell, otherwise);
        } catch (WrongUsageException e) {
            err.println(Container.ERROR + Phrases.printable(Reason.of(e)) + " (see highwater "
                    + (command == null ? "" : command.name + " ") + "--help)");
            return WRONG_USAGE;
        } catch (Exception | OutOfMemoryError e) {
            if (lacksHeap(e)) {
                err.println(
                        Container.ERROR + "the heap is full, so the command has not finished: raise HIGHWATER_HEAP");
                return NO_HEAP;
            } else if (e instanceof StartRefusedException) {
                err.println(Container.ERROR + e.getMessage());
                return REFUSED;
            }
            e.printStackTrace(err);
            if (Container.IS_ENTRY) {
                err.println(Container.ERROR + Phrases.printable(Reason.of(e)));
            }
            return REFUSED;
        }
    }

    /** Another thread may have met it first. */
    private static boolean lacksHeap(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(OutOfMemoryError.class::isInstance);
    }

    /** The command or subcommand of a line, with its options read and checked. */
    static Command parse(List<String> words) throws WrongUsageException {
        int at = placeOfCommand(words);
        Command.refuseIf(at >= words.size(), "a command is missing");
        Command command = named(words.get(at));
        if (command == null) {
            throw new WrongUsageException(unknown(CommandLine.nameIn(words.get(at))));
        }
        List<String> others = new ArrayList<>(words);
        others.remove(at);
        return command.parse(others);
    }

    private static String unknown(String command) {
        if (command.startsWith("kafka-")) {
            return command + " must stand before its options";
        }
        return "there is no command " + command
                + switch (command) {
                    case "topic", "topics" -> "; did you mean kafka-topics?";
                    case "group", "groups" -> "; did you mean kafka-consumer-groups?";
                    default -> "";
                };
    }

    private static @Nullable Command commandOf(List<String> words) {
        int at = placeOfCommand(words);
        return at < words.size() ? named(words.get(at)) : null;
    }

    /** Options may come first, but not by their aliases, which mean different things in different commands. */
    private static int placeOfCommand(List<String> words) {
        int at = 0;
        while (at < words.size() && words.get(at).startsWith("-")) {
            String name = CommandLine.nameIn(words.get(at));
            Optional<Option<?>> option = all().flatMap(command -> command.options.stream())
                    .filter(each -> each.spellings.contains(name))
                    .findFirst();
            if (option.isEmpty()) {
                break;
            }
            at += option.get().takesValue && name.equals(words.get(at)) ? 2 : 1;
        }
        return at;
    }

    /** The commands that are for users. */
    static Stream<Command> listed() {
        return namedIn(NAMES);
    }

    static Stream<Command> all() {
        return namedIn(NAMES + " image train");
    }

    private static Stream<Command> namedIn(String names) {
        return Stream.of(names.split(" ", -1)).map(name -> Objects.requireNonNull(named(name)));
    }

    /** With {@code new} in each case, the JVM would load all these classes to verify this method. */
    private static @Nullable Command named(String name) {
        Supplier<@Nullable Command> constructor = switch (name) {
            case "start" -> StartCommand::new;
            case "format" -> FormatCommand::new;
            case "doctor" -> DoctorCommand::new;
            case "verify" -> VerifyCommand::new;
            case "produce" -> ProduceCommand::new;
            case "consume" -> ConsumeCommand::new;
            case "copy" -> CopyCommand::new;
            case "cutover" -> CutoverCommand::new;
            case "redrive" -> RedriveCommand::new;
            case "apply" -> ApplyCommand::new;
            case "export" -> ExportCommand::new;
            case "why" -> WhyCommand::new;
            case "drain" -> DrainCommand::new;
            case "balance" -> BalanceCommand::new;
            case "can-stop" -> CanStopCommand::new;
            case "backup" -> BackupCommand::new;
            case "restore" -> RestoreCommand::new;
            case "rebuild-index" -> RebuildIndexCommand::new;
            case "testkit" -> TestKitCommand::new;
            case "version", "--version" -> VersionCommand::new;
            case "apis" -> ApisCommand::new;
            case "demo" -> DemoCommand::new;
            case "lesson" -> LessonCommand::new;
            case "cluster" -> ClusterCommand::new;
            case "image" -> ImageCommand::new;
            case "train" -> TrainCommand::new;
            default -> () -> null;
        };
        return constructor.get();
    }
}
