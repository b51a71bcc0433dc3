package io.highwater.broker.replicas;

import io.highwater.storage.dir.DurableFiles;
import io.highwater.storage.log.SharedLog;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.storage.segment.SegmentLease;
import io.highwater.storage.segment.SegmentVersion;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Copies a log to another directory in two steps: first complete segments, while the log is in use; then, when it is
 * closed, everything that has changed since. Waits for the disks. For one thread, but any thread may read the progress.
 */
final class LogCopy {
    private final SharedLog log;
    private final Path to;
    private final AtomicLong copiedBytes = new AtomicLong();

    /** What the segments held when they were copied. */
    private final Set<SegmentVersion> copied = new HashSet<>();

    /** The end of the copied records (exclusive). */
    private volatile long copiedTo;

    /** Of the last copied segment. */
    private long baseOffset = -1;

    LogCopy(SharedLog log, Path to) {
        this.log = log;
        this.to = to;
    }

    long copiedBytes() {
        return copiedBytes.get();
    }

    long copiedTo() {
        return copiedTo;
    }

    /** Says how fast a copy is made. */
    interface Pace {
        /** Waits until some of the bytes may be copied, and returns how many; 0 ends the copying for good. */
        long allow(long wantedBytes);
    }

    /** Copies the segments that are complete now, and not copied yet. Returns whether it has copied any, and may go on. */
    boolean copyFull(Pace pace) throws IOException {
        long endOffset = log.logEndOffset();
        int before = copied.size();
        while (copiedTo < endOffset) {
            try (SegmentLease segment = log.leaseSealedAbove(baseOffset)) {
                if (segment == null) {
                    break;
                }
                SegmentVersion version = segment.version(); // first, so that a change during the copying is noticed
                if (!write(nameOf(version), segment::transferTo, version.sizeBytes(), segment.modifiedMs(), pace)) {
                    return false;
                }
                copied.add(version);
                baseOffset = version.baseOffset();

                copiedTo = segment.endOffset();
            }
        }
        return copied.size() > before;
    }

    /** Completes the copy of the closed log, whose files the caller owns now, and flushes it. */
    void complete() throws IOException {
        Set<String> wanted = names(log.directory());
        Set<String> unchanged = new HashSet<>();
        for (SegmentVersion version : log.segmentVersions()) {
            (copied.contains(version) ? unchanged : wanted).add(nameOf(version));
        }
        for (String present : names(to)) {
            if (!unchanged.contains(present)) {
                FileRules.deleteIfExists(to.resolve(present));
            }
        }
        wanted.removeAll(unchanged);
        for (String name : wanted) {
            Path source = log.directory().resolve(name);
            try (FileChannel in = FileChannel.open(source, StandardOpenOption.READ)) {
                write(
                        name,
                        in::transferTo,
                        in.size(),
                        Files.getLastModifiedTime(source).toMillis(),
                        bytes -> bytes);
            }
        }
        DurableFiles.syncDirectory(to);
    }

    private interface Source {
        long transferTo(long position, long maxBytes, FileChannel target) throws IOException;
    }

    /** Returns false if the pace has ended it. */
    private boolean write(String name, Source source, long sizeBytes, long modifiedMs, Pace pace) throws IOException {
        Path target = to.resolve(name);
        try (FileChannel out = FileChannel.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            for (long done = 0; done < sizeBytes; ) {
                long allowed = pace.allow(sizeBytes - done);
                if (allowed == 0) {
                    FileRules.deleteIfExists(target);
                    return false;
                }
                long more = source.transferTo(done, allowed, out);
                if (more == 0) {
                    throw new IOException(name + " of " + log.topicPartition() + " ends before byte " + sizeBytes);
                }
                done += more;
                copiedBytes.addAndGet(more);
            }
            out.force(true);
        }
        Files.setLastModifiedTime(target, FileTime.fromMillis(modifiedMs));
        return true;
    }

    private String nameOf(SegmentVersion segment) {
        return SegmentFiles.file(to, segment.baseOffset(), SegmentFiles.LOG)
                .getFileName()
                .toString();
    }

    private static Set<String> names(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(Files::isRegularFile)
                    .map(entry -> entry.getFileName().toString())
                    .filter(name -> !name.endsWith(SegmentFiles.DELETED))
                    .collect(Collectors.toCollection(HashSet::new));
        }
    }
}
