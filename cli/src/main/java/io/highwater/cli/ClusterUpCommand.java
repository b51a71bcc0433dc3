package io.highwater.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.apply.ClusterFiles;
import io.highwater.cli.local.BackgroundNodes;
import io.highwater.cli.local.ClusterAuthority;
import io.highwater.cli.local.ClusterFolder;
import io.highwater.cli.local.ClusterStart;
import io.highwater.cli.prepare.FilePreparation;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** {@code highwater cluster up}. */
final class ClusterUpCommand extends ClusterStep {
    private final Option<String> set =
            option("--set NAME=VALUE", "for a new cluster: a setting of all nodes; can be repeated", Values::setting);
    private final Option<Boolean> secure = flag(
            "--secure",
            "for a new cluster: use mutual TLS and ACLs, so each client needs a certificate and permissions");

    private final Option<Path> apply = StartCommand.applyOption(this);

    ClusterUpCommand() {
        super("up", "[N]", "start N nodes (default 1) and wait until all are ready");
    }

    @Override
    void check() throws WrongUsageException {
        super.check();
        refuseIf(
                !operand().matches("([1-9]\\d?)?"),
                "cluster up takes a number of nodes, 1 to 99, not '" + operand() + "'");
    }

    @Override
    int runLocally() throws WrongUsageException, IOException, InterruptedException {
        ClusterFolder folder = folder();
        String givenPort = port.or("").isEmpty() ? null : port.value();
        int count = operands.isEmpty() ? Math.max(1, folder.nodes()) : Integer.parseInt(operand());
        if (folder.nodes() > 0) {
            checkFits(folder, givenPort);
        }
        Path file = StartCommand.fileOf(apply);
        byte[] content = file == null ? null : checked(file, folder, count);
        if (folder.nodes() == 0) {
            int basePort = basePort(givenPort, DefaultCluster.PORT, count, " for this number of nodes");
            folder =
                    ClusterFolder.create(folder.path(), count, basePort, secure.isGiven() ? "secure=yes" : "secure=no");
        }
        if (content != null) {
            keep(content, folder);
        }
        new ClusterStart(folder, MAX_START, err).all(id -> set.values());
        printStatus(folder);
        if (folder.isSecure()) {
            new ClusterAuthority(folder).printUser(ClusterAuthority.ADMIN, out);
        }
        return 0;
    }

    /** Reads the file once, because it may be a pipe. */
    private byte[] checked(Path file, ClusterFolder folder, int nodes) {
        byte[] content;
        try (InputStream in = Files.newInputStream(file)) {
            content = in.readNBytes(ClusterFiles.MAX_BYTES + 1); // enough for it to refuse a larger one
        } catch (IOException e) {
            throw new StartRefusedException("cannot read " + file + ": " + Reason.of(e), e);
        }
        FilePreparation preparation = new FilePreparation(new ClusterFiles()
                .add(new ByteArrayInputStream(content), file.toString(), folder.path())
                .result());
        preparation.checkBrokers(nodes);
        if (folder.nodes() == 0 && !secure.isGiven()) {
            preparation.checkSettings(Values.settings(set));
        }
        return content;
    }

    /** The nodes read the copy at each start. */
    private static void keep(byte[] content, ClusterFolder folder) throws IOException {
        Path copy = folder.preparingFile();
        if (Files.exists(copy) && Arrays.equals(content, Files.readAllBytes(copy))) {
            return;
        }
        if (!new BackgroundNodes(folder).running().isEmpty()) {
            throw new StartRefusedException("the cluster in " + folder.path() + " runs, and was not started with this"
                    + " file: use highwater apply, or first highwater cluster down");
        }
        Files.write(copy, content);
    }

    /** Refuses to start another cluster than the existing one. */
    private void checkFits(ClusterFolder folder, @Nullable String givenPort) {
        Path path = folder.path();
        if (!operands.isEmpty() && !operand().equals(Integer.toString(folder.nodes()))) {
            throw new StartRefusedException(
                    path + " contains a cluster of " + folder.nodes() + " nodes: use another --dir");
        }
        if (givenPort != null && !givenPort.equals(Integer.toString(folder.basePort()))) {
            throw new StartRefusedException("the cluster in " + path + " uses base port " + folder.basePort()
                    + ": use another --dir, or stop it and delete " + path);
        }
        if (set.isGiven()) {
            throw new StartRefusedException("--set is only for a new cluster: edit " + path
                    + "/node-*/server.properties, or use another --dir");
        }
        if (secure.isGiven() && !folder.isSecure()) {
            throw new StartRefusedException(
                    "the cluster in " + path + " is not secure: --secure is only for a new one, in another --dir");
        }
    }
}
