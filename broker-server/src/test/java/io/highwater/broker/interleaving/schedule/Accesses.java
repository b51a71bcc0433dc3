package io.highwater.broker.interleaving.schedule;

import io.vertx.core.Future;
import java.nio.MappedByteBuffer;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;

/**
 * What instrumented code calls before an instruction. All methods have the same parameters: the object, its field if it
 * is one, whether the instruction may change it, and the place. One that would block returns only when it no longer does.
 */
public final class Accesses {
    /** All files count as one object, because paths, channels and mappings reach the same bytes. */
    private static final Object FILES = new Object();

    /** For the same reason, a concurrent collection, its views and its iterators count as their class. */
    private static final ClassValue<Optional<Class<?>>> CONCURRENT = new ClassValue<>() {
        @Override
        protected Optional<Class<?>> computeValue(Class<?> type) {
            return type.getPackageName().equals("java.util.concurrent")
                    ? Optional.of(type.getNestHost())
                    : Optional.empty();
        }
    };

    private Accesses() {}

    public static void object(Object target, String field, boolean writes, String place) {
        Scheduler.access(target, field, writes, place);
    }

    public static void file(Object target, String field, boolean writes, String place) {
        Scheduler.access(FILES, field, writes, place);
    }

    public static void buffer(Object target, String field, boolean writes, String place) {
        if (target instanceof MappedByteBuffer) {
            Scheduler.access(FILES, field, writes, place);
        }
    }

    public static void collection(Object target, String field, boolean writes, String place) {
        if (Scheduler.isActive() && target != null) {
            Optional<Class<?>> kind = CONCURRENT.get(target.getClass());
            if (kind.isPresent()) {
                Scheduler.access(kind.get(), field, writes, place);
            }
        }
    }

    public static void monitor(Object target, String field, boolean writes, String place) {
        if (Scheduler.isActive() && !Thread.holdsLock(target)) {
            Scheduler.access(target, field, writes, place);
            Scheduler.enter(target, place);
        }
    }

    public static void lock(Object target, String field, boolean writes, String place) {
        Scheduler.access(target, field, writes, place);
        if (target instanceof Semaphore semaphore) {
            Scheduler.block(() -> semaphore.availablePermits() > 0, place);
        } else if (!(target instanceof ReentrantLock lock)) {
            throw unknown(target, place);
        } else if (!lock.isHeldByCurrentThread()) {
            Scheduler.block(() -> !lock.isLocked(), place);
        }
    }

    public static void result(Object target, String field, boolean writes, String place) {
        Scheduler.access(target, field, false, place);
        if (target instanceof java.util.concurrent.Future<?> future) {
            Tasks.await(future::isDone, place);
        } else if (target instanceof Future<?> future) {
            Tasks.await(future::isComplete, place);
        } else if (target instanceof CountDownLatch latch) {
            Tasks.await(() -> latch.getCount() == 0, place);
        } else {
            throw unknown(target, place);
        }
    }

    private static AssertionError unknown(Object target, String place) {
        return new AssertionError("Accesses must learn when a wait for " + target.getClass() + " ends, at " + place);
    }
}
