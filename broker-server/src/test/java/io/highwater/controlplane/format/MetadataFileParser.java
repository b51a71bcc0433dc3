package io.highwater.controlplane.format;

import io.highwater.broker.fuzz.Input;
import io.highwater.broker.fuzz.Parser;
import io.highwater.broker.fuzz.SampleBatches;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.quorum.MetadataLogParsers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.ApiMessage;

/** For fuzzing: the records of a metadata log, which a start reads before it has checked the log. */
public final class MetadataFileParser {
    private MetadataFileParser() {}

    public static Parser of(Path directory) {
        Path file = directory.resolve("metadata");
        return Parser.of("MetadataFile", List.of(new Input(0, MetadataLogParsers.segment())), input -> {
                    Files.write(file, SampleBatches.mended(input));
                    List<ApiMessage> records = new ArrayList<>();
                    new MetadataFile(file).read(0, records::add);
                    return !records.isEmpty();
                })
                .declaring(ControlPlaneException.class)
                .allocating(256 << 10, 128);
    }
}
