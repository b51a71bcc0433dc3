package io.highwater.itests.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Sends one {@link Shape} after the other to a node, as large and as often as hurts most, and checks the node. */
final class RequestWalk {
    private static final int SAMPLE_MS = 500;

    /** A request counts as waiting if the node is idle in so many samples in a row. That decides how many are sent. */
    private static final int IDLE_SAMPLES = 3;

    /** Then the bystander asks, although a request of a crowd has no response yet. */
    private static final int CROWD_MS = 1_500;

    /** Against hangs. */
    private static final int MAX_WORK_MS = 90_000;

    private static final int MANY = 40;
    private static final int FEW = 3;

    /** Unread responses of this size together are more than the node's memory. */
    private static final long UNREAD_BYTES = 300L << 20;

    /** Few, because each request of a session works on all of its partitions. */
    private static final int PARTITIONS_OF_SESSION = 40;

    private static final int SESSIONS = 20;

    /** For 800 partitions. With a copy of a long id in each, they would take 25 MiB. */
    private static final long MAX_SESSIONS_BYTES = 10L << 20;

    private static final long MAX_LOG_BYTES = 2 << 20;
    private static final long MAX_LOG_BYTES_PER_SECOND = 32 << 10;

    private final BusyNode node;
    private final UsualValues usual;
    private final List<RawConnection> open = new ArrayList<>();

    /** By {@link Shape#kind}: the length that was accepted last, from which the next search begins. */
    private final Map<String, Integer> fitted = new HashMap<>();

    private int members;

    /** Who sends a shape, and where. */
    record Step(Shape shape, boolean isToController, String user) {
        @Override
        public String toString() {
            return shape + (shape.version() == shape.api().latestVersion() ? " (newest)" : "") + ", to the "
                    + (isToController ? "controller" : "broker") + " as " + user;
        }
    }

    RequestWalk(BusyNode node) {
        this.node = node;
        this.usual = new UsualValues(node.topicId());
    }

    /** Returns what the node did, in words. */
    String take(Step step) throws Exception {
        long logBytes = node.logBytes();
        long startNanos = System.nanoTime();
        try {
            String outcome = sendLargest(step);
            if (step.shape().array().isEmpty() && step.shape().sessionEpochField() != null) {
                growSessions(step, 2);
                long heapBytes = node.heapBytes();
                growSessions(step, SESSIONS);
                assertThat(node.heapBytes() - heapBytes)
                        .as("the heap of %d more sessions", SESSIONS)
                        .isLessThan(MAX_SESSIONS_BYTES);
            }
            node.assertBystanderIsServed();
            closeAll();
            node.awaitNoRequests();
            long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
            assertThat(node.logBytes() - logBytes)
                    .as("growth of the log")
                    .isLessThan(MAX_LOG_BYTES + seconds * MAX_LOG_BYTES_PER_SECOND);
            return outcome + ", " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) + " ms";
        } catch (Exception | AssertionError e) {
            throw new AssertionError(step + ": " + e + "\nThe node's log ends with:\n" + node.endOfLog(), e);
        } finally {
            closeAll();
        }
    }

    private void closeAll() throws IOException {
        for (RawConnection connection : open) {
            connection.close();
        }
        open.clear();
    }

    /** Halves the array until the node keeps the connection. Then several clients send that at once, and read nothing. */
    private String sendLargest(Step step) throws IOException {
        Shape shape = step.shape();
        ShapedRequest request = new ShapedRequest(shape, usual);
        int elements =
                Math.min(request.maxElements(), 2 * fitted.getOrDefault(shape.kind(), ShapedRequest.MAX_ELEMENTS));
        int sizeBytes = awaitSize(shape, send(step, request, elements));
        while (sizeBytes == RawConnection.CLOSED && elements > 1) {
            elements /= 2;
            sizeBytes = awaitSize(shape, send(step, request, elements));
        }
        if (sizeBytes == RawConnection.CLOSED) {
            return "closes the connection";
        }
        fitted.put(shape.kind(), elements);
        int more = sizeBytes == RawConnection.SILENT
                ? MANY
                : shape.version() < shape.api().latestVersion()
                        ? 0
                        : sizeBytes > UNREAD_BYTES / MANY ? (int) (UNREAD_BYTES / sizeBytes) : FEW;
        List<RawConnection> crowd = new ArrayList<>();
        for (int i = 0; i < more; i++) {
            crowd.add(send(step, request, elements));
        }
        int waitMs = CROWD_MS;
        for (RawConnection connection : crowd) {
            waitMs = connection.awaitSize(waitMs) == RawConnection.SILENT ? 1 : waitMs;
        }
        return elements + " elements: " + (sizeBytes == RawConnection.SILENT ? "waits" : sizeBytes + " bytes");
    }

    /** Silent only if the request waits. One that a slow node has not yet refused must not be sent by a crowd. */
    private int awaitSize(Shape shape, RawConnection connection) throws IOException {
        int idle = 0;
        for (int waitedMs = 0; waitedMs < MAX_WORK_MS; waitedMs += SAMPLE_MS) {
            CpuWatch cpu = node.watchCpu();
            int sizeBytes = connection.awaitSize(SAMPLE_MS);
            idle = shape.mayWait() && cpu.hasBeenIdle() ? idle + 1 : 0;
            if (sizeBytes != RawConnection.SILENT || idle == IDLE_SAMPLES) {
                return sizeBytes;
            }
        }
        throw new AssertionError("neither a response, nor the end of the connection");
    }

    private RawConnection send(Step step, ShapedRequest request, int elements) throws IOException {
        RawConnection connection = connect(step);
        Map<String, Object> fixed = new HashMap<>();
        if ("share_session_epoch".equals(step.shape().sessionEpochField())) {
            fixed.put("member_id", "m" + members++);
            call(connection, opening(step.shape()), fixed, 0, 0);
        }
        connection.send(request.frame(elements, fixed));
        return connection;
    }

    private static Shape opening(Shape shape) {
        return new Shape(shape.api(), shape.version(), "", Shape.Fill.DISTINCT, shape.hasLongIds());
    }

    /** Each request adds one partition to its session. Half of them exist. */
    private void growSessions(Step step, int sessions) throws IOException {
        for (int session = 0; session < sessions; session++) {
            RawConnection connection = connect(step);
            Map<String, Object> fixed = new HashMap<>(Map.of("member_id", "m" + members++));
            int first = session % 2 * BusyNode.PARTITIONS;
            ApiMessage response = call(connection, step.shape(), fixed, 0, first);
            for (int epoch = 1; epoch < PARTITIONS_OF_SESSION && response != null; epoch++) {
                if (response instanceof FetchResponseData fetch) {
                    fixed.put("session_id", fetch.sessionId());
                }
                response = call(connection, step.shape(), fixed, epoch, first + epoch);
            }
        }
    }

    /** A request of a session that does not wait. */
    private ApiMessage call(RawConnection connection, Shape shape, Map<String, Object> fixed, int epoch, int partition)
            throws IOException {
        Map<String, Object> all = new HashMap<>(fixed);
        all.putAll(Map.of(
                shape.sessionEpochField(),
                epoch,
                "max_wait_ms",
                0,
                "max_bytes",
                1,
                "partition",
                partition,
                "partition_index",
                partition));
        connection.send(new ShapedRequest(shape, usual).frame(1, all));
        return connection.receive(shape.api(), shape.version());
    }

    private RawConnection connect(Step step) throws IOException {
        RawConnection connection = new RawConnection(node.ports.get(step.isToController() ? 1 : 0), step.user());
        open.add(connection);
        return connection;
    }
}
