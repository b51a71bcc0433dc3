package io.highwater.tiering.store;

import static java.util.Objects.requireNonNull;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Objects as files, in a directory that all brokers share. An object is written to {@code .uploads/NAME.RANDOM},
 * flushed, and renamed into its place. A crash can leave that file or an empty folder; deleting the key removes both.
 */
final class DirectoryStore implements ObjectStore {
    private static final int MAX_NAME_LENGTH = 255;

    /** A deletion by any broker can remove an empty folder between its creation and the rename. */
    private static final int MAX_RENAME_ATTEMPTS = 100;

    /** The JDK passes heap memory through a direct buffer of the same size, which its thread keeps. */
    private static final int SLICE_BYTES = 256 << 10;

    private final DirectoryRoot root;
    private final ClusterHistory history;

    DirectoryStore(DirectoryRoot root) {
        this(root, ClusterHistory.UNKNOWN);
    }

    DirectoryStore(DirectoryRoot root, ClusterHistory history) {
        this.root = root;
        this.history = history;
    }

    @Override
    public void put(String key, Path file) throws IOException {
        write(key, target -> {
            try (FileChannel source = FileChannel.open(file, StandardOpenOption.READ)) {
                long size = source.size();
                for (long position = 0; position < size; ) {
                    long count = source.transferTo(position, size - position, target);
                    if (count == 0 && source.size() < size) {
                        throw new EOFException(file + " was cut while it was copied");
                    }
                    position += count;
                }
            }
        });
    }

    @Override
    public void put(String key, Supplier<InputStream> content, int length) throws IOException {
        write(key, target -> {
            InputStream source = content.get();
            OutputStream out = Channels.newOutputStream(target);
            byte[] chunk = new byte[Math.min(length + 1, SLICE_BYTES)];
            for (int count = source.read(chunk); count >= 0; count = source.read(chunk)) {
                out.write(chunk, 0, count);
            }
        });
    }

    @Override
    public InputStream get(String key, long position, long length) throws IOException {
        FileChannel channel = open(key);
        try {

            return new RangeStream(Channels.newInputStream(channel.position(position)), length, locationOf(key));
        } catch (IOException e) {
            channel.close();
            throw failure("read", key, e);
        }
    }

    @Override
    public void read(String key, long position, ByteBuffer into) throws IOException {
        FileChannel channel = open(key);
        try (channel) {
            ByteBuffer rest = into.duplicate().rewind();
            while (rest.position() < into.limit()) {
                int leftBytes = into.limit() - rest.position();
                rest.limit(rest.position() + (rest.isDirect() ? leftBytes : Math.min(leftBytes, SLICE_BYTES)));
                if (channel.read(rest, position + rest.position()) < 0) {
                    throw new EOFException("it ends " + leftBytes + " bytes too early");
                }
            }
        } catch (EOFException e) {
            throw new EOFException("cannot read " + locationOf(key) + ": " + e.getMessage());
        } catch (IOException e) {
            throw failure("read", key, e);
        }
    }

    @Override
    public byte[] getAll(String key, int maxBytes) throws IOException {
        FileChannel channel = open(key);
        try (InputStream bytes = Channels.newInputStream(channel)) {
            return bytes.readNBytes(maxBytes);
        } catch (IOException e) {
            throw failure("read", key, e);
        }
    }

    @Override
    public void delete(String key) throws IOException {
        Path file = fileOf(key);
        try {
            root.checkForChange();
            deleteUploadsOf(key);
            Files.deleteIfExists(file);
            removeEmptyFolders(parentOf(file));
            // "Nothing there" counts only if the store was there all the time.
            root.check();
        } catch (IOException e) {
            throw failure("delete", key, e);
        }
    }

    @Override
    public void list(String folder, Consumer<String> onKey) throws IOException {
        try {
            root.check();
            try (Stream<Path> files = Files.list(fileOf(folder))) {
                files.forEach(file -> onKey.accept(folder + "/" + file.getFileName()));
            } catch (UncheckedIOException e) {
                throw requireNonNull(e.getCause());
            } catch (NoSuchFileException e) {
                root.check();
            }
        } catch (IOException e) {
            throw failure("list", folder, e);
        }
    }

