package io.highwater.broker.replicas.recovery.sweep;

import io.highwater.broker.replicas.recovery.sweep.Fault.Harm;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.SegmentFiles;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Applies a {@link Fault} to the files of one log directory. */
final class Vandal {
    private static final Map<String, Integer> ENTRY_BYTES = Map.of(".index", 8, ".timeindex", 12, ".txnindex", 34);

    private final Path directory;
    private final Path replica;
    private final Random random;

    /** The earlier contents of the directory's files, the oldest first. */
    private final List<Map<String, byte[]>> versions;

    /** A batch in a file. */
    record Place(Path file, int position, int sizeBytes, long baseOffset, long endOffset) {}

    Vandal(Path directory, List<Map<String, byte[]>> versions, Random random) {
        this.directory = directory;
        this.replica = directory.resolve(SimulatedController.NAME.toString());
        this.versions = versions;
        this.random = random;
    }

    /** The contents of all files, by their paths below the directory. */
    static Map<String, byte[]> contentsOf(Path directory) throws IOException {
        Map<String, byte[]> contents = new TreeMap<>();
        for (String folder : List.of("", SimulatedController.NAME + "/")) {
            for (File file : directory.resolve(folder).toFile().listFiles(File::isFile)) {
                if (!file.getName().equals(".lock") && !file.getName().endsWith(".deleted")) {
                    contents.put(folder + file.getName(), Files.readAllBytes(file.toPath()));
                }
            }
        }
        return contents;
    }

