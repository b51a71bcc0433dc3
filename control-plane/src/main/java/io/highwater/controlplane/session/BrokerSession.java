package io.highwater.controlplane.session;

import io.highwater.controlplane.BrokerLifecycle;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.ControlPlaneException.Reason;
import io.highwater.controlplane.SupportedFeatures;
import io.highwater.controlplane.quorum.ControlExecutor;
import io.highwater.controlplane.quorum.ControllerChannel;
import io.highwater.controlplane.quorum.Faults;
import io.highwater.scheduling.Clock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the session of a registered broker alive with heartbeats, one at a time. If the broker's state changes, the
 * next heartbeat is sent at once. All state is owned by the thread of {@link ControlExecutor}, except volatile fields.
 */
public final class BrokerSession implements BrokerLifecycle {
    /**
     * The interval while the controller has to react, for example to unfence this broker. The usual interval would
     * delay that.
     */
    static final long IMPATIENT_HEARTBEAT_MS = 20;

    /** The maximum number of heartbeats at this interval. If it takes longer, more of them do not help. */
    static final int MAX_IMPATIENT_HEARTBEATS = 50;

    private static final Logger LOG = LoggerFactory.getLogger(BrokerSession.class);

    private final int brokerId;
    private final BrokerRegistration registration;
    private final ControllerChannel channel;
    private final ControlExecutor executor;
    private final Supplier<ClusterImage> image;
    private final Faults faults;
    private final IntSupplier heartbeatIntervalMs;

    private final CompletableFuture<Long> registered = new CompletableFuture<>();
    private final CompletableFuture<Void> caughtUp = new CompletableFuture<>();
    private final CompletableFuture<Void> unfenced = new CompletableFuture<>();
    private final CompletableFuture<Void> letGo = new CompletableFuture<>();

    private volatile State state = State.NOT_RUNNING;
    private volatile long brokerEpoch = -1;
    private volatile boolean fenced = true;
    private volatile Received received = new Received(List.of(), 0);

    /** By tag, because a message must have them in that order. */
    private final Map<Integer, RawTaggedField> attached = new TreeMap<>();

    /** Those who wait for the answer to the next heartbeat, or to the one in flight. */
    private final List<CompletableFuture<Void>> renewals = new ArrayList<>();

    private boolean ready;
    private boolean fenceWanted;
    private boolean inFlight;
    private boolean sendAgain;
    private int impatient;
    private int timer;
    private long noticeMs;
    private boolean isInNotice;
    private Errors lastError = Errors.NONE;
    private final Set<Uuid> failedDirectories = new HashSet<>();
    private final Set<Uuid> acknowledgedDirectories = new HashSet<>();
    private Set<Uuid> cordonedDirectories = Set.of();

    private record Received(List<RawTaggedField> fields, long atNanos) {}

    /** @param image the latest image; heartbeats contain its offset */
    public BrokerSession(
            int brokerId,
            BrokerRegistration registration,
            IntSupplier heartbeatIntervalMs,
            ControllerChannel channel,
            ControlExecutor executor,
            Supplier<ClusterImage> image,
            Faults faults) {
        this.brokerId = brokerId;
        this.registration = registration;
        this.heartbeatIntervalMs = heartbeatIntervalMs;
        this.channel = channel;
        this.executor = executor;
        this.image = image;
        this.faults = faults;
    }

    @Override
    public CompletionStage<Long> register(long previousBrokerEpoch) {
        executor.run(() -> {
            if (state == State.SHUTTING_DOWN) {
                return; // closed at the same moment, so that the registration has failed
            }
            if (state != State.NOT_RUNNING) {
                throw new IllegalStateException("register is called once; state is " + state);
            }
            state = State.STARTING;
            registration.begin(previousBrokerEpoch).whenComplete((epoch, refused) -> {
                if (refused == null) {
                    registeredAs(epoch);
                } else {
                    fail(refused);
                }
            });
        });
        return registered.minimalCompletionStage();
    }

    private void registeredAs(long epoch) {
        brokerEpoch = epoch;
        LOG.info("registered broker {} with epoch {}", brokerId, epoch);
        registered.complete(epoch);
        // The first heartbeat is sent when the metadata contain this registration. Before, the broker cannot have
        // caught up.
        if (image.get().offset() >= epoch) {
            heartbeat();
        } else {
            heartbeatIn(IMPATIENT_HEARTBEAT_MS * 5);
        }
    }

    private void fail(Throwable why) {
        end();
        registered.completeExceptionally(why);
        caughtUp.completeExceptionally(why);
        unfenced.completeExceptionally(why);
    }

    /** A controller belongs to another cluster. Any thread. */
    public void onForeignCluster() {
        executor.run(() -> ifUnregistered(BrokerRegistration::onForeignCluster));
    }

    /** Another process is a controller with this node's id. Any thread. */
    public void onDuplicateController() {
        executor.run(() -> ifUnregistered(BrokerRegistration::onDuplicateController));
    }

