package io.highwater.controlplane.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.controlplane.MetadataMemory;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.metadata.AccessControlEntryRecord;
import org.apache.kafka.common.metadata.ClientQuotaRecord;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.DelegationTokenRecord;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.loader.SnapshotManifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The room has 1 MiB, which holds eleven names of 30,000 characters. */
class MetadataRoomTest {
    private static final String LONG = "x".repeat(30_000);

    private final AtomicLong highWatermark = new AtomicLong();
    private final AtomicLong reported = new AtomicLong();
    private final MetadataRoom room = new MetadataRoom(new MetadataMemory(1 << 20, reported::set), highWatermark::get);
    private MetadataImage image = MetadataImage.EMPTY;

    /** A request that stores a name, and the record that it becomes. */
    record Way(String name, Function<String, ApiMessage> request, Function<String, ApiMessage> record) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Way> ways() {
        Stream<Way> settings = Stream.of(
                        ConfigResource.Type.TOPIC,
                        ConfigResource.Type.GROUP,
                        ConfigResource.Type.CLIENT_METRICS,
                        ConfigResource.Type.BROKER)
                .flatMap(type -> Stream.of(
                        new Way(type + " set", name -> change(type, name, OpType.SET), name -> setting(type, name)),
                        new Way(
                                type + " append",
                                name -> change(type, name, OpType.APPEND),
                                name -> setting(type, name)),
                        new Way(type + " replace", name -> replacement(type, name), name -> setting(type, name))));
        return Stream.concat(
                settings,
                Stream.of(
                        new Way("new topic", MetadataRoomTest::topic, name -> setting(ConfigResource.Type.TOPIC, name)),
                        new Way(
                                "ACL",
                                MetadataRoomTest::acl,
                                name -> new AccessControlEntryRecord()
                                        .setId(Uuid.randomUuid())
                                        .setResourceName(name)),
                        new Way(
                                "quota",
                                MetadataRoomTest::quota,
                                name -> new ClientQuotaRecord()
                                        .setKey("k")
                                        .setEntity(List.of(new ClientQuotaRecord.EntityData().setEntityName(name)))),
                        new Way(
                                "user",
                                MetadataRoomTest::user,
                                name -> new UserScramCredentialRecord()
                                        .setName(name)
                                        .setMechanism((byte) 1)),
                        new Way(
                                "token",
                                MetadataRoomTest::token,
                                name -> new DelegationTokenRecord()
                                        .setTokenId(Uuid.randomUuid().toString())
                                        .setOwner("User:a")
                                        .setRequester("User:a")
                                        .setRenewers(List.of("User:" + name)))));
    }

    @ParameterizedTest
    @MethodSource("ways")
    void whatIsStoredAndWhatIsUnderWayBothCount(Way way) {
        for (int i = 0; i < 10; i++) {
            admit(way.request.apply(LONG + i)).complete(null);
            store(way.record.apply(LONG + i));
        }
        CompletableFuture<ApiMessage> underWay = admit(way.request.apply(LONG + "a"));

        assertThatThrownBy(() -> admit(way.request.apply(LONG + "b")))
                .isInstanceOf(PolicyViolationException.class)
                .hasMessageContaining("over 1 MiB of heap");

        underWay.completeExceptionally(new IllegalStateException("refused"));
        assertThat(admit(way.request.apply(LONG + "b"))).isNotNull();
    }

    @ParameterizedTest
    @MethodSource("ways")
    void whatIsAnsweredCountsUntilTheImageHasIt(Way way) {
        highWatermark.set(1_000);
        for (int i = 0; i < 11; i++) {
            admit(way.request.apply(LONG + i)).complete(null);
        }

        assertThatThrownBy(() -> admit(way.request.apply(LONG + "a"))).isInstanceOf(PolicyViolationException.class);
    }

    @Test
    void fullKindsStopNoOtherNoDeletionNoEqualValueAndNoUsualTopic() {
        for (int i = 0; i < 20; i++) {
            store(setting(ConfigResource.Type.GROUP, LONG + i));
            store(setting(ConfigResource.Type.TOPIC, LONG + i));
        }
        assertThatThrownBy(() -> admit(change(ConfigResource.Type.GROUP, "new", OpType.SET)))
                .hasMessageContaining("settings of groups");
        assertThat(reported.get()).isGreaterThan(2 << 20);

        assertThat(List.of(
                        acl("orders"),
                        topic("orders"),
                        change(ConfigResource.Type.GROUP, LONG + 0, OpType.DELETE),
                        change(ConfigResource.Type.GROUP, LONG + 0, OpType.SET),
                        replacement(ConfigResource.Type.GROUP, LONG + 0)))
                .allMatch(request -> !admit(request).isDone());
    }

