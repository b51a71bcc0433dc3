package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.net.NetworkFixture.Call;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Writable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which threads work on a response. */
class LargeResponsesTest {
    private static final String WORKER = "highwater-long-work";
    private static final int VERSION = 5;

    @AutoClose
    private final NetworkFixture network = new NetworkFixture();

    private final List<String> encodingThreads = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @CsvSource({"1, eventloop", "1000, " + WORKER})
    void aWorkerHandlesAForwardedRequestAndEncodesItsResponseIfThatIsLarge(int topics, String encoder)
            throws Exception {
        CreateTopicsResponseData created = new CreateTopicsResponseData() {
            @Override
            public void write(Writable out, ObjectSerializationCache cache, short version) {
                encodingThreads.add(Thread.currentThread().getName());
                super.write(out, cache, version);
            }
        };
        for (int i = 0; i < topics; i++) {
            created.topics().mustAdd(new CreatableTopicResult().setName("t" + i));
        }
        WireClient client = network.connect();

        client.send(1, new CreateTopicsRequestData(), VERSION);
        Call call = network.nextCall();
        call.promise().complete(created);

        assertThat(client.receive(1, ApiKeys.CREATE_TOPICS, VERSION)).isEqualTo(created);
        assertThat(call.thread().getName()).startsWith(WORKER);
        assertThat(encodingThreads).singleElement().asString().contains(encoder);
    }

    @Test
    void aWorkerEncodesTheLargeResponseOfACoordinatorToo() throws Exception {
        DescribeGroupsResponseData described = new DescribeGroupsResponseData() {
            @Override
            public void write(Writable out, ObjectSerializationCache cache, short version) {
                encodingThreads.add(Thread.currentThread().getName());
                super.write(out, cache, version);
            }
        };
        for (int i = 0; i < 1_000; i++) {
            described.groups().add(new DescribedGroup().setGroupId("g" + i));
        }
        network.answerAtOnce = () -> described;

        assertThat(network.connect().call(1, new DescribeGroupsRequestData(), VERSION))
                .isEqualTo(described);
        assertThat(encodingThreads).singleElement().asString().startsWith(WORKER);
    }
}
