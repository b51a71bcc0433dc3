package io.highwater.cli;

import java.util.List;

/** A command that consists of subcommands. Its help has the options of them all, each with the text of its first part. */
abstract class CommandGroup extends Command {
    final List<Command> parts;

    CommandGroup(
            Jvm jvm,
            String logLevel,
            String name,
            String operandUsage,
            String summary,
            String exitCodes,
            Command... parts) {
        super(jvm, logLevel, name, operandUsage, summary, exitCodes);
        this.parts = List.of(parts);
        for (Command part : parts) {
            options.addAll(part.options.stream()
                    .filter(option -> optionNamed(option.toString()) == null)
                    .toList());
        }
    }

    /** Returns the part that the line means, or this group for its help. It removes the part's name from the operands. */
    abstract Command choose(CommandLine line) throws WrongUsageException;

    /** The error for an option that only other parts take. */
    String refusal(Command part, String option) {
        List<String> others = parts.stream()
                .filter(other -> other.optionNamed(option) != null)
                .map(other -> other.name)
                .toList();
        return part.name + " does not take " + option + ": it is for " + String.join(", ", others);
    }

    /** Chooses by the first operand, which must name a part. */
    final Command partNamed(CommandLine line, String error) throws WrongUsageException {
        String wanted =
                line.operands().isEmpty() ? name : name + " " + line.operands().remove(0);
        return parts.stream()
                .filter(part -> part.name.equals(wanted))
                .findFirst()
                .orElseThrow(() -> new WrongUsageException(error));
    }

    @Override
    final Command accept(CommandLine line) throws WrongUsageException {
        Command part = choose(line);
        for (CommandLine.Given given : line.options()) {
            if (part.optionNamed(given.name()) == null) {
                throw new WrongUsageException(refusal(part, given.name()));
            }
        }
        return part.equals(this) ? this : part.accept(line);
    }

    @Override
    final int run() {
        out.print(Help.of(this));
        return 0;
    }
}
