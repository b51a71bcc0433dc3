package io.highwater.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.image.ImageSettings.Purpose;
import io.highwater.cli.image.TestContainer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A pod of the Helm chart without Kubernetes: the settings, variables and start script that {@code helm template} gives,
 * with a folder for its file system. Needs helm and bash.
 */
final class ChartPod {
    private static final Pattern VARIABLE = Pattern.compile("- \\{name: ([A-Z_]+), value: \"(.*)\"}");
    private static final Pattern PATH = Pattern.compile("/(etc/highwater|var/lib/kafka|mnt/shared|tmp)/");

    private final TestContainer container;
    private final int index;

    ChartPod(Path root, int index) {
        this.container = new TestContainer(root);
        this.index = index;
    }

    /** Adds a file of a mounted Secret, such as {@code tls/ca.crt}. */
    void mount(String file, String content) throws IOException {
        container.write("etc/highwater/" + file, content);
    }

    /** The settings that the start script writes for commands in the pod. */
    Path clientFile() {
        return container.root().resolve("tmp/client.properties");
    }

    /**
     * Runs the start script, and returns the configuration that the image makes of its result.
     *
     * @param values as JSON
     * @param addresses replaces the hosts and ports of the pods
     */
    BrokerConfig config(String values, UnaryOperator<String> addresses, int httpPort)
            throws IOException, InterruptedException {
        String pods = run(new ProcessBuilder(
                "helm",
                "template",
                "kafka",
                "../packaging/chart/highwater",
                "--show-only=templates/nodes.yaml",
                "--values=" + container.write("values.json", values)));
        container.write("mnt/shared/config/server.properties", addresses.apply(file(pods, "server.properties")));
        container.write("var/lib/kafka/data/controllers", "");
        container.write("tmp/client.properties", "");
        String script = file(pods, "start.sh").replace("exec /etc/kafka/docker/run", "exec env");
        ProcessBuilder start =
                new ProcessBuilder("bash", container.write("start.sh", script).toString());
        Map<String, String> environment = start.environment();
        environment.keySet().retainAll(List.of("PATH"));
        environment.put("HOSTNAME", "kafka-" + index);
        VARIABLE.matcher(pods).results().forEach(each -> environment.put(each.group(1), each.group(2)));

        List<String> variables =
                new ArrayList<>(run(start).lines().map(addresses).toList());
        variables.add("KAFKA_HIGHWATER_HTTP_PORT=" + httpPort);
        return ImageNode.of(container.read(Purpose.START, null, variables)).config();
    }

    /** One of the files that the pod gets from its annotations. */
    private String file(String pods, String name) {
        Matcher block = Pattern.compile("highwater.io/" + name + ": \\|\n((?: {10}.*\n|\n)++)")
                .matcher(pods);
        assertThat(block.find()).as(pods).isTrue();
        return PATH.matcher(block.group(1).indent(-10))
                .replaceAll(Matcher.quoteReplacement(container.root().toString()) + "$0");
    }

    private static String run(ProcessBuilder command) throws IOException, InterruptedException {
        Process process = command.redirectErrorStream(true).start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(printed).isZero();
        return printed;
    }
}