    private void ifUnregistered(Consumer<BrokerRegistration> news) {
        if (state == State.STARTING && brokerEpoch < 0) {
            news.accept(registration);
        }
    }

    /** The control plane has failed: all that waits for progress fails. Any thread. */
    public void onFatalFault(String sentence) {
        executor.run(() -> fail(new ControlPlaneException(Reason.NOT_RUNNING, sentence)));
    }

    /** There is a new image. Called on the thread of the metadata loader. */
    public void onImage(long offset) {
        if (state == State.STARTING && brokerEpoch >= 0 && offset >= brokerEpoch) {
            executor.run(() -> {
                if (state == State.STARTING) {
                    heartbeat();
                }
            });
        }
    }

    /** Another controller may be active, which should hear of this broker at once. Any thread. */
    public void onControllerChange() {
        executor.run(() -> {
            if (state == State.RUNNING) {
                heartbeat();
            }
        });
    }

    private void heartbeatIn(long delayMs) {
        int thisTimer = ++timer;
        executor.after(delayMs, () -> {
            if (timer == thisTimer) {
                heartbeat();
            }
        });
    }

    private void heartbeat() {
        if (inFlight) {
            sendAgain = true;
            return;
        }
        if (brokerEpoch < 0 || isInNotice || state == State.SHUTTING_DOWN) {
            return;
        }
        timer++;
        inFlight = true;
        sendAgain = false;
        BrokerHeartbeatRequestData request = new BrokerHeartbeatRequestData()
                .setBrokerId(brokerId)
                .setBrokerEpoch(brokerEpoch)
                .setCurrentMetadataOffset(image.get().offset())
                .setWantFence(!ready || (fenceWanted && state == State.RUNNING))
                .setWantShutDown(state == State.PENDING_CONTROLLED_SHUTDOWN)
                .setOfflineLogDirs(new ArrayList<>(failedDirectories));
        request.unknownTaggedFields().addAll(attached.values());
        if (SupportedFeatures.knowsCordonedDirectories(image.get())) {
            request.setCordonedLogDirs(new ArrayList<>(cordonedDirectories));
        }
        int renewed = renewals.size();
        // If a slow response were given up, the next heartbeat would skip the notice.
        channel.ask(request, heartbeatIntervalMs.getAsInt() + noticeMs)
                .whenComplete(
                        (response, failure) -> executor.run(() -> onHeartbeat(request, renewed, response, failure)));
    }

    /** @param renewed how many of the {@link #renewals} were asked for before this heartbeat */
    private void onHeartbeat(
            BrokerHeartbeatRequestData request,
            int renewed,
            @Nullable AbstractResponse response,
            @Nullable Throwable failure) {
        inFlight = false;
        if (response == null) {
            if (!(failure instanceof ControlPlaneException)) {
                LOG.debug("a heartbeat was not answered", failure);
                heartbeatIn(IMPATIENT_HEARTBEAT_MS);
            }
            return;
        }
        BrokerHeartbeatResponseData answer = (BrokerHeartbeatResponseData) response.data();
        Errors error = Errors.forCode(answer.errorCode());
        if (error != Errors.NONE) {
            if (error != lastError) {
                LOG.warn("the controller refuses heartbeats of broker {} (epoch {}): {}", brokerId, brokerEpoch, error);
            }
            lastError = error;
            // It was unregistered, or another process is registered in its place.
            fenced |= error == Errors.BROKER_ID_NOT_REGISTERED || error == Errors.STALE_BROKER_EPOCH;
            heartbeatIn(heartbeatIntervalMs.getAsInt());
            return;
        }
        lastError = Errors.NONE;
        for (int i = 0; i < renewed; i++) {
            renewals.remove(0).complete(null);
        }
        received = new Received(List.copyOf(answer.unknownTaggedFields()), Clock.SYSTEM.nanos());
        acknowledgedDirectories.addAll(request.offlineLogDirs());
        boolean wasFenced = fenced;
        fenced = answer.isFenced();
        boolean progressWanted = advance(answer, wasFenced);
        if (request.wantShutDown() && noticeMs > 0) {
            giveNotice();
        } else {
            scheduleNext(progressWanted);
        }
    }

    /** The leaderships have moved. No heartbeat is sent for now, because the next one would get this broker fenced. */
    private void giveNotice() {
        isInNotice = true;
        executor.after(noticeMs, () -> {
            isInNotice = false;
            noticeMs = 0;
            heartbeat();
        });
    }