    /** The batches of the active segment, or of the rolled ones. */
    List<Place> batches(boolean active) throws IOException {
        List<Place> places = new ArrayList<>();
        for (Path file : ofSegments(Fault.LOG, active)) {
            int position = 0;
            for (RecordBatch batch : MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(file)))
                    .batches()) {
                places.add(new Place(file, position, batch.sizeInBytes(), batch.baseOffset(), batch.nextOffset()));
                position += batch.sizeInBytes();
            }
        }
        return places;
    }

    /** For a fault that {@link Fault#hitsOneBatch}. Returns what it has done. */
    String damage(Fault fault, Place batch) throws IOException {
        byte[] bytes = Files.readAllBytes(batch.file);
        String what = "batch " + batch.baseOffset + " of " + batch.file.getFileName();
        if (fault.harm() == Harm.ZEROED) {
            Arrays.fill(bytes, batch.position, batch.position + batch.sizeBytes, (byte) 0);
        } else {
            int at = fault.field().position + random.nextInt(fault.field().sizeBytes);
            at = Math.min(at, bytes.length - 1 - batch.position); // the last batch may have no records
            int bit = 1 << random.nextInt(fault.field().name().endsWith("LOW") ? 3 : 8);
            bytes[batch.position + at] ^= (byte) bit;
            what += ", bit " + bit + " of byte " + at;
        }
        overwrite(batch.file, bytes);
        return what;
    }

    /** For other faults. Returns what it has done; null if there is no such file, or it would stay as it is. */
    String damage(Fault fault, boolean active) throws IOException {
        if (fault.file().equals(Fault.SEGMENTS)) {
            return removeSegments(active);
        }
        if (fault.file().equals(".snapshot") && fault.harm() == Harm.MISSING && !active) {
            return remove(list(".snapshot"));
        }
        List<Path> files = Fault.OF_SEGMENT.contains(fault.file())
                ? ofSegments(fault.file(), active)
                : List.of((Fault.OF_PARTITION.contains(fault.file()) ? replica : directory).resolve(fault.file()));
        if (files.isEmpty()) {
            return null;
        }
        Path file = files.get(random.nextBoolean() ? 0 : random.nextInt(files.size()));
        byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : null;
        if (fault.harm() == Harm.MISSING) {
            return bytes == null ? null : remove(List.of(file));
        }
        byte[] wrong = fault.harm() == Harm.OLDER
                ? older(file, bytes)
                : bytes == null || bytes.length == 0 ? null : changed(fault, bytes);
        if (wrong == null || Arrays.equals(wrong, bytes)) {
            return null;
        }
        overwrite(file, wrong);
        return file.getFileName()
                + (Fault.OF_SEGMENT.contains(fault.file())
                        ? ": " + wrong.length + " bytes, wrong from "
                                + (bytes == null ? 0 : Arrays.mismatch(bytes, wrong))
                        : ": " + text(bytes) + " becomes " + text(wrong));
    }

    private byte[] changed(Fault fault, byte[] bytes) {
        int used = bytes.length;
        while (used > 1 && bytes[used - 1] == 0) {
            used--;
        }
        List<Integer> borders = borders(fault.file(), bytes, used);
        byte[] wrong = bytes.clone();
        switch (fault.harm()) {
            case CUT -> wrong = Arrays.copyOf(bytes, borders.get(random.nextInt(borders.size())));
            case CUT_INSIDE -> wrong = Arrays.copyOf(bytes, random.nextInt(used));
            case ZEROED -> Arrays.fill(wrong, borders.get(random.nextInt(borders.size())), bytes.length, (byte) 0);
            default -> flip(fault.file(), wrong, used);
        }
        return wrong;
    }

    /** In a text, mostly a digit that stays one; in an index, often the last entry. Those are the plausible errors. */
    private void flip(String file, byte[] bytes, int used) {
        if (!Fault.OF_SEGMENT.contains(file)) {
            int[] digits = IntStream.range(0, used)
                    .filter(at -> Character.isDigit(bytes[at]) && at > 3)
                    .toArray();
            boolean isPlausible = digits.length > 0 && random.nextInt(4) > 0;
            bytes[isPlausible ? digits[random.nextInt(digits.length)] : random.nextInt(used)] ^=
                    (byte) (1 << random.nextInt(isPlausible ? 3 : 8));
        } else {
            int from = random.nextBoolean() ? Math.max(0, used - ENTRY_BYTES.getOrDefault(file, used)) : 0;
            bytes[from + random.nextInt(used - from)] ^= (byte) (1 << random.nextInt(8));
        }
    }

    /** Where its batches, entries or lines begin. */
    private static List<Integer> borders(String file, byte[] bytes, int used) {
        List<Integer> borders = new ArrayList<>();
        for (int at = 0;
                at < used;
                at += file.equals(Fault.LOG)
                        ? BatchHeader.sizeInBytes(ByteBuffer.wrap(bytes), at)
                        : ENTRY_BYTES.getOrDefault(file, 1)) {
            if (at == 0 || Fault.OF_SEGMENT.contains(file) || bytes[at - 1] == '\n') {
                borders.add(at);
            }
        }
        return borders;
    }

    private byte[] older(Path file, byte[] now) {
        String name = directory.relativize(file).toString().replace(File.separatorChar, '/');
        List<byte[]> earlier = versions.stream()
                .map(files -> files.get(name))
                .filter(bytes -> bytes != null && !Arrays.equals(bytes, now))
                .toList();
        return earlier.isEmpty() ? null : earlier.get(random.nextInt(earlier.size()));
    }

    private String removeSegments(boolean onlyActive) throws IOException {
        List<Path> logs = list(Fault.LOG);
        long from = baseOffset(logs.get(onlyActive ? logs.size() - 1 : random.nextInt(logs.size())));
        return remove(list("").stream().filter(file -> baseOffset(file) >= from).toList());
    }

    private static String remove(List<Path> files) throws IOException {
        for (Path file : files) {
            Files.delete(file);
        }
        return files.isEmpty()
                ? null
                : "removes "
                        + files.stream()
                                .map(file -> file.getFileName().toString().replaceAll("^0+(?=\\d)", ""))
                                .toList();
    }

    private List<Path> ofSegments(String kind, boolean active) {
        List<Path> logs = list(Fault.LOG);
        long activeFrom = baseOffset(logs.get(logs.size() - 1));
        return list(kind).stream()
                .filter(file -> (baseOffset(file) >= activeFrom) == active)
                .toList();
    }

    private List<Path> list(String suffix) {
        return Stream.of(replica.toFile().list())
                .filter(name -> name.endsWith(suffix) && SegmentFiles.baseOffset(name) >= 0)
                .sorted()
                .map(replica::resolve)
                .toList();
    }

    private static long baseOffset(Path file) {
        return SegmentFiles.baseOffset(file.getFileName().toString());
    }

    /** In place, as a disk would: a broker that has the file open sees it. */
    private static void overwrite(Path file, byte[] bytes) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.write(bytes);
            open.setLength(bytes.length);
        }
    }

    private static String text(byte[] bytes) {
        return bytes == null
                ? "nothing"
                : "'"
                        + new String(bytes, StandardCharsets.ISO_8859_1)
                                .replace('\n', '|')
                                .replaceAll("[^ -~]", "?") + "'";
    }
}
