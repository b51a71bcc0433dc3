package io.highwater.broker.interleaving.scenario;

import java.util.List;

/**
 * Operations of which each is stopped for each other.
 *
 * @param switches the most stops in a run; each more multiplies the runs, so it needs few places
 * @param places a pattern for the places of stops
 * @param subject a pattern that one operation of each pair matches
 */
public record Scenario<F extends Fixture>(
        String name,
        Fixture.Factory<F> fixtures,
        List<Operation<F>> operations,
        int switches,
        String places,
        String subject) {
    public boolean pairs(Operation<F> first, Operation<F> second) {
        return first.canMeet(second)
                && (first.name().matches(subject) || second.name().matches(subject));
    }

    /** The same without the pairs of the other operations, which another scenario has. */
    Scenario<F> about(String newSubject) {
        return new Scenario<>(name, fixtures, operations, switches, places, newSubject);
    }
}
