package io.ibid.core.relay;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Rules;
import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SignedVersion;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Sha256;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which versions of a document this peer passes on to one remote peer that may read the document.
 *
 * <ul>
 * <li>A peer that may write the document sends it as usual. For a remote peer that may not write it, the sender adds a
 *     stored or a new signature.
 * <li>Any other peer sends the version that a server has signed. It sends its own version only if it has written to the
 *     document, so that the remote peer's refusal is listed.
 * <li>A neighbour gets nothing that it would refuse only because the credential cannot hold the right.
 * </ul>
 *
 * @param own the documents that the remote peer lets this peer write
 * @param surplus null unless this peer follows sets, and the remote peer is a neighbour
 * @param remote the documents that the remote peer may write
 * @param remoteVerifies whether both peers exchange signatures
 * @param authorities the certificate authorities of this peer's login
 * @param signer null unless this peer is a server
 */
public record RelayPolicy(
        Rules own,
        @Nullable Surplus surplus,
        Rules remote,
        boolean remoteIsServer,
        boolean remoteVerifies,
        List<PeerKey> authorities,
        @Nullable VersionSigner signer) {

    /** Stands in place of an encoded signature if there is none. */
    @SuppressWarnings("MutablePublicArray") // it is empty
    public static final byte[] UNSIGNED = {};

    /** In reconciliation, distinguishes a version without a signature from the same version with one. */
    private static final Dot UNSIGNED_MARK = new Dot(1, Actor.ZERO);

    /** The version by which WANT asks for the whole of a document that the peer holds without a signature. */
    public static final VersionVector UNSIGNED_COPY = VersionVector.EMPTY.with(UNSIGNED_MARK);

    /**
     * The entries for one document: none, one or both of these.
     *
     * @param signedForm the version that a server has signed, to be sent whole; null for none
     * @param sendsStored whether the stored document is sent as usual
     * @param signature encoded; of the signed form if there is one, and otherwise of the stored document
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Offer(@Nullable Delta signedForm, boolean sendsStored, byte[] signature) {}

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

    /** Returns whether the stored document is sent, and without a signature. */
    public boolean isSentAsUsual(DocumentKey key) {
        return covers(own, key) && !remoteNeedsSignature(key);
    }

    /** Returns whether the remote peer needs a signature to pass the document on. */
    private boolean remoteNeedsSignature(DocumentKey key) {
        return remoteVerifies && !covers(remote, key);
    }

    /** Returns whether documents of the collection may be sent with the signatures that this peer has stored. */
    public boolean passesOnSignatures(String collection) {
        return signer == null
                && remoteVerifies
                && !isExempt(collection)
                && (own.tag(collection) != 0 || remote.tag(collection) != 0);
    }

    /** Returns whether this peer may not write the document. */
    public boolean isForbidden(DocumentKey key) {
        return !covers(own, key);
    }

    /** Returns the entries for a document that is not {@linkplain #isSentAsUsual sent as usual}. Loop only. */
    public Offer offer(Published snapshot, Record record, VersionSigner.Order order) {
        if (covers(own, record.key())) {
            VersionSignature signature =
                    signer == null ? storedSignature(snapshot, record) : signer.sign(snapshot, record, order);
            return new Offer(null, true, signature == null ? UNSIGNED : signature.encode());
        }
        SignedVersion signed = signedVersion(snapshot, record);
        boolean sendsStored = hasOwnChange(snapshot, record, signed) && !isWrittenOnlyThroughServer(record.key());
        return signed != null && remoteVerifies && !isUnreadableByCredential(record.key())
                ? new Offer(
                        signed.signedForm(record),
                        sendsStored,
                        signed.signature().encode())
                : new Offer(null, sendsStored, UNSIGNED);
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
        SignedVersion signed = signedVersion(snapshot, record);
        boolean isSigned = signed != null && signed.isCurrent() && remoteVerifies;
        return !covers(own, record.key())
                && !isWrittenOnlyThroughServer(record.key())
                && !isSigned
                && !hasOwnChange(snapshot, record, signed);
    }

    /** Returns null for the signature of a former authority too, since no remote peer would accept it. */
    private @Nullable SignedVersion signedVersion(Published snapshot, Record record) {
        SignedVersion signed = SignedVersion.of(snapshot.image(), record);
        boolean isTrusted = signed != null
                && authorities.stream()
                        .anyMatch(key ->
                                VersionSignature.idOf(key) == signed.signature().authority());
        return isTrusted ? signed : null;
    }

    private @Nullable VersionSignature storedSignature(Published snapshot, Record record) {
        SignedVersion signed = signedVersion(snapshot, record);
        return signed != null && signed.isCurrent() ? signed.signature() : null;
    }

    /**
     * Returns whether the document may have a change of this store that no server has. Returns true if that is unknown.
     */
    private static boolean hasOwnChange(Published snapshot, Record record, @Nullable SignedVersion signed) {
        VersionVector onServer = signed == null ? VersionVector.EMPTY : signed.vv(record);
        if (onServer.equals(record.vv())) {
            return false;
        }
        Author author = author(snapshot.image(), record.key());
        VersionVector vv = record.vv();
        return !ChangeValue.of(snapshot.image(), record).isReceived()
                || IntStream.range(0, vv.size())
                        .anyMatch(i -> author.owns(vv.actor(i)) && vv.hlc(i) != onServer.get(vv.actor(i)));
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
        long remoteTag = remote.tag(collection);
        boolean signs = signer != null && remoteVerifies && remoteTag != 0 && remoteTag != readTag;
        long writeTag = signs ? remoteTag : own.tag(collection);
        if (writeTag == 0 || readTag == Rules.TAG_NONE || isExempt(collection)) {
            return readTag;
        }
        ByteWriter terms = new ByteWriter(24).fixed64(readTag).fixed64(writeTag).u8(remoteVerifies ? 1 : 0);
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
        return remoteVerifies
                && !covers(own, record.key())
                && (remoteIsServer || !covers(remote, record.key()))
                && storedSignature(snapshot, record) == null;
    }

    /** Returns the version by which the two peers compare the document. Any thread. */
    public VersionVector compared(Published snapshot, Record record) {
        return lacksSignature(snapshot, record) ? record.vv().with(UNSIGNED_MARK) : record.vv();
    }

    private static boolean covers(Rules rules, DocumentKey key) {
        return rules.covers(key.collection(), key.id()) || isExempt(key.collection());
    }

    private static boolean isExempt(String collection) {
        return collection.equals(DocumentKey.SMALL_PEER_INFO);
    }
}
