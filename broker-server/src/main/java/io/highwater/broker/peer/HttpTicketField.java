package io.highwater.broker.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;

import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/** Asks a broker for a ticket to its HTTP port, as a tagged field of DescribeCluster, which Kafka ignores. */
public final class HttpTicketField {
    /** Request: empty, or "http" if the client will send the ticket without TLS. Response: the ticket in ASCII. */
    private static final int TAG = 10_020;

    private static final String WITHOUT_TLS = "http";

    private HttpTicketField() {}

    public static DescribeClusterRequestData request() {
        DescribeClusterRequestData request = new DescribeClusterRequestData();
        addTo(request, "");
        return request;
    }

    /** For a client that will send the ticket without TLS. */
    public static DescribeClusterRequestData requestForPlainHttp() {
        DescribeClusterRequestData request = new DescribeClusterRequestData();
        addTo(request, WITHOUT_TLS);
        return request;
    }

    /** A ticket that has crossed the network in clear text must not open a port with TLS, where it reads records. */
    public static boolean asksForTicket(ApiMessage request, boolean isPortEncrypted) {
        String asked = read(request);
        return asked != null && !(isPortEncrypted && asked.equals(WITHOUT_TLS));
    }

    public static void addTo(ApiMessage message, String ticket) {
        message.unknownTaggedFields().add(new RawTaggedField(TAG, ticket.getBytes(US_ASCII)));
    }

    /** The ticket of a response, or the text of a request; null if the message has no such field. */
    public static @Nullable String read(ApiMessage message) {
        for (RawTaggedField field : message.unknownTaggedFields()) {
            if (field.tag() == TAG) {
                return new String(field.data(), US_ASCII);
            }
        }
        return null;
    }
}
