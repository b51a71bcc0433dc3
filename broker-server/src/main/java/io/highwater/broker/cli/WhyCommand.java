package io.highwater.broker.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.cli.Arguments.WrongUsageException;
import io.highwater.broker.config.SettingsFile;
import io.highwater.coordination.history.Phrases;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** {@code highwater why group NAME} and {@code highwater why topic NAME}: prints the answer of {@code /api/why}. */
record WhyCommand(PrintStream out) {
    private static final String DEFAULT_URL = "http://127.0.0.1:9404";

    /** @param words the whole command line. The name is taken as it is, even if it looks like an option */
    int run(String[] words) throws WrongUsageException {
        if (words.length < 3 || !List.of("group", "topic").contains(words[1])) {
            throw new WrongUsageException("why takes group NAME or topic NAME, and then its options");
        }
        String url = DEFAULT_URL;
        Map<String, String> settings = Map.of();
        boolean asJson = false;
        for (int at = 3; at < words.length; at++) {
            switch (words[at]) {
                case "--url" -> url = Arguments.value(words, at++);
                case "--command-config" -> settings = read(Arguments.value(words, at++));
                case "--json" -> asJson = true;
                case "--bootstrap-server" ->
                    throw new WrongUsageException("why asks a broker's HTTP port: --url http://HOST:9404");
                default -> throw new WrongUsageException("why does not take " + words[at]);
            }
        }
        JsonObject report = new BrokerHttp(url, settings)
                .get("/api/why?" + words[1] + "=" + URLEncoder.encode(words[2], StandardCharsets.UTF_8));
        if (!(report.getValue("summary") instanceof String summary)) {
            throw new StartRefusedException(url + " does not answer as a Highwater broker does");
        }
        if (asJson) {
            print(report.encode());
            return 0;
        }
        print(summary);
        for (Object each : report.getJsonArray("findings")) {
            JsonObject finding = (JsonObject) each;
            print((finding.getBoolean("trouble") ? "! " : "- ") + finding.getString("text"));
        }
        report.getJsonArray("gaps").forEach(gap -> print("? " + gap));
        return 0;
    }

    private void print(String line) {
        out.println(Phrases.printable(line));
    }

    private static Map<String, String> read(String file) {
        try {
            return SettingsFile.read(Path.of(file), Map.of());
        } catch (IOException | InvalidPathException e) {
            throw new StartRefusedException("cannot read " + file + ": " + Reason.of(e), e);
        }
    }
}
