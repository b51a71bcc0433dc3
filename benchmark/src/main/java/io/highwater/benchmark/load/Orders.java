package io.highwater.benchmark.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/** JSON records of about 300 bytes. As in real ones, the field names repeat, and ids, times and amounts do not. */
public final class Orders {
    /** Far more than a batch holds, so that no codec meets a record twice. */
    private static final int DIFFERENT = 50_000;

    private static final List<String> STATES = List.of("created", "paid", "packed", "shipped", "returned");
    private static final List<String> CITIES =
            List.of("Lisbon", "Osaka", "Toronto", "Nairobi", "Hamburg", "Lima", "Adelaide", "Tallinn");

    private static final List<byte[]> VALUES = values();

    private Orders() {}

    /** The producer chooses the partition by it. */
    public static byte[] key(long number) {
        return Long.toString(number).getBytes(UTF_8);
    }

    static long number(byte[] key) {
        return Long.parseLong(new String(key, UTF_8));
    }

    public static byte[] value(long number) {
        return VALUES.get((int) (number % DIFFERENT));
    }

    private static List<byte[]> values() {
        Random random = new Random(0);
        return Stream.generate(() -> json(random).getBytes(UTF_8))
                .limit(DIFFERENT)
                .toList();
    }

    private static String json(Random random) {
        return "{\"eventId\":\"" + new UUID(random.nextLong(), random.nextLong())
                + "\",\"type\":\"OrderChanged\",\"time\":" + (1_800_000_000_000L + random.nextInt(3_600_000))
                + ",\"state\":\"" + STATES.get(random.nextInt(STATES.size()))
                + "\",\"buyer\":{\"id\":" + random.nextInt(10_000_000)
                + ",\"city\":\"" + CITIES.get(random.nextInt(CITIES.size()))
                + "\",\"member\":" + random.nextBoolean()
                + "},\"lines\":[" + line(random) + "," + line(random) + "],\"channel\":\"web\"}";
    }

    private static String line(Random random) {
        return "{\"sku\":\"A-" + random.nextInt(100_000) + "\",\"count\":" + (1 + random.nextInt(5))
                + ",\"priceCents\":" + random.nextInt(20_000) + "}";
    }
}
