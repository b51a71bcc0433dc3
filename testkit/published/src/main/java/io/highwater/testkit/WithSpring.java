package io.highwater.testkit;

import java.lang.reflect.AnnotatedElement;
import java.util.Objects;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** {@link SpringSupport} finds this class by its name. */
final class WithSpring implements SpringSupport {
    @Override
    public HighwaterCluster merged(AnnotatedElement element, HighwaterCluster found) {
        return Objects.requireNonNullElse(
                AnnotatedElementUtils.findMergedAnnotation(element, HighwaterCluster.class), found);
    }

    @Override
    public Object asEmbeddedBroker(HighwaterTestCluster cluster) {
        return SpringBrokerBean.create(Thread.currentThread().getContextClassLoader(), cluster);
    }
}
