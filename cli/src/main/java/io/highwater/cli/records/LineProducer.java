package io.highwater.cli.records;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.config.Utf8Lines;
import io.highwater.cli.records.Deliveries.Failure;
import io.highwater.scheduling.Threads;
import io.highwater.text.Phrases;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code highwater produce}. A thread of its own reads and sends, because a read of standard input cannot be
 * interrupted, and a failed write or a signal must end the command while no line comes.
 */
public final class LineProducer {
    /** The producer bounds only their bytes, and a short record costs far more heap than that. */
    private static final int MAX_PENDING_RECORDS = 20_000;

    private static final int DEFAULT_REQUEST_BYTES = 1 << 20;

    /** JSON needs up to six characters for a byte. */
    private static final int MAX_CHARS_PER_BYTE = 7;

    /** A record has the time of so many calls, which lets it outlast a failover. */
    private static final int CALLS_PER_DELIVERY = 3;

    /** If the broker accepts so many timestamps against expectation, its clock or its rule is another one. */
    private static final int MAX_SUSPECT_TIMESTAMPS = 100;

    private final ChosenTopic topic;
    private final boolean repartitions;
    private final LineFormat format;
    private final @Nullable LineEncoder encoder;
    private final UnaryOperator<LineRecord> options;
    private final Shell shell;
    private final Deliveries deliveries = new Deliveries();
    private final Semaphore room = new Semaphore(MAX_PENDING_RECORDS);
    private final CountDownLatch end = new CountDownLatch(1);
    private final AtomicLong uncommitted = new AtomicLong();
    private volatile boolean isInterrupted;
    private volatile boolean hasTimedOut;

    // These belong to the reading thread.
    private final Set<String> noted = new HashSet<>();
    private final OldRecords oldRecords;
    private long largestBytes;
    private boolean hasSentKeyless;
    private int suspectTimestamps;

    /** If so, a refused record may have been written by an earlier attempt. */
    private final boolean retries;

    /**
     * @param repartitions whether to ignore the partitions that lines name
     * @param isForced whether to write records that retention may delete at once
     * @param encoder null without a schema registry
     * @param options adds to each record what the command line says of it
     */
    public LineProducer(
            ChosenTopic topic,
            boolean repartitions,
            boolean isForced,
            LineFormat format,
            @Nullable LineEncoder encoder,
            UnaryOperator<LineRecord> options,
            Shell shell) {
        this.encoder = encoder;
        this.oldRecords = new OldRecords(topic, isForced);
        this.topic = topic;
        this.repartitions = repartitions;
        this.format = format;
        this.options = options;
        this.shell = shell;
        this.retries = !"0".equals(String.valueOf(topic.cluster().settings().get(ProducerConfig.RETRIES_CONFIG)));
    }

    /**
     * Returns the exit code, when each record that was sent has its answer.
     *
     * @param file that the stream reads; null for standard input
     * @param isWhole whether all its bytes are one value
     */
    public int run(InputStream in, @Nullable File file, boolean isWhole) throws InterruptedException {
        WatchedInput input = new WatchedInput(in, file == null || !file.isFile(), isWhole);
        boolean isTyped = in.equals(shell.in()) && shell.readsFromTerminal();
        Map<String, Object> settings = settings();
        try (Progress progress = new Progress(shell.err(), shell.notesToTerminal() && !isTyped);
                var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            if (format.isJson()) {
                oldRecords.checkWhetherNew();
            }
            List<PartitionInfo> partitions = producer.partitionsFor(topic.name());
            var unused = topic.among(partitions);
            var partitioning = new Partitioning(topic.name(), partitions.size(), topic.partition(), repartitions);
            long maxBytes = Long.parseLong(String.valueOf(settings.get(ProducerConfig.MAX_REQUEST_SIZE_CONFIG))
                    .strip());
            shell.onSignal().accept(() -> {
                isInterrupted = true;
                end.countDown();
                input.signal.complete(true);
            });
            if (isTyped) {
                shell.note(
                        isWhole
                                ? "all that you type is one record; Ctrl-D ends it"
                                : "each line that you type is a record; Ctrl-C ends");
            }
            Threads.start("highwater-input", () -> sendAll(input, maxBytes, partitioning, producer));
            while (!end.await(Progress.INTERVAL_MS, TimeUnit.MILLISECONDS)) {
                deliveries.show(progress);
            }
            if (isInterrupted && input.awaitsRest) {
                shell.note("the signal came in the middle of a record, which is left out");
            }
            if (isInterrupted && room.availablePermits() < MAX_PENDING_RECORDS) {
                shell.note("waiting for the records that were sent; a second Ctrl-C ends at once");
            }
        } catch (KafkaException e) {
            throw topic.failure(e, "Write");
        }
        return report(file, isWhole, isTyped);
    }

