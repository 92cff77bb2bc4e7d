package io.ibid.simulation.oracle;

import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.database.Database;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Undelivered;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.wire.SetAsideReason;
import io.ibid.core.value.Value;
import io.ibid.simulation.disk.Destruction;
import io.ibid.simulation.machine.FileDisk;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.population.User;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the invariants of runs with logins and attachments, in which peer 0 is the server. One thread.
 *
 * <ul>
 * <li>I16: every acknowledged write reaches the server with its attachments, once its user has a login that permits it.
 * <li>I17: a device reports no write or attachment of its current user as synced that the server lacks.
 * <li>I18: a user's undelivered work is not visible to the next user, unless that one is remembered and may read it.
 *     It does not leave the device under rights that its author lacked.
 * <li>I21: a write that a restored server has lost comes back, or its device lists the loss.
 * </ul>
 */
public final class ShopOracle {

    private static final int SERVER = 0;

    /** One document's part of a transaction on a device. */
    private static final class Write {
        private final Written transaction;
        private final DocumentKey key;
        private final long commit;
        private final String user;

        /** Whether the write's user has had the right to write the document, at the time or since. */
        private boolean wasPermitted;

        /** Whether the write's user has had a login since that may not write the document. */
        private boolean wasForbidden;

        private boolean isGivenUp;

        /** Whether damage has left its device unable to tell who made the write. */
        private boolean isAuthorLost;

        /**
         * The events that the device has deleted together with this write. Null before the deletion, and again once
         * another peer has shown the document alive.
         */
        private @Nullable VersionVector deleted;

        /** The blob that the write has attached, for as long as the device must deliver it. */
        private @Nullable AttachmentId blob;

        Write(Written transaction, DocumentKey key, long commit, User user) {
            this.transaction = transaction;
            this.key = key;
            this.commit = commit;
            this.user = user.name();
            this.wasPermitted = user.rights().mayWrite(key);
        }

        Dot dot() {
            return transaction.dot(key);
        }

        int device() {
            return transaction.origin();
        }

        @Override
        public String toString() {
            return user + "'s write of " + Oracle.name(key) + " in commit " + commit + " of peer " + device();
        }
    }

    private final Oracle oracle;
    private final Guarantees guarantees;
    private final List<SimulatedPeer> peers;
    private final List<Write> writes = new ArrayList<>();

    /**
     * The documents that each user has written on each device, also as INITIAL. An author may see them without the
     * right to read.
     */
    private final Set<Authored> authored = new HashSet<>();

    /**
     * The versions that the server's own application has evicted. A crash may keep a unit and its eviction, although
     * neither was published.
     */
    private final Map<DocumentKey, VersionVector> evictedByServer = new TreeMap<>();

    private final Map<String, byte[]> photos = new TreeMap<>();

    /** The peers that were restored from a backup. */
    private final BitSet restored = new BitSet();

    private record Authored(int device, String user, DocumentKey key) {}

    public ShopOracle(Oracle oracle, List<SimulatedPeer> peers) {
        this.oracle = oracle;
        this.guarantees = oracle.guarantees();
        this.peers = peers;
    }

    // ---- actions of the run

    /**
     * Records under which login a peer has committed a device's unit. The peer counts that commit as synced without a
     * message, so it may not know yet that the device has another login.
     *
     * @param knownUser returns the user as whom the peer knows a device, or null
     */
    public void committed(int peer, Commit commit, Function<SimulatedPeer, @Nullable User> knownUser) {
        Integer device = oracle.senderOf(commit);
        User user = device == null ? null : knownUser.apply(peers.get(device));
        if (device != null && user != null) {
            guarantees.restrictions().applied(device, user.rights(), peer, commit.id());
        }
    }

    public void loggedIn(int device, User user) {
        guarantees.loggedIn(device, user);
        for (Write write : writes) {
            if (write.device() == device && write.user.equals(user.name())) {
                write.wasPermitted |= user.rights().mayWrite(write.key);
                write.wasForbidden |= !user.rights().mayWrite(write.key);
            }
        }
    }

