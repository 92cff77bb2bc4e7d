package io.ibid.core.store.decision;

import io.ibid.core.auth.HeldSets;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Rules;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DocumentBounds;
import io.ibid.core.crdt.Known;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.hidden.Custody;
import io.ibid.core.store.hidden.DeliveryStatus;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.MergeMarks;
import io.ibid.core.store.hidden.Suspension;
import io.ibid.core.store.hidden.WriteRightsHistory;
import io.ibid.core.store.image.Absences;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.LoginTable.ReadRules;
import io.ibid.core.store.image.LoginTable.User;
import io.ibid.core.store.image.SetTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The steps that bring a device's store in line with a login, in the order in which they run. Each step compares the
 * login with the {@link LoginTable} and records its result in the same change, so the next login finishes a step that a
 * crash has interrupted. No step discards undelivered work, regardless of {@code evict_unsynced_documents_max}. See
 * docs/reference/permissions.md.
 *
 * <p>The steps run under the write lock.
 */
public final class LoginDecision {
    /** One step of a sweep reads at most this many entries for each document that it may evict. */
    private static final int ENTRIES_PER_EVICTION = 50;

    private final String userId;
    private final Value.Struct credential;

    /** Returns the newest full rights, on any thread; null if the login has no sets. */
    private final @Nullable Supplier<Permissions> withSets;

    /** The full rights when the steps began. */
    private final Permissions permissions;

    private final DeliveryStatus delivery;

    public LoginDecision(
            String userId, Permissions credential, @Nullable Supplier<Permissions> withSets, DeliveryStatus delivery) {
        this.userId = userId;
        this.credential = credential.toValue();
        this.withSets = withSets;
        this.permissions = withSets == null ? credential : withSets.get();
        this.delivery = delivery;
    }

    Permissions newestRights() {
        return withSets == null ? permissions : withSets.get();
    }

    static Change write(Head head, List<SidePut> puts) {
        return puts.isEmpty() ? Change.NOTHING : head.localState(puts);
    }

    /**
     * Records a logout. Later writes belong to the next user who logs in.
     *
     * @param lastCommitMax the commits after this one belong to the next user too
     */
    public static Change logOut(Head head, long lastCommitMax) {
        long leftAt = Math.min(lastCommitMax, head.commitId());
        User user = LoginTable.present(head.image());
        return user == null || user.loggedOutAt() != LoginTable.LOGGED_IN
                ? Change.NOTHING
                : head.localState(
                        List.of(new User(user.number(), user.id(), user.permissions(), leftAt, user.setRules()).put()));
    }

    Transaction transaction(Head head) {
        return head.transaction(new WriteSettings(
                ReadSettings.SHOWN,
                /* softBytesMax= */ Long.MAX_VALUE,
                /* hardBytesMax= */ Long.MAX_VALUE,
                HintFields.NONE,
                new Retention(Long.MAX_VALUE, delivery)));
    }

    // ---- 1. the user

