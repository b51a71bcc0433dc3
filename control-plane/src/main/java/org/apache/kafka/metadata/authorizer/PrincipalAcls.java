package org.apache.kafka.metadata.authorizer;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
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
import org.apache.kafka.server.immutable.ImmutableMap;

/**
 * Kafka's rules for one principal at a time. {@link StandardAuthorizer} compares a request with the ACLs of all users on
 * a resource, which takes 4 ms if there are 20,000. The result is the same with only those of the client and of {@code
 * User:*}. If resources without any ACL are open to everybody, the ACLs of others matter too, so all count as those of
 * {@code User:*}.
 *
 * <p>One state of the ACLs, which never changes. It shares most of its memory with the state that it was made from. In
 * the library's package, because its rules are not public.
 */
public final class PrincipalAcls {
    private static final int MAX_PRINCIPALS = 10_000;
    private static final AclCache NONE = new AclCache();

    private final StandardAuthorizerData rules;

    /** For changes: the library does not tell whose ACL has been removed. */
    private final ImmutableMap<Uuid, String> principals;

    private final ImmutableMap<String, AclCache> byPrincipal;
    private final Cache<String, Authorizer> authorizers = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumSize(MAX_PRINCIPALS)
            .build();

    /**
     * The state before the ACLs are {@link #loaded}, in which only super users can be served.
     *
     * @param settings as for {@link StandardAuthorizer#configure}
     */
    public PrincipalAcls(Map<String, ?> settings) {
        this(
                StandardAuthorizerData.createEmpty()
                        .copyWithNewConfig(
                                Integer.parseInt(String.valueOf(settings.get("node.id"))),
                                StandardAuthorizer.getConfiguredSuperUsers(settings),
                                StandardAuthorizer.getDefaultResult(settings)),
                ImmutableMap.empty(),
                ImmutableMap.empty());
    }

    private PrincipalAcls(
            StandardAuthorizerData rules,
            ImmutableMap<Uuid, String> principals,
            ImmutableMap<String, AclCache> byPrincipal) {
        this.rules = rules;
        this.principals = principals;
        this.byPrincipal = byPrincipal;
    }

    /** The state with only these ACLs. */
    public PrincipalAcls loaded(Map<Uuid, StandardAcl> acls) {
        Map<Uuid, Optional<StandardAcl>> all = new HashMap<>();
        acls.forEach((id, acl) -> all.put(id, Optional.of(acl)));
        return new PrincipalAcls(rules.copyWithNewLoadingComplete(true), ImmutableMap.empty(), ImmutableMap.empty())
                .changed(all);
    }

    /** The state with these ACLs added, and without those that have no value. */
    public PrincipalAcls changed(Map<Uuid, Optional<StandardAcl>> changes) {
        ImmutableMap<Uuid, String> owners = principals;
        ImmutableMap<String, AclCache> acls = byPrincipal;
        for (Uuid id : changes.keySet()) {
            String owner = owners.get(id);
            if (owner != null) {
                AclCache rest = acls.getOrDefault(owner, NONE).removeAcl(id);
                acls = rest.count() == 0 ? acls.removed(owner) : acls.updated(owner, rest);
                owners = owners.removed(id);
            }
        }
        for (Map.Entry<Uuid, Optional<StandardAcl>> change : changes.entrySet()) {
            StandardAcl added = change.getValue().orElse(null);
            if (added != null) {
                String owner = ownerOf(added);
                acls = acls.updated(owner, acls.getOrDefault(owner, NONE).addAcl(change.getKey(), added));
                owners = owners.updated(change.getKey(), owner);
            }
        }
        return new PrincipalAcls(rules, owners, acls);
    }

    private String ownerOf(StandardAcl acl) {
        return rules.defaultResult() == AuthorizationResult.ALLOWED
                ? StandardAuthorizerData.WILDCARD_PRINCIPAL
                : acl.principal();
    }

    /** Decides for one principal, and writes the audit log. */
    public Authorizer of(KafkaPrincipal principal) {
        String name = principal.getPrincipalType() + ":" + principal.getName();
        Authorizer known = authorizers.getIfPresent(name);
        if (known == null) {
            known = new OnePrincipal(rules.copyWithNewAcls(aclsOf(name)));
            authorizers.put(name, known);
        }
        return known;
    }

    /** Frees what {@link #of} has made, and keeps nothing new. */
    public void stopCaching() {
        authorizers.policy().eviction().ifPresent(eviction -> eviction.setMaximum(0));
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
