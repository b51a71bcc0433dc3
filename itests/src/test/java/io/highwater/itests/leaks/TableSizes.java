package io.highwater.itests.leaks;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the entries of all tables that an object reaches. A table is a collection, a map or an array of objects. It is
 * named after the field that holds it, such as {@code OffsetAnswers.byConnection}, and so are the tables directly in it.
 */
final class TableSizes {
    /** Loggers reach the test, pools of buffers follow the load, and {@link Resources} has the names of meters. */
    private static final Pattern SKIPPED =
            Pattern.compile("ch.qos.logback.*|io.netty.(buffer|util.Recycler).*|io.(micrometer|prometheus).*");

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return fieldsOf(type);
        }
    };

    private final Set<String> opaque;
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Queue<Held> open = new ArrayDeque<>();
    private final Map<String, Size> sizes = new TreeMap<>();

    /** Of all tables that have one name. */
    record Size(int entries, int entriesOfLargest) {
        static final Size NONE = new Size(0, 0);

        Size plus(Size other) {
            return new Size(entries + other.entries, Math.max(entriesOfLargest, other.entriesOfLargest));
        }
    }

    private record Held(String field, Object value) {}

    /** @param opaque tables whose entries are counted, but not looked into */
    TableSizes(Object root, Set<String> opaque) {
        this.opaque = opaque;
        add("root", root);
        while (!open.isEmpty()) {
            visit(open.remove());
        }
    }

    Set<String> names() {
        return sizes.keySet();
    }

    Size of(String name) {
        return sizes.getOrDefault(name, Size.NONE);
    }

    /** A table counts for each field that holds it, so the order of the walk does not matter. */
    private void add(String field, @Nullable Object value) {
        int size = switch (value) {
            case Map<?, ?> map -> map.size();
            case Collection<?> collection -> collection.size();
            case Object[] array ->
                (int) Arrays.stream(array).filter(Objects::nonNull).count();
            case null, default -> -1;
        };
        if (size >= 0) {
            sizes.merge(field, new Size(size, size), Size::plus);
        }
        if (value != null && !opaque.contains(field) && seen.add(value)) {
            open.add(new Held(field, value));
        }
    }

    private void visit(Held held) {
        List<?> content = contentOf(held.value());
        if (content != null) {
            content.forEach(entry -> add(held.field(), entry));
            return;
        }
        for (Field field : FIELDS.get(held.value().getClass())) {
            if (!Modifier.isStatic(field.getModifiers()) || seen.add(field)) {
                add(nameOf(field), valueOf(field, held.value()));
            }
        }
    }

    /** Null if the object is no container, so that its fields are its content. */
    private static @Nullable List<?> contentOf(Object value) {
        while (true) {
            try {
                return switch (value) {
                    case Map<?, ?> map -> keysAndValues(map);
                    case Collection<?> collection -> Arrays.asList(collection.toArray());
                    case Object[] array -> Arrays.asList(array);
                    case AtomicReferenceArray<?> array ->
                        IntStream.range(0, array.length()).mapToObj(array::get).toList();
                    case AtomicReference<?> reference -> Collections.singletonList(reference.get());
                    case Optional<?> optional -> optional.stream().toList();
                    case ThreadPoolExecutor pool -> List.of(pool.getQueue());
                    default -> null;
                };
            } catch (UnsupportedOperationException cannotIterate) {
                return null;
            } catch (ConcurrentModificationException | IndexOutOfBoundsException | NoSuchElementException changed) {
                // Its owner has just changed it, so it is read again.
            }
        }
    }

    private static List<@Nullable Object> keysAndValues(Map<?, ?> map) {
        List<@Nullable Object> all = new ArrayList<>();
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            all.add(entry.getKey());
            all.add(entry.getValue());
        }
        return all;
    }

    /** Not those of the JDK, which are closed. Static ones only of Highwater's classes. */
    private static List<Field> fieldsOf(Class<?> type) {
        if (type.getModule().isNamed()
                || type.isArray()
                || SKIPPED.matcher(type.getName()).matches()) {
            return List.of();
        }
        List<Field> fields = new ArrayList<>(FIELDS.get(type.getSuperclass()));
        for (Field field : type.getDeclaredFields()) {
            if (!field.getType().isPrimitive()
                    && (!Modifier.isStatic(field.getModifiers())
                            || type.getName().startsWith("io.highwater."))) {
                field.setAccessible(true);
                fields.add(field);
            }
        }
        return List.copyOf(fields);
    }

    private static String nameOf(Field field) {
        String type = field.getDeclaringClass().getName();
        return type.substring(type.lastIndexOf('.') + 1) + "." + field.getName();
    }

    private static @Nullable Object valueOf(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " was made accessible", e);
        }
    }
}