    @Override
    public @Nullable String listPage(String folder, @Nullable String page, ObjLongConsumer<String> onObject)
            throws IOException {
        list(folder, key -> {
            try {
                onObject.accept(key, Files.size(fileOf(key)));
            } catch (NoSuchFileException e) {
                // It has just been deleted.
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return null;
    }

    @Override
    public List<String> unfinishedUploads() throws IOException {
        return list(DirectoryRoot.UPLOADS).stream()
                .filter(key -> key.lastIndexOf('.') > DirectoryRoot.UPLOADS.length() + 1)
                .map(key -> key.substring(DirectoryRoot.UPLOADS.length() + 1, key.lastIndexOf('.')))
                .toList();
    }

    @Override
    public boolean isInUse() {
        return Files.isDirectory(root.uploads());
    }

    @Override
    public String locationOf(String key) {
        return fileOf(key).toString();
    }

    @Override
    public void close() {}

    private FileChannel open(String key) throws IOException {
        try {
            root.check();
            try {
                return FileChannel.open(fileOf(key), StandardOpenOption.READ);
            } catch (NoSuchFileException e) {
                root.check();
            }
        } catch (IOException e) {
            throw failure("read", key, e);
        }
        throw new MissingObjectException(locationOf(key));
    }

    private void write(String key, Content content) throws IOException {
        Path file = fileOf(key);
        Path upload = root.uploads().resolve(file.getFileName() + "." + UUID.randomUUID());
        try {
            root.createOrCheck(history);
            try (FileChannel channel = FileChannel.open(
                    upload, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), root.fileAttributes())) {
                content.writeTo(channel);
                channel.force(true);
            }
            rename(upload, file);
            for (Path entry = file; !entry.equals(root.path()); entry = parentOf(entry)) {
                StoreFiles.syncDirectory(parentOf(entry));
            }
        } catch (IOException e) {
            try {
                Files.deleteIfExists(upload);
            } catch (IOException second) {
                e.addSuppressed(second);
            }
            throw failure("write", key, e);
        }
    }

    private void rename(Path upload, Path file) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                createFolder(parentOf(file));
                Files.move(upload, file, StandardCopyOption.ATOMIC_MOVE);
                return;
            } catch (NoSuchFileException e) {
                root.check();
                if (attempt == MAX_RENAME_ATTEMPTS || !Files.exists(upload)) {
                    throw e;
                }
            }
        }
    }

    /** Unlike {@link Files#createDirectories}, never creates the root. */
    private void createFolder(Path folder) throws IOException {
        if (folder.equals(root.path()) || Files.isDirectory(folder)) {
            return;
        }
        createFolder(parentOf(folder));
        try {
            Files.createDirectory(folder);
        } catch (FileAlreadyExistsException e) {
            // Another upload was faster. If it is no folder, the rename says so.
        }
    }

    @Override
    public void deleteUploadsOf(String key) throws IOException {
        String start = fileOf(key).getFileName() + ".";
        try (DirectoryStream<Path> uploads = Files.newDirectoryStream(
                root.uploads(), upload -> upload.getFileName().toString().startsWith(start))) {
            for (Path upload : uploads) {
                Files.deleteIfExists(upload);
            }
        }
    }

    /** Goes up to the first folder that stays, and flushes it. */
    private void removeEmptyFolders(Path deepest) throws IOException {
        Path folder = deepest;
        try {
            for (; !folder.equals(root.path()) && !Files.isSymbolicLink(folder); folder = parentOf(folder)) {
                Files.deleteIfExists(folder);
            }
        } catch (DirectoryNotEmptyException e) {
            // It holds other objects.
        }
        try {
            StoreFiles.syncDirectory(folder);
        } catch (NoSuchFileException e) {
            // Another deletion has removed the folder, and flushes its parent.
        }
    }

    /** A topic's name and id can be longer than a file name. Such a part becomes two folders; no topic has a "+". */
    private Path fileOf(String key) {
        Path file = root.path();
        for (String part : key.split("/", -1)) {
            int cut = MAX_NAME_LENGTH - 1;
            file = part.length() <= MAX_NAME_LENGTH
                    ? file.resolve(part)
                    : file.resolve(part.substring(0, cut) + "+").resolve("+" + part.substring(cut));
        }
        if (!file.normalize().equals(file) || !file.startsWith(root.path())) {
            throw new IllegalArgumentException("the key " + key + " leads out of " + root.path());
        }
        return file;
    }

    private static Path parentOf(Path path) {
        return requireNonNull(path.getParent());
    }

    private IOException failure(String action, String key, IOException cause) {
        // The message of a subclass is often only a path.
        String reason = cause.getClass() == IOException.class ? cause.getMessage() : cause.toString();
        return new IOException("cannot " + action + " " + locationOf(key) + ": " + reason, cause);
    }

    private interface Content {
        void writeTo(FileChannel target) throws IOException;
    }
}
