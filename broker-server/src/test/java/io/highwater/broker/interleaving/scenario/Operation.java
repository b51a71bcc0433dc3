package io.highwater.broker.interleaving.scenario;

import java.util.Collections;
import java.util.Set;

/**
 * What one thread does, and judges.
 *
 * @param preparation runs before either operation of the pair begins
 * @param groups operations with a common group never meet, as when one thread does both
 */
public record Operation<F>(String name, Action<F> preparation, Action<F> action, Set<String> groups) {
    /** A step on the fixture. */
    public interface Action<F> {
        void on(F fixture) throws Exception;
    }

    static <F> Operation<F> of(String name, Action<F> action, String... groups) {
        return after(fixture -> {}, name, action, groups);
    }

    static <F> Operation<F> after(Action<F> preparation, String name, Action<F> action, String... groups) {
        return new Operation<>(name, preparation, action, Set.of(groups));
    }

    public boolean canMeet(Operation<F> other) {
        return Collections.disjoint(groups, other.groups);
    }
}
