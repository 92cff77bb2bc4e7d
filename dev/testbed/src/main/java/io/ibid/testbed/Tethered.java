package io.ibid.testbed;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Arrays;

/**
 * Runs a main class in a child JVM, and ends that JVM when its parent ends, even by {@code kill -9}: the parent holds
 * the other end of stdin. This class is copied alone onto a broker's class path, so it uses nothing but the JDK and has
 * no nested classes.
 */
final class Tethered {
    /**
     * Names a broker's configuration file. If it is set, the broker's folder is formatted first, which saves a second
     * JVM.
     */
    static final String FORMAT = "ibid.kafka.format";

    static final String CLUSTER_ID = "ibid.kafka.cluster";

    private Tethered() {}

    /** The arguments are the main class and its arguments. */
    public static void main(String[] arguments) throws ReflectiveOperationException {
        Thread.ofPlatform().name("tether").daemon().start(Tethered::haltWithParent);
        if (System.getProperty(FORMAT) != null) {
            format();
        }
        Object rest = Arrays.copyOfRange(arguments, 1, arguments.length);
        Class.forName(arguments[0]).getMethod("main", String[].class).invoke(null, rest);
    }

    private static void format() throws ReflectiveOperationException {
        String[] arguments = {
            "format", "--config=" + System.getProperty(FORMAT), "--cluster-id=" + System.getProperty(CLUSTER_ID)
        };
        int exitCode = (Integer) Class.forName("kafka.tools.StorageTool")
                .getMethod("execute", String[].class, PrintStream.class)
                .invoke(null, arguments, System.out);
        if (exitCode != 0) {
            System.exit(exitCode);
        }
    }

    private static void haltWithParent() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            System.err.println("cannot read from the parent process: " + e);
        }
        Runtime.getRuntime().halt(1);
    }
}
