package io.highwater.testkit;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.util.ClassUtils;

/**
 * Gives a Spring application a cluster of its own, which starts beside it. The application finds it by properties, by
 * the bean from which Spring Boot takes its connection, and as a bean. Each waits for the start of the cluster when it
 * is read. Tests with equal annotations can share an application, because Spring compares its customizers.
 *
 * @param wanted which cluster it needs
 */
record SpringConnection(HighwaterCluster wanted) implements ContextCustomizer {
    static final String BEAN = "highwaterTestCluster";

    /** Spring Boot's, and the one that tests written for Spring's embedded broker refer to. */
    private static final List<String> PROPERTIES = List.of(AddressProperties.OF_BOOT, AddressProperties.BROKERS);

    /** Spring Boot's interface for the connection: the name from version 4 on, and the one before. */
    private static final List<String> CONNECTIONS = List.of(
            "org.springframework.boot.kafka.autoconfigure.KafkaConnectionDetails",
            "org.springframework.boot.autoconfigure.kafka.KafkaConnectionDetails");

    /** Clusters whose application has not started yet, by test class. */
    private static final Map<Class<?>, StartingCluster> EARLY = new ConcurrentHashMap<>();

    /** The cluster that the application of this class will get. */
    static StartingCluster startEarly(Class<?> testClass, HighwaterCluster wanted) {
        return EARLY.computeIfAbsent(testClass, same -> new StartingCluster(AnnotatedCluster.builder(wanted)));
    }

    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration test) {
        StartingCluster cluster = Objects.requireNonNullElseGet(
                EARLY.remove(test.getTestClass()),
                () -> new StartingCluster(AnnotatedCluster.builder(
                        wanted,
                        context.getEnvironment()::resolveRequiredPlaceholders,
                        context.getEnvironment()::resolvePlaceholders)));
        DefaultListableBeanFactory beans = (DefaultListableBeanFactory) context.getBeanFactory();
        // What is registered first is destroyed last, so all clients are closed before the cluster.
        beans.registerDisposableBean("highwaterCluster", cluster::close);
        RootBeanDefinition bean = new RootBeanDefinition(HighwaterTestCluster.class, cluster::get);
        bean.setDestroyMethodName("");
        beans.registerBeanDefinition(BEAN, bean);
        // Later, when the application's own beans are known.
        context.addBeanFactoryPostProcessor(same -> SpringBrokerBean.register(beans, cluster));

        Set<String> properties = new LinkedHashSet<>(PROPERTIES);
        Set<String> ofSystem = AddressProperties.namesFor(wanted);
        if (!ofSystem.isEmpty()) {
            properties.addAll(ofSystem);
            AddressProperties.set(wanted, cluster.bootstrapServers());
        }
        context.getEnvironment().getPropertySources().addFirst(new Address(cluster, properties));
        for (String name : CONNECTIONS) {
            if (ClassUtils.isPresent(name, context.getClassLoader())) {
                Class<?> type = ClassUtils.resolveClassName(name, context.getClassLoader());
                beans.registerSingleton(
                        "highwaterKafkaConnection",
                        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, new Details(cluster)));
            }
        }
    }

    private record Details(StartingCluster cluster) implements InvocationHandler {
        @Override
        public @Nullable Object invoke(Object connection, Method method, Object @Nullable [] arguments)
                throws Throwable {
            return switch (method.getName()) {
                case "getBootstrapServers" ->
                    List.of(cluster.get().bootstrapServers().split(","));
                case "getSecurityProtocol" -> cluster.get().securityProtocol();
                default ->
                    method.isDefault()
                            ? InvocationHandler.invokeDefault(connection, method, arguments)
                            : method.invoke(this, arguments);
            };
        }
    }

    private static final class Address extends EnumerablePropertySource<StartingCluster> {
        private final Set<String> names;

        private Address(StartingCluster cluster, Set<String> names) {
            super("highwater", cluster);
            this.names = names;
        }

        @Override
        public String[] getPropertyNames() {
            return names.toArray(String[]::new);
        }

        @Override
        public @Nullable Object getProperty(String name) {
            return names.contains(name) ? source.get().bootstrapServers() : null;
        }
    }
}
