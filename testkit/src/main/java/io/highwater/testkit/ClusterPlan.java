package io.highwater.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The calls of a {@link HighwaterTestCluster.Builder} as words, so that another JVM can make them. */
record ClusterPlan(List<String> words) {
    /** Logins, TLS and Kafka's plugins can need login modules, providers or system properties of the test's JVM. */
    private static final Pattern OF_THE_TEST =
            Pattern.compile("(?i)class(?!ic)|reporters|assignors|providers|sasl|ssl");

    private static final String BROKERS = "brokers";
    private static final String TOPIC = "topic";
    private static final String SETTING = "setting";
    private static final String KAFKA_3 = "kafka-3";
    private static final int WORDS_OF_CALL = 3;

    ClusterPlan() {
        this(new ArrayList<>());
    }

    ClusterPlan brokers(int count, int firstId) {
        return add(BROKERS, count, firstId);
    }

    ClusterPlan topicsAsInKafka3() {
        return add(KAFKA_3, "", "");
    }

    ClusterPlan topic(String name, int partitions) {
        return add(TOPIC, name, partitions);
    }

    ClusterPlan config(String name, String value) {
        return add(SETTING, name, value);
    }

    /** @param broker counts from 1 */
    ClusterPlan config(int broker, String name, String value) {
        return add(Integer.toString(broker), name, value);
    }

    boolean needsTheJvmOfTheTest() {
        return calls().stream()
                .anyMatch(call -> !call.get(0).equals(TOPIC)
                        && OF_THE_TEST.matcher(call.toString()).find());
    }

    /** In this JVM. */
    HighwaterTestCluster start() {
        HighwaterTestCluster.Builder builder = HighwaterTestCluster.builder();
        for (List<String> call : calls()) {
            String first = call.get(1);
            String second = call.get(2);
            switch (call.get(0)) {
                case BROKERS -> {
                    builder.brokers(Integer.parseInt(first)).firstId(Integer.parseInt(second));
                    if (Integer.parseInt(first) > 1) {
                        builder.separateController(); // Spring's controllers and ZooKeeper outlive their brokers too
                    }
                }
                case KAFKA_3 -> builder.topicsAsInKafka3();
                case TOPIC -> builder.topic(first, Integer.parseInt(second));
                case SETTING -> builder.config(first, second);
                default -> builder.config(Integer.parseInt(call.get(0)), first, second);
            }
        }
        return builder.start();
    }

    private List<List<String>> calls() {
        List<List<String>> calls = new ArrayList<>();
        for (int from = 0; from < words.size(); from += WORDS_OF_CALL) {
            calls.add(words.subList(from, from + WORDS_OF_CALL));
        }
        return calls;
    }

    private ClusterPlan add(String kind, Object first, Object second) {
        words.addAll(List.of(kind, first.toString(), second.toString()));
        return this;
    }
}
