package io.highwater.broker.observe.http;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/** The scrapes that are under way. One too many replaces the oldest that waits for a slow client. Any thread. */
final class Scrapes {
    /** Each needs a worker. */
    static final int MOST = 8;

    /** The oldest first. Guarded by this. */
    private final Set<ScrapeStream> underWay = new LinkedHashSet<>();

    /** False if there are too many and none of them waits for its reader. */
    synchronized boolean begin(ScrapeStream scrape) {
        if (underWay.size() >= MOST && !makeRoom()) {
            return false;
        }
        return underWay.add(scrape);
    }

    synchronized void end(ScrapeStream scrape) {
        underWay.remove(scrape);
    }

    private boolean makeRoom() {
        for (Iterator<ScrapeStream> each = underWay.iterator(); each.hasNext(); ) {
            if (each.next().breakOffIfWaiting()) {
                each.remove();
                return true;
            }
        }
        return false;
    }
}
