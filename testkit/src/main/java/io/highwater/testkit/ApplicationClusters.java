package io.highwater.testkit;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The test classes whose cluster belongs to their application. That outlives the class, because a framework uses it
 * again for the next one. Any thread.
 */
final class ApplicationClusters {
    private static final Map<Class<?>, Function<ExtensionContext, HighwaterTestCluster>> FINDERS =
            new ConcurrentHashMap<>();

    private ApplicationClusters() {}

    /** @param finder gives the cluster of a test's application, which it starts if necessary */
    static void add(Class<?> testClass, Function<ExtensionContext, HighwaterTestCluster> finder) {
        FINDERS.put(testClass, finder);
    }

    /** Empty if the test has no application with a cluster. */
    static Optional<HighwaterTestCluster> of(ExtensionContext test) {
        return test.getTestClass().map(FINDERS::get).map(finder -> finder.apply(test));
    }
}
