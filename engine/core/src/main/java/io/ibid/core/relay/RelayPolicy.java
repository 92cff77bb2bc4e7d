package io.ibid.core.relay;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Rules;
import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.LocalAuthors;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.SignedVersion;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Sha256;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which versions of a document this peer passes on to one remote peer that may read the document.
 *
 * <ul>
 * <li>A peer that may write the document sends it as usual. For a remote peer that may not write it, the sender adds a
 *     stored or a new signature. Any other remote peer gets a device's stored signature, which shows who has brought
 *     the version.
 * <li>Any other peer sends the maximal signed versions. It sends its own version only if it has written to the
 *     document, so that the remote peer's refusal is listed.
 * <li>What a former user of the device has written or received as a writer is signed under that user's permit.
 * <li>A neighbour gets nothing that it would refuse only because the credential cannot hold the right.
 * </ul>
 *
 * @param own what the remote peer lets this peer do
 * @param surplus null unless this peer follows sets, and the remote peer is a neighbour
 * @param remote what the remote peer may do
 * @param accepted the signatures that both peers exchange
 * @param authorities the certificate authorities of this peer's login
 * @param signer null on a device without a permit
 * @param formerSigners null on a server
 */
public record RelayPolicy(
        Permissions own,
        @Nullable Surplus surplus,
        Permissions remote,
        boolean isServer,
        boolean remoteIsServer,
        AcceptedSigners accepted,
        List<PeerKey> authorities,
        VersionVerifier verifier,
        @Nullable VersionSigner signer,
        @Nullable FormerSigners formerSigners) {

    /** Whose signatures a session carries. */
    public enum AcceptedSigners {
        NONE,
        /** One of the peers has a release or a login from before 0.7.0. */
        SERVERS,
        ALL
    }

    /** In reconciliation, distinguishes a version without a signature from the same version with one. */
    private static final Dot UNSIGNED_MARK = new Dot(1, Actor.ZERO);

    /** The version by which WANT asks for the whole of a document that the peer holds without a signature. */
    private static final VersionVector UNSIGNED_COPY = VersionVector.EMPTY.with(UNSIGNED_MARK);

    /**
     * The entries for one document.
     *
     * @param signed the signed versions to send
     * @param sendsStored whether the stored document is sent as usual
     * @param signature that of the stored document; null for none
     * @param hasLapsed whether a version cannot pass until its signer has a new permit
     */
    public record Offer(
            List<SignedVersion> signed,
            boolean sendsStored,
            @Nullable VersionSignature signature,
            boolean hasLapsed) {}

    /**
     * The rights that this peer has at its server beyond its credential.
     *
     * @param reachesServer whether a collection syncs with the server. Otherwise a refusal must show that it cannot sync
     */
    public record Surplus(Rules credentialReads, Permissions full, Predicate<String> reachesServer) {}

    /** Must be called only for a document that the credential does not let this peer write. */
    private boolean isWrittenOnlyThroughServer(DocumentKey key) {
        return surplus != null && covers(surplus.full.write(), key) && surplus.reachesServer.test(key.collection());
    }

    private boolean isUnreadableByCredential(DocumentKey key) {
        return surplus != null && !covers(surplus.credentialReads, key);
    }

    private boolean remoteVerifies() {
        return accepted != AcceptedSigners.NONE;
    }

    /** Returns whether the stored document is sent, and without a signature. */
    public boolean isSentAsUsual(DocumentKey key) {
        return !isForbidden(key) && !remoteNeedsSignature(key) && !holdsDeviceSignatures();
    }

    private boolean holdsDeviceSignatures() {
        return accepted == AcceptedSigners.ALL && verifier.permits().hasStored();
    }

    /** Returns whether the remote peer needs a signature to pass the document on. */
    public boolean remoteNeedsSignature(DocumentKey key) {
        return remoteVerifies() && !covers(remote.write(), key);
    }

    /** Returns whether documents of the collection may be sent with the signatures that this peer has stored. */
    public boolean passesOnSignatures(String collection) {
        return !isServer
                && remoteVerifies()
                && !isExempt(collection)
                && (isReaderOf(own, collection) || isReaderOf(remote, collection));
    }

    /** Returns false if the holder may write all documents of the collection that it may read. */
    private static boolean isReaderOf(Permissions holder, String collection) {
        long writeTag = holder.write().tag(collection);
        long readTag = holder.read().tag(collection);
        return writeTag != 0 && readTag != Rules.TAG_NONE && writeTag != readTag;
    }

    private boolean canSign() {
        return signer != null && (isServer ? remoteVerifies() : accepted == AcceptedSigners.ALL);
    }

    /** Returns whether this device may have to sign some document for the remote peer. */
    public boolean signsSomething() {
        Rules written = own.write();
        if (!canSign() || remote.writesEverything()) {
            return false;
        }
        if (written.coversEverything() && remote.readsEverything()) {
            return true;
        }
        Set<String> shared = (written.coversEverything() ? remote.read() : written).collections();
        return shared.stream().anyMatch(collection -> isReaderOf(remote, collection));
    }

    /** Returns whether this peer may not write the document. */
    public boolean isForbidden(DocumentKey key) {
        return !covers(own.write(), key);
    }

    /** Returns the entries for a document that is not {@linkplain #isSentAsUsual sent as usual}. Loop only. */
    public Offer offer(Published snapshot, Record record, VersionSigner.Order order) {
        DocumentKey key = record.key();
        if (!isForbidden(key)) {
            return new Offer(List.of(), true, signatureOfStored(snapshot, record, order), false);
        }
        List<SignedVersion> all = SignedVersion.of(snapshot.image(), record);
        boolean sendsStored = hasOwnChange(snapshot, record, all) && !isWrittenOnlyThroughServer(key);
        VersionSigner author = sendsStored ? formerAuthorOf(snapshot, record) : null;
        if (author != null) {
            return new Offer(
                    List.of(new SignedVersion(author.sign(snapshot, record, order), null)), false, null, false);
        }
        if (isUnreadableByCredential(key)) {
            return new Offer(List.of(), sendsStored, null, false);
        }
        VersionSigner former = formerReceiverOf(snapshot, record);
        Offer carried = offerSigned(
                record, former == null ? all : List.of(new SignedVersion(former.sign(snapshot, record, order), null)));
        return new Offer(carried.signed, sendsStored && former == null, null, carried.hasLapsed);
    }

    /** Returns the signer of a former user who has written and delivered the stored version; else null. */
    private @Nullable VersionSigner formerAuthorOf(Published snapshot, Record record) {
        boolean isUnchanged = record.commit() <= LoginTable.presentSince(snapshot.image());
        String author = isUnchanged ? new LocalAuthors(snapshot.image()).ofStored(record) : null;
        return author == null ? null : formerSigner(record.key(), author);
    }

    /** Returns the signer of a former user who has received the stored version from a neighbour, and so unsigned; else null. */
    private @Nullable VersionSigner formerReceiverOf(Published snapshot, Record record) {
        VersionSigner former = formerSigner(record.key(), null);
        if (former == null || record.commit() > LoginTable.presentSince(snapshot.image())) {
            return null;
        }
        ChangeValue entry = ChangeValue.of(snapshot.image(), record);
        return entry.isReceived()
                        && entry.lastOwnCommit(record) == 0
                        && entry.signed().isEmpty()
                ? former
                : null;
    }

    private @Nullable VersionSigner formerSigner(DocumentKey key, @Nullable String userId) {
        return formerSigners == null || accepted != AcceptedSigners.ALL ? null : formerSigners.find(key, userId);
    }

    /**
     * Returns the signed versions in which a hidden copy passes, although this peer may not write its document. They need
     * not have all its events. Loop only.
     *
     * @param copy its user's last login must permit the write
     */
    public List<SignedVersion> signedVersionsOf(Published snapshot, HiddenCopies.Copy copy) {
        Record record = copy.record();
        if (!remoteIsServer && !covers(own.read(), record.key())) {
            return List.of();
        }
        List<SignedVersion> stored = snapshot.retained().signedVersions(copy);
        VersionSigner former = stored.isEmpty() ? formerSignerOf(snapshot, copy) : null;
        return offerSigned(
                        record,
                        former == null ? stored : List.of(new SignedVersion(former.signCopy(snapshot, record), null)))
                .signed;
    }

    private @Nullable VersionSigner formerSignerOf(Published snapshot, HiddenCopies.Copy copy) {
        if (copy.isCarried()) {
            return formerSigner(copy.record().key(), null);
        }
        LoginTable.User author = LoginTable.user(snapshot.image().snapshot(), copy.user());
        return author == null ? null : formerSigner(copy.record().key(), author.id());
    }

    /**
     * Returns the signature of a hidden copy that this peer sends as a writer, or null. It names the copy's own user or
     * signer where that is possible, and otherwise the present user if the remote peer is a reader. Loop only.
     */
    public @Nullable VersionSignature signatureOf(Published snapshot, HiddenCopies.Copy copy) {
        Record record = copy.record();
        VersionSignature stored =
                currentSignature(record.key(), snapshot.retained().signedVersions(copy));
        if (stored != null) {
            return stored;
        }
        VersionSigner chosen = copy.isCarried() ? null : formerSignerOf(snapshot, copy);
        if (chosen == null && !isServer && canSign() && remoteNeedsSignature(record.key())) {
            chosen = signer;
        }
        return chosen == null ? null : chosen.signCopy(snapshot, record);
    }

    /**
     * Chooses the maximal ones among the signed versions that the remote peer accepts. A server also gets those whose
     * permits have lapsed, since only its refusal tells an operator of them.
     */
    private Offer offerSigned(Record record, List<SignedVersion> all) {
        List<SignedVersion> offered = maximal(record, usable(record.key(), all));
        VersionVector covered = SignedVersion.join(offered, record.vv());
        List<SignedVersion> lapsed = all.stream()
                .filter(version -> accepted == AcceptedSigners.ALL
                        && version.signature().isOfDevice()
                        && !version.vv(record.vv()).isAtMost(covered))
                .toList();
        if (remoteIsServer) {
            offered.addAll(maximal(record, lapsed));
        }
        return new Offer(offered, false, null, !lapsed.isEmpty());
    }

    /** Returns the versions whose signatures the remote peer accepts now, the highest rank first. */
    private List<SignedVersion> usable(DocumentKey key, List<SignedVersion> all) {
        return all.stream()
                .filter(version ->
                        (version.signature().isOfDevice() ? accepted == AcceptedSigners.ALL : remoteVerifies())
                                && rankOf(key, version) > 0)
                .sorted(Comparator.comparingInt(version -> -rankOf(key, version)))
                .toList();
    }

    private int rankOf(DocumentKey key, SignedVersion version) {
        return verifier.rankOf(authorities, key, version.signature());
    }

    /** Of equal versions, the first one stays. */
    private static List<SignedVersion> maximal(Record record, List<SignedVersion> versions) {
        List<SignedVersion> maximal = new ArrayList<>(versions.size());
        VersionVector stored = record.vv();
        for (SignedVersion version : versions) {
            if (maximal.stream().noneMatch(other -> version.vv(stored).isAtMost(other.vv(stored)))) {
                maximal.removeIf(other -> other.vv(stored).isAtMost(version.vv(stored)));
                maximal.add(version);
            }
        }
        return maximal;
    }

    /** Returns whether this peer passes on a version of the document that a valid permit backs. */
    public boolean carriesPermitted(Published snapshot, Record record) {
        return formerReceiverOf(snapshot, record) != null
                || usable(record.key(), SignedVersion.of(snapshot.image(), record)).stream()
                        .anyMatch(version -> version.signature().isOfDevice());
    }

    private @Nullable VersionSignature signatureOfStored(Published snapshot, Record record, VersionSigner.Order order) {
        VersionSignature stored =
                isServer ? null : currentSignature(record.key(), SignedVersion.of(snapshot.image(), record));
        return stored == null && signer != null && canSign() && remoteNeedsSignature(record.key())
                ? signer.sign(snapshot, record, order)
                : stored;
    }

    /** Returns a signature of the whole version that is of use to the remote peer, or null. */
    private @Nullable VersionSignature currentSignature(DocumentKey key, List<SignedVersion> all) {
        for (SignedVersion version : usable(key, all)) {
            if (version.isCurrent() && (version.signature().isOfDevice() || remoteNeedsSignature(key))) {
                return version.signature();
            }
        }
        return null;
    }

    /**
     * Returns those of the documents whose stored version this peer cannot pass on, and for which no refusal will be
     * listed.
     */
    public List<DocumentKey> stillWithheld(Published snapshot, List<DocumentKey> documents) {
        return documents.stream()
                .map(snapshot::record)
                .filter(record -> record != null && withholds(snapshot, record))
                .map(Record::key)
                .toList();
    }

    private boolean withholds(Published snapshot, Record record) {
        List<SignedVersion> all = SignedVersion.of(snapshot.image(), record);
        return isForbidden(record.key())
                && !isWrittenOnlyThroughServer(record.key())
                && !coverAll(offerSigned(record, all).signed, record)
                && formerReceiverOf(snapshot, record) == null
                && !hasOwnChange(snapshot, record, all);
    }

    private static boolean coverAll(List<SignedVersion> versions, Record record) {
        return record.vv().isAtMost(SignedVersion.join(versions, record.vv()));
    }

    /**
     * Returns whether the document may have a change of this store that no server has, and that no signed version
     * brings the remote peer. Returns true if that is unknown.
     */
    private boolean hasOwnChange(Published snapshot, Record record, List<SignedVersion> all) {
        List<SignedVersion> counted = all.stream()
                .filter(version -> rankOf(record.key(), version) > VersionVerifier.DEVICE_RANK
                        || (accepted == AcceptedSigners.ALL
                                && version.signature().isOfDevice()))
                .toList();
        VersionVector vv = record.vv();
        VersionVector signed = SignedVersion.join(counted, vv);
        if (signed.equals(vv)) {
            return false;
        }
        Author author = author(snapshot.image(), record.key());
        return !ChangeValue.of(snapshot.image(), record).isReceived()
                || IntStream.range(0, vv.size())
                        .anyMatch(i -> author.owns(vv.actor(i)) && vv.hlc(i) != signed.get(vv.actor(i)));
    }

    private static Author author(Image image, DocumentKey key) {
        return Eviction.stubOf(image.eviction(image.collection(key.collection()), key.id()))
                .lastAuthor(image.identity().author());
    }

    // ---- finding what was withheld or is unsigned

    /**
     * Mixes the write rules and the support for signatures into a filter tag, so that a resume token becomes invalid
     * when more documents can be passed on or signed.
     *
     * @param readTag the tag of the remote peer's read rules for the collection
     */
    public long tag(String collection, long readTag) {
        if (readTag == Rules.TAG_NONE || isExempt(collection)) {
            return readTag;
        }
        long remoteTag = remote.write().tag(collection);
        boolean signs = canSign() && remoteTag != 0 && remoteTag != readTag && own.mayWriteSome(collection);
        long writeTag = signs && isServer ? remoteTag : own.write().tag(collection);
        if (writeTag == 0 && !signs) {
            return readTag;
        }
        ByteWriter terms = new ByteWriter(24).fixed64(readTag).fixed64(writeTag).u8(remoteVerifies() ? 1 : 0);
        if (!isServer && accepted == AcceptedSigners.ALL && (signs || isReaderOf(own, collection))) {
            terms.fixed64(signs ? remoteTag : 0);
        }
        if (surplus != null) {
            terms.fixed64(surplus.credentialReads.tag(collection));
        }
        if (signs && signer != null && signer.generation() > 0) {
            terms.varint(signer.generation()); // the signatures of a retired authority must be replaced
        }
        return new ByteReader(Sha256.digest().digest(terms.toByteArray())).fixed64() >>> 2 | 4;
    }

    /**
     * Returns whether this peer needs a signature to pass the stored version on, and would get one from the remote
     * peer. Any thread.
     */
    public boolean lacksSignature(Published snapshot, Record record) {
        DocumentKey key = record.key();
        if (!remoteVerifies()
                || !isForbidden(key)
                || !(remoteIsServer || accepted == AcceptedSigners.ALL || !covers(remote.write(), key))) {
            return false;
        }
        // A server's signature is worth fetching in place of one that expires.
        List<SignedVersion> lasting = usable(key, SignedVersion.of(snapshot.image(), record)).stream()
                .filter(version -> !remoteIsServer || !version.signature().isOfDevice())
                .toList();
        return !coverAll(lasting, record);
    }

    /** Returns the version by which the two peers compare the document. Any thread. */
    public VersionVector compared(Published snapshot, Record record) {
        return lacksSignature(snapshot, record) ? record.vv().with(UNSIGNED_MARK) : record.vv();
    }

    /** Returns the version by which WANT names our copy. A copy that lacks its signature asks for the whole document. */
    public VersionVector namedInWant(Published snapshot, Record record) {
        return lacksSignature(snapshot, record) ? UNSIGNED_COPY : record.vv();
    }

    /** Returns the version on which the response to a {@linkplain #namedInWant wanted copy} may build. */
    public static VersionVector baseForWanted(VersionVector named) {
        return named.equals(UNSIGNED_COPY) ? VersionVector.EMPTY : named;
    }

    private static boolean covers(Rules rules, DocumentKey key) {
        return rules.covers(key.collection(), key.id()) || isExempt(key.collection());
    }

    private static boolean isExempt(String collection) {
        return collection.equals(DocumentKey.SMALL_PEER_INFO);
    }
}
