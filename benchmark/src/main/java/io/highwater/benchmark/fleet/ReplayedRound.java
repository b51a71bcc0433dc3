package io.highwater.benchmark.fleet;

import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** Spreads replayed clients over a loop for each core, so that no single thread limits both products alike. */
final class ReplayedRound implements Fleet.Round {
    private final List<ReplayLoop> loops;
    private final FaultCounts faults;

    ReplayedRound(Map<String, Object> settings, int count, IntFunction<ReplayedClient> clients, FaultCounts faults) {
        this.faults = faults;
        loops = Stream.generate(() -> new ReplayLoop(settings, faults))
                .limit(Runtime.getRuntime().availableProcessors())
                .toList();
        for (int index = 0; index < count; index++) {
            loops.get(index * loops.size() / count).add(clients.apply(index));
        }
    }

    @Override
    public void run() throws InterruptedException {
        ClientThreads.run(loops, faults, ReplayLoop::run);
    }

    @Override
    public void finish() {
        loops.forEach(ReplayLoop::close);
    }
}
