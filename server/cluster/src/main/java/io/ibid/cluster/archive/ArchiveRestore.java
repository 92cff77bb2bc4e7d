package io.ibid.cluster.archive;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.objects.store.GuardedStore;
import io.ibid.cluster.objects.store.ObjectStore;
import io.ibid.cluster.objects.store.ObjectThreshold;
import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.image.Metadata;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.peer.runtime.folder.FormatMarker;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.server.backup.Restore;
import io.ibid.server.backup.RestoreStaging;
import io.ibid.server.database.DatabaseCatalog;
import io.ibid.server.database.RestorePoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Restores the databases that a server had at one point from its archive, which it only reads. As with a backup, all are
 * built and checked before the first one gets its final name. Used once.
 */
public final class ArchiveRestore {
    /**
     * What to restore.
     *
     * @param database the database whose commit the point names; null for the main one. Of a cluster, only that database is restored
     * @param branch the id of a branch or a timeline; null if the archive must leave no choice. For a cluster, several ids may be joined by commas
     * @param key opens an encrypted archive, and encrypts the databases that are restored from any archive
     * @param acceptsPartial whether to restore what there is, if the archive is known to lack a database or its writes
     */
    public record Request(
            RestorePoint point,
            @Nullable String database,
            @Nullable String branch,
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
     * @param branch the id of the branch that was restored; empty in that case too
     * @param notes sentences for the operator
     */
    public record Result(
            List<String> ids, List<Restored> databases, String branch, List<String> notes, boolean wasEncrypted) {}

    private final Request request;
    private final RestoreListener listener;
    private final Branches branches;
    private final List<Restored> restored = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /** Why the restore is not whole. */
    private final List<String> shortfalls = new ArrayList<>();

    private ArchiveRestore(Request request, RestoreListener listener, Branches branches) {
        this.request = request;
        this.listener = listener;
        this.branches = branches;
    }

    /** Works like {@link #run(ObjectStore, Path, Request, RestoreListener)}, without a listener. */
    public static Result run(ObjectStore archive, Path dataFolder, Request request) throws IOException {
        return run(archive, dataFolder, request, RestoreListener.NONE);
    }

    /**
     * Restores each database as {@code dataFolder/ID}. A failure leaves nothing behind.
     *
     * @param archive closed by this call
     * @throws IbidException {@code store/corrupt}, naming a damaged or missing object; {@code io/not-found} if the
     *     archive does not cover the point, cannot give a state that is older than the retention, or the restore would
     *     not be whole; {@code validation/invalid} if several branches differ at that point; and as {@link Restore#run}
     */
    public static Result run(ObjectStore archive, Path dataFolder, Request request, RestoreListener listener)
            throws IOException {
        try (GuardedStore guarded = new GuardedStore(archive)) {
            ObjectStore store = guarded.client(ObjectThreshold.OBJECT_RETRY_MS.value(), () -> false);
            Marker marker = Marker.read(store);
            if (marker == null) {
                throw new IbidException(
                        ErrorCode.IO_NOT_FOUND,
                        "it is no archive that serve --archive has written: it lacks the object " + Marker.NAME);
            }
            SealedFiles files = new SealedFiles(store, keyOf(marker, request.key()));
            Branches branches = new Survey(marker.database()).read(files, Survey.Depth.ALL_OBJECTS);
            return new ArchiveRestore(request, listener, branches).into(dataFolder, marker, store.location());
        }
    }

    /** Returns whether a cluster has written an archive, and closes the archive. */
    public static boolean isOfCluster(ObjectStore archive) {
        try (GuardedStore guarded = new GuardedStore(archive)) {
            Marker marker = Marker.read(guarded.client(ObjectThreshold.OBJECT_RETRY_MS.value(), () -> false));
            return marker != null && marker.isOfCluster();
        }
    }

    static ClusterKey keyOf(Marker marker, @Nullable EncryptionKey given) {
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

    private Result into(Path dataFolder, Marker marker, String location) throws IOException {
        String only = marker.isOfCluster() ? request.database() : null;
        List<String> ids = branches.histories().stream()
                .map(history -> history.files().id())
                .filter(id -> only == null || id.equalsIgnoreCase(only))
                .distinct()
                .toList();
        String restoreId = String.join(
                " ",
                marker.owner(),
                "" + request.point(),
                "" + request.database(),
                "" + request.branch(),
                Marker.keyIdOf(request.key()),
                request.amendment().name());
        String branch = "";
        try (RestoreStaging staging = new RestoreStaging(dataFolder, restoreId, ids)) {
            if (staging.isVerified()) {
                notes.add("completed an interrupted restore into " + dataFolder);
            } else {
                staging.begin();
                String named = request.branch();
                ClusterRestorePlan cluster = !marker.isOfCluster()
                        ? null
                        : new ClusterRestorePlan(
                                branches, request.point(), only, named == null ? List.of() : List.of(named.split(",")));
                RestorePlan plan = cluster != null
                        ? cluster.leading()
                        : RestorePlan.choose(branches, request.point(), request.database(), named);
                branch = plan.branch().run();
                buildAll(plan, cluster, staging);
                new UsedLocation(staging.folderOf(plan.branches().mainKey().id()), location).save();
            }
            staging.publish();
        }
        List<String> published = ids.stream()
                .filter(id -> FormatMarker.hasDatabase(dataFolder.resolve(id))
                        || ids.size() == 1
                        || id.equals(marker.database()))
                .toList();
        return new Result(published, restored, branch, notes, !marker.keyId().isEmpty());
    }

    private void buildAll(RestorePlan plan, @Nullable ClusterRestorePlan cluster, RestoreStaging staging)
            throws IOException {
        DatabaseBuild build = new DatabaseBuild(
                ArchiveClock.newRunId(),
                staging.folderOf(".base"),
                request.key(),
                request.onDamage(),
                request.amendment(),
                listener,
                notes);
        noteBranches(plan);
        DatabaseKey main = plan.branches().mainKey();
        ReplayPath path = Objects.requireNonNull(pathOf(plan, main));
        requireWhole(); // before the download, which may take long
        SegmentReplay replay;
        try {
            replay = build.into(staging.folderOf(main.id()), path, SegmentReplay.OnDamage.FAIL);
        } catch (IbidException e) {
            throw ExpiryInFlight.explain(e, plan.branches(), path);
        }
        boolean isAlone = cluster != null && request.database() != null;
        Map<String, Integer> listed = finish(plan, main, replay, staging, isAlone ? null : cluster);
        for (var further : listed.entrySet()) {
            DatabaseKey database = new DatabaseKey(further.getKey(), further.getValue());
            if (cluster == null) {
                buildFurther(plan, database, build, staging);
            } else if (!isAlone) {
                buildOfCluster(cluster, database, build, staging);
            }
        }
        requireWhole();
        shortfalls.forEach(shortfall -> notes.add("not whole: " + shortfall));
    }

    private void buildOfCluster(
            ClusterRestorePlan cluster, DatabaseKey database, DatabaseBuild build, RestoreStaging staging)
            throws IOException {
        RestorePlan plan = cluster.planOf(database);
        if (plan == null) {
            leaveOut(database, "the archive has no readable descriptor of it");
            return;
        }
        noteBranches(plan);
        String doubt = cluster.doubtAbout(database);
        if (doubt != null) {
            shortfalls.add(database.id() + ": " + doubt);
        }
        buildFurther(plan, database, build, staging);
    }

    private void noteBranches(RestorePlan plan) {
        Branches choices = plan.branches();
        if (choices.tips().size() > 1) {
            notes.add("used the branch " + plan.branch().run() + " of these:" + choices.listChoices(choices.tips()));
        }
        choices.histories().stream()
                .flatMap(history -> history.unreadable().values().stream())
                .forEach(damage -> notes.add("the archive is damaged: " + damage.getMessage()));
    }

    /** Returns the path to the state of a database, or null if it has none. Records what the operator must know. */
    private @Nullable ReplayPath pathOf(RestorePlan plan, DatabaseKey database) {
        ReplayPath.Location location = plan.locateListed(database);
        if (location.note() != null) {
            notes.add(database.id() + ": " + location.note());
        }
        if (location.restorable() == null) {
            leaveOut(database, String.valueOf(location.shortfall()));
        } else if (location.shortfall() != null) {
            shortfalls.add(database.id() + ": " + location.shortfall());
        }
        return location.restorable();
    }

    private void requireWhole() {
        if (!shortfalls.isEmpty() && !request.acceptsPartial()) {
            throw new IbidException(
                    ErrorCode.IO_NOT_FOUND,
                    "the restore would not be whole (" + String.join("; ", shortfalls)
                            + "); add --partial to restore what the archive has");
        }
    }

    /** Builds a database other than the main one. Whatever it lacks is a shortfall, and spoils no other database. */
    private void buildFurther(RestorePlan plan, DatabaseKey database, DatabaseBuild build, RestoreStaging staging)
            throws IOException {
        ReplayPath path = pathOf(plan, database);
        if (path == null) {
            return;
        }
        try {
            SegmentReplay replay = build.into(staging.folderOf(database.id()), path, SegmentReplay.OnDamage.END_EARLY);
            if (replay.shortfall() != null) {
                shortfalls.add(database.id() + ": " + replay.shortfall());
            }
            finish(plan, database, replay, staging, null);
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            FileTree.delete(staging.folderOf(database.id()));
            leaveOut(database, String.valueOf(e.getMessage()));
        }
    }

    private void leaveOut(DatabaseKey database, String cause) {
        shortfalls.add(database.id() + ": " + cause + ", so the server lists it as unavailable until you drop it");
    }

    /** Records a built database, and returns the further databases that it lists.
     *
     * @param cluster completes that list; null unless this is the first of a cluster's databases
     */
    private Map<String, Integer> finish(
            RestorePlan plan,
            DatabaseKey database,
            SegmentReplay replay,
            RestoreStaging staging,
            @Nullable ClusterRestorePlan cluster) {
        DatabaseOptions options = DatabaseOptions.peer(staging.folderOf(database.id()), database.id())
                .encryptedWith(request.key())
                .recordedBy(replay.recorder());
        try (DatabaseDirectory directory = new DatabaseDirectory(options);
                Snapshot store = directory.durable().snapshot()) {
            if (cluster != null) {
                directory.durable().write(cluster.completeCatalog(store));
            }
            if (database.equals(plan.branches().mainKey())) {
                abandonTips(plan.branches(), directory.durable(), store);
            }
            restored.add(new Restored(database.id(), Metadata.head(store).commit(), replay.reached()));
            try (Snapshot completed = directory.durable().snapshot()) {
                return DatabaseCatalog.generationsIn(completed);
            }
        }
    }

    /**
     * Records that the operator has chosen this state over all that the archive has now, so that the restored server may
     * start. Earlier choices keep their time.
     */
    private static void abandonTips(Branches branches, Storage main, Snapshot store) {
        List<Abandonment> earlier = Abandonment.storedIn(store);
        List<Abandonment> all = branches.tips().stream()
                .map(tip -> Objects.requireNonNullElse(
                        Abandonment.of(tip, earlier), new Abandonment(tip, Abandonment.NOT_SERVED)))
                .toList();
        main.write(Abandonment.storing(all));
        main.sync();
    }
}
