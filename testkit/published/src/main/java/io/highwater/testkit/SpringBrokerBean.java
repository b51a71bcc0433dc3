package io.highwater.testkit;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.cglib.proxy.Enhancer;
import org.springframework.cglib.proxy.Factory;
import org.springframework.cglib.proxy.MethodInterceptor;
import org.springframework.util.ClassUtils;

/** Offers the cluster of a {@link HighwaterCluster} as Spring's {@code EmbeddedKafkaBroker}. */
final class SpringBrokerBean {
    private static final String NAME = "embeddedKafka";

    /** A class up to Spring Kafka 3.0, and later the interface of {@link #KRAFT}. */
    private static final String BROKER = SpringBroker.PACKAGE + "EmbeddedKafkaBroker";

    private static final String KRAFT = SpringBroker.PACKAGE + "EmbeddedKafkaKraftBroker";

    private SpringBrokerBean() {}

    /** Does nothing without {@code spring-kafka-test}, or if the application has such a bean of its own. */
    static void register(DefaultListableBeanFactory beans, StartingCluster cluster) {
        ClassLoader loader = beans.getBeanClassLoader();
        if (!ClassUtils.isPresent(BROKER, loader) || beans.containsBean(NAME)) {
            return;
        }
        Class<?> wanted = ClassUtils.resolveClassName(BROKER, loader);
        if (beans.getBeanNamesForType(wanted, true, false).length > 0) {
            return;
        }
        RootBeanDefinition bean = new RootBeanDefinition(typeIn(loader));
        bean.setInstanceSupplier(() -> create(loader, cluster.get()));
        bean.setLazyInit(true);
        beans.registerBeanDefinition(NAME, bean);
    }

    private static Class<?> typeIn(@Nullable ClassLoader loader) {
        Class<?> wanted = ClassUtils.resolveClassName(BROKER, loader);
        return wanted.isInterface() ? ClassUtils.resolveClassName(KRAFT, loader) : wanted;
    }

    static Object create(@Nullable ClassLoader loader, HighwaterTestCluster cluster) {
        Class<?> type = typeIn(loader);
        int count = cluster.brokers().size();
        String[] topics = cluster.declaredNames().toArray(String[]::new);
        int partitions = cluster.defaultPartitions();
        Enhancer subclass = new Enhancer();
        subclass.setSuperclass(type);
        subclass.setCallback(interceptor(null));
        Factory broker = (Factory)
                (type.getName().equals(KRAFT)
                        ? subclass.create(
                                new Class<?>[] {int.class, int.class, String[].class},
                                new Object[] {count, partitions, topics})
                        : subclass.create(
                                new Class<?>[] {int.class, boolean.class, int.class, String[].class},
                                new Object[] {count, false, partitions, topics}));
        broker.setCallback(0, interceptor(new ServedBroker(new SpringBroker(broker), new PlainBrokers.Here(cluster))));
        return broker;
    }

    /** @param served null while the constructor runs */
    private static MethodInterceptor interceptor(@Nullable ServedBroker served) {
        return (self, method, arguments, inherited) -> served != null && ServedBroker.METHODS.contains(method.getName())
                ? served.call(method.getName(), arguments.length == 0 ? null : arguments[0])
                : inherited.invokeSuper(self, arguments);
    }
}
