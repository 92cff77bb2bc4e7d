package io.ibid.core.store.decision;

import io.ibid.core.crdt.CounterStarts;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.DocumentBounds;
import io.ibid.core.crdt.Hint;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.Need;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.change.Repetitions;
import io.ibid.core.store.change.UnitSignatories;
import io.ibid.core.store.decision.SignedEntries.Admission;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.PlainDocument;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.Signatory;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.SeenKeys;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides a unit from another store. For each delta it checks that the delta builds on stored writes or on earlier
 * deltas, that the document is wanted, and that the delta is new. The unit is applied as a whole. Otherwise nothing is
 * applied, and a {@link Need} lists the documents that the sender must send again.
 *
 * <p>A unit may be much larger than memory, so it is scanned. Only a hash of each document is kept, to detect those
 * with several deltas. These are decided again afterwards, one document at a time with all its deltas.
 *
 * <p>Used once; confined to the holder of the write lock.
 */
final class UnitDecision {
    private static final int STORED_DOT_BYTES_MIN = 3;

    private final Head head;
    private final Image image;
    private final HiddenCopies retained;
    private final IncomingUnit unit;
    private final Repetitions repeated = new Repetitions();
    private final BitSet needed = new BitSet();
    /** Those of the needed positions whose document must come whole. */
    private final BitSet neededWhole = new BitSet();

    private final BitSet accepted = new BitSet();
    private final BitSet behind = new BitSet();
    private final BitSet absent = new BitSet();
    private final BitSet unwanted = new BitSet();
    private final Refusals refusals;
    private final SignedEntries signed;
    private final UnitSignatories signatories = new UnitSignatories();

    /** The listed documents of which a signed version was refused. Another signer's version does not replace that one. */
    private final Set<DocumentKey> refusedSigned = new TreeSet<>();

    private final LatestChanges news = new LatestChanges();
    private final long believedUpTo;
    private int late;
    private @Nullable String lastCollection;
    private Reception.Interest lastInterest = Reception.Interest.NONE;

    UnitDecision(Head head, IncomingUnit unit, Refusals refusals) {
        this.head = head;
        this.image = head.image();
        this.retained = new HiddenCopies(image);
        this.unit = unit;
        this.refusals = refusals;
        this.signed = new SignedEntries(head, unit.reception());
        this.believedUpTo = head.believedUpTo();
    }

    Proposal decide(ObjIntConsumer<IncomingUnit.Staged> observer) {
        try (IncomingUnit.Deltas deltas = unit.open()) {
            decideDeltas(deltas, observer);
            repeated.chains().forEach(chain -> decideTogether(chain, deltas));
            if (!needed.isEmpty()) {
                List<Need.Document> first = needed.stream()
                        .limit(StoreThreshold.UNIT_NEEDED_DOCUMENTS.cap(needed.cardinality()))
                        .mapToObj(position -> need(deltas.again(position).key(), neededWhole.get(position)))
                        .toList();
                return new Need(first, needed.cardinality());
            }
        }
        refusals.add(Refusals.Reason.SUBSCRIPTION, unwanted.cardinality());
        boolean makesCommit = !accepted.isEmpty() || unit.prebuilt() != null;
        if (!makesCommit && behind.isEmpty()) {
            return Change.NOTHING;
        }
        long hlc = head.tick();
        Change change = new Change.Unit(
                hlc,
                unit,
                accepted,
                repeated,
                behind,
                absent,
                signatories,
                image.version(),
                late,
                Collections.emptyMap(),
                makesCommit ? unit.sidePuts() : List.of(),
                head.effects(image.identity().epoch()));
        head.latest().add(news); // last, since a unit whose decision fails comes again
        return change;
    }

    private Need.Document need(DocumentKey key, boolean isWhole) {
        return new Need.Document(key, isWhole ? VersionVector.EMPTY : head.vv(key));
    }

    static SeenKeys<DocumentKey> seenKeys(IncomingUnit.Deltas deltas) {
        return new SeenKeys<>(
                earlier -> deltas.again(earlier).key(),
                key -> SeenKeys.hash(key.collection().hashCode(), key.id()));
    }

