package io.ibid.core.store.hidden;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.DocumentBounds;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.hidden.HiddenCopies.Copy;
import io.ibid.core.store.hidden.HiddenCopies.Size;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.FormerIdentities;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.SignedVersion;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Encoded;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the {@link HiddenCopies} for one change. Each document has at most one release, and then at most one new copy.
 */
public final class HiddenCopyWriter {
    private final Image base;
    private final HiddenCopies before;
    private final Batch batch;
    private final long commit;
    private final Function<Document, Encoded> encoder;
    private final DeliveredEditor delivered;
    private final SortedMap<String, Size> changedSizes = new TreeMap<>();

    /** The copies that remain of the documents for which {@link #release} was called. */
    private final SortedMap<DocumentKey, List<Copy>> remaining = new TreeMap<>();

    /** The blobs that the app gives up, by document. No delivered copy keeps them. */
    private final SortedMap<DocumentKey, List<AttachmentId>> givenUp = new TreeMap<>();

    /** Read on first use. */
    private @Nullable LocalAuthors authors;

    /** @param encoder encodes a document whose new events have the commit {@link Arrivals#PENDING} */
    public HiddenCopyWriter(Image base, Batch batch, long commit, Function<Document, Encoded> encoder) {
        this.base = base;
        this.before = new HiddenCopies(base);
        this.batch = batch;
        this.commit = commit;
        this.encoder = encoder;
        this.delivered = new DeliveredEditor(base, side -> side.writeTo(batch, commit));
    }

    /** As {@link HiddenCopies#toMerge}, before this change. */
    public @Nullable Record toMerge(DocumentKey key) {
        return before.toMerge(key);
    }

    /** Returns the document's copies, without those that were released. */
    public List<Copy> copies(DocumentKey key) {
        List<Copy> left = remaining.get(key);
        return left == null ? before.copies(key) : left;
    }

    public boolean hasReleased(DocumentKey key) {
        return remaining.containsKey(key);
    }

    /** Retains a copy for the present user. It replaces that user's previous copy, whose changes it must include. */
    public void retain(DocumentKey key, Encoded copy) {
        retain(before.presentUser(), key, copy, stored -> new byte[0]);
    }

    /** Stores a carried copy. It replaces the previous one, whose changes it must include. */
    public void carry(DocumentKey key, Encoded copy, long wallMs) {
        retain(HiddenKeys.CARRIED, key, copy, stored -> HiddenCopies.carriedSince(wallMs, signedVersionsOf(stored)));
    }

    /**
     * Returns the signed versions that a new copy inherits from the evicted document and from the previous copies. A reader
     * can deliver only these.
     */
    private List<SignedVersion> signedVersionsOf(Record copy) {
        DocumentKey key = copy.key();
        List<SignedVersion> inherited = new ArrayList<>();
        inherit(inherited, copy, base.record(key), stored -> SignedVersion.of(base, stored));
        inherit(inherited, copy, before.carried(key), old -> before.signedVersions(new Copy(HiddenKeys.CARRIED, old)));
        inherit(inherited, copy, before.deliveredCopy(key), old -> before.deliveredSignatures(key));
        return inherited.stream()
                .limit(SyncThreshold.SIGNED_VERSIONS_PER_DOCUMENT.value())
                .toList();
    }

    private static void inherit(
            List<SignedVersion> inherited,
            Record copy,
            @Nullable Record source,
            Function<Record, List<SignedVersion>> versionsOf) {
        if (source == null) {
            return;
        }
        List<SignedVersion> ofLaterSources = List.copyOf(inherited);
        for (SignedVersion version : versionsOf.apply(source)) {
            VersionVector vv = version.vv(source.vv());
            if (vv.isAtMost(copy.vv())
                    && ofLaterSources.stream().noneMatch(later -> vv.isAtMost(later.vv(copy.vv())))) {
                inherited.add(version.isCurrent() && vv.equals(copy.vv()) ? version : version.detachedFrom(source));
            }
        }
    }

