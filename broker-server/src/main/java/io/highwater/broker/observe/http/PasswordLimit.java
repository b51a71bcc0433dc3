package io.highwater.broker.observe.http;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits how many passwords are being checked at a time, or wait for it. Each address has its own limit, so that a client
 * that guesses does not keep out the others.
 */
final class PasswordLimit {
    static final int IN_ALL = 64;
    static final int FOR_ONE_ADDRESS = 8;

    private final Map<InetAddress, Integer> byAddress = new HashMap<>();
    private int inAll;

    /** Whether one more may be checked. If so, {@link #end} must follow. */
    synchronized boolean begin(InetAddress from) {
        int own = byAddress.getOrDefault(from, 0);
        if (inAll == IN_ALL || own == FOR_ONE_ADDRESS) {
            return false;
        }
        inAll++;
        byAddress.put(from, own + 1);
        return true;
    }

    synchronized void end(InetAddress from) {
        inAll--;
        byAddress.computeIfPresent(from, (address, own) -> own == 1 ? null : own - 1);
    }
}
