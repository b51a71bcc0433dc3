package io.highwater.broker.boot;

import com.tngtech.archunit.thirdparty.org.objectweb.asm.ClassReader;
import com.tngtech.archunit.thirdparty.org.objectweb.asm.ClassVisitor;
import com.tngtech.archunit.thirdparty.org.objectweb.asm.Handle;
import com.tngtech.archunit.thirdparty.org.objectweb.asm.MethodVisitor;
import com.tngtech.archunit.thirdparty.org.objectweb.asm.Opcodes;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The strings in the bytecode of a method, and what it calls. Constants are there too, because the compiler copies them. */
final class CompiledMethod extends MethodVisitor {
    final String owner;
    final String name;
    final String id;
    final Set<String> strings = new HashSet<>();

    /** The ids of the methods that it calls or refers to. */
    final Set<String> calls = new HashSet<>();

    /** Those of them that it passes to {@code LiveConfig.onChange}. */
    final Set<String> followers = new HashSet<>();

    final Set<String> readFields = new HashSet<>();

    /** For each string, the field that is written next. */
    final Map<String, String> fieldAfter = new HashMap<>();

    private String lastLambda = "";

    private CompiledMethod(String owner, String name, String descriptor) {
        super(Opcodes.ASM9);
        this.owner = owner;
        this.name = name;
        this.id = owner + "." + name + descriptor;
    }

    /** The methods of those classes, in the jar or directory of {@code sample}, whose path has a match of the pattern. */
    static List<CompiledMethod> beside(Class<?> sample, String pattern) throws Exception {
        Path source = Path.of(
                sample.getProtectionDomain().getCodeSource().getLocation().toURI());
        Pattern wanted = Pattern.compile("(" + pattern + ").*class$");
        List<CompiledMethod> methods = new ArrayList<>();
        try (FileSystem jar = Files.isDirectory(source) ? null : FileSystems.newFileSystem(source);
                Stream<Path> files = Files.walk(jar == null ? source : jar.getPath("/"))) {
            for (Path file : files.filter(
                            each -> wanted.matcher(each.toUri().toString()).find())
                    .toList()) {
                ClassReader reader = new ClassReader(Files.readAllBytes(file));
                reader.accept(
                        new ClassVisitor(Opcodes.ASM9) {
                            @Override
                            public MethodVisitor visitMethod(
                                    int access, String name, String descriptor, String signature, String[] exceptions) {
                                CompiledMethod method = new CompiledMethod(reader.getClassName(), name, descriptor);
                                methods.add(method);
                                return method;
                            }
                        },
                        ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            }
        }
        return methods;
    }

    @Override
    public void visitLdcInsn(Object value) {
        if (value instanceof String text) {
            strings.add(text);
        }
    }

    @Override
    public void visitFieldInsn(int opcode, String type, String field, String descriptor) {
        if (opcode == Opcodes.GETFIELD) {
            readFields.add(type + "." + field);
        } else if (opcode == Opcodes.PUTFIELD) {
            strings.forEach(text -> fieldAfter.putIfAbsent(text, type + "." + field));
        }
    }

    @Override
    public void visitMethodInsn(int opcode, String type, String method, String descriptor, boolean isInterface) {
        calls.add(type + "." + method + descriptor);
        if (type.endsWith("/LiveConfig") && method.equals("onChange")) {
            followers.add(lastLambda);
        }
    }

    @Override
    public void visitInvokeDynamicInsn(String method, String descriptor, Handle bootstrap, Object... arguments) {
        for (Object argument : arguments) {
            if (argument instanceof Handle target) {
                lastLambda = target.getOwner() + "." + target.getName() + target.getDesc();
                calls.add(lastLambda);
            }
        }
    }
}
