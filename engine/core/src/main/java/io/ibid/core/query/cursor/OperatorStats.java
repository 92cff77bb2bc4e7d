package io.ibid.core.query.cursor;

import io.ibid.core.value.Value;

/**
 * The work of one operator of a plan in one execution.
 *
 * @param in the rows that the operator received; {@code out} counts those that it passed on
 * @param computingNs the time spent computing, without that of the operators below; 0 if it was not measured
 * @param storeNs the time spent in the store
 */
public record OperatorStats(long in, long out, long computingNs, long storeNs) {

    /** Returns the statistics as a value, without the members that are zero. */
    public Value tree() {
        Value.Struct.Builder phases = Value.Struct.builder();
        put(phases, "exec", computingNs);
        put(phases, "stor", storeNs);
        Value.Struct times = phases.build();
        Value.Struct.Builder stats = Value.Struct.builder();
        put(stats, "documentsIn", in);
        put(stats, "documentsOut", out);
        if (times.size() > 0) {
            stats.put("phaseTimes", times);
        }
        return stats.build();
    }

    private static void put(Value.Struct.Builder builder, String name, long value) {
        if (value > 0) {
            builder.put(name, Value.of(value));
        }
    }
}
