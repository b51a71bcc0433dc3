package io.highwater.cli;

import java.io.File;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Handles SIGINT, SIGTERM and SIGHUP: the first signal requests a clean shutdown, and a second SIGINT or SIGTERM ends
 * the process at once. A shutdown hook could not distinguish them. A second SIGHUP is ignored, because a closing
 * terminal sends it twice.
 */
final class StopSignals {
    /** The exit code that shells use for a process ended by SIGINT. */
    static final int FORCED_EXIT_CODE = 130;

    private static final String HANG_UP = "HUP";

    /** Windows has no SIGHUP, and reports a closing terminal as SIGTERM. */
    private static final List<String> NAMES =
            File.separatorChar == '/' ? List.of("INT", "TERM", HANG_UP) : List.of("INT", "TERM");

    private StopSignals() {}

    /**
     * Replaces the signal handlers of the JVM. The first signal calls {@code stop} on a thread of the JVM, where it
     * must not block.
     *
     * <p>Uses reflection, because using {@code sun.misc.Signal} directly causes a compiler warning that cannot be
     * suppressed.
     */
    static void install(Runnable stop) {
        AtomicBoolean asked = new AtomicBoolean();
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            for (String name : NAMES) {
                Object onSignal = Proxy.newProxyInstance(
                        StopSignals.class.getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                            if (method.getName().equals("handle")) {
                                if (asked.compareAndSet(false, true)) {
                                    stop.run();
                                } else if (!name.equals(HANG_UP)) {
                                    Runtime.getRuntime().halt(FORCED_EXIT_CODE);
                                }
                            }
                            return null;
                        });
                signal.getMethod("handle", signal, handler)
                        .invoke(null, signal.getConstructor(String.class).newInstance(name), onSignal);
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this JVM has no signal handlers", e);
        }
    }
}
