package io.highwater.cli.backup;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * The settings of a topic in a running cluster.
 *
 * @param ofBrokers the names of the defaults that the answering broker has been given
 */
record ShownSettings(Map<String, String> own, Set<String> ofBrokers) {
    /** By name. Leaves out topics that were just deleted, and adds those to {@code denied} that the login may not see. */
    static Map<String, ShownSettings> read(Admin admin, List<String> topics, Set<String> denied)
            throws ExecutionException, InterruptedException {
        Map<String, ShownSettings> found = new TreeMap<>();
        var answers = admin.describeConfigs(
                topics.stream().map(ShownSettings::resourceOf).toList(),
                new DescribeConfigsOptions().includeSynonyms(true));
        for (var each : answers.values().entrySet()) {
            try {
                found.put(each.getKey().name(), of(each.getValue().get()));
            } catch (ExecutionException e) {
                if (e.getCause() instanceof TopicAuthorizationException) {
                    denied.add(each.getKey().name());
                } else if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                    throw e;
                }
            }
        }
        return found;
    }

    static ConfigResource resourceOf(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    private static ShownSettings of(Config config) {
        Map<String, String> own = new HashMap<>();
        Set<String> ofBrokers = new HashSet<>();
        for (ConfigEntry entry : config.entries()) {
            if (entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG && entry.value() != null) {
                own.put(entry.name(), entry.value());
            }
            entry.synonyms().stream()
                    .filter(synonym -> synonym.source() != ConfigSource.DEFAULT_CONFIG
                            && synonym.source() != ConfigSource.DYNAMIC_TOPIC_CONFIG)
                    .forEach(synonym -> ofBrokers.add(synonym.name()));
        }
        return new ShownSettings(own, ofBrokers);
    }
}
