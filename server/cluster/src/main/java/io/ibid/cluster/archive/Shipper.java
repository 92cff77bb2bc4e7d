package io.ibid.cluster.archive;

import io.ibid.core.env.Blobs;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileBlobs;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.server.database.HostedDatabase;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what one database uploads: the spool's files as segments, a base after a gap and at intervals, and the
 * descriptor of its generation. A round that fails can be repeated. It needs neither the database's loop nor its write
 * lock, so a writer may wait for it. Confined to the archiver's thread, but any thread may call {@link #lastBase}, and
 * the checks of the chain run on the archive's upkeep thread.
 */
final class Shipper {
    private static final Logger LOG = LoggerFactory.getLogger(Shipper.class);

    /** How often a busy database rewrites its descriptor, and an idle one checks that it still exists. */
    private static final long DESCRIPTOR_INTERVAL_US = TimeUnit.SECONDS.toMicros(5);

    private static final long FIRST_BACKOFF_US = TimeUnit.SECONDS.toMicros(1);
    private static final long MAX_BACKOFF_US = TimeUnit.MINUTES.toMicros(5);

    private sealed interface Phase {
        /** The archive lacks a state that the spool continues. */
        record NeedsBase() implements Phase {}

        /** As {@link NeedsBase}, with a snapshot from before the database was served. */
        record Starting(RecordingStorage.State state) implements Phase {}

        /** A generation has ended here. The next one continues it, if the archive still has its base. */
        record Resuming(Spool.Shipped shipped) implements Phase {}

        /** Segments continue a generation. */
        final class Shipping implements Phase {
            /** The descriptor as it was last written. */
            Generation generation;

            /** The state that the segments have reached. */
            Generation.Point reached;

            /** How many segments the generation has. */
            long segments;

            /** The generation with the newest complete base, or null until the first one is complete. */
            @Nullable
            Generation base;

            @Nullable
            BaseUpload upload;

            /** The check of the chain from {@link #base}, until its outcome is taken. */
            @Nullable
            CompletableFuture<Optional<String>> check;

            Shipping(Generation generation, @Nullable Generation base) {
                this.generation = generation;
                this.reached = generation.start();
                this.base = base;
            }
        }
    }

    private final ContinuousArchive.Shared shared;
    private final DatabaseOptions options;
    private final DataCipher cipher;
    private final Blobs blobs;
    private final RecordingStorage storage;
    private final Progress progress;
    private final BooleanSupplier isCancelled;
    private final Runnable wake;
    private final DatabaseFiles files;

    private Phase phase;
    private volatile @Nullable Instant lastBase;
    private @Nullable String baseFailure;
    private long backoffUs = FIRST_BACKOFF_US;
    private long baseFailedUs;
    private long archivedKeysMs;
    private long descriptorCheckedUs;

    /** When the chain was last checked; 0 makes a check due, as after a start. */
    private long chainCheckedUs;

    Shipper(
            ContinuousArchive.Shared shared,
            HostedDatabase database,
            RecordingStorage storage,
            Progress progress,
            BooleanSupplier isCancelled,
            Runnable wake) {
        this.shared = shared;
        this.options = database.open().options().in(database.open().directory());
        this.cipher = database.open().cipher();
        this.blobs = FileBlobs.inDatabase(database.open().directory(), cipher);
        this.storage = storage;
        this.progress = progress;
        this.isCancelled = isCancelled;
        this.wake = wake;
        this.files = shared.destination().filesOf(database.id(), database.generation(), isCancelled);
        Spool.Shipped shipped = storage.recovered();
        this.phase = shipped == null ? new Phase.Starting(storage.cutForBase()) : new Phase.Resuming(shipped);
    }

    /**
     * @param isLast whether the database is closing
     * @param isRetry whether the previous round has failed
     */
    void round(boolean isLast, boolean isRetry) {
        if (isRetry && phase instanceof Phase.Shipping shipping) {
            chainCheckedUs = 0; // the archive may return from an outage as an older copy
            claim(); // the operator may have chosen to start a new archive
            boolean unused = isStillArchived(shipping);
        }
        switch (phase) {
            case Phase.Starting(RecordingStorage.State state) -> beginAfterGap(state);
            case Phase.Resuming(Spool.Shipped shipped) -> resume(shipped);
            case Phase.Shipping shipping -> collectBase(shipping);
            case Phase.NeedsBase needsBase -> {}
        }
        if (phase instanceof Phase.Shipping shipping) {
            ship(shipping, isLast);
        }
        if (phase instanceof Phase.Shipping shipping && !isLast) {
            checkChain(shipping);
        }
        if (phase instanceof Phase.NeedsBase && hasPassed(baseFailedUs, backoffUs)) {
            claim(); // before the snapshot, which an outage must not keep open
            beginAfterGap(storage.cutForBase());
        }
    }

