package io.highwater.itests.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.Setting;
import io.highwater.broker.config.SettingTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.jspecify.annotations.Nullable;

/**
 * Records files with which a release starts, each with as many unusual values as it accepts. They cover the features
 * that a node can do without, where a setting may have no effect in one release and get one in the next.
 */
final class SettingsFiles {
    static final String FOLDER = "settings";

    private static final String OF_FEATURES =
            "(?!highwater\\.).*(share\\.|streams\\.|remote\\.|metric|telemetry|deadletter).*"
                    + "|highwater\\.(balance|disk|group|http\\.(login|records)|produce)\\..*|leader\\.imbalance\\..*"
                    + "|highwater\\.backup\\.(keep|bytes.*)|highwater\\.(schema|transaction)\\..*";

    private static final Map<String, Function<Setting, @Nullable String>> VALUES = Map.of(
            "negative", setting -> isNumber(setting) ? "-1" : null,
            "small", setting -> isNumber(setting) ? "1" : null,
            "large", setting -> isNumber(setting) && !setting.name().contains("thread") ? "10000" : null,
            "foreign", SettingsFiles::foreign);

    private SettingsFiles() {}

    static List<Path> of(Release release) throws IOException {
        try (Stream<Path> files = Files.list(release.file(FOLDER))) {
            return files.sorted().toList();
        }
    }

    static void record(Build build, Release release, Path scratch) throws Exception {
        Path folder = Files.createDirectories(release.file(FOLDER)).toAbsolutePath();
        List<String> arguments = new ArrayList<>(List.of(scratch.toString()));
        for (var kind : VALUES.entrySet()) {
            List<String> lines = new ArrayList<>();
            for (Setting setting : SettingTable.BROKER.all()) {
                String value = kind.getValue().apply(setting);
                if (value != null && setting.name().matches(OF_FEATURES)) {
                    lines.add(setting.name() + "=" + value);
                }
            }
            arguments.add(Files.write(folder.resolve(kind.getKey() + ".properties"), lines)
                    .toString());
        }
        Path log = scratch.resolve("trials.log");
        Process trials = build.test(SettingsTrial.class, arguments)
                .redirectOutput(log.toFile())
                .start();
        assertThat(trials.waitFor()).as(log.toString()).isZero();
    }

    private static @Nullable String foreign(Setting setting) {
        if (setting.type() == ConfigDef.Type.BOOLEAN) {
            return Boolean.toString(!Boolean.parseBoolean(setting.defaultText()));
        }
        if (setting.name().equals("highwater.balance.leader.racks")) {
            return "missing:nowhere";
        }
        return isNumber(setting) ? null : "com.example.Missing";
    }

    private static boolean isNumber(Setting setting) {
        return switch (setting.type()) {
            case SHORT, INT, LONG, DOUBLE -> true;
            default -> false;
        };
    }
}
