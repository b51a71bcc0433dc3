package io.highwater.controlplane.security;

import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.ClientRequest;
import io.highwater.controlplane.access.SecurityMetadata;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.DescribeDelegationTokenResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.security.DelegationTokenManager;
import org.jspecify.annotations.Nullable;

/** See {@link SecurityMetadata}. */
record SecurityAnswers(
        MetadataCredentials credentials, @Nullable Authorization authorization) implements SecurityMetadata {
    @Override
    public CompletionStage<Void> loadedFor(String listener) {
        return authorization == null ? CompletableFuture.completedFuture(null) : authorization.loadedFor(listener);
    }

    @Override
    public DescribeAclsResponseData acls(DescribeAclsRequestData filter) {
        if (authorization == null) {
            return new DescribeAclsResponseData()
                    .setErrorCode(Errors.SECURITY_DISABLED.code())
                    .setErrorMessage("No Authorizer is configured.");
        }
        AclBindingFilter wanted = new AclBindingFilter(
                new ResourcePatternFilter(
                        ResourceType.fromCode(filter.resourceTypeFilter()),
                        filter.resourceNameFilter(),
                        PatternType.fromCode(filter.patternTypeFilter())),
                new AccessControlEntryFilter(
                        filter.principalFilter(),
                        filter.hostFilter(),
                        AclOperation.fromCode(filter.operation()),
                        AclPermissionType.fromCode(filter.permissionType())));
        if (wanted.isUnknown()) {
            return new DescribeAclsResponseData()
                    .setErrorCode(Errors.INVALID_REQUEST.code())
                    .setErrorMessage("The filter has an unknown resource type, pattern type, operation or permission.");
        }
        return new DescribeAclsResponseData()
                .setResources(
                        DescribeAclsResponse.aclsResources(authorization.acls().acls(wanted)));
    }

    @Override
    public DescribeUserScramCredentialsResponseData scramUsers(DescribeUserScramCredentialsRequestData names) {
        return credentials.describe(names);
    }

    @Override
    public DescribeDelegationTokenResponseData tokens(
            ClientRequest request, DescribeDelegationTokenRequestData wanted) {
        DelegationTokenManager tokens = credentials.tokens();
        if (!tokens.isEnabled()) {
            return answer(request, Errors.DELEGATION_TOKEN_AUTH_DISABLED, List.of());
        }
        // An empty list means none, a missing one all.
        Optional<List<KafkaPrincipal>> owners = Optional.ofNullable(wanted.owners())
                .map(names -> names.stream()
                        .map(name -> new KafkaPrincipal(name.principalType(), name.principalName()))
                        .toList());
        return owners.isPresent() && owners.get().isEmpty()
                ? answer(request, Errors.NONE, List.of())
                : answer(
                        request,
                        Errors.NONE,
                        tokens.getTokens(token -> DelegationTokenManager.filterToken(
                                request.caller().principal(),
                                owners,
                                token,
                                id -> request.allows(
                                        new Access(AclOperation.DESCRIBE, ResourceType.DELEGATION_TOKEN, id)),
                                owner -> request.allows(Access.toUser(AclOperation.DESCRIBE_TOKENS, owner)))));
    }

    private static DescribeDelegationTokenResponseData answer(
            ClientRequest request, Errors error, List<DelegationToken> tokens) {
        return new DescribeDelegationTokenResponse(request.version(), 0, error, tokens).data();
    }
}
