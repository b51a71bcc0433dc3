package io.highwater.broker.interleaving.instrument;

import io.highwater.broker.interleaving.schedule.JdkSubstitutes;
import io.highwater.broker.interleaving.schedule.ThreadlessEvents;
import io.highwater.broker.interleaving.schedule.ThreadlessPool;
import io.highwater.broker.interleaving.schedule.ThreadlessTimer;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;

/** Replaces the product's thread pools, clocks and pauses, so that only the schedule decides what happens. */
final class Substitutions {
    /** Each substitute has the constructors that the product uses. */
    private static final Map<String, String> CLASSES = Map.of(
            "org/apache/kafka/coordinator/common/runtime/MultiThreadedEventProcessor",
            Type.getInternalName(ThreadlessEvents.class),
            "io/highwater/coordination/runtime/SleepingTimer",
            Type.getInternalName(ThreadlessTimer.class),
            "java/util/concurrent/ThreadPoolExecutor",
            Type.getInternalName(ThreadlessPool.class),
            "java/util/concurrent/ScheduledThreadPoolExecutor",
            Type.getInternalName(ThreadlessPool.class));

    private static final Pattern OWNERS = Pattern.compile(
            "(java|org/apache/kafka|io/highwater)/.*/(Uuid|UUID|System|Thread|LockSupport|Clock|Timers|FileChannel|MappedByteBuffer)");

    private static final Set<String> METHODS = Stream.of(JdkSubstitutes.class.getDeclaredMethods())
            .map(method -> method.getName() + Type.getMethodDescriptor(method))
            .collect(Collectors.toSet());

    private Substitutions() {}

    static void applyTo(ClassNode type) {
        type.superName = CLASSES.getOrDefault(type.superName, type.superName);
        for (MethodNode method : type.methods) {
            for (AbstractInsnNode instruction : method.instructions) {
                if (instruction instanceof TypeInsnNode created && created.getOpcode() == Opcodes.NEW) {
                    created.desc = CLASSES.getOrDefault(created.desc, created.desc);
                } else if (instruction instanceof MethodInsnNode call) {
                    redirect(call);
                } else if (instruction instanceof InvokeDynamicInsnNode reference) {
                    Arrays.setAll(reference.bsmArgs, i -> redirected(reference.bsmArgs[i]));
                }
            }
        }
    }

    private static void redirect(MethodInsnNode call) {
        String asStatic =
                call.getOpcode() == Opcodes.INVOKESTATIC ? call.desc : "(L" + call.owner + ";" + call.desc.substring(1);
        if (call.name.equals("<init>")) {
            call.owner = CLASSES.getOrDefault(call.owner, call.owner);
        } else if (hasSubstitute(call.owner, call.name, asStatic)) {
            call.setOpcode(Opcodes.INVOKESTATIC);
            call.itf = false;
            call.owner = Type.getInternalName(JdkSubstitutes.class);
            call.desc = asStatic;
        }
    }

    private static Object redirected(Object argument) {
        return argument instanceof Handle method && hasSubstitute(method.getOwner(), method.getName(), method.getDesc())
                ? new Handle(
                        Opcodes.H_INVOKESTATIC,
                        Type.getInternalName(JdkSubstitutes.class),
                        method.getName(),
                        method.getDesc(),
                        false)
                : argument;
    }

    private static boolean hasSubstitute(String owner, String name, String descriptor) {
        return METHODS.contains(name + descriptor) && OWNERS.matcher(owner).matches();
    }
}
