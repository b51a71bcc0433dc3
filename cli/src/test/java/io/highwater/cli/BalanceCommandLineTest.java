package io.highwater.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BalanceCommandLineTest {
    /** Each is refused before any connection is made. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            drain                          | drain needs a node id
            can-stop                       | can-stop needs a node id
            drain -1                       | drain takes a node id, not -1
            drain 2147483648               | drain takes a node id, not 2147483648
            drain 1 2                      | drain does not take 2
            balance 1                      | balance does not take 1
            balance --unregister           | balance does not take --unregister
            can-stop 1 --cancel            | can-stop does not take --cancel
            can-stop 1 --wait soon         | --wait takes seconds, not soon
            drain 1 --cancel --unregister  | --cancel and --unregister do not go together
            balance --dry-run --no-wait    | --dry-run and --no-wait do not go together
            balance --command-config       | --command-config needs a value
            """)
    void wrongUsageIsNamed(String line, String reason) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(output, true, StandardCharsets.UTF_8);

        int exitCode = Commands.run(line.split(" "), stream, stream);

        assertThat(exitCode).isEqualTo(2);
        assertThat(output.toString(StandardCharsets.UTF_8)).contains(reason);
    }
}