    private void retain(int user, DocumentKey key, Encoded copy, Function<Record, byte[]> orderValue) {
        int collection = number(key);
        Record now = put(user, key, copy);
        batch.put(HiddenKeys.order(commit, collection, key.id()), orderValue.apply(now));
        List<Copy> after = replace(key, List.of(user), new Copy(user, now));
        remaining.computeIfPresent(key, (same, left) -> after);
        ReferenceTrust.retain(base, batch, now);
        Set<AttachmentId> known = HiddenCopies.references(before.copies(key));
        known.addAll(References.of(base.record(key)));
        DeliveredEviction relayed = user == HiddenKeys.CARRIED ? before.delivered(key) : null;
        if (relayed != null && relayed.isRelayed()) {
            known.addAll(References.of(before.deliveredCopy(key))); // a colleague's blob is no work of the present user
        }
        Record changed = before.copies(key).isEmpty() ? base.record(key) : null;
        new UndeliveredBlobTable(base).write(batch, commit, known, changed, now, true);
    }

    /** Joins copies that this change has released with the carried one. */
    public void carryOn(DocumentKey key, List<Copy> released, long wallMs) {
        Document document = new Document();
        Stream.concat(copies(key).stream().filter(Copy::isCarried), released.stream())
                .forEach(copy -> document.mergeStored(copy.record().document()));
        carry(key, encoder.apply(document), wallMs);
    }

    private Record put(int holder, DocumentKey key, Encoded copy) {
        byte[] stored = HiddenKeys.copy(holder, number(key), key.id());
        byte[] value = copy.at(commit);
        batch.put(stored, value);
        return Record.read(base.names(), stored, key, value);
    }

    /** Drops the copies of these users, and returns them. */
    public List<Copy> release(DocumentKey key, List<Integer> users) {
        List<Copy> released =
                copies(key).stream().filter(copy -> users.contains(copy.user())).toList();
        for (Copy copy : released) {
            batch.remove(HiddenKeys.copy(copy.user(), number(key), key.id()));
            if (before.suspension(copy.user(), key) != null) {
                batch.remove(HiddenKeys.suspension(copy.user(), number(key), key.id()));
            }
        }
        if (!released.isEmpty()) {
            remaining.put(key, replace(key, users, null));
        }
        return released;
    }

    /**
     * Drops the copies that an absent document has made needless by coming back: the one that it was merged with, and a
     * carried one whose changes it has. Sync delivers the stored document in their place.
     */
    public void releaseReturned(DocumentKey key, Document returned) {
        List<Integer> holders = new ArrayList<>(0);
        if (toMerge(key) != null) {
            holders.add(before.presentUser());
        }
        Record carried = before.carried(key);
        if (carried != null
                && carried.vv().isAtMost(returned.vv())
                && References.of(Record.of(key, returned)).containsAll(References.of(carried))) {
            holders.add(HiddenKeys.CARRIED);
        }
        if (!holders.isEmpty()) {
            release(key, holders);
            remaining.remove(key); // a unit may bring back any number of documents
        }
    }

    /**
     * Updates the order, sizes and references when these users' copies are removed and a new one is added. Returns the
     * resulting copies.
     */
    private List<Copy> replace(DocumentKey key, List<Integer> users, @Nullable Copy added) {
        int collection = number(key);
        Size size = changedSizes.computeIfAbsent(
                key.collection(), name -> before.sizes().getOrDefault(name, Size.NONE));
        List<Copy> old = copies(key);
        List<Copy> now = new ArrayList<>();
        for (Copy copy : old) {
            if (users.contains(copy.user())) {
                batch.removeOnce(HiddenKeys.order(copy.record().commit(), collection, key.id()));
                size = size.minus(Size.of(copy.record()));
            } else {
                now.add(copy);
            }
        }
        if (added != null) {
            now.add(added);
            size = size.plus(Size.of(added.record()));
        }
        changedSizes.put(key.collection(), size);
        References.write(
                batch,
                id -> HiddenKeys.reference(HiddenKeys.REFERENCE, id, collection, key.id()),
                HiddenCopies.references(old),
                HiddenCopies.references(now));
        return now;
    }

    /** Removes the mark of a document that is no longer stored, unless a user's copy still needs it. */
    public void removeMergeMark(DocumentKey key) {
        byte[] mark = MergeMarks.key(base, key);
        if (base.snapshot().get(mark) != null && copies(key).stream().allMatch(Copy::isCarried)) {
            batch.remove(mark);
        }
    }

    private int number(DocumentKey key) {
        return base.names().collections.number(key.collection());
    }

    // ---- delivered copies

    /** Must precede the documents of the change. */
    public void giveUp(ReferenceTrust.Reference token) {
        givenUp.computeIfAbsent(token.document(), first -> new ArrayList<>()).add(token.id());
    }

