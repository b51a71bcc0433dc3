package io.highwater.testkit.spring;

import io.highwater.testkit.SpringBrokerCalls;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;

/**
 * Gives the methods of Spring's broker that use Kafka's server the body {@code return SpringBrokerCalls.call(this, name,
 * argument)}. It uses the ASM inside Spring, which can always read Spring's own classes.
 */
final class RedirectedMethods extends ClassVisitor {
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
    public @Nullable MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        MethodVisitor body = super.visitMethod(access, name, descriptor, signature, exceptions);
        if (!SpringBrokerCalls.replaces(name)) {
            return body;
        }
        body.visitCode();
        body.visitVarInsn(Opcodes.ALOAD, 0);
        body.visitLdcInsn(name);
        pushArgument(body, Type.getArgumentTypes(descriptor));
        body.visitMethodInsn(Opcodes.INVOKESTATIC, Type.getInternalName(SpringBrokerCalls.class), "call", CALL, false);
        Type result = Type.getReturnType(descriptor);
        if (result.getSort() != Type.VOID) {
            body.visitTypeInsn(Opcodes.CHECKCAST, result.getInternalName());
        }
        body.visitInsn(result.getOpcode(Opcodes.IRETURN));
        body.visitMaxs(0, 0);
        body.visitEnd();
        return null; // leaves Spring's body out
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
