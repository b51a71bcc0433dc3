package io.highwater.broker.interleaving.instrument;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.Enumeration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;

/**
 * Loads a second copy of the class path, in which the product reports its shared accesses and starts no threads. Other
 * tests in the JVM share no state with that copy. Its classes have no code source, so JaCoCo leaves them alone.
 */
public final class InstrumentingLoader extends ClassLoader {
    /** Metrics decide nothing, and would double the stops. The builder creates threads. */
    private static final Pattern INSTRUMENTED =
            Pattern.compile("io/highwater/(?!broker/(interleaving|metrics)/).*|.*/ShareCoordinatorService\\$Builder");

    private final ClassLoader source = InstrumentingLoader.class.getClassLoader();
    private final Map<String, Set<String>> volatileFields = new ConcurrentHashMap<>();
    private final AccessMarker marker =
            new AccessMarker((owner, field) -> volatileFieldsOf(owner).contains(field));

    public InstrumentingLoader() {
        super(getPlatformClassLoader());
        setDefaultAssertionStatus(true);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        String path = name.replace('.', '/');
        byte[] bytes = bytesOf(path).orElseThrow(() -> new ClassNotFoundException(name));
        if (INSTRUMENTED.matcher(path).matches()) {
            ClassNode type = parse(bytes, 0);
            Substitutions.applyTo(type);
            marker.mark(type);
            ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
            type.accept(writer);
            bytes = writer.toByteArray();
        }
        return defineClass(name, bytes, 0, bytes.length);
    }

    @Override
    protected URL findResource(String name) {
        return source.getResource(name);
    }

    @Override
    protected Enumeration<URL> findResources(String name) throws IOException {
        return source.getResources(name);
    }

    private Set<String> volatileFieldsOf(String owner) {
        Set<String> known = INSTRUMENTED.matcher(owner).matches() ? volatileFields.get(owner) : Set.of();
        if (known != null) {
            return known;
        }
        ClassNode type = parse(bytesOf(owner).orElseThrow(), ClassReader.SKIP_CODE);
        Set<String> names = new HashSet<>(volatileFieldsOf(type.superName));
        type.fields.stream()
                .filter(field -> (field.access & Opcodes.ACC_VOLATILE) != 0)
                .forEach(field -> names.add(field.name));
        volatileFields.put(owner, names);
        return names;
    }

    private static ClassNode parse(byte[] bytes, int options) {
        ClassNode type = new ClassNode();
        new ClassReader(bytes).accept(type, options);
        return type;
    }

    private Optional<byte[]> bytesOf(String path) {
        try (InputStream in = source.getResourceAsStream(path + ".class")) {
            return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