    /** Records an evicted version. If its delivery is in doubt, sync may not have sent it yet. */
    public void keepEvicted(Record record, KeptEviction keep) {
        keep(record.key(), List.of(record), keep, authors().ofStored(record));
        if (keep.hasCopy() && before.doubt(record.key()) == DeliveryDoubt.VERSION) {
            before.putDoubt(record.key(), DeliveryDoubt.COPY_AND_VERSION).writeTo(batch, commit);
        }
    }

    /** Records copies that a remote peer has confirmed. */
    public void keepReleased(DocumentKey key, List<Copy> copies, KeptEviction keep) {
        keep(key, copies.stream().map(Copy::record).toList(), keep, authors().ofCopies(copies));
    }

    private LocalAuthors authors() {
        if (authors == null) {
            authors = new LocalAuthors(base);
        }
        return authors;
    }

    /** Records versions of a document as delivered, merged with the record of an earlier eviction. */
    private void keep(DocumentKey key, List<Record> versions, KeptEviction keep, @Nullable String author) {
        DeliveredEviction earlier = before.delivered(key);
        boolean isPartial = keep.extent() == KeptEviction.Extent.EARLIER_EVENTS;
        VersionVector events = versions.stream()
                .map(version -> isPartial ? ownEventsUpTo(version, keep.commit()) : version.vv())
                .reduce(
                        earlier == null
                                ? VersionVector.EMPTY
                                : earlier.withoutCopy().version(),
                        VersionVector::join);
        if (events.isEmpty() && isPartial) {
            return;
        }
        DeliveredEviction joined = mayJoin(earlier, author) ? earlier : null;
        Record written = keep.hasCopy() ? writeCopy(key, versions, joined) : null;
        DeliveredEviction.Copy copy = DeliveredEviction.Copy.NONE;
        if (written != null) {
            boolean addsBlobs = keep.extent() == KeptEviction.Extent.DOCUMENT_AND_BLOBS;
            List<AttachmentId> blobs = confirmedBlobs(written, addsBlobs ? versions : List.of(), joined);
            copy = describe(key, DeliveredEviction.Copy.of(written), blobs);
        } else if (isPartial && earlier != null) {
            copy = describe(key, earlier.copy(), earlier.copy().blobs());
        }
        givenUp.remove(key);
        DeliveredEviction entry = new DeliveredEviction(
                key,
                isPartial && earlier != null ? earlier.evictedAtMs() : keep.wallMs(),
                Math.max(keep.commit(), earlier == null ? 0 : earlier.commit()),
                keep.hasDeliveredWork() || (earlier != null && earlier.hasDeliveredWork()),
                beyond(events, copy.version()),
                copy,
                earlier != null && (author == null || isPartial) ? earlier.author() : author);
        delivered.replace(key, earlier, entry);
        if (written != null && entry.isRelayed()) {
            List<SignedVersion> signed = signedVersionsOf(written);
            if (earlier != null || !signed.isEmpty()) {
                before.putDeliveredSignatures(key, signed).writeTo(batch, commit);
            }
        }
    }

    /** The present user's next write may continue from the new copy, and must not show a former user's values that way. */
    private boolean mayJoin(@Nullable DeliveredEviction earlier, @Nullable String author) {
        return earlier == null
                || authors().formerUser(earlier.author()) == null
                || !authors().isPresent(author)
                || LoginTable.presentPermissions(base)
                        .mayRead(earlier.key().collection(), earlier.key().id());
    }

    /** A document records the commits only of the events that still have an effect. */
    private VersionVector ownEventsUpTo(Record version, long lastCommit) {
        Predicate<Actor> isOwn = FormerIdentities.actors(base);
        Arrivals arrivals = version.document().arrivals();
        return IntStream.range(0, arrivals.size())
                .filter(i -> arrivals.commit(i) <= lastCommit
                        && isOwn.test(arrivals.dot(i).actor()))
                .mapToObj(i -> VersionVector.EMPTY.with(arrivals.dot(i)))
                .reduce(VersionVector.EMPTY, VersionVector::join);
    }

    /** Returns the entries of a version that another does not cover. */
    static VersionVector beyond(VersionVector version, VersionVector other) {
        return IntStream.range(0, version.size())
                .mapToObj(i -> VersionVector.of(version.actor(i), version.hlc(i)))
                .filter(events -> !events.isAtMost(other))
                .reduce(VersionVector.EMPTY, VersionVector::join);
    }