    @Test
    void aPasswordAndAQuotaCanBeChangedWhenThereIsNoRoom() {
        for (int i = 0; i < 20; i++) {
            store(new UserScramCredentialRecord().setName(LONG + i).setMechanism((byte) 1));
        }
        store(new ClientQuotaRecord()
                .setKey("k")
                .setEntity(List.of(new ClientQuotaRecord.EntityData().setEntityName("a"))));
        assertThatThrownBy(() -> admit(user("new"))).isInstanceOf(PolicyViolationException.class);

        assertThat(List.of(user(LONG + 0), quota("a")))
                .allMatch(request -> !admit(request).isDone());
    }

    @Test
    void aPatternOfClientMetricsCountsAsCompiled() {
        store(((ConfigRecord) setting(ConfigResource.Type.CLIENT_METRICS, "a"))
                .setName("match")
                .setValue("client_id=" + "[a]".repeat(2_000)));

        assertThatThrownBy(() -> admit(change(ConfigResource.Type.CLIENT_METRICS, "b", OpType.SET)))
                .isInstanceOf(PolicyViolationException.class);
    }

    @Test
    void aDeletionOfAclsHasALimitOfComparisons() {
        for (int i = 0; i < 200; i++) {
            store(new AccessControlEntryRecord().setId(Uuid.randomUuid()));
        }
        var filter = new DeleteAclsRequestData.DeleteAclsFilter();

        assertThat(admit(new DeleteAclsRequestData().setFilters(Collections.nCopies(100_000, filter))))
                .isNotNull();
        assertThatThrownBy(() -> admit(new DeleteAclsRequestData().setFilters(Collections.nCopies(100_001, filter))))
                .hasMessageContaining("send fewer filters");
    }

    private CompletableFuture<ApiMessage> admit(ApiMessage request) {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        RequestHeader header = new RequestHeader(api, api.latestVersion(), "", 0);
        CompletableFuture<ApiMessage> answer = new CompletableFuture<>();
        room.admit(
                new ControllerCall(header, request, Caller.self(), Authorizer.ALLOWS_EVERYTHING, false),
                call -> answer);
        return answer;
    }

    private void store(ApiMessage record) {
        MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
        delta.replay(record);
        image = delta.apply(MetadataProvenance.EMPTY);
        room.onMetadataUpdate(delta, image, new SnapshotManifest(MetadataProvenance.EMPTY, 0));
    }

    private static ApiMessage setting(ConfigResource.Type type, String name) {
        return new ConfigRecord()
                .setResourceType(type.id())
                .setResourceName(name)
                .setName("k")
                .setValue("v");
    }

    private static ApiMessage change(ConfigResource.Type type, String name, OpType operation) {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(type.id())
                .setResourceName(name);
        resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName("k")
                        .setValue("v")
                        .setConfigOperation(operation.id()));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        return request;
    }

    private static ApiMessage replacement(ConfigResource.Type type, String name) {
        var resource = new AlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(type.id())
                .setResourceName(name);
        resource.configs()
                .add(new AlterConfigsRequestData.AlterableConfig().setName("k").setValue("v"));
        var request = new AlterConfigsRequestData();
        request.resources().add(resource);
        return request;
    }

    private static ApiMessage topic(String name) {
        var topic = new CreateTopicsRequestData.CreatableTopic().setName(name);
        topic.configs()
                .add(new CreateTopicsRequestData.CreatableTopicConfig()
                        .setName("k")
                        .setValue("v"));
        var request = new CreateTopicsRequestData();
        request.topics().add(topic);
        return request;
    }

    private static ApiMessage acl(String name) {
        return new CreateAclsRequestData()
                .setCreations(List.of(new CreateAclsRequestData.AclCreation().setResourceName(name)));
    }

    private static ApiMessage quota(String name) {
        return new AlterClientQuotasRequestData()
                .setEntries(List.of(new AlterClientQuotasRequestData.EntryData()
                        .setEntity(List.of(new AlterClientQuotasRequestData.EntityData().setEntityName(name)))
                        .setOps(List.of(new AlterClientQuotasRequestData.OpData()))));
    }

    private static ApiMessage user(String name) {
        return new AlterUserScramCredentialsRequestData()
                .setUpsertions(List.of(new AlterUserScramCredentialsRequestData.ScramCredentialUpsertion()
                        .setName(name)
                        .setMechanism((byte) 1)));
    }

    private static ApiMessage token(String name) {
        return new CreateDelegationTokenRequestData()
                .setRenewers(List.of(new CreateDelegationTokenRequestData.CreatableRenewers().setPrincipalName(name)));
    }
}
