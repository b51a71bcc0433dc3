package io.highwater.broker.interleaving;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.interleaving.instrument.InstrumentingLoader;
import io.highwater.harness.InMemory;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stops one operation of a real broker at a shared access, runs another, lets the first go on, and judges what clients
 * have seen. By default it tries a few stops of every pair. {@link SweepOptions} has the options.
 *
 * <p>It assumes sequential consistency, and stops neither at plain fields nor inside libraries.
 */
@Tag("long")
class InterleavingSweepTest {
    @Test
    void noOrderOfTwoThreadsMisleadsAClient(@TempDir(factory = InMemory.class) Path directory) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader usual = thread.getContextClassLoader();
        ClassLoader instrumenting = new InstrumentingLoader();
        thread.setContextClassLoader(instrumenting);
        try {
            Object failures = instrumenting
                    .loadClass(InterleavingSweep.class.getName())
                    .getMethod("run", Path.class)
                    .invoke(null, directory);

            assertThat((List<?>) failures).isEmpty();
        } finally {
            thread.setContextClassLoader(usual);
        }
    }
}
