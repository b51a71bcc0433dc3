package io.highwater.broker.observe.http;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/** The scrapes that are under way. One too many replaces the oldest that waits for a slow client. Any thread. */
final class Scrapes {
    /** Each needs a worker. */
    static final int MOST = 8;

    /** So many more are for addresses that have no scrape under way, so that one client cannot keep the others out. */
    static final int RESERVED = 4;

    /** The oldest first. Guarded by this. */
    private final Map<ScrapeStream, String> underWay = new LinkedHashMap<>();

    /** False if there are too many and none of them waits for its reader. */
    synchronized boolean begin(ScrapeStream scrape, String address) {
        int max = underWay.containsValue(address) ? MOST : MOST + RESERVED;
        if (underWay.size() >= max && !makeRoom()) {
            return false;
        }
        underWay.put(scrape, address);
        return true;
    }

    synchronized void end(ScrapeStream scrape) {
        underWay.remove(scrape);
    }

    private boolean makeRoom() {
        for (Iterator<ScrapeStream> each = underWay.keySet().iterator(); each.hasNext(); ) {
            if (each.next().breakOffIfWaiting()) {
                each.remove();
                return true;
            }
        }
        return false;
    }
}
