package io.ibid.cli.checkout;

import io.ibid.bench.Bench;
import io.ibid.bench.Benchmark;
import io.ibid.cli.options.FormatOption;
import io.ibid.transfer.message.CommandFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./ibid bench}: benchmarks Ibid against other systems. */
@Command(
        name = DeveloperCommands.BENCH,
        description = DeveloperCommands.BENCH_SUMMARY,
        footerHeading = "%nExample:%n",
        footer = "  ./ibid bench store")
public final class BenchCommand implements Callable<Integer> {
    @Parameters(
            arity = "0..*",
            paramLabel = "NAME",
            description = "Benchmarks (store/disk) or groups of them (store). Default: all that need only a JDK.")
    private List<String> names = List.of();

    @Mixin
    private FormatOption format = new FormatOption();

    @Option(names = "--long", description = "Use the large data sizes.")
    private boolean large;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "7",
            description = "Measured rounds for each system, at least 5. Default: 7.")
    private int rounds;

    @Option(names = "--csv", paramLabel = "FILE", description = "Append the results to this file.")
    private @Nullable Path csv;

    @Option(
            names = "--folder",
            paramLabel = "DIR",
            description = "Measure the disk that holds this directory. Default: the system's temporary directory.")
    private @Nullable Path folder;

    @Option(
            names = "--page",
            paramLabel = "FILE",
            description = "Run the benchmarks of one of docs/performance*.md, and write their figures into this page.")
    private @Nullable Path page;

    @Option(names = "--list", description = "List the benchmarks and exit.")
    private boolean list;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (list) {
            Bench.all().stream().map(Benchmark::name).forEach(spec.commandLine().getOut()::println);
            return 0;
        }
        if (rounds < Bench.ROUNDS_MIN) {
            throw CommandFailure.usage("--rounds must be at least " + Bench.ROUNDS_MIN);
        }
        if (page != null
                && (!names.isEmpty()
                        || large
                        || spec.commandLine().getParseResult().hasMatchedOption("--rounds"))) {
            throw CommandFailure.usage(
                    "--page has its own benchmarks, sizes and rounds; leave out the names, --long and --rounds");
        }
        Bench.Options options = new Bench.Options(names, format.isJson(), large, rounds, csv, folder, page);
        return Bench.run(
                options, spec.commandLine().getOut(), spec.commandLine().getErr());
    }
}
