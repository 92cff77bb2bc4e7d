package io.ibid.core.store.decision;

import io.ibid.core.crdt.Document;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.hidden.Custody;
import io.ibid.core.store.hidden.DeliveredEviction;
import io.ibid.core.store.hidden.DeliveryStatus;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.Keeper;
import io.ibid.core.store.hidden.LocalAuthors;
import io.ibid.core.store.hidden.Suspension;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.LostCommits;
import io.ibid.core.store.image.LostCommits.LostRange;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Record;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which copies a transaction retains or discards, and enforces the limit on them. Confined like its
 * transaction.
 */
final class Retainer {
    private final Image image;
    private final Retention retention;
    private final OwnChanges own;
    private final HiddenCopies stored;
    private final Custody custody;

    /** The number of stored copies that count towards the limit. Read once the limit is near. */
    private @Nullable Long countOfUsers;

    /** The number of copies added for documents that had none before the transaction. */
    private long added;

    private long addedAtSavepoint;

    private final LinkedHashSet<GivenUp> givenUp = new LinkedHashSet<>();
    private int givenUpAtSavepoint;

    /** The commits whose undelivered work the transaction discards. */
    private final List<LostRange> lost = new ArrayList<>();

    private int lostAtSavepoint;

    private record GivenUp(DocumentKey key, int user) {}

    /** @param image the state, with the transaction's own dictionaries */
    Retainer(Published state, Image image, Retention retention) {
        this.image = image;
        this.retention = retention;
        this.own = new OwnChanges(state, retention.delivery());
        this.stored = new HiddenCopies(image);
        this.custody = new Custody(image, retention.delivery());
    }

    void savepoint() {
        addedAtSavepoint = added;
        givenUpAtSavepoint = givenUp.size();
        lostAtSavepoint = lost.size();
    }

    void rollback() {
        added = addedAtSavepoint;
        lost.subList(lostAtSavepoint, lost.size()).clear();
        if (givenUp.size() > givenUpAtSavepoint) {
            givenUp.stream().skip(givenUpAtSavepoint).toList().forEach(givenUp::remove);
        }
    }

    // ---- retaining

    /**
     * Returns the copy to retain of a document that is being evicted, joined with any copy from an earlier eviction;
     * null if none is needed.
     *
     * @param record the document as the transaction sees it
     * @throws IbidException when the limit is reached
     */
    @Nullable
    Document copyOf(Pending pending, Record record) {
        if (retention.documentsMax() == 0) {
            discardStored(pending);
            return null;
        }
        return isUndelivered(pending) && !isOfEarlierUsers(pending) ? retain(pending, record) : null;
    }

    /**
     * Whether the stored document has only changes that earlier users had delivered, and that a restored server may have
     * lost since. They must not become the present user's work, whose rights would then keep them on the device.
     */
    private boolean isOfEarlierUsers(Pending pending) {
        return !pending.isChanged()
                && pending.base != null
                && retention.delivery().endsAtServer(pending.key.collection())
                && OwnChanges.areOfEarlierUsers(image, pending.base)
                && LoginTable.lostChange(image) == null
                && LoginTable.usersLostAt(image) == null;
    }

    /**
     * Returns the copy to carry of a stored document that leaves no copy of the present user, joined with any that is
     * carried already; null if none is needed.
     */
    @Nullable
    Document carriedCopyOf(Record record) {
        if (retention.documentsMax() == 0 || !(own.isUndelivered(record) || custody.mustCarry(record))) {
            return null;
        }
        Record earlier =
                givenUp.contains(new GivenUp(record.key(), HiddenKeys.CARRIED)) ? null : stored.carried(record.key());
        Document copy = record.document();
        if (earlier != null) {
            copy.mergeStored(earlier.document());
        }
        return copy;
    }

