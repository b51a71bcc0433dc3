package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.Fate;
import io.highwater.broker.config.ListenerChanges;
import io.highwater.broker.config.Setting;
import io.highwater.broker.config.SettingTable;
import io.highwater.controlplane.ControlPlane;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.tiering.Tiering;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;
import org.apache.kafka.coordinator.transaction.TransactionLogConfig;
import org.apache.kafka.raft.QuorumConfig;
import org.apache.kafka.server.config.DelegationTokenManagerConfigs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Compares the fates in the table of broker settings with the compiled code. */
class SettingFatesTest {
    /** Code that names settings without obeying them. */
    private static final Pattern ONLY_CHECKS = Pattern.compile(
            "/(api/configs|lint|cli|takeover)/|(Warnings|Contradictions|KnownNames|DynamicSettings|ListenerChanges|StartupSummary|PeerErrors)\\.|\\.(<clinit>|definitions|addClient\\w+Support)\\(");

    private static final List<CompiledMethod> CODE = new ArrayList<>();

    private final BrokerConfig config = BrokerConfig.load(
            null,
            Map.of(
                    "listeners",
                    "PLAINTEXT://:1",
                    "listener.security.protocol.map",
                    "PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT"));

    SettingFatesTest() throws IOException {}

    @BeforeAll
    static void readOurCodeAndThePartsOfKafkaThatItRuns() throws Exception {
        for (Class<?> module : List.of(Broker.class, ControlPlane.class, GroupCoordination.class, Tiering.class)) {
            CODE.addAll(CompiledMethod.beside(module, "io/highwater/"));
        }
        CODE.addAll(CompiledMethod.beside(SslConfigs.class, "common/(security|network)/"));
        CODE.addAll(CompiledMethod.beside(QuorumConfig.class, "kafka/raft/"));
        CODE.addAll(CompiledMethod.beside(GroupCoordinatorConfig.class, "coordinator/group/[A-Z]"));
        CODE.addAll(CompiledMethod.beside(ShareCoordinatorConfig.class, "coordinator/share/[A-Z]"));
        CODE.addAll(CompiledMethod.beside(TransactionLogConfig.class, "Config"));
        CODE.addAll(CompiledMethod.beside(DelegationTokenManagerConfigs.class, "DelegationTokenManagerConfigs"));
        CODE.removeIf(method -> ONLY_CHECKS.matcher(method.id).find());
    }

    @AfterAll
    static void forget() {
        CODE.clear();
    }

    @Test
    void everyObeyedSettingIsRead() {
        Set<String> called = new HashSet<>();
        CODE.forEach(method -> called.addAll(method.calls));
        Set<String> usedFields = new HashSet<>();
        CODE.stream()
                .filter(method -> called.contains(method.id) && !method.name.equals("<init>"))
                .forEach(method -> usedFields.addAll(method.readFields));
        Set<String> read = ofTopics();
        read.add("highwater.step.enabled"); // by the console, which is a module above this one
        read.add("highwater.schema.registry.url");

        for (CompiledMethod method : CODE) {
            // A class of settings reads them all. That counts only if the value is asked for.
            boolean onlyHolds = method.owner.endsWith("Config") || method.owner.endsWith("Configs");
            if (onlyHolds && method.name.equals("<init>")) {
                method.strings.stream()
                        .filter(text -> usedFields.contains(method.fieldAfter.get(text)))
                        .forEach(read::add);
            } else if (!onlyHolds || called.contains(method.id)) {
                read.addAll(method.strings);
            }
        }

        assertThat(obeyed().map(Setting::name).filter(name -> !read.contains(name)))
                .as("obeyed, but nothing reads them")
                .isEmpty();
    }

    @Test
    void everyObeyedDynamicSettingIsFollowed() {
        Set<String> followed = ofTopics();
        followed.addAll(DynamicGroupSettings.live(config).keySet());
        followed.addAll(SslConfigs.RECONFIGURABLE_CONFIGS);
        // These are not read by name: DynamicSettingsTest and LiveConfigTest change them.
        followed.addAll(List.of("listeners", "listener.security.protocol.map", "config.providers"));
        methodsWithCurrentSettings().forEach(method -> followed.addAll(method.strings));

        assertThat(obeyed().filter(setting -> setting.change() != Setting.Change.FIXED
                                && !followed.contains(setting.name())
                                && !reopensListener(setting))
                        .map(Setting::name))
                .as("dynamic, but nothing follows them")
                .isEmpty();
    }

    /** Followers of LiveConfig, methods that ask it, and the methods that they pass a configuration to. */
    private static Set<CompiledMethod> methodsWithCurrentSettings() {
        Map<String, CompiledMethod> byId = new HashMap<>();
        Deque<String> next = new ArrayDeque<>();
        for (CompiledMethod method : CODE) {
            if (!method.name.equals("<init>")) {
                byId.put(method.id, method);
            }
            next.addAll(method.followers);
            if (method.calls.stream().anyMatch(call -> call.contains("/LiveConfig.current("))) {
                next.add(method.id);
            }
        }
        Set<CompiledMethod> found = new HashSet<>();
        while (!next.isEmpty()) {
            CompiledMethod method = byId.get(next.remove());
            if (method != null && found.add(method)) {
                method.calls.stream()
                        .filter(call -> call.contains("/BrokerConfig"))
                        .forEach(next::add);
            }
        }
        return found;
    }

    private boolean reopensListener(Setting setting) {
        String value = setting.name().equals("ssl.client.auth") ? "required" : "7";
        return setting.change() == Setting.Change.BROKER
                && ListenerChanges.needsReopening(
                        config.listeners().get(0), config, config.withDynamic(Map.of(), Map.of(setting.name(), value)));
    }

    /** Those that logs get as the settings of their topics, anew after each change. */
    private static Set<String> ofTopics() {
        Set<String> names = new HashSet<>();
        SettingTable.TOPIC.all().stream()
                .filter(setting -> setting.fate().kind() == Fate.Kind.OBEYED)
                .forEach(setting -> setting.fallbacks().forEach(fallback -> names.add(fallback.name())));
        return names;
    }

    private static Stream<Setting> obeyed() {
        return SettingTable.BROKER.all().stream()
                .filter(setting -> setting.fate().kind() == Fate.Kind.OBEYED);
    }
}
