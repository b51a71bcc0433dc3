package io.highwater.broker.interleaving.instrument;

import io.highwater.broker.interleaving.schedule.Accesses;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.VarInsnNode;

/**
 * Inserts a call of {@link Accesses} before each instruction that may touch what threads share. Each gets the name of
 * its place, such as {@code LogReader.read:52}; the second place of a line is {@code LogReader.read:52.2}.
 */
final class AccessMarker {
    private static final Type OBJECT = Type.getType(Object.class);
    private static final String HOOK = "(Ljava/lang/Object;Ljava/lang/String;ZLjava/lang/String;)V";

    /** Matches {@code owner.method}. The first rule that does so names the method of {@link Accesses}. */
    private record Rule(Pattern calls, String hook) {
        Rule(String calls, String hook) {
            this(Pattern.compile(calls), hook);
        }
    }

    private static final List<Rule> RULES = List.of(
            new Rule(".*Lock\\.lock(Interruptibly|Unless)?|.*/Semaphore\\.acquire.*", "lock"),
            new Rule(
                    "(java|io/vertx)/.*Future\\.(get|join|await)|.*/(CountDownLatch|Condition)\\.await.*|.*\\.wait",
                    "result"),
            new Rule("java/(nio/file/Files|nio/channels/FileChannel|io/RandomAccessFile)\\.\\w+", "file"),
            new Rule("java/nio/(Mapped)?ByteBuffer\\.(get|put)\\w*", "buffer"),
            new Rule(
                    "(java/util/concurrent/atomic/Atomic\\w+|java/util/concurrent/Semaphore)\\.\\w+|.*Lock\\.tryLock",
                    "object"),
            new Rule(
                    "(java/util/concurrent/Complet(ableFuture|ionStage)|io/vertx/core/(Future|Promise))\\.\\w+",
                    "object"),
            new Rule(
                    "java/util/(concurrent/)?\\w*(Map|Set|List|Queue|Deque|Collection|Iterator|View)\\.\\w+",
                    "collection"));

    /** Any other method counts as a write. */
    private static final Pattern READS = Pattern.compile(
            "get(?!And).*|(is|has|contains|read|floor|ceiling|higher|lower|first"
                    + "|last|head|tail|sub|descending|peek).*|size|values|keySet|entrySet|iterator|next|stream|forEach|toArray"
                    + "|exists|notExists|list|length|force|newInputStream|newDirectoryStream|result|succeeded|failed|future");

    private final BiPredicate<String, String> isVolatile;

    /** @param isVolatile gets a class and the name of a field */
    AccessMarker(BiPredicate<String, String> isVolatile) {
        this.isVolatile = isVolatile;
    }

    void mark(ClassNode type) {
        String simpleName = type.name.substring(type.name.lastIndexOf('/') + 1);
        for (MethodNode method : List.copyOf(type.methods)) {
            String name = (simpleName + "." + method.name).replace('$', '.').replace("<init>", "new");
            if (!method.name.equals("<clinit>")) {
                mark(method, name);
            }
            if ((method.access & Opcodes.ACC_SYNCHRONIZED) != 0) {
                type.methods.add(wrap(type, method, name));
            }
        }
    }

    private void mark(MethodNode method, String name) {
        int line = 0;
        int inLine = 1;
        for (AbstractInsnNode instruction : method.instructions.toArray()) {
            if (instruction instanceof LineNumberNode number) {
                line = number.line;
                inLine = 1;
            }
            InsnList code = before(instruction, method, name + ":" + line + (inLine == 1 ? "" : "." + inLine));
            inLine += code.size() > 0 ? 1 : 0;
            method.instructions.insertBefore(instruction, code);
        }
    }

    private InsnList before(AbstractInsnNode instruction, MethodNode in, String place) {
        int opcode = instruction.getOpcode();
        if (opcode == Opcodes.MONITORENTER) {
            return onReceiver(in, hook("monitor", "", true, place));
        }
        if (instruction instanceof FieldInsnNode field && isVolatile.test(field.owner, field.name)) {
            InsnList hook =
                    hook("object", field.name, opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC, place);
            return switch (opcode) {
                case Opcodes.GETFIELD -> onReceiver(in, hook);
                case Opcodes.PUTFIELD ->
                    in.name.equals("<init>") ? new InsnList() : onReceiver(in, hook, Type.getType(field.desc));
                default -> onConstant(field.owner, hook);
            };
        }
        if (instruction instanceof MethodInsnNode call) {
            String called = call.owner + "." + call.name;
            boolean isStatic = opcode == Opcodes.INVOKESTATIC;
            for (Rule rule : RULES) {
                if ((!isStatic || rule.hook.equals("file"))
                        && rule.calls.matcher(called).matches()) {
                    InsnList hook =
                            hook(rule.hook, "", !READS.matcher(call.name).matches(), place);
                    return isStatic
                            ? onConstant(call.owner, hook)
                            : onReceiver(in, hook, Type.getArgumentTypes(call.desc));
                }
            }
        }
        return new InsnList();
    }

    /** A synchronized method has its monitor before its first instruction, so a new method takes its name and calls it. */
    private static MethodNode wrap(ClassNode type, MethodNode method, String place) {
        MethodNode outer =
                new MethodNode(method.access & ~Opcodes.ACC_SYNCHRONIZED, method.name, method.desc, null, null);
        method.name += "$locked";
        method.access = (method.access & ~(Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED)) | Opcodes.ACC_PRIVATE;
        boolean isStatic = (method.access & Opcodes.ACC_STATIC) != 0;
        List<Type> arguments = new ArrayList<>(List.of(Type.getArgumentTypes(method.desc)));
        if (isStatic) {
            outer.visitLdcInsn(Type.getObjectType(type.name));
        } else {
            outer.visitVarInsn(Opcodes.ALOAD, 0);
            arguments.add(0, OBJECT);
        }
        outer.instructions.add(hook("monitor", "", true, place));
        int slot = 0;
        for (Type argument : arguments) {
            outer.visitVarInsn(argument.getOpcode(Opcodes.ILOAD), slot);
            slot += argument.getSize();
        }
        outer.visitMethodInsn(
                isStatic ? Opcodes.INVOKESTATIC : Opcodes.INVOKESPECIAL, type.name, method.name, method.desc, false);
        outer.visitInsn(Type.getReturnType(method.desc).getOpcode(Opcodes.IRETURN));
        return outer;
    }

    /** Passes the object that lies below these operands. They wait in new local variables, which no frame has to know. */
    private static InsnList onReceiver(MethodNode in, InsnList hook, Type... operands) {
        hook.insert(new InsnNode(Opcodes.DUP));
        int slot = in.maxLocals;
        for (Type operand : operands) {
            hook.insert(new VarInsnNode(operand.getOpcode(Opcodes.ISTORE), slot));
            hook.add(new VarInsnNode(operand.getOpcode(Opcodes.ILOAD), slot));
            slot += operand.getSize();
        }
        return hook;
    }

    private static InsnList onConstant(String constant, InsnList hook) {
        hook.insert(new LdcInsnNode(constant));
        return hook;
    }

    private static InsnList hook(String name, String field, boolean writes, String place) {
        InsnList code = new InsnList();
        code.add(new LdcInsnNode(field));
        code.add(new InsnNode(writes ? Opcodes.ICONST_1 : Opcodes.ICONST_0));
        code.add(new LdcInsnNode(place));
        code.add(new MethodInsnNode(Opcodes.INVOKESTATIC, Type.getInternalName(Accesses.class), name, HOOK));
        return code;
    }
}
