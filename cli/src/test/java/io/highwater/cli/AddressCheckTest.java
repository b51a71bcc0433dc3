package io.highwater.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.observe.http.Json;
import io.highwater.console.view.Coverage;
import io.highwater.console.why.Advertised;
import io.highwater.console.why.Advertised.Address;
import io.highwater.console.why.WhyReport;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AddressCheckTest {
    /** Java refuses this name without asking the DNS. */
    private static final Address UNKNOWN = new Address(1, "INSIDE", "PLAINTEXT", "[\u001b]", 9092);

    private static final String WELL = "The cluster has 1 broker. No trouble was found.";

    @Test
    void aNameThatDoesNotResolveIsTrouble() throws Exception {
        JsonObject report = check(UNKNOWN);

        assertThat(report.getString("summary"))
                .isEqualTo("The cluster has 1 broker. From this machine, 1 advertised address does not work.");
        JsonObject finding = report.getJsonArray("findings").getJsonObject(0);
        assertThat(finding.getString("cause")).isEqualTo("ADDRESS_UNKNOWN");
        assertThat(finding.getBoolean("trouble")).isTrue();
        assertThat(finding.getString("text"))
                .contains("listener INSIDE", "\\u001b")
                .doesNotContain("\u001b");
    }

    @Test
    void itIsOnlyANoteIfAnotherListenerWorks() throws Exception {
        try (ServerSocket open = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Address working =
                    new Address(1, "OUTSIDE", "SSL", open.getInetAddress().getHostAddress(), open.getLocalPort());

            JsonObject finding =
                    check(UNKNOWN, working).getJsonArray("findings").getJsonObject(0);

            assertThat(finding.getBoolean("trouble")).isFalse();
            assertThat(finding.getString("text")).contains("can use listener OUTSIDE");
            assertThat(check(working).getString("summary")).isEqualTo(WELL);
        }
    }

    @Test
    void manyAddressesShareASentenceAndKeepTheirFindings() throws Exception {
        JsonObject report = check(IntStream.rangeClosed(1, 100)
                .mapToObj(id -> new Address(id, "INSIDE", "PLAINTEXT", UNKNOWN.host(), 9092))
                .toArray(Address[]::new));

        assertThat(report.getJsonArray("findings")).hasSize(100);
        assertThat(WhyCommand.findings(report.getJsonObject("brief"), true))
                .singleElement()
                .satisfies(each -> assertThat(each.getString("text")).endsWith("99 more addresses."));
    }

    @Test
    void anAnswerWithoutAddressesStaysAsItIs() throws Exception {
        JsonObject report = new JsonObject().put("summary", WELL);

        assertThat(AddressCheck.withAllListeners(report.copy())).isEqualTo(report);
    }

    private static JsonObject check(Address... addresses) throws InterruptedException {
        var report = new WhyReport(
                WELL,
                List.of(),
                List.of(),
                List.of(),
                new Advertised("c", List.of(addresses)),
                WhyReport.OK,
                "The cluster has 1 broker.",
                null,
                null,
                Coverage.whole(0));
        return AddressCheck.withAllListeners(new JsonObject(Json.write(report)));
    }
}
