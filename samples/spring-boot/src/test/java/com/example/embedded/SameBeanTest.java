package com.example.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.AliasFor;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** {@code @HighwaterCluster} beside {@code spring-kafka-test}. */
class SameBeanTest {
    @Nested
    @DirtiesContext
    @SpringJUnitConfig(AnnotationTest.Application.class)
    @TestPropertySource(properties = "address=localhost:14523")
    @HighwaterCluster(
            topics = "orders",
            partitions = 2,
            ports = 14523,
            config = {"listeners = PLAINTEXT://${address}", ""})
    class WithSpringsForms {
        @Test
        void offersSpringsBroker(@Autowired EmbeddedKafkaKraftBroker broker, HighwaterTestCluster cluster)
                throws Exception {
            broker.addTopics("audit");

            Brokers.assertDelivers(broker, "audit");
            assertThat(broker.getTopics()).containsOnly("orders", "audit");
            assertThat(broker.getPartitionsPerTopic()).isEqualTo(2);
            assertThat(broker.getBrokersAsString()).isEqualTo("localhost:14523").isEqualTo(cluster.bootstrapServers());
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    @HighwaterCluster(
            config = "num.partitions: 3",
            configLocation = "classpath:broker.properties",
            bootstrapServersProperty = "shop.servers")
    @interface WithTopics {
        @AliasFor(annotation = HighwaterCluster.class, attribute = "topics")
        String[] value();
    }

    @Configuration(proxyBeanMethods = false)
    static class ReadsSystemProperty {
        @Bean
        String addressAtStart() {
            return System.getProperty("spring.embedded.kafka.brokers");
        }
    }

    @Nested
    @DirtiesContext
    @SpringJUnitConfig(ReadsSystemProperty.class)
    @TestPropertySource(properties = "hours=7")
    @WithTopics("orders")
    class Composed {
        @Test
        void hasItsTopicsAndSystemProperties(@Autowired String addressAtStart, HighwaterTestCluster cluster) {
            assertThat(cluster.state("orders", 2).leader()).isOne();
            assertThat(cluster.bootstrapServers())
                    .isEqualTo(addressAtStart)
                    .isEqualTo(System.getProperty("shop.servers"))
                    .isEqualTo(System.getProperty("spring.kafka.bootstrap-servers"));
        }
    }

    @Nested
    @HighwaterCluster(topics = "orders")
    class WithoutContext {
        @Test
        void getsSpringsBrokerAsParameter(EmbeddedKafkaBroker broker) throws Exception {
            assertThat(System.getProperty("spring.embedded.kafka.brokers")).isEqualTo(broker.getBrokersAsString());
            Brokers.assertDelivers(broker, "orders");
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnBean {
        @Bean
        EmbeddedKafkaBroker own() {
            return new EmbeddedKafkaKraftBroker(1, 1);
        }
    }

    @Nested
    @DirtiesContext
    @SpringJUnitConfig(OwnBean.class)
    @HighwaterCluster(
            config = {
                "config.providers=env",
                "config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider",
                "broker.rack=${env:PATH}"
            })
    class WrittenForEarlierReleases {
        @Test
        void keepsItsOwnBean(@Autowired Map<String, EmbeddedKafkaBroker> brokers) {
            assertThat(brokers).containsOnlyKeys("own");
        }

        @Test
        void keepsTheVariablesOfKafka(HighwaterTestCluster cluster) throws Exception {
            try (Admin admin = Brokers.admin(cluster.bootstrapServers())) {
                assertThat(admin.describeCluster().nodes().get())
                        .extracting(Node::rack)
                        .containsOnly(System.getenv("PATH"));
            }
        }
    }
}
