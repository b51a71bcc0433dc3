package io.highwater.broker.inspection;

import java.util.List;

/**
 * What a broker has found out about its own health, and that of the others. All ids are ascending.
 *
 * @param condition the name of a {@link BrokerCondition}
 * @param handedOver whether it has given up some or all of its replicas
 * @param hasController whether an active controller sends it metadata
 * @param cannotFetchFrom the leaders that it does not reach
 * @param unreachable the same, and the other brokers that it should replicate with, and cannot
 * @param flapping the brokers that it has seen drop out again and again
 */
public record NodeHealth(
        String condition,
        boolean handedOver,
        boolean hasController,
        List<Integer> cannotFetchFrom,
        List<Integer> unreachable,
        List<Integer> flapping) {
    public boolean has(BrokerCondition wanted) {
        return BrokerCondition.named(condition) == wanted;
    }
}
