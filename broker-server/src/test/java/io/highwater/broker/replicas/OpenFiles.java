package io.highwater.broker.replicas;

/** Shows tests of other packages the open segments of a broker. */
public final class OpenFiles {
    private OpenFiles() {}

    public static io.highwater.storage.segment.OpenSegments of(Partitions partitions) {
        return partitions.shared().openSegments();
    }
}
