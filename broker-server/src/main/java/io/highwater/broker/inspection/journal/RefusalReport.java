package io.highwater.broker.inspection.journal;

import io.highwater.text.Phrases;
import org.jspecify.annotations.Nullable;

/**
 * What a broker has refused one client lately, for one cause. All text is cut, and empty if it is not known.
 *
 * @param cause the name of one of Kafka's errors, or of a {@link RefusalCause}
 * @param api of the requests; empty for closed connections
 * @param message the broker's own words for the last one
 * @param firstAgoMs the age of the first one that is counted
 * @param lastAgoMs the age of the last one
 * @param steadyMs for how long they had come without a pause when the last one came
 */
public record RefusalReport(
        String cause,
        String api,
        Sender sender,
        Subject subject,
        String message,
        long count,
        long firstAgoMs,
        long lastAgoMs,
        long steadyMs) {

    /** Also repairs what another node has sent. */
    public RefusalReport {
        cause = kept(cause);
        api = kept(api);
        sender = sender == null ? Sender.OTHERS : sender;
        subject = subject == null ? Subject.NONE : subject;
        message = kept(message);
    }

    /** The same about another subject. */
    public RefusalReport about(Subject other) {
        return new RefusalReport(cause, api, sender, other, message, count, firstAgoMs, lastAgoMs, steadyMs);
    }

    /**
     * Who was refused.
     *
     * @param user only if it lacks a right. Without an authorizer, HTTP may be open to people who cannot log in
     */
    public record Sender(String host, String listener, String clientId, String user) {
        /** The clients that had no room in the table. */
        public static final Sender OTHERS = new Sender("", "", "", "");

        public Sender {
            host = kept(host);
            listener = kept(listener);
            clientId = kept(clientId);
            user = kept(user);
        }
    }

    /** What a request was about. Newer requests name a topic only by its id. */
    public record Subject(String topic, String topicId, String group, String transactionalId) {
        public static final Subject NONE = new Subject("", "", "", "");

        /** The longest legal name. */
        private static final int MAX_TOPIC_CHARS = 249;

        public Subject {
            topic = topic != null && topic.length() <= MAX_TOPIC_CHARS ? topic : kept(topic);
            topicId = kept(topicId);
            group = kept(group);
            transactionalId = kept(transactionalId);
        }

        /** The same with another topic. */
        public Subject withTopic(String name, String id) {
            return new Subject(name, id, group, transactionalId);
        }
    }

    private static String kept(@Nullable String text) {
        return text == null ? "" : Phrases.cut(text);
    }
}
