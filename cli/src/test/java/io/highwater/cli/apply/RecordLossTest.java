package io.highwater.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecordLossTest {
    private static final Map<String, List<String>> VALUES = Map.of(
            "cleanup.policy", List.of("", "delete", "compact", "compact,delete"),
            "retention.ms", List.of("-1", "0", "10"),
            "retention.bytes", List.of("-1", "0", "10"),
            "delete.retention.ms", List.of("0", "10"),
            "min.compaction.lag.ms", List.of("0", "10"));

    @Test
    void aChangeIsALossExactlyIfSomeRecordGoesThatHadStayed() {
        List<Map<String, String>> all = List.of(Map.of());
        for (var setting : VALUES.entrySet()) {
            List<Map<String, String>> more = new ArrayList<>();
            all.forEach(some -> setting.getValue().forEach(value -> more.add(with(some, setting.getKey(), value))));
            all = more;
        }
        for (Map<String, String> before : all) {
            for (Map<String, String> after : all) {
                RecordLoss loss = new RecordLoss(before, after);
                assertThat(VALUES.keySet().stream().anyMatch(name -> loss.by(name) != null))
                        .as("%s to %s", before, after)
                        .isEqualTo(!removed(before).containsAll(removed(after)));
            }
        }
    }

    @Test
    void endingTieringAndAllowingUncleanElectionsAreLosses() {
        Map.of("remote.storage.enable", "true", "unclean.leader.election.enable", "false")
                .forEach((name, safe) -> {
                    Map<String, String> keeping = Map.of(name, safe);
                    Map<String, String> losing = Map.of(name, safe.equals("true") ? "FALSE" : "TRUE");
                    assertThat(new RecordLoss(keeping, losing).by(name)).isNotNull();
                    assertThat(new RecordLoss(losing, keeping).by(name)).isNull();
                    assertThat(new RecordLoss(keeping, Map.of()).by(name)).isNotNull();
                });
    }

    @Test
    void aDefaultThatCannotBeReadMayBeALoss() {
        Map<String, String> before = Map.of("cleanup.policy", "delete", "retention.ms", "10");

        assertThat(new RecordLoss(before, Map.of("cleanup.policy", "delete")).by("retention.ms"))
                .isNotNull();
        assertThat(new RecordLoss(before, Map.of("retention.ms", "10")).by("cleanup.policy"))
                .isNotNull();
    }

    /** Each rule that removes a record of a small and of a large age, or distance from the end. */
    private static List<String> removed(Map<String, String> settings) {
        List<String> removed = new ArrayList<>();
        settings.forEach((name, value) -> {
            String policy = name.startsWith("retention") ? "delete" : "compact";
            for (int age : List.of(5, 15)) {
                if (!name.equals("cleanup.policy")
                        && settings.get("cleanup.policy").contains(policy)
                        && !value.equals("-1")
                        && age > Integer.parseInt(value)) {
                    removed.add(name + age);
                }
            }
        });
        return removed;
    }

    private static Map<String, String> with(Map<String, String> settings, String name, String value) {
        Map<String, String> more = new HashMap<>(settings);
        more.put(name, value);
        return more;
    }
}
