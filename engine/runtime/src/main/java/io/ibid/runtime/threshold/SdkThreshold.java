package io.ibid.runtime.threshold;

import io.ibid.core.sync.reconcile.Range;
import io.ibid.core.threshold.Threshold;

/** Thresholds of the SDK's threads, stages and logs. */
public enum SdkThreshold implements Threshold {
    /** Time for which closing waits for submitted work; then open transactions are aborted. */
    CLOSE_DRAIN_MS(Range.limit(10_000)),
    /** Time for which closing then waits for the aborted work. */
    CLOSE_ABORT_MS(Range.limit(2_000)),
    /** Time for which closing waits for worker threads; then they are interrupted. */
    CLOSE_WORKERS_MS(Range.limit(10_000)),

    /** Asynchronous writes that have begun and are not durable yet; the next one waits. */
    PIPELINED_WRITES(Range.tunable(64, 1, 3)),
    /** Time that the application's continuation of a stage may take before another thread runs the following ones. */
    SLOW_CONTINUATION_NS(Range.tunable(100_000, 0, 1_000)),
    /**
     * Threads that run the application's continuations and transactions; further ones wait, unless all of these are
     * blocked.
     */
    STAGE_THREADS(Range.limit(64)),
    /** Tasks of other threads that a thread runs while it borrows the loop. */
    BORROWED_LOOP_TASKS(Range.tunable(16, 0, 1)),
    /** Time that an observer's listener may take while others wait, before its thread is replaced. */
    SLOW_LISTENER_NS(Range.tunable(5_000_000, 200_000, 1_000_000)),
    /** Consecutive checks that find no waiting delivery, after which the watchdog of the listeners sleeps. */
    LISTENER_WATCHDOG_IDLE_CHECKS(Range.tunable(100, 1, 3)),
    /** Time after which an idle thread of a pool ends. */
    IDLE_THREAD_MS(Range.tunable(10_000, 1, 20)),

    /** Size of the rotated files in an export of the log; older ones are left out. */
    LOG_EXPORT_BYTES(Range.limit(16 << 20)),
    /** Size of the growing file in an export of the log, before compression; older lines are left out. */
    LOG_EXPORT_TAIL_BYTES(Range.limit(64 << 20)),
    /** Size of the end of the growing log file that {@code system:logs} shows. */
    LOG_COLLECTION_BYTES(Range.limit(256 << 10)),
    /** Lines that wait for the application's log callback; further ones do not reach it. */
    LOG_CALLBACK_QUEUE_LINES(Range.limit(10_000)),
    /** Statements whose warnings are remembered as logged; beyond it all are logged again. */
    WARNED_STATEMENTS(Range.limit(4_096)),
    /** Length to which a statement in a warning, or an error in {@code system:system_info}, is shortened. */
    LOG_EXCERPT_CHARS(Range.limit(500)),
    /** Errors that {@code system:system_info} lists. */
    RECENT_ERRORS(Range.limit(10)),
    /** Time for which a support bundle counts towards {@code support_bundle_request_rate}. */
    SUPPORT_BUNDLE_RATE_WINDOW_MS(Range.limit(600_000)),

    /**
     * Size to which the device's name is shortened, in UTF-8. With its length, it fills the 256 bytes that presence
     * allows.
     */
    DEVICE_NAME_BYTES(Range.limit(254)),
    /** Size of the peer metadata that the application sets, as JSON. */
    APP_PEER_METADATA_BYTES(Range.limit(4_096)),
    /** Size of the metadata that the application adds to its small peer info, as JSON. */
    APP_SMALL_PEER_INFO_BYTES(Range.limit(128 << 10));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    SdkThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
