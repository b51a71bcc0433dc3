package io.highwater.cli;

import io.highwater.cli.records.Shell;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A command of {@code bin/highwater}. It declares its options as fields, in the order of its help. An object serves one
 * command line: {@link #parse} fills the options, and {@link #execute} runs it.
 */
@SuppressWarnings("NullAway.Init") // execute sets the streams
abstract class Command {
    /** The kind of JVM that the launcher gives a command. */
    enum Jvm {
        /** Runs nodes: it gets agents, the JMX port and a class archive. */
        NODE,
        /** Shares most classes with a node, and so uses a class archive that exists. */
        CLIENT,
        /** The same, but its work is too short for the optimizing compiler to pay. */
        BRIEF,
        /** Only controls other JVMs, which get the user's options. */
        CONTROL,
        /** The same, and it gets the command lines of the JVMs that it starts. */
        STARTER,
        /** As {@code CONTROL}, but it does not wait for a new build: nodes must stop while the sources do not compile. */
        URGENT,
        PLAIN
    }

    final Jvm jvm;
    private final String logLevel;
    final String name;

    /** Such as {@code TOPIC [FILE]}. */
    final String operandUsage;

    final String summary;

    /** Empty if it always succeeds. */
    final String exitCodes;

    final List<Option<?>> options = new ArrayList<>();
    final Map<String, String> pointers = new HashMap<>();

    /** The words that are no options. */
    final List<String> operands = new ArrayList<>();

    Shell shell;
    PrintStream out;
    PrintStream err;
    DefaultCluster otherwise;

    Command(Jvm jvm, String logLevel, String name, String operandUsage, String summary, String exitCodes) {
        this.jvm = jvm;
        this.logLevel = logLevel;
        this.name = name;
        this.operandUsage = operandUsage;
        this.summary = summary;
        this.exitCodes = exitCodes;
    }

    /** For a command that lists no exit codes. A subcommand has the log level of its group. */
    Command(Jvm jvm, String name, String operandUsage, String summary) {
        this(jvm, "INFO", name, operandUsage, summary, "");
    }

    /** For the launcher: the kind of JVM by the first one or two words of a line. */
    Map<String, Jvm> jvms() {
        return Map.of(name, jvm);
    }

    /** Comes before anything can log, and so before the options are read. */
    void prepareProcess(List<String> words) {
        System.setOut(System.err); // logs, however they are configured, and whatever plugins print
        System.getProperties().putIfAbsent("highwater.log.level", logLevel);
    }

    /** Checks the operands, and which options go together. It reads no file. */
    void check() throws WrongUsageException {}

    /** Returns the exit code. A {@code StartRefusedException} is a failure with one sentence. */
    abstract int run() throws Exception;

    /** Whether {@code -} is an operand, in place of a file. */
    boolean takesStandardInput() {
        return false;
    }

    /** Lines that only {@code --help} has. */
    String details() {
        return "";
    }

    /** @param usage the spellings, and a word for the value if there is one, such as {@code -c, --config FILE} */
    final <T> Option<T> option(String usage, String help, Option.Reader<T> reader) {
        Option<T> option = new Option<>(usage, help, reader);
        options.add(option);
        return option;
    }

    final Option<String> text(String usage, String help) {
        return option(usage, help, text -> text);
    }

    final Option<Boolean> flag(String usage, String help) {
        return option(usage, help, none -> true);
    }

    /** Refuses these flags of other tools as in "consume does not take FLAG; SENTENCE". */
    final void pointer(String sentence, String... flags) {
        for (String flag : flags) {
            pointers.put(flag, sentence);
        }
    }

    static void exclude(Option<?> option, Option<?>... others) throws WrongUsageException {
        for (Option<?> other : others) {
            refuseIf(option.isGiven() && other.isGiven(), option + " and " + other + " do not go together");
        }
    }

    static void refuseIf(boolean isWrong, String sentence) throws WrongUsageException {
        if (isWrong) {
            throw new WrongUsageException(sentence);
        }
    }

    final @Nullable Option<?> optionNamed(String spelling) {
        for (Option<?> option : options) {
            if (option.spellings.contains(spelling) || option.aliases.contains(spelling)) {
                return option;
            }
        }
        return null;
    }

    /** Takes the words without the command's name, and returns this command or the subcommand that they mean. */
    Command parse(List<String> words) throws WrongUsageException {
        return accept(CommandLine.split(this, words, false));
    }

    Command accept(CommandLine line) throws WrongUsageException {
        for (CommandLine.Given given : line.options()) {
            Objects.requireNonNull(optionNamed(given.name())).add(given.value());
        }
        operands.addAll(line.operands());
        if (operands.size() > maxOperands()) {
            throw new WrongUsageException(name + " does not take " + operands.get(maxOperands()));
        }
        check();
        return this;
    }

    /** As many as the first alternative of the usage has. */
    int maxOperands() {
        int words = operandUsage.isEmpty() ? 0 : operandUsage.split(" \\|", -1)[0].split(" ", -1).length;
        return operandUsage.endsWith("...") ? Integer.MAX_VALUE : words;
    }

    final int execute(Shell shell, DefaultCluster otherwise) throws Exception {
        this.shell = shell;
        this.out = shell.out();
        this.err = shell.err();
        this.otherwise = otherwise;
        return run();
    }
}
