package io.ibid.cluster.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Guards one server's place in the tree of its archive. It admits the server unless the archive has gone on without it,
 * and then watches for other writers and for outages, on behalf of all databases. Thread-safe.
 *
 * <p>Each server announces itself in one small file, which the others poll. That file is only a hint: a change leads to a
 * {@link Survey}, and the survey decides.
 */
final class ArchiveSupervisor {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveSupervisor.class);

    static final String ANNOUNCEMENT = "writer";

    /** How often {@link #tick} is called. A folder, or an archive that is failing or busy, is polled that often. */
    static final long TICK_MS = 1_000;

    private static final long IDLE_POLL_MS = 15_000;

    private sealed interface Phase {
        /** The server writes nothing to the archive. */
        record Waiting() implements Phase {}

        final class Admitted implements Phase {
            /** The runs that the admission has seen, and the earlier terms of a cluster. */
            final Set<String> earlierRuns;

            /** The runs that have begun after this one. */
            final Set<String> laterRuns = new HashSet<>();

            final List<Abandonment> abandoned;

            /** The content of the announcement when it was last read or written. */
            String announcement = "";

            /** Whether the main database must get a change, so that this run is a branch even if it is idle. */
            boolean isChangeDue;

            Admitted(Set<String> earlierRuns, List<Abandonment> abandoned, boolean isChangeDue) {
                this.earlierRuns = new HashSet<>(earlierRuns);
                this.abandoned = List.copyOf(abandoned);
                this.isChangeDue = isChangeDue;
            }
        }
    }

    private final ArchiveSession session;
    private final OwnStores stores;

    /** Held during every request, and guards the mutable fields of the phase. */
    private final ReentrantLock polling = new ReentrantLock();

    private final AtomicBoolean isAnnouncementDue = new AtomicBoolean();
    private final AtomicBoolean isBusy = new AtomicBoolean();
    private final AtomicLong doubts = new AtomicLong();

    private volatile Phase phase = new Phase.Waiting();
    private volatile @Nullable IbidException failure;
    private volatile List<String> otherBranches = List.of();
    private volatile boolean isStopping;

    /** The write after which the next announcement is due, once it is archived. */
    private volatile long announceAfterWrite = -1;

    private volatile long polledMs = ArchiveClock.monotonicMs();

    ArchiveSupervisor(ArchiveSession session, OwnStores stores) {
        this.session = session;
        this.stores = stores;
    }

    /**
     * Tries to admit the server, without waiting long. An archive that cannot be reached is tried again at each tick.
     *
     * @throws IbidException if the server must not write to this archive
     */
    void admitAtStart() {
        polling.lock();
        try {
            String outage = session.destination().outage();
            if (outage != null) {
                throw new IbidException(ErrorCode.STORE_BACKEND, outage);
            }
            admit(session.destination().filesBriefly());
        } catch (IbidException e) {
            if (e.code() == ErrorCode.IO_ALREADY_EXISTS || e.code() == ErrorCode.ENCRYPTION_KEY_INVALID) {
                throw e;
            }
            report(e);
        } finally {
            polling.unlock();
        }
    }

    private void admit(SealedFiles files) {
        Marker found = session.destination().peekMarker();
        if (found == null) {
            session.destination().claimBriefly(session.marker()); // fails if the disk is only unmounted
        } else {
            found.requireSame(session.marker(), session.destination().location());
        }
        Branches branches = session.survey().read(files, Survey.Depth.EXACT);
        session.requireLeading();
        stores.adoptFormat1(branches, session.timeline());
        List<Abandonment> stored = stores.main().read(Abandonment::storedIn);
        long uptimeUs = Math.max(
                branches.uptimeUs(),
                stored.stream().mapToLong(Abandonment::uptimeUs).max().orElse(0));
        List<Abandonment> abandoned = abandon(branches, stored, uptimeUs);
        List<ArchiveBranch> ahead = stores.ahead(branches);
        // A leader serves in any case, so it archives a branch of its own, and reports the other one.
        if (session.term() == null) {
            refuseUnlessAbandoned(branches, ahead, abandoned);
        }
        session.destination().claimBriefly(session.marker());
        if (!abandoned.equals(stored)) {
            stores.main().tryWriteOwn(Abandonment.storing(abandoned), false);
        }
        session.clock().continueFrom(uptimeUs);
        Set<String> runs = branches.all().stream().map(ArchiveBranch::run).collect(Collectors.toSet());
        Phase.Admitted admitted = new Phase.Admitted(runs, abandoned, !ahead.isEmpty());
        makeDueChange(admitted);
        phase = admitted;
        review(admitted, branches);
    }

    /** Returns the abandonments of the tips that this server lacks: the stored ones, and those of its options. */
    private List<Abandonment> abandon(Branches branches, List<Abandonment> stored, long uptimeUs) {
        List<Abandonment> abandoned = new ArrayList<>();
        Set<String> unused = new HashSet<>(session.settings().abandoned());
        for (ArchiveBranch tip : stores.lacking(branches)) {
            Abandonment earlier = Abandonment.of(tip, stored);
            boolean isNamed = unused.remove(tip.run());
            if (earlier != null || isNamed) {
                boolean hasBegun = earlier != null && earlier.uptimeUs() != Abandonment.NOT_SERVED;
                long sinceUs = hasBegun ? Objects.requireNonNull(earlier).uptimeUs() : Math.max(1, uptimeUs);
                // An earlier run of the branch becomes its tip, if the later ones expire first.
                branches.all().stream()
                        .filter(branch -> branches.contains(tip, branch))
                        .forEach(branch -> abandoned.add(new Abandonment(branch, sinceUs)));
                LOG.info(
                        "The server continues without the abandoned branch {}, which expires with the retention: {}",
                        tip.run(),
                        branches.describe(tip, stores.shared(branches, tip)));
            }
        }
        if (session.term() != null) {
            unused.removeIf(run -> branches.ofRun(run) == null); // the branch may be another database's
        }
        unused.forEach(run -> LOG.warn(
                "--archive-abandon {} has no effect: the archive has no such branch with changes that this server lacks",
                run));
        return abandoned;
    }

    private void refuseUnlessAbandoned(Branches branches, List<ArchiveBranch> ahead, List<Abandonment> abandoned) {
        List<ArchiveBranch> unwanted = ahead.stream()
                .filter(tip -> Abandonment.of(tip, abandoned) == null)
                .toList();
        if (unwanted.isEmpty()) {
            return;
        }
        if (failure == null) { // a server that is already running is refused again at each tick
            // A container's clone of a whole disk has no other sign, and its next start may lack the archive.
            stores.holdAsCopy(TimeUnit.MICROSECONDS.toMillis(session.clock().nowUs()));
        }
        throw new IbidException(
                ErrorCode.IO_ALREADY_EXISTS,
                "the archive " + session.destination().location()
                        + " has gone on without this data folder, which lacks "
                        + unwanted.stream()
                                .map(tip -> "the branch " + tip.run() + " ("
                                        + branches.describe(tip, stores.shared(branches, tip)) + ")")
                                .collect(Collectors.joining(" and "))
                        + ". To continue with those changes, run restore --archive into an empty data folder."
                        + " To test this folder, start without --archive. To roll back to it, add"
                        + unwanted.stream()
                                .map(tip -> " --archive-abandon " + tip.run())
                                .collect(Collectors.joining()));
    }

    /** @throws IbidException why the server is not admitted yet */
    void requireAdmitted() {
        if (phase instanceof Phase.Waiting) {
            IbidException cause = failure;
            throw new IbidException(
                    ErrorCode.STORE_BACKEND,
                    cause == null ? "the archive has not been read yet" : String.valueOf(cause.getMessage()));
        }
    }

    /** Returns the abandonments; null before the admission. */
    @Nullable
    List<Abandonment> abandoned() {
        return phase instanceof Phase.Admitted admitted ? admitted.abandoned : null;
    }

    /** Reports that the main database has begun a generation, through which other servers can now find this one. */
    void onFirstGeneration() {
        isAnnouncementDue.set(true);
    }

    void onSegment(DatabaseKey database, long write) {
        isBusy.set(true);
        if (announceAfterWrite >= 0 && write >= announceAfterWrite && database.equals(session.mainKey())) {
            announceAfterWrite = -1;
            isAnnouncementDue.set(true);
        }
    }

    /** Admits the server, or polls the archive if that is due. */
    void tick() {
        long nowMs = ArchiveClock.monotonicMs();
        session.clock().uptimeUs();
        boolean isEager = !session.destination().isBilled()
                || failure != null
                || isAnnouncementDue.get()
                || phase instanceof Phase.Waiting;
        if (!isStopping && (isBusy.getAndSet(false) || isEager || nowMs - polledMs >= IDLE_POLL_MS)) {
            polledMs = nowMs;
            polling.lock();
            try {
                poll(session.destination().files(() -> isStopping));
            } finally {
                polling.unlock();
            }
        }
    }

    /** Polls for the last time, so that a server which stops leaves no other writer unanswered. */
    void stop() {
        if (isStopping) {
            return;
        }
        isStopping = true;
        try {
            if (phase instanceof Phase.Admitted
                    && failure == null
                    && session.destination().outage() == null
                    && polling.tryLock(TICK_MS, TimeUnit.MILLISECONDS)) {
                try {
                    poll(session.destination().filesBriefly());
                } finally {
                    polling.unlock();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void poll(SealedFiles files) {
        try {
            session.destination().probe();
            if (phase instanceof Phase.Admitted admitted) {
                watch(admitted, files);
            } else {
                admit(files);
            }
            report(null);
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CLOSED) {
                report(e);
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            report(new IbidException(ErrorCode.STORE_BACKEND, e.toString(), e));
        }
    }

    private void watch(Phase.Admitted admitted, SealedFiles files) {
        String found = readAnnouncement(files);
        boolean hasChanged = failure != null || !found.equals(admitted.announcement);
        if (hasChanged || !session.destination().isBilled()) {
            session.destination().claimBriefly(session.marker());
        }
        if (hasChanged) {
            review(admitted, session.survey().read(files, Survey.Depth.EXACT));
            if (failure != null || !admitted.announcement.isEmpty()) {
                doubts.incrementAndGet();
            }
            if (found.isEmpty() && !admitted.announcement.isEmpty()) {
                isAnnouncementDue.set(true);
            }
            admitted.announcement = found;
        }
        makeDueChange(admitted);
        if (isAnnouncementDue.getAndSet(false)) {
            announce(admitted, files);
        }
    }

    private String announcementName() {
        return session.term() == null ? ANNOUNCEMENT : announcementOf(session.mainKey());
    }

    /** Returns the name of the announcement of one database of a cluster. */
    static String announcementOf(DatabaseKey database) {
        return "writers/" + database;
    }

    private String readAnnouncement(SealedFiles files) {
        try {
            return new String(Objects.requireNonNullElse(files.readSmall(announcementName()), new byte[0]), UTF_8);
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            return ""; // a damaged hint counts as a missing one, and is written again
        }
    }

    private void announce(Phase.Admitted admitted, SealedFiles files) {
        String own = session.run() + " " + ArchiveClock.monotonicMs();
        try {
            SealedFiles.Output out = files.create(announcementName());
            out.write(own.getBytes(UTF_8), 0, own.length());
            out.finish();
        } catch (RuntimeException e) {
            isAnnouncementDue.set(true);
            throw e;
        }
        admitted.announcement = own;
    }

    private void makeDueChange(Phase.Admitted admitted) {
        if (admitted.isChangeDue) {
            announceAfterWrite = stores.main().written() + 1;
            admitted.isChangeDue = !stores.main().tryWriteOwn(new Batch(), true);
        }
    }

    /** Takes note of what the retention's survey has found. */
    void review(Branches branches) {
        polling.lock();
        try {
            if (phase instanceof Phase.Admitted admitted) {
                review(admitted, branches);
                makeDueChange(admitted);
            }
        } finally {
            polling.unlock();
        }
    }

    private void review(Phase.Admitted admitted, Branches branches) {
        // Neither a successor nor a deposed leader that still uploads is a second writer.
        session.requireLeading();
        if (session.term() != null) {
            stores.main().lineage().steps().forEach(step -> admitted.earlierRuns.add(step.run()));
        }
        List<String> found = new ArrayList<>();
        List<ArchiveBranch> lacking = stores.lacking(branches);
        for (ArchiveBranch branch : branches.all()) {
            boolean isLater = !branch.run().equals(session.run()) && !admitted.earlierRuns.contains(branch.run());
            // A restore would take a descendant of an idle server for its successor.
            admitted.isChangeDue |= isLater && admitted.laterRuns.add(branch.run());
            boolean hasOwnChanges = lacking.contains(branch) && Abandonment.of(branch, admitted.abandoned) == null;
            if (hasOwnChanges || (isLater && !branch.last().isClosed())) {
                found.add("Another server has written to the archive, as the branch " + branch.run() + ": "
                        + branches.describe(branch, stores.shared(branches, branch)) + ".");
            }
        }
        if (found.size() > otherBranches.size()) {
            found.forEach(sentence -> LOG.error(
                    "{} A restore will ask which branch to take; this server's is {}", sentence, session.run()));
        }
        otherBranches = List.copyOf(found);
    }

    private void report(@Nullable IbidException outcome) {
        IbidException earlier = failure;
        if (outcome != null && (earlier == null || earlier.code() != outcome.code())) {
            LOG.warn("The archive cannot be used, and will be tried again: {}", outcome.getMessage());
        }
        failure = outcome;
    }

    /** Returns why the latest poll or admission has failed, or null. */
    @Nullable
    String failure() {
        IbidException latest = failure;
        return latest == null ? null : latest.getMessage();
    }

    /** Returns a number that grows whenever the archive may have been replaced, so that each chain needs a check. */
    long doubts() {
        return doubts.get();
    }

    List<String> otherBranches() {
        return otherBranches;
    }
}
