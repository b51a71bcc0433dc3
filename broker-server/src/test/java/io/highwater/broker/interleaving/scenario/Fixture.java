package io.highwater.broker.interleaving.scenario;

import java.nio.file.Path;

/** What the two operations of one run work on. */
public interface Fixture {
    /** Both operations have ended. Reports to {@code Faults}. */
    void judge() throws Exception;

    void close() throws Exception;

    /** Makes each fixture in the same state. */
    interface Factory<F> {
        F open(Path home) throws Exception;
    }
}
