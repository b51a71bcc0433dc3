package io.highwater.benchmark.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

class LibrdkafkaClientTest {
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs the program false")
    void aMachineWithoutPythonOrThePackageLearnsHowToGetIt() throws InterruptedException {
        assertThat(LibrdkafkaClient.obstacle("no-such-python").orElseThrow()).contains("cannot be run", "pip install");
        assertThat(LibrdkafkaClient.obstacle("false").orElseThrow()).contains("lacks confluent-kafka", "pip install");
    }
}
