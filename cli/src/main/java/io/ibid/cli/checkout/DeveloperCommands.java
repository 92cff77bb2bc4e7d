package io.ibid.cli.checkout;

import io.ibid.transfer.message.CommandFailure;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Adds {@code simulate} and {@code bench}, whose code the launcher builds only when one of them is called. */
public final class DeveloperCommands {
    public static final String SIMULATE = "simulate";
    public static final String BENCH = "bench";

    static final String SIMULATE_SUMMARY =
            "Simulate peers under lost connections, crashes and power cuts, and check the invariants of sync.";
    static final String BENCH_SUMMARY = "Benchmark Ibid against other systems, alternating with them in the same run.";

    private DeveloperCommands() {}

    public static void addTo(CommandLine line) {
        add(line, SIMULATE, "SimulateCommand", SIMULATE_SUMMARY);
        add(line, BENCH, "BenchCommand", BENCH_SUMMARY);
    }

    /** A command that is not built still has its line in the help. */
    private static void add(CommandLine line, String name, String className, String summary) {
        try {
            line.addSubcommand(Class.forName(DeveloperCommands.class.getPackageName() + "." + className));
        } catch (ClassNotFoundException notBuilt) {
            Callable<Integer> refusal = () -> {
                throw CommandFailure.usage("run this command by the launcher, as: ./ibid " + name);
            };
            CommandSpec listed = CommandSpec.wrapWithoutInspection(refusal);
            listed.usageMessage().description(summary);
            line.addSubcommand(name, listed);
        }
    }
}
