package io.highwater.broker.replicas;

import io.highwater.storage.segment.OpenSegments;

/** Shows tests of other packages the open segments of a broker. */
public final class OpenFiles {
    private OpenFiles() {}

    public static OpenSegments of(Partitions partitions) {
        return partitions.shared().openSegments();
    }
}
