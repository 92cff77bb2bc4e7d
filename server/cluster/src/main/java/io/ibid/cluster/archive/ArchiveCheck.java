package io.ibid.cluster.archive;

import io.ibid.cluster.objects.store.GuardedStore;
import io.ibid.cluster.objects.store.ObjectStore;
import io.ibid.cluster.objects.store.ObjectThreshold;
import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Snapshot;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.server.backup.Restore;
import io.ibid.server.database.DatabaseCatalog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a whole archive, which it only reads: it builds the newest state of every tip, and decodes every object. A
 * server may use the archive meanwhile. Used once.
 */
public final class ArchiveCheck {
    /** How often the check begins, if the retention deletes a state while that is built. */
    private static final int ATTEMPTS = 3;

    /** Consecutive states that can be restored. A commit is null if an archive of format 1 does not name it. */
    public record Span(
            Instant from,
            @Nullable Long fromCommit,
            Instant to,
            @Nullable Long toCommit) {}

    /**
     * One database in one branch.
     *
     * @param isNewestRestorable whether its newest state was built, and has passed the integrity check
     */
    public record Coverage(
            String branch, String database, boolean isDropped, List<Span> spans, boolean isNewestRestorable) {}

    /** A sentence that names a damaged or missing object, and one that says which states are lost with it. */
    public record Damage(String database, String problem, String cost) {}

    /** @param notes sentences for the operator */
    public record Report(List<Coverage> coverage, List<Damage> damages, List<String> notes) {}

    /** Damage that a second survey must confirm. */
    private record Suspect(DatabaseFiles.Owner owner, Damage damage) {}

    /** The newest state of a database in a tip, and why its build has failed, if so. */
    private record Built(
            ArchiveBranch tip,
            DatabaseKey database,
            ReplayPath path,
            @Nullable String failure) {
        boolean hasBase() {
            return path.isRestorable(path.stretches().size() - 1);
        }
    }

    private final Branches branches;
    private final boolean isOfCluster;
    private final Path scratch;
    private final @Nullable EncryptionKey key;
    private final RestoreListener listener;

    /** The databases that the main one lists, by the id of each tip in which that could be built. */
    private final Map<String, Set<DatabaseKey>> catalogs = new HashMap<>();

    private final List<Coverage> coverage = new ArrayList<>();
    private final List<Suspect> suspects = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    private ArchiveCheck(
            Branches branches,
            boolean isOfCluster,
            Path scratch,
            @Nullable EncryptionKey key,
            RestoreListener listener) {
        this.branches = branches;
        this.isOfCluster = isOfCluster;
        this.scratch = scratch;
        this.key = key;
        this.listener = listener;
    }

