package io.ibid.cluster.archive;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.objects.store.GuardedStore;
import io.ibid.cluster.objects.store.ObjectStore;
import io.ibid.cluster.objects.store.ObjectThreshold;
import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.Metadata;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.peer.runtime.folder.FormatMarker;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.server.backup.BackupFile;
import io.ibid.server.backup.Restore;
import io.ibid.server.backup.RestoreStaging;
import io.ibid.server.database.DatabaseCatalog;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Restores the databases that a server had at one time from its archive, which it only reads. As with a backup, all are
 * built and checked before the first one gets its final name. Used once.
 */
public final class ArchiveRestore {
    /**
     * What to restore.
     *
     * @param until null for the newest state
     * @param timeline the id of a timeline, or null for the one that had begun last
     * @param key opens an encrypted archive, and encrypts the databases that are restored from any archive
     * @param acceptsPartial whether to restore what there is, if the archive is known to lack a database or its writes
     */
    public record Request(
            @Nullable Instant until,
            @Nullable String timeline,
            @Nullable EncryptionKey key,
            Restore.OnDamage onDamage,
            Restore.Amendment amendment,
            boolean acceptsPartial) {}

    /** A restored database, which has the state of the time {@code asOf}. */
    public record Restored(String id, long commit, Instant asOf) {}

    /**
     * The outcome.
     *
     * @param ids the databases that the folder now has
     * @param databases the main one first; empty if the restore has only completed the renames of an interrupted one
     * @param notes sentences for the operator
     */
    public record Result(List<String> ids, List<Restored> databases, List<String> notes, boolean wasEncrypted) {}

    private final Request request;
    private final long untilUs;
    private final SealedFiles files;
    private final Map<DatabaseFiles, NavigableSet<String>> listing;
    private final List<Restored> restored = new ArrayList<>();
    private final List<String> published = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /** Why the restore is not whole. */
    private final List<String> shortfalls = new ArrayList<>();

    private ArchiveRestore(Request request, SealedFiles files) {
        this.request = request;
        this.untilUs = request.until() == null ? Long.MAX_VALUE : Micros.of(request.until());
        this.files = files;
        // Bases and segments reveal the generations whose descriptors are missing.
        this.listing =
                DatabaseFiles.list(files, DatabaseFiles.DESCRIPTORS, DatabaseFiles.BASES, DatabaseFiles.SEGMENTS);
    }

    /**
     * Restores each database as {@code dataFolder/ID}. A failure leaves nothing behind.
     *
     * @param archive closed by this call
     * @throws IbidException {@code store/corrupt}, naming a damaged or missing object; {@code io/not-found} if the
     *     archive does not cover the time, or the restore would not be whole; and as {@link Restore#run}
     */
    public static Result run(ObjectStore archive, Path dataFolder, Request request) throws IOException {
        try (GuardedStore guarded = new GuardedStore(archive)) {
            ObjectStore store = guarded.client(ObjectThreshold.OBJECT_RETRY_MS.value(), () -> false);
            Marker marker = Marker.read(store);
            if (marker == null) {
                throw new IbidException(
                        ErrorCode.IO_NOT_FOUND,
                        "it is no archive that serve --archive has written: it lacks the object " + Marker.NAME);
            }
            ArchiveRestore restore = new ArchiveRestore(request, new SealedFiles(store, keyOf(marker, request.key())));
            restore.into(dataFolder, marker, store.location());
            return new Result(
                    restore.published,
                    restore.restored,
                    restore.notes,
                    !marker.keyId().isEmpty());
        }
    }

    private static ClusterKey keyOf(Marker marker, @Nullable EncryptionKey given) {
        if (marker.keyId().isEmpty()) {
            return Marker.sealingKey(null);
        }
        if (given == null) {
            throw new IbidException(
                    ErrorCode.ENCRYPTION_KEY_REQUIRED, "it is encrypted; give its key with --encryption-key FILE");
        }
        if (!marker.keyId().equals(Marker.keyIdOf(given))) {
            throw new IbidException(
                    ErrorCode.ENCRYPTION_KEY_INVALID, "it is encrypted with another key than the given one");
        }
        return Marker.sealingKey(given);
    }

