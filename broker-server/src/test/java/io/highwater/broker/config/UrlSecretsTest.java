package io.highwater.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UrlSecretsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "https://me:s@cret@host:1/v1?api_key=a&b=c | https://[hidden]@host:1/v1?[hidden]",
                "failed (url=http://host/v1?key=a, step=1) | failed (url=http://host/v1?[hidden], step=1)",
                "s3://bucket?endpoint=http://me:secret@host&region=a | s3://bucket?endpoint=http://[hidden]@host&region=a",
                "https://me:ab/c?d@host/v1 | https://[hidden]@host/v1",
                "http://host:9000/a@b | http://host:9000/a@b",
                "PLAINTEXT://:9092,SSL://host:9093 | PLAINTEXT://:9092,SSL://host:9093",
                "is it http://host/a@b? | is it http://host/a@b?"
            })
    void onlyLoginsAndQueriesAreHidden(String text, String shown) {
        assertThat(UrlSecrets.hide(text)).isEqualTo(shown);
    }
}