    /**
     * @param archive closed by this call
     * @param scratch an empty folder, with room for the largest database and its base
     * @throws IbidException if the archive cannot be read, or the key does not open it
     */
    public static Report run(ObjectStore archive, Path scratch, @Nullable EncryptionKey key, RestoreListener listener)
            throws IOException {
        try (GuardedStore guarded = new GuardedStore(archive)) {
            ObjectStore store = guarded.client(ObjectThreshold.OBJECT_RETRY_MS.value(), () -> false);
            Marker marker = Marker.read(store);
            if (marker == null) {
                throw new IbidException(
                        ErrorCode.IO_NOT_FOUND,
                        "it is no archive that serve --archive has written: it lacks the object " + Marker.NAME);
            }
            SealedFiles files = new SealedFiles(store, ArchiveRestore.keyOf(marker, key));
            Survey survey = new Survey(marker.database());
            for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                ArchiveCheck check = new ArchiveCheck(
                        survey.read(files, Survey.Depth.ALL_OBJECTS), marker.isOfCluster(), scratch, key, listener);
                Report report = check.verify(store, files, survey);
                if (report != null) {
                    return report;
                }
            }
            throw new IbidException(
                    ErrorCode.IO_NOT_FOUND, "its retention deletes each state before the check has built it");
        }
    }

    /** Returns null if the retention has overtaken a build. */
    private @Nullable Report verify(ObjectStore store, SealedFiles files, Survey survey) throws IOException {
        List<Built> builds = new ArrayList<>();
        for (ArchiveBranch tip : tips()) {
            for (var end : tip.ends().entrySet()) {
                builds.add(
                        build(tip, end.getKey(), branches.history(end.getKey()).pathTo(end.getValue())));
            }
        }
        for (History history : branches.histories()) {
            checkDatabase(
                    history,
                    builds.stream()
                            .filter(built ->
                                    built.database().equals(history.files().key()))
                            .toList());
        }
        Branches later = branches;
        if (!suspects.isEmpty() || !absentDatabases(branches).isEmpty()) {
            ExpiryInFlight.await(
                    store, branches, suspects.stream().map(Suspect::owner).collect(Collectors.toSet()));
            later = survey.read(files, Survey.Depth.ALL_OBJECTS);
        }
        for (Built built : builds) {
            if (built.failure() != null && hasExpired(later, baseOf(built))) {
                return null;
            }
        }
        return confirm(later);
    }

    private List<ArchiveBranch> tips() {
        return !isOfCluster
                ? branches.tips()
                : branches.histories().stream()
                        .flatMap(history -> branches.ofOnly(history.files().key()).tips().stream())
                        .toList();
    }

    private boolean hasExpired(Branches survey, DatabaseFiles.Owner owner) {
        return ExpiryInFlight.hasExpired(isOfCluster ? survey.ofOnly(owner.database()) : survey, owner);
    }

    /** The branches of a cluster's databases are unrelated, so a list in any branch of the first one counts. */
    private boolean isDropped(DatabaseKey database, String run) {
        List<Set<DatabaseKey>> lists = isOfCluster
                ? List.copyOf(catalogs.values())
                : Stream.ofNullable(catalogs.get(run)).toList();
        return !lists.isEmpty() && lists.stream().noneMatch(listed -> listed.contains(database));
    }

    private static DatabaseFiles.Owner baseOf(Built built) {
        Generation base = built.path().stretches().reversed().stream()
                .map(Stretch::generation)
                .filter(Generation::hasBase)
                .findFirst()
                .orElseThrow();
        return new DatabaseFiles.Owner(built.database(), base.id());
    }

    private Built build(ArchiveBranch tip, DatabaseKey database, ReplayPath path) throws IOException {
        Built built = new Built(tip, database, path, null);
        if (!built.hasBase()) {
            return built;
        }
        Path folder = scratch.resolve("database");
        DatabaseBuild build = new DatabaseBuild(
                ArchiveClock.newRunId(),
                scratch.resolve("download"),
                key,
                Restore.OnDamage.REFUSE,
                Restore.Amendment.NONE,
                listener,
                notes);
        try {
            SegmentReplay replay = build.into(folder, path, SegmentReplay.OnDamage.FAIL);
            if (database.equals(branches.mainKey())) {
                catalogs.put(tip.run(), readCatalog(folder, replay));
            }
            return built;
        } catch (IbidException e) {
            return new Built(tip, database, path, ChainCheck.damageIn(e));
        } finally {
            FileTree.delete(folder);
            FileTree.delete(scratch.resolve("download"));
        }
    }

    private Set<DatabaseKey> readCatalog(Path folder, SegmentReplay replay) {
        DatabaseOptions options = DatabaseOptions.peer(
                        folder, branches.mainKey().id())
                .encryptedWith(key)
                .recordedBy(replay.recorder());
        try (DatabaseDirectory directory = new DatabaseDirectory(options);
                Snapshot store = directory.durable().snapshot()) {
            Set<DatabaseKey> listed = new HashSet<>(Set.of(branches.mainKey()));
            DatabaseCatalog.generationsIn(store).forEach((id, drops) -> listed.add(new DatabaseKey(id, drops)));
            return listed;
        }
    }

    private void checkDatabase(History history, List<Built> builds) throws IOException {
        Map<String, GenerationCheck> checks = readObjects(history);
        Map<String, RestorableSpans> spansByTip = new LinkedHashMap<>();
        for (Built built : builds) {
            RestorableSpans spans = new RestorableSpans(built.path(), checks);
            spansByTip.put(built.tip().run(), spans);
            judgeNewest(history, built, spans);
        }
        DatabaseKey database = history.files().key();
        checks.forEach((generation, check) -> check.faults()
                .forEach(fault ->
                        suspect(database, generation, fault.problem(), costOf(generation, fault, spansByTip))));
        history.unreadable()
                .forEach((generation, failure) -> suspect(
                        database,
                        generation,
                        String.valueOf(failure.getMessage()),
                        "no state from " + Micros.toInstant(Generation.createdUs(generation))
                                + " until the next base can be restored"));
    }

    private Map<String, GenerationCheck> readObjects(History history) throws IOException {
        // A successor proves writes that neither a killed server's descriptor nor the listing shows.
        Map<String, Long> continuedAt = new HashMap<>();
        history.generations()
                .forEach(generation -> continuedAt.merge(
                        generation.previous(), generation.start().write(), Math::max));
        Map<String, GenerationCheck> checks = new LinkedHashMap<>();
        for (Generation generation : history.generations()) {
            GenerationCheck check = new GenerationCheck(history.files(), generation, listener);
            check.readBase(scratch.resolve("base"), key);
            check.readSegments(
                    Math.max(history.whole(generation).end().write(), continuedAt.getOrDefault(generation.id(), 0L)));
            checks.put(generation.id(), check);
        }
        return checks;
    }

    /** Records the coverage of a tip, and what its build has revealed beyond the faults of single objects. */
    private void judgeNewest(History history, Built built, RestorableSpans spans) {
        DatabaseKey database = built.database();
        String run = built.tip().run();
        boolean isDropped = isDropped(database, run);
        coverage.add(
                new Coverage(run, database.id(), isDropped, spans.spans(), built.hasBase() && built.failure() == null));
        String cost = "the newest state of the branch " + run + " cannot be restored";
        if (built.failure() != null && spans.includesNewest()) {
            suspect(database, baseOf(built).generation(), built.failure(), cost);
        }
        ReplayPath path = built.path();
        for (int index = 0; index < path.stretches().size(); index++) {
            Generation generation = path.generation(index);
            String previous = generation.previous();
            if (path.followsGap(index)
                    && !generation.hasBase()
                    && !previous.isEmpty()
                    && !history.unreadable().containsKey(previous)) {
                suspect(
                        database,
                        generation.id(),
                        ChainCheck.damageIn(history.files().missingDescriptor(previous)),
                        String.valueOf(
                                spans.lossAt(generation.id(), generation.start().write())));
            }
        }
        Generation first = path.generation(path.chainStart(path.stretches().size() - 1));
        if (!built.hasBase() && first.previous().isEmpty() && !isDropped) {
            String problem = "the base " + history.files().name(DatabaseFiles.BASES, first.id()) + " is not complete";
            if (built.tip().last().isClosed()) {
                suspect(database, first.id(), problem, cost);
            } else {
                notes.add(database.id() + ": " + problem + ". Until its server has uploaded it, " + cost);
            }
        }
    }

    private String costOf(String generation, GenerationCheck.Fault fault, Map<String, RestorableSpans> spansByTip) {
        List<String> losses = new ArrayList<>();
        spansByTip.forEach((run, spans) -> {
            String loss = spans.lossAt(generation, fault.write());
            if (loss != null) {
                losses.add(
                        (isOfCluster ? spansByTip.size() : branches.tips().size()) > 1
                                ? "in the branch " + run + ", " + loss
                                : loss);
            }
        });
        return losses.isEmpty() ? "no state is lost, because other objects replace it" : String.join("; ", losses);
    }

    private void suspect(DatabaseKey database, String generation, String problem, String cost) {
        suspects.add(
                new Suspect(new DatabaseFiles.Owner(database, generation), new Damage(database.id(), problem, cost)));
    }

    /** Returns the databases that a tip lists, and of which a survey has found nothing. */
    private List<DatabaseKey> absentDatabases(Branches survey) {
        return catalogs.values().stream()
                .flatMap(Set::stream)
                .distinct()
                .filter(database -> branches.find(database) == null && survey.find(database) == null)
                .sorted(Comparator.comparing(DatabaseKey::id))
                .toList();
    }

    private Report confirm(Branches later) {
        List<Damage> damages = new ArrayList<>();
        Map<DatabaseFiles.Owner, Boolean> hasExpired = new LinkedHashMap<>();
        for (Suspect suspect : suspects) {
            if (!Objects.requireNonNull(
                    hasExpired.computeIfAbsent(suspect.owner(), owner -> hasExpired(later, owner)))) {
                damages.add(suspect.damage());
            }
        }
        hasExpired.forEach((owner, isExpired) -> {
            if (isExpired) {
                notes.add(owner.database().id() + ": the generation " + owner.generation()
                        + " has expired, and is no longer whole");
            }
        });
        for (DatabaseKey database : absentDatabases(later)) {
            damages.add(new Damage(
                    database.id(),
                    "the descriptors under " + DatabaseFiles.DESCRIPTORS + database + "/ are missing",
                    "no state can be restored"));
        }
        return new Report(coverage, damages, notes);
    }
}
