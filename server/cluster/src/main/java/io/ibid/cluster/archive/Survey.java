package io.ibid.cluster.archive;

import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Reads the {@link Branches} of an archive: every descriptor, and the names of the segments beyond its end. It reads a
 * descriptor again only if the listing shows another version, so surveying an idle archive costs one request. Thread-safe.
 */
final class Survey {
    private static final int PARALLEL_REQUESTS = 16;

    /** How far a survey trusts what earlier ones have seen. */
    enum Depth {
        /** A generation whose descriptor is unchanged has no new segments. That may miss another server's last seconds. */
        CHANGED,
        /** Lists the last segments of every other run's generation that is not closed. */
        EXACT,
        /** Also lists all bases and segments, which reveal the generations whose descriptors are missing. */
        ALL_OBJECTS
    }

    private record Seen(String version, Stretch whole) {}

    private final DatabaseKey mainKey;

    /** What follows the kind in the names that the survey lists; empty for all databases. */
    private final String scope;

    private final Map<DatabaseFiles.Owner, Seen> seen = new ConcurrentHashMap<>();

    /** The generations of this process, which need no request. */
    private final Map<DatabaseFiles.Owner, Stretch> own = new ConcurrentHashMap<>();

    Survey(String mainId) {
        this(new DatabaseKey(mainId, 0), "");
    }

    private Survey(DatabaseKey mainKey, String scope) {
        this.mainKey = mainKey;
        this.scope = scope;
    }

    /** Returns a survey that sees only one database, as the main one. */
    static Survey ofOnly(DatabaseKey database) {
        return new Survey(database, database + "/");
    }

    DatabaseKey mainKey() {
        return mainKey;
    }

    /** Records what this process has archived in one of its generations. */
    void onArchived(DatabaseKey database, Stretch whole) {
        own.put(new DatabaseFiles.Owner(database, whole.generation().id()), whole);
    }

    void onDeleted(DatabaseKey database, String generation) {
        own.remove(new DatabaseFiles.Owner(database, generation));
    }

    Branches read(SealedFiles files, Depth depth) {
        Map<DatabaseFiles.Owner, String> versions = new HashMap<>();
        if (depth == Depth.ALL_OBJECTS) { // first, because a descriptor is written before its other objects
            list(files, DatabaseFiles.BASES, versions);
            list(files, DatabaseFiles.SEGMENTS, versions);
        }
        list(files, DatabaseFiles.DESCRIPTORS, versions);
        seen.keySet().retainAll(versions.keySet());
        Map<DatabaseKey, Found> found = new TreeMap<>(Comparator.comparing((DatabaseKey key) -> !key.equals(mainKey))
                .thenComparing(DatabaseKey::id)
                .thenComparing(DatabaseKey::drops));
        found.put(mainKey, new Found());
        try (ExecutorService requests = Executors.newFixedThreadPool(
                PARALLEL_REQUESTS,
                Thread.ofPlatform().daemon().name("ibid-archive-survey-", 1).factory())) {
            Map<DatabaseFiles.Owner, CompletableFuture<Optional<Stretch>>> reads = new HashMap<>();
            versions.forEach((owner, version) -> reads.put(
                    owner, CompletableFuture.supplyAsync(() -> read(files, owner, version, depth), requests)));
            try {
                reads.forEach((owner, read) -> found.computeIfAbsent(owner.database(), key -> new Found())
                        .add(owner.generation(), read));
            } finally {
                requests.shutdownNow();
            }
        }
        Map<DatabaseKey, History> histories = new LinkedHashMap<>();
        found.forEach((key, database) ->
                histories.put(key, new History(new DatabaseFiles(files, key), database.whole, database.unreadable)));
        return new Branches(mainKey, histories);
    }

    /** The generations of one database. */
    private static final class Found {
        final List<Stretch> whole = new ArrayList<>();
        final Map<String, IbidException> unreadable = new HashMap<>();

        void add(String generation, CompletableFuture<Optional<Stretch>> read) {
            try {
                read.join().ifPresent(whole::add);
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof IbidException failure)) {
                    throw e;
                } else if (failure.code() != ErrorCode.STORE_CORRUPT) {
                    throw failure;
                }
                unreadable.put(generation, failure);
            }
        }
    }

    private void list(SealedFiles files, String kind, Map<DatabaseFiles.Owner, String> versions) {
        files.forEachListed(kind + scope, "", file -> {
            DatabaseFiles.Owner owner = DatabaseFiles.ownerOf(file.name());
            if (owner != null) {
                versions.put(owner, file.version());
            }
        });
    }

    /** Returns nothing if the retention has deleted the generation since the listing. */
    private Optional<Stretch> read(SealedFiles files, DatabaseFiles.Owner owner, String version, Depth depth) {
        Stretch ofThisProcess = own.get(owner);
        if (ofThisProcess != null) {
            return Optional.of(ofThisProcess);
        }
        DatabaseFiles database = new DatabaseFiles(files, owner.database());
        Seen earlier = seen.get(owner);
        Stretch unchanged = earlier != null && earlier.version().equals(version) ? earlier.whole() : null;
        if (unchanged != null && depth == Depth.CHANGED) {
            return Optional.of(unchanged);
        }
        Generation generation = unchanged != null ? unchanged.generation() : database.readIfPresent(owner.generation());
        if (generation == null) {
            if (database.hasObjects(owner.generation())) {
                throw database.missingDescriptor(owner.generation());
            }
            return Optional.empty();
        }
        Stretch whole = new Stretch(withFoundBase(database, generation), endOf(database, generation));
        seen.put(owner, new Seen(version, whole));
        return Optional.of(whole);
    }

    /** A request that has timed out may still arrive, and replace a descriptor by its version from before the base. */
    private static Generation withFoundBase(DatabaseFiles database, Generation generation) {
        boolean isFound = !generation.hasBase()
                && generation.previous().isEmpty()
                && database.list(DatabaseFiles.BASES, generation.id()).stream().anyMatch(database.files()::isWhole);
        return isFound
                ? generation.updated(generation.end(), true, generation.isClosed(), generation.keys())
                : generation;
    }

    private static Stamp endOf(DatabaseFiles database, Generation generation) {
        AtomicReference<Stamp> end = new AtomicReference<>(generation.end().stamp());
        if (!generation.isClosed()) {
            Segment.forEachAfter(
                    database,
                    generation.id(),
                    generation.end().write(),
                    segment -> end.updateAndGet(known ->
                            segment.last() > known.write() ? new Stamp(segment.end(), segment.timeUs()) : known));
        }
        return Objects.requireNonNull(end.get());
    }
}