    private void into(Path dataFolder, Marker marker, String location) throws IOException {
        List<String> ids = Stream.concat(
                        Stream.of(marker.database()), listing.keySet().stream().map(DatabaseFiles::id))
                .distinct()
                .toList();
        String restoreId = String.join(
                " ",
                marker.owner(),
                "" + untilUs,
                "" + request.timeline(),
                Marker.keyIdOf(request.key()),
                request.amendment().name());
        try (RestoreStaging staging = new RestoreStaging(dataFolder, restoreId, ids)) {
            if (staging.isVerified()) {
                notes.add("completed an interrupted restore into " + dataFolder);
            } else {
                staging.begin();
                buildAll(marker.database(), staging);
                reportShortfalls();
                new UsedLocation(staging.folderOf(marker.database()), location).save();
            }
            staging.publish();
            ids.stream()
                    .filter(id -> FormatMarker.hasDatabase(dataFolder.resolve(id)) || id.equals(marker.database()))
                    .forEach(published::add);
        }
    }

    private void reportShortfalls() {
        if (!shortfalls.isEmpty() && !request.acceptsPartial()) {
            throw new IbidException(
                    ErrorCode.IO_NOT_FOUND,
                    "the restore would not be whole (" + String.join("; ", shortfalls)
                            + "); add --partial to restore what the archive has");
        }
        shortfalls.forEach(shortfall -> notes.add("not whole: " + shortfall));
    }

    private void buildAll(String mainId, RestoreStaging staging) throws IOException {
        History main = historyOf(mainId, 0);
        Generation newest = chooseTimeline(main);
        Generation later = request.timeline() == null ? main.laterWithoutBase(newest, untilUs) : null;
        if (later != null) {
            shortfalls.add(lacksTimeline(mainId, later.timeline(), newest));
        }
        Map<String, Integer> others = build(main, newest, SegmentReplay.OnDamage.FAIL, staging);
        for (var other : others.entrySet()) {
            History history = historyOf(other.getKey(), other.getValue());
            requireNoRival(history, newest.timeline());
            try {
                buildFurther(history, newest.timeline(), staging);
            } catch (IbidException e) {
                if (e.code() != ErrorCode.STORE_CORRUPT) {
                    throw e;
                }
                FileTree.delete(staging.folderOf(other.getKey()));
                leaveOut(history, String.valueOf(e.getMessage()));
            }
        }
    }

    /** Builds a database other than the main one. Whatever it lacks is a shortfall, and spoils no other database. */
    private void buildFurther(History history, String timeline, RestoreStaging staging) throws IOException {
        Generation generation = history.newestAt(untilUs, timeline);
        if (generation == null) {
            generation = history.newestAt(untilUs, null);
            if (generation != null) {
                shortfalls.add(lacksTimeline(history.files().id(), timeline, generation));
            }
        }
        if (generation != null) {
            build(history, generation, SegmentReplay.OnDamage.END_EARLY, staging);
            return;
        }
        Instant first = history.firstBaseAfter(untilUs);
        leaveOut(
                history,
                first == null
                        ? "the archive has no complete base of it"
                        : "the earliest time to which the archive can restore it is " + first);
    }

    private void leaveOut(History history, String cause) {
        shortfalls.add(
                history.files().id() + ": " + cause + ", so the server lists it as unavailable until you drop it");
    }

    private static String lacksTimeline(String id, String timeline, Generation used) {
        return id + ": the writes of the timeline " + timeline + " are lost, because it has no complete base; the state"
                + " is that of the timeline " + used.timeline();
    }

    private History historyOf(String id, int drops) {
        DatabaseFiles database = new DatabaseFiles(files, id, drops);
        return new History(database, listing.getOrDefault(database, new TreeSet<>()));
    }

