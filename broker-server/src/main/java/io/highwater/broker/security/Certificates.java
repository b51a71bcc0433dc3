package io.highwater.broker.security;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.inspection.CertificateValidity;
import io.highwater.broker.inspection.RefusedRenewal;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Timers;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the certificates of a node up to date, for its listeners and for its calls to other nodes: after a change of its
 * settings, and when a file has changed, for which it looks every few seconds. Open connections stay. Any thread; reads
 * files on a thread of its own.
 */
public final class Certificates implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);
    private static final String CERTIFICATES_OF = "the certificates of listener ";
    static final long LOOK_EVERY_MS = 3_000;
    private static final long MAX_CHECK_SECONDS = 60;

    private final List<Watched> all = new CopyOnWriteArrayList<>();
    private final List<WatchedFiles> files = new CopyOnWriteArrayList<>();
    private final List<Follower> followers = new CopyOnWriteArrayList<>();
    private final Timers thread;
    private final Clock clock;
    private final AtomicBoolean isLooking = new AtomicBoolean();
    private volatile BrokerConfig config;

    /** What the last look got from config providers. It replaces the values from the start in {@link #config}. */
    private volatile Map<String, String> provided = Map.of();

    /** Why the last look got nothing from them. */
    private volatile @Nullable String providerRefusal;

    private volatile Supplier<List<X509Certificate>> ofHttp = List::of;

    /** Uses the certificates of a listener elsewhere. Used on the thread of this object. */
    private static final class Follower {
        final String listener;
        final Runnable task;

        /** Whether the listener has newer ones. */
        boolean isBehind;

        /** Why the last change was refused, until one is accepted. Any thread reads it. */
        volatile @Nullable String refusal;

        Follower(String listener, Runnable task) {
            this.listener = listener;
            this.task = task;
        }
    }

    /** The engines of one listener, or of the calls to that listener of other nodes. Used on the thread of this object. */
    private static final class Watched {
        final String listener;
        final TlsEngines engines;
        final boolean isForCalls;
        Map<String, Object> configs;

        /** Why the last change was refused, until one is accepted. Any thread reads it. */
        volatile @Nullable String refusal;

        Watched(String listener, TlsEngines engines, boolean isForCalls, Map<String, Object> configs) {
            this.listener = listener;
            this.engines = engines;
            this.isForCalls = isForCalls;
            this.configs = configs;
        }
    }

    /** Files that are read without {@link TlsEngines}. Used on the thread of this object. */
    private static final class WatchedFiles {
        final List<Path> files;
        final Runnable follower;

        /** When they were changed: the ones in use, and as found by the last look. */
        List<Long> used;

        List<Long> seen;

        /** Why the last change was refused, until one is accepted. Any thread reads it. */
        volatile @Nullable String refusal;

        WatchedFiles(List<Path> files, Runnable follower) {
            this.files = files;
            this.follower = follower;
            this.used = changedAtMs();
            this.seen = used;
        }

        String names() {
            return files.stream()
                    .map(file -> String.valueOf(file.getFileName()))
                    .distinct()
                    .collect(Collectors.joining(" and "));
        }

        List<Long> changedAtMs() {
            return files.stream().map(file -> file.toFile().lastModified()).toList();
        }
    }

    /** The same with a clock that decides when files are looked at, and which certificates are valid. */
    public Certificates(BrokerConfig config, Clock clock) {
        this.clock = clock;
        this.config = config;
        this.thread = new Timers("highwater-certificates", clock);
    }

    /** Keeps these up to date from now on. */
    public void add(String listener, TlsEngines engines) {
        all.add(new Watched(listener, engines, false, settings(listener)));
        lookFromNowOn();
    }

    /**
     * Engines for calls to that listener of other nodes, which this object keeps up to date and closes. While this node
     * has such a listener itself, they take the certificates that it accepts, and no others.
     *
     * @throws org.apache.kafka.common.KafkaException if the stores cannot be used
     */
    public TlsEngines forCalls(String listener) {
        TlsEngines engines = TlsEngines.client(current(), listener);
        all.add(new Watched(listener, engines, true, settings(listener)));
        lookFromNowOn();
        return engines;
    }

    /** The stores that a listener has accepted. Reads their files if it is not open, or has a plugin for them. */
    public ListenerStores stores(String listener) {
        return open(listener)
                .flatMap(each -> each.engines.stores())
                .orElseGet(() -> ListenerStores.read(current(), listener));
    }

    private Optional<Watched> open(String listener) {
        return all.stream()
                .filter(each -> !each.isForCalls && each.listener.equals(listener))
                .findFirst();
    }

    /** Whether these decide for themselves which certificates they accept. */
    private boolean decides(Watched each) {
        return !each.isForCalls || open(each.listener).isEmpty();
    }

    private boolean isRefusing(String listener) {
        return all.stream().anyMatch(each -> each.listener.equals(listener) && decides(each) && each.refusal != null);
    }

    /** Adds the chain that HTTP has loaded from a file of its own to {@link #inUse}. */
    public void addHttp(Supplier<List<X509Certificate>> chain) {
        ofHttp = chain;
    }

    /** The certificates that new connections get now, each before its authorities. Reads no file, and never waits. */
    public List<CertificateValidity> inUse() {
        Stream<CertificateValidity> ofListeners = all.stream()
                .flatMap(each -> each.engines.chains().stream().map(one -> CertificateValidity.of(each.listener, one)));
        return Stream.concat(
                        ofListeners,
                        ofHttp.get().stream().map(one -> CertificateValidity.of(CertificateValidity.HTTP, one)))
                .distinct()
                .toList();
    }

    /** The renewals that the last look has refused, one for each listener or set of files. Never waits. */
    public List<RefusedRenewal> refused() {
        Map<String, RefusedRenewal> found = new LinkedHashMap<>();
        all.forEach(each -> note(found, CERTIFICATES_OF + each.listener, each.refusal));
        followers.forEach(each -> note(found, CERTIFICATES_OF + each.listener, each.refusal));
        files.forEach(each -> note(found, each.names(), each.refusal));
        note(found, "the certificates of a config provider", providerRefusal);
        return List.copyOf(found.values());
    }

    private static void note(Map<String, RefusedRenewal> found, String subject, @Nullable String reason) {
        if (reason != null) {
            found.putIfAbsent(subject, new RefusedRenewal(subject, reason));
        }
    }

    /** Forgets the engines of a listener that has closed. */
    public void remove(String listener) {
        all.removeIf(each -> !each.isForCalls && each.listener.equals(listener));
    }

    /** Checks and uses dynamic settings. Others than those of TLS can change even if a certificate is unusable. */
    public void follow(LiveConfig live) {
        live.beforeChange((then, named) -> {
            if (named.stream().anyMatch(name -> name.contains("ssl."))) {
                clock.orTimeout(check(then), TimeUnit.SECONDS.toMillis(MAX_CHECK_SECONDS))
                        .join();
            }
        });
        live.onSlowChange(this::use);
    }

    /** Without the listeners that these settings close. */
    private Stream<Watched> remaining(BrokerConfig then) {
        return all.stream()
                .filter(each -> then.isControllerListener(each.listener)
                        || then.listeners().stream()
                                .anyMatch(listener -> listener.name().equals(each.listener)));
    }

    private void lookFromNowOn() {
        if (!isLooking.getAndSet(true)) {
            thread.every(LOOK_EVERY_MS, LOOK_EVERY_MS, this::look);
        }
    }

    /** The current settings of a listener, see {@link ListenerConfigs}. */
    public Map<String, Object> settings(String listener) {
        return ListenerConfigs.of(current(), listener);
    }

    private BrokerConfig current() {
        return config.withCertificates(provided);
    }

    /** Calls this on the thread of this object whenever that listener has new certificates, until it succeeds. */
    public void onChange(String listener, Runnable follower) {
        followers.add(new Follower(listener, follower));
    }

    /** Calls this on the thread of this object whenever one of the files has changed. */
    public void onChange(List<Path> changing, Runnable follower) {
        if (!changing.isEmpty()) {
            files.add(new WatchedFiles(changing, follower));
            lookFromNowOn();
        }
    }

    /** Calls this once a day with the current settings, if there are certificates by now. */
    public void everyDay(Consumer<BrokerConfig> task) {
        if (!all.isEmpty() || !files.isEmpty()) {
            thread.every(TimeUnit.DAYS.toMillis(1), TimeUnit.DAYS.toMillis(1), () -> task.accept(current()));
        }
    }

    /**
     * Checks the certificates that the node would have with other settings.
     *
     * @return fails with a {@link org.apache.kafka.common.config.ConfigException} if they cannot be used, or if Kafka
     *     allows no such change
     */
    public CompletableFuture<Void> check(BrokerConfig then) {
        if (all.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> checked = new CompletableFuture<>();
        thread.execute(() -> {
            try {
                remaining(then)
                        .filter(this::decides)
                        .forEach(each ->
                                each.engines.check(ListenerConfigs.of(then.withCertificates(provided), each.listener)));
                checked.complete(null);
            } catch (RuntimeException | Error e) {
                checked.completeExceptionally(e);
            }
        });
        return checked;
    }

    /** The settings have changed. The result completes when new connections get the certificates that they name. */
    public CompletableFuture<Void> use(BrokerConfig now) {
        BrokerConfig before = config;
        config = now;
        if (all.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> used = CompletableFuture.runAsync(
                () -> {
                    take(now);
                    look();
                },
                thread);
        return ofTls(now).equals(ofTls(before)) ? CompletableFuture.completedFuture(null) : used;
    }

    private void take(BrokerConfig now) {
        BrokerConfig complete = now.withCertificates(provided);
        remaining(now).forEach(each -> each.configs = ListenerConfigs.of(complete, each.listener));
    }

    private static Map<String, String> ofTls(BrokerConfig config) {
        Map<String, String> settings = new HashMap<>(config.raw());
        settings.keySet().removeIf(name -> !name.contains("ssl."));
        return settings;
    }

    /** Throws nothing, not even an Error: the thread would never look again. */
    private void look() {
        askProviders();
        all.stream().filter(this::decides).forEach(each -> look(each, true));
        all.stream()
                .filter(each -> !decides(each) && !isRefusing(each.listener))
                .forEach(each -> look(each, false));
        followers.stream()
                .filter(each -> each.isBehind && !isRefusing(each.listener))
                .forEach(this::tell);
        files.forEach(this::look);
    }

    private void askProviders() {
        try {
            Map<String, String> now = config.providedCertificates().read();
            if (!now.equals(provided)) {
                provided = now;
                take(config);
            }
            providerRefusal = null;
        } catch (RuntimeException | Error e) {
            String refusal = String.valueOf(e.getMessage());
            if (!refusal.equals(providerRefusal)) {
                LOG.warn("the old certificates of a config provider remain: {}", refusal);
            }
            providerRefusal = refusal;
        }
    }

    private void look(Watched each, boolean decides) {
        String name = (each.isForCalls ? "the client for listener " : "listener ") + each.listener;
        try {
            Instant now = Instant.ofEpochMilli(clock.wallMs());
            if (decides ? each.engines.update(each.configs, now) : each.engines.adopt(each.configs)) {
                followers.stream()
                        .filter(follower -> follower.listener.equals(each.listener))
                        .forEach(follower -> follower.isBehind = true);
                LOG.info(
                        "{} has new certificates: {}; TLS by {}", name, each.engines.describe(), each.engines.engine());
            }
            each.refusal = null;
        } catch (RuntimeException | Error e) {
            String refusal = String.valueOf(e.getMessage());
            if (!refusal.equals(each.refusal)) {
                LOG.warn("{} keeps its old certificates: {}", name, refusal);
            }
            each.refusal = refusal;
        }
    }

    /** Tells of a change one look later: until then, a certificate may be there without its key. */
    private void look(WatchedFiles each) {
        List<Long> now = each.changedAtMs();
        if (now.equals(each.used)) {
            each.refusal = null; // the old files may have been moved back
        } else if (now.equals(each.seen)) {
            try {
                each.files.forEach(file -> TlsEngines.checkFile(file.toFile()));
                each.follower.run();
                each.used = now;
                each.refusal = null;
            } catch (RuntimeException | Error e) {
                String refusal = String.valueOf(e.getMessage());
                if (!refusal.equals(each.refusal)) {
                    LOG.warn("the new {} cannot be used, the old ones remain: {}", each.files, refusal);
                }
                each.refusal = refusal;
            }
        }
        each.seen = now;
    }

    private void tell(Follower each) {
        try {
            each.task.run();
            each.isBehind = false;
            each.refusal = null;
        } catch (RuntimeException | Error e) {
            String refusal = String.valueOf(e.getMessage());
            if (!refusal.equals(each.refusal)) {
                LOG.warn("the new certificates of listener {} are not used everywhere: {}", each.listener, refusal);
            }
            each.refusal = refusal;
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        all.stream().filter(each -> each.isForCalls).forEach(each -> each.engines.close());
    }
}
