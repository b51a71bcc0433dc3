package io.highwater.controlplane.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.ClientRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metadata.AccessControlEntryRecord;
import org.apache.kafka.common.metadata.RemoveAccessControlEntryRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** However often a request asks, and whatever changes meanwhile, its answers are those of one state of the ACLs. */
class OneStateOfAclsTest {
    private static final List<Predicate<ClientRequest>> QUESTIONS = List.of(
            request -> request.wouldAllow(Access.toTopic(AclOperation.READ, "orders")),
            request -> request.wouldAllow(Access.toTopic(AclOperation.READ, "prices")),
            request -> request.allowsSome(AclOperation.READ, ResourceType.TOPIC));

    private MetadataImage image = MetadataImage.EMPTY;

    @ParameterizedTest(name = "allow.everyone.if.no.acl.found={0}")
    @ValueSource(booleans = {false, true})
    void aRequestKeepsTheStateInWhichItBegan(boolean isOpen) {
        CurrentAcls acls = new CurrentAcls(Map.of("node.id", "1", "allow.everyone.if.no.acl.found", "" + isOpen));
        AclChanges changes = new AclChanges(acls, (message, cause) -> new RuntimeException(cause));
        AccessControlEntryRecord exception = read("User:alice", "orders", AclPermissionType.DENY);
        AccessControlEntryRecord forAll = read("User:*", "orders", AclPermissionType.ALLOW);
        AccessControlEntryRecord ofBob = read("User:bob", "prices", AclPermissionType.ALLOW);
        List<ClientRequest> requests = new ArrayList<>();

        for (ApiMessage change :
                List.of(forAll, exception, ofBob, removal(forAll), removal(exception), removal(ofBob))) {
            apply(changes, change);
            requests.add(requestOfAlice(acls));
        }

        assertThat(requests.stream().map(OneStateOfAclsTest::answers))
                .containsExactly(
                        List.of(true, isOpen, true),
                        List.of(false, isOpen, isOpen),
                        List.of(false, false, isOpen),
                        List.of(false, false, isOpen),
                        List.of(isOpen, false, isOpen),
                        List.of(isOpen, isOpen, isOpen));
    }

    private static List<Boolean> answers(ClientRequest request) {
        return QUESTIONS.stream().map(question -> question.test(request)).toList();
    }

    private void apply(AclChanges changes, ApiMessage record) {
        MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
        delta.replay(record);
        image = delta.apply(MetadataProvenance.EMPTY);
        changes.onMetadataUpdate(delta, image, AclDecisionsTest.manifest());
    }

    private static ApiMessage removal(AccessControlEntryRecord acl) {
        return new RemoveAccessControlEntryRecord().setId(acl.id());
    }

    private static AccessControlEntryRecord read(String principal, String topic, AclPermissionType permission) {
        return AclDecisionsTest.aclOfAlice()
                .setPrincipal(principal)
                .setResourceName(topic)
                .setPermissionType(permission.code());
    }

    private static ClientRequest requestOfAlice(CurrentAcls acls) {
        return AclDecisionsTest.requestOfAlice(new RefusedNodes(acls));
    }
}
