package io.highwater.broker.api;

import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.access.AccessRule;
import io.highwater.controlplane.access.ErrorAnswers;
import io.highwater.controlplane.access.TokenAccess;
import io.vertx.core.Future;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;

/**
 * Answers requests about ACLs, SCRAM users and delegation tokens, and late logins. Changes go to the controller. The rest
 * is answered from this broker's metadata, on a worker, because there may be very many ACLs.
 */
public final class SecurityApi {
    private final ControlPlane controlPlane;
    private final LongWork longWork;

    private SecurityApi(ControlPlane controlPlane, LongWork longWork) {
        this.controlPlane = controlPlane;
        this.longWork = longWork;
    }

    /** Adds the handlers to a router. */
    public static void addTo(RequestRouter.Builder router, ControlPlane controlPlane, LongWork longWork) {
        SecurityApi answers = new SecurityApi(controlPlane, longWork);
        answers.addMetadata(router);
        answers.addTokens(router);

        // Connections with SASL handle these before the router does.
        router.handle(ApiKeys.SASL_HANDSHAKE, ApiMessage.class, AccessRule.everybody(), SecurityApi::refuseLogin)
                .handle(ApiKeys.SASL_AUTHENTICATE, ApiMessage.class, AccessRule.everybody(), SecurityApi::refuseLogin);
    }

    private void addMetadata(RequestRouter.Builder router) {
        router.handle(
                        ApiKeys.DESCRIBE_ACLS,
                        DescribeAclsRequestData.class,
                        AccessRule.cluster(AclOperation.DESCRIBE),
                        (request, body) -> longWork.make(
                                request, () -> controlPlane.securityMetadata().acls(body)))
                .handle(ApiKeys.CREATE_ACLS, CreateAclsRequestData.class, AccessRule.controllerAsks(), this::forward)
                .handle(ApiKeys.DELETE_ACLS, DeleteAclsRequestData.class, AccessRule.controllerAsks(), this::forward)
                .handle(
                        ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                        DescribeUserScramCredentialsRequestData.class,
                        AccessRule.cluster(AclOperation.DESCRIBE),
                        (request, body) -> longWork.make(
                                request, () -> controlPlane.securityMetadata().scramUsers(body)))
                .handle(
                        ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                        AlterUserScramCredentialsRequestData.class,
                        AccessRule.controllerAsks(),
                        this::forward);
    }

    private void addTokens(RequestRouter.Builder router) {
        router.handle(
                        ApiKeys.CREATE_DELEGATION_TOKEN,
                        CreateDelegationTokenRequestData.class,
                        TokenAccess.create(),
                        this::forward)
                .handle(
                        ApiKeys.RENEW_DELEGATION_TOKEN,
                        RenewDelegationTokenRequestData.class,
                        TokenAccess.loggedIn(),
                        this::forward)
                .handle(
                        ApiKeys.EXPIRE_DELEGATION_TOKEN,
                        ExpireDelegationTokenRequestData.class,
                        TokenAccess.loggedIn(),
                        this::forward)
                .handle(
                        ApiKeys.DESCRIBE_DELEGATION_TOKEN,
                        DescribeDelegationTokenRequestData.class,
                        TokenAccess.loggedIn(),
                        (request, body) -> longWork.make(
                                request, () -> controlPlane.securityMetadata().tokens(request, body)));
    }

    private Future<@Nullable ApiMessage> forward(ApiRequest request, ApiMessage body) {
        RequestHeader header =
                new RequestHeader(request.header(), request.api().requestHeaderVersion(request.version()));
        return Future.fromCompletionStage(controlPlane.forward(header, body, request.caller()))
                .map(answer -> answer);
    }

    private static Future<@Nullable ApiMessage> refuseLogin(ApiRequest request, ApiMessage body) {
        return Future.succeededFuture(ErrorAnswers.of(
                request.api(),
                request.version(),
                body,
                new IllegalSaslStateException(
                        "No login is expected: this listener has no SASL, or this connection has logged in already.")));
    }
}
