package io.highwater.wire.frame;

import io.netty.util.ReferenceCounted;
import java.util.ArrayDeque;

/**
 * The leased records of one connection that its socket has not taken. Each keeps a whole segment on the disk, even a
 * deleted one. Used on the event loop of the connection. Hot.
 */
public final class UnsentRecords {
    /** In the order in which they are sent. */
    private final ArrayDeque<LeasedRecords> leases = new ArrayDeque<>(0);

    /** A part of an {@link EncodedResponse} is about to be written. */
    public void add(ReferenceCounted part) {
        if (part instanceof LeasedByteBuf mapped) {
            leases.add(mapped.lease());
        } else if (part instanceof LeasedFileRegion region) {
            leases.add(region.lease());
        }
    }

    /** Must follow each flush and the end of each write, because a lease refers to its segment even after its release. */
    public void forgetSent() {
        while (!leases.isEmpty() && leases.getFirst().isReleased()) {
            leases.removeFirst();
        }
    }

    /** Whether the connection must be closed to free them; see {@link LeasedRecords#overdueWhen}. */
    public boolean areOverdue() {
        return leases.stream().anyMatch(lease -> !lease.isReleased() && lease.isOverdue());
    }

    /** How many of them other clients need; see {@link LeasedRecords#wantedBackWhen}. */
    public long wantedBack() {
        return leases.stream()
                .filter(lease -> !lease.isReleased() && lease.isWantedBack())
                .count();
    }
}
