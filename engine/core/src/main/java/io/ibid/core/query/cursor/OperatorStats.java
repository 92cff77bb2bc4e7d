package io.ibid.core.query.cursor;

import io.ibid.core.value.Value;

/**
 * What one operator of a plan has done in one execution.
 *
 * @param in rows that came in, and {@code out}: that continued
 * @param computingNs time spent computing, that of the operators below not included; 0: nobody took it
 * @param storeNs time spent in the store
 */
public record OperatorStats(long in, long out, long computingNs, long storeNs) {

    /** Members that are zero are left out. */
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
