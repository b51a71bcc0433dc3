package io.highwater.benchmark.fleet;

import io.highwater.benchmark.load.DirectRequests;
import io.highwater.benchmark.nodes.FleetListeners;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;

/** Replayed clients that connect and ask for the metadata of all topics. Every second one names them. */
public final class ReconnectingClients implements Fleet {
    private final Map<String, Object> settings;
    private final int count;
    private final List<Question> questions;

    /** A topic with an error lacks its partition or replicas, which makes the response smaller. */
    private record Question(ReplayedRequest request, int responseBytes) {}

    public ReconnectingClients(MeasuredCluster cluster, int count, int topicCount, boolean logsIn) throws Exception {
        this.count = count;
        FleetListeners listeners = cluster.fleetListeners();
        settings = logsIn ? listeners.loginClient() : listeners.plainClient();
        if (logsIn) {
            // Before the topics: a node that knows them knows the user too.
            cluster.clients()
                    .admin()
                    .alterUserScramCredentials(List.of(listeners.user()))
                    .all()
                    .get();
        }
        List<String> topics = cluster.createTopics(topicCount);
        questions = List.of(
                question(cluster, MetadataRequest.Builder.allTopics().build()),
                question(cluster, new MetadataRequest.Builder(topics, true).build()));
    }

    @Override
    public Round prepare(FaultCounts faults) {
        return new ReplayedRound(settings, count, index -> new Asker(questions.get(index % questions.size())), faults);
    }

    /** Asks once without load, for the size of the right response. */
    private static Question question(MeasuredCluster cluster, MetadataRequest metadata) throws IOException {
        ReplayedRequest request = new ReplayedRequest(metadata);
        ByteBuffer response = DirectRequests.ask(cluster.node(1), metadata);
        int sizeBytes = response.remaining();
        Set<Errors> errors = request.errorsIn(response);
        if (!errors.isEmpty()) {
            throw new IOException("the metadata of the new topics has " + errors);
        }
        return new Question(request, sizeBytes);
    }

    private static final class Asker implements ReplayedClient {
        private final Question question;
        private boolean isDone;

        Asker(Question question) {
            this.question = question;
        }

        @Override
        public ReplayedRequest nextRequest() {
            return question.request();
        }

        @Override
        public boolean onResponse(int sizeBytes) {
            isDone = sizeBytes == question.responseBytes();
            return isDone;
        }

        @Override
        public boolean isDone() {
            return isDone;
        }
    }
}
