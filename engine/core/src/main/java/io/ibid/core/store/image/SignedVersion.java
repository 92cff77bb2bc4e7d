package io.ibid.core.store.image;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * The version of a stored document that a server has signed. It is part of the document's entry in the change index, so
 * it ends with the next write, eviction or purge of the document. Immutable.
 *
 * @param copy the signed form, if the stored document has further changes; null if the stored document is the signed
 *     version
 */
public record SignedVersion(
        VersionSignature signature, @Nullable Delta copy) {

    /** Returns null if the document has no signed version. */
    public static @Nullable SignedVersion of(Image image, Record record) {
        return ChangeValue.of(image, record).signed();
    }

    /** Whether the stored document is the signed version. */
    public boolean isCurrent() {
        return copy == null;
    }

    public VersionVector vv(Record stored) {
        return copy == null ? stored.vv() : copy.vv();
    }

    public Delta signedForm(Record stored) {
        return copy == null
                ? signature.signedForm(stored.vv(), stored.document().slots())
                : copy;
    }

    /** Writes the last field of a value. */
    void write(ByteWriter out) {
        out.blob(signature.encode());
        if (copy != null) {
            DeltaCodec.write(out, copy);
        }
    }

    static SignedVersion read(ByteReader in) {
        return new SignedVersion(VersionSignature.decode(in.blob()), in.remaining() == 0 ? null : DeltaCodec.read(in));
    }
}
