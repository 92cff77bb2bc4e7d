package io.ibid.core.store.hidden;

import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.hidden.HiddenCopies.Copy;
import io.ibid.core.store.hidden.KeptEviction.Extent;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.FormerIdentities;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.Stub;
import io.ibid.core.store.image.Stubs;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.StoreThreshold;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which data one change keeps of the delivered documents that it evicts. It keeps at most what the
 * {@link KeepingPolicy} allows of this device's work, as much again of what it has relayed, and nothing on a full disk.
 * Confined to the holder of the write lock.
 */
public final class Keeper {
    /** The approximate size of an entry without a copy. */
    private static final int ENTRY_BYTES = 100;

    /** The free space is checked in steps of at least this size. */
    private static final long SPACE_STEP_BYTES = 64 << 10;

    private final long wallMs;
    private final Image image;
    private final DeliveryStatus delivery;
    private final Custody custody;

    /** Read on first use. */
    private @Nullable Permissions permissions;

    /** Read on first use. */
    private @Nullable WriteRightsHistory rightsHistory;

    /** Derived on first use. */
    private @Nullable Predicate<Actor> ownActors;

    /** Read on first use. */
    private @Nullable LocalAuthors authors;

    private final Budget own = new Budget();

    /** Relayed documents must not displace own ones that the change evicts later. */
    private final Budget relayed = new Budget();

    private long freeBytes;
    private boolean isDiskFull;

    public Keeper(Image image, long wallMs, DeliveryStatus delivery) {
        this.image = image;
        this.wallMs = wallMs;
        this.delivery = delivery;
        this.custody = new Custody(image, delivery);
    }

    /** Whether the next write of an evicted document continues from this copy of it. */
    public static boolean isContinued(Stub stub, Record copy) {
        return stub.continuesFrom(copy.vv()) && !StoreThreshold.CONTINUED_COPY_BYTES.isExceededBy(copy.sizeBytes());
    }

    /** As {@link #ofStored}, for a document that the app evicts and may write again. */
    public @Nullable KeptEviction ofEvicted(Record record, Stub stub) {
        KeptEviction kept = ofStored(record);
        // Without a remote peer, the document's actors pile up nowhere.
        return isContinued(stub, record) && Stubs.hasRemotePeers(image.snapshot()) ? withCopy(kept, record) : kept;
    }

    private @Nullable KeptEviction withCopy(@Nullable KeptEviction kept, Record record) {
        if ((kept != null && kept.hasCopy()) || !own.tryReserve(record.sizeBytes())) {
            return kept;
        }
        return new KeptEviction(wallMs, kept == null ? 0 : kept.commit(), kept != null, Extent.DOCUMENT);
    }

    /**
     * Returns what to keep of a document whose undelivered changes the app gives up, or null for nothing.
     *
     * @param lastCommitMax no later commit is delivered, whatever the acknowledgements say
     */
    public @Nullable KeptEviction ofGivenUp(DocumentKey key, long lastCommitMax) {
        long deliveredUpTo = Math.min(lastCommitMax, delivery.settledUpTo(key));
        return delivery.endsAtServer(key.collection()) && deliveredUpTo > 0 && own.tryReserve(0)
                ? new KeptEviction(wallMs, deliveredUpTo, true, Extent.EARLIER_EVENTS)
                : null;
    }

    /** Returns what to keep of a stored document without undelivered changes, or null for nothing. */
    public @Nullable KeptEviction ofStored(Record record) {
        DocumentKey key = record.key();
        if (delivery.lacksServer(key.collection())) {
            return record.isLocalSeed() ? null : keepForFirstServer(key, record.sizeBytes());
        }
        if (!delivery.endsAtServer(key.collection())) {
            return null;
        }
        if (!wasDeliveredFromHere(record)) {
            return wasRelayed(record) ? keepRelayed(key, record.commit(), record.sizeBytes()) : null;
        }
        // A server may acknowledge a later commit without storing its token, which would then look like a rollback.
        long written = delivery.answersForAllAuthors()
                ? record.commit()
                : ChangeValue.of(image, record).lastOwnCommit(record);
        return keep(
                key, Math.min(written, delivery.settledUpTo(key)), record.sizeBytes(), users -> users.ofStored(record));
    }

    private boolean wasDeliveredFromHere(Record record) {
        return delivery.answersForAllAuthors()
                ? !isFromServer(record)
                : ChangeValue.of(image, record).lastOwnCommit(record) > 0;
    }

    /** Whether a neighbour has brought a version, which a server has since acknowledged, signed or changed. */
    private boolean wasRelayed(Record record) {
        if (!delivery.hasHadNeighbours()) {
            return false;
        }
        ChangeValue entry = ChangeValue.of(image, record);
        return isFromServer(record)
                ? entry.isMerged()
                : entry.isReceived() && delivery.isSettled(record, record.commit()) && !custody.mustCarry(record);
    }

    private boolean isFromServer(Record record) {
        StoreId origin = ChangeValue.of(image, record).origin(image.names());
        return origin != null && delivery.endsAt(origin, record.key().collection());
    }

    /** Returns what to keep of retained copies that a remote peer has confirmed, or null for nothing. */
    public @Nullable KeptEviction ofReleased(DocumentKey key, List<Copy> copies) {
        KeptEviction kept = ofConfirmed(key, copies);
        Stub stub = Eviction.stubOf(image.eviction(image.collection(key.collection()), key.id()));
        Copy first = copies.getFirst();
        boolean isContinued = copies.size() == 1
                && isContinued(stub, first.record())
                && new HiddenCopies(image).toMerge(key) != null
                && first.user() == LoginTable.presentNumber(image);
        return isContinued ? withCopy(kept, first.record()) : kept;
    }

