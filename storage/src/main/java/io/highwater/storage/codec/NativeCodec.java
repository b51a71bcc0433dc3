package io.highwater.storage.codec;

import java.io.File;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The codecs whose jars unpack a native library at first use, and may have no version in Java. A program that
 * embeds a node shares these jars, maybe in other versions. So they are called by reflection, no system property stays
 * changed, and a failed attempt initializes none of the classes that compress: such a class would fail for ever.
 */
enum NativeCodec {
    SNAPPY(CompressionType.SNAPPY, "org.xerial.snappy.") {
        private static final String FOLDER = "org.xerial.snappy.tempdir";

        @Override
        void loadThrough(@Nullable Path folder) throws ReflectiveOperationException {
            Method load = Class.forName("org.xerial.snappy.SnappyLoader").getDeclaredMethod("loadSnappyApi");
            load.setAccessible(true);
            if (folder == null) {
                load.invoke(null);
                return;
            }
            Set<File> others = copiesIn(folder);
            String before = System.setProperty(FOLDER, folder.toString());
            try {
                load.invoke(null);
            } finally {
                if (before == null) {
                    System.clearProperty(FOLDER);
                } else {
                    System.setProperty(FOLDER, before);
                }
                // The jar deletes its copy only at an orderly exit, and nothing else cleans this folder.
                copiesIn(folder).stream().filter(copy -> !others.contains(copy)).forEach(NativeCodec::delete);
            }
        }

        private Set<File> copiesIn(Path folder) {
            File[] copies = folder.toFile().listFiles((parent, name) -> name.matches("snappy-.*snappyjava\\.\\w+"));
            return copies == null ? Set.of() : new HashSet<>(List.of(copies));
        }
    },
    ZSTD(CompressionType.ZSTD, "Zstd") {
        @Override
        void loadThrough(@Nullable Path folder) throws ReflectiveOperationException {
            Class<?> loader = Class.forName("com.github.luben.zstd.util.Native");
            if (folder == null) {
                loader.getMethod("load").invoke(null);
            } else {
                loader.getMethod("load", File.class).invoke(null, folder.toFile());
            }
        }
    };

    private static final Logger LOG = LoggerFactory.getLogger(NativeCodec.class);

    private final CompressionType codec;
    private final String propertyPrefix;

    NativeCodec(CompressionType codec, String propertyPrefix) {
        this.codec = codec;
        this.propertyPrefix = propertyPrefix;
    }

    /** Whether a system property tells one of the jars where its library is, or where to unpack it. */
    static boolean isAnyConfigured() {
        return Stream.of(values()).anyMatch(NativeCodec::isConfigured);
    }

    CompressionType codec() {
        return codec;
    }

    /**
     * Loads the library in the jar's own way if that can work, or else through another folder.
     *
     * @throws ReflectiveOperationException with the jar's own error as its cause
     */
    void load(List<Path> ownFolders) throws ReflectiveOperationException {
        try {
            if ((isConfigured() || LibraryFolders.isUsable(LibraryFolders.temporary())) && loads(null)) {
                return;
            }
            for (Path folder : LibraryFolders.others(ownFolders)) {
                if (LibraryFolders.isUsable(folder) && loads(folder)) {
                    LOG.info(
                            "The codec {} was loaded through {}, because java.io.tmpdir ({}) cannot hold its library",
                            codec.name,
                            folder,
                            LibraryFolders.temporary());
                    return;
                }
            }
            loadThrough(null); // the system may have the library; otherwise this gives the cause
        } catch (NoSuchMethodException anotherVersion) {
            LOG.debug("The jar of the codec {} loads its library by itself", codec.name, anotherVersion);
        }
    }

    /** Unpacks the library into {@code folder}, or with null where the jar does, and loads it. */
    abstract void loadThrough(@Nullable Path folder) throws ReflectiveOperationException;

    private boolean loads(@Nullable Path folder) throws ReflectiveOperationException {
        try {
            loadThrough(folder);
            return true;
        } catch (InvocationTargetException e) {
            LOG.debug("The codec {} cannot be loaded through {}", codec.name, folder, e);
            return false;
        }
    }

    private boolean isConfigured() {
        return System.getProperties().stringPropertyNames().stream().anyMatch(name -> name.startsWith(propertyPrefix));
    }

    private static void delete(File copy) {
        if (!copy.delete()) {
            LOG.debug("{} stays until the JVM ends", copy);
        }
    }
}
