package io.highwater.testkit;

import static org.awaitility.Awaitility.await;

import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class ProcessResourcesTest {
    /** The JDK starts and ends these threads when it likes, so only a task in them is a leak. */
    @Test
    void theCommonPoolCountsOnlyWhileItHasATask() {
        Semaphore end = new Semaphore(0);
        ForkJoinPool.commonPool().execute(() -> end.acquireUninterruptibly());
        try {
            await().until(ProcessResourcesTest::listsCommonPool);
        } finally {
            end.release();
        }

        await().until(() -> !listsCommonPool());
    }

    private static boolean listsCommonPool() {
        return ProcessResources.threads().stream().anyMatch(name -> name.contains("commonPool"));
    }
}
