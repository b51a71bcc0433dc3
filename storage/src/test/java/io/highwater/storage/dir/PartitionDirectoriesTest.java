package io.highwater.storage.dir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.highwater.storage.dir.PartitionDirectory.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The directories of partitions in a {@link LogDirectory}. */
class PartitionDirectoriesTest extends LogDirectoryFixture {
    // ---- partition directories --------------------------------------------------------------------------------------

    @Test
    void everyKindOfPartitionDirectoryIsFound() throws Exception {
        try (LogDirectory directory = open(root.resolve("a"))) {
            String hex = "cb9730da43f14f01a66fde9a70eb956c";
            for (String name : List.of(
                    "plain-0",
                    "with-dash-and.dot-12",
                    "gone-0." + hex + "-delete",
                    "lost-1." + hex + "-stray",
                    "moving-2." + hex + "-future",
                    "remote-log-index-cache",
                    "lost+found",
                    "__cluster_metadata-0")) {
                Files.createDirectory(directory.path().resolve(name));
            }
            Files.createFile(directory.path().resolve("a-file"));

            assertThat(directory.partitionDirectories())
                    .extracting(PartitionDirectory::partition, PartitionDirectory::kind)
                    .containsExactlyInAnyOrder(
                            tuple(new TopicPartition("plain", 0), Kind.LIVE),
                            tuple(new TopicPartition("with-dash-and.dot", 12), Kind.LIVE),
                            tuple(new TopicPartition("gone", 0), Kind.DELETED),
                            tuple(new TopicPartition("lost", 1), Kind.STRAY),
                            tuple(new TopicPartition("moving", 2), Kind.FUTURE));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "plain",
                "plain-",
                "-0",
                "plain-x",
                "plain-0-delete",
                "plain-0.abc-deleted",
                "plain-99999999999",
                "pl ain-0"
            })
    void aDirectoryWithAnUnknownNameStopsTheStart(String name) throws Exception {
        try (LogDirectory directory = open(root.resolve("a"))) {
            Files.createDirectory(directory.path().resolve(name));

            assertThatThrownBy(directory::partitionDirectories)
                    .isInstanceOf(DirectoryRefusedException.class)
                    .hasMessageContaining("'" + name + "'")
                    .hasMessageContaining(directory.path().toString());
        }
    }

    @Test
    void aPartitionDirectoryIsCreatedWithItsTopicId() throws Exception {
        try (LogDirectory directory = open(root.resolve("a"))) {
            Path made = directory.createPartitionDirectory(new TopicPartition("orders", 2), TOPIC_ID);
            Path again = directory.createPartitionDirectory(new TopicPartition("orders", 2), TOPIC_ID);

            assertThat(made).isEqualTo(directory.path().resolve("orders-2")).isEqualTo(again);
            assertThat(Files.readString(made.resolve("partition.metadata")))
                    .isEqualTo("version: 0\ntopic_id: HaaWoFztTA2LfebCDBgHjg")
                    .hasSize(43);
            assertThat(PartitionMetadata.readTopicId(made)).isEqualTo(TOPIC_ID);
        }
    }

    @Test
    void aNewTopicDoesNotGetTheFilesOfADeletedOneWithItsName() throws Exception {
        try (LogDirectory directory = open(root.resolve("a"))) {
            Path old = directory.createPartitionDirectory(new TopicPartition("orders", 2), Uuid.randomUuid());
            Files.writeString(old.resolve("00000000000000000000.log"), "theirs");

            Path made = directory.createPartitionDirectory(new TopicPartition("orders", 2), TOPIC_ID);

            assertThat(PartitionMetadata.readTopicId(made)).isEqualTo(TOPIC_ID);
            assertThat(made.resolve("00000000000000000000.log")).doesNotExist();
            assertThat(directory.partitionDirectories())
                    .extracting(PartitionDirectory::kind)
                    .containsExactlyInAnyOrder(Kind.LIVE, Kind.STRAY);
        }
    }

    @Test
    void aMissingTopicIdIsNull() throws Exception {
        assertThat(PartitionMetadata.readTopicId(root)).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "version: 0",
                "version: 1\ntopic_id: HaaWoFztTA2LfebCDBgHjg",
                "version: 0\ntopic_id: short",
                "version: 0\ntopic_id: AAAAAAAAAAAAAAAAAAAAAA",
            })
    void theErrorForADamagedTopicIdNamesTheFile(String content) throws Exception {
        Path file = Files.writeString(root.resolve("partition.metadata"), content);

        assertThatThrownBy(() -> PartitionMetadata.readTopicId(root))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(file.toString());
    }

    @Test
    void aRenamedPartitionDirectoryHasItsNewKind() throws Exception {
        try (LogDirectory directory = open(root.resolve("a"))) {
            TopicPartition partition = new TopicPartition("orders", 2);
            for (Kind kind : List.of(Kind.DELETED, Kind.STRAY, Kind.FUTURE)) {
                Path made = directory.createPartitionDirectory(partition, TOPIC_ID);

                Path renamed = directory.rename(made, partition, kind);

                assertThat(made).doesNotExist();
                assertThat(directory.partitionDirectories())
                        .containsExactly(new PartitionDirectory(renamed, partition, kind));
                FileTree.delete(renamed);
            }
        }
    }

    @Test
    void theLongestTopicNameIsShortenedToFitIntoAFileName() throws Exception {
        TopicPartition partition = new TopicPartition("t".repeat(249), 1234567890);

        for (Kind kind : List.of(Kind.DELETED, Kind.STRAY, Kind.FUTURE)) {
            String name = PartitionDirectory.freshName(partition, kind);

            assertThat(name).hasSize(255).matches("t+-1234567890\\.[0-9a-f]{32}-(delete|stray|future)");
            Files.createDirectory(root.resolve(name));
        }
    }
}
