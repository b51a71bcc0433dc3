package io.highwater.controlplane.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.controlplane.controller.MetadataWeights.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.AccessControlEntryRecord;
import org.apache.kafka.common.metadata.ClientQuotaRecord;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.DelegationTokenRecord;
import org.apache.kafka.common.metadata.RemoveAccessControlEntryRecord;
import org.apache.kafka.common.metadata.RemoveDelegationTokenRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.RemoveUserScramCredentialRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.junit.jupiter.api.Test;

class MetadataWeightsTest {
    private static final int NAMES = 3;

    private final Random random = new Random(1);
    private MetadataImage image = MetadataImage.EMPTY;

    @Test
    void weighingTheChangesGivesTheWeightOfTheWholeImage() {
        Map<Kind, Long> weights = Map.of();
        for (int step = 0; step < 500; step++) {
            MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
            for (int number = 1; number <= NAMES; number++) {
                changes(number).stream().filter(any -> random.nextInt(6) == 0).forEach(delta::replay);
            }
            image = delta.apply(MetadataProvenance.EMPTY);

            weights = MetadataWeights.after(weights, delta, image);

            for (Kind kind : Kind.values()) {
                assertThat(weights.getOrDefault(kind, 0L))
                        .as("%s after step %d", kind, step)
                        .isEqualTo(MetadataWeights.of(image).getOrDefault(kind, 0L));
            }
        }
    }

    /** For each kind of entry, a record that adds, replaces or removes the one with this number. */
    private List<ApiMessage> changes(int number) {
        String name = "n".repeat(number);
        String text = "t".repeat(1 + random.nextInt(9));
        Uuid id = new Uuid(7, number);
        boolean removes = random.nextBoolean();
        byte mechanism = (byte) (1 + random.nextInt(2));
        List<ApiMessage> records = new ArrayList<>();
        for (var type : List.of(ConfigResource.Type.TOPIC, ConfigResource.Type.GROUP, ConfigResource.Type.BROKER)) {
            records.add(new ConfigRecord()
                    .setResourceType(type.id())
                    .setResourceName(name)
                    .setName("k" + mechanism)
                    .setValue(removes ? null : text));
        }
        records.add(
                image.topics().getTopic(id) == null
                        ? new TopicRecord().setName(name).setTopicId(id)
                        : new RemoveTopicRecord().setTopicId(id));
        records.add(
                image.acls().acls().containsKey(id)
                        ? new RemoveAccessControlEntryRecord().setId(id)
                        : new AccessControlEntryRecord().setId(id).setResourceName(text));
        records.add(new ClientQuotaRecord()
                .setKey("k" + mechanism)
                .setRemove(removes)
                .setEntity(List.of(
                        new ClientQuotaRecord.EntityData().setEntityType("user").setEntityName(name))));
        records.add(
                removes
                        ? new RemoveUserScramCredentialRecord().setName(name).setMechanism(mechanism)
                        : new UserScramCredentialRecord()
                                .setName(name)
                                .setMechanism(mechanism)
                                .setSalt(new byte[text.length()]));
        records.add(
                removes
                        ? new RemoveDelegationTokenRecord().setTokenId(name)
                        : new DelegationTokenRecord()
                                .setTokenId(name)
                                .setOwner("User:" + text)
                                .setRequester("User:a"));
        return records;
    }
}
