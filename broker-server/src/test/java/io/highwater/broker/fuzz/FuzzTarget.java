package io.highwater.broker.fuzz;

import io.highwater.broker.api.share.ShareBatchParser;
import io.highwater.broker.api.telemetry.store.TelemetryParsers;
import io.highwater.broker.replicas.LogEndParser;
import io.highwater.broker.replicas.recovery.ScrubPositionParser;
import io.highwater.controlplane.format.MetadataFileParser;
import io.highwater.controlplane.pem.PemParsers;
import io.highwater.controlplane.quorum.MetadataLogParsers;
import io.highwater.storage.dir.DirectoryParsers;
import io.highwater.tiering.read.RemoteParsers;
import io.highwater.tiering.store.StoreParsers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Our parsers, by kind. Those that are not public are called from a test class in their own package. */
enum FuzzTarget {
    FRAMES,
    BATCHES,
    PROTOBUF,
    PEM,
    SETTINGS,
    CHECKPOINTS,
    INDEXES,
    MANIFESTS;

    /**
     * Makes the seeds. A corpus names its parsers by their place here, so new ones go to the end.
     *
     * @param scratch an empty directory, which has all files that the parsers touch
     */
    List<Parser> parsers(Path scratch) throws Exception {
        Path files = Files.createDirectory(scratch.resolve("files"));
        Path metadata = Files.createDirectory(scratch.resolve("metadata"));
        return switch (this) {
            case FRAMES -> List.of(FrameParsers.stream(), FrameParsers.request());
            case BATCHES ->
                List.of(
                        BatchParsers.produced(),
                        BatchParsers.compressedRecords(),
                        BatchParsers.fetched(),
                        LogParsers.segment(new SampleLog(scratch)),
                        LogEndParser.of(files),
                        ShareBatchParser.of(),
                        RemoteParsers.range(),
                        MetadataLogParsers.batches(metadata),
                        MetadataFileParser.of(files),
                        BatchParsers.wholeRecords());
            case PROTOBUF -> List.of(TelemetryParsers.points(), TelemetryParsers.compressed());
            case PEM -> new PemParsers().all();
            case SETTINGS ->
                List.of(
                        SettingParsers.file(files),
                        SettingParsers.ofBroker(),
                        SettingParsers.values(),
                        SettingParsers.ofTopic(),
                        StoreParsers.address(),
                        TelemetryParsers.subscription());
            case CHECKPOINTS ->
                List.of(
                        DirectoryParsers.offsets(files),
                        DirectoryParsers.epochs(files),
                        DirectoryParsers.identity(files),
                        DirectoryParsers.topicId(files),
                        DirectoryParsers.cleanShutdown(files),
                        DirectoryParsers.name(),
                        ScrubPositionParser.of(files),
                        MetadataLogParsers.checkpoints(metadata),
                        LogParsers.checkpoints(new SampleLog(scratch)));
            case INDEXES -> {
                SampleLog log = new SampleLog(scratch);
                yield List.of(LogParsers.indexes(log), RemoteParsers.indexes(log));
            }
            case MANIFESTS -> new StoreParsers(files).manifests();
        };
    }
}