    /** Handles a response. Returns whether the controller still has to react to something. */
    private boolean advance(BrokerHeartbeatResponseData answer, boolean wasFenced) {
        switch (state) {
            case STARTING -> {
                if (!answer.isCaughtUp()) {
                    return true;
                }
                state = State.RECOVERY;
                impatient = 0;
                caughtUp.complete(null);
                return ready;
            }
            case RECOVERY -> {
                // The response may arrive before the change of metadata that unfences this broker. Until then, its
                // clients would not find it.
                if (answer.isFenced() || isFencedInImage()) {
                    return ready;
                }
                state = State.RUNNING;
                impatient = 0;
                // Kafka's words, for which programs wait that start brokers in containers.
                LOG.info("Transitioning from RECOVERY to RUNNING: broker {} is unfenced", brokerId);
                unfenced.complete(null);
                return false;
            }
            case RUNNING -> {
                if (answer.isFenced() != wasFenced) {
                    LOG.warn("broker {} was {} by the controller", brokerId, answer.isFenced() ? "fenced" : "unfenced");
                }
                return answer.isFenced() != fenceWanted;
            }
            case PENDING_CONTROLLED_SHUTDOWN -> {
                if (answer.shouldShutDown()) {
                    end();
                }
                return true;
            }
            case NOT_RUNNING, SHUTTING_DOWN -> {
                return false;
            }
        }
        throw new IllegalStateException("unknown state " + state);
    }

    private boolean isFencedInImage() {
        BrokerView self = image.get().broker(brokerId);
        return self == null || self.fenced();
    }

    private void scheduleNext(boolean progressWanted) {
        if (state == State.SHUTTING_DOWN) {
            return;
        }
        if (sendAgain) {
            heartbeat();
        } else if (progressWanted && impatient < MAX_IMPATIENT_HEARTBEATS) {
            impatient++;
            heartbeatIn(IMPATIENT_HEARTBEAT_MS);
        } else {
            if (!progressWanted) {
                impatient = 0;
            }
            int usualMs = heartbeatIntervalMs.getAsInt();
            heartbeatIn(progressWanted ? Math.min(usualMs, 10 * IMPATIENT_HEARTBEAT_MS) : usualMs);
        }
    }

    @Override
    public CompletionStage<Void> caughtUp() {
        return caughtUp.minimalCompletionStage();
    }

    @Override
    public CompletionStage<Void> readyToUnfence() {
        executor.run(() -> {
            ready = true;
            impatient = 0;
            heartbeat();
        });
        return unfenced.minimalCompletionStage();
    }

    @Override
    public void wantFence(boolean wanted) {
        executor.run(() -> {
            if (fenceWanted != wanted) {
                fenceWanted = wanted;
                impatient = 0;
                heartbeat();
            }
        });
    }

    @Override
    public CompletionStage<Void> renewSession() {
        CompletableFuture<Void> renewal = new CompletableFuture<>();
        executor.run(() -> {
            renewals.add(renewal);
            heartbeat();
        });
        return renewal.minimalCompletionStage();
    }

    @Override
    public void attach(RawTaggedField field) {
        executor.run(() -> {
            if (!field.equals(attached.put(field.tag(), field))) {
                heartbeat();
            }
        });
    }

    @Override
    public List<RawTaggedField> received() {
        Received last = received;
        boolean isFresh = Clock.SYSTEM.nanos() - last.atNanos()
                <= TimeUnit.MILLISECONDS.toNanos(2L * heartbeatIntervalMs.getAsInt());
        return isFresh ? last.fields() : List.of();
    }

    @Override
    public CompletionStage<Void> beginControlledShutdown(long noticeMs) {
        executor.run(() -> {
            if (state == State.PENDING_CONTROLLED_SHUTDOWN || state == State.SHUTTING_DOWN) {
                return;
            }
            // The controller may have unfenced it although it has not heard of that yet.
            if (state == State.RUNNING || ready) {
                state = State.PENDING_CONTROLLED_SHUTDOWN;
                this.noticeMs = noticeMs;
                impatient = 0;
                heartbeat();
            } else {
                end();
            }
        });
        return letGo.minimalCompletionStage();
    }

    private void end() {
        state = State.SHUTTING_DOWN;
        letGo.complete(null);
    }

    /** Stops the heartbeats. All that waits for progress fails. */
    public void close() {
        ControlPlaneException closed = new ControlPlaneException(
                Reason.NOT_RUNNING,
                "the control plane was closed while broker " + brokerId + " was "
                        + state.name().toLowerCase(Locale.ROOT));
        registration.refuse(closed.reason(), String.valueOf(closed.getMessage()));
        fail(closed);
    }

    @Override
    public long brokerEpoch() {
        return brokerEpoch;
    }

    @Override
    public State state() {
        return state;
    }

    @Override
    public boolean fenced() {
        return fenced;
    }

    @Override
    public void cordon(Set<Uuid> directoryIds) {
        executor.run(() -> {
            if (!cordonedDirectories.equals(directoryIds)) {
                cordonedDirectories = Set.copyOf(directoryIds);
                heartbeat();
            }
        });
    }

    @Override
    public void directoryFailed(Uuid directoryId, long timeoutMs) {
        executor.run(() -> {
            failedDirectories.add(directoryId);
            heartbeat();
        });
        executor.after(timeoutMs, () -> {
            if (state != State.SHUTTING_DOWN && !acknowledgedDirectories.contains(directoryId)) {
                faults.fatal("failed directory")
                        .handleFault(
                                "no controller has taken notice of " + directoryId + " within " + timeoutMs + " ms");
            }
        });
    }
}
