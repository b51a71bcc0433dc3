package io.highwater.cli.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Makes the records of the demo. Their keys repeat, so that compaction bounds the customers. */
final class ShopRecords {
    /** Few enough that each order is written again before retention deletes it. */
    private static final int ORDERS = 10_000;

    private static final int CUSTOMERS = 97;
    private static final List<String> ITEMS =
            List.of("anchor", "compass", "lantern", "oar", "rope", "sail", "tide-table");
    private static final List<String> CITIES = List.of("Bergen", "Halifax", "Lagos", "Osaka", "Porto");

    private ShopRecords() {}

    static ProducerRecord<String, String> order(long number, long timeMs) {
        String key = String.format(Locale.ROOT, "order-%04d", number % ORDERS);
        String value = String.format(
                Locale.ROOT,
                "{\"order\":\"%s\",\"customer\":\"%s\",\"item\":\"%s\",\"quantity\":%d,\"placedAt\":\"%s\"}",
                key,
                customerKey(number),
                pick(ITEMS, number),
                1 + number % 4,
                Instant.ofEpochMilli(timeMs));
        return json(DemoCluster.ORDERS, timeMs, key, value);
    }

    static ProducerRecord<String, String> customer(long number, long timeMs) {
        String key = customerKey(number);
        String value = String.format(
                Locale.ROOT,
                "{\"customer\":\"%s\",\"city\":\"%s\",\"points\":%d}",
                key,
                pick(CITIES, number % CUSTOMERS),
                number / CUSTOMERS);
        return json(DemoCluster.CUSTOMERS, timeMs, key, value);
    }

    static ProducerRecord<String, String> pageView(long number, long timeMs) {
        String key = customerKey(number);
        String value =
                String.format(Locale.ROOT, "{\"customer\":\"%s\",\"page\":\"/items/%s\"}", key, pick(ITEMS, number));
        return json(DemoCluster.PAGE_VIEWS, timeMs, key, value);
    }

    /** The order may come from a user's own producer, so it is not parsed. */
    static ProducerRecord<String, String> payment(ConsumerRecord<String, String> order, String status, long timeMs) {
        String value = String.format(
                Locale.ROOT,
                "{\"status\":\"%s\",\"cents\":%d,\"currency\":\"EUR\"}",
                status,
                500 + order.offset() % 90 * 50);
        return json(DemoCluster.PAYMENTS, timeMs, order.key(), value);
    }

    private static ProducerRecord<String, String> json(String topic, long timeMs, String key, String value) {
        ProducerRecord<String, String> record = new ProducerRecord<>(topic, null, timeMs, key, value);
        record.headers()
                .add("content-type", "application/json".getBytes(UTF_8))
                .add(
                        "trace-id",
                        String.format(Locale.ROOT, "%08x", (key + timeMs).hashCode())
                                .getBytes(UTF_8));
        return record;
    }

    private static String customerKey(long number) {
        return String.format(Locale.ROOT, "customer-%02d", number % CUSTOMERS);
    }

    private static String pick(List<String> words, long number) {
        return words.get((int) (number % words.size()));
    }
}
