package io.ibid.cli;

import io.ibid.cli.terminal.CommandFailure;
import io.ibid.core.error.Ablation;
import io.ibid.simulation.Climate;
import io.ibid.simulation.Rule;
import io.ibid.simulation.Shrinking;
import io.ibid.simulation.World;
import io.ibid.simulation.Worlds;
import io.ibid.simulation.oracle.Violation;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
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

/** {@code ./ibid simulate}: the unmodified core in a seeded world of lossy links, partitions, crashes and power cuts. */
@Command(
        name = "simulate",
        description = {
            "Run peers in a simulated world of lost links, crashes and power cuts, and check what they promise.",
            "A seed says everything that happens, so a run can be repeated. The exit code is 1 when a promise was broken;"
                    + " seed, promise and the last lines of the trace are printed then."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid simulate --seeds 1..100",
            "  ./ibid simulate --seed 42 --peers 5 --trace",
            "  ./ibid simulate --seeds 1..1000 --storm --thresholds tiny",
            "  ./ibid simulate --seeds 1..100 --break nofloor     must fail: it leaves a rule out",
            "  ./ibid simulate --long                             5000 worlds, and a large one: 10 to 15 minutes on 2 cores"
        })
final class SimulateCommand implements Callable<Integer> {
    /** Histories of a single document before each world: they show what is wrong although all agree on it. */
    private static final int HISTORIES = 50;

    private static final Pattern RANGE = Pattern.compile("(-?\\d{1,18})\\.\\.(-?\\d{1,18})");
    private static final long FIRST = 1;
    private static final long LAST = 20;
    private static final long LONG_LAST = 5_000;
    private static final int SEEDS_PER_LINE = 100;
    /** So many worlds must have heard everything that peers can say; in fewer, chance may leave something out. */
    private static final int HEARING_WORLDS = 200;

