/**
 * Drains, fills and replaces brokers. {@link io.highwater.broker.balance.Balancer} does on its thread what {@code plan}
 * decides, and {@link io.highwater.broker.balance.BalanceApi} answers the commands on another one. Both may wait.
 */
@NullMarked
package io.highwater.broker.balance;

import org.jspecify.annotations.NullMarked;
