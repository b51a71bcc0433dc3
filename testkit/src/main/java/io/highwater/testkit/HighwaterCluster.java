package io.highwater.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts a cluster for a test. On a class, all its tests share one cluster; on a method, only that test uses it. In a
 * Spring test, each application has its own cluster, also as a bean, and with {@code spring-kafka-test} as an
 * {@code EmbeddedKafkaBroker}. Test methods, lifecycle methods and constructors
 * may take a {@link HighwaterTestCluster}; a {@code String} parameter with {@link BootstrapServers} gets its address list.
 *
 * <p>Each broker is also a controller. Brokers can be killed, paused and disconnected: see {@link HighwaterTestCluster}
 * and {@link TestBroker}.
 *
 * <pre>{@code
 * @HighwaterCluster(config = "auto.create.topics.enable=false")
 * class OrdersTest {
 *     @Test
 *     void keepsThem(HighwaterTestCluster cluster, @BootstrapServers String servers) { ... }
 * }
 * }</pre>
 */
@Documented
@Inherited
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(HighwaterExtension.class)
public @interface HighwaterCluster {
    /** Number of brokers. */
    int brokers() default 1;

    /**
     * Settings of every broker, each as {@code name=value}, or as lines of a properties file. In a Spring test, they may
     * have placeholders.
     */
    String[] config() default {};

    /** A properties file with more settings, as {@code classpath:NAME} or {@code file:PATH}. {@link #config} wins. */
    String configLocation() default "";

    /**
     * Topics that exist from the start, with a replica on each broker. {@link HighwaterTestCluster#reset} keeps them. In
     * a Spring test, a name may have placeholders.
     */
    String[] topics() default {};

    /**
     * Number of partitions of the {@link #topics}, and the default of {@code num.partitions}. With 0, the topics have
     * {@code num.partitions}, which is 1 by default.
     */
    int partitions() default 0;

    /**
     * A file of {@code highwater apply}, as {@code classpath:NAME} or {@code file:PATH}. Its topics, ACLs and quotas exist
     * from the start, and {@link HighwaterTestCluster#reset} keeps them.
     */
    String apply() default "";

    /** The port for clients of each broker. By default, or with 0, it is any free one. */
    int[] ports() default {};

    /**
     * A property that gets the addresses, beside {@code spring.kafka.bootstrap-servers} and
     * {@code spring.embedded.kafka.brokers}. It is also a system property, unless tests run in parallel.
     */
    String bootstrapServersProperty() default "";
}
