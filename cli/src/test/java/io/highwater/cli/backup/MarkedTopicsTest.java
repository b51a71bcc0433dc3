package io.highwater.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.backup.store.BackupId;
import io.highwater.broker.backup.store.ProtectiveSettings;
import io.highwater.broker.backup.store.TopicRestoreMark;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.server.config.QuotaConfig;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MarkedTopicsTest {
    private static final BackupId BACKUP = new BackupId(1_798_586_100, "fa2b3c4d");
    private static final ProtectiveSettings NONE = new ProtectiveSettings(Map.of());
    private static final Map<String, String> OFF = Map.of("retention.ms", "-1", "retention.bytes", "-1");

    @Test
    void kafkaTakesEachMarkAndFinishGetsItsSettingsOnlyIfItIsWritten() {
        for (Map<String, String> suspended : allSuspended()) {
            for (boolean isWritten : List.of(true, false)) {
                TopicRestoreMark mark = new TopicRestoreMark(BACKUP, isWritten, suspended, NONE);
                Map<String, String> own = marked(mark.asSetting());

                MarkedTopics found = find(own, Set.of(), null);

                assertThat(new LogConfig(own).getList(QuotaConfig.FOLLOWER_REPLICATION_THROTTLED_REPLICAS_CONFIG))
                        .allMatch(entry -> Integer.parseInt(entry.split(":", -1)[0]) > 2_000_000_000
                                && Integer.parseInt(entry.split(":", -1)[1]) >= 0);
                assertThat(TopicRestoreMark.in(own)).isEqualTo(mark);
                if (isWritten) {
                    assertThat(found.faults).isEmpty();
                    assertThat(found.ready.get(0).settings()).isEqualTo(suspended);
                } else {
                    assertThat(found.ready).isEmpty();
                    assertThat(found.faults).singleElement().asString().contains("not complete", BACKUP.toString());
                }
            }
        }
    }

    @Test
    void aStoredMarkKeepsItsMeaningAndRealThrottlesStay() {
        String stored = "2100000000:1,2100000010:1798586100,2100000020:2049653837,2100000021:1,2100000030:60000";

        MarkedTopics found = find(marked("0:1, " + stored + ",1:2"), Set.of(), BACKUP.toString());

        assertThat(found.ready.get(0).settings())
                .isEqualTo(Map.of("retention.ms", "60000", TopicRestoreMark.SETTING, "0:1,1:2"));
        assertThat(find(marked(stored), Set.of(), "20200101T000000Z-1a2b3c4d").hints())
                .singleElement()
                .asString()
                .contains("another backup: orders");
    }

    @Test
    void otherListsAreNoMark() {
        for (String list : List.of(
                "", "*", "0:1", "2100000000:1", "2100000000:0,2100000011:9999999999,2100000020:1", "2100000000:x")) {
            assertThat(find(marked(list), Set.of(), null).names).as(list).isEmpty();
        }
    }

    @Test
    void brokersThatLackTheOriginalsLongRetentionGetNoTopicUnlessItHasItsOwnNow() {
        Map.of("log.retention.ms", "-1", "log.cleanup.policy", "compact").forEach((name, value) -> {
            ProtectiveSettings original = new ProtectiveSettings(Map.of(name, value));
            Map<String, String> own = marked(new TopicRestoreMark(BACKUP, true, Map.of(), original).asSetting());

            assertThat(find(own, Set.of(), null).ready).isEmpty();
            assertThat(find(own, Set.of(), null).faults)
                    .singleElement()
                    .asString()
                    .contains(name + "=" + value);
            assertThat(find(own, Set.of(name), null).ready).hasSize(1);
            own.put("retention.ms", "5");
            assertThat(find(own, Set.of(), null).ready).hasSize(1);
        });
    }

    @Test
    void whatRelease06HasLeftIsNamedAndNotChanged() {
        Map<String, String> halfway = new HashMap<>(OFF);
        halfway.putAll(Map.of(
                "cleanup.policy", "delete",
                "max.message.bytes", "104857600",
                "message.timestamp.type", "CreateTime",
                "message.timestamp.before.max.ms", "9223372036854775807",
                "message.timestamp.after.max.ms", "9223372036854775807"));

        assertThat(find(halfway, Set.of(), null).faults)
                .singleElement()
                .asString()
                .contains("orders is not complete");
        assertThat(find(OFF, Set.of(), null).isEmpty()).isTrue();
        assertThat(find(OFF, Set.of(), null).hints()).singleElement().asString().contains("orders", "0.6");
    }

    private static List<Map<String, String>> allSuspended() {
        List<String> values = List.of("", "-1", "0", "86400000", "2147483648", "" + Long.MAX_VALUE);
        List<Map<String, String>> all = new ArrayList<>();
        for (String ms : values) {
            for (String bytes : values) {
                for (String tiered : List.of("", "true")) {
                    Map<String, String> settings = new HashMap<>(
                            Map.of("retention.ms", ms, "retention.bytes", bytes, "remote.storage.enable", tiered));
                    settings.values().removeIf(String::isEmpty);
                    all.add(settings);
                }
            }
        }
        return all;
    }

    private static Map<String, String> marked(String list) {
        Map<String, String> own = new HashMap<>(OFF);
        own.put(TopicRestoreMark.SETTING, list);
        return own;
    }

    private static MarkedTopics find(Map<String, String> own, Set<String> ofBrokers, @Nullable String id) {
        return new MarkedTopics(Map.of("orders", new ShownSettings(own, ofBrokers)), id);
    }
}
