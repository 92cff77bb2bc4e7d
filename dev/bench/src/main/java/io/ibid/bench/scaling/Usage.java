package io.ibid.bench.scaling;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;

/**
 * What one run of a feature has cost. Neither figure depends much on the other work of the machine.
 *
 * @param allocatedBytes NaN in a process that does not count them
 */
record Usage(double processorNs, double allocatedBytes) {
    static final Usage NONE = new Usage(0, 0);
    static final Usage FAILED = new Usage(Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY);

    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    interface Work {
        void run() throws IOException, InterruptedException;
    }

    /** Measures all threads of this JVM but the compilers and the collector. A thread that ends loses its time. */
    static Usage of(Work work) throws IOException, InterruptedException {
        Map<Long, Long> before = processorNsByThread();
        long bytesBefore = THREADS.getTotalThreadAllocatedBytes();
        work.run();
        long bytes = THREADS.getTotalThreadAllocatedBytes() - bytesBefore;
        long processorNs = processorNsByThread().entrySet().stream()
                .mapToLong(thread -> Math.max(0, thread.getValue() - before.getOrDefault(thread.getKey(), 0L)))
                .sum();
        return new Usage((double) processorNs, (double) bytes);
    }

    private static Map<Long, Long> processorNsByThread() {
        long[] ids = THREADS.getAllThreadIds();
        long[] times = THREADS.getThreadCpuTime(ids);
        Map<Long, Long> byThread = new HashMap<>();
        for (int i = 0; i < ids.length; i++) {
            byThread.put(ids[i], times[i]);
        }
        return byThread;
    }

    /** Returns the lesser of each figure, because a disturbance only adds to a run. */
    Usage least(Usage other) {
        return new Usage(Math.min(processorNs, other.processorNs), Math.min(allocatedBytes, other.allocatedBytes));
    }
}
