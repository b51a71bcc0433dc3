package io.highwater.controlplane.pem;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Splits and joins DER elements, each with its tag and length. Malformed ones give a {@link RuntimeException}. */
final class Der {
    static final int INTEGER = 0x02;
    static final int OCTET_STRING = 0x04;
    static final int SEQUENCE = 0x30;

    /** In the first byte of a length: the other bits say how many bytes follow. */
    private static final int LONG_FORM = 0x80;

    private Der() {}

    static byte[] element(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        int lengthBytes = length < LONG_FORM ? 0 : Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
        out.write(lengthBytes == 0 ? length : LONG_FORM | lengthBytes);
        for (int i = lengthBytes - 1; i >= 0; i--) {
            out.write(length >> (i * Byte.SIZE));
        }
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    static byte[] content(byte[] element) {
        return nextContent(ByteBuffer.wrap(element));
    }

    static List<byte[]> children(byte[] sequence) {
        List<byte[]> children = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(content(sequence));
        while (in.hasRemaining()) {
            children.add(element(in.get(in.position()), nextContent(in)));
        }
        return children;
    }

    private static byte[] nextContent(ByteBuffer in) {
        in.get();
        int length = Byte.toUnsignedInt(in.get());
        if (length >= LONG_FORM) {
            byte[] digits = new byte[length - LONG_FORM];
            in.get(digits);
            length = new BigInteger(1, digits).intValueExact();
        }
        if (length > in.remaining()) {
            throw new IllegalArgumentException("an element is cut off");
        }
        byte[] content = new byte[length];
        in.get(content);
        return content;
    }
}
