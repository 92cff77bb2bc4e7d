package io.ibid.core.removal;

import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.DocumentBounds;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.Mistake;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.membership.Membership;
import io.ibid.core.removal.UnitAuthors.AuthorLogin;
import io.ibid.core.store.change.Apply;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;

/**
 * Decides one unit at a server, and adds the undo of what the {@link SelfGrantRule} forbids to the same change. The
 * holder of the write lock uses it, and then the loop.
 */
public final class SelfGrantReview {
    private static final Logger log = Logs.of(SelfGrantReview.class);

    private final PeerKey sender;
    private final String sendingUser;
    private final Membership.Lookup memberships;
    private final List<Loss> losses = new ArrayList<>();
    /** The unit's newest event, which is usually the sender's own. */
    private Dot newest = Dot.ZERO;

    public SelfGrantReview(PeerKey sender, String sendingUser, Membership.Lookup memberships) {
        this.memberships = memberships;
        this.sender = sender;
        this.sendingUser = sendingUser;
    }

    /** See {@link Head#unit(IncomingUnit, Refusals)}. A unit without a collection that a set reads is scanned once. */
    public Proposal decide(Head head, IncomingUnit unit, Refusals refusals) {
        LoginLedger ledger = LoginLedger.of(head);
        Set<String> collections = ledger.collections(head.newest());
        if (collections.isEmpty()) {
            return head.unit(unit, refusals);
        }
        losses.clear();
        Map<DocumentKey, List<Integer>> positions = new LinkedHashMap<>();
        Proposal proposal = head.unit(unit, refusals, (staged, position) -> {
            newest = Dot.max(newest, staged.vv().greatest());
            if (collections.contains(staged.key().collection())) {
                positions
                        .computeIfAbsent(staged.key(), key -> new ArrayList<>(1))
                        .add(position);
            }
        });
        if (!(proposal instanceof Change.Unit change) || !change.makesCommit()) {
            return proposal;
        }
        List<SidePut> puts = new ArrayList<>(ledger.advanceEpoch(head.newest(), sender, unit.sender(), newest.actor()));
        positions
                .values()
                .forEach(all -> all.removeIf(position -> !change.accepted().get(position)));
        positions.values().removeIf(List::isEmpty);
        SortedMap<DocumentKey, Mistake> undone = new TreeMap<>();
        if (!positions.isEmpty()) {
            try {
                undone = review(head, change, positions, refusals);
            } catch (RuntimeException | OutOfMemoryError failure) {
                head.onWriteRejected();
                throw failure;
            }
        }
        puts.addAll(head.lossPuts(losses));
        puts.addAll(change.makesCommit() ? unit.sidePuts() : List.of());
        return change.undoing(undone, puts);
    }

    /** Returns the undos. A document whose vector has no room for its undo is refused, and taken out of the change. */
    private SortedMap<DocumentKey, Mistake> review(
            Head head, Change.Unit change, Map<DocumentKey, List<Integer>> positions, Refusals refusals) {
        SortedMap<DocumentKey, Mistake> undone = new TreeMap<>();
        Published state = head.newest();
        try (IncomingUnit.Deltas deltas = change.unit().open()) {
            for (int left = change.accepted().length(); left > 0; left--) {
                deltas.next();
            }
            ReviewedDocuments documents = new ReviewedDocuments(
                    positions,
                    deltas,
                    Apply.preview(state.image(), change),
                    new UnitAuthors(state, LoginLedger.of(head).index(state)));
            AuthorSets sets = new AuthorSets(head, memberships);
            // A removed user can deliver a self-grant under the signature of a neighbour who has merged it.
            boolean isSendersRight =
                    positions.keySet().stream().allMatch(change.unit().reception()::admits);
            new SelfGrantRule(head, sets, documents)
                    .findForbidden(isSendersRight ? sendingUser : null)
                    .forEach((key, authors) -> {
                        Set<String> users = new TreeSet<>();
                        authors.forEach(author -> users.add(author.login().user()));
                        Mistake mistake = documents.changesOf(
                                key,
                                users,
                                field -> authors.stream()
                                        .anyMatch(author -> sets.readsField(author.login(), key.collection(), field)));
                        if (mistake == null) {
                            return;
                        }
                        if (hasRoomToUndo(mistake, documents.merged(key).merged())) {
                            undone.put(key, mistake);
                            authors.forEach(author -> losses.add(lossOf(key, author)));
                        } else {
                            Objects.requireNonNull(positions.get(key)).forEach(change.accepted()::clear);
                            refusals.add(Refusals.Reason.BOUNDS, key);
                        }
                    });
        }
        return undone;
    }

    private static boolean hasRoomToUndo(Mistake mistake, Document merged) {
        Document result = merged.copy();
        mistake.undo(result, anyToken -> true);
        return DocumentBounds.fits(merged, result.extract(Known.NOTHING));
    }

    private Loss lossOf(DocumentKey key, AuthorLogin author) {
        String detail = "The change gave its author more rights, and the author may not write the document without it."
                + " It was made on device " + author.device() + " and delivered by " + sender
                + ". If it was rightful, let someone who may write the document repeat it."
                + " Otherwise end the author's logins with: ibid revocations create --user USER";
        return new Loss(Loss.SELF_GRANT, detail)
                .withDocument(key)
                .withUser(author.login().user());
    }

    /** Called once the unit is committed. */
    public void logUndos() {
        for (Loss loss : losses) {
            DocumentKey key = Objects.requireNonNull(loss.document());
            log.warn(
                    "Undid a change of user {} to document {} in {}. {}",
                    loss.userId(),
                    Json.write(key.id().value()),
                    key.collection(),
                    loss.detail());
        }
    }
}
