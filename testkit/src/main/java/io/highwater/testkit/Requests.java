package io.highwater.testkit;

import java.time.Duration;
import org.apache.kafka.common.protocol.Errors;

/**
 * A {@link RequestSelection} that takes Kafka's types. Only for {@code io.highwater:testkit}: the one-jar test kit has
 * these types under other names.
 *
 * @deprecated use {@link TestBroker#requests(String)}
 */
@Deprecated
public final class Requests {
    private final RequestSelection selection;

    Requests(RequestSelection selection) {
        this.selection = selection;
    }

    /** See {@link RequestSelection#fromBroker}. */
    public Requests fromBroker(int id) {
        return new Requests(selection.fromBroker(id));
    }

    /** See {@link RequestSelection#fromClients}. */
    public Requests fromClients() {
        return new Requests(selection.fromClients());
    }

    /** See {@link RequestSelection#fromClient}. */
    public Requests fromClient(String id) {
        return new Requests(selection.fromClient(id));
    }

    /** See {@link RequestSelection#onTopic}. */
    public Requests onTopic(String name) {
        return new Requests(selection.onTopic(name));
    }

    /** See {@link RequestSelection#first}. */
    public Requests first(int count) {
        return new Requests(selection.first(count));
    }

    /** See {@link RequestSelection#nth}. */
    public Requests nth(int n) {
        return new Requests(selection.nth(n));
    }

    /** See {@link RequestSelection#delay}. */
    public Fault delay(Duration by) {
        return selection.delay(by);
    }

    /** See {@link RequestSelection#fail}. */
    public Fault fail(Errors error) {
        return selection.fail(error.name());
    }

    /** See {@link RequestSelection#disconnect}. */
    public Fault disconnect() {
        return selection.disconnect();
    }

    /** See {@link RequestSelection#hold}. */
    public HeldRequests hold() {
        return selection.hold();
    }

    @Override
    public String toString() {
        return selection.toString();
    }
}
