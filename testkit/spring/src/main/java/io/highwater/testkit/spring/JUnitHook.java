package io.highwater.testkit.spring;

import io.highwater.testkit.SpringBrokerCalls;
import java.lang.annotation.Annotation;
import org.junit.platform.commons.JUnitException;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/** Redirects Spring's brokers when JUnit creates its listeners, which is before it looks into any test class. */
public final class JUnitHook implements TestExecutionListener {
    private static final String ANNOTATION = "org.springframework.kafka.test.context.EmbeddedKafka";

    /** For JUnit's service loader. */
    public JUnitHook() {
        BrokerRedirection.install();
    }

    /** Lets the brokers' process start while JUnit, Spring and earlier tests are busy. */
    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        BrokerRedirection.printWarnings();
        if (plan.countTestIdentifiers(JUnitHook::needsBroker) > 0) {
            SpringBrokerCalls.prepare();
        }
    }

    private static boolean needsBroker(TestIdentifier node) {
        try {
            return node.getSource().orElse(null) instanceof ClassSource source
                    && AnnotationSupport.isAnnotated(
                            source.getJavaClass(), Class.forName(ANNOTATION).asSubclass(Annotation.class));
        } catch (ClassNotFoundException | JUnitException notLoadable) {
            return false;
        }
    }
}