    /**
     * Records the user, the sets and the read rules. If another user has logged in last, the same commit hides all of that user's
     * undelivered work. If a salvage has lost the users, every login counts as a change of user, so the earlier work is
     * delivered but never shown.
     *
     * @param hasSynced whether the store knows a remote peer. If it knows none, all its documents belong to its first
     *     user
     * @param lastCommitMax the commits after this one belong to this login's user
     * @param showsFormerWork whether a later step shows a new user the hidden work that this login may read
     */
    public Change switchUser(
            Head head, boolean hasSynced, long lastCommitMax, SetsUpdate sets, boolean showsFormerWork) {
        Image image = head.image();
        List<SidePut> puts = new ArrayList<>();
        User former = LoginTable.present(image);
        User unknown = unknownUser(image);
        if (unknown != null) {
            former = unknown;
            puts.addAll(List.of(unknown.put(), LoginTable.putUsersLostAt(null)));
        }
        if (former == null ? hasSynced : !former.rules().equals(permissions.toValue())) {
            puts.add(WriteRightsHistory.addPresent(image));
        }
        if (former == null || former.id().equals(userId)) {
            User user = user(LoginTable.presentNumber(image), LoginTable.LOGGED_IN);
            if (!user.equals(former)) {
                puts.add(user.put());
            }
            ReadRules rules = LoginTable.readRules(image);
            if (rules != null && rules.rules().equals(readRules())) {
                puts.addAll(setPuts(image, spareIfSafe(image, sets), SetMembers.EMPTY));
            } else {
                puts.addAll(spareIfSafe(image, sets).forPresentUser(image, SetMembers.EMPTY));
                puts.add(rulesSince(
                        rules == null && !hasSynced ? 0 : head.commitId(), rules != null && rules.hidesFormerUser()));
            }
            return keepForbiddenSeedsLocal(head, puts);
        }
        long leftAt = Math.min(former.loggedOutAt(), Math.min(lastCommitMax, head.commitId()));
        puts.add(LoginTable.putFormerWorkDue(showsFormerWork));
        return changeUser(head, former, leftAt, LoginTable.LOGGED_IN, sets, puts);
    }

    /** Returns the change that writes the puts, and keeps the seeds local that this login may not deliver. */
    private Change keepForbiddenSeedsLocal(Head head, List<SidePut> puts) {
        List<DocumentKey> seeds =
                ForbiddenSeeds.find(head.newest(), delivery, permissions, LoginTable.presentSince(head.image()));
        if (seeds.isEmpty()) {
            return write(head, puts);
        }
        Transaction transaction = transaction(head);
        seeds.forEach(transaction::keepSeedLocal);
        puts.forEach(transaction::put);
        return transaction.sealAsCommit();
    }

    /** An incomplete set must spare no document while some may be the former user's. */
    private static SetsUpdate spareIfSafe(Image image, SetsUpdate sets) {
        ReadRules rules = LoginTable.readRules(image);
        return rules != null && rules.hidesFormerUser() ? sets.asComplete() : sets;
    }

    /** Records newer sets of the present login. */
    public Change updateSets(Head head, SetsUpdate sets) {
        return write(head, setPuts(head.image(), spareIfSafe(head.image(), sets), SetMembers.EMPTY));
    }

    List<SidePut> setPuts(Image image, SetsUpdate sets, SetMembers swept) {
        List<SidePut> puts = new ArrayList<>(sets.forPresentUser(image, swept));
        ReadRules rules = LoginTable.readRules(image);
        if (rules != null && rules.isSwept() && !permissions.readsEverything() && sets.needsFullSweep(image)) {
            // With lost rows, nothing tells which of the user's own documents were readable.
            long since = SetTable.isDamaged(image) ? image.head().commit() : rules.since();
            puts.add(new ReadRules(rules.rules(), since, false).put());
        }
        return puts;
    }

    /**
     * Returns the user who replaces the present one after a salvage has lost the users, or null. Any login that may
     * write a document sends this user's copy of it. A regional server, whose id is empty, has no users to tell apart.
     */
    private @Nullable User unknownUser(Image image) {
        Long lostAt = userId.isEmpty() ? null : LoginTable.usersLostAt(image);
        return lostAt == null
                ? null
                : new User(LoginTable.presentNumber(image), LoginTable.UNKNOWN_USER, Permissions.ALL.toValue(), lostAt);
    }

    /** Repeats the change of user that a salvage has lost, if there is one. This precedes every other step. */
    public static Change repeatLostChange(Head head, DeliveryStatus delivery) {
        Image image = head.image();
        User user = LoginTable.lostChange(image);
        User former = LoginTable.present(image);
        if (user == null || former == null) {
            return Change.NOTHING;
        }
        List<SidePut> puts = new ArrayList<>(List.of(LoginTable.putLostChange(null)));
        Permissions full = LoginTable.permissionsOf(image, user);
        boolean hasSets = user.setRules() != null;
        SetsUpdate sets = hasSets
                ? new SetsUpdate(
                        new SetTable.State(HeldSets.NONE.changedTo(full.members(), 0), List.of()), SetMembers.EMPTY)
                : SetsUpdate.NONE;
        return new LoginDecision(
                        user.id(), Permissions.parse(user.permissions()), hasSets ? () -> full : null, delivery)
                .changeUser(head, former, LoginTable.presentSince(image), user.loggedOutAt(), sets, puts);
    }

