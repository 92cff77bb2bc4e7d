package io.ibid.cli.terminal;

import java.net.URI;
import java.nio.file.Path;

/** How the command line is installed. */
public enum Installation {
    /** A checkout of the sources, with benchmarks, the simulator and the build. */
    CHECKOUT("./ibid"),

    /** An unpacked archive of {@code ./ibid package}. */
    ARCHIVE("ibid");

    /** The installation of this process. The launcher of a checkout names it, and tests have the benchmarks on their class path. */
    public static final Installation CURRENT = System.getProperty("ibid.checkout") == null
                    && Installation.class.getResource("/io/ibid/bench/Bench.class") == null
            ? ARCHIVE
            : CHECKOUT;

    private final String program;

    Installation(String program) {
        this.program = program;
    }

    /** The launcher of a clone names its folder, and tests set {@code ibid.home}. An archive has this class in {@code lib}. */
    public static Path root() {
        String named = System.getProperty("ibid.home", System.getProperty("ibid.checkout"));
        return named == null ? ownJar().resolve("../..").normalize() : Path.of(named);
    }

    private static Path ownJar() {
        return Path.of(URI.create(Installation.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
    }

    /** Returns what the user types to run a command. */
    public String program() {
        return program;
    }

    /** Adapts a string that names the program as {@code ./ibid}. */
    public String adapt(String text) {
        return text.replace(CHECKOUT.program + " ", program + " ");
    }
}
