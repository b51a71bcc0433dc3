package io.highwater.cli;

import io.highwater.broker.api.RequestInterceptor;
import io.highwater.broker.api.configs.Kafka3Topics;
import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.Node;
import io.highwater.broker.boot.NodeFormatting;
import io.highwater.broker.boot.NodeHost;
import io.highwater.broker.boot.Preparation;
import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.apply.ClusterFile;
import io.highwater.cli.image.FirstUser;
import io.highwater.cli.image.ImageFormat;
import io.highwater.cli.image.ImageSettings;
import io.highwater.cli.image.StoredPasswords;
import io.highwater.cli.prepare.FilePreparation;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.format.FirstMetadata;
import io.highwater.controlplane.format.NodeFormat;
import io.highwater.storage.dir.DirectoryIdentity;
import java.io.PrintStream;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The node that a container describes. {@code doctor} and {@code start} get the same configuration from it. */
record ImageNode(
        ImageSettings settings,
        ImageFormat format,
        BrokerConfig config,
        @Nullable Preparation preparation) {
    static ImageNode of(ImageSettings settings) {
        ImageFormat format = settings.format();
        BrokerConfig config = settings.config(format);
        ClusterFile files = settings.preparingFiles();
        return new ImageNode(settings, format, config, files == null ? null : FilePreparation.ofNode(files, config));
    }

    /** Returns the exit code of {@code doctor}. */
    int check(PrintStream out) throws InterruptedException {
        boolean formats = formats();
        return new NodeDoctor(out).run(config, null, formats, formats ? format.voters() : null);
    }

    /** Formats the directories that are new. Only the first format of the metadata log can add users. */
    void formatNew(PrintStream out) {
        if (!format.users().isEmpty() && !hasMetadataLog()) {
            List<String> users =
                    format.users().stream().map(FirstUser::asOption).toList();
            new FormatOrder(
                            config.getString("highwater.cluster.id"),
                            format.voters(),
                            new FirstMetadata(users, null, Map.of()),
                            true)
                    .carryOut(config, null, out);
        }
        if (formats()) {
            NodeFormatting.format(config, format.voters());
        }
    }

    /** Starts the formatted node. A broker from ZooKeeper's time takes the settings of topics that Kafka 3 took. */
    Broker start(StopRequest stop) {
        RequestInterceptor requests =
                settings.isLoneBroker() ? (request, loop, onward) -> Kafka3Topics.answer(request.body(), onward) : null;
        return Broker.start(config, settings.origin(), stop, NodeHost.ofProcess(requests, preparation));
    }

    /** What only the metadata of the running node show. */
    List<String> warnings(Broker started) {
        return config.isBroker() ? StoredPasswords.warnings(started, settings.scramUsers()) : List.of();
    }

    /**
     * A new volume is formatted at each start, as in Bitnami's image. Not so a separate one for the metadata log of the
     * only voter, which has nowhere to copy that from.
     */
    private boolean formats() {
        try {
            return format.isNew() || hasMetadataLog() || !NodeFormat.formatsAtStart(Node.settings(config));
        } catch (ControlPlaneException e) {
            throw new StartRefusedException(Reason.of(e), e);
        }
    }

    private boolean hasMetadataLog() {
        return Files.exists(config.metadataLogDir().resolve(DirectoryIdentity.FILE_NAME));
    }
}
