package io.highwater.testkit;

import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Lets the Java consumers in the test's JVM send their next heartbeat now (ADR 21). With the classic protocol, they send
 * nothing to their coordinator for a whole interval after each rebalance, so no response could tell them of the next.
 * They are of the project's kafka-clients, whose private fields this reads by name. Any thread; never waits.
 *
 * <p>If the client's fields change, the kit warns, and the timing is Kafka's.
 */
final class JavaHeartbeats {
    private static final String THREAD = "kafka-coordinator-heartbeat-thread | ";
    private static final AtomicBoolean HAS_FAILED = new AtomicBoolean();

    private static volatile Consumer<String> inJvmOfTest = JavaHeartbeats::sendHere;

    private JavaHeartbeats() {}

    /** For the {@link ChildJvm}, whose consumers run in its parent. */
    static void forwardTo(Consumer<String> parent) {
        inJvmOfTest = parent;
    }

    /** A group of this name in another cluster gets a heartbeat too, which changes nothing. */
    static void send(String group) {
        inJvmOfTest.accept(group);
    }

    /** Passes on the NetworkClient of this member, if its consumer is in this JVM. */
    static void findClient(String group, String memberId, Consumer<Object> found) {
        forEachThread(group, heartbeats -> {
            try {
                Object coordinator = field(heartbeats, "this$0");
                if (memberId.equals(field(field(coordinator, "generation"), "memberId"))) {
                    found.accept(clientOf(coordinator));
                }
            } catch (ReflectiveOperationException | RuntimeException e) {
                warnOnce(e);
            }
        });
    }

    /** Whether the consumer of this NetworkClient was closed, and so can never send a heartbeat again. */
    static boolean isClosed(Object client) {
        try {
            return !(boolean) client.getClass().getMethod("active").invoke(client);
        } catch (ReflectiveOperationException | RuntimeException e) {
            warnOnce(e);
            return false;
        }
    }

    private static void sendHere(String group) {
        forEachThread(group, JavaHeartbeats::expireTimer);
    }

    private static void forEachThread(String group, Consumer<Thread> action) {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread[] threads = new Thread[2 * root.activeCount()];
        for (int i = root.enumerate(threads) - 1; i >= 0; i--) {
            if (threads[i].getName().equals(THREAD + group)) {
                action.accept(threads[i]);
            }
        }
    }

    /** Without the consumer's locks, which it holds while it polls. A race only loses this heartbeat, or adds one. */
    private static void expireTimer(Thread heartbeats) {
        try {
            Object coordinator = field(heartbeats, "this$0");
            Object timer = field(field(coordinator, "heartbeat"), "heartbeatTimer");
            timer.getClass().getMethod("reset", long.class).invoke(timer, 0L);
            Object sockets = clientOf(coordinator);
            sockets.getClass().getMethod("wakeup").invoke(sockets); // unlike the consumer's, it makes no call throw
        } catch (ReflectiveOperationException | RuntimeException e) {
            warnOnce(e);
        }
    }

    private static void warnOnce(Exception e) {
        if (!HAS_FAILED.getAndSet(true)) {
            LoggerFactory.getLogger(JavaHeartbeats.class)
                    .warn("With this kafka-clients, a rebalance waits for heartbeats, as in Kafka: {}", e.toString());
        }
    }

    private static Object clientOf(Object coordinator) throws ReflectiveOperationException {
        return field(field(coordinator, "client"), "client");
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (field.getName().equals(name)) {
                    field.setAccessible(true);
                    return field.get(owner);
                }
            }
        }
        throw new NoSuchFieldException(name + " of " + owner.getClass().getName());
    }
}
