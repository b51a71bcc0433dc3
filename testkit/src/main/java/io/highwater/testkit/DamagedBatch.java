package io.highwater.testkit;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.FileRecords;

/** A batch in which {@link TestBroker#damage} has flipped a bit. */
public final class DamagedBatch {
    private final List<Path> directories;
    private final long offset;

    private record Place(Path segment, int lastByte, long baseOffset, boolean isValid) {}

    /** @param directories where the replica may be */
    DamagedBatch(List<Path> directories, long offset) {
        this.directories = directories;
        this.offset = offset;
    }

    /** Whether the replica's file has a valid batch there again. */
    public boolean isRepaired() {
        return find().filter(Place::isValid).isPresent();
    }

    void flipBit() {
        Place place = find().filter(found -> found.isValid && found.baseOffset <= offset)
                .orElseThrow(() ->
                        new IllegalArgumentException("no valid batch has offset " + offset + " in " + directories));
        try (RandomAccessFile file = new RandomAccessFile(place.segment.toFile(), "rw")) {
            file.seek(place.lastByte);
            int value = file.read();
            file.seek(place.lastByte);
            file.write(value ^ 1);
        } catch (IOException e) {
            throw new UncheckedIOException("could not damage " + place.segment, e);
        }
    }

    /** The batch with the offset, or else the next one. */
    private Optional<Place> find() {
        return directories.stream()
                .flatMap(directory -> Stream.ofNullable(directory.toFile().listFiles()))
                .flatMap(Arrays::stream)
                .filter(file -> file.getName().endsWith(".log"))
                .sorted()
                .flatMap(file -> findIn(file).stream())
                .findFirst();
    }

    private Optional<Place> findIn(File segment) {
        try {
            FileRecords records = FileRecords.open(segment, false);
            try {
                for (var batch : records.batches()) {
                    if (batch.lastOffset() >= offset) {
                        return Optional.of(new Place(
                                segment.toPath(),
                                batch.position() + batch.sizeInBytes() - 1,
                                batch.baseOffset(),
                                batch.isValid()));
                    }
                }
                return Optional.empty();
            } finally {
                records.channel().close(); // FileRecords.close would trim the file
            }
        } catch (NoSuchFileException e) {
            return Optional.empty(); // replaced or deleted meanwhile
        } catch (IOException e) {
            throw new UncheckedIOException("could not read " + segment, e);
        }
    }
}