    /**
     * Hides the former user's work, and makes this login's user the present one.
     *
     * @param leftAt the former user's last commit
     * @param loggedOutAt the last commit of this login's user, or {@link LoginTable#LOGGED_IN}
     */
    private Change changeUser(
            Head head, User former, long leftAt, long loggedOutAt, SetsUpdate sets, List<SidePut> puts) {
        Image image = head.image();
        Transaction transaction = transaction(head);
        hideWork(head, transaction, leftAt);
        ForbiddenSeeds.find(head.newest(), delivery, permissions, leftAt).forEach(transaction::keepSeedLocal);

        int number = chooseNumber(image, former, puts);
        puts.add(user(number, loggedOutAt).put());
        puts.addAll(sets.forNextUser(image, number));
        puts.add(LoginTable.presentNumber(number));
        puts.add(LoginTable.presentSince(leftAt));
        puts.add(Absences.of(image, former.number()).leaving(head.commitId()).put(former.number()));
        puts.add(absencesOf(image, number).returning(leftAt).put(number));
        // A sweep is needed even under equal rules, because the former user may have written documents that these rules
        // do not let anybody read.
        puts.add(rulesSince(head.commitId(), /* hidesFormerUser= */ true));
        puts.forEach(transaction::put);
        // The change is always a commit, so that the next user's statements never return a commit id of the former one.
        return transaction.sealAsCommit();
    }

    /** @param number this login's, which may have belonged to a user who is removed */
    private Absences absencesOf(Image image, int number) {
        Absences stored = Absences.of(image, number);
        if (new HiddenCopies(image).hasCopies(number)) {
            return stored;
        }
        User known = LoginTable.user(image.snapshot(), number);
        return known != null && known.id().equals(userId) ? stored.withoutLaterStays() : Absences.ALWAYS;
    }

    /** Returns whether this login may see all that the store shows, even if none of its steps has run. */
    public boolean hidesNothing(Image image, SetsUpdate sets) {
        User former = LoginTable.present(image);
        ReadRules rules = LoginTable.readRules(image);
        return (former == null || former.id().equals(userId))
                && LoginTable.lostChange(image) == null
                && unknownUser(image) == null
                && (permissions.readsEverything()
                        || (rules != null
                                && rules.isSwept()
                                && rules.rules().equals(readRules())
                                && !narrowsReading(image, sets)));
    }

    private boolean narrowsReading(Image image, SetsUpdate sets) {
        SetMembers lost = LossSweep.dueIn(image).plus(sets.losses(image));
        Rules read = permissions.read();
        return sets.needsFullSweep(image)
                || read.collections().stream()
                        .anyMatch(collection ->
                                !read.dependingOn(lost, collection).isEmpty());
    }

    private SidePut rulesSince(long commit, boolean hidesFormerUser) {
        boolean isSwept = permissions.readsEverything();
        return new ReadRules(readRules(), commit, isSwept, hidesFormerUser && !isSwept).put();
    }

    private User user(int number, long loggedOutAt) {
        return new User(number, userId, credential, loggedOutAt, withSets == null ? null : permissions.toValue());
    }

    /** @param leftAt the former user's last commit */
    private void hideWork(Head head, Transaction transaction, long leftAt) {
        HiddenCopies retained = head.newest().retained();
        retained.forEachCopy(retained.presentUser(), copy -> {
            transaction.suspendCopy(copy, retained.suspension(retained.presentUser(), copy.key()));
            return true;
        });
        OwnChanges own = new OwnChanges(head.newest(), delivery);
        own.forEachUndelivered(record -> {
            if (own.hasUndeliveredUpTo(record, leftAt)) {
                transaction.hide(record.key(), false);
            }
            return true;
        });
    }

