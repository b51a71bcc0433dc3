package io.highwater.cli.apply;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/**
 * The topics, ACLs and quotas that a cluster should have, in the order of their YAML file. Reading checks all that can
 * be checked without a cluster, and throws a {@link StartRefusedException} with one line for each mistake.
 *
 * @param name of the file, for messages
 */
public record ClusterFile(String name, List<Topic> topics, List<Acl> acls, List<Quota> quotas) {
    /** 10,000 topics with 30 settings each take about 11 MiB. */
    public static final int MAX_BYTES = 16 << 20;

    /**
     * What is null is the broker's default for a new topic, and stays as it is for an existing one.
     *
     * @param settings all that differ from the brokers' defaults
     */
    public record Topic(
            String name,
            @Nullable Integer partitions,
            @Nullable Short replicationFactor,
            @Nullable SortedMap<String, Setting> settings,
            int line) {
        /** The request that creates it. */
        public NewTopic asNew() {
            return new NewTopic(name, Optional.ofNullable(partitions), Optional.ofNullable(replicationFactor))
                    .configs(values());
        }

        /** The settings without their lines. */
        public SortedMap<String, String> values() {
            SortedMap<String, String> values = new TreeMap<>();
            if (settings != null) {
                settings.forEach((key, setting) -> values.put(key, setting.value()));
            }
            return values;
        }
    }

    /** The value of a topic's setting. */
    public record Setting(String value, int line) {}

    /** One operation of an entry of {@code acls}. */
    public record Acl(AclBinding binding, int line) {}

    /** An entry of {@code quotas}. In the entity, the name null is the default. */
    public record Quota(ClientQuotaEntity entity, Map<String, Double> values, int line) {}

    /** Reads a file in UTF-8. */
    public static ClusterFile read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, file.toString());
        } catch (IOException e) {
            throw unreadable(file.toString(), e);
        }
    }

    /** Reads UTF-8 to its end. */
    public static ClusterFile read(InputStream in, String name) {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(in.readNBytes(MAX_BYTES + 1));
        } catch (IOException e) {
            throw unreadable(name, e);
        }
        if (bytes.limit() > MAX_BYTES) {
            throw new Mistakes(name).only(1, "the file is larger than " + Phrases.size(MAX_BYTES) + "; split it");
        }
        try {
            return parse(StandardCharsets.UTF_8.newDecoder().decode(bytes).toString(), name);
        } catch (CharacterCodingException e) {
            long breaks = IntStream.range(0, bytes.position())
                    .filter(at -> bytes.get(at) == '\n')
                    .count();
            throw new Mistakes(name).only((int) breaks + 1, "this is not UTF-8; save the file in that encoding");
        }
    }

    /** Reads a text. The name stands before the line in each message. */
    public static ClusterFile parse(String text, String name) {
        return new ClusterFileParser(name).parse(text);
    }

    private static StartRefusedException unreadable(String name, IOException e) {
        return new StartRefusedException(Phrases.printable("cannot read " + name + ": " + Reason.of(e)), e);
    }
}
