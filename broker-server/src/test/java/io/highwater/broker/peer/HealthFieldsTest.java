package io.highwater.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.health.HealthReport;
import io.highwater.replication.health.Reports;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.jupiter.api.Test;

class HealthFieldsTest {
    private final Reports reports =
            new Reports(Map.of(1, HealthReport.NO_TROUBLE, 7, new HealthReport(false, true, true, Set.of(1, 300))));

    @Test
    void reportsAreReadAsTheyWereWritten() {
        List<RawTaggedField> fields = List.of(new RawTaggedField(9, new byte[3]), HealthFields.write(reports));

        assertThat(HealthFields.read(fields)).isEqualTo(reports);
        assertThat(HealthFields.read(fields, 2)).isNull();
    }

    @Test
    void aFieldThatIsCutReportsNothingFalse() {
        RawTaggedField whole = HealthFields.write(reports);

        for (int length = 0; length < whole.size(); length++) {
            var cut = new RawTaggedField(whole.tag(), Arrays.copyOf(whole.data(), length));

            assertThat(HealthFields.read(List.of(cut)).byBroker().entrySet())
                    .isSubsetOf(reports.byBroker().entrySet());
        }
    }
}
