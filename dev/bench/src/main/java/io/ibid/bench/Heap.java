package io.ibid.bench;

import java.lang.management.ManagementFactory;
import java.util.List;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * The bytes of all live objects. They are counted one by one, because a collector's figure includes the gaps between
 * them.
 *
 * @param threadBytes the part that the JDK keeps for threads that wait on sockets: their tables of buffers, and their
 *     stacks, whose size depends on which code is compiled
 */
public record Heap(long bytes, long threadBytes) {
    private static final List<String> OF_THREADS = List.of("jdk.internal.vm.StackChunk", "[Ljava.nio.ByteBuffer;");
    private static final String GAP = "jdk.internal.vm.Filler";

    public static Heap now() throws InterruptedException {
        for (int i = 0; i < 3; i++) { // what is closed goes in steps
            System.gc();
            Thread.sleep(200);
        }
        return afterOneCollection();
    }

    /** Pauses the process only once. */
    public static Heap afterOneCollection() {
        long bytes = 0;
        long threadBytes = 0;
        for (String line : histogram().lines().toList()) {
            String[] columns = line.strip().split("\\s+"); // rank, objects, bytes, class
            if (columns[0].endsWith(":") && !columns[3].contains(GAP)) {
                long ofClass = Long.parseLong(columns[2]);
                bytes += ofClass;
                threadBytes += OF_THREADS.contains(columns[3]) ? ofClass : 0;
            }
        }
        return new Heap(bytes, threadBytes);
    }

    private static String histogram() {
        try {
            return (String) ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()});
        } catch (JMException cause) {
            throw new BenchmarkFailure("this JVM does not count its objects: " + cause.getMessage(), cause);
        }
    }

    public Heap minus(Heap other) {
        return new Heap(bytes - other.bytes, threadBytes - other.threadBytes);
    }

    public long withoutThreads() {
        return bytes - threadBytes;
    }
}
