package io.highwater.console.http;

import io.highwater.broker.observe.http.AnswerThread;
import io.highwater.broker.observe.http.ClientAccount;
import io.highwater.console.view.ClusterView;
import io.vertx.core.http.HttpServerRequest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The streams of all open pages. Any thread. */
public final class LiveStreams {
    /** More are refused. */
    static final int MOST = 16;

    /** So many more are for addresses that have none. */
    private static final int RESERVED = 4;

    private final ClusterView view;
    private final AnswerThread thread;

    /** With the address of each. */
    private final Map<LiveStream, String> open = new ConcurrentHashMap<>();

    /** None yet. */
    public LiveStreams(ClusterView view, AnswerThread thread) {
        this.view = view;
        this.thread = thread;
    }

    /** Opens one, on the request's event loop; false if there are too many. */
    boolean open(HttpServerRequest request, LiveStream.Wanted wanted) {
        String address = request.remoteAddress().hostAddress();
        if (open.size() >= (open.containsValue(address) ? MOST : MOST + RESERVED)) {
            return false;
        }
        ClientAccount client = ClientAccount.of(request);
        LiveStream stream = new LiveStream(
                view,
                client.viewer(),
                wanted,
                new EventStream(request.response(), client, thread),
                thread.clock()::monotonicMs);
        open.put(stream, address);
        Runnable endTicks = thread.every(stream.periodMs(), stream::tick);
        client.whenGone(() -> {
            open.remove(stream);
            endTicks.run();
            stream.close();
        });
        thread.execute(stream::tick);
        return true;
    }
}
