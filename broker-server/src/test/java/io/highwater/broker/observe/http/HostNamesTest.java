package io.highwater.broker.observe.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostNamesTest {
    private final HostNames names = new HostNames(Set.of("Broker1.example.com"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost",
                "LOCALHOST:9404",
                "a.localhost:80",
                "127.0.0.1:9404",
                "10.1.2.3",
                "[::1]:9404",
                "broker1.example.com:9404",
                "broker1.example.com."
            })
    void addressesAndKnownNamesAreTheNodesOwn(String host) {
        assertThat(names.contain(host)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "evil.example:9404",
                "notlocalhost",
                "127.0.0.1.evil.example",
                "example.com",
                "localhost.evil.example"
            })
    void aNameThatAnybodyCouldPointHereIsNot(String host) {
        assertThat(names.contain(host)).isFalse();
        assertThat(new HostNames(Set.of("*")).contain(host)).isTrue();
    }
}
