package io.ibid.bench;

import java.lang.management.ManagementFactory;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * The bytes of all live objects. They are counted one by one, because a collector's figure includes the gaps between
 * them.
 */
public record Heap(long bytes) {
    private static final String GAP = "jdk.internal.vm.Filler";

    /** Pauses the process only once. */
    public static Heap afterOneCollection() {
        long bytes = 0;
        for (String line : histogram().lines().toList()) {
            String[] columns = line.strip().split("\\s+"); // rank, objects, bytes, class
            if (columns[0].endsWith(":") && !columns[3].contains(GAP)) {
                bytes += Long.parseLong(columns[2]);
            }
        }
        return new Heap(bytes);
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
}
