package io.ibid.cluster.archive;

import io.ibid.core.env.Backoff;
import io.ibid.core.env.Blobs;
import io.ibid.core.env.CheckedPhase;
import io.ibid.core.storage.Batch;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileBlobs;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.server.database.HostedDatabase;
import java.time.Instant;
import java.util.Arrays;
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
 * lock, so a writer may wait for it. Confined to the archiver's thread, but any thread may call {@link #lastBase} and
 * {@link #newestChain}, and the checks of the chain run on the archive's upkeep thread.
 */
final class Shipper {
    private static final Logger LOG = LoggerFactory.getLogger(Shipper.class);

    /** The least time between two rewrites of a descriptor for new writes. Some stores limit the rewrites of one key. */
    private static final long DESCRIPTOR_INTERVAL_US = TimeUnit.SECONDS.toMicros(5);

    private static final long FIRST_BACKOFF_MS = TimeUnit.SECONDS.toMillis(1);
    private static final long MAX_BACKOFF_MS = TimeUnit.MINUTES.toMillis(5);

    /** In place of the time of an event, makes its repetition due. */
    private static final long NEVER = Long.MIN_VALUE;

    private sealed interface Phase extends CheckedPhase<Phase> {
        @Override
        default boolean canBecome(Phase next) {
            return switch (next) {
                case Starting starting -> false;
                case Succeeding succeeding -> false;
                case NeedsBase needsBase -> true;
                case Resuming resuming -> this instanceof Shipping || this instanceof Succeeding;
                case Shipping shipping -> this instanceof NeedsBase || this instanceof Resuming;
            };
        }

        /** The archive lacks a state that the spool continues. */
        record NeedsBase() implements Phase {}

        /** As {@link NeedsBase}, with a snapshot from before the database was served. */
        record Starting(RecordingStorage.State state) implements Phase {}

        /** A new leader has yet to find out how far its predecessors have archived. */
        record Succeeding(ArchivedTerm term) implements Phase {}

        /** A generation has ended here. The next one continues it, if the archive still has its base. */
        record Resuming(Spool.Shipped shipped) implements Phase {}

        /** Segments continue a generation. */
        final class Shipping implements Phase {
            /** The descriptor as it was last written. */
            Generation generation;

            /** The state that the segments have reached. Its write never falls, though its time may. */
            Stamp reached;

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
                this.reached = generation.start().stamp();
                this.base = base;
            }

            void onSegment(Stamp end) {
                if (end.write() <= reached.write()) {
                    throw new AssertionError("a segment cannot end at write " + end.write() + ": " + this);
                }
                reached = end;
                segments++;
            }

            /** Asserts that the segments end exactly at a state which the archive is about to claim. */
            void assertReached(Stamp claimed, String claim) {
                if (claimed.write() != reached.write()) {
                    throw new AssertionError(claim + " would name write " + claimed.write() + ": " + this);
                }
            }

            @Override
            public String toString() {
                return "generation " + generation.id() + " reached=" + reached.write() + " segments=" + segments;
            }
        }
    }

    private final ArchiveSession session;
    private final ArchiveSupervisor supervisor;
    private final DatabaseOptions options;
    private final DataCipher cipher;
    private final Blobs blobs;
    private final RecordingStorage storage;
    private final Progress progress;
    private final VerificationLog log;
    private final BooleanSupplier isCancelled;
    private final Runnable wake;
    private final DatabaseFiles files;

    private Phase phase;
    private volatile @Nullable Instant lastBase;
    private volatile @Nullable ChainEnd newestChain;
    private @Nullable String baseFailure;
    private final Backoff baseBackoff = new Backoff(FIRST_BACKOFF_MS, MAX_BACKOFF_MS);
    private long archivedKeysMs;
    private volatile boolean hasBegun;

    // These times are readings of the monotonic clock.
    private long baseFailedMs = NEVER;
    private long descriptorWrittenMs = NEVER;
    private long chainCheckedMs = NEVER;

    /** The last write of the chain when it was last checked. */
    private long chainCheckedWrite;

    Shipper(
            ArchiveSession session,
            ArchiveSupervisor supervisor,
            HostedDatabase database,
            RecordingStorage storage,
            Progress progress,
            VerificationLog log,
            BooleanSupplier isCancelled,
            Runnable wake) {
        this.session = session;
        this.supervisor = supervisor;
        this.options = database.open().options().in(database.open().directory());
        this.cipher = database.open().cipher();
        ArchivedTerm term = session.term();
        Blobs local = FileBlobs.inDatabase(database.open().directory(), cipher);
        this.blobs = term == null ? local : term.leadership().blobs(local);
        this.storage = storage;
        this.progress = progress;
        this.log = log;
        this.isCancelled = isCancelled;
        this.wake = wake;
        this.files = session.destination().filesOf(new DatabaseKey(database.id(), database.generation()), isCancelled);
        Spool.Shipped shipped = storage.recovered();
        if (shipped == null || isMain()) {
            // The next run must find this one in the lineage. Another database's first write does that soon enough.
            storage.tryWriteOwn(new Batch(), false);
        }
        if (term != null && term.points().isContinuous()) {
            this.phase = new Phase.Succeeding(term);
        } else {
            this.phase = shipped == null ? new Phase.Starting(storage.cutForBase()) : new Phase.Resuming(shipped);
        }
    }

    /**
     * @param isLast whether the database is closing
     * @param isRetry whether the previous round has failed, or the archive may have been replaced
     */
    void round(boolean isLast, boolean isRetry) {
        if (isRetry && phase instanceof Phase.Shipping shipping) {
            chainCheckedMs = NEVER; // the archive may return from an outage as an older copy
            claim(); // the operator may have chosen to start a new archive
            recoverIfArchiveLost(shipping);
        }
        switch (phase) {
            case Phase.Starting(RecordingStorage.State state) -> beginAfterGap(state);
            case Phase.Succeeding(ArchivedTerm term) -> succeed(term);
            case Phase.Resuming(Spool.Shipped shipped) -> resume(shipped);
            case Phase.Shipping shipping -> collectBase(shipping);
            case Phase.NeedsBase needsBase -> {}
        }
        if (phase instanceof Phase.Shipping shipping) {
            replaceDamagedChain(shipping);
        }
        if (phase instanceof Phase.Shipping shipping) {
            ship(shipping, isLast);
        }
        if (phase instanceof Phase.Shipping shipping && !isLast) {
            checkChain(shipping);
        }
        if (phase instanceof Phase.NeedsBase && hasBaseBackoffPassed()) {
            claim(); // before the snapshot, which an outage must not keep open
            beginAfterGap(storage.cutForBase());
        }
    }

    private void transitionTo(Phase next) {
        phase = phase.transitionTo(next, this);
    }

    /** Asserts that the generation is neither closed nor superseded, since a restore could miss its further writes. */
    private void assertOpen(Phase.Shipping shipping) {
        if (phase != shipping || shipping.generation.isClosed()) {
            throw new AssertionError("the " + shipping + " would grow after its end: " + this);
        }
    }

    private boolean isMain() {
        return files.key().equals(session.mainKey());
    }

    private void claim() {
        supervisor.requireAdmitted();
        session.destination().claim(session.marker(), isCancelled);
    }

    private void succeed(ArchivedTerm term) {
        claim();
        Stretch found = session.survey()
                .read(files.files(), Survey.Depth.EXACT)
                .main()
                .furthestRestorableBefore(storage.lineage());
        // The checks of a chain accept only a base that a descriptor claims.
        Stretch restorable = found != null && files.baseOf(found.generation().id()) != null ? found : null;
        switch (Succession.decide(
                restorable, term.points().termStart().write(), term.points().inherited())) {
            case Succession.Resume(Stretch archived) -> resumeAfter(archived);
            case Succession.Replay replay -> {
                if (storage.inherit(spool -> term.spoolFromLog(replay, spool, isCancelled))) {
                    resumeAfter(replay.archived());
                } else {
                    onGapBeforeTerm("the writes that it lacks are no longer in the log, or exceed the spool");
                }
            }
            case Succession.Gap(String reason) -> onGapBeforeTerm(reason);
        }
    }

    private void resumeAfter(Stretch archived) {
        Spool.Shipped shipped = new Spool.Shipped(
                archived.generation().id(),
                archived.end().position(),
                archived.end().timeUs());
        transitionTo(new Phase.Resuming(shipped));
        resume(shipped);
    }

    private void onGapBeforeTerm(String reason) {
        LOG.warn("The archive of the database {} gets a new base: {}", files.id(), reason);
        needBase();
    }

    private void resume(Spool.Shipped shipped) {
        claim();
        Generation base = files.baseOf(shipped.generation());
        if (base == null && files.hasUnfinishedBase(shipped.generation())) {
            LOG.info(
                    "The archive of the database {} gets a new base, because its last one was not completed",
                    files.id());
            progress.reset(session.clock().nowUs());
            needBase();
            return;
        }
        ChainEnd chain = new ChainEnd(base == null ? "" : base.id(), shipped.generation(), shipped.write());
        if (base == null) {
            onArchiveLost(null, chain, "the base of the generation " + shipped.generation() + " is missing");
            return;
        }
        // An older copy of the archive has the base but not the last segment. No restore could pass that hole.
        if (!shipped.segment().isEmpty() && !files.files().exists(shipped.segment())) {
            onArchiveLost(base, chain, "the segment " + shipped.segment() + " is missing");
            return;
        }
        begin(shipped.generation(), new Stamp(shipped.position(), shipped.timeUs()), base);
        lastBase = Micros.toInstant(base.start().timeUs());
    }

    private void beginAfterGap(RecordingStorage.State state) {
        transitionTo(new Phase.NeedsBase());
        try {
            claim();
            beginWithBase("", state, null);
        } catch (Throwable e) {
            state.snapshot().close();
            needBase();
            throw e;
        }
    }

    /** Begins a generation with a base, whose upload then owns the snapshot. */
    private void beginWithBase(String previous, RecordingStorage.State state, @Nullable Generation earlierBase) {
        boolean isFirst = !hasBegun;
        BackupSource source =
                BackupSource.ofSnapshot(options, blobs, state.snapshot()).verbatim();
        Phase.Shipping shipping = begin(previous, state.cut(), earlierBase);
        shipping.upload = new BaseUpload(
                session.destination(), files.key(), shipping.generation.id(), source, baseKind(isFirst), wake);
    }

    private Destination.BaseKind baseKind(boolean isFirst) {
        if (files.id().equals(session.marker().database())) {
            return Destination.BaseKind.MAIN;
        }
        return storage.isNew() && isFirst ? Destination.BaseKind.NEW : Destination.BaseKind.OTHER;
    }

    private Phase.Shipping begin(String previous, Stamp start, @Nullable Generation base) {
        storage.makeDurable(storage.written()); // the descriptor must not get ahead of the store and its lineage
        session.requireLeading();
        Generation.Bound bound = boundAt(start);
        long keysMs = keysModifiedMs();
        Generation generation = new Generation(
                session.clock().newGenerationId(),
                storage.lineage(),
                session.timeline(),
                previous,
                bound,
                bound,
                false,
                false,
                session.settings().retentionUs(),
                readKeys());
        files.write(generation);
        archivedKeysMs = keysMs;
        descriptorWrittenMs = ArchiveClock.monotonicMs();
        saveShipped(new Spool.Shipped(generation.id(), start.position(), start.timeUs()));
        Phase.Shipping shipping = new Phase.Shipping(generation, base);
        transitionTo(shipping);
        publish(shipping);
        hasBegun = true;
        return shipping;
    }

    private Generation.Bound boundAt(Stamp state) {
        return new Generation.Bound(
                state.position(), state.timeUs(), session.clock().uptimeUs(), state.monotonicMs());
    }

    private void publish(Phase.Shipping shipping) {
        session.survey().onArchived(files.key(), new Stretch(shipping.generation, shipping.reached));
        newestChain = shipping.base == null ? null : chainOf(shipping);
    }

    private static ChainEnd chainOf(Phase.Shipping shipping) {
        return new ChainEnd(
                shipping.base == null ? "" : shipping.base.id(), shipping.generation.id(), shipping.reached.write());
    }

    /** A write that has waited for the archive must stay restorable after a power cut. */
    private void saveShipped(Spool.Shipped shipped) {
        storage.saveShipped(shipped, session.settings().syncTimeout() != null);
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
            baseBackoff.increase();
            baseFailedMs = ArchiveClock.monotonicMs();
            if (shipping.base == null) {
                needBase();
            }
        } else if (!recoverIfArchiveLost(shipping)) {
            writeDescriptor(shipping, shipping.reached, true, false);
            shipping.upload = null;
            shipping.base = shipping.generation;
            publish(shipping);
            // A check of the new chain replaces a running one. The segments that followed meanwhile are part of both.
            shipping.check = null;
            chainCheckedMs = NEVER;
            lastBase = Micros.toInstant(shipping.generation.start().timeUs());
            baseFailure = null;
            baseBackoff.reset();
            LOG.info("The archive has a new base of the database {}, as of {}", files.id(), lastBase);
        }
    }

    private void ship(Phase.Shipping shipping, boolean isLast) {
        long before = shipping.reached.write();
        // The files that wait go first, so that the retries of an outage do not cut a tiny file each.
        if (!uploadFiles(shipping, storage.written())) {
            return;
        }
        Stamp cut = storage.cut();
        if (!uploadThrough(shipping, cut)) {
            return;
        }
        boolean isClosing = isLast && shipping.upload == null;
        boolean isDescriptorDue = isClosing || isDescriptorDue(shipping.generation, cut);
        // An idle round makes no request.
        if ((cut.write() > before || isDescriptorDue) && recoverIfArchiveLost(shipping)) {
            return;
        }
        if (shipping.base != null) {
            shipping.assertReached(cut, "a confirmation");
            progress.advance(cut);
        }
        if (isDescriptorDue) {
            writeDescriptor(shipping, cut, shipping.generation.hasBase(), isClosing);
        }
        if (!isLast && isBaseDue(shipping)) {
            renewBase(shipping);
        }
    }

    /** The descriptor shows a restore that the last segment is missing, and the retention that this run lives. */
    private boolean isDescriptorDue(Generation written, Stamp cut) {
        boolean isBehind = cut.write() > written.end().write() || keysModifiedMs() != archivedKeysMs;
        return hasPassed(
                        descriptorWrittenMs,
                        isBehind ? Math.min(DESCRIPTOR_INTERVAL_US, idleIntervalUs()) : idleIntervalUs())
                || hasNewKeys(written);
    }

    /** The key files are in no segment, so a change of them cannot wait. */
    private boolean hasNewKeys(Generation written) {
        if (keysModifiedMs() == archivedKeysMs) {
            return false;
        }
        SortedMap<String, byte[]> keys = readKeys();
        return !keys.keySet().equals(written.keys().keySet())
                || keys.entrySet().stream()
                        .anyMatch(file ->
                                !Arrays.equals(file.getValue(), written.keys().get(file.getKey())));
    }

    /** Returns the time between the requests for a database that does not change. A server may have a thousand. */
    private long idleIntervalUs() {
        return isMain()
                ? session.settings().upkeepIntervalUs()
                : session.settings().baseIntervalUs();
    }

    /** Returns when a key file last changed. Each is replaced by a rename, which the folder's time shows. */
    private long keysModifiedMs() {
        return Objects.requireNonNull(options.directory())
                .resolve(BackupSource.AUTH_FOLDER)
                .toFile()
                .lastModified();
    }

    private void writeDescriptor(Phase.Shipping shipping, Stamp end, boolean hasBase, boolean isClosed) {
        assertOpen(shipping);
        shipping.assertReached(end, "the descriptor");
        session.requireLeading(); // the descriptor claims that the state has lasted until its time

        long keysMs = keysModifiedMs();
        Generation updated = shipping.generation.updated(boundAt(end), hasBase, isClosed, readKeys());
        files.write(updated);
        shipping.generation = updated;
        archivedKeysMs = keysMs;
        descriptorWrittenMs = ArchiveClock.monotonicMs();
        publish(shipping);
    }

    private boolean isBaseDue(Phase.Shipping shipping) {
        Generation base = shipping.base;
        if (base == null || shipping.upload != null || !hasBaseBackoffPassed()) {
            return false;
        }
        if (!base.timeline().equals(session.timeline())) {
            return true; // a copied folder must not depend on the objects of its source
        }
        if (shipping.segments >= session.settings().segmentsPerBase()) {
            return true;
        }
        // A base too many does no harm, so the wall clock counts too: the uptime leaves out the time between two runs.
        long ageUs = Math.max(
                session.clock().uptimeUs() - base.start().uptimeUs(),
                session.clock().nowUs() - base.start().timeUs());
        return shipping.reached.write() > base.start().write()
                && ageUs >= session.settings().baseIntervalUs();
    }

    /** Begins a generation that has a base and also continues this one, so that it is restorable at once. */
    private void renewBase(Phase.Shipping shipping) {
        RecordingStorage.State state = storage.cutForBase();
        boolean isHandedOver = false;
        try {
            if (uploadThrough(shipping, state.cut())) {
                shipping.assertReached(state.cut(), "the start of the next generation");
                // A descriptor whose request fails may still arrive, and would hide further segments of this
                // generation.
                transitionTo(new Phase.Resuming(new Spool.Shipped(
                        shipping.generation.id(),
                        state.cut().position(),
                        state.cut().timeUs())));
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
    private boolean uploadThrough(Phase.Shipping shipping, Stamp cut) {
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
        assertOpen(shipping);
        storage.makeDurable(file.last());
        try (Destination.Permit permit = session.destination().permitSegment(isCancelled)) {
            Spool.Shipped shipped = Segment.upload(file, cipher, blobs, files, shipping.generation.id());
            shipping.onSegment(new Stamp(shipped.position(), shipped.timeUs()));
            saveShipped(shipped);
            publish(shipping);
            supervisor.onSegment(files.key(), shipped.write());
            return true;
        } catch (SpoolFile.DamagedException e) {
            onGap(shipping, String.valueOf(e.getMessage()));
            return false;
        }
    }

    /**
     * Ends the generation and requests a new base if somebody has emptied or replaced the archive, which makes further
     * segments useless. Returns whether it did.
     */
    private boolean recoverIfArchiveLost(Phase.Shipping shipping) {
        String id = shipping.generation.id();
        if (files.hasDescriptor(id)) {
            return false;
        }
        onArchiveLost(
                shipping.base,
                chainOf(shipping),
                "the descriptor " + files.name(DatabaseFiles.DESCRIPTORS, id) + " is missing");
        rewriteLostDescriptor(shipping.generation);
        return true;
    }

    /**
     * The retention finds the objects of a generation only by its descriptor. A descriptor whose base is gone too stays
     * lost, because the retention would delete older bases in favour of that one.
     */
    private void rewriteLostDescriptor(Generation lost) {
        if (lost.hasBase() ? !files.list(DatabaseFiles.BASES, lost.id()).isEmpty() : files.hasObjects(lost.id())) {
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
                check.resultNow().ifPresent(cause -> onChainBroken(shipping, chainOf(shipping), cause));
            }
        } else if (check == null
                && shipping.base != null
                && hasPassed(
                        chainCheckedMs,
                        shipping.reached.write() > chainCheckedWrite
                                ? session.settings().upkeepIntervalUs()
                                : idleIntervalUs())) {
            claim();
            String generation = shipping.generation.id();
            long write = shipping.reached.write();
            shipping.check = CompletableFuture.supplyAsync(() -> findLoss(generation, write), session.upkeep());
            chainCheckedMs = ArchiveClock.monotonicMs();
            chainCheckedWrite = write;
        }
    }

    private Optional<String> findLoss(String generation, long write) {
        Optional<String> loss = ChainCheck.findLoss(files, generation, write);
        if (loss.isPresent()) {
            claim(); // fails if the disk is only unmounted, which loses nothing
        }
        return loss;
    }

    /** Begins a new base if the verification has found damage in the chain that the segments continue. */
    private void replaceDamagedChain(Phase.Shipping shipping) {
        Generation base = shipping.base;
        log.damages().stream()
                .filter(damage -> base != null && damage.chain().base().equals(base.id()))
                .findFirst()
                .ifPresent(damage -> onChainBroken(shipping, damage.chain(), damage.problem()));
    }

    /** If the lost object is this generation's own descriptor, that is written again for the retention. */
    private void onChainBroken(Phase.Shipping shipping, ChainEnd chain, String cause) {
        if (!recoverIfArchiveLost(shipping)) {
            onArchiveLost(shipping.base, chain, cause);
        }
    }

    /** @param base the base of the broken chain, from whose time the lag then counts; null if there is none */
    private void onArchiveLost(@Nullable Generation base, ChainEnd chain, String cause) {
        claim(); // fails if the whole archive is gone, so that the spool is kept for its return
        LOG.warn(
                "The archive {} cannot restore the database {}, and gets a new base: {}",
                session.destination().location(),
                files.id(),
                cause);
        // A first base that is lost during its upload has restored nothing, and a new location has lost nothing.
        if (base != null || (phase instanceof Phase.Resuming && !files.isGone(chain.generation()))) {
            log.add(new VerificationLog.Damage(chain, cause));
        }
        lastBase = null;
        progress.reset(base == null ? session.clock().nowUs() : base.start().timeUs());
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
        transitionTo(new Phase.NeedsBase());
        newestChain = null;
        storage.abandonSpool();
    }

    private boolean hasBaseBackoffPassed() {
        return hasPassed(baseFailedMs, TimeUnit.MILLISECONDS.toMicros(baseBackoff.delayMs()));
    }

    private static boolean hasPassed(long sinceMs, long intervalUs) {
        return sinceMs == NEVER || TimeUnit.MILLISECONDS.toMicros(ArchiveClock.monotonicMs() - sinceMs) >= intervalUs;
    }

    /** Returns whether this run has a generation of the database. Any thread may call it. */
    boolean hasBegun() {
        return hasBegun;
    }

    /** Releases the snapshot from the start, which an outage must not keep open. */
    void postpone() {
        if (phase instanceof Phase.Starting) {
            needBase();
        }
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

    /** Returns the end of what the segments have reached, or null while that has no complete base. */
    @Nullable
    ChainEnd newestChain() {
        return newestChain;
    }

    /** Releases the snapshot of a base. */
    void close() {
        if (phase instanceof Phase.Starting(RecordingStorage.State state)) {
            state.snapshot().close();
        } else if (phase instanceof Phase.Shipping shipping && shipping.upload != null) {
            shipping.upload.cancel();
        }
    }

    @Override
    public String toString() {
        return "shipper of " + files.id() + " " + phase.name() + " written=" + storage.written();
    }
}
