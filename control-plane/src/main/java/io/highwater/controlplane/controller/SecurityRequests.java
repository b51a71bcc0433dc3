package io.highwater.controlplane.controller;

import io.highwater.controlplane.access.AccessRule;
import io.highwater.controlplane.access.PluginThreads;
import io.highwater.controlplane.access.SecurityMetadata;
import io.highwater.controlplane.access.TokenAccess;
import io.highwater.controlplane.security.AclRequests;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateDelegationTokenResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.controller.Controller;

/** SCRAM users, delegation tokens and ACLs. */
final class SecurityRequests {
    private final Controller controller;
    private final AclRequests acls;
    private final SecurityMetadata metadata;
    private final PluginThreads aclThreads = new PluginThreads("acls");

    SecurityRequests(Controller controller, AclRequests acls, SecurityMetadata metadata) {
        this.controller = controller;
        this.acls = acls;
        this.metadata = metadata;
    }

    void addTo(ControllerApis apis) {
        apis.add(
                ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                AccessRule.cluster(AclOperation.ALTER),
                call -> controller.alterUserScramCredentials(
                        call.context(), call.body(AlterUserScramCredentialsRequestData.class)));
        addTokens(apis);
        apis.add(
                ApiKeys.DESCRIBE_ACLS,
                AccessRule.cluster(AclOperation.DESCRIBE),
                call -> CompletableFuture.supplyAsync(
                        () -> metadata.acls(call.body(DescribeAclsRequestData.class)), aclThreads.of(call)));
        apis.add(
                ApiKeys.CREATE_ACLS,
                AccessRule.cluster(AclOperation.ALTER),
                call -> acls.create(call, call.body(CreateAclsRequestData.class)));
        apis.add(
                ApiKeys.DELETE_ACLS,
                AccessRule.cluster(AclOperation.ALTER),
                call -> acls.delete(call, call.body(DeleteAclsRequestData.class)));
        ControllerApi lateSasl = call -> CompletableFuture.failedFuture(
                new IllegalSaslStateException("SASL request received after successful authentication"));
        apis.add(ApiKeys.SASL_HANDSHAKE, AccessRule.everybody(), lateSasl);
        apis.add(ApiKeys.SASL_AUTHENTICATE, AccessRule.everybody(), lateSasl);
        // Kafka's controllers answer these two with UNKNOWN_SERVER_ERROR as well.
        ControllerApi onlyBrokers = call -> CompletableFuture.failedFuture(
                new UnknownServerException("Only brokers answer " + call.api() + " requests."));
        apis.add(ApiKeys.DESCRIBE_DELEGATION_TOKEN, AccessRule.everybody(), onlyBrokers);
        apis.add(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, AccessRule.everybody(), onlyBrokers);
    }

    private void addTokens(ControllerApis apis) {
        apis.add(
                ApiKeys.CREATE_DELEGATION_TOKEN,
                TokenAccess.create(),
                call -> controller
                        .createDelegationToken(call.context(), call.body(CreateDelegationTokenRequestData.class))
                        .thenApply(token -> CreateDelegationTokenResponse.prepareResponse(
                                        call.version(),
                                        0,
                                        Errors.forCode(token.errorCode()),
                                        new KafkaPrincipal(token.principalType(), token.principalName()),
                                        new KafkaPrincipal(
                                                token.tokenRequesterPrincipalType(),
                                                token.tokenRequesterPrincipalName()),
                                        token.issueTimestampMs(),
                                        token.expiryTimestampMs(),
                                        token.maxTimestampMs(),
                                        token.tokenId(),
                                        ByteBuffer.wrap(token.hmac()))
                                .data()));
        apis.add(
                ApiKeys.RENEW_DELEGATION_TOKEN,
                TokenAccess.loggedIn(),
                call -> controller.renewDelegationToken(
                        call.context(), call.body(RenewDelegationTokenRequestData.class)));
        apis.add(
                ApiKeys.EXPIRE_DELEGATION_TOKEN,
                TokenAccess.loggedIn(),
                call -> controller.expireDelegationToken(
                        call.context(), call.body(ExpireDelegationTokenRequestData.class)));
    }
}