    private void claim() {
        shared.destination().claim(shared.marker(), isCancelled);
    }

    private void resume(Spool.Shipped shipped) {
        claim();
        Generation base = files.baseOf(shipped.generation());
        if (base == null) {
            onArchiveLost(null, "the base of the generation " + shipped.generation() + " is missing");
            return;
        }
        // An older copy of the archive has the base but not the last segment. No restore could pass that hole.
        if (!shipped.segment().isEmpty() && !files.hasFile(shipped.segment())) {
            onArchiveLost(base, "the segment " + shipped.segment() + " is missing");
            return;
        }
        begin(shipped.generation(), new Generation.Point(shipped.write(), shipped.timeUs()), base);
        lastBase = Micros.toInstant(base.start().timeUs());
    }

    private void beginAfterGap(RecordingStorage.State state) {
        phase = new Phase.NeedsBase();
        try {
            claim();
            storage.makeDurable(state.cut().write());
            beginWithBase("", state, null);
        } catch (Throwable e) {
            state.snapshot().close();
            needBase();
            throw e;
        }
    }

    /** Begins a generation with a base, whose upload then owns the snapshot. */
    private void beginWithBase(String previous, RecordingStorage.State state, @Nullable Generation earlierBase) {
        BackupSource source =
                BackupSource.ofSnapshot(options, blobs, state.snapshot()).verbatim();
        Phase.Shipping shipping = begin(
                previous, new Generation.Point(state.cut().write(), state.cut().timeUs()), earlierBase);
        shipping.upload = new BaseUpload(
                shared.destination(),
                files.id(),
                files.drops(),
                shipping.generation.id(),
                source,
                baseKind(state.cut()),
                wake);
    }

    private Destination.BaseKind baseKind(RecordingStorage.Cut cut) {
        if (files.id().equals(shared.marker().database())) {
            return Destination.BaseKind.MAIN;
        }
        return storage.isNew() && cut.write() == 0 ? Destination.BaseKind.NEW : Destination.BaseKind.OTHER;
    }

    private Phase.Shipping begin(String previous, Generation.Point start, @Nullable Generation base) {
        Generation generation = new Generation(
                Generation.newId(),
                shared.timeline(),
                previous,
                start,
                start,
                false,
                shared.settings().retentionUs(),
                readKeys());
        files.write(generation);
        saveShipped(new Spool.Shipped(generation.id(), start.write(), start.timeUs()));
        Phase.Shipping shipping = new Phase.Shipping(generation, base);
        phase = shipping;
        return shipping;
    }

    /** A write that has waited for the archive must stay restorable after a power cut. */
    private void saveShipped(Spool.Shipped shipped) {
        storage.saveShipped(shipped, shared.settings().syncTimeout() != null);
    }

    private SortedMap<String, byte[]> readKeys() {
        return BackupSource.authFiles(Objects.requireNonNull(options.directory()), cipher);
    }

    /** Takes the outcome of a base's upload. */
    private void collectBase(Phase.Shipping shipping) {
        BaseUpload upload = shipping.upload;
        if (upload == null || !upload.hasEnded()) {
            return;
        }
        String failure = upload.failure();
        if (failure != null) {
            shipping.upload = null;
            baseFailure = "cannot write a base: " + failure;
            backoffUs = Math.min(2 * backoffUs, MAX_BACKOFF_US);
            baseFailedUs = Micros.now();
            if (shipping.base == null) {
                needBase();
            }
        } else if (isStillArchived(shipping)) {
            writeDescriptor(shipping, shipping.reached, true);
            shipping.upload = null;
            shipping.base = shipping.generation;
            // A check of the new chain replaces a running one. The segments that followed meanwhile are part of both.
            shipping.check = null;
            chainCheckedUs = 0;
            lastBase = Micros.toInstant(shipping.generation.start().timeUs());
            baseFailure = null;
            backoffUs = FIRST_BACKOFF_US;
            LOG.info("The archive has a new base of the database {}, as of {}", files.id(), lastBase);
        }
    }