    private Record writeCopy(DocumentKey key, List<Record> versions, @Nullable DeliveredEviction earlier) {
        Document document = versions.getFirst().document();
        versions.stream().skip(1).forEach(other -> mergeIfFits(document, other));
        if (earlier != null && !earlier.copy().version().isAtMost(document.vv())) {
            mergeIfFits(document, deliveredCopy(key));
        }
        return put(HiddenKeys.DELIVERED, key, encoder.apply(document));
    }

    /** Returns the blobs that a new delivered copy takes over from the evicted versions and from the earlier copy. */
    private List<AttachmentId> confirmedBlobs(Record copy, List<Record> versions, @Nullable DeliveredEviction earlier) {
        List<AttachmentId> blobs = new ArrayList<>();
        for (AttachmentId id : References.of(copy)) {
            // The eviction drops the marks of unconfirmed tokens, so only confirmed tokens may still grant access.
            boolean isConfirmed =
                    versions.stream().anyMatch(version -> References.of(version).contains(id))
                            ? !ReferenceTrust.isUnconfirmed(base, id, copy.key())
                            : earlier != null && earlier.copy().blobs().contains(id);
            if (isConfirmed) {
                blobs.add(id);
            }
        }
        return blobs;
    }

    /** Returns the copy with those of the blobs that are complete here, and that the app has not given up. */
    private DeliveredEviction.Copy describe(DocumentKey key, DeliveredEviction.Copy copy, List<AttachmentId> blobs) {
        List<AttachmentId> kept = new ArrayList<>();
        long blobBytes = 0;
        for (AttachmentId id : blobs) {
            BlobTable.Head head = BlobTable.head(base.snapshot(), id);
            if (head != null
                    && head.isWhole()
                    && !givenUp.getOrDefault(key, List.of()).contains(id)) {
                kept.add(id);
                blobBytes += head.length();
            }
        }
        return new DeliveredEviction.Copy(copy.version(), copy.documentBytes(), kept, blobBytes);
    }

    private static void mergeIfFits(Document document, Record other) {
        Delta delta = other.document().extract(Known.NOTHING);
        if (DocumentBounds.fits(document, delta)) {
            document.merge(delta, Arrivals.PENDING);
        }
    }

    /** Moves a delivered copy to a user, whose retained copy it joins. One without this device's delivered work is carried. */
    public void redeliver(DocumentKey key, int user, long wallMs) {
        DeliveredEviction entry = Objects.requireNonNull(before.delivered(key));
        Record undelivered = entry.hasDeliveredWork() ? before.get(user, key) : before.carried(key);
        Document document = undelivered == null ? new Document() : undelivered.document();
        document.merge(deliveredCopy(key).document().extract(Known.NOTHING), Arrivals.PENDING);

        Set<AttachmentId> known = HiddenCopies.references(before.copies(key));
        known.addAll(References.of(base.record(key)));
        known.addAll(entry.copy().blobs());
        for (AttachmentId id : References.of(Record.of(key, document))) {
            if (!known.contains(id)) {
                ReferenceTrust.mark(id, key).writeTo(batch, commit);
            }
        }
        delivered.replace(key, entry, entry.with(DeliveredEviction.Copy.NONE));
        if (entry.hasDeliveredWork()) {
            retain(user, key, encoder.apply(document), stored -> new byte[0]);
        } else {
            carry(key, encoder.apply(document), wallMs);
        }
    }

    private Record deliveredCopy(DocumentKey key) {
        Record copy = before.deliveredCopy(key);
        if (copy == null) {
            throw Corruption.of(
                    before.key(HiddenKeys.DELIVERED_COPY, key), "the copy of a delivered eviction is missing", null);
        }
        return copy;
    }

    /** Writes what is known only after the last document. */
    public void finish() {
        for (DocumentKey key : givenUp.keySet()) {
            DeliveredEviction entry = before.delivered(key);
            if (entry != null) {
                delivered.replace(
                        key,
                        entry,
                        entry.with(describe(key, entry.copy(), entry.copy().blobs())));
            }
        }
        delivered.finish();
        changedSizes.forEach((collection, size) -> {
            byte[] key = HiddenKeys.size(base.names().collections.number(collection));
            if (size.documents() == 0) {
                batch.remove(key);
            } else {
                batch.put(key, size.encode());
            }
        });
    }
}
