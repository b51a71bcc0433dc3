package io.highwater.testkit.spring;

import io.highwater.testkit.SpringBrokerCalls;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;

/**
 * Lets the methods of Spring's broker that use Kafka's server begin with {@code if (serves(this, name)) return call(this,
 * name, argument)} of {@link SpringBrokerCalls}.
 * It uses the ASM inside Spring, which can always read Spring's own classes.
 */
final class RedirectedMethods extends ClassVisitor {
    private static final String SERVES = "(Ljava/lang/Object;Ljava/lang/String;)Z";
    private static final String CALL = "(Ljava/lang/Object;Ljava/lang/String;Ljava/lang/Object;)Ljava/lang/Object;";

    private RedirectedMethods(ClassWriter writer) {
        super(Opcodes.ASM7, writer);
    }

    static byte[] in(byte[] classFile) {
        ClassReader reader = new ClassReader(classFile);
        ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
        reader.accept(new RedirectedMethods(writer), 0);
        return writer.toByteArray();
    }

    @Override
    public MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        MethodVisitor body = super.visitMethod(access, name, descriptor, signature, exceptions);
        if (!SpringBrokerCalls.replaces(name)) {
            return body;
        }
        return new MethodVisitor(api, body) {
            @Override
            public void visitCode() {
                super.visitCode();
                redirect(body, name, descriptor);
            }
        };
    }

    private static void redirect(MethodVisitor body, String name, String descriptor) {
        Label ofSpring = new Label();
        body.visitVarInsn(Opcodes.ALOAD, 0);
        body.visitLdcInsn(name);
        body.visitMethodInsn(
                Opcodes.INVOKESTATIC, Type.getInternalName(SpringBrokerCalls.class), "serves", SERVES, false);
        body.visitJumpInsn(Opcodes.IFEQ, ofSpring);
        body.visitVarInsn(Opcodes.ALOAD, 0);
        body.visitLdcInsn(name);
        pushArgument(body, Type.getArgumentTypes(descriptor));
        body.visitMethodInsn(Opcodes.INVOKESTATIC, Type.getInternalName(SpringBrokerCalls.class), "call", CALL, false);
        Type result = Type.getReturnType(descriptor);
        if (result.getSort() != Type.VOID) {
            body.visitTypeInsn(Opcodes.CHECKCAST, result.getInternalName());
        }
        body.visitInsn(result.getOpcode(Opcodes.IRETURN));
        body.visitLabel(ofSpring);
        body.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        body.visitInsn(Opcodes.NOP); // Spring's first instruction may have a frame of its own
    }

    private static void pushArgument(MethodVisitor body, Type[] parameters) {
        if (parameters.length == 0) {
            body.visitInsn(Opcodes.ACONST_NULL);
        } else if (parameters[0].getSort() == Type.INT) {
            body.visitVarInsn(Opcodes.ILOAD, 1);
            body.visitMethodInsn(Opcodes.INVOKESTATIC, "java/lang/Integer", "valueOf", "(I)Ljava/lang/Integer;", false);
        } else {
            body.visitVarInsn(Opcodes.ALOAD, 1);
        }
    }
}