    /**
     * Whether a device would accept this only delta of an absent document, and not as late. Its signature, if any,
     * is verified. Records nothing.
     */
    boolean acceptsAsNew(IncomingUnit.Staged staged) {
        DocumentKey key = staged.key();
        VersionVector vv = staged.vv();
        return staged.isWhole()
                && !vv.isEmpty()
                && head.isAcceptable(vv)
                && admit(staged) == Admission.ADMITTED
                && (staged.signature() == null || signed.signatoryOf(staged, null) != null)
                && isWanted(staged)
                && fitsAbsent(staged)
                && !isLate(key, VersionVector.EMPTY, vv);
    }

    /** Whether this only delta of a stored document causes no change, repair, NEED or refusal. Records nothing. */
    boolean isRedundant(IncomingUnit.Staged staged, Record record) {
        VersionVector here = record.vv();
        return staged.vv().isAtMost(here)
                && staged.floor().isAtMost(here)
                && !needsRepair(staged.key(), here, staged.vv())
                && !signed.hasNewSignature(staged, record)
                && admit(staged) != Admission.REFUSED;
    }

    private Admission admit(IncomingUnit.Staged staged) {
        return unit.reception().admits(staged.key()) ? Admission.ADMITTED : signed.admit(staged);
    }

    private void passed(DocumentKey key) {
        if (!refusedSigned.contains(key)) {
            refusals.passed(key);
        }
    }

    private void list(IncomingUnit.Staged staged, Refusals.Refused refused) {
        refusals.list(staged.key(), refused);
        if (staged.signature() != null && refusals.documents().containsKey(staged.key())) {
            refusedSigned.add(staged.key());
        }
    }

    /** Decides the first delta of each document, and links the later ones to it. */
    private void decideDeltas(IncomingUnit.Deltas deltas, ObjIntConsumer<IncomingUnit.Staged> observer) {
        SeenKeys<DocumentKey> seen = seenKeys(deltas);
        int position = 0;
        for (IncomingUnit.Staged staged = deltas.next(); staged != null; staged = deltas.next(), position++) {
            observer.accept(staged, position);
            Admission admission = unit.reception().isFromSourceOfRights() ? Admission.ADMITTED : admit(staged);
            if (admission != Admission.KNOWN && refuses(staged, admission)) {
                continue;
            }
            passed(staged.key());
            if (admission == Admission.KNOWN || (mayBeCopy(deltas, staged) && skipsAsEvicted(staged))) {
                continue;
            }
            int earlier = seen.put(staged.key(), position);
            if (earlier < 0) {
                decide(position, staged);
            } else {
                repeated.link(earlier, position);
            }
        }
    }

    /** A device offers a carried copy to its server as a digest. */
    private boolean mayBeCopy(IncomingUnit.Deltas deltas, IncomingUnit.Staged staged) {
        return staged.isWhole()
                ? deltas.mayBeCopy()
                : head.isServer() && staged.delta().isDigest();
    }

    /** Skips a delta that would only bring back events which this server has evicted. Returns whether it did. */
    private boolean skipsAsEvicted(IncomingUnit.Staged staged) {
        EvictedVersion evicted = EvictedVersion.find(image, staged.key());
        return evicted != null
                && staged.vv().isAtMost(evicted.version())
                && !staged.vv().isAtMost(head.vv(staged.key()))
                && (staged.isWhole() ? unit.trySkip(staged.key(), evicted) : unit.trySkipDigest(staged.key(), evicted));
    }

    /**
     * Rejects the delta if neither its sender nor its signer may write the document, its version is too large, or its time is too far
     * ahead. Returns whether it did.
     */
    private boolean refuses(IncomingUnit.Staged staged, Admission admission) {
        DocumentKey key = staged.key();
        VersionVector vv = staged.vv();
        if (unit.reception().isFromSourceOfRights()) {
            if (isWithdrawn(key)) {
                return true;
            }
        } else if (admission == Admission.REFUSED) {
            Refusals.Refused refused = new Refusals.Refused(Refusals.Reason.PERMISSION, 0, Refusals.NEVER);
            if (asksAboutEvictedEvents(staged)) {
                passed(key);
            } else if (unit.reception().mayReveal(key)) {
                refuse(staged, head.vv(key), refused);
            } else {
                refuseUnreadable(staged, refused);
            }
            return true;
        }
        if (unit.reception().exceedsMemory(key, vv) && !staged.floor().isAtMost(head.vv(key))) {
            refuse(staged, head.vv(key), new Refusals.Refused(Refusals.Reason.MEMORY, 0, Refusals.NEVER));
            return true;
        }
        if (head.isAcceptable(vv)) {
            return false;
        }
        VersionVector here = head.vv(key);
        if (HybridClock.milliseconds(vv.maxHlc()) <= HybridClock.milliseconds(here.maxHlc()) + 1) {
            // The stored version is just as far ahead, so a rejection would only keep it from being overwritten or
            // deleted.
            return false;
        }
        refuse(staged, here, new Refusals.Refused(Refusals.Reason.CLOCK, here.maxHlc(), head.acceptableFromMs(vv)));
        return true;
    }

