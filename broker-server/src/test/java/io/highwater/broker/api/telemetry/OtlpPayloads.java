package io.highwater.broker.api.telemetry;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Gauge;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Sum;
import org.apache.kafka.shaded.io.opentelemetry.proto.resource.v1.Resource;

/** Writes payloads with the generated classes of Kafka's Java client. */
public final class OtlpPayloads {
    private OtlpPayloads() {}

    static byte[] payload(Metric... metrics) {
        return payload(List.of(), metrics);
    }

    public static byte[] payload(List<KeyValue> ofResource, Metric... metrics) {
        return MetricsData.newBuilder()
                .addResourceMetrics(ResourceMetrics.newBuilder()
                        .setResource(Resource.newBuilder().addAllAttributes(ofResource))
                        .addScopeMetrics(ScopeMetrics.newBuilder().addAllMetrics(List.of(metrics))))
                .build()
                .toByteArray();
    }

    static byte[] manyGauges(int count) {
        return payload(IntStream.range(0, count)
                .mapToObj(i -> gauge("many", i, "number", Integer.toString(i)))
                .toArray(Metric[]::new));
    }

    public static Metric gauge(String name, double value, String... labels) {
        return Metric.newBuilder()
                .setName(name)
                .setGauge(Gauge.newBuilder()
                        .addDataPoints(
                                NumberDataPoint.newBuilder().setAsDouble(value).addAllAttributes(attributes(labels))))
                .build();
    }

    public static Metric counter(String name, long value, boolean isDelta) {
        return Metric.newBuilder()
                .setName(name)
                .setSum(Sum.newBuilder()
                        .setIsMonotonic(true)
                        .setAggregationTemporality(
                                isDelta
                                        ? AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA
                                        : AggregationTemporality.AGGREGATION_TEMPORALITY_CUMULATIVE)
                        .addDataPoints(NumberDataPoint.newBuilder().setAsInt(value)))
                .build();
    }

    public static List<KeyValue> attributes(String... labels) {
        return IntStream.range(0, labels.length / 2)
                .mapToObj(i -> KeyValue.newBuilder()
                        .setKey(labels[2 * i])
                        .setValue(AnyValue.newBuilder().setStringValue(labels[2 * i + 1]))
                        .build())
                .toList();
    }
}
