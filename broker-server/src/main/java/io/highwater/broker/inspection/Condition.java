package io.highwater.broker.inspection;

import io.highwater.text.Phrases;
import java.util.List;

/**
 * Something that is wrong with one node now. Log, events, {@code /readyz}, {@code doctor}, {@code why} and the live view
 * show it.
 *
 * @param cause the name of a {@link Cause}
 * @param subject the part of the node, in words. With the cause, it tells conditions apart
 * @param severity the name of a {@link Severity}
 * @param text a clause, in which "it" is the node. It names no client or user's topic: {@code /readyz} needs no login
 * @param remedy what helps to end it, in sentences; or empty
 */
public record Condition(String cause, String subject, String severity, String text, String remedy) {
    public static final Condition SEGMENTS_EVICTED = trouble(
            Cause.SEGMENTS_EVICTED,
            "open segments",
            "it keeps closing segments to open others, which slows writes and reads",
            "Raise ulimit -n, vm.max_map_count and, if it is set, highwater.log.max.open.segments.");

    /** Nodes exchange the names. */
    public enum Severity {
        /** The node serves, but not all clients as it should. */
        TROUBLE,
        /** The node is not ready, until something else is over or done. */
        WAITING,
        /** The node is not ready, because the subject has failed. */
        FAILED
    }

    /** Also repairs what another node has sent. */
    public Condition {
        cause = cause == null ? Cause.OTHER.name() : cause;
        subject = subject == null ? "" : subject;
        severity = severity == null ? Severity.TROUBLE.name() : severity;
        text = text == null ? "" : text;
        remedy = remedy == null ? "" : remedy;
    }

    /** One without a remedy. */
    public static Condition of(Cause cause, String subject, Severity severity, String text) {
        return new Condition(cause.name(), subject, severity.name(), text, "");
    }

    /** One with which the node still serves. */
    public static Condition trouble(Cause cause, String subject, String text, String remedy) {
        return new Condition(cause.name(), subject, Severity.TROUBLE.name(), text, remedy);
    }

    /** A disk hangs or crawls, as the clause says. */
    public static Condition diskStalled(String directory, boolean hangs, String text) {
        return of(Cause.DISK_STALLED, diskOf(directory), hangs ? Severity.FAILED : Severity.TROUBLE, text);
    }

    /**
     * The node stays ready, because it still serves reads, and its other directories.
     *
     * @param contents the largest parts of what fills it, in words; empty until they are counted
     */
    public static Condition diskFull(String directory, List<String> contents) {
        return trouble(
                Cause.DISK_FULL,
                diskOf(directory),
                diskOf(Phrases.quoted(directory)) + " is full",
                (contents.isEmpty() ? "" : "It holds " + String.join("; ", contents) + ". ")
                        + "It takes no records until there is room.");
    }

    /** The node stays ready, because it serves its other directories. It stops if it has none. */
    public static Condition directoryOffline(String directory) {
        return trouble(
                Cause.DIRECTORY_OFFLINE,
                "log directory " + directory,
                "log directory " + Phrases.quoted(directory) + " has failed",
                "The broker's log has the cause. Repair the disk and restart. If it is lost, replace it or take it out of"
                        + " log.dirs: only what other brokers have is copied again.");
    }

    /** Another broker runs, and does not take the user or the password of this one. */
    public static Condition loginRefusedBy(int brokerId) {
        return trouble(
                Cause.NODE_LOGIN_REFUSED,
                "the login at broker " + brokerId,
                "it cannot log in to broker " + brokerId,
                "Correct the user and password in sasl.jaas.config of its inter-broker listener, and restart it.");
    }

    private static String diskOf(String directory) {
        return "the disk of log directory " + directory;
    }

    /** The clause with a name for the node, such as "broker 2". */
    public String clauseAbout(String node) {
        return text.startsWith("it ") ? node + text.substring("it".length()) : "on " + node + ", " + text;
    }

    public boolean has(Severity wanted) {
        return severity.equals(wanted.name());
    }

    public boolean keepsFromServing() {
        return has(Severity.WAITING) || has(Severity.FAILED);
    }
}