    private static final int PEERS_MAX = 1_000;
    private static final int DOCUMENTS = 1_000;
    private static final int PROMISE_CHARACTERS_MAX = 120;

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
            description =
                    "So many peers, 2 to 1000. Default: as many as the seed says; 1000 in the large world of --long.")
    private int peers;

    @Option(
            names = "--break",
            paramLabel = "SWITCH",
            description = "Leave one rule of the design out, which must be noticed; --break list names the rules.")
    private @Nullable String broken;

    @Option(names = "--storm", description = "Small worlds in which faults strike just while a message is under way.")
    private boolean isStormy;

    @Option(
            names = "--thresholds",
            paramLabel = "tiny|production|mixed",
            description =
                    "With tiny, each seed shrinks the sizes, counts and times at which the engine takes another path, and some"
                            + " worlds restore folders from backups. Default: mixed, which is tiny for odd seeds; production with --break.")
    private Climate.@Nullable Thresholds thresholds;

    @Option(names = "--trace", description = "Print everything that happens. Only with --seed.")
    private boolean traced;

    @Option(
            names = "--long",
            description =
                    "5000 seeds, and then one world of 1000 peers who share 1000 documents, which takes some GB of memory."
                            + " With --seed only the latter.")
    private boolean isLong;

    @Option(
            names = "--shrink",
            description = "Look for the fewest steps and peers with which it goes wrong as well. Only with --seed.")
    private boolean shrunk;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        if ("list".equals(broken)) {
            Rule.table().forEach(out::println);
            return 0;
        }
        if (peers != 0 && (peers < 2 || peers > PEERS_MAX)) {
            throw CommandFailure.usage("--peers " + peers + " is out of range: 2 to " + PEERS_MAX);
        }
        if (isStormy && broken != null) {
            throw CommandFailure.usage("--storm and --break exclude each other: each rule has worlds of its own");
        }
        Ablation ablation = broken == null ? Ablation.NONE : ablation(broken);
        long[] range = range();
        if (System.getProperty("ibid.log") == null) {
            // Simulated disks fail all the time; that the databases say so is no news here. Read when logging starts.
            System.setProperty("ibid.log", "OFF");
        }
        // Started here: when several worlds start it at once, SLF4J prints a warning.
        LoggerFactory.getILoggerFactory();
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
     * All seeds of a range, up to the first that breaks a promise.
     *
     * @param seedsPerLine how often a line says how far it is
     */
    private void many(long[] range, int peersOfEach, Ablation ablation, int seedsPerLine) {
        PrintWriter out = spec.commandLine().getOut();
        TreeSet<String> messages = new TreeSet<>();
        Worlds.run(range[0], range[1], climate(peersOfEach, ablation), HISTORIES, report -> {
            if (report.violation() != null) {
                report.trace().forEach(out::println);
                out.println(report);
                throw broken(report.violation(), report.seed(), peersOfEach, "");
            }
            messages.addAll(report.messages());
            if (seedsPerLine == 1) {
                out.println(report);
            } else if (report.seed() == range[1] || (report.seed() - range[0] + 1) % seedsPerLine == 0) {
                out.println("seeds " + range[0] + " to " + report.seed() + " keep every promise");
            }
            out.flush();
        });
        boolean mustHearAll = broken == null && range[1] - range[0] >= HEARING_WORLDS - 1;
        if (mustHearAll) {
            Worlds.scenes(range[0], report -> {
                if (report.violation() != null) {
                    report.trace().forEach(out::println);
                    throw CommandFailure.failure("a scene broke a promise: " + report);
                }
                messages.addAll(report.messages());
            });
        }
        if (range[1] > range[0]) {
            out.println("messages seen: " + String.join(", ", messages));
            out.println("messages never seen: " + String.join(", ", Worlds.unseen(messages)));
        }
        if (mustHearAll) {
            requireAll(messages);
        }
    }

    private Climate climate(int peersOfEach, Ablation ablation) {
        Climate.Thresholds standard = broken == null ? Climate.Thresholds.MIXED : Climate.Thresholds.PRODUCTION;
        return new Climate(peersOfEach, ablation, isStormy, thresholds == null ? standard : thresholds);
    }

    /** What nobody ever said was not tried: the worlds prove less than they seem to. */
    static void requireAll(SortedSet<String> messages) {
        List<String> unseen = Worlds.unseen(messages);
        if (!unseen.isEmpty()) {
            throw CommandFailure.failure("no promise was broken, but nobody ever said " + String.join(", ", unseen)
                    + ": that was not tried");
        }
    }

    /** Many worlds, and one of many peers. */
    private int lasting(long[] range) {
        if (broken != null || isStormy || traced || shrunk) {
            throw CommandFailure.usage("--long goes only with --seed, --seeds and --peers");
        }
        if (seed == null) {
            many(range, 0, Ablation.NONE, SEEDS_PER_LINE);
        }
        PrintWriter out = spec.commandLine().getOut();
        int crowd = peers == 0 ? PEERS_MAX : peers;
        out.println("one world of " + crowd + " peers who share " + DOCUMENTS + " documents");
        out.flush();
        World.Report report = Worlds.crowd(range[0], crowd, DOCUMENTS, progress -> {
            out.println("  " + progress);
            out.flush();
        });
        out.println(report);
        if (report.violation() != null) {
            throw broken(report.violation(), range[0], peers, " --long");
        }
        return 0;
    }

    /** One seed, with everything that happens. */
    private int single(long only, Ablation ablation) {
        if (seed == null) {
            throw CommandFailure.usage("--trace and --shrink go with --seed");
        }
        PrintWriter out = spec.commandLine().getOut();
        Climate climate = climate(peers, ablation);
        World.Report report =
                shrunk ? Shrinking.shrink(only, climate, out::println) : World.run(only, climate, out::println);
        if (report == null) {
            out.println("seed " + only + " keeps every promise");
            return 0;
        }
        out.println(report);
        if (report.violation() != null) {
            throw broken(report.violation(), only, peers, "");
        }
        return 0;
    }

    private CommandFailure broken(Violation violation, long found, int peersOfWorld, String option) {
        return CommandFailure.failure("seed " + found + " broke a promise: "
                + shortened(String.valueOf(violation.getMessage()))
                + "; repeat it with ./ibid simulate --seed " + found
                + (peersOfWorld == 0 ? "" : " --peers " + peersOfWorld)
                + (broken == null ? "" : " --break " + broken)
                + (thresholds == null
                        ? ""
                        : " --thresholds " + thresholds.name().toLowerCase(Locale.ROOT)) + (isStormy ? " --storm" : "")
                + option);
    }

    private static String shortened(String promise) {
        return promise.length() <= PROMISE_CHARACTERS_MAX
                ? promise
                : promise.substring(0, PROMISE_CHARACTERS_MAX) + " …";
    }

    private long[] range() {
        if (seed != null && seeds != null) {
            throw CommandFailure.usage("--seed and --seeds exclude each other");
        }
        if (seed != null) {
            return new long[] {seed, seed};
        }
        if (seeds == null) {
            return new long[] {FIRST, isLong ? LONG_LAST : LAST};
        }
        Matcher range = RANGE.matcher(seeds);
        if (!range.matches() || Long.parseLong(range.group(1)) > Long.parseLong(range.group(2))) {
            throw CommandFailure.usage("--seeds " + seeds + " is no range like 1..100");
        }
        return new long[] {Long.parseLong(range.group(1)), Long.parseLong(range.group(2))};
    }

    private static Ablation ablation(String name) {
        return Rule.of(name)
                .orElseThrow(() -> {
                    String known = Arrays.stream(Rule.values()).map(Rule::text).collect(Collectors.joining(", "));
                    return CommandFailure.usage("--break " + name + " is no rule; the rules are " + known);
                })
                .ablation();
    }
}
