package io.highwater.benchmark.costs;

import static io.highwater.benchmark.costs.CostClient.numbered;
import static io.highwater.benchmark.costs.CostRequests.map;
import static io.highwater.benchmark.costs.CostStage.SECURED;
import static io.highwater.benchmark.costs.Operation.repeated;
import static io.highwater.benchmark.load.MeasuredLoad.expect;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_CLIENT_QUOTAS;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_USER_SCRAM_CREDENTIALS;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_ACLS;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_ACLS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_ACLS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_CLIENT_QUOTAS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS;
import static org.apache.kafka.common.protocol.ApiKeys.EXPIRE_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.RENEW_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.SASL_AUTHENTICATE;
import static org.apache.kafka.common.protocol.ApiKeys.SASL_HANDSHAKE;

import io.highwater.benchmark.costs.CostConnection.Request;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.Poll;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.CreateDelegationTokenResponse;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.RenewDelegationTokenResponse;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.apache.kafka.common.utils.Utils;

/** The rows of ACLs, quotas, users and tokens. */
final class SecurityCosts {
    private static final int ENTRIES = 900;
    private static final int USERS = 100;
    private static final int CHANGED_ACLS = 100;

    /** Less than a controller takes in one request. */
    private static final int ENTRIES_PER_REQUEST = 1000;

    private static final String USER = "user-0";
    private static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_256;

    static final List<Cost> ROWS = List.of(
            SECURED.row(
                    "describe-acls",
                    "describe %s ACLs",
                    ENTRIES,
                    (client, count) -> {
                        acls(client, count);
                        return client.asking(new DescribeAclsRequest.Builder(AclBindingFilter.ANY)
                                .build()
                                .data());
                    },
                    DESCRIBE_ACLS),
            SECURED.row(
                    "change-acls",
                    "create and delete " + CHANGED_ACLS + " ACLs among %s",
                    ENTRIES,
                    SecurityCosts::changeAcls,
                    CREATE_ACLS,
                    DELETE_ACLS),
            SECURED.row(
                    "describe-quotas",
                    "describe %s quotas",
                    ENTRIES,
                    (client, count) -> {
                        quotas(client, count);
                        return client.asking(new DescribeClientQuotasRequestData());
                    },
                    DESCRIBE_CLIENT_QUOTAS),
            SECURED.row(
                    "change-quota",
                    "change one quota among %s",
                    ENTRIES,
                    (client, count) -> {
                        quotas(client, count);
                        var rate = new AtomicInteger();
                        return repeated(() -> client.admin()
                                .alterClientQuotas(List.of(quota(0, rate.incrementAndGet())))
                                .all()
                                .get());
                    },
                    ALTER_CLIENT_QUOTAS),
            SECURED.row(
                    "users",
                    "change one SCRAM user, and describe all %s",
                    USERS,
                    (client, count) -> {
                        users(client, count);
                        return client.asking(
                                credentials(List.of(count - 1)), new DescribeUserScramCredentialsRequestData());
                    },
                    ALTER_USER_SCRAM_CREDENTIALS,
                    DESCRIBE_USER_SCRAM_CREDENTIALS),
            SECURED.row(
                    "login",
                    "a SCRAM login, with %s users",
                    USERS,
                    (client, count) -> {
                        users(client, count);
                        return repeated(() -> login(client).close());
                    },
                    SASL_HANDSHAKE,
                    SASL_AUTHENTICATE),
            SECURED.row(
                    "tokens",
                    "create, renew and expire a delegation token, and describe %s",
                    20,
                    SecurityCosts::tokens,
                    CREATE_DELEGATION_TOKEN,
                    RENEW_DELEGATION_TOKEN,
                    EXPIRE_DELEGATION_TOKEN,
                    DESCRIBE_DELEGATION_TOKEN));

    private interface Creation {
        void create(List<Integer> numbers) throws Exception;
    }

    private SecurityCosts() {}

    private static void fill(CostClient client, String kind, int count, Creation creation) throws Exception {
        List<Integer> missing = client.missing(kind, count);
        for (int from = 0; from < missing.size(); from += ENTRIES_PER_REQUEST) {
            creation.create(missing.subList(from, Math.min(missing.size(), from + ENTRIES_PER_REQUEST)));
        }
    }

