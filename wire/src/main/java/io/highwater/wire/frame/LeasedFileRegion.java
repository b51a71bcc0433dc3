package io.highwater.wire.frame;

import io.netty.channel.DefaultFileRegion;
import java.nio.channels.FileChannel;

/** A region of a file that it does not own: deallocation returns the lease and leaves the file open. */
final class LeasedFileRegion extends DefaultFileRegion {
    private final LeasedRecords lease;

    LeasedFileRegion(FileChannel file, long position, int sizeBytes, LeasedRecords lease) {
        super(file, position, sizeBytes);
        this.lease = lease;
    }

    LeasedRecords lease() {
        return lease;
    }

    /** Each transport calls this before each write to the socket. */
    @Override
    public void open() {
        lease.requireWhole();
    }

    @Override
    protected void deallocate() {
        lease.release();
    }
}
