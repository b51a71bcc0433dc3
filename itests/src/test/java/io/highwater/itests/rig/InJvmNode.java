package io.highwater.itests.rig;

import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.NodeFormatting;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.boot.TestHooks;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.controlplane.format.InitialVoters;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Runs Highwater in the test's JVM, on the settings, ports and data of a {@link NodeProcess}. That saves the start
 * and the warm-up of a new JVM. The two can take turns.
 */
public final class InJvmNode implements AutoCloseable {
    /** A node's threads inherit this from the one that starts it. */
    private static final InheritableThreadLocal<Queue<String>> LOG_OF_THREAD = new InheritableThreadLocal<>();

    private final NodeProcess place;
    private final @Nullable TestHooks hooks;
    private @Nullable Run run;

    /** Starts nothing. */
    public InJvmNode(NodeProcess place) {
        this(place, null);
    }

    /** The same for a node in which the test intervenes. */
    public InJvmNode(NodeProcess place, @Nullable TestHooks hooks) {
        this.place = place;
        this.hooks = hooks;
    }

    /** Does not wait until it serves. */
    public void start() {
        start(Map.of());
    }

    /** The same with settings that replace those of the file. */
    public void start(Map<String, String> overrides) {
        start(overrides, config -> {});
    }

    /** As {@code highwater start --format}; the voters are null if no flag names them. */
    public void formatAndStart(@Nullable InitialVoters voters, Map<String, String> overrides) {
        start(overrides, config -> NodeFormatting.format(config, voters));
    }

    public void awaitServing() {
        awaitServing(await());
    }

    /** The same with another wait than the default one. */
    public void awaitServing(ConditionFactory wait) {
        Run current = started();
        wait.until(() -> current.hasServed || current.end.isDone());
        if (current.end.isDone()) {
            throw failure("is not running");
        }
    }

    /** Waits until its start is refused, and returns the reason. */
    public String awaitRefusal() {
        Run current = started();
        await().until(() -> current.hasServed || current.end.isDone());
        String refusal = current.hasServed ? null : awaitEnd();
        if (refusal == null) {
            throw failure("was not refused");
        }
        return refusal;
    }

    /** A controlled shutdown. */
    public void stop() {
        awaitServing();
        started().stop.bySignal();
        awaitEnd();
    }

    /** As {@link Broker#kill}. Fails if the node has ended by itself. */
    public void kill() {
        awaitServing();
        close();
    }

    /** The node of the last start, once it serves. */
    public Broker broker() {
        awaitServing();
        return Objects.requireNonNull(started().broker);
    }

    public boolean isRunning() {
        return run != null && !run.end.isDone();
    }

    /** What it has logged since its last start, at the levels of the tests. */
    public String log() {
        return String.join("", started().log);
    }

    @Override
    public void close() {
        if (isRunning()) {
            started().isKilled = true;
            started().stop.bySignal();
            awaitEnd();
        }
    }

    private void start(Map<String, String> overrides, Consumer<BrokerConfig> prepare) {
        if (isRunning() || place.isRunning()) {
            throw new IllegalStateException("node " + place.id() + " runs already");
        }
        run = new Run(overrides, prepare);
    }

    private Run started() {
        if (run == null) {
            throw new IllegalStateException("node " + place.id() + " was not started in this JVM");
        }
        return run;
    }

    private @Nullable String awaitEnd() {
        try {
            return started().end.result();
        } catch (ExecutionException | InterruptedException e) {
            throw new AssertionError("node " + place.id() + " has failed:\n" + log(), e);
        }
    }

    private AssertionError failure(String what) {
        String refusal = isRunning() ? null : awaitEnd();
        return new AssertionError("node " + place.id() + " " + what + ":\n" + log() + (refusal == null ? "" : refusal));
    }

    /** From one start to its end. */
    private final class Run extends UnsynchronizedAppenderBase<ILoggingEvent> {
        private final Queue<String> log = new ConcurrentLinkedQueue<>();
        private final StopRequest stop = new StopRequest();

        /** Has the reason if the start was refused. */
        private final Background<@Nullable String> end;

        private volatile @Nullable Broker broker;
        private volatile boolean hasServed;
        private volatile boolean isKilled;

        Run(Map<String, String> overrides, Consumer<BrokerConfig> prepare) {
            end = new Background<>(() -> serve(overrides, prepare));
        }

        private @Nullable String serve(Map<String, String> overrides, Consumer<BrokerConfig> prepare)
                throws IOException, InterruptedException {
            Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
            LOG_OF_THREAD.set(log);
            start();
            root.addAppender(this);
            try {
                BrokerConfig config = BrokerConfig.load(place.settingsFile(), overrides);
                prepare.accept(config);
                Broker broker = hooks == null
                        ? Broker.start(config, "a test", stop)
                        : Broker.start(config, "a test", stop, hooks);
                this.broker = broker;
                hasServed = true;
                stop.await();
                if (isKilled) {
                    broker.kill();
                } else {
                    broker.stop();
                }
                return null;
            } catch (StartRefusedException e) {
                return e.getMessage();
            } finally {
                this.broker = null;
                root.detachAppender(this);
            }
        }

        @Override
        @SuppressWarnings("ReferenceEquality")
        protected void append(ILoggingEvent line) {
            if (LOG_OF_THREAD.get() == log) {
                log.add(line.getLevel() + " " + line.getFormattedMessage() + "\n"
                        + ThrowableProxyUtil.asString(line.getThrowableProxy()));
            }
        }
    }
}
