package io.highwater.benchmark.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LibrdkafkaClientTest {
    @Test
    void aMachineWithoutPythonOrThePackageLearnsHowToGetIt() throws InterruptedException {
        assertThat(LibrdkafkaClient.obstacle("no-such-python").orElseThrow()).contains("cannot be run", "pip install");
        assertThat(LibrdkafkaClient.obstacle("false").orElseThrow()).contains("lacks confluent-kafka", "pip install");
    }
}
