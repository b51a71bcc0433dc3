package io.highwater.cli.image;

import io.highwater.cli.image.ImageSettings.Purpose;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A folder that stands for the file system of a container, and what the image has said there last. */
public record TestContainer(Path root, List<String> notes) {
    public TestContainer(Path root) {
        this(root, new ArrayList<>());
    }

    /** Variables have the form {@code NAME=VALUE}; later ones win. */
    public ImageSettings read(Purpose purpose, @Nullable String loginFile, List<String> variables) {
        Map<String, String> environment = new HashMap<>();
        variables.forEach(each -> environment.put(each.split("=", 2)[0], each.split("=", 2)[1]));
        notes.clear();
        return new ImageSettings(environment, root, purpose, loginFile, notes::add);
    }

    public Path write(String path, String text) throws IOException {
        Path file = root.resolve(path);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }
}
