package io.ibid.core.store.image;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A version of a stored document that a writer has signed. It is part of the document's entry in the change index, so
 * it ends with the next local write, eviction or purge of the document. Immutable.
 *
 * @param copy the signed form, if the stored document has further changes; null if the stored document is the signed
 *     version
 */
public record SignedVersion(
        VersionSignature signature, @Nullable Delta copy) {

    /**
     * Begins the proof of a mock signature that holds several versions. No real proof begins so, and release 0.6.0 ignores
     * it as that of an unknown authority.
     */
    private static final byte[] SEVERAL = new byte[16];

    /** Returns the signed versions of a stored document. */
    public static List<SignedVersion> of(Image image, Record record) {
        return ChangeValue.of(image, record).signed();
    }

    /** Returns the events that at least one of the versions has. */
    public static VersionVector join(List<SignedVersion> versions, VersionVector stored) {
        VersionVector all = VersionVector.EMPTY;
        for (SignedVersion version : versions) {
            all = all.join(version.vv(stored));
        }
        return all;
    }

    /** Whether the stored document is the signed version. */
    public boolean isCurrent() {
        return copy == null;
    }

    /** @param stored the version of the stored document */
    public VersionVector vv(VersionVector stored) {
        return copy == null ? stored : copy.vv();
    }

    public Delta signedForm(Record stored) {
        return copy == null
                ? signature.signedForm(stored.vv(), stored.document().slots())
                : copy;
    }

    /** Returns this version in a form that no longer depends on the stored document. */
    public SignedVersion detachedFrom(Record stored) {
        return new SignedVersion(signature, signedForm(stored));
    }

    /** Writes the last field of a value. */
    public static void writeAll(ByteWriter out, List<SignedVersion> versions) {
        if (versions.size() == 1) {
            versions.getFirst().write(out);
        } else if (!versions.isEmpty()) {
            ByteWriter all = new ByteWriter().bytes(SEVERAL);
            versions.forEach(version -> all.blob(version.write(new ByteWriter()).toByteArray()));
            new SignedVersion(new VersionSignature(all.toByteArray(), null), null).write(out);
        }
    }

    /** Reads the rest of a value. */
    public static List<SignedVersion> readAll(ByteReader in) {
        if (in.remaining() == 0) {
            return List.of();
        }
        SignedVersion first = read(in);
        byte[] proof = first.signature.proof();
        if (proof.length < SEVERAL.length || !Arrays.equals(proof, 0, SEVERAL.length, SEVERAL, 0, SEVERAL.length)) {
            return List.of(first);
        }
        List<SignedVersion> versions = new ArrayList<>();
        ByteReader all = new ByteReader(proof).skip(SEVERAL.length);
        while (all.remaining() > 0) {
            versions.add(read(new ByteReader(all.blob())));
        }
        return versions;
    }

    private ByteWriter write(ByteWriter out) {
        out.blob(signature.encode());
        if (copy != null) {
            DeltaCodec.write(out, copy);
        }
        return out;
    }

    private static SignedVersion read(ByteReader in) {
        SignedVersion version =
                new SignedVersion(VersionSignature.decode(in.blob()), in.remaining() == 0 ? null : DeltaCodec.read(in));
        in.expectEnd();
        return version;
    }
}
