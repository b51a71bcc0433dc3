package io.highwater.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostsTest {
    @ParameterizedTest
    @CsvSource({
        "node1, node1:9092",
        "stack_kafka.internal, stack_kafka.internal:9092",
        "10.0.0.7, 10.0.0.7:9092",
        "::1, [::1]:9092",
        "2001:db8::7, [2001:db8::7]:9092",
        "fe80::1%eth0, [fe80::1%eth0]:9092"
    })
    void whatIsWrittenIsReadAgainAlsoByKafka(String host, String address) {
        assertThat(Hosts.withPort(host, 9092)).isEqualTo(address);
        assertThat(Hosts.withPort(Hosts.inUrl(host), 9092)).isEqualTo(address);
        assertThat(Hosts.withoutPort(address)).isEqualTo(host);
        assertThat(Hosts.withoutPort(Hosts.inUrl(host))).isEqualTo(host);
        assertThat(Utils.getHost(address)).isEqualTo(host);
    }

    @ParameterizedTest
    @CsvSource({
        "'', true, false",
        "0.0.0.0, true, false",
        "::, true, false",
        "::0, true, false",
        "0:0:0:0:0:0:0:0, true, false",
        "localhost, false, true",
        "127.0.0.1, false, true",
        "::1, false, true",
        "0:0:0:0:0:0:0:1, false, true",
        "::10, false, false",
        "1::, false, false",
        "1::1, false, false",
        "node0, false, false"
    })
    void specialAddressesAreKnownInEachSpelling(String host, boolean isWildcard, boolean isLocalhost) {
        assertThat(Hosts.isWildcard(host)).isEqualTo(isWildcard);
        assertThat(Hosts.isLocalhost(host)).isEqualTo(isLocalhost);
    }
}
