package io.ibid.bridge.image;

import com.oracle.svm.core.annotate.Alias;
import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import com.oracle.svm.core.genscavenge.GCImpl;
import com.oracle.svm.core.genscavenge.HeapAccounting;
import com.oracle.svm.core.genscavenge.HeapImpl;
import com.oracle.svm.core.heap.GCCause;
import com.oracle.svm.core.heap.OutOfMemoryUtil;
import org.graalvm.word.UnsignedWord;

/**
 * Makes a full heap fail the allocation that would overfill it, as a JVM does.
 *
 * <p>GraalVM grants a large array that does not fit, and then fails the next allocations of every thread. Such an error
 * skips the handlers of the compiled method that allocates, so a small object in a synchronized block could leave its
 * monitor locked for good.
 */
final class CollectorSubstitutions {
    /** An array of this size is allocated only if it fits. */
    private static final int LARGE_BYTES = 256 << 10;

    /** Smaller objects may exceed the heap's limit by one part in this many. */
    private static final int HEADROOM_DIVISOR = 4;

    private CollectorSubstitutions() {}

    @TargetClass(className = "com.oracle.svm.core.genscavenge.GenScavengeGCCause")
    static final class Causes {
        @Alias
        static GCCause OnAllocation;
    }

    @TargetClass(GCImpl.class)
    static final class Collector {
        @Alias
        native boolean collectWithoutAllocating(GCCause cause, boolean isFull);

        /** Runs before each allocation that needs a new part of the heap. It must not allocate. */
        @Substitute
        public void maybeCollectOnAllocation(UnsignedWord size) {
            long bytes = size.rawValue();
            boolean isDue = GCImpl.getPolicy().shouldCollectOnAllocation()
                    || (bytes >= LARGE_BYTES && usedBytes() + bytes > limitFor(bytes));
            if (!isDue) {
                return;
            }
            collectWithoutAllocating(Causes.OnAllocation, false);
            if (fitsAfterCollection(bytes) || GCImpl.shouldIgnoreOutOfMemory()) {
                return;
            }
            collectWithoutAllocating(Causes.OnAllocation, true);
            if (!fitsAfterCollection(bytes)) {
                throw OutOfMemoryUtil.heapSizeExceeded();
            }
        }
    }

    private static long usedBytes() {
        return HeapImpl.getAccounting().getUsedBytes().rawValue();
    }

    /** Leaves out what other threads have allocated since the collection, most of which is garbage. */
    private static boolean fitsAfterCollection(long bytes) {
        HeapAccounting heap = HeapImpl.getAccounting();
        long liveBytes = heap.getOldUsedBytes().add(heap.getSurvivorUsedBytes()).rawValue();
        return liveBytes + bytes <= limitFor(bytes);
    }

    private static long limitFor(long bytes) {
        long limit = GCImpl.getPolicy().getMaximumHeapSize().rawValue();
        return bytes >= LARGE_BYTES ? limit : limit + limit / HEADROOM_DIVISOR;
    }
}
