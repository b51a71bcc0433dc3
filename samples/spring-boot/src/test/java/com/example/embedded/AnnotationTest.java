package com.example.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Method;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.kafka.test.condition.EmbeddedKafkaCondition;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** The attributes and forms of {@code @EmbeddedKafka}. {@code samples/run} also runs them on Kafka. */
class AnnotationTest {
    @Configuration(proxyBeanMethods = false)
    static class Application {}

    @Retention(RetentionPolicy.RUNTIME)
    @EmbeddedKafka(
            count = 2,
            partitions = 3,
            topics = {"${topic}", "audit"},
            controlledShutdown = true,
            adminTimeout = 60,
            brokerProperties = {"message.max.bytes = ${bytes}", "${one.more.setting:}"},
            brokerPropertiesLocation = "classpath:${file}.properties",
            bootstrapServersProperty = "shop.servers")
    @interface WithAttributes {}

    @WithAttributes
    @SpringJUnitConfig(Application.class)
    @TestPropertySource(properties = {"topic=orders", "bytes=50000", "file=broker", "hours=7"})
    abstract static class Base {
        @Autowired
        EmbeddedKafkaBroker broker;
    }

    @Test
    void springHasNoAttributeThatTheseTestsDoNotKnow() {
        assertThat(EmbeddedKafka.class.getDeclaredMethods())
                .extracting(Method::getName)
                .isSubsetOf(
                        "value",
                        "count",
                        "partitions",
                        "topics",
                        "controlledShutdown",
                        "adminTimeout",
                        "brokerProperties",
                        "brokerPropertiesLocation",
                        "bootstrapServersProperty",
                        "ports",
                        "kraft",
                        "zookeeperPort",
                        "zkConnectionTimeout",
                        "zkSessionTimeout");
    }

    @Nested
    @DirtiesContext
    class Inherited extends Base {
        @Test
        void hasItsSettingsAndSpringsDefaults() throws Exception {
            boolean isKRaft = broker instanceof EmbeddedKafkaKraftBroker;

            assertThat(Brokers.settings(broker.getBrokersAsString()))
                    .containsEntry("message.max.bytes", "50000")
                    .containsEntry("log.retention.hours", "7")
                    .containsEntry("controlled.shutdown.enable", "true")
                    .containsEntry("num.partitions", "3")
                    .containsEntry("auto.create.topics.enable", "true")
                    .containsEntry("delete.topic.enable", "true")
                    .containsEntry("group.initial.rebalance.delay.ms", "0")
                    .containsEntry("transaction.state.log.replication.factor", "2")
                    .containsEntry("default.replication.factor", isKRaft ? "1" : "2")
                    .containsEntry("offsets.topic.replication.factor", isKRaft ? "2" : "1");
        }

        @Test
        void hasItsTopicsOnBrokersWithIdsFromZero() throws Exception {
            Brokers.assertDelivers(broker, "orders");

            try (Admin admin = Brokers.admin(broker.getBrokersAsString())) {
                var audit = admin.describeTopics(List.of("audit"))
                        .allTopicNames()
                        .get()
                        .get("audit");
                assertThat(audit.partitions()).hasSize(3);
                assertThat(audit.partitions().get(0).replicas())
                        .extracting(Node::id)
                        .containsExactlyInAnyOrder(0, 1);
            }
        }

        @Test
        void setsSystemProperties(@Value("${shop.servers}") String servers) {
            assertThat(broker.getBrokersAsString())
                    .isEqualTo(servers)
                    .isEqualTo(System.getProperty("spring.embedded.kafka.brokers"));
        }

        @Nested
        class Inner {
            @Test
            void getsTheCachedBroker(@Autowired EmbeddedKafkaBroker inner) {
                assertThat(inner).isSameAs(broker);
            }
        }
    }

    @Nested
    @SpringJUnitConfig(Application.class)
    @EmbeddedKafka(ports = 14520, brokerProperties = "log.dir=target/embedded")
    @DirtiesContext(classMode = DirtiesContext.ClassMode.AFTER_EACH_TEST_METHOD)
    class FixedPort {
        @RepeatedTest(2)
        void eachContextBeginsEmpty(@Autowired EmbeddedKafkaBroker broker) {
            assertThat(broker.addTopicsWithResults("orders").get("orders")).isNull();
            assertThat(broker.addTopicsWithResults("orders").get("orders")).hasMessageContaining("already exists");
            assertThat(System.getProperty("spring.kafka.bootstrap-servers")).isEqualTo(broker.getBrokersAsString());
        }
    }

    @Nested
    @EmbeddedKafka(1)
    class WithoutContext {
        @Test
        void getsTheBrokerAsParameter(EmbeddedKafkaBroker broker) throws Exception {
            broker.addTopics(new NewTopic("orders", 2, (short) 1));

            assertThat(broker).isSameAs(EmbeddedKafkaCondition.getBroker());
            assertThat(Brokers.settings(broker.getBrokersAsString())).containsEntry("num.partitions", "2");
            Brokers.assertDelivers(broker, "orders");
        }
    }

    @Test
    void oneBrokerServesAWholeRun() {
        var results = new SummaryGeneratingListener();

        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(OfGlobalBroker.class))
                                .configurationParameter("spring.kafka.global.embedded.enabled", "true")
                                .configurationParameter("spring.kafka.embedded.partitions", "5")
                                .build(),
                        results);

        assertThat(results.getSummary().getFailures()).extracting("exception").isEmpty();
        assertThat(results.getSummary().getTestsSucceededCount()).isOne();
    }

    @EnabledIf("hasGlobalBroker")
    static class OfGlobalBroker {
        static boolean hasGlobalBroker(ExtensionContext run) {
            return run.getConfigurationParameter("spring.kafka.global.embedded.enabled")
                    .isPresent();
        }

        @Test
        void findsIt() throws Exception {
            assertThat(Brokers.settings(System.getProperty("spring.embedded.kafka.brokers")))
                    .containsEntry("num.partitions", "5");
        }
    }
}
