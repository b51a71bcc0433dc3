package io.highwater.controlplane.quorum;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.NetworkChannel;
import java.util.Map;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resets a connection that is given up. After an ordinary close, TCP would still deliver its request when the link
 * works again, perhaps after newer ones, and so undo them.
 */
final class ResettingSelector extends Selector {
    private static final Logger LOG = LoggerFactory.getLogger(ResettingSelector.class);

    private boolean closesAll;

    ResettingSelector(
            long maxIdleMs, Metrics metrics, Time time, String metricGroup, ChannelBuilder channels, LogContext log) {
        super(NetworkReceive.UNLIMITED, maxIdleMs, metrics, time, metricGroup, Map.of(), false, channels, log);
    }

    @Override
    public void close(String id) {
        KafkaChannel channel = channel(id);
        if (!closesAll && channel != null && channel.selectionKey().channel() instanceof NetworkChannel socket) {
            try {
                socket.setOption(StandardSocketOptions.SO_LINGER, 0);
            } catch (IOException e) {
                LOG.debug("the connection to node {} is closed already", id, e);
            }
        }
        super.close(id);
    }

    @Override
    public void close() {
        closesAll = true;
        super.close();
    }
}