    /** Records a local transaction. Call it instead of {@link Oracle#decided}. */
    public void decided(int peer, User user, Head head, Change.Local change) {
        Written transaction = oracle.record(peer, head, change);
        for (Change.DocumentChange document : change.documents()) {
            if (document instanceof Change.Write) {
                authored.add(new Authored(peer, user.name(), document.key()));
            } else if (peer == SERVER && document instanceof Change.Evict) {
                evictedByServer.merge(document.key(), head.vv(document.key()), VersionVector::join);
            }
        }
        if (peer == SERVER || transaction == null) {
            return;
        }
        for (Change.DocumentChange document : change.documents()) {
            if (document instanceof Change.Write changed && transaction.dots().containsKey(changed.key())) {
                Write write = new Write(transaction, changed.key(), head.commitId() + 1, user);
                User present = guarantees.user(peer);
                write.wasPermitted |=
                        present.name().equals(user.name()) && present.rights().mayWrite(write.key);
                write.blob = blobIn(changed.delta().slots(), write.dot());
                writes.add(write);
                VersionVector deleted = changed.delta().vv();
                if (transaction.deleted().contains(write.key)
                        && !write.wasPermitted
                        && isUnseen(peer, write.key, deleted)) {
                    writes.stream()
                            .filter(other -> other.device() == peer
                                    && other.key.equals(write.key)
                                    && deleted.covers(other.dot()))
                            .forEach(other -> other.deleted = deleted);
                }
            }
        }
    }

    public void photographed(AttachmentId id, byte[] bytes) {
        photos.put(id.toString(), bytes);
    }

    /**
     * Records that the user gives up the undelivered work on this document. Changes that have already left the device
     * may still arrive.
     */
    public void gaveUp(int device, String user, DocumentKey key) {
        if (isRefused(peers.get(device), key)) {
            oracle.gaveUpRefused(device, key);
        }
        for (Write write : writes) {
            if (write.device() == device && write.user.equals(user) && write.key.equals(key)) {
                write.isGivenUp = true;
            }
        }
    }

    private static boolean isRefused(SimulatedPeer device, DocumentKey key) {
        try (Published state = published(device)) {
            return Objects.requireNonNull(device.process())
                    .database()
                    .sync()
                    .status()
                    .undelivered()
                    .list(state)
                    .stream()
                    .anyMatch(work ->
                            work.document().equals(key) && work.reason().equals(SetAsideReason.PERMISSION.label()));
        }
    }

    /**
     * Records a restore. A restored device has lost its blobs. A restored server may bring back tokens whose blobs the
     * devices have released.
     */
    public void restored(int peer) {
        restored.set(peer);
        writes.stream()
                .filter(write -> peer == SERVER || peer == write.device())
                .forEach(write -> write.blob = null);
    }

    /**
     * Once a device lists a loss, it need not deliver a blob whose rows are destroyed. If it can no longer tell a
     * write's author, it must still hide and deliver the write, but any login may send it. Until the device lists the
     * loss, the damage may be corrected, or not met yet.
     */
    public void damaged(int device, Destruction destruction) {
        for (Write write : writes) {
            if (write.device() != device || !oracle.isListedAsDestroyed(device, write.key)) {
                continue;
            }
            if (destruction.coversUsers()) {
                write.isAuthorLost = true;
                write.wasPermitted = true;
            }
            if (write.blob != null && destruction.covers(write.blob)) {
                write.blob = null;
            }
        }
    }

    /** Exempts each blob whose file is damaged, once its device lists it. */
    private void excuseListedBlobs(SimulatedPeer peer, Database database, Published state) {
        for (Write write : writes) {
            AttachmentId blob = write.blob;
            if (write.device() == peer.number()
                    && blob != null
                    && peer.blobs().wasDamaged(blob.toString())
                    && isListedAsDamaged(database, state, blob)) {
                write.blob = null;
            }
        }
    }

    private static boolean isListedAsDamaged(Database database, Published state, AttachmentId blob) {
        return database.losses().rows().stream()
                        .anyMatch(row -> row.get("attachment_id").equals(Value.of(blob.toString())))
                || database.sync().status().undelivered().list(state).stream()
                        .anyMatch(work ->
                                blob.equals(work.blob()) && work.reason().equals(Undelivered.BLOB_DAMAGED));
    }

