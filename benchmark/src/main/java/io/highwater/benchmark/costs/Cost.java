package io.highwater.benchmark.costs;

import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * One row: an operation, which is measured on a small input and on ten times that.
 *
 * @param name for the command line
 * @param title has {@code %s} in the place of the inputs
 * @param apis those that the operation is meant to measure
 */
public record Cost(String name, String title, int smallInput, CostStage stage, Setup setup, List<ApiKeys> apis) {
    /** The large input is so many times the small one. */
    static final int GROWTH = 10;

    /** Makes what the operation needs, and is not measured. */
    public interface Setup {
        Operation open(CostClient client, int input) throws Exception;
    }

    /** The small and the large input. */
    public List<Integer> inputs(double sizeFactor) {
        int small = (int) Math.ceil(smallInput * sizeFactor);
        return List.of(small, small * GROWTH);
    }
}
