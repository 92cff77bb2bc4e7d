package io.ibid.core.store.image;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.DocumentId;
import org.jspecify.annotations.Nullable;

/**
 * A version of a document that a server has refused. Immutable.
 *
 * @param id begins with the hash of the document, and is new for each version
 * @param author the {@linkplain io.ibid.core.store.record.VersionSignature#signerIdOf id} of the signer, or else of the sender
 * @param details null once the version is closed. What remains has no user data, and keeps a retry from listing it again
 */
public record RefusedVersion(
        String id,
        long author,
        VersionVector version,
        long listedAtMs,
        @Nullable Details details) {
    /**
     * @param deliveredBy differs from the device only if the version is signed
     * @param bytes the size of the stored delta
     */
    public record Details(DocumentKey document, String userId, String device, String deliveredBy, long bytes) {}

    public RefusedVersion closed() {
        return new RefusedVersion(id, author, version, listedAtMs, null);
    }

    void write(ByteWriter out) {
        out.text(id).fixed64(author);
        version.write(out);
        out.zigzag(listedAtMs).varint(details == null ? 0 : 1);
        if (details != null) {
            Cbor.write(out, details.document.id().value());
            out.text(details.document.collection())
                    .text(details.userId)
                    .text(details.device)
                    .text(details.deliveredBy)
                    .varint(details.bytes);
        }
    }

    static RefusedVersion read(ByteReader in) {
        return new RefusedVersion(
                in.text(),
                in.fixed64(),
                VersionVector.read(in),
                in.zigzag(),
                in.varint(1) == 0 ? null : readDetails(in));
    }

    private static Details readDetails(ByteReader in) {
        DocumentId id = DocumentId.of(Cbor.read(in));
        return new Details(new DocumentKey(in.text(), id), in.text(), in.text(), in.text(), in.varint());
    }
}
