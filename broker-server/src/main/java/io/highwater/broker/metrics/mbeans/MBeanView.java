package io.highwater.broker.metrics.mbeans;

import io.highwater.broker.metrics.Dialects;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.SeriesWriter;
import io.highwater.controlplane.monitoring.BeanSpec;
import io.highwater.controlplane.monitoring.BeanValues;
import io.highwater.controlplane.monitoring.KafkaRegistries;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the series into Kafka's registries. An MBean comes and goes with its series. One thread at a time. */
final class MBeanView {
    private static final Logger LOG = LoggerFactory.getLogger(MBeanView.class);
    private static final Dialects DIALECT = Dialects.of(List.of("j"));

    private final Metrics metrics;
    private final KafkaRegistries registries;
    private final MBeanNames names;
    private final long maxBeans;
    private final Map<BeanKey, Bean> beans = new HashMap<>();
    private boolean warnedOfLimit;

    private record BeanKey(BeanSpec spec, List<String> tags) {
        Map<String, String> tagsByName() {
            Map<String, String> byName = new LinkedHashMap<>();
            for (int i = 0; i < tags.size(); i += 2) {
                byName.put(tags.get(i), tags.get(i + 1));
            }
            return byName;
        }
    }

    private static final class Bean {
        final BeanValues values;
        boolean sampled;

        /** Null until it is shown. */
        @Nullable
        Runnable hide;

        Bean(BeanValues values) {
            this.values = values;
        }
    }

    /** @param maxBeans with so many, no more are added for topics, partitions and clients */
    MBeanView(Metrics metrics, KafkaRegistries registries, MBeanNames names, long maxBeans) {
        this.metrics = metrics;
        this.registries = registries;
        this.names = names;
        this.maxBeans = maxBeans;
    }

    /** Reads all series once. */
    void refresh(long nowNanos) {
        metrics.writeTo(new Pass(nowNanos));
        removeUnsampled();
        beans.forEach((key, bean) -> {
            bean.sampled = false;
            if (bean.hide == null) {
                bean.hide = registries.show(key.spec(), key.tagsByName(), bean.values);
            }
        });
    }

    int size() {
        return beans.size();
    }

    /** Removes all MBeans. */
    void clear() {
        beans.values().forEach(bean -> bean.sampled = false);
        removeUnsampled();
    }

    private void removeUnsampled() {
        for (Bean bean : beans.values()) {
            if (!bean.sampled && bean.hide != null) {
                bean.hide.run();
            }
        }
        beans.values().removeIf(bean -> !bean.sampled);
    }

    /** Null at the limit. Partitions, which are written first, leave a quarter of the room to topics and clients. */
    private @Nullable Bean create(BeanKey key) {
        boolean limited = key.tags().contains("topic") || key.tags().contains("client-id");
        long limit = key.tags().contains("partition") ? maxBeans * 3 / 4 : maxBeans;
        if (!limited || beans.size() < limit) {
            return new Bean(KafkaRegistries.valuesFor(key.spec()));
        }
        if (!warnedOfLimit) {
            warnedOfLimit = true;
            LOG.warn(
                    "the heap allows {} MBeans, so some partitions, topics or clients have none; enlarge it, or use /metrics",
                    maxBeans);
        }
        return null;
    }

    private final class Pass extends SeriesWriter {
        private final long nowNanos;
        private @Nullable BeanSpec spec;

        Pass(long nowNanos) {
            super(DIALECT, metrics.replicas().states());
            this.nowNanos = nowNanos;
        }

        @Override
        public boolean isForMBeans() {
            return true;
        }

        @Override
        public SeriesWriter family(String name, String type, String help) {
            spec = names.of(name);
            return this;
        }

        @Override
        public SeriesWriter part(String suffix, double value, String... labels) {
            if (spec == null) {
                return this;
            }
            int last = labels.length - 2;
            boolean isQuantile = last >= 0 && labels[last].equals("quantile");
            List<String> tags = names.tags(spec, Arrays.asList(labels).subList(0, isQuantile ? last : labels.length));
            Bean bean = beans.computeIfAbsent(new BeanKey(spec, tags), MBeanView.this::create);
            if (bean != null) {
                bean.values.set(isQuantile ? labels[last + 1] : suffix, value, nowNanos);
                bean.sampled = true;
            }
            return this;
        }
    }
}