    /**
     * Whether a digest names only events that this server has had, and has evicted. Its sender keeps a copy that it may not
     * send until it learns that, and would otherwise keep even an erased document for ever.
     */
    private boolean asksAboutEvictedEvents(IncomingUnit.Staged staged) {
        DocumentKey key = staged.key();
        EvictedVersion evicted = head.isServer() ? EvictedVersion.find(image, key) : null;
        VersionVector vv = CounterStarts.withoutShared(staged.vv());
        return evicted != null
                && staged.delta().isDigest()
                && vv.isAtMost(evicted.version().join(head.vv(key)))
                && (unit.reception().mayReveal(key) || unit.reception().isWrittenBySender(vv));
    }

    /**
     * Records a rejection. It is reported to the sender only if it leaves this store without a change that it wants.
     */
    private void refuse(IncomingUnit.Staged staged, VersionVector here, Refusals.Refused refused) {
        DocumentKey key = staged.key();
        boolean isNeedless = here.isEmpty()
                ? isIgnorableDeletion(staged) || unit.reception().interest(key.collection()) == Reception.Interest.NONE
                : staged.vv().isAtMost(here);
        count(staged, refused);
        if (isNeedless) {
            passed(key);
        } else {
            list(staged, refused);
        }
    }

    /** Only a stored loss drops an entry, since a crash would undo any other. The sweep of such a loss evicts the document. */
    private boolean isWithdrawn(DocumentKey key) {
        return !unit.reception().admits(key)
                && !LoginTable.presentPermissions(image).mayRead(key.collection(), key.id());
    }

    private boolean isIgnorableDeletion(IncomingUnit.Staged staged) {
        return staged.delta().isTombstone()
                && staged.signature() == null
                && !unit.reception().isNewlyForbidden(staged.key());
    }

    /**
     * Counts a rejection, except that of a digest without permission. A digest offers no change: a device sends it to
     * learn whether changes that its login may not send have arrived.
     */
    private void count(IncomingUnit.Staged staged, Refusals.Refused refused) {
        if (refused.reason() != Refusals.Reason.PERMISSION || !staged.delta().isDigest()) {
            refusals.count(refused.reason(), staged.key());
        }
    }

    /** A sender that may not read the document learns only whether its own events are here. */
    private void refuseUnreadable(IncomingUnit.Staged staged, Refusals.Refused refused) {
        DocumentKey key = staged.key();
        VersionVector vv = CounterStarts.withoutShared(staged.vv());
        VersionVector here = head.vv(key);
        boolean deletesNothing = isIgnorableDeletion(staged)
                && IntStream.range(0, vv.size()).allMatch(i -> here.indexOf(vv.actor(i)) < 0);
        if (unit.reception().interest(key.collection()) == Reception.Interest.NONE) {
            count(staged, refused);
        } else if ((vv.isAtMost(here) || deletesNothing) && unit.reception().isWrittenBySender(vv)) {
            passed(key);
        } else {
            count(staged, refused);
            list(staged, refused);
        }
    }

