package io.highwater.replication.health;

import java.util.List;
import java.util.Map;

/**
 * The reports of the brokers that the active controller has heard just now. Nothing is known of the others.
 *
 * @param byBroker by their ids
 */
public record Reports(Map<Integer, HealthReport> byBroker) {
    public static final Reports NONE = new Reports(Map.of());

    public Reports {
        byBroker = Map.copyOf(byBroker);
    }

    /** Whether any broker cannot replicate with this one. */
    public boolean complainOf(int brokerId) {
        return byBroker.values().stream().anyMatch(each -> each.unreachable().contains(brokerId));
    }

    /** The report of one broker, if there is one. */
    public Reports only(int brokerId) {
        HealthReport report = byBroker.get(brokerId);
        return report == null ? NONE : new Reports(Map.of(brokerId, report));
    }

    boolean complains(int brokerId, int ofId) {
        HealthReport report = byBroker.get(brokerId);
        return report != null && report.unreachable().contains(ofId);
    }

    /** How many of these brokers are well, and reach each other. */
    long countWorking(List<Integer> brokers) {
        List<Integer> well = brokers.stream().filter(this::isWell).toList();
        return well.stream()
                .filter(one -> well.stream().noneMatch(other -> complains(one, other) || complains(other, one)))
                .count();
    }

    private boolean isWell(int brokerId) {
        HealthReport report = byBroker.get(brokerId);
        return report != null && report.isWell();
    }
}
