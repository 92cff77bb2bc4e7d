package io.ibid.scenarios;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ibid.testkit.Checkout;
import io.ibid.testkit.Reads;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** An SDK, and the way to build its driver. */
@Reads({"sdks/packaging.sh", "LICENSE"})
public abstract class Sdk {
    private static final Path DRIVERS = Checkout.ROOT.resolve("sdks/scenarios/target/drivers");
    private static final Map<Class<?>, DriverProgram> BUILT = new HashMap<>();

    private final String name;

    /** Creates the SDK whose folder in {@code sdks} has this name. The file of scenarios uses the same name. */
    protected Sdk(String name) {
        this.name = name;
    }

    public final String name() {
        return name;
    }

    /** Returns the names under which the file of scenarios makes exceptions for this SDK. */
    public Set<String> labels() {
        return Set.of(name);
    }

    /** Returns the SDK's folder. */
    public final Path sources() {
        return Checkout.ROOT.resolve("sdks").resolve(name);
    }

    /** Returns the driver, which each JVM builds once. JVMs that run side by side take turns. */
    public final DriverProgram driver() throws Exception {
        synchronized (BUILT) {
            if (!BUILT.containsKey(getClass())) {
                Path output = Files.createDirectories(DRIVERS.resolve(name));
                try (FileChannel file = FileChannel.open(DRIVERS.resolve(name + ".lock"), CREATE, WRITE);
                        FileLock lock = file.lock()) {
                    BUILT.put(getClass(), build(output));
                }
            }
            return BUILT.get(getClass());
        }
    }

    /**
     * Returns a driver for a million calls, which has no sanitizer that would slow them and distort the memory. Unless
     * an SDK builds one in the folder, that is its usual driver.
     */
    public DriverProgram fastDriver(Path folder) throws Exception {
        return driver();
    }

    /**
     * Builds the driver.
     *
     * @param output a folder for the build, which may hold the files of an earlier one
     */
    protected abstract DriverProgram build(Path output) throws Exception;

    @Override
    public final String toString() {
        return name;
    }
}
