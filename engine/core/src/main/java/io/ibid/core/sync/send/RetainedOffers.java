package io.ibid.core.sync.send;

import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.Backoff;
import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.relay.RelayPolicy;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.decision.OwnChanges;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.HiddenCopies.Copy;
import io.ibid.core.store.hidden.HiddenCopies.Entry;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.SignedVersion;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.progress.Deliveries;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Offers the {@link HiddenCopies} to one remote peer, on the live lane, and finds out which of them it has. Every
 * CUT waits until all that are retained in its snapshot were offered, so no acknowledgement passes an evicted change
 * unseen.
 *
 * <p>A server accepts everything: it is sent the copies, and its ACK confirms them. Any other peer also acknowledges
 * documents that it drops as unwanted, so only a digest confirms: the peer acknowledges a digest if it has that
 * version, and otherwise states in NEED what it has. It is then sent the copy if it has an older version or subscribes
 * to it, and after the ACK a second digest.
 *
 * <p>A copy is sent only if the last login of its author may write the document, and either this peer's login may too, or
 * the copy {@linkplain RelayPolicy#signedVersionsOf passes in signed versions}. Of any other copy, a server is only asked whether it has the changes already: by a digest of this store's own events. A
 * server responds with NEED if it admits the write, or wants to list it as refused.
 *
 * <p>A carried copy has usually reached the server on another path, so a server too gets its digest first, and no CUT waits
 * for that. A neighbour is offered only the carried copies that it selects, each once.
 *
 * <p>The maps hold at most one entry for each retained document. Loop only.
 */
final class RetainedOffers {
    private static final long FIRST_RETRY_MS = 2_000;
    private static final long RETRY_MS_MAX = 60_000;

    /** The least delay for each refused copy, which keeps the retries of many copies to a few bytes a second. */
    private static final long RETRY_MS_PER_DOCUMENT = 1_000;

    private static final long RETRIED_BYTES_PER_MS = 1;

    private final SendContext context;
    private final Deliveries deliveries;
    private final RemotePeer remote;
    private final SendLanes lanes;

    /** The last entry that the scan has passed; null before the first. */
    private @Nullable Entry position;

    private Scan scan = Scan.BEHIND;

    /** The next step for each document that the remote peer's responses have named. */
    private final NavigableMap<DocumentKey, Step> queued = new TreeMap<>();

    /** The offers that were sent since the last CUT. */
    private final Map<DocumentKey, Offer> open = new TreeMap<>();

    /** The offers of the unit that a CUT has closed and that is not acknowledged yet. */
    private final Map<DocumentKey, Offer> closed = new TreeMap<>();

    /** The offers that were refused or could not be sent in this session. The scan skips them. */
    private final Map<DocumentKey, Offer> refused = new TreeMap<>();

    /**
     * The documents whose copies belong to other users, and whose digests wait for the next unit. The refusals of these
     * digests must not overflow a REFUSED, which would hold back the present user's commits.
     */
    private final List<DocumentKey> postponed = new ArrayList<>();

    private long askedBytes;

    /** The size of the signed versions that were sent since the last retry. A retry sends the refused ones whole again. */
    private long signedBytes;

    private final CarriedBacklog carried = new CarriedBacklog();

    /** Earlier sessions have offered a neighbour the copies that were carried up to this commit. */
    private long carriedOfferedUpTo;

    private final Backoff backoff = new Backoff(FIRST_RETRY_MS, RETRY_MS_MAX);
    private final CoalescingTimer retryTimer;

    private enum Scan {
        /** There may be entries after the position. */
        BEHIND,
        CAUGHT_UP,
        /**
         * The scan starts again from the first entry after the next ACK. It must not start earlier, because a document
         * may be needed only a few times in one unit.
         */
        RESTART_PENDING
    }

    private enum Step {
        /** The step is not chosen yet. It depends on the remote peer's role, and on who may write the document. */
        START,
        /** A digest of this store's own events, which asks a server whether it has a copy that may not be sent. */
        OWN_EVENTS_DIGEST,
        FIRST_DIGEST,
        COPY_IF_SELECTED,
        COPY,
        SECOND_DIGEST
    }

    /**
     * @param copies the copies that were offered; a later eviction of the document replaces one
     * @param isOfOthers whether none of the copies belongs to the present user
     * @param leavesOthers whether the document has further copies, which are offered once these are delivered
     */
    private record Offer(Step step, List<Entry> copies, boolean isOfOthers, boolean leavesOthers) {
        Offer {
            if (copies.isEmpty() || step == Step.START || step == Step.COPY_IF_SELECTED) {
                throw new AssertionError("an offer of " + copies.size() + " copies cannot be sent as " + step);
            }
        }

        Offer leavingOthers() {
            return new Offer(step, copies, isOfOthers, true);
        }
    }

    RetainedOffers(SendContext context, SendLanes lanes, Deliveries deliveries) {
        this.context = context;
        this.deliveries = deliveries;
        this.remote = context.remote();
        this.lanes = lanes;
        this.retryTimer =
                new CoalescingTimer(context.timers(), () -> context.session().event(this::retry));
    }

    /** @param commit that of the resume token, if it covers all subscriptions; otherwise 0 */
    void onResume(long commit) {
        carriedOfferedUpTo = remote.isServer() ? 0 : commit;
    }

    /** Called after a commit that has evicted documents, and may have retained some. */
    void onEviction() {
        if (scan == Scan.CAUGHT_UP) {
            scan = Scan.BEHIND;
        }
    }

    /** Offers all documents again, because the remote peer's subscriptions or our sync scopes have changed. */
    void restart(boolean isUnitInFlight) {
        carriedOfferedUpTo = 0;
        if (isUnitInFlight) {
            scan = Scan.RESTART_PENDING;
        } else {
            if (!closed.isEmpty()) {
                throw new AssertionError("the scan of retained copies would restart before the ACK of " + closed.size()
                        + " offers: " + context.session());
            }
            position = null;
            scan = Scan.BEHIND;
        }
    }

    /** Offers the copies that this peer's own login now permits. A neighbour was not asked about them, so it needs a scan. */
    void onRightsGained(Permissions before, boolean isUnitInFlight) {
        refused.keySet().stream()
                .filter(key -> context.access().mayWriteTo(remote, key) && !before.mayWrite(key.collection(), key.id()))
                .forEach(key -> queued.putIfAbsent(key, Step.START));
        if (!remote.isServer()) {
            restart(isUnitInFlight);
        }
    }

    boolean isCaughtUp() {
        return scan == Scan.CAUGHT_UP && queued.isEmpty();
    }

    /** Appends the next offers to the live lane. Returns whether nothing is left to offer in this snapshot. */
    boolean offerNext(Published snapshot) {
        if (isCaughtUp()) {
            return true;
        }
        Round round = new Round(snapshot);
        while (!queued.isEmpty()) {
            if (stream().isFull()) {
                return false;
            }
            Map.Entry<DocumentKey, Step> next = queued.pollFirstEntry();
            round.offer(next.getKey(), next.getValue());
        }
        return continueScan(round);
    }

    private boolean continueScan(Round round) {
        List<Entry> entries = round.retained.after(position, SyncThreshold.CHANGE_SCAN_ENTRIES.intValue());
        for (Entry entry : entries) {
            if (stream().isFull()) {
                return false;
            }
            position = entry;
            boolean wasOffered = entry.commit() <= carriedOfferedUpTo && round.retained.carriedSinceMs(entry) != null;
            if (!wasOffered && lanes.covers(entry.key().collection()) && !isIn(open, entry) && !isIn(refused, entry)) {
                round.offer(entry.key(), Step.START);
            }
        }
        if (SyncThreshold.CHANGE_SCAN_ENTRIES.isReachedBy(entries.size())) {
            return false;
        }
        if (scan == Scan.BEHIND) {
            scan = Scan.CAUGHT_UP;
        }
        return true;
    }

    private static boolean isIn(Map<DocumentKey, Offer> offers, Entry entry) {
        Offer offer = offers.get(entry.key());
        return offer != null && offer.copies.contains(entry);
    }

    /** Makes the offers of one snapshot. */
    private final class Round {
        private final HiddenCopies retained;
        private final OwnChanges own;
        private final Published snapshot;
        private final RelayPolicy relay = context.access().relayPolicy(remote);
        private final Map<Integer, Permissions> authors = new TreeMap<>();

        Round(Published snapshot) {
            this.snapshot = snapshot;
            this.retained = snapshot.retained();
            this.own = new OwnChanges(snapshot, deliveries);
        }

        void offer(DocumentKey key, Step wanted) {
            refused.remove(key);
            List<Copy> all = context.mayShare(key) ? retained.copies(key) : List.of();
            List<Copy> permitted =
                    all.stream().filter(this::isPermittedByAuthor).toList();
            boolean mayWrite = context.access().mayWriteTo(remote, key);
            if (wanted == Step.START && (all.isEmpty() || isCarriedAndNotDue(all))) {
                return;
            }
            if (!mayWrite && !remote.isServer()) {
                sendSigned(key, wanted == Step.START ? Step.FIRST_DIGEST : wanted, permitted);
            } else if (wanted != Step.START && !mayWrite) {
                sendForReview(key, wanted, all, permitted);
            } else if (wanted != Step.START) {
                send(key, wanted, permitted);
            } else if (mayWrite && !permitted.isEmpty()) {
                boolean isSentAtOnce = remote.isServer() && !permitted.stream().allMatch(Copy::isCarried);
                send(key, isSentAtOnce ? Step.COPY_IF_SELECTED : Step.FIRST_DIGEST, permitted);
            } else if (remote.isServer()) {
                ask(key, all, permitted);
            }
        }

        /**
         * Responds to a server that requests work which the login may not write, to list it as refused. Another user's
         * unsigned copy stays here, because the server would take it for the present user's.
         */
        private void sendForReview(DocumentKey key, Step step, List<Copy> all, List<Copy> permitted) {
            List<Copy> sent = new ArrayList<>();
            for (Copy copy : permitted) {
                boolean isSigned = relay.signatureOf(snapshot, copy) != null;
                if (!isSigned) {
                    writeSigned(copy, false); // the request has dropped these versions from the unit too
                }
                if (isSigned || isPresent(copy) || copy.isCarried()) {
                    sent.add(copy);
                }
            }
            send(key, step, sent);
            if (sent.isEmpty() && !all.isEmpty()) {
                refused.put(key, offer(Step.OWN_EVENTS_DIGEST, all));
                scheduleRetry();
            }
        }

        /** Returns whether there is only a carried copy, which must wait for a later unit or which a neighbour does not want. */
        private boolean isCarriedAndNotDue(List<Copy> all) {
            Record first = all.getFirst().record();
            return all.stream().allMatch(Copy::isCarried)
                    && !(remote.isServer() ? carried.admit(first) : lanes.selects(first));
        }

        private boolean isPresent(Copy copy) {
            return copy.user() == retained.presentUser();
        }

        private boolean isPermittedByAuthor(Copy copy) {
            DocumentKey key = copy.record().key();
            return isPresent(copy)
                    || copy.isCarried()
                    || authors.computeIfAbsent(copy.user(), this::permissionsOf).mayWrite(key.collection(), key.id());
        }

        /** If a salvage has lost the author, only the present login restricts the copy. */
        private Permissions permissionsOf(int number) {
            return LoginTable.user(snapshot.image().snapshot(), number) == null
                    ? Permissions.ALL
                    : LoginTable.permissionsOf(snapshot.image(), number);
        }

        /**
         * Sends a server the signed versions of copies that may not be sent as such, and asks it whether it has the changes of
         * the others. A refusal names only the document, so the present user's copy is asked about alone.
         */
        private void ask(DocumentKey key, List<Copy> all, List<Copy> permitted) {
            List<Copy> present = all.stream().filter(this::isPresent).toList();
            if (!present.isEmpty()) {
                permitted.forEach(copy -> writeSigned(copy, false));
                send(key, Step.OWN_EVENTS_DIGEST, present);
            } else if (!SyncThreshold.SET_ASIDE_BYTES.isExceededBy(askedBytes + Refusals.listedBytes(key))) {
                askedBytes += Refusals.listedBytes(key);
                int signed = sendSigned(key, Step.COPY, permitted);
                if (signed == 0) {
                    send(key, Step.OWN_EVENTS_DIGEST, all);
                } else if (signed < all.size()) {
                    open.computeIfPresent(key, (same, offer) -> offer.leavingOthers());
                }
            } else if (askedBytes > 0) {
                postponed.add(key);
            }
        }

        /** Offers the copies whose signed versions have all their events, and returns their number. */
        private int sendSigned(DocumentKey key, Step step, List<Copy> copies) {
            if (isUnselected(step, copies)) {
                return 0;
            }
            Step sent = step == Step.COPY_IF_SELECTED ? Step.COPY : step;
            List<Copy> written = new ArrayList<>();
            for (Copy copy : copies) {
                if (writeSigned(copy, sent != Step.COPY)) {
                    written.add(copy);
                }
            }
            onOffered(key, sent, written);
            return written.size();
        }

        /** Returns whether the written versions have all events of the copy. A neighbour gets all of them or none. */
        private boolean writeSigned(Copy copy, boolean isDigest) {
            Record record = copy.record();
            List<SignedVersion> versions = relay.signedVersionsOf(snapshot, copy);
            boolean isWhole = record.vv().isAtMost(SignedVersion.join(versions, record.vv()));
            if (!isWhole && !remote.isServer()) {
                return false;
            }
            signedBytes += (long) versions.size() * record.sizeBytes();
            return stream().writeSigned(record, versions, isDigest ? record.vv() : VersionVector.EMPTY) && isWhole;
        }

        private boolean isUnselected(Step step, List<Copy> copies) {
            return step == Step.COPY_IF_SELECTED
                    && copies.stream().map(Copy::record).noneMatch(lanes::selects);
        }

        private void send(DocumentKey key, Step step, List<Copy> copies) {
            if (copies.isEmpty() || isUnselected(step, copies)) {
                return;
            }
            Step sent = step == Step.COPY_IF_SELECTED ? Step.COPY : step;
            List<Copy> written = new ArrayList<>();
            for (Copy copy : copies) {
                if (write(copy, sent)) {
                    written.add(copy);
                } else if (isPresent(copy)) {
                    refused.put(key, offer(sent, List.of(copy)));
                } else {
                    lanes.live().enqueueRetry(key); // takes the document off the list again
                }
            }
            onOffered(key, sent, written);
        }

        private boolean write(Copy copy, Step step) {
            Record record = copy.record();
            return switch (step) {
                case OWN_EVENTS_DIGEST ->
                    stream().writeDigest(record, copy.isCarried() ? record.vv() : own.versionToDeliver(record));
                case COPY -> stream().writeCopy(record, relay.signatureOf(snapshot, copy));
                default -> stream().writeDigest(record, record.vv());
            };
        }

        private void onOffered(DocumentKey key, Step sent, List<Copy> written) {
            if (!written.isEmpty()) {
                open.put(key, offer(sent, written));
                if (context.setAside().isListed(key) && snapshot.record(key) != null) {
                    // The unit's ACK takes the document off the list, so the unit must carry the stored version too.
                    lanes.live().enqueueRetry(key);
                }
            }
        }

        private Offer offer(Step step, List<Copy> copies) {
            return new Offer(
                    step,
                    copies.stream().map(Copy::entry).toList(),
                    copies.stream().noneMatch(this::isPresent),
                    false);
        }
    }

    private SendStream stream() {
        return lanes.live().stream();
    }

    void onCut() {
        if (!queued.isEmpty() || scan == Scan.BEHIND) {
            throw new AssertionError("a CUT has passed retained copies that were not offered: " + context.session());
        }
        closed.putAll(open);
        open.clear();
        askedBytes = 0;
    }

    /** Offers the refused documents again that the remote peer names in FORGET, because it would accept them now. */
    void on(Message.Forget forget) {
        forget.documents().stream()
                .filter(context.setAside()::isListed)
                .forEach(key -> queued.putIfAbsent(key, Step.START));
    }

    /** Handles a NEED, with which the remote peer has dropped all entries of these documents from the unit. */
    void on(Message.Need need) {
        List<DocumentKey> blocked = new ArrayList<>();
        for (Message.NeededDocument wanted : need.documents()) {
            Offer offer = closed.remove(wanted.key());
            if (offer != null && offer.step == Step.OWN_EVENTS_DIGEST) {
                blocked.add(wanted.key());
            }
            if (offer != null && offer.step != Step.SECOND_DIGEST) {
                queued.put(wanted.key(), wanted.vector().isEmpty() ? Step.COPY_IF_SELECTED : Step.COPY);
            }
        }
        reportBlocked(blocked);
    }

    private void reportBlocked(List<DocumentKey> documents) {
        if (remote.isServer() && !documents.isEmpty()) {
            deliveries.onCopiesBlocked(documents);
        }
    }

    /**
     * Handles a REFUSED. The remote peer has left these documents out of the unit that it is about to acknowledge, so
     * their copies stay.
     *
     * @return the documents of which only other users' copies were offered
     */
    Set<DocumentKey> on(Message.Refused report) {
        Set<DocumentKey> ofOthers = new TreeSet<>();
        List<DocumentKey> blocked = new ArrayList<>();
        for (Message.Refusal refusal : report.documents()) {
            Offer offer = closed.remove(refusal.key());
            if (offer != null) {
                refused.put(refusal.key(), offer);
                blocked.add(refusal.key());
                if (offer.isOfOthers) {
                    ofOthers.add(refusal.key());
                }
            }
        }
        reportBlocked(blocked);
        if (report.isTruncated() && !closed.isEmpty()) {
            // Any other offer may have been refused too. The next round has fewer refusals, and will show that.
            closed.clear();
            scan = report.documents().isEmpty() ? scan : Scan.RESTART_PENDING;
        }
        scheduleRetry();
        return ofOthers;
    }

    /** Returns whether the present user's copy of the document was refused in this session, and is still retained. */
    boolean isRefused(DocumentKey key) {
        Offer offer = refused.get(key);
        if (offer == null || offer.isOfOthers) {
            return false;
        }
        try (Published now = context.published()) {
            return now.retained().get(key) != null;
        }
    }

    /**
     * Schedules another offer of refused copies, since another peer may have brought the server their changes. The
     * server reports that by itself only for listed documents that this peer may read.
     */
    private void scheduleRetry() {
        long documents =
                remote.isServer() && !retryTimer.isPending() ? toRetry().count() : 0;
        if (documents > 0) {
            retryTimer.schedule(Math.max(
                    backoff.nextDelayMs(),
                    Math.max(documents * RETRY_MS_PER_DOCUMENT, signedBytes / RETRIED_BYTES_PER_MS)));
        }
    }

    private Stream<DocumentKey> toRetry() {
        return refused.entrySet().stream()
                .filter(each -> each.getValue().isOfOthers
                        || ((each.getValue().step == Step.OWN_EVENTS_DIGEST
                                        || !context.access().mayWriteTo(remote, each.getKey()))
                                && !context.access().mayReceive(each.getKey())))
                .map(Map.Entry::getKey);
    }

    private void retry() {
        signedBytes = 0;
        toRetry().forEach(key -> queued.putIfAbsent(key, Step.START));
        context.wake().run();
    }

    /** Releases the copies whose delivery the ACK confirms, and queues the second digests. */
    void onAck() {
        List<Entry> confirmed = new ArrayList<>();
        List<DocumentKey> lacking = new ArrayList<>();
        closed.forEach((key, offer) -> {
            if (!deliveries.endsAt(remote.isServer(), key.collection())) {
                if (offer.step == Step.COPY) {
                    lacking.add(key);
                }
            } else if (offer.step != Step.COPY || remote.isServer()) {
                confirmed.addAll(offer.copies);
                if (offer.leavesOthers) {
                    refused.put(key, offer);
                    scheduleRetry();
                }
            } else if (!open.containsKey(key)) {
                // An open offer may carry a newer copy. A NEED for the newer copy must not be mistaken for a refusal of
                // this one.
                queued.put(key, Step.SECOND_DIGEST);
            }
        });
        Set<Entry> askedForOwnEvents = new LinkedHashSet<>();
        closed.values().stream()
                .filter(offer -> offer.step == Step.OWN_EVENTS_DIGEST)
                .forEach(offer -> askedForOwnEvents.addAll(offer.copies));
        closed.clear();
        postponed.addAll(carried.onAck());
        postponed.forEach(key -> queued.putIfAbsent(key, Step.START));
        postponed.clear();
        release(confirmed, askedForOwnEvents);
        // The remote peer assumes that we hold the copies that we have sent. A released copy is reported as evicted by
        // its commit, but these are not released.
        if (!lacking.isEmpty()) {
            context.session().reportEvicted(lacking);
        }
        if (scan == Scan.RESTART_PENDING) {
            restart(false);
        }
    }

    /** Tries again while the disk is full. If the session ends first, the next one offers the copies again. */
    private void release(List<Entry> confirmed, Set<Entry> askedForOwnEvents) {
        deliveries.release(
                confirmed,
                askedForOwnEvents,
                left -> context.timers()
                        .after(FIRST_RETRY_MS, () -> context.session().event(() -> release(left, askedForOwnEvents))));
    }
}