    private void ship(Phase.Shipping shipping, boolean isLast) {
        long before = shipping.reached.write();
        // The files that wait go first, so that the retries of an outage do not cut a tiny file each.
        if (!uploadFiles(shipping, storage.written())) {
            return;
        }
        RecordingStorage.Cut cut = storage.cut();
        if (!uploadThrough(shipping, cut)) {
            return;
        }
        boolean isIdle = cut.write() == before;
        boolean isDescriptorDue = isLast || isDescriptorDue(shipping.generation, cut, isIdle);
        if ((!isIdle || isDescriptorDue || hasPassed(descriptorCheckedUs, DESCRIPTOR_INTERVAL_US))
                && !isStillArchived(shipping)) {
            return;
        }
        if (shipping.base != null) {
            progress.advance(cut.write(), cut.commit(), cut.timeUs());
        }
        if (isDescriptorDue) {
            writeDescriptor(shipping, new Generation.Point(cut.write(), cut.timeUs()), shipping.generation.hasBase());
        }
        if (!isLast && isBaseDue(shipping)) {
            renewBase(shipping);
        }
    }

    /** The descriptor shows a restore that the last segment is missing, and another server that this one lives. */
    private boolean isDescriptorDue(Generation written, RecordingStorage.Cut cut, boolean isIdle) {
        long sinceUs = written.end().timeUs();
        boolean isBehind = cut.write() > written.end().write();
        return (isBehind && (isIdle || hasPassed(sinceUs, DESCRIPTOR_INTERVAL_US)))
                || hasPassed(sinceUs, shared.settings().upkeepIntervalUs())
                || keysModifiedMs() != archivedKeysMs;
    }

    /** Returns when a key file last changed. Each is replaced by a rename, which the folder's time shows. */
    private long keysModifiedMs() {
        return Objects.requireNonNull(options.directory())
                .resolve(BackupSource.AUTH_FOLDER)
                .toFile()
                .lastModified();
    }

    private void writeDescriptor(Phase.Shipping shipping, Generation.Point end, boolean hasBase) {
        long keysMs = keysModifiedMs();
        Generation updated = shipping.generation.updated(end, hasBase, readKeys());
        files.write(updated);
        shipping.generation = updated;
        archivedKeysMs = keysMs;
    }

    private boolean isBaseDue(Phase.Shipping shipping) {
        Generation base = shipping.base;
        if (base == null || shipping.upload != null || !hasPassed(baseFailedUs, backoffUs)) {
            return false;
        }
        if (!base.timeline().equals(shared.timeline())) {
            return true; // a copied folder must not depend on the objects of its source
        }
        if (shipping.segments >= shared.settings().segmentsPerBase()) {
            return true;
        }
        return shipping.reached.write() > base.start().write()
                && hasPassed(base.start().timeUs(), shared.settings().baseIntervalUs());
    }

    /** Begins a generation that has a base and also continues this one, so that it is restorable at once. */
    private void renewBase(Phase.Shipping shipping) {
        RecordingStorage.State state = storage.cutForBase();
        boolean isHandedOver = false;
        try {
            if (uploadThrough(shipping, state.cut())) {
                // A descriptor whose request fails may still arrive, and would hide further segments of this
                // generation.
                phase = new Phase.Resuming(new Spool.Shipped(
                        shipping.generation.id(),
                        state.cut().write(),
                        state.cut().timeUs()));
                beginWithBase(shipping.generation.id(), state, shipping.base);
                isHandedOver = true;
            }
        } finally {
            if (!isHandedOver) {
                state.snapshot().close();
            }
        }
    }

    /** Uploads every write up to a cut. Returns false after a gap. */
    private boolean uploadThrough(Phase.Shipping shipping, RecordingStorage.Cut cut) {
        if (!uploadFiles(shipping, cut.write())) {
            return false;
        }
        if (shipping.reached.write() < cut.write()) {
            onGap(shipping, "the spool lacks write " + (shipping.reached.write() + 1));
            return false;
        }
        return true;
    }

    /** Uploads the spool's closed files up to a write. Returns false after a gap. */
    private boolean uploadFiles(Phase.Shipping shipping, long last) {
        SpoolFile file;
        while ((file = storage.oldestPending()) != null && file.last() <= last) {
            if (file.last() > shipping.reached.write() && !upload(shipping, file)) {
                return false;
            }
            storage.release(file);
        }
        return true;
    }

