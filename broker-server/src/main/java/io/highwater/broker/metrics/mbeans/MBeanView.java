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

    /** By their tags: name, value, name, value and so on. */
    private final Map<BeanSpec, Map<List<String>, Bean>> families = new HashMap<>();

    private int size;
    private long passes;
    private boolean warnedOfLimit;

    private static final class Bean {
        final BeanValues values;
        long lastPass;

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
        Pass pass = new Pass(nowNanos);
        metrics.writeTo(pass);
        if (pass.hasNew || pass.sampled < size) {
            removeUnsampled(pass);
            families.forEach((spec, beans) -> beans.forEach((tags, bean) -> {
                if (bean.hide == null) {
                    bean.hide = registries.show(spec, byName(tags), bean.values);
                }
            }));
        }
    }

    int size() {
        return size;
    }

    /** Removes all MBeans. */
    void clear() {
        families.values().forEach(beans -> beans.values().forEach(this::remove));
        families.clear();
    }

    private void removeUnsampled(Pass pass) {
        for (Map<List<String>, Bean> beans : families.values()) {
            beans.values().stream().filter(bean -> bean.lastPass != pass.number).forEach(this::remove);
            beans.values().removeIf(bean -> bean.lastPass != pass.number);
        }
    }

    private void remove(Bean bean) {
        size--;
        if (bean.hide != null) {
            bean.hide.run();
        }
    }

    private static Map<String, String> byName(List<String> tags) {
        Map<String, String> byName = new LinkedHashMap<>();
        for (int i = 0; i < tags.size(); i += 2) {
            byName.put(tags.get(i), tags.get(i + 1));
        }
        return byName;
    }

    /** Null at the limit. Partitions, which are written first, leave a quarter of the room to topics and clients. */
    private @Nullable Bean create(BeanSpec spec, List<String> tags) {
        boolean limited = tags.contains("topic") || tags.contains("client-id");
        long limit = tags.contains("partition") ? maxBeans * 3 / 4 : maxBeans;
        if (!limited || size < limit) {
            size++;
            return new Bean(KafkaRegistries.valuesFor(spec));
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
        private final long number = ++passes;
        private @Nullable BeanSpec spec;
        private Map<List<String>, Bean> beans = Map.of();
        private int sampled;
        private boolean hasNew;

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
            if (spec != null) {
                beans = families.computeIfAbsent(spec, unused -> new HashMap<>());
            }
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
            Bean bean = beans.get(tags);
            if (bean == null) {
                bean = create(spec, tags);
                if (bean == null) {
                    return this;
                }
                beans.put(tags, bean);
            }
            bean.values.set(isQuantile ? labels[last + 1] : suffix, value, nowNanos);
            hasNew |= bean.hide == null;
            sampled += bean.lastPass == number ? 0 : 1;
            bean.lastPass = number;
            return this;
        }
    }
}
