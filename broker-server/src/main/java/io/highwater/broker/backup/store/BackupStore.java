package io.highwater.broker.backup.store;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.highwater.broker.backup.store.StoreCalls.Call;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.controlplane.MetadataIdentity;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.GuardedCall;
import io.highwater.tiering.store.ObjectStore;
import io.highwater.tiering.store.ObjectStores;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * The objects of backups, by their names. All that it returns has been checked, and no call waits for ever. The message
 * of each exception names the object. Any thread.
 */
public final class BackupStore implements AutoCloseable {
    /** The setting with its address. */
    public static final String SETTING = "highwater.backup.store";

    /** The usual size of an object with batches. One that has a single batch may be larger. */
    public static final int OBJECT_BYTES = 8 << 20;

    private static final String MANIFESTS = "backups";
    private static final int COMPARED_BYTES = 1 << 20;
    private static final int MAX_INDEX_BYTES = 256 << 20;

    /** For a directory, which gives no error if its server is gone. A bucket has a limit of its own. */
    private static final Duration MAX_CALL = Duration.ofSeconds(60);

    private final ObjectStore objects;
    private final StoreCalls calls;
    private final StoreRetries retries;

    /** Gets the logs of an index, one after the other. */
    @FunctionalInterface
    public interface LogVisitor {
        /** May end the reading by an exception. */
        void visit(LogIndex.Log log) throws IOException;
    }

    /** Writes the content of an object. */
    @FunctionalInterface
    public interface Content {
        /** Need not close the stream. */
        void writeTo(OutputStream out) throws IOException;
    }

    /** Apart, so that a broker without backups does not load Jackson at its start. */
    private static final class Json {
        static final JsonMapper MAPPER = JsonMapper.builder()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();
    }

    private BackupStore(ObjectStore objects, StoreCalls calls, StoreRetries retries) {
        this.objects = objects;
        this.calls = calls;
        this.retries = retries;
    }

    /**
     * The store that a node's file names. It is not touched yet.
     *
     * @param threads how many calls can run at once
     * @param usageFile by which a broker notices that a directory is not mounted; null for a command
     * @return null if the file names none
     * @throws ConfigException if a setting is wrong
     */
    public static @Nullable BackupStore open(BrokerConfig config, int threads, @Nullable Path usageFile, Clock clock) {
        String address = config.fromFile().getOrDefault(SETTING, "");
        if (address.isBlank()) {
            return null;
        }
        try {
            ObjectStore objects = ObjectStores.open(address, optionsOf(config), usageFile);
            return new BackupStore(objects, new StoreCalls(objects, threads, MAX_CALL, clock), StoreRetries.NONE);
        } catch (ConfigException e) {
            throw new ConfigException(withOwnSettings(String.valueOf(e.getMessage())));
        }
    }

    /** A message of a store, which names the settings of tiered storage, with those of backups. */
    public static String withOwnSettings(String message) {
        return message.replace("the tiered store", SETTING).replace("rsm.config.", BrokerConfig.BACKUP_STORE_OPTIONS);
    }

    /** Those of a bucket, without their prefix. */
    public static Map<String, String> optionsOf(BrokerConfig config) {
        Map<String, String> options = new HashMap<>();
        config.fromFile().forEach((name, value) -> {
            if (name.startsWith(BrokerConfig.BACKUP_STORE_OPTIONS)) {
                options.put(name.substring(BrokerConfig.BACKUP_STORE_OPTIONS.length()), value);
            }
        });
        return options;
    }

    /** The file by which a broker remembers that it has used a directory. */
    public static Path usageFileOf(BrokerConfig config) {
        return config.logDirs().get(0).resolve("backup-store-in-use");
    }

    /** The same store, whose calls outlast transient failures. Closing either closes both. */
    public BackupStore with(StoreRetries retries) {
        return new BackupStore(objects, calls, retries);
    }

    /** False for a directory in which this machine sees no store. */
    public boolean exists() throws IOException {
        return calls.begin(MANIFESTS, retries, objects::isInUse).await();
    }

    /** Creates the store if it is new. */
    public void create() throws IOException {
        byte[] text = "Backups of Highwater, with all records and credentials. See: highwater backup --help\n"
                .getBytes(StandardCharsets.UTF_8);
        put("README", text);
    }

    /** The complete backups of all clusters, oldest first. */
    public NavigableSet<BackupId> backups() throws IOException {
        NavigableSet<BackupId> ids = new TreeSet<>();
        list(
                MANIFESTS,
                (name, bytes) -> Optional.ofNullable(BackupId.parse(name)).ifPresent(ids::add));
        return ids;
    }

    /** The newest complete backup with a tag; null if there is none. */
    public @Nullable BackupId newest(String tag) throws IOException {
        return backups().descendingSet().stream()
                .filter(id -> id.tag().equals(tag))
                .findFirst()
                .orElse(null);
    }