    /**
     * Returns the number of a returning user, or else a free number. Removes the other users who have no copy left, and no
     * valid permit under which a restored server could get their work again.
     */
    private int chooseNumber(Image image, User former, List<SidePut> puts) {
        HiddenCopies retained = new HiddenCopies(image);
        SortedSet<Integer> taken = new TreeSet<>(List.of(former.number()));
        List<Integer> removed = new ArrayList<>();
        int number = -1;
        for (User user : LoginTable.users(image)) {
            if (user.number() == former.number()) {
                continue;
            }
            if (user.id().equals(userId)) {
                number = user.number();
            } else if (retained.hasCopies(user.number())
                    || !delivery.keeping().permits().of(user.id()).isEmpty()) {
                taken.add(user.number());
            } else {
                puts.add(user.removal());
                removed.add(user.number());
            }
        }
        if (number < 0) {
            do {
                number++;
            } while (taken.contains(number) || retained.hasCopies(number));
        }
        for (int other : removed) {
            if (other != number) {
                puts.addAll(SetTable.members(image, other).changeTo(image, SetMembers.EMPTY));
            }
        }
        return number;
    }

    // ---- 2. forbidden documents

    void hide(Transaction transaction, ChangeEntry entry) {
        // With unknown scopes, a server may have acknowledged the commit without getting the document.
        transaction.hide(entry.key(), entry.origin() == null && !delivery.knowsScopes());
    }

    private Value readRules() {
        return permissions.readsEverything()
                ? Value.TRUE
                : permissions.toValue().get("read");
    }

    /**
     * Evicts the documents that the login may not read, some at each step. The getters are valid after a step is
     * decided.
     */
    public final class Sweep {

        private @Nullable ChangeEntry position;
        private long evicted;
        private boolean isAtEnd;
        private boolean mayLeaveBlobs;

        private boolean wasDue;

        private Sweep() {}

        /** Returns whether the store has needed this sweep. */
        public boolean wasDue() {
            return wasDue;
        }

        /** Returns whether the last step has ended the scan. */
        public boolean isAtEnd() {
            return isAtEnd;
        }

        /** Returns how many documents the steps have evicted. */
        public long evicted() {
            return evicted;
        }

        /**
         * Returns whether blobs of forbidden documents may be left, also of documents that were evicted before this
         * login.
         */
        public boolean mayLeaveBlobs() {
            return mayLeaveBlobs;
        }

        public Change step(Head head) {
            ReadRules rules = Objects.requireNonNull(LoginTable.readRules(head.image()));
            wasDue = !rules.isSwept();
            mayLeaveBlobs = wasDue && rules.since() > 0;
            Transaction transaction = transaction(head);
            isAtEnd = rules.isSwept() || evictNext(head, transaction, rules.since());
            return transaction.seal();
        }

        /**
         * Records a complete sweep. The caller deletes the blobs first, so that after a crash the next login deletes
         * them again.
         *
         * @param newest the sets by which the steps may have spared documents
         */
        public Change end(Head head, SetsUpdate newest) {
            ReadRules rules = Objects.requireNonNull(LoginTable.readRules(head.image()));
            List<SidePut> puts =
                    setPuts(head.image(), isAtEnd ? newest : spareIfSafe(head.image(), newest), SetMembers.EMPTY);
            if (isAtEnd && !rules.isSwept() && !newest.needsFullSweep(head.image())) {
                puts.add(new ReadRules(rules.rules(), rules.since(), true).put());
            }
            return write(head, puts);
        }

