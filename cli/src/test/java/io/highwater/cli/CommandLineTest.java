package io.highwater.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Aliases and pointers, with a command that exists only here. */
class CommandLineTest {
    private static final class Example extends Command {
        Example() {
            super(Jvm.PLAIN, "example", "[WORD]...", "have the options of another tool");
            text("--count NUMBER", "a value").alias("-n", "--max");
            text("--separator TEXT", "a value").alias("-K");
            text("--name TEXT", "a value").alias("-t");
            flag("--end", "a flag").alias("-e");
            pointer("use --name", "-X", "--foreign");
        }

        @Override
        int run() {
            return 0;
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        -n 5 -n5 -n=5 --max 5 --max=5 | --count=[5, 5, 5, 5, 5]
        -n -5 -n-5                    | --count=[-5, -5]
        -K: -K= -K = -Ka=b            | --separator=[:, =, =, a=b]
        -en5                          | --count=[5] --end=[true]
        -t -e                         | --name=[-e]
        """)
    void anAliasMeansItsOption(String line, String meaning) throws WrongUsageException {
        Command command = new Example().parse(List.of(line.split(" ", -1)));

        assertThat(command.operands).isEmpty();
        assertThat(command.options.stream()
                        .filter(Option::isGiven)
                        .map(option -> option + "=" + option.values())
                        .collect(Collectors.joining(" ")))
                .isEqualTo(meaning);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --foreign=secret | example does not take --foreign; use --name
        -Xname=secret    | example does not take -X; use --name
        -eX              | example does not take -X; use --name
        -name a          | unknown option -name; did you mean --name?
        -e=1             | -e takes no value
        -n               | -n needs a value
        -z               | unknown option -z
        """)
    void anErrorNamesTheFlagWithoutItsValue(String line, String error) {
        assertThatThrownBy(() -> new Example().parse(List.of(line.split(" ", -1))))
                .hasMessage(error);
    }

    @Test
    void aStartLoadsNoOtherCommand() throws Exception {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            path.add(Path.of(entry).toUri().toURL());
        }
        Set<String> loaded = new TreeSet<>();
        try (URLClassLoader loader =
                new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
                    @Override
                    protected Class<?> findClass(String name) throws ClassNotFoundException {
                        loaded.add(name.substring(name.lastIndexOf('.') + 1));
                        return super.findClass(name);
                    }
                }) {
            Method parse = loader.loadClass(Commands.class.getName()).getDeclaredMethod("parse", List.class);
            parse.setAccessible(true);
            parse.invoke(null, List.of("start", "-c", "none", "--set", "a=b"));
        }

        assertThat(loaded).filteredOn(name -> name.endsWith("Command")).containsExactly("Command", "StartCommand");
    }
}
