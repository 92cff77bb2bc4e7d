package io.ibid.core.removal;

import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.Dot;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.SetsUnavailableException;
import io.ibid.core.query.data.Row;
import io.ibid.core.removal.UnitAuthors.AuthorLogin;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.record.DocumentKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Finds the forbidden self-grants of one unit. A <em>self-grant</em> is a change by which a document gives its author's
 * sets a further value, now or later. It is forbidden if the author may not write the document without it.
 *
 * <p>All self-grants are first left out, and then admitted one author at a time until no further one is permitted. So no
 * two can justify each other. Used once, under the write lock.
 */
final class SelfGrantRule {
    private static final Logger log = Logs.of(SelfGrantRule.class);

    private final Head head;
    private final AuthorSets sets;
    private final ReviewedDocuments documents;
    private final SortedSet<DocumentKey> keys;
    private final Map<String, UserChanges> byUser = new TreeMap<>();

    /** What one user has written in the unit. Invariant: the written documents include those with self-grants. */
    private static final class UserChanges {
        private final Set<DocumentKey> written = new LinkedHashSet<>();
        private final Set<DocumentKey> pending = new LinkedHashSet<>();
        private final Set<DocumentKey> admitted = new TreeSet<>();
        /** The newest of the logins under which the user has written. */
        private AuthorLogin author;

        private Dot lastEvent = Dot.ZERO;

        UserChanges(AuthorLogin author) {
            this.author = author;
        }

        void add(DocumentKey key, Dot event, AuthorLogin under) {
            written.add(key);
            lastEvent = Dot.max(lastEvent, event);
            author = under.login().lastMs() > author.login().lastMs() ? under : author;
        }

        String user() {
            return author.login().user();
        }
    }

    SelfGrantRule(Head head, AuthorSets sets, ReviewedDocuments documents) {
        this.head = head;
        this.sets = sets;
        this.documents = documents;
        this.keys = new TreeSet<>(documents.keys());
    }

    /**
     * Returns the authors of the forbidden self-grants in each document.
     *
     * @param sendingUser null if the sender's own right does not cover all documents
     */
    SortedMap<DocumentKey, List<AuthorLogin>> findForbidden(@Nullable String sendingUser) {
        SortedMap<DocumentKey, List<AuthorLogin>> forbidden = new TreeMap<>();
        int unattributed = attributeEvents();
        if (unattributed == 0 && byUser.keySet().stream().allMatch(user -> user.equals(sendingUser))) {
            return forbidden; // the session has checked the sender's own rights before the unit
        }
        List<UserChanges> users = new ArrayList<>(byUser.values());
        users.sort(Comparator.comparing(changes -> changes.lastEvent));
        users.forEach(changes -> evaluate(changes, this::findSelfGrants));
        for (int before = Integer.MAX_VALUE; pendingCount() < before; ) {
            before = pendingCount();
            users.forEach(changes -> evaluate(changes, this::admitPermitted));
        }
        for (UserChanges changes : users) {
            if (!changes.written.containsAll(changes.pending)
                    || !Collections.disjoint(changes.pending, changes.admitted)) {
                throw new AssertionError("user " + changes.user() + " has written " + changes.written + ", of which "
                        + changes.pending + " are forbidden and " + changes.admitted + " are admitted");
            }
            changes.pending.forEach(key ->
                    forbidden.computeIfAbsent(key, absent -> new ArrayList<>()).add(changes.author));
        }
        return forbidden;
    }

    private int pendingCount() {
        return byUser.values().stream()
                .mapToInt(changes -> changes.pending.size())
                .sum();
    }

    /** Returns the number of events whose author is unknown or has no sets. */
    private int attributeEvents() {
        int unattributed = 0;
        for (DocumentKey key : documents.keys()) {
            for (Dot event : documents.merged(key).events()) {
                AuthorLogin author = documents.authorOf(key, event);
                if (author == null || !author.login().hasSets()) {
                    unattributed++;
                } else {
                    byUser.computeIfAbsent(author.login().user(), user -> new UserChanges(author))
                            .add(key, event, author);
                }
            }
        }
        return unattributed;
    }

    /** One author's invalid sets must not block the carrier. A failure of the store fails the unit, which comes again. */
    private static void evaluate(UserChanges changes, Consumer<UserChanges> step) {
        try {
            step.accept(changes);
        } catch (SetsUnavailableException failure) {
            if (failure.code() == ErrorCode.STORE_BACKEND
                    || failure.code() == ErrorCode.STORE_CORRUPT
                    || failure.code() == ErrorCode.STORE_CLOSED) {
                throw failure;
            }
            log.warn(
                    "The changes of user {} pass without a check for self-grants: {}",
                    changes.user(),
                    failure.getMessage());
            changes.pending.clear();
        }
    }

    private void findSelfGrants(UserChanges changes) {
        Membership membership = sets.membership(changes.author.login());
        if (membership == null) {
            return;
        }
        List<DocumentKey> relevant = changes.written.stream()
                .filter(key -> membership.template().collections().contains(key.collection()))
                .filter(key -> hasEffect(
                        changes,
                        key,
                        (without, with) -> without == null
                                || membership.template().readsDifference(key.collection(), without, with)))
                .toList();
        if (relevant.isEmpty()) {
            return;
        }
        // A document gives a value to a chained set only through a value of an earlier set, which the unit may change.
        FilledSets before = sets.atHead(changes.author.login());
        FilledSets after = before.assuming(head.newest(), keys, key -> documents.without(key, Collections.emptySet()));
        for (DocumentKey key : relevant) {
            if (hasEffect(
                    changes,
                    key,
                    (without, with) -> Stream.of(after, before)
                            .anyMatch(earlier -> earlier.givesMore(key.collection(), without, with, head.wallMs())))) {
                changes.pending.add(key);
            }
        }
    }

    private interface RowEffect {
        boolean holds(@Nullable Row without, Row with);
    }

    /** Tests the user's change beside those of the others, and also alone, since theirs may be undone. */
    private boolean hasEffect(UserChanges changes, DocumentKey key, RowEffect effect) {
        Set<String> others = usersWith(other -> other != changes && other.written.contains(key));
        return hasEffectWithout(Collections.emptySet(), changes, key, effect)
                || (!others.isEmpty() && hasEffectWithout(others, changes, key, effect));
    }

    private boolean hasEffectWithout(Set<String> others, UserChanges changes, DocumentKey key, RowEffect effect) {
        Row with = documents.without(key, others);
        Set<String> all = new TreeSet<>(others);
        all.add(changes.user());
        return with != null && effect.holds(documents.without(key, all), with);
    }

    /** The user's own other changes do not count against him: he may have handed his rights over after using them. */
    private void admitPermitted(UserChanges changes) {
        if (changes.pending.isEmpty()) {
            return;
        }
        Permissions rights = sets.atHead(changes.author.login())
                .assuming(
                        head.newest(),
                        keys,
                        key -> documents.without(
                                key,
                                usersWith(other -> other == changes
                                        ? other.written.contains(key) && !other.admitted.contains(key)
                                        : other.pending.contains(key))))
                .full();
        for (DocumentKey key : List.copyOf(changes.pending)) {
            if (rights.mayWrite(key.collection(), key.id())) {
                changes.pending.remove(key);
                changes.admitted.add(key);
            }
        }
    }

    private Set<String> usersWith(Predicate<UserChanges> test) {
        Set<String> users = new TreeSet<>();
        byUser.values().stream().filter(test).forEach(changes -> users.add(changes.user()));
        return users;
    }
}
