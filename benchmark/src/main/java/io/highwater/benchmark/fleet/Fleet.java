package io.highwater.benchmark.fleet;

/** Many clients that begin at the same moment. */
public interface Fleet {
    /** Makes new clients. Only {@link Round#run} is measured. */
    Round prepare(FaultCounts faults) throws Exception;

    interface Round {
        /** Returns when each client is done or has given up. */
        void run() throws Exception;

        /** Closes the clients. */
        void finish() throws Exception;
    }
}