        /** Returns whether the scan has reached its end. */
        private boolean evictNext(Head head, Transaction transaction, long since) {
            StoreThreshold batch = StoreThreshold.FORBIDDEN_EVICTION_DOCUMENTS;
            long evictedBefore = evicted;
            HoldingRights rights = new HoldingRights(head.image(), newestRights());
            ChangeEntry from = position;
            SortedSet<String> restricted = new TreeSet<>(head.image().existing(null));
            restricted.removeIf(permissions::mayReadAll);
            try (ChangeScan scan = head.newest()
                    .changes(restricted, from == null ? 0 : from.commit(), from == null ? null : from.key())) {
                for (long read = 0; read < ENTRIES_PER_EVICTION * batch.value(); read++) {
                    ChangeEntry entry = scan.next();
                    if (entry == null) {
                        return true;
                    }
                    position = entry;
                    Record record = entry.evicted() || mayStay(entry, since, rights) ? null : head.record(entry.key());
                    if (record != null) {
                        hide(transaction, entry);
                        if (batch.isReachedBy(++evicted - evictedBefore)) {
                            break;
                        }
                    }
                }
            }
            return false;
        }

        /**
         * Returns whether a document stays visible. Besides the readable ones, two kinds stay: those that the user has
         * written under the present rules, which reveal nothing, and those of a local collection, which exist nowhere
         * else.
         */
        private boolean mayStay(ChangeEntry entry, long since, HoldingRights rights) {
            DocumentKey key = entry.key();
            return !DocumentKey.isOfUsers(key.collection())
                    || rights.covers(key)
                    || (entry.origin() == null && (entry.commit() > since || delivery.isLocal(key.collection())));
        }
    }

    public Sweep sweep() {
        return new Sweep();
    }

    public LossSweep lossSweep() {
        return new LossSweep(this, delivery);
    }

    // ---- 3. the user's own hidden documents

    /**
     * Shows the documents again that a login has hidden from this user, some at each step. Their copies stay until they
     * are delivered.
     */
    public final class Restore {

        private @Nullable DocumentKey position;

        private Restore() {}

        /** Returns {@link Change#NOTHING} if no document is left. */
        public Change step(Head head) {
            Image image = head.image();
            HiddenCopies retained = new HiddenCopies(image);
            int user = retained.presentUser();
            // A gain that is not stored yet would leave no loss to sweep after a crash.
            Permissions recorded = LoginTable.presentPermissions(image);
            List<Change.DocumentChange> writes = new ArrayList<>();
            List<SidePut> puts = new ArrayList<>();
            List<SidePut> marks = new ArrayList<>();
            Custody custody = new Custody(image, delivery);
            retained.forEachSuspension(user, position, suspended -> {
                DocumentKey key = suspended.key();
                position = key;
                Suspension was = suspended.suspension();
                Record copy = was.wasVisible() && maySee(recorded, key) && maySee(newestRights(), key)
                        ? retained.get(key)
                        : null;
                if (copy != null) {
                    Pending stored = Pending.load(image, key);
                    Delta delta = copy.document().extract(Known.NOTHING);
                    if (stored.base == null || DocumentBounds.fits(stored.base.document(), delta)) {
                        writes.add(new Change.Write(key, () -> delta, null, stored.stub(), null));
                        if (stored.base != null && custody.endsWithUnconfirmedArrival(stored.base)) {
                            marks.add(MergeMarks.put(image, key, head.commitId() + 1));
                        }
                    }
                    puts.add(new Suspension(was.after(), was.upTo(), false).put(image, user, key));
                }
                return copy == null || !StoreThreshold.FORBIDDEN_EVICTION_DOCUMENTS.isReachedBy(puts.size());
            });
            puts.addAll(marks);
            return puts.isEmpty()
                    ? Change.NOTHING
                    : new Change.Local(
                            head.tick(),
                            writes,
                            puts,
                            head.effects(image.identity().epoch()));
        }
    }

    public Restore restore() {
        return new Restore();
    }

    private boolean maySee(Permissions rights, DocumentKey key) {
        return rights.mayRead(key.collection(), key.id()) || delivery.isLocal(key.collection());
    }
}
