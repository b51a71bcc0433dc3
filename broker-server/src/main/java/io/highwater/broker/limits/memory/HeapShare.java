package io.highwater.broker.limits.memory;

/** So many parts of the max heap, but no fewer and no more bytes than these. */
record HeapShare(int parts, int of, long minBytes, long maxBytes) {
    static HeapShare of(int parts, int of) {
        return new HeapShare(parts, of, 0, Long.MAX_VALUE);
    }

    HeapShare atLeastMiB(long mebibytes) {
        return new HeapShare(parts, of, mebibytes << 20, maxBytes);
    }

    HeapShare atMostMiB(long mebibytes) {
        return new HeapShare(parts, of, minBytes, mebibytes << 20);
    }

    long bytes(long heapBytes) {
        return Math.max(minBytes, Math.min(maxBytes, heapBytes / of * parts));
    }

    /** Such as "1/8, at least 16 MiB". */
    @Override
    public String toString() {
        return parts + "/" + of
                + (minBytes > 0 ? ", at least " + (minBytes >> 20) + " MiB" : "")
                + (maxBytes < Long.MAX_VALUE ? ", at most " + (maxBytes >> 20) + " MiB" : "");
    }
}