    private static void acls(CostClient client, int count) throws Exception {
        fill(
                client,
                "ACLs",
                count,
                numbers -> client.admin()
                        .createAcls(map(numbers, SecurityCosts::acl))
                        .all()
                        .get());
    }

    private static AclBinding acl(int number) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "topic-" + number, PatternType.LITERAL),
                new AccessControlEntry("User:user-" + number, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    private static Operation changeAcls(CostClient client, int count) throws Exception {
        acls(client, count);
        List<AclBinding> changed = numbered(CHANGED_ACLS, number -> acl(count + number));
        return repeated(() -> {
            client.admin().createAcls(changed).all().get();
            expect(
                    "deleted ACLs",
                    CHANGED_ACLS,
                    client.admin()
                            .deleteAcls(map(changed, AclBinding::toFilter))
                            .all()
                            .get()
                            .size());
        });
    }

    private static void quotas(CostClient client, int count) throws Exception {
        fill(
                client,
                "quotas",
                count,
                numbers -> client.admin()
                        .alterClientQuotas(map(numbers, number -> quota(number, 1)))
                        .all()
                        .get());
    }

    private static ClientQuotaAlteration quota(int number, double bytesPerSecond) {
        return new ClientQuotaAlteration(
                new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "client-" + number)),
                List.of(new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond)));
    }

    /** Waits until the broker knows them. */
    private static void users(CostClient client, int count) throws Exception {
        fill(client, "users", count, numbers -> client.ask(credentials(numbers)));
        Poll.until(
                "the users",
                () -> client.admin()
                                .describeUserScramCredentials()
                                .users()
                                .get()
                                .size()
                        >= count);
    }

    private static AlterUserScramCredentialsRequestData credentials(List<Integer> users) throws Exception {
        byte[] salt = Utils.utf8("salt");
        byte[] salted =
                new ScramFormatter(MECHANISM).saltedPassword(CostStage.PASSWORD, salt, MECHANISM.minIterations());
        return new AlterUserScramCredentialsRequestData()
                .setUpsertions(map(
                        users,
                        user -> new ScramCredentialUpsertion()
                                .setName("user-" + user)
                                .setMechanism(MECHANISM.type())
                                .setIterations(MECHANISM.minIterations())
                                .setSalt(salt)
                                .setSaltedPassword(salted)));
    }

    private static CostConnection login(CostClient client) throws Exception {
        MeasuredNode node = client.cluster().node(1);
        var connection = new CostConnection(node.connect(node.port() + CostStage.SCRAM_PORT_OFFSET));
        var scram = new ScramSaslClient(MECHANISM, callbacks -> {
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback name) {
                    name.setName(USER);
                } else if (callback instanceof PasswordCallback password) {
                    password.setPassword(CostStage.PASSWORD.toCharArray());
                }
            }
        });
        connection.ask(new SaslHandshakeRequestData().setMechanism(MECHANISM.mechanismName()));
        for (byte[] next = scram.evaluateChallenge(new byte[0]); !scram.isComplete(); ) {
            var response =
                    (SaslAuthenticateResponse) connection.ask(new SaslAuthenticateRequestData().setAuthBytes(next));
            next = scram.evaluateChallenge(response.saslAuthBytes());
        }
        return connection;
    }

    private static Operation tokens(CostClient client, int count) throws Exception {
        users(client, 1);
        CostConnection user = login(client);
        client.cluster().clients().alsoClose(user::close);
        var create = new CreateDelegationTokenRequestData()
                .setMaxLifetimeMs(-1)
                .setOwnerPrincipalType(null)
                .setOwnerPrincipalName(null);
        for (int left = client.missing("tokens", count).size(); left > 0; left--) {
            user.ask(create);
        }
        return repeated(() -> {
            byte[] hmac =
                    ((CreateDelegationTokenResponse) user.ask(create)).data().hmac();
            user.ask(new DescribeDelegationTokenRequestData().setOwners(null));
            Request renew = Request.of(
                    new RenewDelegationTokenRequestData().setHmac(hmac).setRenewPeriodMs(-1));
            Poll.until("the node to know the token", () -> {
                user.send(renew);
                return !((RenewDelegationTokenResponse) user.receive(renew, Errors.DELEGATION_TOKEN_NOT_FOUND))
                        .hasError();
            });
            user.ask(new ExpireDelegationTokenRequestData().setHmac(hmac).setExpiryTimePeriodMs(-1));
        });
    }
}