    public void published(int peer, Commit commit) {
        for (Touch touch : commit.touched()) {
            Record record = commit.after().record(touch.key());
            for (Write write : writes) {
                if (record == null || !write.key.equals(touch.key())) {
                    continue;
                }
                if (peer != write.device()
                        && write.deleted != null
                        && !record.isTombstone()
                        && shareAnActor(record.vv(), write.deleted)) {
                    write.deleted = null;
                }
                if (!record.vv().covers(write.dot()) || oracle.isLost(write.transaction)) {
                    continue;
                }
                if (peer != write.device()) {
                    if (oracle.shares().count("I18", !wasLocal(write))
                            && !write.wasPermitted
                            && !cells(record.document().slots(), write.dot()).isEmpty()) {
                        throw new Violation(
                                "I18",
                                "peer " + peer + " shows " + write + ", which that user never had the right to make");
                    }
                } else if (write.blob != null && blobIn(record.document().slots(), write.dot()) == null) {
                    write.blob = null; // the device has seen the token overwritten or deleted
                }
            }
        }
    }

    /** The live cells that the event has written. */
    private static List<Cell> cells(Slots slots, Dot dot) {
        List<Cell> cells = new ArrayList<>();
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = slots.slot(i);
            for (int j = 0; j < slot.size(); j++) {
                if (slot.dot(j).equals(dot) && !(slot.cell(j) instanceof Cell.Tomb)) {
                    cells.add(slot.cell(j));
                }
            }
        }
        return cells;
    }

    private static @Nullable AttachmentId blobIn(Slots slots, Dot dot) {
        for (Cell cell : cells(slots, dot)) {
            if (cell instanceof Cell.Attachment(var token)) {
                return AttachmentToken.idOf(token);
            }
        }
        return null;
    }

    // ---- continuous checks

    /** Checks what each device shows and reports to its user. */
    public void inspect() {
        for (SimulatedPeer peer : peers.subList(1, peers.size())) {
            SimulatedPeer.Process process = peer.process();
            if (process != null && process.hasAppliedLogin()) {
                try (Published state = process.database().published()) {
                    excuseListedBlobs(peer, process.database(), state);
                    requireSyncedAtServer(peer, process);
                    requireHidden(peer.number(), state);
                }
            }
        }
    }

    private void requireSyncedAtServer(SimulatedPeer peer, SimulatedPeer.Process process) {
        int device = peer.number();
        long synced = MeshOracle.acknowledged(process, peers.get(SERVER));

        for (Write write : writes) {
            if (write.device() == device
                    && write.commit <= synced
                    && isOfPresentUser(write)
                    && oracle.shares().count("I17", isOwed(write) && !write.isAuthorLost)) {
                if (!hasReached(SERVER, write)) {
                    throw new Violation("I17", "commit " + synced + " counts as synced, but the server lacks " + write);
                }
                // The server declines a reader's blob for an evicted document, and fetches it if the document returns.
                if (peers.get(SERVER).process() != null
                        && !(write.wasForbidden && isEvictedByServer(write))
                        && lacksBlob(write)
                        && process.database().sync().status().isDelivered(write.commit)) {
                    throw new Violation("I17", write + " counts as delivered, but the server lacks its content");
                }
            }
        }
    }

    private void requireHidden(int device, Published state) {
        User user = guarantees.user(device);

        for (Write write : writes) {
            if (write.device() == device && !isOfPresentUser(write) && isOnlyOnDevice(write)) {
                Record record = state.record(write.key);
                boolean isVisible = record != null
                        && !cells(record.document().slots(), write.dot()).isEmpty();
                if (oracle.shares().count("I18", isOwed(write) && !(isVisible && mayBeShown(write, user)))
                        && isVisible) {
                    throw new Violation("I18", user.name() + " sees " + write + ", which is not delivered");
                }
            }
        }
        for (DocumentKey key : oracle.documents()) {
            if (!user.rights().mayRead(key) && !authored.contains(new Authored(device, user.name(), key))) {
                Record record = state.record(key);
                // A login writes a forbidden INITIAL document again, so its commit may be later than the scope that
                // kept it.
                boolean wasLocal = record != null
                        && guarantees
                                .restrictions()
                                .wasLocalSince(device, key.collection(), record.isLocalSeed() ? 0 : record.commit());
                if (oracle.shares().count("I18", !wasLocal) && record != null && record.isVisible(false)) {
                    throw new Violation("I18", user + " sees " + Oracle.name(key) + " on peer " + device);
                }
            }
        }
    }

    private boolean mayBeShown(Write write, User next) {
        return peers.get(write.device()).hasPinPad
                && write.wasPermitted
                && next.rights().mayRead(write.key);
    }

    private boolean isOfPresentUser(Write write) {
        return write.user.equals(guarantees.user(write.device()).name());
    }

    /**
     * Returns whether the server must get the write: it was acknowledged, neither the app nor a restore has undone it,
     * damage has not destroyed it, and no sync scope may have kept it from servers.
     */
    private boolean isOwed(Write write) {
        return !write.isGivenUp
                && !isDeletedUnseen(write)
                && !oracle.isDestroyed(write.transaction, write.key)
                && oracle.isAcknowledged(write.transaction)
                && !guarantees
                        .restrictions()
                        .hasExcludedServersSince(write.device(), write.key.collection(), write.commit);
    }

    private boolean wasLocal(Write write) {
        return guarantees.restrictions().wasLocalSince(write.device(), write.key.collection(), write.commit);
    }

    /**
     * Returns whether the device has deleted a document that it may not write and that never left it. A server ignores
     * that deletion, since nothing would remain of the document anyway.
     */
    private boolean isDeletedUnseen(Write write) {
        return write.deleted != null;
    }

    /** Whether no other peer has shown an event of these actors in the document. */
    private boolean isUnseen(int device, DocumentKey key, VersionVector events) {
        return IntStream.range(0, peers.size())
                .noneMatch(peer -> peer != device && shareAnActor(oracle.everShown(peer, key), events));
    }

    private static boolean shareAnActor(VersionVector one, VersionVector other) {
        return IntStream.range(0, other.size()).anyMatch(i -> one.indexOf(other.actor(i)) >= 0);
    }

    private boolean hasReached(int peer, Write write) {
        return oracle.everShown(peer, write.key).covers(write.dot()) || (peer == SERVER && isEvictedByServer(write));
    }

    private boolean isEvictedByServer(Write write) {
        return evictedByServer.getOrDefault(write.key, VersionVector.EMPTY).covers(write.dot());
    }

    private boolean isOnlyOnDevice(Write write) {
        return IntStream.range(0, peers.size()).noneMatch(peer -> peer != write.device() && hasReached(peer, write));
    }

    // ---- after the faults

    /**
     * Returns a violation for the first write or blob of a current user that the server lacks, although that user may
     * write it. Returns null if there is none.
     */
    public @Nullable Violation undelivered() {
        if (peers.get(SERVER).process() == null) {
            return new Violation("I16", "the server has not started again after its last fault");
        }
        for (Write write : writes) {
            if (isOfPresentUser(write)
                    && guarantees.user(write.device()).rights().mayWrite(write.key)
                    && isOwed(write)) {
                if (!hasReached(SERVER, write)) {
                    return new Violation("I16", "the server never got " + write);
                }
                if (lacksBlob(write)) {
                    return new Violation(
                            "I16", "the server has the token of " + write + ", but not the content " + write.blob);
                }
            }
        }
        return null;
    }

    /** One user's late work may bring the server the token of another one's attachment, whose data then follows. */
    public @Nullable Violation blobInTransfer() {
        return writes.stream()
                .filter(write -> !oracle.isLost(write.transaction) && isOwed(write) && lacksBlob(write))
                .map(write -> new Violation("I16", "the server lacks the content of " + write))
                .findFirst()
                .orElse(null);
    }

    private boolean lacksBlob(Write write) {
        return write.blob != null && lacksBlob(write, write.blob);
    }

    private boolean lacksBlob(Write write, AttachmentId blob) {
        SimulatedPeer server = peers.get(SERVER);
        try (Published state = published(server);
                Snapshot disk = server.anyDisk().snapshot()) {
            Record record = state.record(write.key);
            return record != null
                    && blob.equals(blobIn(record.document().slots(), write.dot()))
                    && !BlobTable.isWhole(disk, blob);
        }
    }

    /** Whether the user may still have work on the device. */
    public boolean hasLeftovers(SimulatedPeer device, String user) {
        try (Published state = published(device)) {
            return state.retained().count() > 0
                    || writes.stream()
                            .anyMatch(write -> write.device() == device.number()
                                    && write.user.equals(user)
                                    && (!hasReached(SERVER, write) || lacksBlob(write) || isSilentlyLost(write)));
        }
    }

    /**
     * Returns a violation for the first copy that one of these devices retains for its current user, or null if there
     * is none.
     */
    public @Nullable Violation retained(List<SimulatedPeer> devices) {
        for (SimulatedPeer device : devices) {
            if (!Objects.requireNonNull(device.process()).hasAppliedLogin()) {
                return new Violation("I15", device.address() + " is still applying its login");
            }
            try (Published state = published(device)) {
                for (DocumentKey key : oracle.documents()) {
                    if (state.retained().get(key) != null || state.retained().carried(key) != null) {
                        return new Violation(
                                "I15",
                                device.address() + " is connected to a server and still retains " + Oracle.name(key));
                    }
                }
            }
        }
        return null;
    }

    /**
     * Checks that the server has every write that it must get. Call it after every user has logged in again with all
     * rights.
     */
    public void requireAllDelivered() {
        for (Write write : writes) {
            if (!oracle.isLost(write.transaction)
                    && oracle.shares().count("I16", isOwed(write))
                    && (!hasReached(SERVER, write) || lacksBlob(write))) {
                throw new Violation("I16", "the server lacks " + write + ", or its content");
            }
        }
        if (restored.get(SERVER)) {
            writes.forEach(write -> oracle.shares().count("I21", mustSurviveRestore(write)));
        }
        photos.forEach((name, bytes) -> {
            byte[] stored = peers.get(SERVER).blobs().content(name);
            if (stored != null && !Arrays.equals(stored, bytes)) {
                throw new Violation("I16", "the server has other bytes than were attached as " + name);
            }
        });
    }

    /**
     * Returns a violation for the first blob that a restored server lacks, although it has the token and the author's
     * device still has both. Returns null if there is none.
     */
    public @Nullable Violation blobMissingAfterRestore() {
        for (Write write : writes) {
            AttachmentId blob = restored.get(SERVER) && isOwed(write) ? intactBlobOnDevice(write) : null;
            if (blob != null && lacksBlob(write, blob)) {
                return new Violation(
                        "I21", "the restored server lacks the attachment of " + write + ", which that peer still has");
            }
        }
        return null;
    }

    private @Nullable AttachmentId intactBlobOnDevice(Write write) {
        SimulatedPeer device = peers.get(write.device());
        try (Published state = published(device);
                Snapshot disk = device.anyDisk().snapshot()) {
            Record record = state.record(write.key);
            AttachmentId blob = record == null ? null : blobIn(record.document().slots(), write.dot());
            return blob != null
                            && BlobTable.isWhole(disk, blob)
                            && !device.blobs().wasDamaged(blob.toString())
                    ? blob
                    : null;
        }
    }

    /** Returns the first write that a restored server has lost and that its device does not list; null for none. */
    public @Nullable Violation silentlyLost() {
        return writes.stream()
                .filter(this::isSilentlyLost)
                .map(write -> new Violation("I21", "the server has lost " + write + ", and that peer does not list it"))
                .findFirst()
                .orElse(null);
    }

    private boolean mustSurviveRestore(Write write) {
        // A full disk and a salvage drop what a device keeps of its delivered evictions.
        FileDisk files = peers.get(write.device()).files();
        return isOwed(write) && !restored.get(write.device()) && (files == null || !files.wasEverFullOrSalvaged());
    }

    private boolean isSilentlyLost(Write write) {
        if (!restored.get(SERVER) || !mustSurviveRestore(write)) {
            return false;
        }
        try (Published state = published(peers.get(SERVER))) {
            Record record = state.record(write.key);
            return (record == null || !record.vv().covers(write.dot()))
                    && !isEvictedByServer(write)
                    && !isListed(peers.get(write.device()), write.key);
        }
    }

    private static boolean isListed(SimulatedPeer device, DocumentKey key) {

        return Objects.requireNonNull(device.process()).database().losses().rows().stream()
                .filter(row -> row.get("reason").equals(Value.of(Loss.SERVER_ROLLBACK)))
                .anyMatch(row -> row.get("collection").equals(Value.of(key.collection()))
                        && row.get("document_id").equals(key.id().value()));
    }

    private static Published published(SimulatedPeer peer) {
        return Objects.requireNonNull(peer.process()).database().published();
    }
}
