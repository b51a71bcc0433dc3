package io.highwater.broker.api.telemetry.store;

import static io.highwater.broker.api.telemetry.store.ProtobufReader.BYTES;
import static io.highwater.broker.api.telemetry.store.ProtobufReader.FIXED64;
import static io.highwater.broker.api.telemetry.store.ProtobufReader.VARINT;

import io.highwater.broker.metrics.ClientSeries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The gauges and sums of one push, read from OpenTelemetry's {@code MetricsData}. One thread. */
final class PushedPoints {
    // The numbers of fields in OpenTelemetry's metrics.proto and common.proto.
    private static final int RESOURCE_METRICS = 1;
    private static final int RESOURCE = 1;
    private static final int RESOURCE_ATTRIBUTES = 1;
    private static final int SCOPE_METRICS = 2;
    private static final int METRICS = 2;
    private static final int NAME = 1;
    private static final int GAUGE = 5;
    private static final int SUM = 7;
    private static final int DATA_POINTS = 1;
    private static final int TEMPORALITY = 2;
    private static final int IS_MONOTONIC = 3;
    private static final int AS_DOUBLE = 4;
    private static final int AS_INT = 6;
    private static final int POINT_ATTRIBUTES = 7;
    private static final int KEY = 1;
    private static final int VALUE = 2;
    private static final int STRING_VALUE = 1;
    private static final int BOOL_VALUE = 2;
    private static final int INT_VALUE = 3;
    private static final int DOUBLE_VALUE = 4;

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
        ProtobufReader data = new ProtobufReader(payload);
        while (data.next(RESOURCE_METRICS)) {
            readResource(data.message());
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

    private void readResource(ProtobufReader resource) throws IOException {
        Map<String, String> attributes = new HashMap<>();
        while (resource.next(RESOURCE)) {
            readAttributes(resource.message(), RESOURCE_ATTRIBUTES, attributes);
        }
        resource.rewind();
        while (resource.next(SCOPE_METRICS)) {
            ProtobufReader scope = resource.message();
            while (scope.next(METRICS)) {
                readMetric(scope.message(), attributes);
            }
        }
    }

    private void readMetric(ProtobufReader metric, Map<String, String> ofResource) throws IOException {
        String name = "";
        ProtobufReader values = null;
        boolean isSum = false;
        while (metric.next()) {
            if (metric.is(NAME, BYTES)) {
                name = metric.text();
            } else if (metric.is(GAUGE, BYTES) || metric.is(SUM, BYTES)) {
                values = metric.message();
                isSum = metric.is(SUM, BYTES);
            }
        }
        if (values == null || !subscription.includes(name)) {
            unusable++;
            return;
        }
        boolean isDelta = false;
        boolean isCounter = false;
        while (isSum && values.next()) {
            isDelta |= values.is(TEMPORALITY, VARINT) && values.number() == DELTA;
            isCounter |= values.is(IS_MONOTONIC, VARINT) && values.number() != 0;
        }
        values.rewind();
        while (values.next(DATA_POINTS)) {
            if (++seen <= maxPoints) {
                readPoint(values.message(), name, isCounter, isDelta, ofResource);
            }
        }
    }

    private void readPoint(
            ProtobufReader point, String name, boolean isCounter, boolean isDelta, Map<String, String> ofResource)
            throws IOException {
        double value = Double.NaN;
        while (point.next()) {
            if (point.is(AS_DOUBLE, FIXED64)) {
                value = Double.longBitsToDouble(point.number());
            } else if (point.is(AS_INT, FIXED64)) {
                value = (double) point.number();
            }
        }
        if (!Double.isFinite(value)) {
            return; // what clients send for an average or a maximum without samples
        }
        point.rewind();
        Map<String, String> attributes = new HashMap<>(ofResource);
        readAttributes(point, POINT_ATTRIBUTES, attributes);
        ClientSeries.Key key = SeriesNames.keyOf(name, isCounter, attributes);
        if (key == null || (isCounter && value < 0)) {
            unusable++;
        } else {
            points.add(new Point(key, value, isDelta));
        }
    }

    /** Stops when there are too many for a series. */
    private static void readAttributes(ProtobufReader owner, int field, Map<String, String> into) throws IOException {
        while (into.size() <= SeriesNames.MAX_LABELS && owner.next(field)) {
            ProtobufReader attribute = owner.message();
            String key = "";
            String value = "";
            while (attribute.next()) {
                if (attribute.is(KEY, BYTES)) {
                    key = attribute.text();
                } else if (attribute.is(VALUE, BYTES)) {
                    value = textOf(attribute.message());
                }
            }
            into.put(key, value);
        }
    }

    /** Empty for lists, maps and bytes. */
    private static String textOf(ProtobufReader value) throws IOException {
        while (value.next()) {
            if (value.is(STRING_VALUE, BYTES)) {
                return value.text();
            } else if (value.is(BOOL_VALUE, VARINT)) {
                return Boolean.toString(value.number() != 0);
            } else if (value.is(INT_VALUE, VARINT)) {
                return Long.toString(value.number());
            } else if (value.is(DOUBLE_VALUE, FIXED64)) {
                return Double.toString(Double.longBitsToDouble(value.number()));
            }
        }
        return "";
    }
}
