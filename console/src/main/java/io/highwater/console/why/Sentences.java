package io.highwater.console.why;

import io.highwater.broker.inspection.GroupMember;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.text.Phrases;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Phrases shared by the diagnoses of groups, topics and the cluster. */
final class Sentences {
    private static final int MAX_BROKERS = 10;

    private Sentences() {}

    /** "1 record", "12,345 records". */
    static String count(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    /** A clause as a sentence. */
    static String of(String clause) {
        return clause.isEmpty() ? "" : Character.toUpperCase(clause.charAt(0)) + clause.substring(1) + ".";
    }

    static String member(GroupMember member) {
        return "member " + Phrases.quoted(member.clientId()) + " on " + member.host();
    }

    static String names(Collection<?> items) {
        return Phrases.list(items.stream().map(Object::toString).toList());
    }

    /** "broker 3", "brokers 2 and 3". */
    static String brokers(Collection<Integer> ids) {
        return (ids.size() == 1 ? "broker " : "brokers ") + names(ids);
    }

    /** The same as the subject of a sentence, with more ids, because the reader has to go to each of those brokers. */
    static String eachBroker(List<Integer> ids) {
        if (ids.size() == 1) {
            return "Broker " + ids.get(0);
        }
        int shown = Math.min(MAX_BROKERS, ids.size() - 1);
        String last = ids.size() - shown == 1 ? ids.get(shown).toString() : (ids.size() - shown) + " more";
        return "Brokers " + ids.stream().limit(shown).map(Object::toString).collect(Collectors.joining(", ")) + " and "
                + last;
    }

    /** "Partition a-0", "Partitions a-0 and a-1". */
    static String partitions(Collection<PartitionName> names) {
        return (names.size() == 1 ? "Partition " : "Partitions ") + names(names);
    }

    /** "is" for one, "are" for several. */
    static String be(Collection<?> subjects) {
        return subjects.size() == 1 ? "is" : "are";
    }
}