    /** Returns the main database's generation for the time. */
    private Generation chooseTimeline(History main) {
        Map<String, History.Timeline> timelines = main.timelines();
        if (request.timeline() != null && !timelines.containsKey(request.timeline())) {
            throw new IbidException(
                    ErrorCode.IO_NOT_FOUND, "it has no timeline " + request.timeline() + ", but " + timelines.values());
        }
        Generation newest = main.newestAt(untilUs, request.timeline());
        if (newest == null) {
            throw beginsLater(main);
        }
        requireNoRival(main, newest.timeline());
        if (timelines.size() > 1) {
            notes.add("used the timeline " + newest.timeline() + " of " + timelines.values());
        }
        return newest;
    }

    /**
     * Never guesses between servers that ran side by side. Each database is checked, because an idle one shows only
     * every hour that its server still runs.
     */
    private void requireNoRival(History history, String timeline) {
        Map<String, History.Timeline> timelines = history.timelines();
        History.Timeline chosen = timelines.get(timeline);
        if (request.timeline() != null || chosen == null) {
            return;
        }
        List<History.Timeline> rivals = timelines.values().stream()
                .filter(other -> other.equals(chosen) || (other.fromUs() <= untilUs && other.overlaps(chosen)))
                .toList();
        if (rivals.size() > 1) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "several servers have written to it side by side; choose one with --timeline ID: " + rivals);
        }
    }

    private IbidException beginsLater(History history) {
        Instant first = history.firstBaseAfter(untilUs);
        String database = "the database " + history.files().id();
        return new IbidException(
                ErrorCode.IO_NOT_FOUND,
                first == null
                        ? "it has no complete base of " + database
                        : "the earliest time to which it can restore " + database + " is " + first);
    }

    /** Builds a database from its newest intact base, and returns the further databases that it lists. */
    private Map<String, Integer> build(
            History history, Generation newest, SegmentReplay.OnDamage onDamage, RestoreStaging staging)
            throws IOException {
        String id = history.files().id();
        List<Generation> ancestry = history.ancestry(newest);
        Path download = staging.folderOf(".base").resolve("backup");
        DurableDirectory.createPrivate(staging.folderOf(".base"));
        int baseIndex = downloadBase(history.files(), ancestry, download);
        SegmentReplay replay = new SegmentReplay(
                history, ancestry.subList(0, baseIndex + 1).reversed(), untilUs, onDamage, notes, shortfalls);
        try (BackupFile base = BackupFile.open(download, request.key())) {
            notes.addAll(Restore.buildContinued(
                    base, replay, staging.folderOf(id), request.onDamage(), request.amendment()));
        }
        Files.delete(download);
        try (DatabaseDirectory directory = new DatabaseDirectory(DatabaseOptions.peer(staging.folderOf(id), id)
                        .encryptedWith(request.key())
                        .recordedBy(replay.recorder()));
                Snapshot store = directory.durable().snapshot()) {
            restored.add(new Restored(id, Metadata.head(store).commit(), replay.reached()));
            return DatabaseCatalog.generationsIn(store);
        }
    }

    /** Downloads the newest intact base, and returns the index of its generation. */
    private int downloadBase(DatabaseFiles database, List<Generation> ancestry, Path file) throws IOException {
        List<String> failures = new ArrayList<>();
        for (int i = 0; i < ancestry.size(); i++) {
            if (ancestry.get(i).hasBase()) {
                try (InputStream in = files.open(
                        database.name(DatabaseFiles.BASES, ancestry.get(i).id()))) {
                    Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
                    failures.forEach(failure -> notes.add(database.id() + ": used an older base, because " + failure));
                    return i;
                } catch (IbidException e) {
                    if (e.code() != ErrorCode.STORE_CORRUPT) {
                        throw e;
                    }
                    failures.add(e.getMessage());
                }
            }
        }
        throw new IbidException(ErrorCode.STORE_CORRUPT, String.join("; ", failures));
    }
}
