package io.highwater.broker.net;

import io.highwater.broker.api.Client;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many requests describe or list state at once. Such a request is small, and nobody knows the size of its
 * response before that is made. Clients take turns. The newest request of a client goes first, so that a flood does not
 * hold up other programs of the same user and address. At most one request of each connection waits. Any thread.
 */
public final class AnswerTurns {
    static final int PER_CLIENT = 2;
    static final int TOTAL = 8;

    private static final Set<ApiKeys> APIS = describingApis();

    private final Map<Client.Owner, Line> lines = new HashMap<>();

    /** The clients that wait although they are below {@link #PER_CLIENT}, the longest first. */
    private final Set<Line> due = new LinkedHashSet<>();

    private int running;

    private static final class Line {
        final Client.Owner owner;
        final Deque<Turn> waiting = new ArrayDeque<>();
        int running;

        Line(Client.Owner owner) {
            this.owner = owner;
        }
    }

    /** The place of one request. */
    final class Turn {
        private final Line line;
        private final Runnable begin;
        private boolean hasBegun;
        private boolean hasEnded;

        private Turn(Line line, Runnable begin) {
            this.line = line;
            this.begin = begin;
        }

        /** Gives up the turn, or the wait for it. Idempotent. */
        void end() {
            run(leave(this));
        }
    }

    /** Whether the requests of an API need a turn. */
    static boolean isFor(ApiKeys api) {
        return APIS.contains(api);
    }

    /** By their names, so that new APIs join. Metadata has threads of its own for large responses. */
    private static Set<ApiKeys> describingApis() {
        Set<ApiKeys> apis = EnumSet.allOf(ApiKeys.class);
        apis.removeIf(api -> !api.name.contains("Describe") && !api.name.startsWith("List"));
        apis.removeAll(Set.of(ApiKeys.LIST_OFFSETS, ApiKeys.DESCRIBE_QUORUM, ApiKeys.DESCRIBE_CLUSTER));
        apis.add(ApiKeys.OFFSET_FETCH);
        return apis;
    }

    /** @param begin called once, on any thread, perhaps before this returns; not if the turn has ended before */
    Turn ask(Client.Owner owner, Runnable begin) {
        Turn turn;
        Turn next;
        synchronized (this) {
            Line line = lines.computeIfAbsent(owner, Line::new);
            turn = new Turn(line, begin);
            line.waiting.addFirst(turn);
            next = update(line);
        }
        run(next);
        return turn;
    }

    private synchronized @Nullable Turn leave(Turn turn) {
        if (turn.hasEnded) {
            return null;
        }
        turn.hasEnded = true;
        if (turn.hasBegun) {
            turn.line.running--;
            running--;
        } else {
            turn.line.waiting.remove(turn);
        }
        return update(turn.line);
    }

    /** One change frees at most one place. Returns the turn that gets it. */
    private @Nullable Turn update(Line changed) {
        file(changed);
        if (running >= TOTAL || due.isEmpty()) {
            return null;
        }
        Line first = due.iterator().next();
        due.remove(first);
        Turn turn = first.waiting.removeFirst();
        turn.hasBegun = true;
        first.running++;
        running++;
        file(first);
        return turn;
    }

    private void file(Line line) {
        if (!line.waiting.isEmpty() && line.running < PER_CLIENT) {
            due.add(line);
        } else {
            due.remove(line);
        }
        if (line.waiting.isEmpty() && line.running == 0) {
            lines.remove(line.owner);
        }
    }

    private static void run(@Nullable Turn turn) {
        if (turn != null) {
            turn.begin.run();
        }
    }
}
