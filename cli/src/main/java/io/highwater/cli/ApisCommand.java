package io.highwater.cli;

/** {@code highwater apis}. */
final class ApisCommand extends Command {
    ApisCommand() {
        super(Jvm.PLAIN, "INFO", "apis", "", "print the supported versions of each Kafka API, as Markdown", "");
        NodeOptions.ignoreIn(this);
    }

    @Override
    int run() {
        out.print(CompatibilityStatement.markdown());
        return 0;
    }
}
