package io.ibid.cluster.archive;

import static io.ibid.cluster.archive.ArchivedServer.MAIN;

import io.ibid.cluster.archive.ArchiveScenario.Folder;
import io.ibid.cluster.archive.ArchiveScenario.Node;
import io.ibid.cluster.archive.ArchiveScenario.Option;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Chooses the steps of a scenario from a seed. Each seed has only some of the hazards, so that the excuses for one do
 * not hide the faults of another. The servers' threads are real, so a seed may take another course when it is repeated.
 */
final class RandomScript {
    private static final int STEPS = 40;
    private static final int MAX_SERVERS = 3;
    private static final Duration SHORT_RETENTION = Duration.ofSeconds(2);
    private static final List<Duration> SKEWS =
            List.of(Duration.ofHours(1), Duration.ofHours(-1), Duration.ofDays(365), Duration.ofDays(-365));

    private enum Hazard {
        COPIES,
        CLOCKS,
        FAILING_REQUESTS,
        NO_ARCHIVE,
        NO_SYNC,
        SHORT_RETENTION
    }

    private final SplittableRandom random;
    private final Set<Hazard> hazards;
    private final ArchiveScenario scenario;
    private final List<Folder> folders = new ArrayList<>();
    private final List<Instant> times = new ArrayList<>();

    private RandomScript(SplittableRandom random, Set<Hazard> hazards, ArchiveScenario scenario) {
        this.random = random;
        this.hazards = hazards;
        this.scenario = scenario;
    }

    static void run(long seed, Path root) {
        SplittableRandom random = new SplittableRandom(seed);
        Set<Hazard> hazards = EnumSet.allOf(Hazard.class);
        hazards.removeIf(hazard -> random.nextInt(hazard == Hazard.COPIES ? 4 : 2) == 0);
        ArchiveScenario.run(
                "seed " + seed + " " + hazards,
                root,
                hazards.contains(Hazard.SHORT_RETENTION) ? SHORT_RETENTION : ArchiveSettings.STANDARD_RETENTION,
                scenario -> new RandomScript(random, hazards, scenario).run());
    }

    private void run() throws Exception {
        Node first = scenario.start(scenario.newFolder(), Duration.ZERO, chance(2) ? Set.of(Option.SYNC) : Set.of())
                .orElseThrow();
        scenario.write(first, ModelChange.Kind.CREATION, ServerContents.FURTHER.getFirst());
        scenario.flush(first);
        for (int step = 0; step < STEPS; step++) {
            if (scenario.nodes().isEmpty() || chance(6)) {
                useFolder();
            } else if (chance(10)) {
                restore();
            } else {
                useServer(pick(scenario.nodes()));
            }
            if (chance(4)) {
                times.add(scenario.noteTime());
            }
        }
        for (Node node : scenario.nodes()) {
            end(node);
        }
        scenario.restoreNewest();
        restore();
        restore();
    }

    private void useFolder() throws Exception {
        if (folders.isEmpty() || scenario.nodes().size() == MAX_SERVERS) {
            return;
        }
        Folder folder = chance(2) ? folders.getLast() : pick(folders);
        if (suffers(Hazard.COPIES, 4)) {
            folders.add(scenario.copy(folder, pick(List.of(DataFolders.Copy.values()))));
        }
        if (suffers(Hazard.NO_ARCHIVE, 5)) {
            scenario.openWithoutArchive(
                    folder, pick(List.of(List.of(), List.of(ModelChange.Kind.ORDER), List.of(ModelChange.Kind.KEY))));
        }
        Set<Option> options = EnumSet.noneOf(Option.class);
        if (!suffers(Hazard.NO_SYNC, 2)) {
            options.add(Option.SYNC);
        }
        if (suffers(Hazard.FAILING_REQUESTS, 5)) {
            options.add(Option.OUTAGE);
        } else if (chance(2)) {
            options.add(Option.ROLLBACK);
        }
        Duration skew = suffers(Hazard.CLOCKS, 5) ? pick(SKEWS) : Duration.ZERO;
        if (scenario.start(folder, skew, options).isPresent()) {
            folders.remove(folder);
        }
    }

    private void useServer(Node node) throws Exception {
        if (chance(7)) {
            end(node);
        } else if (chance(8)) {
            scenario.flush(node);
        } else if (suffers(Hazard.COPIES, 30)) {
            scenario.restoreBranchOf(node);
        } else if (suffers(Hazard.COPIES, 10)) {
            folders.add(scenario.copy(node, pick(List.of(DataFolders.Copy.values()))));
        } else if (suffers(Hazard.CLOCKS, 7)) {
            jump(node);
        } else if (suffers(Hazard.FAILING_REQUESTS, 9)) {
            failRequests(node);
        } else if (suffers(Hazard.SHORT_RETENTION, 9)) {
            scenario.pause(SHORT_RETENTION.dividedBy(3));
        } else {
            write(node);
        }
    }

    private void end(Node node) {
        folders.add(chance(2) ? scenario.stop(node) : scenario.kill(node, random.nextInt(3)));
    }

    private void jump(Node node) throws InterruptedException {
        scenario.setClock(node, pick(SKEWS));
        write(node);
        if (!chance(4)) {
            scenario.setClock(node, Duration.ZERO);
        }
    }

    private void failRequests(Node node) {
        if (!node.isSync() && chance(2)) {
            scenario.disconnect(node);
        } else {
            scenario.failRequests(
                    node,
                    Stream.generate(() -> pick(List.of(FaultyStore.Fate.values())))
                            .limit(2)
                            .toList());
        }
    }

    private void write(Node node) throws InterruptedException {
        if (chance(8)) {
            String id = pick(ServerContents.FURTHER);
            scenario.write(node, node.databases().contains(id) ? ModelChange.Kind.DROP : ModelChange.Kind.CREATION, id);
        } else if (chance(8)) {
            scenario.write(node, ModelChange.Kind.ATTACHMENT, MAIN);
        } else {
            ModelChange.Kind kind =
                    chance(4) ? ModelChange.Kind.KEY : chance(6) ? ModelChange.Kind.DELETION : ModelChange.Kind.ORDER;
            scenario.write(node, kind, pick(node.databases()));
        }
    }

    private void restore() throws Exception {
        List<ModelChange> commits = scenario.confirmedCommits();
        ArchiveScenario.Restores restores;
        if (!times.isEmpty() && chance(2)) {
            restores = scenario.restore(pick(times));
        } else if (!commits.isEmpty() && chance(2)) {
            restores = scenario.restore(pick(commits));
        } else {
            restores = scenario.restoreNewest();
        }
        if (hazards.contains(Hazard.COPIES) && !restores.folders().isEmpty()) {
            folders.add(pick(restores.folders()));
        }
    }

    private boolean suffers(Hazard hazard, int oneIn) {
        return hazards.contains(hazard) && chance(oneIn);
    }

    private boolean chance(int oneIn) {
        return random.nextInt(oneIn) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
