package io.highwater.controlplane.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientRequest;
import io.highwater.controlplane.controller.ControllerCall;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.metadata.AccessControlEntryRecord;
import org.apache.kafka.common.metadata.RemoveAccessControlEntryRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.loader.LogDeltaManifest;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.junit.jupiter.api.Test;

class AclDecisionsTest {
    private static final KafkaPrincipal ALICE = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "alice");

    @Test
    void longNamesDoNotFillTheMemory() {
        AtomicInteger questions = new AtomicInteger();
        AclDecisions decisions = new AclDecisions(
                new Authorizer() {
                    @Override
                    public boolean allowsEverything(Caller caller) {
                        return false;
                    }

                    @Override
                    public boolean allows(ClientRequest request, Access access, boolean isAudited) {
                        questions.incrementAndGet();
                        return true;
                    }

                    @Override
                    public boolean allowsSome(ClientRequest request, AclOperation operation, ResourceType type) {
                        return false;
                    }
                },
                null);
        List<Access> accesses = IntStream.range(0, 1_000)
                .mapToObj(i -> Access.toGroup(AclOperation.READ, i + "x".repeat(32_000)))
                .toList();
        ClientRequest request = requestOfAlice(decisions);

        accesses.forEach(request::wouldAllow);

        await().until(() -> {
            int before = questions.get();
            accesses.forEach(request::wouldAllow);
            return questions.get() > before + 500;
        });
    }

    @Test
    void anAclThatIsGoneHoldsNoLongerEvenIfAnotherOneCannotBeRead() {
        CurrentAcls decisions = new CurrentAcls(Map.of("node.id", "1"));
        AclChanges changes = new AclChanges(decisions, (message, cause) -> new RuntimeException(cause));
        Access read = Access.toTopic(AclOperation.READ, "orders");
        AccessControlEntryRecord acl = aclOfAlice();
        MetadataDelta first = new MetadataDelta.Builder().build();
        first.replay(acl);
        MetadataImage image = first.apply(MetadataProvenance.EMPTY);
        changes.onMetadataUpdate(first, image, manifest());
        assertThat(requestOfAlice(decisions).wouldAllow(read)).isTrue();

        MetadataDelta second = new MetadataDelta.Builder().setImage(image).build();
        second.replay(aclOfAlice().setPrincipal(null));
        second.replay(new RemoveAccessControlEntryRecord().setId(acl.id()));
        changes.onMetadataUpdate(second, MetadataImage.EMPTY, manifest());

        assertThat(requestOfAlice(decisions).wouldAllow(read)).isFalse();
    }

    static AccessControlEntryRecord aclOfAlice() {
        return new AccessControlEntryRecord()
                .setId(Uuid.randomUuid())
                .setResourceType(ResourceType.TOPIC.code())
                .setResourceName("orders")
                .setPatternType(PatternType.LITERAL.code())
                .setPrincipal(ALICE.toString())
                .setHost("*")
                .setOperation(AclOperation.READ.code())
                .setPermissionType(AclPermissionType.ALLOW.code());
    }

    static LogDeltaManifest manifest() {
        return new LogDeltaManifest.Builder()
                .provenance(MetadataProvenance.EMPTY)
                .leaderAndEpoch(LeaderAndEpoch.UNKNOWN)
                .numBatches(1)
                .elapsedNs(0)
                .numBytes(0)
                .build();
    }

    static ClientRequest requestOfAlice(Authorizer authorizer) {
        RequestHeader header = new RequestHeader(ApiKeys.METADATA, ApiKeys.METADATA.latestVersion(), "", 0);
        Caller alice = new Caller(ALICE, InetAddress.getLoopbackAddress(), "PLAINTEXT", SecurityProtocol.PLAINTEXT);
        return new ControllerCall(header, new MetadataRequestData(), alice, authorizer, false);
    }
}
