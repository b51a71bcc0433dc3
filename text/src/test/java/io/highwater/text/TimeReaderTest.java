package io.highwater.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeReaderTest {
    private static final Instant MEANT = Instant.parse("2026-12-31T13:58:00Z");
    private static final Instant NOW = MEANT.plusSeconds(5_400);

    private final TimeReader withoutZone = new TimeReader(null, NOW);
    private final TimeReader inBerlin = new TimeReader(ZoneId.of("Europe/Berlin"), NOW);

    @Test
    void eachDateTimeAndZoneGoTogether() {
        List<String> dates =
                List.of("2026-12-31T", "2026-12-31 ", "31.12.2026 ", "Thu, 31 Dec 2026 ", "Thu Dec 31 2026 ", "today ");
        List<String> times =
                List.of("14:58", "14:58:00", "14:58:00.000", "14:58:00,000", "14:58:00.000000123", "2:58:00\u202fPM ");
        List<String> zones = List.of("+01", "+0100", "+01:00", " +01:00", " UTC+1", " CET", " Europe/Berlin");
        for (String date : dates) {
            for (String time : times) {
                assertThat(inBerlin.end(date + time)).as(date + time).isEqualTo(MEANT);
                for (String zone : zones) {
                    assertThat(withoutZone.end(date + time + zone))
                            .as(date + time + zone)
                            .isEqualTo(MEANT);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-12-31T13:58:00Z",
                "2026-12-31t13:58z",
                "2026-12-31 08:28:00-05:30",
                "2026-12-31T14:58:00+01:00:00",
                "20261231T135800Z",
                "20261231T135800Z-1a2b3c4d",
                "20261231T135800Z-12345678",
                " [2026-12-31 13:58:00,000 UTC] ",
                "Thu Dec 31 13:58:00 UTC 2026",
                "Thu 31 Dec 14:58:00 CET 2026",
                "2026-12-31 14:58:00 +0100 CET",
                "Thu, 31 Dec 2026 14:58:00 +0100 (CET)",
                "Thu 31 Dec 2026 05:58:00 AM PST",
                "Thu Dec 31 16:58:00 +03 2026",
                "Thu Dec 31 05:58:00 AM PST 2026",
                "2026-12-31 8:58 America/New_York",
                "2026-12-31 8:58 am America/New_York",
                "1798725480",
                "1798725480000",
                "90 min ago",
                "5400 seconds ago"
            })
    void otherSpellings(String text) {
        assertThat(withoutZone.end(text)).isEqualTo(MEANT);
        assertThat(inBerlin.begin(text)).isEqualTo(MEANT);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        2026-12-31 14:58                 | has no zone
        2026-12-31                       | has no time of day
        14:58 UTC                        | has no date
        01/02/2026 14:58 UTC             | which number is the month
        2026-12-31 14:58 IST             | stands for several
        2026-12-31 14:58 +25:00          | zone that is unknown
        2026-10-25 02:30 Europe/Berlin   | write +02:00 or +01:00
        2026-03-29 02:30 Europe/Berlin   | skip that hour
        2026-02-30 14:58Z                | that does not exist
        2026-12-31 24:61Z                | time of day that does not exist
        20261231                         | unit is not clear
        2026-12-31T14:58:00Z 01:00       | cannot be read as a time
        Fri, 31 Dec 2026 13:58:00 GMT    | a wrong weekday
        2026-12-31 14:58 pm UTC          | that does not exist
        2026-12-31 14 UTC                | cannot be read as a time
        2026/12/31 14:58 UTC             | cannot be read as a time
        31.12.26 14:58 UTC               | cannot be read as a time
        1798725480000000000              | unit is not clear
        2026-12-31-14:00                 | that does not exist
        1.5h ago                         | cannot be read as a time
        5 ms ago                         | cannot be read as a time
        2 months ago                     | cannot be read as a time
        ''                               | cannot be read as a time
        soon                             | cannot be read as a time
        """)
    void whatIsAmbiguousIsRefusedWithItsCause(String text, String cause) {
        assertThatThrownBy(() -> withoutZone.end(text))
                .isInstanceOf(DateTimeException.class)
                .hasMessageContaining(cause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        2026-12-29T14:00:00Z             | 2026-12-29T14:00:00Z
        2026-12-29 15:00+01:00           | 2026-12-29T14:00:00Z
        29.12.2026 15:00 Europe/Berlin   | 2026-12-29T14:00:00Z
        yesterday 2:00 pm UTC            | 2026-12-30T14:00:00Z
        yesterday 12:00 am +11:00        | 2026-12-30T13:00:00Z
        [2026-12-29 14:00:00,123 UTC]    | 2026-12-29T14:00:00.123Z
        Tue Dec 29 15:00:00 CET 2026     | 2026-12-29T14:00:00Z
        Tue Dec  1 15:00:00 CET 2026     | 2026-12-01T14:00:00Z
        Tue, 29 Dec 2026 14:00:00 GMT    | 2026-12-29T14:00:00Z
        20261229T140000Z-1a2b3c4d        | 2026-12-29T14:00:00Z
        20261229T140000Z                 | 2026-12-29T14:00:00Z
        1798552800                       | 2026-12-29T14:00:00Z
        1798552800000                    | 2026-12-29T14:00:00Z
        now                              | 2026-12-31T15:28:00Z
        10 min ago                       | 2026-12-31T15:18:00Z
        1 hour ago                       | 2026-12-31T14:28:00Z
        2 days ago                       | 2026-12-29T15:28:00Z
        1w ago                           | 2026-12-24T15:28:00Z
        """)
    void theFormsOfTheManualAreRead(String text, Instant meant) {
        assertThat(withoutZone.end(text)).isEqualTo(meant);
    }

    @Test
    void aDateAloneBeginsAtMidnight() {
        assertThat(inBerlin.begin("2026-12-31")).isEqualTo("2026-12-30T23:00:00Z");
        assertThat(inBerlin.begin("yesterday")).isEqualTo("2026-12-29T23:00:00Z");
    }

    @Test
    void aMistypedTimeIsReadOrRefused() {
        Random random = new Random(0);
        String signs = "0123456789-+:.,/ TZ$\\[(";
        for (int i = 0; i < 5_000; i++) {
            var text =
                    new StringBuilder(List.of("2026-12-31T14:58:00.5+01:00", "20261231T135800Z", "999999999 weeks ago")
                            .get(i % 3));
            int at = random.nextInt(text.length());
            text.replace(at, at + random.nextInt(3), String.valueOf(signs.charAt(random.nextInt(signs.length()))));
            try {
                assertThat(inBerlin.end(text.toString()).get(ChronoField.NANO_OF_SECOND) % 1_000_000)
                        .isZero();
            } catch (DateTimeException refusal) {
                assertThat(refusal).as(text.toString()).message().matches("(is|has|does|may|cannot) .*");
            }
        }
    }
}