    /** Returns the copy to retain as {@link #copyOf} does, whether or not the document is delivered. */
    Document retain(Pending pending, Record record) {
        Record earlier = earlierCopy(pending);
        Document copy = earlier == null ? record.document() : earlier.document();
        Change.Evict evicted = pending.evicted();
        if (evicted != null && evicted.carried() != null) {
            // The transaction has evicted the document before, and one commit retains only one copy of it.
            copy.mergeStored(evicted.carried().record().document());
        }
        if (earlier != null) {
            // Each event keeps its first commit, which tells which user has written it, and whether it is delivered.
            copy.mergeStored(record.document());
        } else if (isBelowLimit()) {
            added++;
        } else {
            throw new IbidException(
                    ErrorCode.QUERY_EXECUTION,
                    "EVICT from " + pending.key.collection() + " would retain more than " + retention.documentsMax()
                            + " evicted documents whose changes no remote peer has yet (evict_unsynced_documents_max), so it evicted nothing."
                            + " Sync first, evict fewer documents or raise the setting; with 0, EVICT discards unsynced changes");
        }
        return copy;
    }

    /** Carried copies have their own bound, so they never make an eviction fail. */
    private boolean isBelowLimit() {
        if (countOfUsers == null && stored.count() + added >= retention.documentsMax()) {
            countOfUsers = stored.countOfUsers();
        }
        return countOfUsers == null || countOfUsers + added < retention.documentsMax();
    }

    /** Whether evicting the document discards its undelivered blobs, which is so if no copy of it can be retained. */
    boolean discardsContents(Pending pending) {
        return retention.delivery().isExpected(pending.key.collection())
                ? retention.documentsMax() == 0
                : !References.of(pending.base).isEmpty();
    }

    /** Whether no remote peer can need the blob once a change of this store has dropped its token. */
    private boolean endsWithToken(UndeliveredBlobTable.Entry content) {
        DeliveryStatus delivery = retention.delivery();
        return !delivery.isExpected(content.document().collection()) || !delivery.mayHaveLeft(content.commit());
    }

    /**
     * Returns the removals of the undelivered blobs whose tokens the transaction has dropped, if no remote peer can
     * need them.
     */
    List<SidePut> droppedContents(Pending pending) {
        Record after = pending.isChanged() ? pending.record(image) : earlierCopy(pending);
        Set<AttachmentId> before = References.of(pending.base);
        return new UndeliveredBlobTable(image)
                .of(pending.key).stream()
                        .filter(entry -> before.contains(entry.id())
                                && entry.version().isDroppedBy(after, entry.id())
                                && endsWithToken(entry))
                        .flatMap(entry -> entry.removals().stream())
                        .toList();
    }

    /** Whether the stored document, as the transaction sees it, has a change that a remote peer still needs. */
    boolean isUndelivered(Pending pending) {
        return pending.isChanged()
                ? retention.delivery().isExpected(pending.key.collection()) && !pending.isLocalSeed(image)
                : isStoredUndelivered(pending);
    }

    /** Returns the present user's copy that an earlier eviction of the document has retained; null for none. */
    @Nullable
    Record earlierCopy(Pending pending) {
        Change.Evict evicted = pending.evicted();
        if (evicted != null && evicted.retained() != null) {
            return evicted.retained().record();
        }
        Record copy = stored.get(pending.key);
        return copy == null || givenUp.contains(new GivenUp(pending.key, stored.presentUser())) ? null : copy;
    }

    /** Whether the document had an undelivered change before the transaction. */
    boolean isStoredUndelivered(Pending pending) {
        return pending.base != null && own.isUndelivered(pending.base);
    }

    /** Whether such a change is the present user's. */
    boolean hasStoredWork(Pending pending) {
        return isStoredUndelivered(pending) && !isOfEarlierUsers(pending);
    }

    /**
     * Returns the hidden copy that a write of the document continues from, so that it needs no new author; null for
     * none. A copy that a login has hidden, or that an earlier user has left, must not show its values that way.
     */
    @Nullable
    Record continuedCopy(Pending pending) {
        Change.Evict evicted = pending.evicted();
        boolean isPurged = evicted == null && (pending.eviction == null || pending.eviction.commit() == 0);
        if (!pending.stub().expectsRewrite() || isPurged) {
            return null;
        }
        DocumentKey key = pending.key;
        boolean mayRead = LoginTable.presentPermissions(image).mayRead(key.collection(), key.id());
        Record delivered = stored.deliveredCopy(key);
        return Stream.of(
                        mayRead || stored.suspension(presentUser(), key) == null ? earlierCopy(pending) : null,
                        evicted != null
                                        && evicted.keep() != null
                                        && evicted.keep().hasCopy()
                                ? pending.base
                                : null,
                        delivered != null && (mayRead || isOfPresentUser(delivered)) ? delivered : null)
                .filter(copy -> copy != null && Keeper.isContinued(pending.stub(), copy))
                .findFirst()
                .orElse(null);
    }

