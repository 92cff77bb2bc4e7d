package io.ibid.core.refusal;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.Need;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.decision.RefusalKeeper;
import io.ibid.core.store.image.RefusedTable;
import io.ibid.core.store.image.RefusedVersion;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Signatory;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Finds the versions that one session's units have brought without the permission, and lists them. A write of its own
 * follows the unit. If a crash loses that write, the device offers the versions again in its next session.
 *
 * <p>A version that has come as a digest, or builds on refused changes, is requested whole once. A sender that may not
 * read the document must not learn which version is here, so for it the request does not depend on the stored one.
 */
final class RefusalCollector implements RefusalKeeper.Collector {
    private static final Logger log = Logs.of(RefusalCollector.class);

    /** A session requests nothing more after this many requests have brought no version. */
    private static final int FUTILE_REQUESTS_MAX = 10_000;

    @SuppressWarnings("ArrayRecordComponent")
    private record Found(
            long author, VersionVector version, RefusedVersion.Details details, byte[] delta, boolean isReadable) {
        /** Called in the write that lists the version, since an erasure may commit after the unit was reviewed. */
        Found withoutErasedValues(Head head) {
            DocumentKey key = details.document();
            byte[] kept = DeltaCodec.encode(ErasedValues.removeFrom(DeltaCodec.decode(delta), key, head.newest()));
            RefusedVersion.Details resized = new RefusedVersion.Details(
                    key, details.userId(), details.device(), details.deliveredBy(), kept.length);
            return new Found(author, version, resized, kept, isReadable);
        }
    }

    private final Writer writer;
    private final PeerKey device;
    private final String userId;

    /** The documents that were requested, and of which no version was listed since. */
    private final Set<DocumentKey> requested = new TreeSet<>();

    // The results for the last reviewed unit.
    private SortedMap<DocumentKey, List<Found>> found = new TreeMap<>();
    private final SortedMap<DocumentKey, VersionVector> wanted = new TreeMap<>();
    private long foundBytes;
    private int invalidSignatures;

    RefusalCollector(Writer writer, PeerKey device, String userId) {
        this.writer = writer;
        this.device = device;
        this.userId = userId;
    }

    @Override
    public Proposal review(Head head, IncomingUnit unit, Refusals refusals, Proposal proposal) {
        found.clear();
        wanted.clear();
        if (proposal instanceof Need || refusals.documents().isEmpty()) {
            return proposal;
        }
        try {
            scan(head, unit, refusals);
        } catch (RuntimeException | OutOfMemoryError failure) {
            head.onWriteRejected();
            throw failure;
        }
        if (wanted.isEmpty()) {
            return proposal;
        }
        head.onWriteRejected();
        found.clear();
        return new Need(
                wanted.keySet().stream()
                        .map(key -> new Need.Document(key, VersionVector.EMPTY))
                        .toList(),
                wanted.size());
    }

    private void scan(Head head, IncomingUnit unit, Refusals refusals) {
        foundBytes = 0;
        invalidSignatures = 0;
        try (IncomingUnit.Deltas deltas = unit.open()) {
            for (IncomingUnit.Staged staged = deltas.next();
                    staged != null && !StoreThreshold.REFUSED_USER_BYTES.isReachedBy(foundBytes);
                    staged = deltas.next()) {
                DocumentKey key = staged.key();
                Refusals.Refused refused = refusals.documents().get(key);
                if (refused != null
                        && refused.reason() == Refusals.Reason.PERMISSION
                        && DocumentKey.isUserCollection(key.collection())
                        && !unit.reception().admits(key)) {
                    examine(head, unit.reception(), staged);
                }
            }
        }
    }

    private void examine(Head head, Reception reception, IncomingUnit.Staged staged) {
        DocumentKey key = staged.key();
        boolean isReadable = reception.mayReveal(key);
        VersionVector arrived = isReadable ? RefusedWork.arrived(head.newest(), key) : VersionVector.EMPTY;
        if (staged.vv().isAtMost(arrived) || isKnown(head, staged, arrived)) {
            return;
        }
        if (staged.isWhole()
                || (isReadable && staged.signature() == null && staged.floor().isAtMost(head.vv(key)))) {
            collect(head, staged, signerOf(reception, staged), isReadable);
        } else if (!requested.contains(key)
                && requested.size() < FUTILE_REQUESTS_MAX
                && (staged.signature() == null
                        ? RefusalQuota.of(head).hasRoomFor(userId)
                        : RefusalQuota.of(head).hasRoom())) {
            wanted.merge(key, staged.vv(), VersionVector::join);
        }
    }

    /**
     * Returns whether the entry adds only events that have arrived to a version that was listed. Only the sender's and the
     * signer's versions count, because anybody could list a version that claims all events.
     */
    private boolean isKnown(Head head, IncomingUnit.Staged staged, VersionVector arrived) {
        long sender = VersionSignature.signerIdOf(device, userId);
        VersionSignature signature = staged.signature();
        long signer = signature != null && signature.isOfDevice() ? signature.signerId() : sender;
        BiPredicate<Long, VersionVector> covers = (author, version) ->
                (author == sender || author == signer) && staged.vv().isAtMost(version.join(arrived));
        return found.getOrDefault(staged.key(), List.of()).stream()
                        .anyMatch(each -> covers.test(each.author, each.version))
                || RefusedTable.versions(head.newest().image().snapshot(), RefusedTable.hashOf(staged.key())).stream()
                        .anyMatch(each -> covers.test(each.author(), each.version()));
    }

