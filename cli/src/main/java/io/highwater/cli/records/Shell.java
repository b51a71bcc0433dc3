package io.highwater.cli.records;

import io.highwater.text.Phrases;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * The streams and signals of a command.
 *
 * @param terminals the numbers of the streams that are terminals, such as {@code 12}
 * @param onSignal takes what to run at the first Ctrl-C, in place of ending the process
 */
public record Shell(InputStream in, PrintStream out, PrintStream err, String terminals, Consumer<Runnable> onSignal) {
    /** The exit code of work that a signal has cut short. */
    static final int INTERRUPTED = 130;

    private static final int FILE_TYPE = 0xf000;
    private static final int PIPE = 0x1000;
    private static final int SOCKET = 0xc000;

    public void note(String sentence) {
        err.println("highwater: " + Phrases.printable(sentence));
    }

    boolean printsToTerminal() {
        return terminals.contains("1");
    }

    boolean notesToTerminal() {
        return terminals.contains("2");
    }

    boolean readsFromTerminal() {
        return terminals.contains("0");
    }

    /** Java does not say why a write has failed. For a pipe, the reason is that its reader has ended. */
    boolean printsToPipe() {
        try {
            int type = (int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & FILE_TYPE;
            return type == PIPE || type == SOCKET;
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }
}
