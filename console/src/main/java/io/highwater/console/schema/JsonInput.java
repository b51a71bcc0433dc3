package io.highwater.console.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.util.Base64;
import java.util.function.Function;

/** Reads JSON with all digits of its numbers, and its values as what a schema needs. */
public final class JsonInput {
    /** Bounds the memory for a tree. A header of a line has six. */
    private static final int MAX_TOKENS = 500_000;

    /** Before or behind the point of a decimal. */
    private static final int MAX_DIGITS = 1_000;

    /** A number with more digits was not rounded to a double. */
    private static final int DOUBLE_DIGITS = 17;

    private static final ObjectMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxStringLength(Integer.MAX_VALUE)
                            .maxTokenCount(MAX_TOKENS)
                            .build())
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    private JsonInput() {}

    /** Fails with a {@link JsonProcessingException} unless the text is one value. */
    public static JsonNode read(String text) throws IOException {
        try (JsonParser parser = MAPPER.createParser(text)) {
            return exactly(parser);
        }
    }

    /** The same with the limits of another parser. */
    public static JsonNode exactly(JsonParser parser) throws IOException {
        JsonNode tree = MAPPER.readValue(
                new JsonParserDelegate(parser) {
                    @Override
                    public NumberTypeFP getNumberTypeFP() throws IOException {
                        // A decimal has no negative zero.
                        return getTextCharacters()[getTextOffset()] == '-' && getDoubleValue() == 0
                                ? NumberTypeFP.DOUBLE64
                                : NumberTypeFP.BIG_DECIMAL;
                    }
                },
                JsonNode.class);
        return tree == null ? NullNode.getInstance() : tree;
    }

    /** Whether a tool that reads numbers as doubles would change it. */
    public static boolean hasManyDigits(JsonNode number) {
        return number.decimalValue().stripTrailingZeros().precision() > DOUBLE_DIGITS;
    }

    /** A string of digits counts too, because that survives any tool. */
    static BigDecimal decimal(JsonNode value, String what) throws Misfit {
        try {
            BigDecimal number = value.isNumber()
                    ? value.decimalValue()
                    : value.isTextual() && value.textValue().length() <= MAX_DIGITS
                            ? new BigDecimal(value.textValue())
                            : null;
            if (number != null && Math.abs((long) number.scale()) <= MAX_DIGITS) {
                return number;
            }
        } catch (NumberFormatException e) {
            // The message says what it needs.
        }
        throw Misfit.needs(what, value);
    }

    static int int32(JsonNode value) throws Misfit {
        return value.isInt() ? value.intValue() : (int) whole(value, Integer.SIZE, true);
    }

    /** Its lowest 64 bits. */
    static long whole(JsonNode value, int bits, boolean isSigned) throws Misfit {
        if (value.isInt() && (isSigned || value.intValue() >= 0)) {
            return value.intValue();
        }
        String what = "a whole number of " + bits + " bits" + (isSigned ? "" : " without a sign");
        BigDecimal number = decimal(value, what).stripTrailingZeros();
        BigInteger whole = number.toBigInteger();
        if (number.scale() > 0
                || whole.bitLength() > (isSigned ? bits - 1 : bits)
                || (!isSigned && whole.signum() < 0)) {
            throw Misfit.needs(what, value);
        }
        return whole.longValue();
    }

    static double real(JsonNode value, boolean isFloat) throws Misfit {
        if (value.isTextual() && value.textValue().matches("NaN|-?Infinity")) {
            return Double.parseDouble(value.textValue());
        }
        double number = isFloat ? value.floatValue() : value.doubleValue();
        if (!value.isNumber() || Double.isInfinite(number)) {
            throw Misfit.needs(isFloat ? "a float" : "a double", value);
        }
        return number;
    }

    static boolean bool(JsonNode value) throws Misfit {
        return require(value.isBoolean(), "true or false", value).booleanValue();
    }

    static String text(JsonNode value) throws Misfit {
        return wellFormed(require(value.isTextual(), "a string", value).textValue());
    }

    static String wellFormed(String text) throws Misfit {
        for (int at = 0; at < text.length(); at++) {
            if (Character.isSurrogate(text.charAt(at)) && !Character.isSupplementaryCodePoint(text.codePointAt(at++))) {
                throw new Misfit("has half of a surrogate pair");
            }
        }
        return text;
    }

    static byte[] bytes(JsonNode value) throws Misfit {
        return parsed(value, "a string in Base64", Base64.getDecoder()::decode);
    }

    /** @param parser fails with an unchecked exception */
    static <T> T parsed(JsonNode value, String what, Function<String, T> parser) throws Misfit {
        try {
            return parser.apply(require(value.isTextual(), what, value).textValue());
        } catch (IllegalArgumentException | DateTimeException | ArithmeticException e) {
            throw Misfit.needs(what, value);
        }
    }

    static JsonNode require(boolean fits, String what, JsonNode value) throws Misfit {
        if (!fits) {
            throw Misfit.needs(what, value);
        }
        return value;
    }
}
