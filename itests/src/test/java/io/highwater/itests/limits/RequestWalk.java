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
    /** After this time without a response, a request counts as waiting. That only decides how many more are sent. */
    private static final int WAITS_AFTER_MS = 1_500;

    /** Against hangs. */
    private static final int MAX_WORK_MS = 90_000;

    private static final int MANY = 40;
    private static final int FEW = 3;

    /** Unread responses of this size together are more than the node's memory. */
    private static final long UNREAD_BYTES = 300L << 20;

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
                growSessions(step, 4);
                assertThat(node.heapBytes() - heapBytes)
                        .as("the heap of four more sessions")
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
        int elements = Math.min(
                new ShapedRequest(shape, usual, Map.of()).maxElements(),
                2 * fitted.getOrDefault(shape.kind(), ShapedRequest.MAX_ELEMENTS));
        int sizeBytes = send(step, elements).awaitSize(WAITS_AFTER_MS);
        while (sizeBytes == RawConnection.CLOSED && elements > 1) {
            elements /= 2;
            sizeBytes = send(step, elements).awaitSize(WAITS_AFTER_MS);
        }
        if (sizeBytes == RawConnection.CLOSED) {
            return "closes the connection";
        }
        fitted.put(shape.kind(), elements);
        if (sizeBytes == RawConnection.SILENT && !shape.mayWait()) {
            sizeBytes = open.get(open.size() - 1).awaitSize(MAX_WORK_MS);
            assertThat(sizeBytes).as("a response, or the end of the connection").isNotEqualTo(RawConnection.SILENT);
        }
        int more = sizeBytes == RawConnection.SILENT
                ? MANY
                : shape.version() < shape.api().latestVersion()
                        ? 0
                        : sizeBytes > UNREAD_BYTES / MANY ? (int) (UNREAD_BYTES / sizeBytes) : FEW;
        List<RawConnection> crowd = new ArrayList<>();
        for (int i = 0; i < more; i++) {
            crowd.add(send(step, elements));
        }
        int waitMs = WAITS_AFTER_MS;
        for (RawConnection connection : crowd) {
            waitMs = connection.awaitSize(waitMs) == RawConnection.SILENT ? 1 : waitMs;
        }
        return elements + " elements: " + (sizeBytes == RawConnection.SILENT ? "waits" : sizeBytes + " bytes");
    }

    private RawConnection send(Step step, int elements) throws IOException {
        RawConnection connection = connect(step);
        Map<String, Object> fixed = new HashMap<>();
        if ("share_session_epoch".equals(step.shape().sessionEpochField())) {
            fixed.put("member_id", "m" + members++);
            call(connection, opening(step.shape()), fixed, 0, 0);
        }
        connection.send(new ShapedRequest(step.shape(), usual, fixed).frame(elements));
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
            for (int epoch = 1; epoch < BusyNode.PARTITIONS && response != null; epoch++) {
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
        connection.send(new ShapedRequest(shape, usual, all).frame(1));
        return connection.receive(shape.api(), shape.version());
    }

    private RawConnection connect(Step step) throws IOException {
        RawConnection connection = new RawConnection(node.ports.get(step.isToController() ? 1 : 0), step.user());
        open.add(connection);
        return connection;
    }
}
