package io.highwater.cli;

import io.highwater.cli.client.ClusterConnection;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The command line of one of Kafka's tools, understood just enough to give it an address. The tools also take options
 * with one dash, and their beginnings.
 */
record ToolLine(String tool, List<String> words) {
    private static final String SERVERS = "--bootstrap-server";
    private static final Pattern ADDRESS_SETTING = Pattern.compile("(?:-[\\w-]+=)?bootstrap\\.servers=(.*)");

    /** The words, with the address of the client's settings or of the default cluster if they need one. */
    List<String> withAddress(DefaultCluster otherwise) throws WrongUsageException {
        if (!lacksAddress()) {
            return words;
        }
        for (String word : words) {
            Matcher setting = ADDRESS_SETTING.matcher(word);
            if (setting.matches()) {
                return with(SERVERS, setting.group(1));
            }
        }
        String file = clientFile();
        if (file != null && new File(file).exists() && !new File(file).isFile()) {
            return words; // a pipe can be read only once
        }
        Map<String, Object> settings = file == null
                ? Map.of()
                : ClusterConnection.of(null, Path.of(file)).settings();
        if (settings.containsKey("bootstrap.servers")) {
            return with(SERVERS, String.valueOf(settings.get("bootstrap.servers")));
        }
        if (settings.containsKey("bootstrap.controllers")) {
            return with("--bootstrap-controller", String.valueOf(settings.get("bootstrap.controllers")));
        }
        return with(SERVERS, otherwise.choose(!onlyReads(), file != null));
    }

    private boolean lacksAddress() {
        if (has("--?(h|help|version|bo[a-z-]*(=.*)?)")) {
            return false;
        }
        return switch (tool) {
            case "kafka-dump-log", "kafka-jmx" -> false;
            case "kafka-broker-api-versions", "kafka-get-offsets", "kafka-log-dirs" -> true;
            case "kafka-cluster" -> !words.isEmpty() && !has("-[bC].*");
            case "kafka-features" -> !words.isEmpty() && !has("version-mapping|feature-dependencies");
            case "kafka-e2e-latency" -> has("--.*"); // its older form begins with the address
            default -> !words.isEmpty(); // without words, a tool prints its help
        };
    }

    /** Whatever is not known to read counts as a change. */
    private boolean onlyReads() {
        return switch (tool) {
            case "kafka-broker-api-versions", "kafka-get-offsets", "kafka-log-dirs", "kafka-groups" -> true;
            case "kafka-cluster", "kafka-features", "kafka-metadata-quorum", "kafka-transactions" ->
                has("cluster-id|list|list-endpoints|describe|describe-producers|find-hanging") && !has("abort|force.*");
            default -> has("--(list|describe|generate|dry-run)") && !has("--(execute|delete.*)");
        };
    }

    private @Nullable String clientFile() {
        for (int at = 0; at < words.size(); at++) {
            String[] option = words.get(at).split("=", 2);
            if (option[0].matches(
                            "--?(com|comm|comma|comman|command|command-c\\w*|config-f\\w*|(admin|consumer|producer)[.-]c\\w*)")
                    || (tool.equals("kafka-cluster") && option[0].matches("-c|--config"))) {
                return option.length > 1 ? option[1] : at + 1 < words.size() ? words.get(at + 1) : null;
            }
        }
        return null;
    }

    /** Only kafka-cluster takes it after its subcommand. */
    private List<String> with(String option, String address) {
        List<String> all = new ArrayList<>(words);
        all.addAll(tool.equals("kafka-cluster") ? all.size() : 0, List.of(option, address.strip()));
        return all;
    }

    private boolean has(String pattern) {
        return words.stream().anyMatch(word -> word.matches(pattern));
    }
}
