package io.highwater.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.local.ClusterFolder;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.InvalidPathException;
import org.jspecify.annotations.Nullable;

/** What {@code cluster}, {@code demo} and {@code lesson} share: they work on a folder, and on ports of this machine. */
abstract class LocalCommand extends Command {
    LocalCommand(Jvm jvm, String name, String operandUsage, String summary, String exitCodes) {
        super(jvm, "INFO", name, operandUsage, summary, exitCodes);
    }

    /** Returns the exit code. */
    abstract int runLocally() throws WrongUsageException, IOException, InterruptedException;

    @Override
    final int run() throws WrongUsageException, InterruptedException {
        try {
            return runLocally();
        } catch (FileSystemException e) {
            String reason = e instanceof FileAlreadyExistsException ? "it is no folder" : Reason.of(e);
            throw new StartRefusedException("cannot use " + e.getFile() + ": " + reason, e);
        } catch (IOException | InvalidPathException e) {
            throw new StartRefusedException(Reason.of(e), e);
        }
    }

    /** Reads the value of {@code --base-port}, which is null if the option is missing. */
    static int basePort(@Nullable String value, int otherwise, int nodes, String remark) throws WrongUsageException {
        if (value == null) {
            return otherwise;
        }
        int max = ClusterFolder.maxBasePort(nodes);
        if (!value.matches("[1-9]\\d{0,4}") || Integer.parseInt(value) > max) {
            throw new WrongUsageException("--base-port is 1 to " + max + remark + ", not '" + value + "'");
        }
        return Integer.parseInt(value);
    }
}