    private void decide(int position, IncomingUnit.Staged staged) {
        DocumentKey key = staged.key();
        VersionVector vv = staged.vv();
        Record record = head.record(key);
        VersionVector here = record == null ? VersionVector.EMPTY : record.vv();
        neededWhole.set(position, signed.needsWhole(staged, record, here));
        if ((!staged.floor().isAtMost(here) && !Ablation.SKIP_FLOOR_CHECK.isOn()) || neededWhole.get(position)) {
            needed.set(position);
            return;
        }
        if (record == null && !isWanted(staged)) {
            unwanted.set(position);
            return;
        }
        // A new signature is worth a commit by itself, which offers the document to the remote peers again.
        Signatory signatory = signed.signatoryOf(staged, record);
        if (vv.isAtMost(here) && signatory == null) {
            behind.set(position, needsRepair(key, here, vv));
        } else if (record == null ? fitsAbsent(staged) : fits(record, here, staged.delta())) {
            accept(position, vv, record == null);
            signatories.set(position, signatory);
            follow(key, here, vv);
        } else {
            refusals.add(Refusals.Reason.BOUNDS, key);
        }
    }

    /**
     * A sender that may not write is not repaired: it may hold more than the signed version that it has sent, and would
     * respond with a repair of its own.
     */
    private boolean needsRepair(DocumentKey key, VersionVector here, VersionVector sent) {
        return !here.isAtMost(sent) && unit.reception().admits(key);
    }

    /**
     * Whether the merged document stays within its bounds. Decodes the record only if it is large enough to come near a
     * bound.
     */
    private static boolean fits(Record record, VersionVector here, Delta delta) {
        return DocumentBounds.surelyFits(here.size(), record.sizeBytes() / STORED_DOT_BYTES_MIN, delta)
                || DocumentBounds.fits(record.document(), delta);
    }

    /** As {@link #fits}, for an absent document, which is merged with its retained copy if there is one. */
    private boolean fitsAbsent(IncomingUnit.Staged staged) {
        Record copy = retained.toMerge(staged.key());
        if (copy != null) {
            return fits(copy, copy.vv(), staged.delta());
        }
        return staged.plain() != null
                || DocumentBounds.surelyFits(0, 0, staged.delta())
                || DocumentBounds.fits(new Document(), staged.delta());
    }

    /** Tracks the new events, and counts the document as late if they should have arrived earlier. */
    private void follow(DocumentKey key, VersionVector before, VersionVector after) {
        news.add(after, believedUpTo);
        if (isLate(key, before, after)) {
            late++;
        }
    }

    private boolean isLate(DocumentKey key, VersionVector before, VersionVector after) {
        return unit.reception().isSettled(key.collection()) && head.latest().isLate(before, after) && !wasEvicted(key);
    }

    private boolean wasEvicted(DocumentKey key) {
        return image.eviction(image.collection(key.collection()), key.id()) != null;
    }

    private void accept(int position, VersionVector vv, boolean isAbsent) {
        accepted.set(position);
        absent.set(position, isAbsent);
        head.observe(vv);
    }

    /** Whether a subscription selects an absent document, as it would be after the merge. */
    private boolean isWanted(IncomingUnit.Staged staged) {
        DocumentKey key = staged.key();
        if (!key.collection().equals(lastCollection)) {
            lastCollection = key.collection();
            lastInterest = unit.reception().interest(key.collection());
        }
        return switch (lastInterest) {
            case ALL -> true;
            case NONE -> false;
            case SOME -> {
                PlainDocument plain = staged.plain();
                if (plain != null && retained.toMerge(key) == null) {
                    yield unit.reception().selects(key.collection(), plain.toRow(key));
                }
                Document document = new Document();
                document.merge(staged.delta(), 1);
                yield isSelected(key, document);
            }
        };
    }

    /**
     * Whether a subscription selects the document. An evicted one is first merged with its retained copy, whose changes
     * may have taken it out of the subscription. A deletion that a copy lacks is always wanted, because the peers behind
     * this one would otherwise keep the document.
     */
    private boolean isSelected(DocumentKey key, Document incoming) {
        if (!incoming.visible(false)
                && retained.copies(key).stream()
                        .anyMatch(copy -> !incoming.vv().isAtMost(copy.record().vv()))) {
            return true;
        }
        Record copy = retained.toMerge(key);
        if (copy == null) {
            return matchesSubscription(key, incoming);
        }
        Document document = copy.document();
        if (!incoming.visible(false) && matchesSubscription(key, document)) {
            return true;
        }
        document.merge(incoming.extract(Known.NOTHING), 1);
        return matchesSubscription(key, document);
    }