    /** The names of a tag's objects, without the manifests. */
    public ObjectNames objects(String tag, Predicate<BackupId> ofBackups) throws IOException {
        ObjectNames names = new ObjectNames();
        list(folderOf(tag), (name, bytes) -> {
            BackupId id = BackupId.ofObject(name);
            if (id != null && ofBackups.test(id)) {
                names.add(name, bytes);
            }
        });
        return names;
    }

    /** Fails as a read would if the listing lacks these batches. An archived object passes if it has been retrieved. */
    public void checkReadable(Extent batches, ObjectNames listed) throws IOException {
        if (!listed.has(batches)) {
            var unused = read(batches, ByteBuffer.allocate(0));
            listed.add(batches.object(), Long.MAX_VALUE);
        }
    }

    /** When a call has last ended, or a listing has gone on; by the monotonic clock. */
    public long answeredAtMs() {
        return calls.answeredAtMs();
    }

    Clock clock() {
        return calls.clock();
    }

    /** The names of objects whose uploads have left something, of all clusters. */
    List<String> unfinishedUploads() throws IOException {
        return calls.begin(MANIFESTS, retries, objects::unfinishedUploads).await();
    }

    /** Fails also if it has a later format. */
    public Manifest manifest(BackupId id) throws IOException {
        String key = MANIFESTS + "/" + id;
        JsonNode tree = parse(key, whole(key), JsonNode.class);
        int version = tree.path("version").asInt();
        if (version > Manifest.VERSION) {
            throw new IOException(objects.locationOf(key) + " has format version " + version
                    + ", and this release reads up to " + Manifest.VERSION);
        }
        if (version < 1 || !id.toString().equals(tree.path("id").asText())) {
            throw altered(key, "it is not the manifest of this backup");
        }
        return Json.MAPPER.treeToValue(tree, Manifest.class);
    }

    /** Makes a backup complete. */
    public void putManifest(Manifest manifest) throws IOException {
        put(MANIFESTS + "/" + manifest.id(), compressed(json(manifest)));
    }

    /** Stores a value as compressed JSON. */
    public Extent putJson(String name, Object value) throws IOException {
        return putCompressed(name, json(value));
    }

    /** Stores compressed content. */
    public Extent putCompressed(String name, Content content) throws IOException {
        byte[] bytes = compressed(content);
        put(keyOf(name), bytes);
        return new Extent(name, 0, bytes.length, Extent.checksum(ByteBuffer.wrap(bytes)));
    }

    /** Begins to store a stream of that length, which may be asked for several times. */
    public Call<Boolean> beginPut(String name, Supplier<InputStream> content, int length) {
        return act(keyOf(name), () -> putOnce(keyOf(name), content, length));
    }

    /** Reads what {@link #putJson} has stored. */
    public <T> T readJson(Extent extent, Class<T> type) throws IOException {
        return parse(
                keyOf(extent.object()), read(extent, ByteBuffer.allocate(0)).array(), type);
    }

    /** Reads a {@link LogIndex} without holding all its logs. */
    public void readIndex(Extent extent, LogVisitor visitor) throws IOException {
        visit(read(extent, ByteBuffer.allocate(0)).array(), visitor);
    }

    /** The same for one that no manifest names. Its compression has a checksum. */
    public void readIndex(String name, LogVisitor visitor) throws IOException {
        byte[] bytes = whole(keyOf(name));
        try (InputStream text = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
            var unused = text.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            throw altered(keyOf(name), e.toString());
        }
        visit(bytes, visitor);
    }

