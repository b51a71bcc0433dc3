package io.highwater.broker.replicas;

import io.highwater.broker.fuzz.Parser;
import io.highwater.broker.fuzz.SampleBatches;
import io.highwater.storage.damage.LogReach;
import io.highwater.storage.segment.SegmentFiles;
import java.nio.file.Files;
import java.nio.file.Path;

/** For fuzzing: the end of a closed log. */
public final class LogEndParser {
    private LogEndParser() {}

    public static Parser of(Path directory) {
        return Parser.of("LogReach", SampleBatches.segments(), input -> {
                    Files.write(SegmentFiles.file(directory, 0, SegmentFiles.LOG), input.bytes());
                    return LogReach.read(directory, Integer.MAX_VALUE).endOffset() > 0;
                })
                .allocating(512 << 10, 64); // the usual amount, and the buffers of its own reader
    }
}