    private @Nullable KeptEviction ofConfirmed(DocumentKey key, List<Copy> copies) {
        long bytes =
                copies.stream().mapToLong(copy -> copy.record().sizeBytes()).sum();
        if (delivery.lacksServer(key.collection())) {
            return keepForFirstServer(key, bytes);
        }
        if (!delivery.endsAtServer(key.collection())) {
            return null;
        }
        if (copies.stream().allMatch(this::isOnlyOfOtherDevices)) {
            return keepRelayed(key, image.head().commit(), bytes);
        }
        if (copies.stream().anyMatch(this::isForbiddenDeletion)) {
            // An earlier login may have delivered the deletion. Its version then lets the device list a loss.
            return rightsHistory().covers(key) ? keepVersion(image.head().commit()) : null;
        }
        // The acknowledgement of a suspended copy comes later than its commit.
        return keep(key, image.head().commit(), bytes, users -> users.ofCopies(copies));
    }

    /** The device that has written the version may be gone by the time that a server loses it. */
    private @Nullable KeptEviction keepRelayed(DocumentKey key, long commit, long bytes) {
        return mayRead(key) && relayed.fits(bytes) && relayed.tryReserve(bytes)
                ? new KeptEviction(wallMs, commit, false, Extent.DOCUMENT_AND_BLOBS)
                : null;
    }

    private boolean isOnlyOfOtherDevices(Copy copy) {
        if (!copy.isCarried()) {
            return false;
        }
        if (ownActors == null) {
            ownActors = FormerIdentities.actors(image);
        }
        VersionVector vv = copy.record().vv();
        return IntStream.range(0, vv.size()).mapToObj(vv::actor).noneMatch(ownActors);
    }

    /** A neighbour has the version, but may be gone by the time that this device connects to its first server. */
    private @Nullable KeptEviction keepForFirstServer(DocumentKey key, long bytes) {
        return mayKeepCopy(key, bytes) && own.tryReserve(bytes)
                ? new KeptEviction(wallMs, 0, false, Extent.DOCUMENT)
                : null;
    }

    /**
     * Whether the copy is a deletion that its user may not write. A server that has never had the document confirms
     * such a deletion without storing it, and a login with wider permissions must not send it later.
     */
    private boolean isForbiddenDeletion(Copy copy) {
        DocumentKey key = copy.record().key();
        return copy.record().isTombstone()
                && LoginTable.users(image).stream()
                        .anyMatch(user -> user.number() == copy.user()
                                && !LoginTable.permissionsOf(image, user).mayWrite(key.collection(), key.id()));
    }

    private boolean mayKeepCopy(DocumentKey key, long bytes) {
        return own.fits(bytes) && mayRead(key);
    }

    private boolean mayRead(DocumentKey key) {
        if (permissions == null) {
            permissions = LoginTable.presentPermissions(image);
        }
        return permissions.mayRead(key.collection(), key.id());
    }

    private @Nullable KeptEviction keep(
            DocumentKey key, long commit, long bytes, Function<LocalAuthors, @Nullable String> author) {
        boolean isForLogin = mayKeepCopy(key, bytes);
        if (!isForLogin && !(own.fits(bytes) && isSignableForFormerUser(key, author))) {
            return keepVersion(commit);
        }
        Extent extent = isForLogin ? Extent.DOCUMENT_AND_BLOBS : Extent.DOCUMENT;
        return own.tryReserve(bytes) ? new KeptEviction(wallMs, commit, true, extent) : null;
    }

    private boolean isSignableForFormerUser(DocumentKey key, Function<LocalAuthors, @Nullable String> author) {
        if (authors == null) {
            authors = new LocalAuthors(image);
        }
        LoginTable.User former = authors.formerUser(author.apply(authors));
        return former != null && delivery.keeping().isSignable(former.id(), key);
    }

    private @Nullable KeptEviction keepVersion(long commit) {
        return own.tryReserve(0) ? new KeptEviction(wallMs, commit, true, Extent.VERSION) : null;
    }

    /** Returns the writes that must accompany what has been kept. */
    public List<SidePut> puts() {
        return own.documents + relayed.documents == 0 ? List.of() : delivery.acknowledgementsAtEviction();
    }

    /** Counts the entries that the change has kept so far. */
    private final class Budget {
        private long documents;
        private long copyBytes;

        /** Whether the policy allows one more copy of this size. */
        boolean fits(long bytes) {
            KeepingPolicy policy = delivery.keeping();
            return policy.periodMs() > 0 && copyBytes + bytes <= policy.bytesMax();
        }

        /** Counts one more entry, with a copy of this size, if the count and the disk allow it. */
        boolean tryReserve(long bytes) {
            if (StoreThreshold.DELIVERED_EVICTION_DOCUMENTS.isReachedBy(documents)
                    || !hasSpace(delivery.keeping(), own.diskBytes() + relayed.diskBytes() + bytes + ENTRY_BYTES)) {
                return false;
            }
            documents++;
            copyBytes += bytes;
            return true;
        }

        long diskBytes() {
            return copyBytes + documents * ENTRY_BYTES;
        }
    }

    private WriteRightsHistory rightsHistory() {
        if (rightsHistory == null) {
            rightsHistory = WriteRightsHistory.of(image);
        }
        return rightsHistory;
    }

    private boolean hasSpace(KeepingPolicy policy, long bytes) {
        if (bytes > freeBytes && !isDiskFull) {
            long wanted = Math.max(SPACE_STEP_BYTES, 2 * bytes);
            isDiskFull = !policy.hasSpace().test(wanted);
            freeBytes = isDiskFull ? freeBytes : wanted;
        }
        return bytes <= freeBytes;
    }
}
