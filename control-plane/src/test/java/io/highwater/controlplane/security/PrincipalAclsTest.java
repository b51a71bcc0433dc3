package io.highwater.controlplane.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.metadata.authorizer.PrincipalAcls;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.junit.jupiter.api.Test;

class PrincipalAclsTest {
    private static final int COUNT = 500;

    @Test
    void usersShareTheAclsOfEverybody() {
        Map<Uuid, StandardAcl> all = new HashMap<>();
        for (int i = 0; i < COUNT; i++) {
            all.put(Uuid.randomUuid(), read("public-" + i, "User:*"));
            all.put(Uuid.randomUuid(), read("own-" + i, "User:" + i));
        }
        PrincipalAcls acls = new PrincipalAcls(Map.of("node.id", "1")).loaded(all);
        assertThat(acls.of(new KafkaPrincipal("User", "0")).acls(AclBindingFilter.ANY))
                .hasSize(COUNT + 1);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long beforeBytes = threads.getCurrentThreadAllocatedBytes();

        for (int i = 1; i < COUNT; i++) {
            acls.of(new KafkaPrincipal("User", String.valueOf(i)));
        }

        assertThat((threads.getCurrentThreadAllocatedBytes() - beforeBytes) / COUNT)
                .isLessThan(50_000);
    }

    @Test
    void aChangeCopiesLittleHoweverManyAclsThereAre() {
        Map<Uuid, StandardAcl> all = new HashMap<>();
        for (int i = 0; i < 20_000; i++) {
            all.put(new Uuid(1, i), read("own-" + i, "User:" + i));
        }
        PrincipalAcls acls = new PrincipalAcls(Map.of("node.id", "1")).loaded(all);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long beforeBytes = threads.getCurrentThreadAllocatedBytes();

        for (int i = 0; i < COUNT; i++) {
            acls = acls.changed(
                    Map.of(new Uuid(1, i), Optional.empty(), new Uuid(2, i), Optional.of(read("new-" + i, "User:0"))));
        }

        assertThat((threads.getCurrentThreadAllocatedBytes() - beforeBytes) / COUNT)
                .isLessThan(50_000);
        assertThat(acls.of(new KafkaPrincipal("User", "1")).acls(AclBindingFilter.ANY))
                .isEmpty();
    }

    private static StandardAcl read(String topic, String principal) {
        return new StandardAcl(
                ResourceType.TOPIC,
                topic,
                PatternType.LITERAL,
                principal,
                "*",
                AclOperation.READ,
                AclPermissionType.ALLOW);
    }
}
