package io.highwater.testkit;

import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Starts the cluster of a {@link HighwaterCluster} when a test parameter first needs it, or with fixed ports before the
 * first test. Stores it with the annotated
 * class or method, so that JUnit closes it after that. If a test fails, prints the last events of its cluster.
 */
final class HighwaterExtension
        implements ParameterResolver,
                BeforeAllCallback,
                BeforeEachCallback,
                AfterTestExecutionCallback,
                AfterEachCallback,
                AfterAllCallback {
    private static final ExtensionContext.Namespace OURS = ExtensionContext.Namespace.create(HighwaterExtension.class);

    private static final String SPRING = "org.springframework.test.context.junit.jupiter.SpringExtension";
    private static final String AUTOWIRED = "org.springframework.beans.factory.annotation.Autowired";

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return (type == HighwaterTestCluster.class && !isAutowired(parameter))
                || (type == String.class && parameter.isAnnotated(BootstrapServers.class))
                || asksForSpringsBroker(parameter, context);
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        HighwaterTestCluster cluster = cluster(context);
        Class<?> type = parameter.getParameter().getType();
        if (type == String.class) {
            return cluster.bootstrapServers();
        }
        return type.isInstance(cluster)
                ? cluster
                : SpringSupport.PRESENT.orElseThrow().asEmbeddedBroker(cluster);
    }

    /** Not where Spring may offer that parameter too: to the constructor of its test, or for its own annotation. */
    private static boolean asksForSpringsBroker(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType().getName().equals(SpringSupport.EMBEDDED_BROKER)
                && SpringSupport.hasEmbeddedKafka()
                && !isAutowired(parameter)
                && !(parameter.getDeclaringExecutable() instanceof Constructor<?> && isOfSpring(context))
                && Arrays.stream(context.getRequiredTestClass().getAnnotations())
                        .noneMatch(each -> each.annotationType().getSimpleName().equals("EmbeddedKafka"));
    }

    /** Spring may not have seen the class yet, and then starts the cluster itself. */
    @Override
    public void beforeAll(ExtensionContext context) {
        noteParallelTests(context);
        if (!isOfSpring(context) && annotation(context).isPresent()) {
            beforeEach(context);
        }
    }

    private static boolean isOfSpring(ExtensionContext context) {
        return AnnotationSupport.findRepeatableAnnotations(context.getTestClass(), ExtendWith.class).stream()
                .flatMap(extensions -> Arrays.stream(extensions.value()))
                .anyMatch(extension -> extension.getName().equals(SPRING));
    }

    private static void noteParallelTests(ExtensionContext context) {
        if (context.getConfigurationParameter("junit.jupiter.execution.parallel.enabled", Boolean::parseBoolean)
                .orElse(false)) {
            AddressProperties.onParallelTests();
        }
    }

    /** A test that knows the address needs no parameter. */
    @Override
    public void beforeEach(ExtensionContext context) {
        noteParallelTests(context);
        if (withAnnotation(context)
                .flatMap(HighwaterExtension::annotation)
                .filter(AnnotatedCluster::isFoundWithoutParameter)
                .isPresent()) {
            var unused = cluster(context);
        }
    }

    @Override
    public void afterTestExecution(ExtensionContext context) {
        if (context.getExecutionException().isPresent()) {
            withAnnotation(context)
                    .flatMap(at -> running(at, context))
                    .ifPresent(cluster -> System.err.println(cluster.describeLastEvents()));
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (annotation(context).isPresent()) {
            AddressProperties.restore();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        AddressProperties.restore();
    }

    /** Then Spring gives it, and JUnit refuses a parameter that two extensions offer. */
    private static boolean isAutowired(ParameterContext parameter) {
        return Stream.of(parameter.getParameter(), parameter.getDeclaringExecutable())
                .flatMap(element -> Arrays.stream(element.getAnnotations()))
                .anyMatch(each -> each.annotationType().getName().equals(AUTOWIRED));
    }

    /** The cluster of an annotated test or class, if it has been started. */
    private static Optional<HighwaterTestCluster> running(ExtensionContext at, ExtensionContext test) {
        return ofApplication(at, test)
                .or(() -> Optional.ofNullable(at.getStore(OURS).get(at.getUniqueId(), Running.class))
                        .map(running -> running.cluster));
    }

    private static HighwaterTestCluster cluster(ExtensionContext context) {
        ExtensionContext at = withAnnotation(context)
                .orElseThrow(() -> new ParameterResolutionException(
                        "neither the test nor its class has the annotation @HighwaterCluster"));
        HighwaterCluster wanted = annotation(at).orElseThrow();
        // A store also searches its parents. The id in the key prevents that a method gets the cluster of its class.
        HighwaterTestCluster cluster = ofApplication(at, context)
                .orElseGet(() -> at.getStore(OURS)
                        .getOrComputeIfAbsent(at.getUniqueId(), key -> new Running(wanted), Running.class)
                        .cluster);
        AddressProperties.set(wanted, cluster.bootstrapServers());
        return cluster;
    }

    /** The test, or the nearest class around it, that has the annotation. */
    private static Optional<ExtensionContext> withAnnotation(ExtensionContext context) {
        Optional<ExtensionContext> at = Optional.of(context);
        while (at.isPresent() && annotation(at.get()).isEmpty()) {
            at = at.get().getParent();
        }
        return at;
    }

    private static Optional<HighwaterCluster> annotation(ExtensionContext at) {
        return at.getElement().flatMap(AnnotatedCluster::find);
    }

    /** A nested test may have another application than the annotated class around it. */
    private static Optional<HighwaterTestCluster> ofApplication(ExtensionContext annotated, ExtensionContext test) {
        return annotated.getTestMethod().isEmpty() ? ApplicationClusters.of(test) : Optional.empty();
    }

    /**
     * JUnit closes it with its store: before 5.13 as a {@code CloseableResource}, later as an {@link AutoCloseable}.
     */
    @SuppressWarnings("deprecation")
    static final class Running implements ExtensionContext.Store.CloseableResource, AutoCloseable {
        private final HighwaterTestCluster cluster;

        Running(HighwaterCluster wanted) {
            if (!wanted.bootstrapServersProperty().isEmpty() && !AddressProperties.canBeSet()) {
                throw new IllegalArgumentException("bootstrapServersProperty would set a system property, but the tests"
                        + " run in parallel; take a parameter with @BootstrapServers");
            }
            cluster = AnnotatedCluster.builder(wanted).start();
        }

        @Override
        public void close() {
            cluster.close();
        }
    }
}