    private boolean isOfPresentUser(Record deliveredCopy) {
        DeliveredEviction entry = stored.delivered(deliveredCopy.key());
        String author = entry == null ? null : entry.author();
        return deliveredCopy.commit() > LoginTable.presentSince(image)
                && (author == null || new LocalAuthors(image).isPresent(author));
    }

    /** Returns the side put that suspends the present user's copy, whose changes end at this commit. */
    SidePut suspension(DocumentKey key, long upTo, boolean wasVisible) {
        Suspension earlier = stored.suspension(stored.presentUser(), key);
        long after = Math.min(retention.delivery().settledUpTo(key), Math.max(0, upTo - 1));
        return new Suspension(earlier == null ? after : Math.min(after, earlier.after()), upTo, wasVisible)
                .put(image, stored.presentUser(), key);
    }

    // ---- discarding

    /** Whether the stored document, or the present user's copy of it, has a change that a remote peer has rejected. */
    boolean isRefused(Pending pending) {
        Record newest = newest(pending);
        return newest != null
                && retention.delivery().isExpected(pending.key.collection())
                && retention.delivery().refusal(newest) != null;
    }

    /** Returns a filter for the blobs whose tokens belong to a user's undelivered changes of the document. */
    Predicate<UndeliveredBlobTable.Entry> addedByChanges(Pending pending, int user) {
        if (user == presentUser()) {
            Record newest = newest(pending);
            return content -> newest != null && retention.delivery().awaitsToken(stored, newest, content);
        }
        // Acknowledgements pass the commits of other users, so only the suspension tells where their changes begin.
        Suspension suspension = user < 0 ? null : stored.suspension(user, pending.key);
        return content -> suspension != null && content.commit() > suspension.after();
    }

    private @Nullable Record newest(Pending pending) {
        return pending.base == null ? stored.get(pending.key) : pending.base;
    }

    int presentUser() {
        return stored.presentUser();
    }

    /**
     * Returns the number of the user with this id, or of the present user for null; -1 if the store does not know that
     * user.
     */
    int user(@Nullable String id) {
        return id == null
                ? presentUser()
                : LoginTable.users(image).stream()
                        .filter(user -> user.id().equals(id))
                        .mapToInt(LoginTable.User::number)
                        .findAny()
                        .orElse(-1);
    }

    /** Whether giving up the user's work on the document would discard changes of others that no server has. */
    boolean isMergedWithUnconfirmed(Pending pending, int user) {
        DeliveryStatus delivery = retention.delivery();
        long confirmedUpTo = Math.max(delivery.settledUpTo(pending.key), delivery.keptForReviewUpTo(pending.key));
        if (user == presentUser()
                && pending.base != null
                && hasStoredWork(pending)
                && (endsWithUnconfirmedArrival(pending)
                        || custody.hasUnconfirmedChangesOfOthers(pending.base, user, confirmedUpTo))) {
            return true;
        }
        Record copy = user < 0 ? null : stored.get(user, pending.key);
        if (copy == null) {
            return false;
        }
        // Acknowledgements pass a copy while its user is away, and only the present user's is listed as refused.
        Suspension suspension = stored.suspension(user, pending.key);
        if (suspension != null && (user != presentUser() || !isRefused(pending))) {
            confirmedUpTo = Math.min(confirmedUpTo, suspension.after());
        }
        return custody.hasUnconfirmedChangesOfOthers(copy, user, confirmedUpTo);
    }

    /** See {@link Custody#endsWithUnconfirmedArrival}. */
    boolean endsWithUnconfirmedArrival(Pending pending) {
        return pending.base != null && custody.endsWithUnconfirmedArrival(pending.base);
    }

    /** Drops the user's stored copy. Returns whether there was one. */
    boolean giveUp(DocumentKey key, int user) {
        Record copy = user < 0 ? null : stored.get(user, key);
        if (copy == null || !givenUp.add(new GivenUp(key, user))) {
            return false;
        }
        Suspension suspension = stored.suspension(user, key);
        long settled = retention.delivery().settledUpTo(key);
        lose(key, suspension == null ? settled : Math.min(settled, suspension.after()), copy.commit());
        return true;
    }

