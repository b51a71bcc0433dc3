package io.highwater.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientRequest;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class ApiRequestTest {
    private static final Access GROUP = Access.toGroup(AclOperation.READ, "readers");
    private static final Access TOPIC = Access.toTopic(AclOperation.READ, "orders");

    @Test
    void rightsFromTwoStatesOfTheAclsDoNotAddUp() {
        ChangingAcls acls = new ChangingAcls();
        acls.now = Requests.allowing(GROUP::equals);
        ApiRequest commit = Requests.request(ApiKeys.OFFSET_COMMIT, 9, new OffsetCommitRequestData(), acls);
        assertThat(commit.allows(GROUP)).isTrue();

        acls.now = Requests.allowing(TOPIC::equals);

        assertThat(commit.allows(TOPIC)).isFalse();
    }

    private static final class ChangingAcls implements Authorizer {
        Authorizer now;

        @Override
        public Authorizer forOneRequest() {
            return now;
        }

        @Override
        public boolean allowsEverything(Caller caller) {
            return false;
        }

        @Override
        public boolean allows(ClientRequest request, Access access, boolean isAudited) {
            return now.allows(request, access, isAudited);
        }

        @Override
        public boolean allowsSome(ClientRequest request, AclOperation operation, ResourceType type) {
            return now.allowsSome(request, operation, type);
        }
    }
}