    private boolean upload(Phase.Shipping shipping, SpoolFile file) {
        if (file.first() != shipping.reached.write() + 1) {
            onGap(shipping, "the spool lacks write " + (shipping.reached.write() + 1));
            return false;
        }
        storage.makeDurable(file.last());
        try (Destination.Permit permit = shared.destination().permitSegment(isCancelled)) {
            Spool.Shipped shipped = Segment.upload(file, cipher, blobs, files, shipping.generation.id());
            shipping.reached = new Generation.Point(shipped.write(), shipped.timeUs());
            shipping.segments++;
            saveShipped(shipped);
            return true;
        } catch (SpoolFile.DamagedException e) {
            onGap(shipping, String.valueOf(e.getMessage()));
            return false;
        }
    }

    /** Checks that nobody has emptied or replaced the archive, which would make further segments useless. */
    private boolean isStillArchived(Phase.Shipping shipping) {
        String id = shipping.generation.id();
        boolean isThere = files.exists(DatabaseFiles.DESCRIPTORS, id);
        descriptorCheckedUs = Micros.now();
        if (!isThere) {
            onArchiveLost(shipping.base, "the descriptor " + files.name(DatabaseFiles.DESCRIPTORS, id) + " is missing");
            rewriteLostDescriptor(shipping.generation);
        }
        return isThere;
    }

    /**
     * The retention finds the objects of a generation only by its descriptor. A descriptor whose base is gone too stays
     * lost, because the retention would delete older bases in favour of that one.
     */
    private void rewriteLostDescriptor(Generation lost) {
        if (files.exists(DatabaseFiles.BASES, lost.id())
                || (!lost.hasBase() && files.exists(DatabaseFiles.SEGMENTS, lost.id()))) {
            files.write(lost);
        }
    }

    /** Takes the outcome of a check, or starts one that is due. It has another thread, so no write waits for it. */
    private void checkChain(Phase.Shipping shipping) {
        CompletableFuture<Optional<String>> check = shipping.check;
        if (check != null && check.isDone()) {
            shipping.check = null;
            if (check.isCompletedExceptionally()) {
                LOG.warn(
                        "Checking the archive of the database {} has failed, and will be retried: {}",
                        files.id(),
                        check.exceptionNow().getMessage());
            } else {
                check.resultNow().ifPresent(cause -> onArchiveLost(shipping.base, cause));
            }
        } else if (check == null
                && shipping.base != null
                && hasPassed(chainCheckedUs, shared.settings().upkeepIntervalUs())) {
            claim();
            String generation = shipping.generation.id();
            long write = shipping.reached.write();
            shipping.check = CompletableFuture.supplyAsync(() -> findLoss(generation, write), shared.upkeep());
            chainCheckedUs = Micros.now();
        }
    }

    private Optional<String> findLoss(String generation, long write) {
        Optional<String> loss = ChainCheck.findLoss(files, generation, write);
        if (loss.isPresent()) {
            claim(); // fails if the disk is only unmounted, which loses nothing
        }
        return loss;
    }

    /** @param base the base of the broken chain, from whose time the lag then counts; null if there is none */
    private void onArchiveLost(@Nullable Generation base, String cause) {
        claim(); // fails if the whole archive is gone, so that the spool is kept for its return
        LOG.warn(
                "The archive {} cannot restore the database {}, and gets a new base: {}",
                shared.destination().location(),
                files.id(),
                cause);
        lastBase = null;
        progress.reset(base == null ? Micros.now() : base.start().timeUs());
        needBase();
    }

    private void onGap(Phase.Shipping shipping, String cause) {
        if (shipping.upload != null) {
            return; // otherwise no base would ever complete while the spool keeps failing
        }
        LOG.warn(
                "The archive of the database {} has a gap after {}, and gets a new base: {}",
                files.id(),
                Micros.toInstant(shipping.reached.timeUs()),
                cause);
        needBase();
    }

    private void needBase() {
        close();
        phase = new Phase.NeedsBase();
        storage.abandonSpool();
    }

    /** Whether an interval has passed. So it has if the clock was set back, which must not delay anything. */
    private static boolean hasPassed(long sinceUs, long intervalUs) {
        long passedUs = Micros.now() - sinceUs;
        return passedUs < 0 || passedUs >= intervalUs;
    }

    boolean isUploadingBase() {
        return phase instanceof Phase.Shipping shipping && shipping.upload != null;
    }

    /** Returns why the latest base has failed, until one succeeds. */
    @Nullable
    String baseFailure() {
        return baseFailure;
    }

    @Nullable
    Instant lastBase() {
        return lastBase;
    }

    /** Releases the snapshot of a base. */
    void close() {
        if (phase instanceof Phase.Starting(RecordingStorage.State state)) {
            state.snapshot().close();
        } else if (phase instanceof Phase.Shipping shipping && shipping.upload != null) {
            shipping.upload.cancel();
        }
    }
}