    /** Whether the stored document is only this user's copy, which a login has shown to a later user. */
    boolean isShownCopy(Pending pending, int user) {
        Record copy = stored.get(user, pending.key);
        return copy != null
                && pending.base != null
                && !pending.isChanged()
                && pending.evicted() == null
                && copy.vv().equals(pending.base.vv())
                && image.identity()
                        .storeId()
                        .equals(ChangeValue.of(image, pending.base).origin(image.names()));
    }

    /** Drops the carried copy. Returns whether there was one. */
    boolean giveUpCarried(DocumentKey key) {
        return stored.carried(key) != null && givenUp.add(new GivenUp(key, HiddenKeys.CARRIED));
    }

    /** Notes that the undelivered changes of the stored document, if it has any, are discarded. */
    void discardStored(Pending pending) {
        if (pending.base != null && own.isUndelivered(pending.base)) {
            lose(pending.key, retention.delivery().settledUpTo(pending.key), pending.base.commit());
        }
    }

    private void lose(DocumentKey key, long after, long upTo) {
        if (upTo > 0 && retention.delivery().isExpected(key.collection())) {
            lost.add(new LostRange(LostCommits.Reason.GIVEN_UP, Math.min(after, upTo - 1), upTo, key));
        }
    }

    /** Returns the write that fails the waits for the discarded work, if there is any. */
    List<SidePut> lostCommits() {
        return lost.isEmpty() ? List.of() : List.of(LostCommits.addition(image.snapshot(), lost));
    }

    /**
     * Whether a blob is a user's work. A blob without an author belongs to the present user, and to any user whose copy
     * refers to it.
     *
     * @param userId null for the present user
     */
    boolean isOf(@Nullable String userId, UndeliveredBlobTable.Entry content) {
        int user = user(userId);
        if (!content.author().isEmpty()) {
            return userId == null ? user(content.author()) == user : userId.equals(content.author());
        }
        return user == presentUser()
                || (user >= 0
                        && References.of(stored.get(user, content.document())).contains(content.id()));
    }

    /**
     * Returns the removals of the document's undelivered blobs that match, except those that another user's version
     * refers to.
     */
    List<SidePut> contentRemovals(DocumentKey key, int user, Predicate<UndeliveredBlobTable.Entry> isMeant) {
        Set<AttachmentId> ofOthers = HiddenCopies.references(stored.copies(key).stream()
                .filter(copy -> copy.user() != user && !givenUp.contains(new GivenUp(key, copy.user())))
                .toList());
        if (user != presentUser() && !isShownCopy(Pending.load(image, key), user)) {
            ofOthers.addAll(References.of(image.record(key)));
        }
        List<SidePut> removals = new ArrayList<>();
        for (UndeliveredBlobTable.Entry entry : new UndeliveredBlobTable(image).of(key)) {
            if (isMeant.test(entry) && !ofOthers.contains(entry.id())) {
                removals.addAll(entry.removals());
                lose(key, entry.commit() - 1, entry.commit());
            }
        }
        return removals;
    }

    /** @param isChanged whether the transaction also writes or evicts the document */
    List<Change.DocumentChange> releases(Keeper keeper, Predicate<DocumentKey> isChanged) {
        if (givenUp.isEmpty()) {
            return List.of();
        }
        SortedMap<DocumentKey, List<Integer>> users = new TreeMap<>();
        givenUp.forEach(copy ->
                users.computeIfAbsent(copy.key(), first -> new ArrayList<>()).add(copy.user()));
        List<Change.DocumentChange> releases = new ArrayList<>();
        users.forEach((key, numbers) -> {
            long deliveredUpTo = numbers.stream()
                    .map(user -> stored.suspension(user, key))
                    .filter(Objects::nonNull)
                    .mapToLong(Suspension::after)
                    .min()
                    .orElse(Long.MAX_VALUE);
            // One change records a document once, and the stored version has the newer deliveries.
            boolean isKeptWithStored = isChanged.test(key) && image.record(key) != null;
            boolean keeps = !isKeptWithStored && !numbers.contains(HiddenKeys.CARRIED);
            releases.add(new Change.Release(
                    key, numbers, !isChanged.test(key), keeps ? keeper.ofGivenUp(key, deliveredUpTo) : null));
        });
        return releases;
    }
}
