package io.highwater.itests.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.limits.RequestWalk.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends each {@link Shape} of each API version that the node's listeners offer, without rights and with all. The node
 * lives, a bystander is served, the log grows by a bounded amount, and the heap returns.
 *
 * <p>By default a seeded part runs. {@code -Dhighwater.requests=PATTERN} runs the steps that contain it; {@code .} all.
 * {@code -Dhighwater.requests.part=2/6} runs only the second of every six of these steps.
 */
@Tag("measure")
class EveryRequestIT {
    private static final int SEEDED_STEPS = 20;
    private static final int MAX_FAILURES = 20;

    /** These have once ended a node, or kept its threads busy for minutes. */
    private static final String ALWAYS =
            "(ShareFetch/forgotten_topics_data/partitions DISTINCT v2|ShareFetch DISTINCT with long ids v2"
                    + "|StreamsGroupDescribe/group_ids REPEATED v0|OffsetCommit/topics REPEATED with long ids v10|JoinGroup/protocols REPEATED v3"
                    + "|DescribeQuorum/topics/partitions REPEATED v2|Metadata/topics DISTINCT v13|CreateTopics/topics/configs REPEATED v7).*broker as admin"
                    + "|ElectLeaders/topic_partitions/partitions DISTINCT v2.*controller as admin";

    /** Some requests leave groups, offsets and ACLs. */
    private static final long MAX_LEFT_BYTES = 64L << 20;

    @Test
    void noRequestHurtsTheNodeOrAnotherClient(@TempDir Path directory) throws Exception {
        Deque<Step> left = new ArrayDeque<>();
        List<AssertionError> failures = new ArrayList<>();
        do {
            // A failure may have ended the node, so the remaining steps get a new one.
            try (BusyNode node = new BusyNode(Files.createDirectory(directory.resolve("node-" + failures.size())))) {
                node.start();
                if (failures.isEmpty()) {
                    left.addAll(choose(allSteps(node)));
                    assertThat(left).isNotEmpty();
                }
                try {
                    walk(node, left);
                } catch (AssertionError e) {
                    System.out.println("FAILED: " + e.getMessage());
                    failures.add(e);
                }
            }
        } while (!left.isEmpty() && failures.size() < MAX_FAILURES);

        assertThat(failures).isEmpty();
    }

    private static void walk(BusyNode node, Deque<Step> left) throws Exception {
        long heapBytes = node.heapBytes();
        RequestWalk walk = new RequestWalk(node);
        while (!left.isEmpty()) {
            System.out.printf("%d to go: %s: ", left.size(), left.getFirst());
            System.out.println(walk.take(left.removeFirst()));
        }
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(node.heapBytes()).isLessThan(heapBytes + MAX_LEFT_BYTES));
        System.out.printf(
                "heap: %d MiB before, %d MiB after; log: %d KiB%n",
                heapBytes >> 20, node.heapBytes() >> 20, node.logBytes() >> 10);
    }

    private static List<Step> allSteps(BusyNode node) throws IOException {
        List<Step> steps = new ArrayList<>();
        for (int port : node.ports.subList(0, 2)) {
            ApiVersionsResponseData offered;
            try (RawConnection connection = new RawConnection(port, BusyNode.NO_RIGHTS)) {
                offered = connection.call(new ApiVersionsRequestData(), 0);
            }
            for (var range : offered.apiKeys()) {
                ApiKeys api = ApiKeys.forId(range.apiKey());
                for (short version = range.maxVersion();
                        version >= Math.max(range.minVersion(), api.oldestVersion());
                        version--) {
                    for (Shape shape : Shape.of(api, version)) {
                        boolean isController = port == node.ports.get(1);
                        steps.add(new Step(shape, isController, BusyNode.NO_RIGHTS));
                        steps.add(new Step(shape, isController, BusyNode.ALL_RIGHTS));
                    }
                }
            }
        }
        return steps;
    }

    private static List<Step> choose(List<Step> all) {
        String pattern = System.getProperty("highwater.requests");
        List<Step> chosen = new ArrayList<>(all.stream()
                .filter(step -> step.toString().matches(".*(" + (pattern == null ? ALWAYS : pattern) + ").*"))
                .toList());
        if (pattern == null) {
            List<Step> shuffled = new ArrayList<>(all);
            Collections.shuffle(shuffled, new Random(1));
            chosen.addAll(shuffled.subList(0, SEEDED_STEPS));
        }
        String[] part = System.getProperty("highwater.requests.part", "1/1").split("/", 2);
        return IntStream.iterate(
                        Integer.parseInt(part[0]) - 1, at -> at < chosen.size(), at -> at + Integer.parseInt(part[1]))
                .mapToObj(chosen::get)
                .toList();
    }
}
