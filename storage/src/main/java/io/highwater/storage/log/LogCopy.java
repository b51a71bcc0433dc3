package io.highwater.storage.log;

import io.highwater.storage.dir.DurableFiles;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.storage.segment.SegmentLease;
import io.highwater.storage.segment.SegmentVersion;
import io.highwater.storage.system.FileRules;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Copies a log to another directory in two steps: first its batches, while the log is in use; then, when it is
 * closed, everything that has changed since. Waits for the disks. For one thread, but any thread may read the progress.
 */
public final class LogCopy {
    private final SharedLog log;
    private final Path to;
    private final AtomicLong copiedBytes = new AtomicLong();

    /** What the segments held when they were copied, by the names of their files. */
    private final Map<String, SegmentVersion> copied = new HashMap<>();

    /** The end of the copied records (exclusive). */
    private volatile long copiedTo;

    public LogCopy(SharedLog log, Path to) {
        this.log = log;
        this.to = to;
    }

    public long copiedBytes() {
        return copiedBytes.get();
    }

    public long copiedTo() {
        return copiedTo;
    }

    /** Says how fast a copy is made. */
    public interface Pace {
        /** Waits until some of the bytes may be copied, and returns how many; 0 ends the copying for good. */
        long allow(long wantedBytes);
    }

    /** The bytes of batches that the copy lacks now. */
    public long missingBytes() {
        return log.segmentVersions().stream()
                .mapToLong(version -> version.sizeBytes() - copiedOf(version))
                .sum();
    }

    /** Copies the batches that the copy lacks now, unless the pace ends that. */
    public void catchUp(Pace pace) throws IOException {
        deleteRetired();
        long lastBaseOffset = log.segmentBaseOffset(log.logEndOffset());
        for (long baseOffset = -1; baseOffset < lastBaseOffset; ) {
            try (SegmentLease segment = log.leaseAbove(baseOffset)) {
                if (segment == null || !catchUp(segment, pace)) {
                    return;
                }
                baseOffset = segment.baseOffset();
            }
        }
    }

    /** A slow copy of a busy log takes many rounds, and would otherwise keep all that retention deletes meanwhile. */
    private void deleteRetired() throws IOException {
        Map<String, SegmentVersion> retired = new HashMap<>(copied);
        log.segmentVersions().forEach(version -> retired.remove(nameOf(version)));
        for (Map.Entry<String, SegmentVersion> each : retired.entrySet()) {
            FileRules.deleteIfExists(to.resolve(each.getKey()));
            copied.remove(each.getKey());
            copiedBytes.addAndGet(-each.getValue().sizeBytes());
        }
    }

    private boolean catchUp(SegmentLease segment, Pace pace) throws IOException {
        long endOffset = segment.endOffset();
        SegmentVersion version = segment.version(); // first, so that a change during the copying is noticed
        String name = nameOf(version);
        int from = copiedOf(version);
        if (from == version.sizeBytes()) {
            return true;
        }
        copied.remove(name);
        try {
            if (!write(name, segment::transferTo, from, version.sizeBytes(), segment.modifiedMs(), pace)) {
                return false;
            }
            copied.put(name, version);
            copiedTo = endOffset;
        } catch (EOFException e) {
            if (segment.version().bytesSharedWith(version) > 0) { // or else it was truncated, and is copied again
                throw e;
            }
        }
        return true;
    }

    /** Completes the copy of the closed log, whose files the caller owns now, and flushes it. */
    public void complete() throws IOException {
        Set<String> wanted = names(log.directory());
        Map<String, Integer> keptBytes = new HashMap<>();
        log.segmentVersions().forEach(version -> keptBytes.put(nameOf(version), copiedOf(version)));
        wanted.addAll(keptBytes.keySet());
        for (String present : names(to)) {
            if (!keptBytes.containsKey(present)) {
                FileRules.deleteIfExists(to.resolve(present));
            }
        }
        log.segmentVersions().stream()
                .filter(version -> version.equals(copied.get(nameOf(version))))
                .forEach(version -> wanted.remove(nameOf(version)));
        for (String name : wanted) {
            Path source = log.directory().resolve(name);
            long modifiedMs = Files.getLastModifiedTime(source).toMillis();
            try (FileChannel in = FileChannel.open(source, StandardOpenOption.READ)) {
                write(name, in::transferTo, keptBytes.getOrDefault(name, 0), in.size(), modifiedMs, bytes -> bytes);
            }
        }
        DurableFiles.syncDirectory(to);
    }

    private int copiedOf(SegmentVersion version) {
        return version.bytesSharedWith(copied.get(nameOf(version)));
    }

    private interface Source {
        long transferTo(long position, long maxBytes, FileChannel target) throws IOException;
    }

    /** Keeps the bytes of the copy below {@code from}. Returns false if the pace has ended it. */
    private boolean write(String name, Source source, long from, long end, long modifiedMs, Pace pace)
            throws IOException {
        Path target = to.resolve(name);
        try (FileChannel out = FileChannel.open(target, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            long done = Math.min(from, out.size());
            copiedBytes.addAndGet(done - out.size());
            out.truncate(done).position(done);
            while (done < end) {
                long allowed = pace.allow(end - done);
                if (allowed == 0) {
                    FileRules.deleteIfExists(target);
                    return false;
                }
                long more = source.transferTo(done, allowed, out);
                if (more == 0) {
                    throw new EOFException(name + " of " + log.topicPartition() + " ends before byte " + end);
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
