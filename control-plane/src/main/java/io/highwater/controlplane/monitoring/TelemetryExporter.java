package io.highwater.controlplane.monitoring;

/** A plugin that takes the metrics of clients. Its {@code toString} is the plugin's class. */
@FunctionalInterface
public interface TelemetryExporter {
    /** May wait, and throw anything. Not for event loops. */
    void export(TelemetryPush push);
}
