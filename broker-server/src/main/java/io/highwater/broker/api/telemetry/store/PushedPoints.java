package io.highwater.broker.api.telemetry.store;

import static org.apache.kafka.shaded.com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static org.apache.kafka.shaded.com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static org.apache.kafka.shaded.com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import io.highwater.broker.metrics.ClientSeries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.shaded.com.google.protobuf.CodedInputStream;

/**
 * The gauges and sums of one push, read from OpenTelemetry's {@code MetricsData}. Its generated classes would build the
 * whole tree first, which for a payload of empty messages takes many times its size. Fields may come in any order, so
 * some messages are read twice. One thread.
 */
final class PushedPoints {
    // The tags of fields in OpenTelemetry's metrics.proto and common.proto: the number, and the wire type.
    private static final int RESOURCE_METRICS = (1 << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int RESOURCE = (1 << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int RESOURCE_ATTRIBUTES = (1 << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int SCOPE_METRICS = (2 << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int METRICS = (2 << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int NAME = (1 << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int GAUGE = (5 << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int SUM = (7 << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int DATA_POINTS = (1 << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int TEMPORALITY = (2 << 3) | WIRETYPE_VARINT;
    private static final int IS_MONOTONIC = (3 << 3) | WIRETYPE_VARINT;
    private static final int AS_DOUBLE = (4 << 3) | WIRETYPE_FIXED64;
    private static final int AS_INT = (6 << 3) | WIRETYPE_FIXED64;
    private static final int POINT_ATTRIBUTES = (7 << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int KEY = (1 << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int VALUE = (2 << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int STRING_VALUE = (1 << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int BOOL_VALUE = (2 << 3) | WIRETYPE_VARINT;
    private static final int INT_VALUE = (3 << 3) | WIRETYPE_VARINT;
    private static final int DOUBLE_VALUE = (4 << 3) | WIRETYPE_FIXED64;

    private static final int DELTA = 1;

    private final Subscription subscription;
    private final int maxPoints;
    private final List<Point> points = new ArrayList<>();
    private int seen;
    private int unusable;

    /** @param isDelta whether the value is to be added to the previous one */
    record Point(ClientSeries.Key key, double value, boolean isDelta) {}

    /**
     * Reads the first {@code maxPoints} points.
     *
     * @throws IOException if the payload is no such message
     */
    PushedPoints(ByteBuffer payload, Subscription subscription, int maxPoints) throws IOException {
        this.subscription = subscription;
        this.maxPoints = maxPoints;
        CodedInputStream data = open(payload);
        while (find(data, RESOURCE_METRICS)) {
            readResource(data.readByteBuffer());
        }
    }

    List<Point> points() {
        return points;
    }

    /** Points beyond the limit. */
    int surplus() {
        return Math.max(0, seen - maxPoints);
    }

    /** Metrics of other types or outside the subscription, and points that {@link SeriesNames} refuses. */
    int unusable() {
        return unusable;
    }

    private void readResource(ByteBuffer message) throws IOException {
        Map<String, String> attributes = new HashMap<>();
        CodedInputStream resource = open(message);
        while (find(resource, RESOURCE)) {
            readAttributes(open(resource.readByteBuffer()), RESOURCE_ATTRIBUTES, attributes);
        }
        resource = open(message);
        while (find(resource, SCOPE_METRICS)) {
            CodedInputStream scope = open(resource.readByteBuffer());
            while (find(scope, METRICS)) {
                readMetric(open(scope.readByteBuffer()), attributes);
            }
        }
    }

    private void readMetric(CodedInputStream metric, Map<String, String> ofResource) throws IOException {
        String name = "";
        ByteBuffer message = null;
        boolean isSum = false;
        while (!metric.isAtEnd()) {
            switch (metric.readTag()) {
                case NAME -> name = metric.readString();
                case GAUGE, SUM -> {
                    isSum = metric.getLastTag() == SUM;
                    message = metric.readByteBuffer();
                }
                default -> skip(metric);
            }
        }
        if (message == null || !subscription.includes(name)) {
            unusable++;
            return;
        }
        boolean isDelta = false;
        boolean isCounter = false;
        CodedInputStream values = open(message);
        while (isSum && !values.isAtEnd()) {
            switch (values.readTag()) {
                case TEMPORALITY -> isDelta = values.readEnum() == DELTA;
                case IS_MONOTONIC -> isCounter = values.readBool();
                default -> skip(values);
            }
        }
        values = open(message);
        while (find(values, DATA_POINTS)) {
            if (++seen <= maxPoints) {
                readPoint(values.readByteBuffer(), name, isCounter, isDelta, ofResource);
            } else {
                skip(values);
            }
        }
    }

    private void readPoint(
            ByteBuffer message, String name, boolean isCounter, boolean isDelta, Map<String, String> ofResource)
            throws IOException {
        double value = Double.NaN;
        CodedInputStream point = open(message);
        while (!point.isAtEnd()) {
            switch (point.readTag()) {
                case AS_DOUBLE -> value = point.readDouble();
                case AS_INT -> value = (double) point.readSFixed64();
                default -> skip(point);
            }
        }
        if (!Double.isFinite(value)) {
            return; // what clients send for an average or a maximum without samples
        }
        Map<String, String> attributes = new HashMap<>(ofResource);
        readAttributes(open(message), POINT_ATTRIBUTES, attributes);
        ClientSeries.Key key = SeriesNames.keyOf(name, isCounter, attributes);
        if (key == null || (isCounter && value < 0)) {
            unusable++;
        } else {
            points.add(new Point(key, value, isDelta));
        }
    }

    /** Stops when there are too many for a series. */
    private static void readAttributes(CodedInputStream owner, int tag, Map<String, String> into) throws IOException {
        while (into.size() <= SeriesNames.MAX_LABELS && find(owner, tag)) {
            CodedInputStream attribute = open(owner.readByteBuffer());
            String key = "";
            String value = "";
            while (!attribute.isAtEnd()) {
                switch (attribute.readTag()) {
                    case KEY -> key = attribute.readString();
                    case VALUE -> value = textOf(open(attribute.readByteBuffer()));
                    default -> skip(attribute);
                }
            }
            into.put(key, value);
        }
    }

    /** Empty for lists, maps and bytes. */
    private static String textOf(CodedInputStream value) throws IOException {
        return switch (value.readTag()) {
            case STRING_VALUE -> value.readString();
            case BOOL_VALUE -> Boolean.toString(value.readBool());
            case INT_VALUE -> Long.toString(value.readInt64());
            case DOUBLE_VALUE -> Double.toString(value.readDouble());
            default -> "";
        };
    }

    /** The messages within it are views, not copies. */
    private static CodedInputStream open(ByteBuffer message) {
        CodedInputStream in = CodedInputStream.newInstance(message);
        in.enableAliasing(true);
        return in;
    }

    /** Moves to the value of the next field with this tag; false if there is none. */
    private static boolean find(CodedInputStream in, int tag) throws IOException {
        while (!in.isAtEnd()) {
            if (in.readTag() == tag) {
                return true;
            }
            skip(in);
        }
        return false;
    }

    /** The library refuses groups that are nested over 100 deep. */
    private static void skip(CodedInputStream in) throws IOException {
        if (!in.skipField(in.getLastTag())) {
            throw new IOException("a group ends that has not begun");
        }
    }
}
