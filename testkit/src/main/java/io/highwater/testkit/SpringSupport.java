package io.highwater.testkit;

import java.lang.reflect.AnnotatedElement;
import java.util.Optional;

/** What a test gets if its project has Spring, also without an application. Only the published jar implements this. */
interface SpringSupport {
    String EMBEDDED_BROKER = "org.springframework.kafka.test.EmbeddedKafkaBroker";

    /** Empty without Spring. */
    Optional<SpringSupport> PRESENT = find();

    /** The annotation that JUnit has found, with the attributes that a composed one overrides by {@code @AliasFor}. */
    HighwaterCluster merged(AnnotatedElement element, HighwaterCluster found);

    /** The cluster as Spring's {@value #EMBEDDED_BROKER}. */
    Object asEmbeddedBroker(HighwaterTestCluster cluster);

    static boolean hasEmbeddedKafka() {
        return PRESENT.isPresent() && has(EMBEDDED_BROKER);
    }

    private static Optional<SpringSupport> find() {
        String implementation = SpringSupport.class.getPackageName() + ".WithSpring";
        if (!has("org.springframework.core.annotation.AnnotatedElementUtils") || !has(implementation)) {
            return Optional.empty();
        }
        try {
            return Optional.of(Class.forName(implementation)
                    .asSubclass(SpringSupport.class)
                    .getDeclaredConstructor()
                    .newInstance());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Loads nothing: Spring's broker must not be loaded before it is redirected. */
    private static boolean has(String className) {
        return SpringSupport.class.getResource("/" + className.replace('.', '/') + ".class") != null;
    }
}