    private static void visit(byte[] index, LogVisitor visitor) throws IOException {
        try (JsonParser parser = Json.MAPPER.createParser(new GZIPInputStream(new ByteArrayInputStream(index)))) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.START_ARRAY && "logs".equals(parser.currentName())) {
                    while (parser.nextToken() == JsonToken.START_OBJECT) {
                        visitor.visit(Json.MAPPER.readValue(parser, LogIndex.Log.class));
                    }
                }
            }
        }
    }

    /** Reads what {@link #putCompressed} has stored. */
    public InputStream readCompressed(Extent extent) throws IOException {
        byte[] bytes = read(extent, ByteBuffer.allocate(0)).array();
        return new BufferedInputStream(new GZIPInputStream(new ByteArrayInputStream(bytes)));
    }

    /** Of the cluster that has stored these two objects. */
    public MetadataIdentity readIdentity(Extent metadata, Extent catalog) throws IOException {
        try (InputStream records = readCompressed(metadata)) {
            return MetadataIdentity.read(
                    records, readJson(catalog, BackupCatalog.class).metadataOffset());
        }
    }

    /** The bytes, in the buffer if they fit. */
    public ByteBuffer read(Extent extent, ByteBuffer buffer) throws IOException {
        String key = keyOf(extent.object());
        ByteBuffer into = extent.size() <= buffer.capacity()
                ? buffer.clear().slice(0, extent.size())
                : ByteBuffer.allocate(extent.size());
        try {
            var unused =
                    act(key, () -> objects.read(key, extent.position(), into)).await();
        } catch (EOFException e) {
            throw altered(key, "it is too short");
        }
        if (Extent.checksum(into.rewind()) != extent.crc32c()) {
            throw altered(
                    key, "its " + extent.size() + " bytes from " + extent.position() + " on have another checksum");
        }
        return into;
    }

    /** The names of the objects beside the manifests, see {@link BackupLease}. */
    Set<String> marks() throws IOException {
        Set<String> names = new TreeSet<>();
        list(MANIFESTS, (name, bytes) -> {
            if (BackupId.ofObject(name) != null) {
                names.add(name);
            }
        });
        return names;
    }

    void putMark(String name, String text) throws IOException {
        put(MANIFESTS + "/" + name, text.getBytes(StandardCharsets.UTF_8));
    }

    void deleteManifest(BackupId id) throws IOException {
        deleteMark(id.toString());
    }

    void deleteMark(String name) throws IOException {
        String key = MANIFESTS + "/" + name;
        var unused = act(key, () -> objects.delete(key)).await();
    }

    /** Also deletes what is left of unfinished uploads. */
    Call<Boolean> beginDelete(String name) {
        return act(keyOf(name), () -> objects.delete(keyOf(name)));
    }

    /** Where the complete backups are, for messages. */
    public String manifestsLocation() {
        return objects.locationOf(MANIFESTS);
    }

    /** The address of an object, for messages. */
    public String locationOf(String name) {
        return objects.locationOf(keyOf(name));
    }

    @Override
    public void close() throws IOException {
        calls.close();
        objects.close();
    }

    private interface Action {
        void run() throws IOException;
    }

    private Call<Boolean> act(String key, Action action) {
        return calls.begin(key, retries, () -> {
            action.run();
            return true;
        });
    }

    private void put(String key, byte[] bytes) throws IOException {
        var unused = act(key, () -> putOnce(key, () -> new ByteArrayInputStream(bytes), bytes.length))
                .await();
    }

    /** A write-once store refuses an object that it has already, as after an upload whose answer was lost. */
    private void putOnce(String key, Supplier<InputStream> content, int length) throws IOException {
        try {
            objects.put(key, content, length);
        } catch (IOException refusal) {
            if (StoreCalls.isTransient(objects, refusal) || !holds(key, content.get(), length)) {
                throw refusal;
            }
        }
    }

    private boolean holds(String key, InputStream content, int length) throws IOException {
        try {
            for (long position = 0; position < length; position += COMPARED_BYTES) {
                byte[] wanted = content.readNBytes(COMPARED_BYTES);
                byte[] stored = new byte[wanted.length];
                objects.read(key, position, ByteBuffer.wrap(stored));
                if (!Arrays.equals(wanted, stored)) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            if (StoreCalls.isTransient(objects, e)) {
                throw e;
            }
            return false; // the refusal says more
        }
    }

    private byte[] whole(String key) throws IOException {
        return calls.begin(key, retries, () -> objects.getAll(key, MAX_INDEX_BYTES))
                .await();
    }

    /** After a failure, a name can come twice. */
    private void list(String folder, ObjLongConsumer<String> onName) throws IOException {
        ObjLongConsumer<String> onObject = (key, bytes) -> {
            onName.accept(key.substring(folder.length() + 1), bytes);
            GuardedCall.current().onProgress();
            calls.onAnswer();
        };
        Optional<String> next = Optional.empty();
        do {
            String page = next.orElse(null);
            next = calls.begin(folder, retries, () -> Optional.ofNullable(objects.listPage(folder, page, onObject)))
                    .await();
        } while (next.isPresent());
    }

    private <T> T parse(String key, byte[] bytes, Class<T> type) throws IOException {
        try (InputStream text = new GZIPInputStream(new ByteArrayInputStream(bytes));
                JsonParser parser = Json.MAPPER.createParser(text)) {
            T value = Json.MAPPER.readValue(parser, type);
            if (value == null || parser.nextToken() != null) { // the checksum comes at the end
                throw new IOException("it is not one value");
            }
            return value;
        } catch (IOException e) {
            throw altered(
                    key, String.valueOf(e.getMessage()).lines().findFirst().orElse("it is empty"));
        }
    }

    private IOException altered(String key, String sign) {
        return new AlteredObjectException(objects.locationOf(key), sign);
    }

    private static Content json(Object value) {
        return out -> Json.MAPPER.writeValue(out, value);
    }

    private static byte[] compressed(Content content) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new BufferedOutputStream(new GZIPOutputStream(bytes))) {
            content.writeTo(out);
        }
        return bytes.toByteArray();
    }

    private static String keyOf(String name) {
        BackupId id = BackupId.ofObject(name);
        if (id == null || name.contains("/") || name.contains("\\")) {
            throw new IllegalArgumentException(name + " is no name of an object");
        }
        return folderOf(id.tag()) + "/" + name;
    }

    private static String folderOf(String tag) {
        return "data-" + tag;
    }
}
