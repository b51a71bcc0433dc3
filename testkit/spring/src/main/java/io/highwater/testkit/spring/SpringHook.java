package io.highwater.testkit.spring;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;

/** Redirects Spring's brokers in tests that run without the JUnit Platform. Spring calls it before any customizer. */
final class SpringHook implements ContextCustomizerFactory {
    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> unused) {
        BrokerRedirection.install();
        BrokerRedirection.printWarnings();
        return null;
    }
}
