package io.highwater.cli.image;

import io.highwater.broker.config.InvalidSettingException;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Finds a container's folder for the data, if no setting names one: that of the image which this one replaces. */
final class DataFolder {
    /** Also Confluent's. */
    static final String OWN = "/var/lib/kafka/data";

    static final String BITNAMI = "/bitnami/kafka/data";

    private static final String TMP = "/tmp";
    private static final String APACHE = "/tmp/kafka-logs";
    private static final String APACHE_WITHOUT_VARIABLES = "/tmp/kraft-combined-logs";
    private static final List<String> KNOWN = List.of(BITNAMI, APACHE, APACHE_WITHOUT_VARIABLES, OWN);
    private static final int STICKY_BIT = 1 << 9;

    /** @param source the path within its file system */
    private record Mount(String source, String point, boolean isTmpfs) {
        /** Not so a tmpfs, or an anonymous volume, which every container has for the image's own folder. */
        boolean outlivesContainer() {
            return !(isTmpfs && source.equals("/")) && !source.matches(".*/[0-9a-f]{64}(/_data)?");
        }
    }

    private final ImageFiles files;
    private final Consumer<String> notes;
    private final List<Mount> mounts = new ArrayList<>();

    DataFolder(ImageFiles files, Consumer<String> notes) {
        this.files = files;
        this.notes = notes;
        try {
            for (String line : Files.readAllLines(files.at("/proc/self/mountinfo"), StandardCharsets.ISO_8859_1)) {
                String[] fields = line.split(" ", 6);
                if (fields.length == 6) {
                    mounts.add(new Mount(fields[3], fields[4], fields[5].contains(" - tmpfs ")));
                }
            }
        } catch (IOException withoutProc) {
            mounts.clear(); // then only data show the folder
        }
    }

    /**
     * Data count before mounts.
     *
     * @param metadataFolder {@code metadata.log.dir}, or empty
     * @param mayUseTmp whether the container may replace one of apache/kafka, which alone keeps data in a mounted /tmp
     * @param claims whether this node leaves a mark if it takes that folder
     */
    String choose(String nodeId, String metadataFolder, boolean mayUseTmp, boolean claims) {
        List<String> withData = new ArrayList<>();
        List<String> withDataInTmp = new ArrayList<>();
        List<String> mounted = new ArrayList<>();
        for (String folder : KNOWN) {
            if (isOnlyForMetadata(folder, metadataFolder)) {
                continue;
            }
            if (ownMount(folder).isPresent()) {
                mounted.add(folder);
            }
            if (!ImageFiles.isFormatted(files.at(folder))) {
                continue;
            }
            if (!isInMountedTmp(folder)) {
                withData.add(folder);
            } else if (!isOfOtherNode(folder, nodeId)) {
                withDataInTmp.add(folder);
            }
        }
        boolean mountsBitnami = mounts.stream().anyMatch(mount -> mount.point().matches("/bitnami(/kafka(/data)?)?"));
        if (mountsBitnami && (withData.isEmpty() || withData.contains(BITNAMI))) {
            return BITNAMI; // only that image has /bitnami
        }
        if (!withData.isEmpty()) {
            return onlyOne(withData, "have the data of a node");
        }
        mounted.addAll(0, withDataInTmp);
        if (!mounted.isEmpty()) {
            return onlyOne(mounted, "are mounted for data");
        }
        return mayUseTmp && getsTmp(nodeId, claims) ? APACHE : OWN;
    }

    /** Warns if the data in this folder end with the container, although a folder for data is mounted. */
    void warnOfUnusedMount(String folder) {
        if (!folder.startsWith("/") || lastingMount(folder).isPresent()) {
            return;
        }
        String loss = "the data in " + folder + " end with this container";
        Optional<Mount> unused = Stream.concat(KNOWN.stream(), Stream.of("/var/lib/kafka"))
                .flatMap(known -> ownMount(known).stream())
                .findFirst();
        if (unused.isPresent()) {
            notes.accept(
                    loss + ", although " + unused.get().point() + " is mounted. To keep them, copy them to a volume"
                            + " while the node is stopped, and mount that on " + folder);
        } else if (isInMountedTmp(APACHE)) {
            notes.accept(loss + ". To keep them in the mounted /tmp, name a folder of this node in KAFKA_LOG_DIRS");
        }
    }

    private Optional<Mount> lastingMount(String folder) {
        return mounts.stream()
                .filter(mount -> !mount.point().equals("/") && (folder + "/").startsWith(mount.point() + "/"))
                .reduce((earlier, later) ->
                        later.point().length() < earlier.point().length() ? earlier : later)
                .filter(Mount::outlivesContainer);
    }

    /** A mount of all of /tmp says little: it often has another purpose, and may have the files of a Kafka on the host. */
    private Optional<Mount> ownMount(String folder) {
        return lastingMount(folder).filter(mount -> !mount.point().equals(TMP));
    }

    private boolean isInMountedTmp(String folder) {
        return lastingMount(folder).filter(mount -> mount.point().equals(TMP)).isPresent();
    }

    private boolean isOfOtherNode(String folder, String nodeId) {
        String owner = ImageFiles.identity(files.at(folder), "node.id");
        boolean isOther = (owner + ":" + nodeId).matches("\\d{1,10}:\\d{1,10}")
                && Long.parseLong(owner) != Long.parseLong(nodeId);
        if (isOther) {
            notes.accept(folder + " is not used: it has the data of node " + owner);
        }
        return isOther;
    }

    /** Nodes of older images have both logs in the folders outside /tmp, also where metadata.log.dir names these. */
    private boolean isOnlyForMetadata(String folder, String metadataFolder) {
        if (!folder.startsWith(TMP + "/") || !(metadataFolder.equals(folder) || metadataFolder.equals(folder + "/"))) {
            return false;
        }
        File[] folders = files.at(folder).toFile().listFiles(File::isDirectory);
        return Arrays.stream(Objects.requireNonNullElse(folders, new File[0]))
                .map(File::getName)
                .noneMatch(name -> name.matches("[^.].*-\\d.*") && !name.equals("__cluster_metadata-0"));
    }

    /** A folder of the host with the sticky bit is made for sharing. Of nodes that share another one, the first gets it. */
    private boolean getsTmp(String nodeId, boolean claims) {
        Optional<Mount> mount = lastingMount(APACHE);
        if (mount.isEmpty() || ImageFiles.isFormatted(files.at(APACHE))) {
            return false;
        }
        Path tmp = files.at(TMP);
        Path mark = tmp.resolve(".highwater-node");
        try {
            boolean isSticky = ((Integer) Files.getAttribute(tmp, "unix:mode") & STICKY_BIT) != 0;
            if (isSticky && !mount.get().source().endsWith("/_data")) {
                return false;
            }
            if (!Files.isSymbolicLink(mark)) {
                if (!claims) {
                    return Files.isWritable(tmp);
                }
                Files.createSymbolicLink(mark, Path.of(nodeId));
            }
            return Files.readSymbolicLink(mark).toString().equals(nodeId);
        } catch (IOException takenOrNotWritable) {
            return false;
        }
    }

    private static String onlyOne(List<String> folders, String whatBothDo) {
        if (folders.size() > 1) {
            throw new InvalidSettingException(
                    "log.dirs",
                    folders.get(0) + " and " + folders.get(1) + " both " + whatBothDo
                            + ". Set KAFKA_LOG_DIRS to the one that this node is to use");
        }
        return folders.get(0);
    }
}
