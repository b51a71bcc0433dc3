package io.highwater.console.schema;

import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.apache.avro.io.Encoder;

/** Makes a schema and the bytes of its values, with Avro's own encoder. */
final class RandomAvro {
    private static final List<String> LEAVES = List.of(
            "'boolean'",
            "'int'",
            "'long'",
            "'float'",
            "'double'",
            "'string'",
            "'bytes'",
            "{'type':'enum','name':'NAME','symbols':['A','B']}",
            "{'type':'fixed','name':'NAME','size':3}",
            "{'type':'fixed','name':'NAME','size':16,'logicalType':'uuid'}",
            "{'type':'fixed','name':'NAME','size':12,'logicalType':'duration'}",
            "{'type':'fixed','name':'NAME','size':9,'logicalType':'decimal','precision':21,'scale':4}",
            "{'type':'bytes','logicalType':'decimal','precision':30,'scale':9}",
            "{'type':'int','logicalType':'date'}",
            "{'type':'int','logicalType':'time-millis'}",
            "{'type':'long','logicalType':'time-micros'}",
            "{'type':'long','logicalType':'timestamp-millis'}",
            "{'type':'long','logicalType':'timestamp-micros'}",
            "{'type':'long','logicalType':'timestamp-nanos'}",
            "{'type':'long','logicalType':'local-timestamp-micros'}");

    private final Random random;
    private int names;

    RandomAvro(Random random) {
        this.random = random;
    }

    /** With single quotes. */
    String record(int depth) {
        return IntStream.range(0, 1 + random.nextInt(5))
                .mapToObj(field -> "{'name':'f" + field + "','type':" + type(depth, true) + "}")
                .collect(Collectors.joining(",", "{'type':'record','name':'n.R" + names++ + "','fields':[", "]}"));
    }

    private String type(int depth, boolean mayBeUnion) {
        return switch (depth == 0 ? 0 : random.nextInt(mayBeUnion ? 8 : 6)) {
            case 3 -> record(depth - 1);
            case 4 -> "{'type':'array','items':" + type(depth - 1, true) + "}";
            case 5 -> "{'type':'map','values':" + type(depth - 1, true) + "}";
            case 6 -> "['null'," + type(depth - 1, false) + "]";
            case 7 -> "['long','string','double'," + record(depth - 1) + "," + record(depth - 1) + "]";
            default -> LEAVES.get(random.nextInt(LEAVES.size())).replace("NAME", "N" + names++);
        };
    }

    void write(Schema schema, Encoder out) throws IOException {
        long number = random.nextLong() >> random.nextInt(64);
        switch (schema.getType()) {
            case RECORD -> {
                for (Schema.Field field : schema.getFields()) {
                    write(field.schema(), out);
                }
            }
            case ARRAY, MAP -> {
                int count = random.nextInt(3);
                out.setItemCount(count);
                for (int index = 0; index < count; index++) {
                    if (schema.getType() == Schema.Type.MAP) {
                        out.writeString("é" + index);
                    }
                    write(schema.getType() == Schema.Type.MAP ? schema.getValueType() : schema.getElementType(), out);
                }
                out.writeArrayEnd();
            }
            case UNION -> {
                int index = random.nextInt(schema.getTypes().size());
                out.writeIndex(index);
                write(schema.getTypes().get(index), out);
            }
            case FIXED -> {
                byte[] bytes = new byte[schema.getFixedSize()];
                random.nextBytes(bytes);
                if (bytes.length == 9) {
                    bytes[0] = (byte) (bytes[1] >> 7); // within the precision
                }
                out.writeFixed(bytes);
            }
            case BYTES -> out.writeBytes(BigInteger.valueOf(number).toByteArray());
            case ENUM -> out.writeEnum(random.nextInt(2));
            case STRING -> out.writeString(List.of("", "12", "\"😀\n", "NaN").get(random.nextInt(4)));
            case INT -> out.writeInt((int) number);
            case LONG -> out.writeLong(random.nextInt(20) == 0 ? Long.MIN_VALUE : number);
            case FLOAT ->
                out.writeFloat(
                        random.nextInt(9) == 0
                                ? -0f
                                : Float.intBitsToFloat(Float.floatToIntBits(Float.intBitsToFloat(random.nextInt()))));
            case DOUBLE ->
                out.writeDouble(
                        random.nextBoolean()
                                ? (double) number
                                : random.nextGaussian() * Math.pow(10, random.nextInt(-300, 300)));
            case BOOLEAN -> out.writeBoolean(random.nextBoolean());
            case NULL -> out.writeNull();
        }
    }
}
