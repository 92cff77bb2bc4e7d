package io.ibid.cluster.archive;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * An instant in the life of a server, which orders the writes of all its databases whatever the wall clock has done: first
 * by their runs, and within a run by the monotonic clock.
 *
 * @param runs the runs of the branch, newest first
 * @param timeUs what the wall clock showed
 * @param monotonicMs or {@link Stamp#NO_READING}
 */
record RunInstant(List<String> runs, String run, long timeUs, long monotonicMs) {
    /** The wall clock and the monotonic one may disagree by this much without a jump. */
    static final long TOLERANCE_US = TimeUnit.MILLISECONDS.toMicros(100);

    RunInstant(List<String> runs, String run, Stamp stamp) {
        this(runs, run, stamp.timeUs(), stamp.monotonicMs());
    }

    /** Returns the moment at which the clock would have shown another time, had it not jumped. */
    RunInstant shiftedTo(long otherUs) {
        long shiftMs = TimeUnit.MICROSECONDS.toMillis(otherUs - timeUs);
        return new RunInstant(
                runs, run, otherUs, monotonicMs == Stamp.NO_READING ? monotonicMs : monotonicMs + shiftMs);
    }

    /** Returns the time of a run's stamp, corrected so that it is later than this moment's only if the stamp is. */
    long timeOf(String otherRun, Stamp stamp) {
        int age = runs.indexOf(run);
        int otherAge = runs.indexOf(otherRun);
        if (age < 0 || otherAge < 0) {
            return stamp.timeUs();
        }
        if (otherAge != age) {
            return otherAge > age ? Math.min(stamp.timeUs(), timeUs) : Math.max(stamp.timeUs(), timeUs + 1);
        }
        if (monotonicMs == Stamp.NO_READING || stamp.monotonicMs() == Stamp.NO_READING) {
            return stamp.timeUs();
        }
        long steadyUs = timeUs + TimeUnit.MILLISECONDS.toMicros(stamp.monotonicMs() - monotonicMs);
        return Math.abs(stamp.timeUs() - steadyUs) <= TOLERANCE_US ? stamp.timeUs() : steadyUs;
    }
}
