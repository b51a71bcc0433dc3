package org.apache.kafka.metadata.authorizer;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/**
 * Kafka's rules for one principal at a time. {@link StandardAuthorizer} compares a request with the ACLs of all users on
 * a resource, which takes 4 ms if there are 20,000. The result is the same with only those of the client and of {@code
 * User:*}, unless resources without any ACL are open to everybody.
 *
 * <p>In the library's package, because its rules are not public. Changed by one thread, read by any.
 */
public final class PrincipalAcls {
    private static final int MAX_PRINCIPALS = 10_000;
    private static final AclCache NONE = new AclCache();

    /** For changes: the library does not tell whose ACL has been removed. */
    private final Map<Uuid, String> principals = new HashMap<>();

    private volatile Map<String, AclCache> byPrincipal = new ConcurrentHashMap<>();
    private volatile StandardAuthorizerData rules;
    private volatile Cache<String, Authorizer> authorizers = newCache();

    /** @param settings as for {@link StandardAuthorizer#configure} */
    public PrincipalAcls(Map<String, ?> settings) {
        rules = StandardAuthorizerData.createEmpty()
                .copyWithNewConfig(
                        Integer.parseInt(String.valueOf(settings.get("node.id"))),
                        StandardAuthorizer.getConfiguredSuperUsers(settings),
                        AuthorizationResult.DENIED);
    }

    /** Whether this class decides like the library's with these settings. */
    public static boolean isEnoughFor(Map<String, ?> settings) {
        return StandardAuthorizer.getDefaultResult(settings) == AuthorizationResult.DENIED;
    }

    private static Cache<String, Authorizer> newCache() {
        return Caffeine.newBuilder().maximumSize(MAX_PRINCIPALS).build();
    }

    /** Replaces all ACLs. Before the first call, only super users can be served. */
    public void load(Map<Uuid, StandardAcl> acls) {
        principals.clear();
        Map<String, AclCache> all = new ConcurrentHashMap<>();
        acls.forEach((id, acl) -> add(all, id, acl));
        byPrincipal = all;
        rules = rules.copyWithNewLoadingComplete(true);
        authorizers = newCache();
    }

    /** Adds ACLs, and removes those without a value. */
    public void change(Map<Uuid, Optional<StandardAcl>> changes) {
        changes.forEach((id, acl) -> {
            String before = principals.remove(id);
            if (before != null) {
                byPrincipal.computeIfPresent(before, (principal, acls) -> {
                    AclCache rest = acls.removeAcl(id);
                    return rest.count() == 0 ? null : rest;
                });
            }
            acl.ifPresent(added -> add(byPrincipal, id, added));
        });
        // Last: until now, other threads may have read old ACLs, and put them into the old cache.
        authorizers = newCache();
    }

    private void add(Map<String, AclCache> to, Uuid id, StandardAcl acl) {
        principals.put(id, acl.principal());
        to.merge(acl.principal(), NONE.addAcl(id, acl), (acls, one) -> acls.addAcl(id, acl));
    }

    /** Decides for one principal, and writes the audit log. */
    public Authorizer of(KafkaPrincipal principal) {
        Cache<String, Authorizer> current = authorizers;
        String name = principal.getPrincipalType() + ":" + principal.getName();
        Authorizer known = current.getIfPresent(name);
        if (known == null) {
            known = new OnePrincipal(rules.copyWithNewAcls(aclsOf(name)));
            current.put(name, known);
        }
        return known;
    }

    private AclCache aclsOf(String principal) {
        AclCache ofAll = byPrincipal.getOrDefault(StandardAuthorizerData.WILDCARD_PRINCIPAL, NONE);
        AclCache own = byPrincipal.getOrDefault(principal, NONE);
        if (own.count() == 0 || principal.equals(StandardAuthorizerData.WILDCARD_PRINCIPAL)) {
            return ofAll;
        }
        // The result shares the memory of the larger set, so a user costs no more than its own ACLs.
        boolean hasMore = own.count() > ofAll.count();
        AclCache both = hasMore ? own : ofAll;
        for (StandardAcl acl : (hasMore ? ofAll : own).aclsByResource()) {
            both = both.addAcl(Uuid.randomUuid(), acl);
        }
        return both;
    }

    private record OnePrincipal(StandardAuthorizerData rules) implements Authorizer {
        @Override
        public List<AuthorizationResult> authorize(AuthorizableRequestContext request, List<Action> actions) {
            return actions.stream()
                    .map(action -> rules.authorize(request, action))
                    .toList();
        }

        @Override
        public Iterable<AclBinding> acls(AclBindingFilter filter) {
            return rules.acls(filter);
        }

        @Override
        public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo serverInfo) {
            return Map.of();
        }

        @Override
        public List<? extends CompletionStage<AclCreateResult>> createAcls(
                AuthorizableRequestContext request, List<AclBinding> acls) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
                AuthorizableRequestContext request, List<AclBindingFilter> filters) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }
}
