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
 * Decides which data one change keeps of the delivered documents that it evicts. In total it keeps at most what the
 * {@link KeepingPolicy} allows, and nothing on a full disk. Confined to the holder of the write lock.
 */
public final class Keeper {
    /** The approximate size of an entry without a copy. */
    private static final int ENTRY_BYTES = 100;

    /** The free space is checked in steps of at least this size. */
    private static final long SPACE_STEP_BYTES = 64 << 10;

    private final long wallMs;
    private final Image image;
    private final DeliveryStatus delivery;

    /** Read on first use. */
    private @Nullable Permissions permissions;

    /** Read on first use. */
    private @Nullable WriteRightsHistory rightsHistory;

    /** Derived on first use. */
    private @Nullable Predicate<Actor> ownActors;

    /** Read on first use. */
    private @Nullable LocalAuthors authors;

    private long documents;
    private long copyBytes;
    private long freeBytes;
    private boolean isDiskFull;

    public Keeper(Image image, long wallMs, DeliveryStatus delivery) {
        this.image = image;
        this.wallMs = wallMs;
        this.delivery = delivery;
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
        if ((kept != null && kept.hasCopy()) || !tryReserve(record.sizeBytes())) {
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
        return delivery.endsAtServer(key.collection()) && deliveredUpTo > 0 && tryReserve(0)
                ? new KeptEviction(wallMs, deliveredUpTo, true, Extent.EARLIER_EVENTS)
                : null;
    }

    /** Returns what to keep of a stored document without undelivered changes, or null for nothing. */
    public @Nullable KeptEviction ofStored(Record record) {
        DocumentKey key = record.key();
        if (delivery.lacksServer(key.collection())) {
            return record.isLocalSeed() ? null : keepForFirstServer(key, record.sizeBytes());
        }
        if (!delivery.endsAtServer(key.collection()) || !wasDeliveredFromHere(record)) {
            return null;
        }
        // A server may acknowledge a later commit without storing its token, which would then look like a rollback.
        long written = delivery.answersForAllAuthors()
                ? record.commit()
                : ChangeValue.of(image, record).lastOwnCommit(record);
        return keep(
                key, Math.min(written, delivery.settledUpTo(key)), record.sizeBytes(), users -> users.ofStored(record));
    }

    private boolean wasDeliveredFromHere(Record record) {
        ChangeValue entry = ChangeValue.of(image, record);
        if (!delivery.answersForAllAuthors()) {
            return entry.lastOwnCommit(record) > 0;
        }
        StoreId origin = entry.origin(image.names());
        return origin == null || !delivery.endsAt(origin, record.key().collection());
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
        if (!delivery.endsAtServer(key.collection()) || copies.stream().allMatch(this::isOnlyOfOtherDevices)) {
            return null;
        }
        if (copies.stream().anyMatch(this::isForbiddenDeletion)) {
            // An earlier login may have delivered the deletion. Its version then lets the device list a loss.
            return rightsHistory().covers(key) ? keepVersion(image.head().commit()) : null;
        }
        // The acknowledgement of a suspended copy comes later than its commit.
        return keep(key, image.head().commit(), bytes, users -> users.ofCopies(copies));
    }

    /** Such a copy would take the space of this device's own, and its author keeps one anyway. */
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
        return mayKeepCopy(key, bytes) && tryReserve(bytes)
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
        if (permissions == null) {
            permissions = LoginTable.presentPermissions(image);
        }
        return isWithinPolicy(bytes) && permissions.mayRead(key.collection(), key.id());
    }

    private boolean isWithinPolicy(long bytes) {
        KeepingPolicy policy = delivery.keeping();
        return policy.periodMs() > 0 && copyBytes + bytes <= policy.bytesMax();
    }

    private @Nullable KeptEviction keep(
            DocumentKey key, long commit, long bytes, Function<LocalAuthors, @Nullable String> author) {
        boolean isForLogin = mayKeepCopy(key, bytes);
        if (!isForLogin && !(isWithinPolicy(bytes) && isSignableForFormerUser(key, author))) {
            return keepVersion(commit);
        }
        Extent extent = isForLogin ? Extent.DOCUMENT_AND_BLOBS : Extent.DOCUMENT;
        return tryReserve(bytes) ? new KeptEviction(wallMs, commit, true, extent) : null;
    }

    private boolean isSignableForFormerUser(DocumentKey key, Function<LocalAuthors, @Nullable String> author) {
        if (authors == null) {
            authors = new LocalAuthors(image);
        }
        LoginTable.User former = authors.formerUser(author.apply(authors));
        return former != null && delivery.keeping().isSignable(former.id(), key);
    }

    private @Nullable KeptEviction keepVersion(long commit) {
        return tryReserve(0) ? new KeptEviction(wallMs, commit, true, Extent.VERSION) : null;
    }

    /** Returns the writes that must accompany what has been kept. */
    public List<SidePut> puts() {
        return documents == 0 ? List.of() : delivery.acknowledgementsAtEviction();
    }

    /** Counts one more entry, with a copy of this size, if both fit. */
    private boolean tryReserve(long bytes) {
        if (StoreThreshold.DELIVERED_EVICTION_DOCUMENTS.isReachedBy(documents)
                || !hasSpace(delivery.keeping(), copyBytes + bytes + (documents + 1) * ENTRY_BYTES)) {
            return false;
        }
        documents++;
        copyBytes += bytes;
        return true;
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