    private boolean matchesSubscription(DocumentKey key, Document document) {
        if (!document.visible(false)) {
            Hint hint = document.hint();
            return unit.reception().selectsDeleted(key, hint == null ? Value.Struct.EMPTY : hint.fields());
        }
        return unit.reception()
                .selects(key.collection(), Record.of(key, document).row());
    }

    // ---- documents with several deltas

    /** One document, with its deltas so far merged into it. */
    private static final class MergedDocument {
        final @Nullable Record record;
        final VersionVector here;
        final Document document;
        final List<Integer> news = new ArrayList<>();
        /** The versions of the deltas that could not be applied. A later delta may still bring these events. */
        VersionVector missing = VersionVector.EMPTY;

        /** The versions of the deltas that would take the document beyond a bound. A later deletion may cover them. */
        VersionVector refused = VersionVector.EMPTY;

        VersionVector last = VersionVector.EMPTY;

        boolean hasDigest;

        MergedDocument(@Nullable Record record) {
            this.record = record;
            this.document = record == null ? new Document() : record.document();
            this.here = document.vv();
        }
    }

    /** Decides a document again, this time with all its deltas in their order. */
    private void decideTogether(int[] chain, IncomingUnit.Deltas deltas) {
        List.of(needed, neededWhole, accepted, behind, absent, unwanted).forEach(verdict -> verdict.clear(chain[0]));
        DocumentKey key = deltas.again(chain[0]).key();
        MergedDocument merged = new MergedDocument(head.record(key));
        VersionVector lacking = VersionVector.EMPTY;
        VersionVector whole = VersionVector.EMPTY;
        for (int position : chain) {
            IncomingUnit.Staged staged = deltas.again(position);
            if (signed.needsWhole(staged, merged.record, merged.document.vv())) {
                lacking = lacking.join(staged.vv());
            } else if (staged.isWhole() && staged.signature() != null) {
                whole = whole.join(staged.vv());
            }
            follow(merged, staged, position);
        }
        if (lacking.isAtMost(whole)) {
            conclude(key, merged, chain);
        } else {
            needed.set(chain[0]);
            neededWhole.set(chain[0]);
        }
    }

    private void follow(MergedDocument merged, IncomingUnit.Staged staged, int position) {
        Delta delta = staged.delta();
        merged.last = delta.vv();
        merged.hasDigest |= delta.isDigest();
        boolean isEvicted = unit.isEvictedUnseen(staged.key()) && !delta.complete();
        if (!merged.document.applicable(delta) || (isEvicted && !delta.floor().isAtMost(merged.here))) {
            merged.missing = merged.missing.join(delta.vv());
        } else if (!DocumentBounds.fits(merged.document, delta) || (merged.record == null && !fitsAbsent(staged))) {
            merged.refused = merged.refused.join(delta.vv());
        } else {
            VersionVector before = merged.document.vv();
            boolean isChanged = merged.document.merge(delta, 1).changed();
            Signatory signatory = signed.signatoryOf(staged, merged.record, before, merged.document::slots);
            signatories.set(position, signatory);
            if (isChanged || signatory != null) {
                merged.news.add(position);
                head.observe(delta.vv());
            }
        }
    }

    private void conclude(DocumentKey key, MergedDocument merged, int[] chain) {
        if (!merged.refused.isAtMost(merged.document.vv())) {
            refusals.add(Refusals.Reason.BOUNDS, key);
        } else if (!merged.missing.isAtMost(merged.document.vv())) {
            needed.set(chain[0]);
            return;
        }
        boolean wanted = merged.record != null
                || switch (unit.reception().interest(key.collection())) {
                    case ALL -> true;
                    case NONE -> false;
                    case SOME -> isSelected(key, merged.document);
                };
        if (wanted && merged.news.isEmpty()) {
            behind.set(chain[chain.length - 1], needsRepair(key, merged.here, merged.last));
        } else if (wanted) {
            merged.news.forEach(accepted::set);
            follow(key, merged.here, merged.document.vv());
        } else if (merged.hasDigest) {
            // An acknowledged digest tells the sender that this store has the version, and the sender then releases its
            // retained copy.
            needed.set(chain[0]);
        } else {
            Arrays.stream(chain).forEach(unwanted::set);
        }
    }
}
