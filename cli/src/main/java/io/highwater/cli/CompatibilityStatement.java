package io.highwater.cli;

import io.highwater.wire.api.ApiSupport;
import io.highwater.wire.api.ListenerRole;
import io.highwater.wire.api.VersionRange;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/**
 * Lists the supported APIs and versions in Markdown, beside those of Kafka. {@code RegisteredHandlersTest} checks that
 * all of them have handlers.
 */
public final class CompatibilityStatement {
    private static final int MAX_COLUMNS = 120;

    private final StringBuilder text = new StringBuilder();

    private CompatibilityStatement() {}

    /** The whole document. */
    public static String markdown() {
        CompatibilityStatement statement = new CompatibilityStatement();
        statement
                .text
                .append("# Compatibility\n\n"
                        + "The tables list the versions of each API that Highwater offers to clients.\n"
                        + "The last column has those of Kafka ")
                .append(AppInfoParser.getVersion())
                .append(".\n");
        statement.listener("Listeners for clients and brokers", ListenerRole.BROKER, ListenerType.BROKER);
        statement.listener("Listeners for controllers", ListenerRole.CONTROLLER, ListenerType.CONTROLLER);
        return statement.text.toString();
    }

    private void listener(String title, ListenerRole role, ListenerType type) {
        ApiSupport support = ApiSupport.of(role, ApiSupport.known(role));
        text.append("\n## ").append(title).append("\n\n| API | key | versions | Kafka |\n| --- | ---: | --- | --- |\n");
        for (ApiKeys api : sorted(support.apis())) {
            VersionRange range = support.versions(api);
            row(api, range == null ? "" : versions(range.min(), range.max()));
        }
        List<String> missing = sorted(ApiKeys.apisForListener(type)).stream()
                .filter(api -> support.versions(api) == null)
                .map(api -> api.name)
                .toList();
        if (!missing.isEmpty()) {
            text.append('\n');
            paragraph("Not answered, and not advertised: " + String.join(", ", missing) + ".");
        }
    }

    private void paragraph(String sentence) {
        int column = 0;
        for (String word : sentence.split(" ", -1)) {
            boolean fits = column + 1 + word.length() <= MAX_COLUMNS;
            text.append(column == 0 ? "" : fits ? " " : "\n").append(word);
            column = column > 0 && fits ? column + 1 + word.length() : word.length();
        }
        text.append('\n');
    }

    private void row(ApiKeys api, String ours) {
        text.append("| ")
                .append(api.name)
                .append(" | ")
                .append(api.id)
                .append(" | ")
                .append(ours)
                .append(" | ")
                .append(versions(api.oldestVersion(), api.latestVersion(false)))
                .append(" |\n");
    }

    private static String versions(short min, short max) {
        return min == max ? String.valueOf(min) : min + "-" + max;
    }

    private static List<ApiKeys> sorted(Set<ApiKeys> apis) {
        return apis.stream()
                .sorted(Comparator.comparingInt((ApiKeys api) -> api.id))
                .toList();
    }
}