    /** Returns null unless a device has signed exactly this version. Its permit may have expired or been revoked. */
    private Signatory.@Nullable DeviceUser signerOf(Reception reception, IncomingUnit.Staged staged) {
        VersionSignature signature = staged.signature();
        if (signature == null
                || !signature.isOfDevice()
                || SyncThreshold.UNIT_INVALID_SIGNATURES.isReachedBy(invalidSignatures)) {
            return null;
        }
        Delta delta = staged.delta();
        if (signature.signedForm(delta.vv(), delta.slots()).equals(delta)
                && reception.signatures().verify(staged.key(), delta, signature)
                        instanceof Signatory.DeviceUser signer) {
            return signer;
        }
        invalidSignatures++;
        return null;
    }

    private void collect(
            Head head, IncomingUnit.Staged staged, Signatory.@Nullable DeviceUser signer, boolean isReadable) {
        DocumentKey key = staged.key();
        String author = signer == null ? userId : signer.userId();
        PeerKey authorsDevice = signer == null ? device : signer.device();
        if (!RefusalQuota.of(head).hasRoomFor(author)) {
            return;
        }
        byte[] delta = DeltaCodec.encode(staged.delta());
        RefusedVersion.Details details =
                new RefusedVersion.Details(key, author, authorsDevice.toString(), device.toString(), delta.length);
        found.computeIfAbsent(key, first -> new ArrayList<>())
                .add(new Found(
                        VersionSignature.signerIdOf(authorsDevice, author), staged.vv(), details, delta, isReadable));
        foundBytes += RefusalQuota.charge(delta.length);
        wanted.computeIfPresent(key, (same, version) -> version.isAtMost(staged.vv()) ? null : version);
    }

    @Override
    public void onRequested(DocumentKey document) {
        if (wanted.containsKey(document)) {
            requested.add(document);
        }
    }

    @Override
    public boolean wasRequested(DocumentKey document) {
        return requested.contains(document);
    }

    @Override
    public void onApplied() {
        if (found.isEmpty()) {
            return;
        }
        SortedMap<DocumentKey, List<Found>> versions = found;
        found = new TreeMap<>();
        versions.keySet().forEach(requested::remove);
        writer.submit(head -> list(head, versions), decided -> {
            if (decided instanceof Decided.Failed(Throwable cause)) {
                log.warn(
                        "Listing the refused work of {} failed, and is retried in its next session: {}",
                        device,
                        cause.getMessage());
            }
        });
    }

    private static Change list(Head head, SortedMap<DocumentKey, List<Found>> byDocument) {
        List<SidePut> puts = new ArrayList<>();
        byDocument.forEach((key, additions) -> {
            String hash = RefusedTable.hashOf(key);
            List<RefusedVersion> before =
                    RefusedTable.versions(head.newest().image().snapshot(), hash);
            List<RefusedVersion> after = new ArrayList<>(before);
            Map<String, byte[]> deltas = new TreeMap<>();
            for (Found reviewed : additions) {
                Found addition = reviewed.withoutErasedValues(head);
                RefusedVersion added = add(head, addition, after);
                if (added != null && added.details() != null) {
                    deltas.put(added.id(), addition.delta);
                }
            }
            puts.addAll(RefusedTable.replacement(hash, before, after));
            after.stream()
                    .filter(version -> deltas.containsKey(version.id()))
                    .forEach(version -> puts.add(
                            RefusedTable.putDelta(version.id(), Objects.requireNonNull(deltas.get(version.id())))));
        });
        return puts.isEmpty() ? Change.NOTHING : head.localState(puts);
    }

    /** Adds a version in place of its author's earlier ones. Returns null if it is needless, or there is no room. */
    private static @Nullable RefusedVersion add(Head head, Found addition, List<RefusedVersion> versions) {
        DocumentKey key = addition.details.document();
        RefusalQuota quota = RefusalQuota.of(head);
        List<RefusedVersion> ofAuthor = versions.stream()
                .filter(each -> each.author() == addition.author)
                .toList();
        List<RefusedVersion> replaced = ofAuthor.stream()
                .filter(each -> each.version().isAtMost(addition.version))
                .toList();
        boolean hasArrived = addition.version.isAtMost(RefusedWork.arrived(head.newest(), key));
        if ((hasArrived && addition.isReadable)
                || ofAuthor.stream().anyMatch(each -> addition.version.isAtMost(each.version()))
                || StoreThreshold.REFUSED_CONCURRENT_VERSIONS.isReachedBy(ofAuthor.size() - replaced.size())
                || !quota.hasRoomFor(addition.details.userId())) {
            return null;
        }
        long nowMs = head.wallMs();
        replaced.stream().flatMap(each -> Stream.ofNullable(each.details())).forEach(details -> quota.add(details, -1));
        quota.add(addition.details, 1);
        RefusedVersion added = new RefusedVersion(
                RefusedTable.newId(key, addition.author, addition.version, nowMs),
                addition.author,
                addition.version,
                nowMs,
                hasArrived ? null : addition.details);
        versions.removeAll(replaced);
        versions.add(added);
        return added;
    }
}
