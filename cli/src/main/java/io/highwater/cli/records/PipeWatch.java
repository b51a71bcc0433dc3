package io.highwater.cli.records;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.file.Files;
import java.nio.file.Path;
import jdk.nio.Channels;

/** Finds out without a write that the reader of standard output has ended: Linux then reports the pipe as readable. */
final class PipeWatch implements Channels.SelectableChannelCloser {
    static boolean hasNoReader() {
        Path out = Path.of("/proc/self/fd/1");
        try {
            if (!Files.readSymbolicLink(out).toString().startsWith("pipe:")) {
                return false;
            }
            // Opened anew, because standard output itself must stay blocking.
            try (var pipe = new FileOutputStream(out.toFile(), true);
                    Selector selector = Selector.open()) {
                Channels.readWriteSelectableChannel(pipe.getFD(), new PipeWatch())
                        .configureBlocking(false)
                        .register(selector, SelectionKey.OP_READ);
                return selector.selectNow() > 0;
            }
        } catch (IOException otherSystem) {
            return false;
        }
    }

    @Override
    public void implCloseChannel(SelectableChannel channel) {}

    @Override
    public void implReleaseChannel(SelectableChannel channel) {}
}
