package io.highwater.controlplane.security;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientRequest;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the decisions of Kafka's {@code StandardAuthorizer} in one state of the ACLs. It is asked again only if the
 * decision belongs in the audit log, which it writes. Hot.
 */
final class AclDecisions implements Authorizer {
    /** About 10 MB. Clients can ask for names of up to 32 KB, so a long one counts as many decisions. */
    private static final int MAX_REMEMBERED = 100_000;

    private static final int USUAL_NAME_LENGTH = 100;

    private static final Logger AUDIT = LoggerFactory.getLogger("kafka.authorizer.logger");

    private final Authorizer acls;
    private final Set<KafkaPrincipal> superUsers;

    private final Cache<Question, Boolean> decisions = newCache();

    /** @param name of the resource; null for any of its type */
    private record Question(
            KafkaPrincipal principal,
            InetAddress address,
            AclOperation operation,
            ResourceType type,
            @Nullable String name) {}

    /** @param superUsers {@code super.users} */
    AclDecisions(Authorizer acls, @Nullable String superUsers) {
        this.acls = acls;
        this.superUsers = superUsers == null
                ? Set.of()
                : Arrays.stream(superUsers.split(";"))
                        .map(String::trim)
                        .filter(user -> !user.isEmpty())
                        .map(SecurityUtils::parseKafkaPrincipal)
                        .collect(Collectors.toUnmodifiableSet());
    }

    private static Cache<Question, Boolean> newCache() {
        return Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumWeight(MAX_REMEMBERED)
                .weigher((Question question, Boolean allowed) ->
                        1 + (question.name == null ? 0 : question.name.length() / USUAL_NAME_LENGTH))
                .build();
    }

    /** Frees the remembered decisions, and keeps no new ones. */
    void stopCaching() {
        decisions.policy().eviction().ifPresent(eviction -> eviction.setMaximum(0));
    }

    @Override
    public boolean allowsEverything(Caller caller) {
        return !superUsers.isEmpty() && superUsers.contains(plain(caller.principal())) && !AUDIT.isDebugEnabled();
    }

    /** Principals of a custom class count by type and name. */
    private static KafkaPrincipal plain(KafkaPrincipal principal) {
        return principal.getClass() == KafkaPrincipal.class
                ? principal
                : new KafkaPrincipal(principal.getPrincipalType(), principal.getName());
    }

    @Override
    public boolean allows(ClientRequest request, Access access, boolean isAudited) {
        Question question =
                question(request, access.operation(), access.type(), Objects.requireNonNull(access.name(), "name"));
        Boolean known = decisions.getIfPresent(question);
        if (known != null && !isLogged(known, isAudited)) {
            return known;
        }
        boolean allowed = acls.allows(request, access, isAudited);
        if (known == null) {
            decisions.put(question, allowed);
        }
        return allowed;
    }

    private static boolean isLogged(boolean allowed, boolean isAudited) {
        if (!isAudited) {
            return AUDIT.isTraceEnabled();
        }
        return allowed ? AUDIT.isDebugEnabled() : AUDIT.isInfoEnabled();
    }

    @Override
    public boolean allowsSome(ClientRequest request, AclOperation operation, ResourceType type) {
        Question question = question(request, operation, type, null);
        Boolean known = decisions.getIfPresent(question);
        if (known == null) {
            known = acls.allowsSome(request, operation, type);
            decisions.put(question, known);
        }
        return known;
    }

    private static Question question(
            ClientRequest request, AclOperation operation, ResourceType type, @Nullable String name) {
        Caller caller = request.caller();
        return new Question(plain(caller.principal()), caller.clientAddress(), operation, type, name);
    }
}
