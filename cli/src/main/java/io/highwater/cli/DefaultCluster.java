package io.highwater.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.local.BackgroundNodes;
import io.highwater.cli.local.ClusterFolder;
import io.highwater.cli.local.LocalPorts;
import io.highwater.cli.local.ShellWords;
import io.highwater.cli.records.Shell;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the cluster for a command that names none, and says which it is.
 *
 * @param port of the default address
 * @param folders in which a cluster may run, in the order of preference
 */
record DefaultCluster(int port, List<String> folders, Shell shell) {
    static final int PORT = 9_092;
    static final String ADDRESS = ClusterFolder.HOST + ":" + PORT;

    /** @param folder null for the default address, unless the cluster of a folder has it */
    record Running(String servers, @Nullable ClusterFolder folder) {
        @Override
        public String toString() {
            return servers + " ("
                    + (folder == null ? "the default address" : folder.path().getFileName()) + ")";
        }
    }

    static DefaultCluster ofThisFolder(Shell shell) {
        return new DefaultCluster(PORT, List.of(DemoCommand.DIR, clusterDir(), LessonCommand.DIR), shell);
    }

    /** The folder of {@code highwater cluster} without {@code --dir}. */
    static String clusterDir() {
        String variable = System.getenv().getOrDefault("HIGHWATER_CLUSTER_DIR", "");
        return variable.isEmpty() ? "highwater-cluster" : variable;
    }

    /**
     * Its bootstrap servers; the default address if none runs, because a node may be starting.
     *
     * @param changes whether the command changes something, and so must not choose between two
     * @param hasSettings whether it has a client's file
     */
    String choose(boolean changes, boolean hasSettings) throws WrongUsageException {
        List<Running> running = running();
        if (running.isEmpty()) {
            shell.note("trying " + address() + " (the default address), where nothing listens yet");
            return address();
        }
        List<String> names = running.stream().map(Running::toString).toList();
        if (changes && running.size() > 1) {
            throw new WrongUsageException(running.size() + " clusters run, so name one with --bootstrap-server: "
                    + String.join(" or ", names));
        }
        shell.note("using " + String.join(", not ", names));
        ClusterFolder folder = running.get(0).folder();
        if (folder != null && folder.isSecure() && !hasSettings) {
            shell.note("it needs a certificate, as with --command-config "
                    + ShellWords.quotedIfNeeded(
                            folder.path().resolve("security/admin.properties").toString()));
        }
        return running.get(0).servers();
    }

    List<Running> running() {
        boolean hasDefault = LocalPorts.listens(port);
        List<Running> running = new ArrayList<>(hasDefault ? List.of(new Running(address(), null)) : List.of());
        for (String name : folders) {
            try {
                ClusterFolder folder = ClusterFolder.read(Path.of(name));
                List<String> servers = new BackgroundNodes(folder).brokerAddresses();
                Running found = new Running(String.join(",", servers), folder);
                if (hasDefault && servers.contains(address())) {
                    running.set(0, found);
                } else if (!servers.isEmpty()) {
                    running.add(found);
                }
            } catch (IOException | InvalidPathException | StartRefusedException e) {
                shell.note(name + " is ignored: " + Reason.of(e));
            }
        }
        return running.stream().distinct().toList();
    }

    private String address() {
        return ClusterFolder.HOST + ":" + port;
    }
}
