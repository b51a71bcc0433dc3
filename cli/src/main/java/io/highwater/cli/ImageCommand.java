package io.highwater.cli;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.config.InvalidSettingException;
import io.highwater.cli.image.ImageSettings;
import io.highwater.cli.image.ImageSettings.Purpose;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code highwater image ACTION}, which the start script of the container image runs: {@code start}, {@code start saved},
 * {@code start saving}, which saves the settings first, {@code doctor}, or {@code settings}, which prints them. The settings
 * come from the container, not from options.
 */
final class ImageCommand extends Command {
    private static final String LOGIN_FILE = "java.security.auth.login.config";

    ImageCommand() {
        super(
                Jvm.PLAIN,
                "WARN",
                "image",
                "ACTION [HOW]",
                "run the node that a container describes, for the start script of the image",
                "");
        NodeOptions.ignoreIn(this);
    }

    @Override
    Map<String, Jvm> jvms() {
        return Map.of(name, Jvm.PLAIN, name + " start", Jvm.NODE);
    }

    @Override
    void prepareProcess(List<String> words) {
        if (words.contains("start")) {
            ForegroundNode.prepareProcess();
        } else {
            super.prepareProcess(words);
        }
    }

    @Override
    int run() throws Exception {
        String action = String.join(" ", operands);
        Purpose purpose = switch (action) {
            case "start" -> Purpose.START;
            case "start saved", "start saving" -> Purpose.START_SAVED;
            case "doctor" -> Purpose.CHECK;
            case "settings" -> Purpose.SAVE;
            default -> throw new WrongUsageException("image takes start, doctor or settings");
        };
        ImageNode node;
        try {
            String loginFile = purpose == Purpose.SAVE ? loginFileOfNode() : System.getProperty(LOGIN_FILE);
            if (action.equals("start saving")) {
                read(Purpose.SAVE, loginFile).save();
            }
            ImageSettings settings = read(purpose, loginFile);
            if (purpose == Purpose.SAVE) {
                out.print(settings.asFile());
                return out.checkError() ? 1 : 0;
            }
            useLoginFile(settings.loginFile());
            node = ImageNode.of(settings);
        } catch (InvalidSettingException | IOException e) {
            throw new StartRefusedException(Reason.of(e), e);
        }
        return purpose == Purpose.CHECK ? node.check(out) : ForegroundNode.run(stop -> start(node, stop));
    }

    private Broker start(ImageNode node, StopRequest stop) {
        node.formatNew(out);
        Broker broker = node.start(stop);
        node.warnings(broker).forEach(warning -> shell.note("warning: " + warning));
        return broker;
    }

    private ImageSettings read(Purpose purpose, @Nullable String loginFile) {
        return new ImageSettings(System.getenv(), Path.of("/"), purpose, loginFile, shell::note);
    }

    private static void useLoginFile(@Nullable String file) {
        if (file == null) {
            System.clearProperty(LOGIN_FILE);
        } else {
            System.setProperty(LOGIN_FILE, file);
        }
    }

    /** The JVM that prints the settings does not get the node's options. */
    private static @Nullable String loginFileOfNode() {
        Pattern option = Pattern.compile("-D" + Pattern.quote(LOGIN_FILE) + "=(\\S+)");
        return Stream.of(
                        "FOR_NODES_JAVA_TOOL_OPTIONS",
                        "FOR_NODES_JDK_JAVA_OPTIONS",
                        "KAFKA_OPTS",
                        "EXTRA_ARGS",
                        "JAVA_OPTS")
                .flatMap(name ->
                        option.matcher(System.getenv().getOrDefault(name, "")).results())
                .map(found -> found.group(1))
                .reduce((earlier, later) -> later)
                .orElse(null);
    }
}
