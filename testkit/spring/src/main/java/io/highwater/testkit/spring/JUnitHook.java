package io.highwater.testkit.spring;

import org.junit.platform.launcher.TestExecutionListener;

/** Redirects Spring's brokers when JUnit creates its listeners, which is before it looks into any test class. */
public final class JUnitHook implements TestExecutionListener {
    /** For JUnit's service loader. */
    public JUnitHook() {
        BrokerRedirection.install();
    }
}
