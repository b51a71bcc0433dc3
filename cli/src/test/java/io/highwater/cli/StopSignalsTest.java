package io.highwater.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs SIGHUP")
class StopSignalsTest {
    private static final Class<?> SIGNAL = signalClass();

    /** A closing terminal sends SIGHUP twice. A forced exit would end this JVM. */
    @Test
    void aSecondSighupDoesNotForceTheExit() throws Exception {
        boolean isUnderNohup = isIgnored("HUP");
        CountDownLatch stop = new CountDownLatch(1);
        StopSignals.install(stop::countDown);

        raise("HUP");
        raise("HUP");

        assertThat(stop.await(isUnderNohup ? 0 : 10, TimeUnit.SECONDS)).isEqualTo(!isUnderNohup);
    }

    /** Whether this JVM was started with the signal ignored; then no handler can be installed. */
    private static boolean isIgnored(String name) throws ReflectiveOperationException {
        Class<?> handler = Class.forName("sun.misc.SignalHandler");
        Object before = SIGNAL.getMethod("handle", SIGNAL, handler)
                .invoke(null, signal(name), handler.getField("SIG_DFL").get(null));
        return before == handler.getField("SIG_IGN").get(null);
    }

    private static void raise(String name) throws ReflectiveOperationException {
        SIGNAL.getMethod("raise", SIGNAL).invoke(null, signal(name));
    }

    private static Object signal(String name) throws ReflectiveOperationException {
        return SIGNAL.getConstructor(String.class).newInstance(name);
    }

    private static Class<?> signalClass() {
        try {
            return Class.forName("sun.misc.Signal");
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("this JVM has no signal handlers", e);
        }
    }
}
