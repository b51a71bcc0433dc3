package io.highwater.cli;

import io.highwater.broker.config.SimilarName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The words of a command, split into options and operands. Options stand in any place, and a value follows its option
 * as the next word or after {@code =}. ADR 15 says why the parser is our own.
 */
record CommandLine(List<Given> options, List<String> operands) {
    /**
     * @param name the long spelling
     * @param value empty for an option that takes none
     */
    record Given(String name, String value) {}

    /** @param nameFollows whether the word after the first operand is an operand too, whatever it looks like */
    static CommandLine split(Command command, List<String> words, boolean nameFollows) throws WrongUsageException {
        CommandLine line = new CommandLine(new ArrayList<>(), new ArrayList<>());
        Deque<String> rest = new ArrayDeque<>(words);
        while (!rest.isEmpty()) {
            String word = rest.remove();
            if (!looksLikeOption(word)
                    || (word.equals("-") && command.takesStandardInput())
                    || (nameFollows && line.operands.size() == 1)) {
                line.operands.add(word);
            } else {
                line.options.add(read(command, word, rest));
            }
        }
        return line;
    }

    /** A negative number does not, so that its message can say what is wanted in its place. */
    private static boolean looksLikeOption(String word) {
        return word.startsWith("-") && (word.length() == 1 || !Character.isDigit(word.charAt(1)));
    }

    private static Given read(Command command, String word, Deque<String> rest) throws WrongUsageException {
        String name = nameIn(word);
        String letter = word.substring(0, Math.min(2, word.length()));
        Option<?> option = command.optionNamed(letter);
        // A long option with only one dash is a typing error.
        boolean isJoined = word.length() > 2 && command.optionNamed("-" + name) == null;
        if (isJoined && option != null && option.aliases.contains(letter) && !word.matches("-.=.+")) {
            if (option.takesValue) {
                return new Given(option.toString(), word.substring(2));
            }
            if (Character.isLetter(word.charAt(2))) {
                rest.push("-" + word.substring(2));
                return new Given(option.toString(), "");
            }
        }
        option = command.optionNamed(name);
        if (option == null) {
            throw refusal(command, isJoined && command.pointers.containsKey(letter) ? letter : name);
        }
        if (!name.equals(word)) {
            Command.refuseIf(!option.takesValue, name + " takes no value");
            return new Given(option.toString(), word.substring(name.length() + 1));
        }
        Command.refuseIf(option.takesValue && rest.isEmpty(), name + " needs a value");
        return new Given(option.toString(), option.takesValue ? rest.remove() : "");
    }

    /** It names no other command, whose option of the same spelling may mean something else. */
    static WrongUsageException refusal(Command command, String name) {
        String refused = command.name + " does not take " + name;
        if (command.pointers.containsKey(name)) {
            return new WrongUsageException(refused + "; " + command.pointers.get(name));
        }
        // The option of another command is no typing error, except for a plural.
        boolean exists = Commands.all().anyMatch(other -> other.optionNamed(name) != null);
        String similar = SimilarName.among(command.options.stream().map(Option::toString), name)
                .filter(found -> exists ? found.equals(name + "s") || name.equals(found + "s") : name.length() > 2)
                .map(found -> "; did you mean " + found + "?")
                .orElse("");
        return new WrongUsageException((exists ? refused : "unknown option " + name) + similar);
    }

    /** The word without its value, which may be a password. */
    static String nameIn(String word) {
        return word.split("=", 2)[0];
    }

    boolean has(String name) {
        return options.stream().anyMatch(given -> given.name.equals(name));
    }
}
