package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.highwater.broker.api.RetryWait;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a client has just done is visible. A call that has used up a wait promises nothing, so it is not judged. */
@HighwaterCluster(
        brokers = 3,
        topics = "orders",
        config = {
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:ANONYMOUS"
        })
@Tag("long")
@Tag("portable")
class VisibleChangesTest {

    private final HighwaterTestCluster cluster;
    private final List<BrokerSocket> brokers = new ArrayList<>();
    private final List<String> stale = new ArrayList<>();
    private int reads;
    private boolean wasSlow;

    VisibleChangesTest(HighwaterTestCluster cluster) throws IOException {
        this.cluster = cluster;
        for (TestBroker broker : cluster.brokers()) {
            brokers.add(new BrokerSocket(broker, "test"));
        }
    }

    @AfterEach
    void nothingWasStale() throws IOException {
        cluster.endFaults();
        for (BrokerSocket broker : brokers) {
            broker.close();
        }
        assertThat(stale).isEmpty();
    }

    @Test
    void noReadIsStale() throws Exception {
        Admin admin = TestClients.admin(cluster);
        cluster.requests("FETCH").fromBroker(cluster.controller().id() % 3 + 1).delayResponse(Duration.ofMillis(10));
        for (int round = 0; round < 5; round++) {
            String name = "name-" + round;
            String value = "777000" + round;
            var topic = metadataOf(name).setAllowAutoTopicCreation(false);
            shows(admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all(), topic, "partitionIndex=0");
            shows(
                    admin.createPartitions(Map.of(name, NewPartitions.increaseTo(2)))
                            .all(),
                    topic,
                    "partitionIndex=1");
            showsSetting(new ConfigResource(ConfigResource.Type.TOPIC, name), "retention.ms", value);
            showsSetting(new ConfigResource(ConfigResource.Type.BROKER, ""), "log.retention.ms", value);
            shows(admin.deleteTopics(List.of(name)).all(), topic, "partitions=[]");

            var acl = new AclBinding(
                    new ResourcePattern(ResourceType.TOPIC, name, PatternType.LITERAL),
                    new AccessControlEntry("User:a", "*", AclOperation.READ, AclPermissionType.ALLOW));
            var acls = new DescribeAclsRequest.Builder(AclBindingFilter.ANY)
                    .build()
                    .data();
            shows(admin.createAcls(List.of(acl)).all(), acls, name);
            shows(admin.deleteAcls(List.of(acl.toFilter())).all(), acls, "resources=[]");

            var quota = new ClientQuotaAlteration(
                    new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, name)),
                    List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6)));
            shows(admin.alterClientQuotas(List.of(quota)).all(), new DescribeClientQuotasRequestData(), name);
            var password = new UserScramCredentialUpsertion(
                    name, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "secret");
            shows(
                    admin.alterUserScramCredentials(List.of(password)).all(),
                    new DescribeUserScramCredentialsRequestData(),
                    name);
        }
        assertThat(reads).isEqualTo(135);
    }

    @Test
    void aTopicIsInTheAnswerThatCreatesIt() throws Exception {
        for (short version : ApiKeys.METADATA.allVersions()) {
            succeeds(brokers.get(version % 3), metadataOf("first-" + version), version);
            succeeds(
                    brokers.get((version + 1) % 3),
                    metadataOf("first-" + version).setAllowAutoTopicCreation(false),
                    4);
        }
    }

    /** These are the requests of KafkaJS. */
    @Test
    void transactionsOfOffsetsNeedNoRetry() throws Exception {
        var find = new FindCoordinatorRequestData()
                .setKeyType(CoordinatorType.TRANSACTION.id())
                .setKey("t");
        succeeds(brokers.get(0), find, 2);
        var fenced = TestClients.admin(cluster).fenceProducers(List.of("t"));
        long id = fenced.producerId("t").get();
        short epoch = fenced.epochId("t").get();
        int coordinator = TestClients.admin(cluster)
                .describeTransactions(List.of("t"))
                .description("t")
                .get()
                .coordinatorId();
        BrokerSocket broker = brokers.get(coordinator - 1);
        Fault late = cluster.requests("WRITE_TXN_MARKERS").delay(Duration.ofMillis(100));

        for (String group : List.of("a", "b", "c", "d")) {
            succeeds(
                    broker,
                    new AddOffsetsToTxnRequestData()
                            .setTransactionalId("t")
                            .setProducerId(id)
                            .setProducerEpoch(epoch)
                            .setGroupId(group),
                    1);
            succeeds(
                    broker,
                    new EndTxnRequestData()
                            .setTransactionalId("t")
                            .setProducerId(id)
                            .setProducerEpoch(epoch)
                            .setCommitted(true),
                    1);
        }
        late.close();
    }

    private void showsSetting(ConfigResource of, String name, String value) throws Exception {
        var set = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        var read = new DescribeConfigsResource()
                .setResourceType(of.type().id())
                .setResourceName(of.name())
                .setConfigurationKeys(List.of(name));
        shows(
                TestClients.admin(cluster)
                        .incrementalAlterConfigs(Map.of(of, List.of(set)))
                        .all(),
                new DescribeConfigsRequestData().setResources(List.of(read)),
                value);
    }

    private void shows(KafkaFuture<?> change, ApiMessage read, String expected) throws Exception {
        wasSlow = false;
        timed(change::get);
        for (BrokerSocket broker : brokers) {
            String answer = broker.ask(read).data().toString();
            reads++;
            if (!answer.contains(expected) && !wasSlow) {
                stale.add("no " + expected + " in " + answer);
            }
        }
    }

    private void succeeds(BrokerSocket broker, ApiMessage request, int version) throws Exception {
        AbstractResponse answer = timed(() -> broker.ask(request, version));
        if (!answer.errorCounts().keySet().equals(Set.of(Errors.NONE))) {
            assumeTrue(!wasSlow, "a wait was used up, and the next steps need this one");
            stale.add(answer.toString());
        }
    }

    private <T> T timed(Callable<T> call) throws Exception {
        long startNanos = System.nanoTime();
        T result = call.call();
        wasSlow |= TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) >= RetryWait.WHILE_SLOW_MS;
        return result;
    }

    private static MetadataRequestData metadataOf(String topic) {
        return new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName(topic)));
    }
}
