package io.highwater.cli;

import java.util.List;

/** Writes the text of {@code --help} from the classes of the commands. */
final class Help {
    private static final int WIDTH = 100;
    private static final int COMMAND_COLUMN = 17;
    private static final int OPTION_COLUMN = 33;

    private Help() {}

    static String ofAll() {
        StringBuilder text = new StringBuilder("highwater COMMAND [OPTION]...\n\n");
        Commands.listed()
                .forEach(command -> text.append(wrapped("  " + command.name, COMMAND_COLUMN, command.summary)));
        text.append(wrapped(
                "  kafka-TOOL",
                COMMAND_COLUMN,
                "run one of Kafka's tools, such as kafka-topics, kafka-consumer-groups or kafka-configs"));
        return text + "\nhighwater COMMAND --help lists the options of a command.\n";
    }

    static String of(Command command) {
        StringBuilder text = new StringBuilder(usage(command) + "\n\n" + wrapped("", 0, sentence(command.summary)));
        if (command instanceof CommandGroup group) {
            text.append('\n');
            group.parts.forEach(part -> text.append("  %-40s %s\n".formatted(call(part), part.summary)));
        }
        text.append(command.details());
        List<Option<?>> options = listed(command);
        if (!options.isEmpty()) {
            text.append('\n');
            options.forEach(option -> text.append(wrapped("  " + option.usage, OPTION_COLUMN, meaning(option))));
            if (options.stream().anyMatch(option -> option.help.contains("the local "))) {
                text.append("\nThe local cluster is " + DefaultCluster.ADDRESS
                        + ", or else the demo, cluster or lesson of this folder.\n");
            }
            text.append('\n').append(wrapped("", 0, "Exit code: " + command.exitCodes + ", 2 for wrong usage."));
        }
        return text.toString();
    }

    /** Such as {@code highwater drain ID [OPTION]...}. */
    static String usage(Command command) {
        return call(command) + (listed(command).isEmpty() ? "" : " [OPTION]...");
    }

    static String call(Command command) {
        return ("highwater " + command.name + " " + command.operandUsage).strip();
    }

    static List<Option<?>> listed(Command command) {
        return command.options.stream().filter(option -> !option.help.isEmpty()).toList();
    }

    static String meaning(Option<?> option) {
        return option.help + (option.aliases.isEmpty() ? "" : "; also " + String.join(", ", option.aliases));
    }

    static String sentence(String text) {
        return Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".";
    }

    /** The head, and from the column on the text, in as many lines as it needs. */
    private static String wrapped(String head, int column, String text) {
        StringBuilder lines = new StringBuilder();
        StringBuilder line =
                new StringBuilder(head + " ".repeat(Math.max(column - head.length(), Math.min(2, column))));
        for (String word : text.split(" ", -1)) {
            if (line.length() + word.length() > WIDTH) {
                lines.append(line.toString().stripTrailing()).append('\n');
                line = new StringBuilder(" ".repeat(column));
            }
            line.append(word).append(' ');
        }
        return lines + line.toString().stripTrailing() + "\n";
    }
}