    private Map<String, Object> settings() {
        Map<String, Object> settings = topic.cluster().settings();
        long callMs = topic.cluster().timeoutMs();
        long requestMs = ((Number) settings.getOrDefault(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, 0)).longValue();
        settings.putIfAbsent(ProducerConfig.MAX_BLOCK_MS_CONFIG, callMs);
        settings.putIfAbsent(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, (int)
                Math.min(Integer.MAX_VALUE, CALLS_PER_DELIVERY * Math.max(callMs, requestMs)));
        settings.putIfAbsent(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, DEFAULT_REQUEST_BYTES);
        if (settings.remove(ProducerConfig.TRANSACTIONAL_ID_CONFIG) != null) {
            shell.note("transactional.id is ignored: produce uses no transaction");
        }
        return settings;
    }

    private void sendAll(
            WatchedInput input, long maxBytes, Partitioning partitioning, KafkaProducer<byte[], byte[]> producer) {
        long number = 1;
        try {
            if (input.isWhole) { // one byte beyond the limit lets the producer refuse it
                byte[] value = input.readNBytes((int) Math.min(maxBytes + 1, Integer.MAX_VALUE));
                send(1, completed(LineRecord.of("", value)), topic.partition(), producer);
                return;
            }
            input.limitLines(MAX_CHARS_PER_BYTE * maxBytes);
            Utf8Lines lines = new Utf8Lines(input);
            for (String line = lines.next(); line != null && end.getCount() > 0; line = lines.next()) {
                String doubt = number == 1 && !format.isJson() ? JsonLines.doubtAsValue(line) : null;
                if (doubt != null) {
                    shell.note("line 1" + doubt);
                }
                if (input.hasStrayReturn() && noted.add("CR")) {
                    shell.note("a CR within a line ends a record too; --json and --whole can keep it in a value");
                }
                if (format.hasRecord(line)) {
                    sendLine(number, format.read(line), partitioning, producer);
                }
                number++;
            }
        } catch (IOException
                | InterruptedException
                | RuntimeException
                | Error e) { // or it would count as the end of the input
            if (end.getCount() > 0) { // otherwise the producer was closed under this thread
                String advice =
                        Reason.of(e).endsWith("as UTF-8") ? ", or send all bytes as one record with --whole" : "";
                deliveries.onFailed(number, Reason.of(e) + advice, Failure.REFUSED);
            }
        } finally {
            end.countDown();
        }
    }

    private void sendLine(long line, LineRecord read, Partitioning partitioning, KafkaProducer<byte[], byte[]> producer)
            throws IOException, InterruptedException {
        if (read.isUncommitted()) {
            uncommitted.incrementAndGet();
            return;
        }
        if (read.keyAs().form() == Meaning.Form.ROUNDED || read.valueAs().form() == Meaning.Form.ROUNDED) {
            noteOnce(
                    "rounded",
                    line,
                    "a number in its field decoded looks rounded by a tool, so the stored bytes are sent."
                            + " To change that number, write it as a string");
        }
        LineRecord record = completed(read);
        Integer partition = format.isJson()
                ? partitioning.of(record, read, (kind, remark) -> noteOnce(kind, line, remark))
                : topic.partition();
        if (partition == null && record.value() == null && record.key() != null && partitioning.hasChoice()) {
            noteOnce(
                    "tombstone",
                    line,
                    "a tombstone without a partition goes where Java's producer puts its key; it misses the key if"
                            + " kcat or librdkafka wrote that");
        }
        boolean isAlone = checkTimestamp(line, record);
        isAlone |= record.sizeBytes() > largestBytes || (record.key() == null && !hasSentKeyless);
        largestBytes = Math.max(largestBytes, record.sizeBytes());
        hasSentKeyless |= record.key() == null;
        // A record that the topic may refuse goes alone. Otherwise it would take its batch with it, while later lines
        // are written. In a batch with a short one, Kafka's producer would even repeat a large one until its timeout.
        if (isAlone) {
            producer.flush();
        }
        send(line, record, partition, producer);
        if (isAlone) {
            producer.flush();
        }
    }

