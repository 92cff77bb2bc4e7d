package io.ibid.cli.checkout;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.simulation.FailoverRun;
import io.ibid.simulation.Rule;
import io.ibid.simulation.RunOptions;
import io.ibid.simulation.Shrinking;
import io.ibid.simulation.SimulationRun;
import io.ibid.simulation.SimulationRuns;
import io.ibid.simulation.TeamRun;
import io.ibid.simulation.oracle.Shares;
import io.ibid.simulation.oracle.Violation;
import io.ibid.transfer.message.CommandFailure;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code ./ibid simulate}: runs the unmodified core under seeded faults: lossy links, partitions, crashes and power
 * cuts.
 */
@Command(
        name = DeveloperCommands.SIMULATE,
        description = {
            DeveloperCommands.SIMULATE_SUMMARY,
            "The seed determines the whole run, so it can be replayed. If an invariant is violated, the command prints"
                    + " the seed, the invariant and the end of the trace, and exits with 1."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid simulate --seeds 1..100",
            "  ./ibid simulate --seed 42 --peers 5 --trace",
            "  ./ibid simulate --seeds 1..1000 --storm --thresholds tiny",
            "  ./ibid simulate --seeds 1..100 --break skip-floor-check   must fail: it disables a rule",
            "  ./ibid simulate --seeds 1..100 --cluster           servers that fail over on a simulated log",
            "  ./ibid simulate --seeds 1..100 --teams             permissions that follow changing memberships",
            "  ./ibid simulate --long                             5000 seeds and one large run: 10 to 15 minutes on 2 cores"
        })
public final class SimulateCommand implements Callable<Integer> {
    /**
     * The number of random histories of a single document that are checked before each run. Storms check none, since
     * they would repeat those of the same seeds without a storm.
     */
    private static final int HISTORIES = 50;

    private static final Pattern RANGE = Pattern.compile("(-?\\d{1,18})\\.\\.(-?\\d{1,18})");
    private static final long FIRST = 1;
    private static final long LAST = 20;
    private static final long LONG_LAST = 5_000;
    private static final int SEEDS_PER_LINE = 100;
    /**
     * From this many runs on, every kind of message must have been sent. In fewer runs, one may be missing by chance.
     */
    private static final int COVERAGE_RUNS = 200;

    /** From this many storms on, each invariant must have checked its minimum share. */
    private static final int SHARE_RUNS = 1_000;

    private static final int PEERS_MAX = 1_000;
    private static final int DOCUMENTS = 1_000;
    private static final int VIOLATION_CHARACTERS_MAX = 120;

    @Option(names = "--seed", paramLabel = "N", description = "Run one seed.")
    private @Nullable Long seed;

    @Option(
            names = "--seeds",
            paramLabel = "FROM..TO",
            description = "Run all seeds of a range. Default: 1..20; with --long 1..5000.")
    private @Nullable String seeds;

    @Option(
            names = "--peers",
            paramLabel = "N",
            defaultValue = "0",
            description = "Number of peers, 2 to 1000. Default: chosen by the seed; 1000 in the large run of --long.")
    private int peers;

    @Option(
            names = "--break",
            paramLabel = "SWITCH",
            description = "Disable one rule of the protocol, which the run must detect; --break list names the rules.")
    private @Nullable String broken;

    @Option(names = "--storm", description = "Use few peers, and inject faults while messages are in flight.")
    private boolean isStormy;

    @Option(
            names = "--shops",
            description = "With --storm: give every storm logins, attachments and links that keep breaking.")
    private boolean inShops;

    @Option(
            names = "--radio",
            description =
                    "Run storms among devices that move, and choose their links over a simulated Bluetooth radio.")
    private boolean hasRadios;

    @Option(names = "--search", description = "Write sentences and arrays, and give them full-text and array indexes.")
    private boolean hasSearch;

    @Option(
            names = "--cluster",
            description = "Simulate three servers that replicate through a log, and check the invariants of failover.")
    private boolean isCluster;

    @Option(names = "--teams", description = "Change memberships at random, and check that permissions follow them.")
    private boolean hasTeams;

