package io.highwater.itests.released;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.config.BrokerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Starts a single node with a file of settings. Also runs with the jars of each release, so it uses only what all have. */
final class SettingsTrial {
    private final Path scratch;

    private interface Attempt {
        void with(List<String> lines) throws IOException;
    }

    SettingsTrial(Path scratch) {
        this.scratch = scratch;
    }

    /** Removes the lines that this build refuses from files. The arguments are a scratch directory, and the files. */
    public static void main(String[] arguments) throws IOException {
        SettingsTrial trial = new SettingsTrial(Path.of(arguments[0]));
        for (int i = 1; i < arguments.length; i++) {
            Path file = Path.of(arguments[i]);
            List<String> valid = accepted(List.of(), Files.readAllLines(file), trial::config);
            Files.write(file, accepted(List.of(), valid, trial::startAndKill));
        }
        System.exit(0);
    }

    void startAndKill(List<String> lines) throws IOException {
        Broker.start(config(lines), "a test", new StopRequest()).kill();
    }

    private BrokerConfig config(List<String> lines) throws IOException {
        Map<String, String> settings = new HashMap<>();
        for (String line : lines) {
            String[] nameAndValue = line.split("=", 2);
            settings.put(nameAndValue[0], nameAndValue[1]);
        }
        settings.put("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
        settings.put("highwater.http.port", "-1");
        settings.put("log.dirs", Files.createTempDirectory(scratch, "data").toString());
        return BrokerConfig.load(null, settings);
    }

    /** Returns {@code good}, with those of {@code more} that work together with it. Halves them until they do. */
    private static List<String> accepted(List<String> good, List<String> more, Attempt attempt) throws IOException {
        List<String> all = new ArrayList<>(good);
        all.addAll(more);
        try {
            attempt.with(all);
            return all;
        } catch (RuntimeException refused) {
            if (more.size() <= 1) {
                return good;
            }
            int half = more.size() / 2;
            return accepted(accepted(good, more.subList(0, half), attempt), more.subList(half, more.size()), attempt);
        }
    }
}
