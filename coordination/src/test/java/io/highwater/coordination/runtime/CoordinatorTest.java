package io.highwater.coordination.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class CoordinatorTest {
    @Test
    void anUpdateThatTheStopOvertakesIsNoError() {
        Logger logger = (Logger) LoggerFactory.getLogger(Coordinator.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);

        try (SlowUpdates coordinator = new SlowUpdates()) {
            coordinator.onElections(Map.of());
            await().until(coordinator::isInUse);
            coordinator.onMetadataUpdate(
                    new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build(), MetadataImage.EMPTY);
        } finally {
            logger.detachAppender(log);
        }

        assertThat(log.list).noneMatch(line -> line.getFormattedMessage().contains("could not handle"));
    }

    /** An update waits for the stop, and fails then. */
    private static final class SlowUpdates extends Coordinator<CompletableFuture<Void>> {
        SlowUpdates() {
            super("slow", new MemoryStateTopic());
        }

        @Override
        public StateTopicSettings stateTopic() {
            return new StateTopicSettings("state", 1, (short) 1, Map.of());
        }

        @Override
        protected CompletableFuture<Void> start(int partitionCount) {
            return new CompletableFuture<>();
        }

        @Override
        protected void load(CompletableFuture<Void> running, int partition, int leaderEpoch) {}

        @Override
        protected void unload(CompletableFuture<Void> running, int partition, OptionalInt leaderEpoch) {}

        @Override
        protected void update(CompletableFuture<Void> running, MetadataDelta delta, MetadataImage image) {
            if (isInUse()) {
                running.join();
            }
        }

        @Override
        protected void stop(CompletableFuture<Void> running) {
            running.cancel(false);
        }
    }
}
