package io.highwater.broker.replicas.diskwatch;

import io.highwater.broker.peer.PeerRequests;
import io.highwater.replication.DiskHandover;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Asks other brokers whether their disks are well. One of Kafka counts as well if it answers. For one thread. */
final class PeerDisks {
    private final PeerRequests requests;
    private final Map<Integer, Question> open = new HashMap<>();

    private record Question(long askedAtMs, Future<ApiMessage> answer) {}

    PeerDisks(PeerRequests requests) {
        this.requests = requests;
    }

    /** Passes on the answers that have come, and asks each broker again that has no open question. */
    void ask(Collection<Integer> brokers, DiskHandover handover, long nowMs) {
        for (int id : brokers) {
            Question last = open.get(id);
            if (last != null && last.answer().isComplete()) {
                handover.onPeer(id, isWell(last.answer()), last.askedAtMs());
            }
            if (last == null || last.answer().isComplete()) {
                var noTopics = new DescribeLogDirsRequestData();
                open.put(id, new Question(nowMs, requests.send(id, ApiKeys.DESCRIBE_LOG_DIRS, noTopics)));
            }
        }
    }

    /** A directory that is offline does not count: its replicas have left their ISRs. */
    private static boolean isWell(Future<ApiMessage> answer) {
        return answer.result() instanceof DescribeLogDirsResponseData described
                && described.errorCode() == Errors.NONE.code()
                && described.results().stream().noneMatch(each -> each.errorCode() == Errors.REQUEST_TIMED_OUT.code());
    }
}
