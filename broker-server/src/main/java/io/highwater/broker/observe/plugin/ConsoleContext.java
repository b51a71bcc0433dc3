package io.highwater.broker.observe.plugin;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.observe.http.AnswerThread;
import io.highwater.broker.observe.http.HttpPeers;
import io.highwater.broker.observe.status.BrokerStatus;
import io.highwater.broker.observe.status.Peers;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.QuorumState;
import io.highwater.scheduling.Clock;
import io.vertx.core.Vertx;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the console may use of its node.
 *
 * @param config the settings at the start
 * @param currentConfig the settings now
 * @param status what this node knows about itself
 * @param peers the other brokers, to be asked the same
 * @param leaders the same for positions alone, by Kafka's protocol
 * @param image the cluster's metadata, the newest
 * @param controllerId the active controller, -1 if it is not known
 * @param topicSettings how topics are set
 * @param quorum asks for the state of the controllers
 * @param dependsOnClient whether a listener of that name advertises the address at which each client has reached it
 * @param lagCheck for step mode: the leaders here check their followers once, with this limit in milliseconds
 * @param whyNoRecords why records are shown to nobody; null if they are shown
 * @param thread where answers are put together
 */
public record ConsoleContext(
        BrokerConfig config,
        Supplier<BrokerConfig> currentConfig,
        Vertx vertx,
        BrokerStatus status,
        HttpPeers peers,
        Peers leaders,
        Supplier<ClusterImage> image,
        IntSupplier controllerId,
        TopicSettings topicSettings,
        Supplier<CompletionStage<QuorumState>> quorum,
        Predicate<String> dependsOnClient,
        LongConsumer lagCheck,
        @Nullable String whyNoRecords,
        AnswerThread thread) {
    /** That of the node. */
    public Clock clock() {
        return thread.clock();
    }
}
