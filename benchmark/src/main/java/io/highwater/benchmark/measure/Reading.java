package io.highwater.benchmark.measure;

import java.util.List;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** One figure of one turn, in a form that can be pooled with other turns. */
sealed interface Reading {
    double value();

    /** Pools this with a reading of the same figure. */
    Reading plus(Reading other);

    /** Pooled by summing both parts, so that a rare cost, such as a full collection, counts in full. */
    record Quotient(double amount, double per) implements Reading {
        @Override
        public double value() {
            return amount / per;
        }

        @Override
        public Reading plus(Reading other) {
            Quotient quotient = (Quotient) other;
            return new Quotient(amount + quotient.amount, per + quotient.per);
        }
    }

    /** The values are in ascending order. */
    record Median(List<Double> values) implements Reading {
        @Override
        public double value() {
            return (values.get((values.size() - 1) / 2) + values.get(values.size() / 2)) / 2;
        }

        @Override
        public Reading plus(Reading other) {
            return new Median(Stream.concat(values.stream(), ((Median) other).values.stream())
                    .sorted()
                    .toList());
        }
    }

    record Maximum(double value) implements Reading {
        @Override
        public Reading plus(Reading other) {
            return new Maximum(Math.max(value, other.value()));
        }
    }

    /** Pooled by taking the percentile of all latencies. The value is in milliseconds. */
    record Percentile(Histogram micros, double percent) implements Reading {
        @Override
        public double value() {
            return micros.getValueAtPercentile(percent) / 1e3;
        }

        @Override
        public Reading plus(Reading other) {
            Histogram both = micros.copy();
            both.add(((Percentile) other).micros);
            return new Percentile(both, percent);
        }
    }
}
