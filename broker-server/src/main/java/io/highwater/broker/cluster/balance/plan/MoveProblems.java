package io.highwater.broker.cluster.balance.plan;

import io.highwater.broker.cluster.balance.plan.MoveStatus.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects why moves cannot start or advance, each reason once. */
final class MoveProblems {
    private static final int MAX_REASON_CHARS = 400;

    private final Map<String, List<String>> partitions = new LinkedHashMap<>();

    /** A reason that concerns the cluster. */
    void add(String reason) {
        partitions.putIfAbsent(cut(reason), new ArrayList<>());
    }

    void add(PartitionFacts partition, String reason) {
        partitions.computeIfAbsent(cut(reason), key -> new ArrayList<>()).add(partition.name());
    }

    /** If there are too many reasons, the last one counts the partitions of all further ones. */
    List<Problem> list() {
        List<Problem> list = new ArrayList<>();
        List<String> rest = new ArrayList<>();
        partitions.forEach((reason, names) -> {
            if (list.size() < MoveStatus.MAX_PROBLEMS - 1) {
                list.add(problem(reason, names));
            } else {
                rest.addAll(names);
            }
        });
        if (partitions.size() > list.size()) {
            list.add(problem("there are " + (partitions.size() - list.size()) + " more reasons", rest));
        }
        return list;
    }

    private static String cut(String reason) {
        return reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS));
    }

    private static Problem problem(String reason, List<String> names) {
        return new Problem(reason, names.size(), names.subList(0, Math.min(names.size(), Problem.MAX_NAMED)));
    }
}
