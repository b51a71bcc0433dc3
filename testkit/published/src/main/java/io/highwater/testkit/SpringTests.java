package io.highwater.testkit;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/**
 * Gives the application of a Spring test the cluster of its {@link HighwaterCluster}. Spring finds it in
 * {@code META-INF/spring.factories}; without Spring nothing loads it.
 */
final class SpringTests implements ContextCustomizerFactory {
    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> unused) {
        AddressProperties.restore(); // without JUnit's extension, nothing else tells that a test has ended
        for (Class<?> type = testClass; type != null; type = type.getEnclosingClass()) {
            HighwaterCluster wanted = AnnotatedCluster.find(type).orElse(null);
            if (wanted != null) {
                ApplicationClusters.add(testClass, test -> clusterOf(test, wanted));
                return new SpringConnection(wanted);
            }
        }
        return null;
    }

    /** A test may prepare the cluster before its application starts, unless it needs that application's properties. */
    private static HighwaterTestCluster clusterOf(ExtensionContext test, HighwaterCluster wanted) {
        Class<?> testClass = test.getRequiredTestClass();
        if (!AnnotatedCluster.hasPlaceholders(wanted)
                && !new TestContextManager(testClass).getTestContext().hasApplicationContext()) {
            return SpringConnection.startEarly(testClass, wanted).get();
        }
        return SpringExtension.getApplicationContext(test).getBean(SpringConnection.BEAN, HighwaterTestCluster.class);
    }
}
