package io.highwater.broker.observe.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CoordinatedGroupsTest {
    @ParameterizedTest
    @CsvSource({"NONE,true", "GROUP_ID_NOT_FOUND,true", "NOT_COORDINATOR,false", "REQUEST_TIMED_OUT,false"})
    void anErrorIsNotTakenForNoOffsets(Errors error, boolean isKnown) {
        var partition = new DescribeShareGroupOffsetsResponsePartition()
                .setStartOffset(-1)
                .setErrorCode(error.code());
        var topic = new DescribeShareGroupOffsetsResponseTopic().setPartitions(List.of(partition));

        assertThat(List.of(
                        CoordinatedGroups.committed(new OffsetFetchResponseGroup().setErrorCode(error.code())),
                        CoordinatedGroups.started(
                                new DescribeShareGroupOffsetsResponseGroup().setErrorCode(error.code())),
                        CoordinatedGroups.started(
                                new DescribeShareGroupOffsetsResponseGroup().setTopics(List.of(topic)))))
                .containsOnly(new CoordinatedGroups.Offsets(List.of(), isKnown));
    }
}