    @Option(
            names = "--thresholds",
            paramLabel = "tiny|production|mixed",
            description =
                    "With tiny, each seed shrinks the sizes, counts and times at which the engine takes another path, and some"
                            + " runs restore folders from backups. Default: mixed, which is tiny for odd seeds; production with --break.")
    private RunOptions.@Nullable Thresholds thresholds;

    @Option(
            names = "--trace",
            description = "Print everything that happens, with the warnings of the databases. Only with --seed.")
    private boolean traced;

    @Option(
            names = "--long",
            description =
                    "Run 5000 seeds, then 1000 peers that share 1000 documents, which needs several GB of memory. With --seed,"
                            + " only the large run.")
    private boolean isLong;

    @Option(
            names = "--shrink",
            description = "Search for the fewest steps and peers that still fail. Only with --seed.")
    private boolean shrunk;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        // Simulated disks and links fail all the time, so the databases' logs are only noise outside a trace.
        Logger engine = (Logger) LoggerFactory.getLogger("io.ibid");
        Level before = engine.getLevel();
        if (!traced && System.getProperty("ibid.log") == null) {
            engine.setLevel(Level.OFF);
        }
        try {
            return simulate();
        } finally {
            engine.setLevel(before);
        }
    }

    private int simulate() {
        PrintWriter out = spec.commandLine().getOut();
        if ("list".equals(broken)) {
            Rule.table().forEach(out::println);
            return 0;
        }
        if (peers != 0 && (peers < 2 || peers > PEERS_MAX)) {
            throw CommandFailure.usage("--peers " + peers + " is out of range: 2 to " + PEERS_MAX);
        }
        if (hasRadios && (inShops || isCluster || isLong || broken != null)) {
            throw CommandFailure.usage("--radio cannot be combined with --shops, --cluster, --long or --break");
        }
        if (hasSearch && (isCluster || isLong || broken != null)) {
            throw CommandFailure.usage("--search cannot be combined with --cluster, --long or --break");
        }
        isStormy |= hasRadios;
        if (isStormy && broken != null) {
            throw CommandFailure.usage("--storm and --break cannot be used together: each rule has its own scenarios");
        }
        if (inShops && !isStormy) {
            throw CommandFailure.usage("--shops needs --storm");
        }
        Ablation ablation = broken == null ? Ablation.NONE : ablation(broken);
        long[] range = range();
        if (hasTeams || (broken != null && Rule.valueOf(ablation.name()).needsTeams())) {
            return teams(range, ablation);
        }
        if (isCluster || ablation == Ablation.IGNORE_DEPOSING_CLAIM) {
            return failovers(range, ablation);
        }
        if (isLong) {
            return lasting(range);
        }
        if (traced || shrunk) {
            return single(range[0], ablation);
        }
        many(range, peers, ablation, 1);
        return 0;
    }

    /**
     * Runs all seeds of a range, up to the first that violates an invariant.
     *
     * @param seedsPerLine the number of seeds after which a line of progress is printed
     */
    private void many(long[] range, int peersOfEach, Ablation ablation, int seedsPerLine) {
        PrintWriter out = spec.commandLine().getOut();
        TreeSet<String> messages = new TreeSet<>();
        SortedMap<String, Shares.Share> shares = new TreeMap<>();
        SimulationRuns.run(range[0], range[1], options(peersOfEach, ablation), isStormy ? 0 : HISTORIES, report -> {
            if (report.violation() != null) {
                report.trace().forEach(out::println);
                report.syncState().forEach(out::println);
                out.println(report);
                throw broken(report.violation(), report.seed(), peersOfEach, "");
            }
            messages.addAll(report.messages());
            report.shares().forEach((invariant, share) -> shares.merge(invariant, share, Shares.Share::plus));
            if (seedsPerLine == 1) {
                out.println(report);
            } else if (report.seed() == range[1] || (report.seed() - range[0] + 1) % seedsPerLine == 0) {
                out.println("seeds " + range[0] + " to " + report.seed() + ": no violations");
            }
            out.flush();
        });
        if (broken == null && range[1] > range[0]) {
            requireNoViolation(SimulationRuns.logins(range[0]));
            out.println("logins, expiry and revocation: no violations");
        }
        boolean checksCoverage = broken == null && !hasRadios && range[1] - range[0] >= COVERAGE_RUNS - 1;
        if (checksCoverage) {
            SimulationRuns.scenarios(range[0], report -> {
                requireNoViolation(report);
                messages.addAll(report.messages());
            });
        }
        if (range[1] > range[0]) {
            out.println("documents checked: " + Shares.describe(shares));
            out.println("messages seen: " + String.join(", ", messages));
            out.println("messages never seen: " + String.join(", ", SimulationRuns.unseen(messages)));
        }
        if (checksCoverage) {
            requireAll(messages);
        }
        if (isStormy
                && thresholds == null
                && !inShops
                && !hasRadios
                && peersOfEach == 0
                && range[1] - range[0] >= SHARE_RUNS - 1) {
            requireMinimums(shares);
        }
    }

    /** Fails if the oracles have exempted too many documents, because the storms then prove less than they seem to. */
    private static void requireMinimums(SortedMap<String, Shares.Share> shares) {
        List<String> shortfalls = Shares.shortfalls(shares);
        if (!shortfalls.isEmpty()) {
            throw CommandFailure.failure("no invariant was violated, but " + String.join("; ", shortfalls));
        }
    }

    private void requireNoViolation(SimulationRun.Report scenario) {
        if (scenario.violation() != null) {
            PrintWriter out = spec.commandLine().getOut();
            scenario.trace().forEach(out::println);
            scenario.syncState().forEach(out::println);
            throw CommandFailure.failure("a scenario violated an invariant: " + scenario);
        }
    }

    private RunOptions options(int peersOfEach, Ablation ablation) {
        RunOptions.Thresholds standard =
                broken == null ? RunOptions.Thresholds.MIXED : RunOptions.Thresholds.PRODUCTION;
        RunOptions options =
                new RunOptions(peersOfEach, ablation, isStormy, thresholds == null ? standard : thresholds);
        options = hasSearch ? options.withSearch() : options;
        return hasRadios ? options.withRadios() : inShops ? options.inShops() : options;
    }

    /** Fails if a kind of message was never sent, because the runs then prove less than they seem to. */
    static void requireAll(SortedSet<String> messages) {
        List<String> unseen = SimulationRuns.unseen(messages);
        if (!unseen.isEmpty()) {
            throw CommandFailure.failure("no invariant was violated, but these messages were never sent: "
                    + String.join(", ", unseen) + "; the runs did not cover them");
        }
    }

    /** Runs {@code --long}: many seeds, and then one run with many peers. */
    private int lasting(long[] range) {
        if (broken != null || isStormy || traced || shrunk) {
            throw CommandFailure.usage("--long can only be combined with --seed, --seeds and --peers");
        }
        if (seed == null) {
            many(range, 0, Ablation.NONE, SEEDS_PER_LINE);
        }
        PrintWriter out = spec.commandLine().getOut();
        int crowd = peers == 0 ? PEERS_MAX : peers;
        out.println("one run of " + crowd + " peers that share " + DOCUMENTS + " documents");
        out.flush();
        SimulationRun.Report report = SimulationRuns.crowd(range[0], crowd, DOCUMENTS, progress -> {
            out.println("  " + progress);
            out.flush();
        });
        out.println(report);
        if (report.violation() != null) {
            throw broken(report.violation(), range[0], peers, " --long");
        }
        return 0;
    }

    /** Runs all seeds of a range as a cluster, up to the first that violates an invariant. */
    private int failovers(long[] range, Ablation ablation) {
        if (peers != 0 || isStormy || thresholds != null || isLong || shrunk) {
            throw CommandFailure.usage("--cluster can only be combined with --seed, --seeds, --trace and --break");
        }
        if (broken != null && ablation != Ablation.IGNORE_DEPOSING_CLAIM) {
            throw CommandFailure.usage(
                    "--break " + broken + " is not a rule of --cluster; its only rule is ignore-deposing-claim");
        }
        if (traced && seed == null) {
            throw CommandFailure.usage("--trace needs --seed");
        }
        PrintWriter out = spec.commandLine().getOut();
        for (long next = range[0]; next <= range[1]; next++) {
            FailoverRun.Report report =
                    FailoverRun.run(next, ablation, new ThresholdCoverage(), traced ? out::println : line -> {});
            if (report.violation() != null && !traced) {
                report.trace().forEach(out::println);
            }
            out.println(report);
            out.flush();
            if (report.violation() != null) {
                throw broken(report.violation(), next, 0, " --cluster");
            }
        }
        return 0;
    }

    /** Runs all seeds of a range with memberships, up to the first that violates an invariant. */
    private int teams(long[] range, Ablation ablation) {
        if (peers != 0 || isStormy || hasSearch || isCluster || thresholds != null || isLong || shrunk) {
            throw CommandFailure.usage("--teams can only be combined with --seed, --seeds, --trace and --break");
        }
        if (traced && seed == null) {
            throw CommandFailure.usage("--trace needs --seed");
        }
        PrintWriter out = spec.commandLine().getOut();
        SortedMap<String, Long> counts = new TreeMap<>();
        for (long next = range[0]; next <= range[1]; next++) {
            TeamRun run = TeamRun.run(next, ablation, traced ? out::println : line -> {});
            if (run.violation() != null && !traced) {
                run.trace().forEach(out::println);
            }
            out.println(run);
            out.flush();
            if (run.violation() != null) {
                throw broken(run.violation(), next, 0, " --teams");
            }
            run.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
        }
        counts.forEach((what, count) -> out.println(what + ": " + count));
        return 0;
    }

    /** Runs one seed, and traces or shrinks it. */
    private int single(long only, Ablation ablation) {
        if (seed == null) {
            throw CommandFailure.usage("--trace and --shrink need --seed");
        }
        PrintWriter out = spec.commandLine().getOut();
        RunOptions options = options(peers, ablation);
        SimulationRun.Report report =
                shrunk ? Shrinking.shrink(only, options, out::println) : SimulationRun.run(only, options, out::println);
        if (report == null) {
            out.println("seed " + only + ": no violations");
            return 0;
        }
        out.println(report);
        if (report.violation() != null) {
            report.syncState().forEach(out::println);
            throw broken(report.violation(), only, peers, "");
        }
        return 0;
    }

    private CommandFailure broken(Violation violation, long found, int peersOfRun, String option) {
        return CommandFailure.failure("seed " + found + " violated an invariant: "
                + shortened(String.valueOf(violation.getMessage())) + "; repeat it with ./ibid simulate --seed " + found
                + (peersOfRun == 0 ? "" : " --peers " + peersOfRun)
                + (broken == null ? "" : " --break " + broken)
                + (thresholds == null
                        ? ""
                        : " --thresholds " + thresholds.name().toLowerCase(Locale.ROOT)) + (isStormy ? " --storm" : "")
                + (inShops ? " --shops" : "")
                + (hasRadios ? " --radio" : "")
                + (hasSearch ? " --search" : "")
                + option);
    }

    private static String shortened(String violation) {
        return violation.length() <= VIOLATION_CHARACTERS_MAX
                ? violation
                : violation.substring(0, VIOLATION_CHARACTERS_MAX) + " …";
    }

    private long[] range() {
        if (seed != null && seeds != null) {
            throw CommandFailure.usage("--seed and --seeds cannot be used together");
        }
        if (seed != null) {
            return new long[] {seed, seed};
        }
        if (seeds == null) {
            return new long[] {FIRST, isLong ? LONG_LAST : LAST};
        }
        Matcher range = RANGE.matcher(seeds);
        if (!range.matches() || Long.parseLong(range.group(1)) > Long.parseLong(range.group(2))) {
            throw CommandFailure.usage("--seeds " + seeds + " is not a range such as 1..100");
        }
        return new long[] {Long.parseLong(range.group(1)), Long.parseLong(range.group(2))};
    }

    private static Ablation ablation(String name) {
        return Rule.of(name)
                .orElseThrow(() -> {
                    String known = Arrays.stream(Rule.values()).map(Rule::text).collect(Collectors.joining(", "));
                    return CommandFailure.usage("--break " + name + " is not a known rule; the rules are " + known);
                })
                .ablation();
    }
}
