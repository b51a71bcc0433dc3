package io.highwater.testkit;

import java.lang.ref.WeakReference;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Proves that a member of a classic group has ended: it is a Java consumer in the test's JVM, and was closed. A closed
 * connection is no proof, because a live client closes idle ones, and a test's proxy can cut them. Member ids contain a
 * UUID, so all clusters share this list. Any thread; never waits.
 */
final class ClosedConsumers {
    /** Older members are forgotten, and so stay until their sessions end. */
    private static final int MAX_MEMBERS = 10_000;

    /** Each member's NetworkClient. The heartbeat thread keeps that of an open consumer from being collected. */
    private static final Map<String, WeakReference<Object>> CLIENTS = new LinkedHashMap<>();

    private static volatile @Nullable BiConsumer<String, List<String>> parent;

    private ClosedConsumers() {}

    /** For the {@link ChildJvm}, whose consumers run in its parent. */
    static void forwardTo(BiConsumer<String, List<String>> linesToParent) {
        parent = linesToParent;
    }

    /** Looks for the consumer that has just got this member id. */
    static void watch(String group, String memberId) {
        if (!forward(ChildMain.WATCH_MEMBER, group, memberId)) {
            JavaHeartbeats.findClient(group, memberId, client -> put(memberId, client));
        }
    }

    /** A child asks its parent, and has the answer at a later call. */
    static boolean contains(String memberId) {
        WeakReference<Object> watched = get(memberId);
        if (watched == null) {
            forward(ChildMain.IS_MEMBER_CLOSED, memberId);
            return false;
        }
        Object client = watched.get();
        return client == null || JavaHeartbeats.isClosed(client);
    }

    /** The parent has found this member closed. */
    static void add(String memberId) {
        put(memberId, null);
    }

    private static boolean forward(String verb, String... words) {
        BiConsumer<String, List<String>> lines = parent;
        if (lines != null) {
            lines.accept(verb, List.of(words));
        }
        return lines != null;
    }

    private static synchronized @Nullable WeakReference<Object> get(String memberId) {
        return CLIENTS.get(memberId);
    }

    private static synchronized void put(String memberId, @Nullable Object client) {
        CLIENTS.put(memberId, new WeakReference<>(client));
        if (CLIENTS.size() > MAX_MEMBERS) {
            CLIENTS.remove(CLIENTS.keySet().iterator().next());
        }
    }
}
