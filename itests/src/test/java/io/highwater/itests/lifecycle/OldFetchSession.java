package io.highwater.itests.lifecycle;

import io.highwater.broker.api.fetch.FetchSessions;
import io.highwater.testkit.TestBroker;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * A reader whose fetch session passes the largest epoch, and must go on. Sessions are not stored and no request skips
 * epochs, so this step sets the epoch inside the broker, by reflection.
 */
record OldFetchSession(String topic, int partition, int epochsLeft) implements Step {
    /** The last version that names topics. */
    private static final short VERSION = 12;

    @Override
    public void run(TestedCluster tested) {
        ExpectedLog log = tested.log(topic, partition);
        if (log != null) {
            ClientFutures.await(
                    "a fetch session passes its largest epoch", () -> keepsSession(tested, log), kept -> kept);
            tested.coverage().add(Coverage.Event.FETCH_SESSION_EPOCH_LIMIT);
        }
    }

    private boolean keepsSession(TestedCluster tested, ExpectedLog log) throws Exception {
        tested.awaitAcknowledgements();
        tested.transactions().awaitMarkers();
        TestBroker leader = tested.leaderOf(log);
        FetchPartition atEnd = new FetchPartition()
                .setPartition(log.name().partition())
                .setFetchOffset(tested.state(log).logEndOffset(leader.id()));
        FetchRequestData full = new FetchRequestData()
                .setSessionEpoch(0)
                .setTopics(List.of(new FetchTopic().setTopic(topic).setPartitions(List.of(atEnd))));
        int id = fetch(tested, leader, full);
        int epoch = Integer.MAX_VALUE - epochsLeft;
        setNextEpoch(leader, id, epoch);
        for (int i = 0; i < epochsLeft + 3; i++) {
            if (fetch(tested, leader, new FetchRequestData().setSessionId(id).setSessionEpoch(epoch)) != id) {
                return false;
            }
            epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        }
        return true;
    }

    /** Returns the id of the session. */
    private static int fetch(TestedCluster tested, TestBroker leader, FetchRequestData request) throws IOException {
        return tested.logins()
                .send(leader, new FetchRequest(request, VERSION), FetchResponse.class)
                .sessionId();
    }

    private static void setNextEpoch(TestBroker broker, int id, int epoch) throws ReflectiveOperationException {
        Object session = Objects.requireNonNull(ReflectionSupport.invokeMethod(
                FetchSessions.class.getDeclaredMethod("find", int.class), sessionsOf(broker), id));
        synchronized (session) {
            field(session, "nextEpoch").setInt(session, epoch);
        }
    }

    /** Searches the broker's objects, so that the test does not depend on how they are put together. */
    private static FetchSessions sessionsOf(TestBroker broker) throws ReflectiveOperationException {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Queue<Object> open = new ArrayDeque<>(List.of(field(broker, "running").get(broker)));
        while (!open.isEmpty()) {
            Object next = open.remove();
            if (next instanceof FetchSessions sessions) {
                return sessions;
            }
            partsOf(next).stream()
                    .filter(part -> part != null && seen.add(part))
                    .forEach(open::add);
        }
        throw new AssertionError("the fetch sessions of broker " + broker.id() + " were not found");
    }

    private static List<?> partsOf(Object whole) throws ReflectiveOperationException {
        if (whole instanceof List<?> list) {
            return new ArrayList<>(list);
        }
        List<Object> parts = new ArrayList<>();
        if (whole.getClass().getName().startsWith("io.highwater.broker.")) {
            for (Field field : whole.getClass().getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    parts.add(field(whole, field.getName()).get(whole));
                }
            }
        }
        return parts;
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
