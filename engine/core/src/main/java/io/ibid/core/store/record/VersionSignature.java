package io.ibid.core.store.record;

import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Sha256;
import java.util.Arrays;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/**
 * A writer's signature on one version of a document, as it travels with an entry. Immutable.
 *
 * <p>The signed form of a version is a complete delta of its live cells. Replicas with equal version vectors have equal
 * live cells, but each purges removals in its own time. So the signature carries the signer's state of removals, and
 * any replica of the version can rebuild the signed form from its own cells.
 *
 * @param proof begins with the {@linkplain #signerName name of the signer}; the rest is opaque to the store
 * @param removals the signed form without its slots; null if it has no reap vector, epoch or hint
 */
@SuppressWarnings("ArrayRecordComponent")
public record VersionSignature(byte[] proof, @Nullable Delta removals) {

    /** Stands in place of the {@link #authority} in a device's proof. The signer's id and store id follow. */
    private static final int DEVICE = 0;

    private static final int HASH_BYTES = 32;
    private static final int DEVICE_NAME_BYTES = Integer.BYTES + Long.BYTES + StoreId.LENGTH;

    /** Returns a short name for a user on a device, by which a signature finds its permits. */
    public static long signerIdOf(PeerKey device, String userId) {
        byte[] both = new ByteWriter().bytes(device.bytes()).text(userId).toByteArray();
        return new ByteReader(Sha256.digest().digest(both)).fixed64();
    }

    /** Returns the bytes with which a server's proofs begin. */
    public static byte[] nameOf(PeerKey authority) {
        return new ByteWriter(Integer.BYTES).fixed32(idOf(authority)).toByteArray();
    }

    /** Returns the bytes with which a device's proofs begin. */
    public static byte[] nameOf(long signerId, StoreId store) {
        return new ByteWriter(DEVICE_NAME_BYTES)
                .fixed32(DEVICE)
                .fixed64(signerId)
                .bytes(store.bytes())
                .toByteArray();
    }

    /** Returns the bytes of the proof that name its signer. */
    public byte[] signerName() {
        return Arrays.copyOf(proof, isOfDevice() ? DEVICE_NAME_BYTES : Integer.BYTES);
    }

    /** Whether the proof names a user on a device. An authority's id may be the same, but its proofs have other lengths. */
    public boolean isOfDevice() {
        int siblingBytes = proof.length - DEVICE_NAME_BYTES - Signatures.BYTES - 1;
        return siblingBytes >= 0 && siblingBytes % HASH_BYTES == 0 && authority() == DEVICE;
    }

    /** Returns the {@linkplain #signerIdOf id} that a device's proof names. */
    public long signerId() {
        return new ByteReader(proof).skip(Integer.BYTES).fixed64();
    }

    /** Returns the store that a device's proof names. */
    public StoreId signerStore() {
        return StoreId.of(Arrays.copyOfRange(proof, Integer.BYTES + Long.BYTES, DEVICE_NAME_BYTES));
    }

    /** Returns a short name for a certificate authority: the last four bytes of its key. */
    public static int idOf(PeerKey authority) {
        return new ByteReader(authority.bytes())
                .skip(PeerKey.LENGTH - Integer.BYTES)
                .fixed32();
    }

    /**
     * Returns the {@linkplain #idOf id} of the authority that the proof names. A device gets another one when it logs
     * in at another region.
     */
    public int authority() {
        return proof.length < Integer.BYTES ? 0 : new ByteReader(proof).fixed32();
    }

    /** Returns the form in which a writer signs its version of the document. */
    public static Delta signedForm(Document document) {
        VersionVector reap = document.reap();
        Slots slots = document.slots();
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = slots.slot(i);
            for (int j = 0; j < slot.size(); j++) {
                reap = slot.cell(j) instanceof Cell.Tomb ? reap.with(slot.dot(j)) : reap;
            }
        }
        return new Delta(
                document.vv(), reap, document.epochs(), slots.live(), true, VersionVector.EMPTY, document.hint());
    }

    /** Returns the part of a signed form that a signature carries. */
    public static @Nullable Delta removalsOf(Delta signedForm) {
        boolean hasNone = signedForm.reap().isEmpty() && signedForm.epochs().isEmpty() && signedForm.hint() == null;
        return hasNone ? null : with(signedForm, signedForm.vv(), new Slots(0));
    }

    /** Returns the form that was signed, if this signature is of the version with these events and cells. */
    public Delta signedForm(VersionVector vv, Slots slots) {
        return removals == null
                ? new Delta(
                        vv,
                        VersionVector.EMPTY,
                        Collections.emptySortedMap(),
                        slots.live(),
                        true,
                        VersionVector.EMPTY,
                        null)
                : with(removals, vv, slots.live());
    }

    private static Delta with(Delta removals, VersionVector vv, Slots slots) {
        return new Delta(vv, removals.reap(), removals.epochs(), slots, true, VersionVector.EMPTY, removals.hint());
    }

    /** Whether a signed form can be built from this signature and the version with these events. */
    public boolean fits(VersionVector vv) {
        return removals == null || (removals.vv().equals(vv) && removals.slots().isEmpty());
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(proof.length + 8).blob(proof);
        if (removals != null) {
            DeltaCodec.write(out, removals);
        }
        return out.toByteArray();
    }

    /** @throws io.ibid.core.value.MalformedException unless {@link #encode} wrote the bytes */
    public static VersionSignature decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        VersionSignature signature = new VersionSignature(in.blob(), in.remaining() == 0 ? null : DeltaCodec.read(in));
        in.expectEnd();
        return signature;
    }
}
