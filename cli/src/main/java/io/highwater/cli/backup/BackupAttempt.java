package io.highwater.cli.backup;

import io.highwater.broker.backup.BackupStep;
import io.highwater.broker.backup.BackupStep.Answer;
import io.highwater.broker.backup.BackupStep.Kind;
import io.highwater.broker.backup.BackupStep.Results;
import io.highwater.broker.boot.Reason;
import io.highwater.broker.cluster.balance.state.MoveJson;
import io.highwater.cli.client.BrokerConnections;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.cli.client.ClusterConnection.Cluster;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.ThreadPool;
import io.highwater.scheduling.Threads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsRequest;

/** Sends the steps of one attempt to all brokers at once. Closing it ends the attempt there. */
final class BackupAttempt implements AutoCloseable {
    private final String attemptId = UUID.randomUUID().toString().substring(0, 8);
    private final String clusterId;
    private final BackupStep.Options options;
    private final List<Link> links = new ArrayList<>();

    /** After a signal, the next backup need not wait until the brokers give up. */
    private final Thread onSignal = Threads.create("highwater-backup-end", this::end);

    /** Guarded by this. */
    private boolean hasEnded;

    /** A broker has refused a step, or does not answer. */
    static final class Refusal extends Exception {
        private static final long serialVersionUID = 1L;

        /** Whether another attempt may succeed. */
        final boolean isRetriable;

        Refusal(String reason, boolean isRetriable) {
            super(reason);
            this.isRetriable = isRetriable;
        }
    }

    /** Only its thread uses the connection. */
    private record Link(Node broker, BrokerConnections connection, ExecutorService thread) {}

    BackupAttempt(ClusterConnection connection, Cluster cluster, BackupStep.Options options) {
        this.options = options;
        clusterId = cluster.id();
        cluster.brokers().stream()
                .sorted(Comparator.comparingInt(Node::id))
                .forEach(broker -> links.add(new Link(
                        broker,
                        connection.brokers("highwater-backup"),
                        ThreadPool.single("highwater-backup-steps", ThreadPool.LIMITED_BY_CALLER))));
        Runtime.getRuntime().addShutdownHook(onSignal);
    }

    /**
     * The answers, when all brokers have done the step.
     *
     * @param progress gets the answers before that. A broker that is not done takes a second to say so
     */
    List<Answer> take(Kind kind, Results before, Consumer<List<Answer>> progress) throws Refusal, InterruptedException {
        if (links.isEmpty()) {
            throw new Refusal("the cluster names no broker", true);
        }
        List<Answer> answers = ask(step(kind, before));
        while (!answers.stream().allMatch(Answer::done)) {
            progress.accept(answers);
            answers = ask(step(kind, before));
        }
        return answers;
    }

    private List<Answer> ask(BackupStep step) throws Refusal, InterruptedException {
        List<Future<Answer>> asked = begin(step);
        List<Answer> answers = new ArrayList<>();
        Refusal refusal = null;
        for (var answer : asked) {
            try {
                answers.add(answer.get());
            } catch (ExecutionException e) {
                Refusal its = e.getCause() instanceof Refusal given ? given : new Refusal(Reason.of(e), false);
                refusal = refusal == null || (refusal.isRetriable && !its.isRetriable) ? its : refusal;
            }
        }
        if (refusal != null) {
            throw refusal;
        }
        return answers;
    }

    private synchronized List<Future<Answer>> begin(BackupStep step) throws Refusal {
        if (hasEnded) {
            throw new Refusal("it was stopped by a signal", false);
        }
        return links.stream()
                .map(link -> link.thread.submit(() -> send(link, step)))
                .toList();
    }

    @Override
    public void close() {
        end();
        try {
            var unused = Runtime.getRuntime().removeShutdownHook(onSignal);
        } catch (IllegalStateException signalled) {
            // The hook has nothing left to do.
        }
    }

    /** A broker that does not get this ends the attempt by itself. */
    private synchronized void end() {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        for (Link link : links) {
            link.thread.execute(() -> {
                try (BrokerConnections connection = link.connection) {
                    var unused = connection.sendOnce(link.broker, request(step(Kind.END, Results.uploaded(0))));
                } catch (IOException | KafkaException e) {
                    // See above.
                }
            });
            link.thread.shutdown();
        }
        long deadline = Clock.SYSTEM.nanos() + TimeUnit.SECONDS.toNanos(2);
        try {
            for (Link link : links) {
                var unused = link.thread.awaitTermination(deadline - Clock.SYSTEM.nanos(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private BackupStep step(Kind kind, Results before) {
        return new BackupStep(
                kind,
                attemptId,
                links.stream().map(link -> link.broker.id()).toList(),
                before,
                kind == Kind.OPEN ? options : null);
    }

    private Answer send(Link link, BackupStep step) throws Refusal {
        String broker = "broker " + link.broker.id();
        DescribeConfigsResponseData.DescribeConfigsResult result;
        try {
            String other = step.kind() == Kind.OPEN ? link.connection.findOtherCluster(link.broker, clusterId) : null;
            if (other != null) {
                throw new Refusal(other, false);
            }
            result = ((DescribeConfigsResponseData) link.connection.sendOnce(link.broker, request(step)))
                    .results()
                    .get(0);
        } catch (IOException e) {
            throw new Refusal(broker + " does not answer: " + Reason.of(e), true);
        }
        Errors error = Errors.forCode(result.errorCode());
        if (error == Errors.CLUSTER_AUTHORIZATION_FAILED) {
            throw new Refusal(
                    broker + " refuses: the user needs Alter on the cluster, or the broker runs Kafka", false);
        }
        if (error != Errors.NONE) {
            String reason = Objects.requireNonNullElse(result.errorMessage(), error.message());
            throw new Refusal(broker + ": " + reason, error == Errors.BROKER_NOT_AVAILABLE);
        }
        if (result.configs().isEmpty()) {
            throw new Refusal(broker + " runs Kafka; a backup needs Highwater on all brokers", false);
        }
        return MoveJson.read(result.configs().get(0).value(), Answer.class);
    }

    private static DescribeConfigsRequest.Builder request(BackupStep step) {
        return new DescribeConfigsRequest.Builder(new DescribeConfigsRequestData()
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.BROKER.id())
                        .setResourceName("")
                        .setConfigurationKeys(List.of(step.name())))));
    }
}