    private LineRecord completed(LineRecord read) throws IOException {
        LineRecord record = options.apply(read);
        return encoder == null ? LineEncoder.withoutRegistry(record) : encoder.encode(record);
    }

    /** Returns whether the topic will probably refuse it. */
    private boolean checkTimestamp(long line, LineRecord record) throws IOException, InterruptedException {
        Long timestamp = record.timestamp();
        if (timestamp == null) {
            return false;
        } else if (timestamp < 0) {
            noteOnce("no timestamp", line, "its timestamp -1 is not kept: such a record gets the present time");
            return false;
        }
        String doubt = oldRecords.check(timestamp, record.isCopy());
        if (doubt != null) {
            noteOnce("timestamp", line, doubt);
        }
        boolean isSuspect =
                suspectTimestamps < MAX_SUSPECT_TIMESTAMPS && oldRecords.rule().refuses(timestamp);
        suspectTimestamps += isSuspect ? 1 : 0;
        return isSuspect;
    }

    private void noteOnce(String kind, long line, String remark) {
        if (noted.add(kind)) {
            shell.note("line " + line + ": " + remark);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback gets the result
    private void send(
            long line, LineRecord record, @Nullable Integer partition, KafkaProducer<byte[], byte[]> producer) {
        long sizeBytes = record.sizeBytes(); // the callback must not hold the record's bytes
        Long timestamp = record.timestamp();
        room.acquireUninterruptibly();
        if (end.getCount() == 0) {
            return;
        }
        producer.send(
                new ProducerRecord<>(
                        topic.name(),
                        partition,
                        timestamp == null || timestamp < 0 ? null : timestamp,
                        record.key(),
                        record.value(),
                        record.headers()),
                (written, failure) -> {
                    if (failure == null) {
                        deliveries.onWritten(line, sizeBytes);
                    } else {
                        deliveries.onFailed(line, reasonOf(failure), kindOf(failure));
                        end.countDown();
                    }
                    room.release();
                });
    }

    private Failure kindOf(Exception failure) {
        if (failure instanceof RetriableException && (retries || !(failure instanceof NotEnoughReplicasException))) {
            return Failure.MAY_BE_WRITTEN;
        }
        // The records that the broker names get an error of the protocol, and the rest of their batch a general one.
        return failure instanceof ApiException ? Failure.REFUSED : Failure.INNOCENT;
    }

    private String reasonOf(Exception failure) {
        if (failure instanceof TimeoutException) {
            hasTimedOut = true;
            return "the cluster has not acknowledged it in time; " + topic.whereToAsk();
        }
        if (failure instanceof NotEnoughReplicasException) {
            return "there are not enough in-sync replicas";
        }
        if (failure instanceof InvalidTimestampException) {
            return "the topic refuses a timestamp so far from now; without that field, a record gets the present time";
        }
        return failure instanceof RecordTooLargeException
                ? "the record is too large for --set max.request.size, or for the topic's max.message.bytes: "
                        + Reason.of(failure)
                : Objects.requireNonNullElse(topic.refusal(failure, "Write"), Reason.of(failure));
    }

    private int report(@Nullable File file, boolean isWhole, boolean isTyped) {
        if (uncommitted.get() > 0) {
            shell.note("records of aborted or undecided transactions were left out: " + uncommitted
                    + ". To write them, remove their field transaction");
        }
        String failure = deliveries.failure();
        String outcome = deliveries.count()
                + (isWhole || (failure == null && (isTyped || !isInterrupted))
                        ? ""
                        : " " + deliveries.missing(Path.of(System.getProperty("java.io.tmpdir"))));
        if (failure != null) {
            String cause = hasTimedOut ? topic.cluster().whyUnreachable() : null;
            throw new StartRefusedException(Phrases.printable((file == null ? "" : file + ", ") + failure + " "
                    + outcome + (cause == null ? "" : " The cluster cannot be reached: " + cause)));
        }
        if (isInterrupted || shell.notesToTerminal()) {
            shell.note(outcome);
        }
        return isInterrupted ? Shell.INTERRUPTED : 0;
    }
}
