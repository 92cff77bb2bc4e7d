package io.ibid.core.store.change;

import io.ibid.core.crdt.Delta;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Signatory;
import io.ibid.core.store.record.VersionSignature;
import org.jspecify.annotations.Nullable;

/** The part of a {@link Reception} that concerns signed versions. The holder of the write lock calls these methods. */
public interface SignatureRules {

    /** Believes no signature, and keeps none. */
    SignatureRules NONE = new SignatureRules() {};

    /** Whether a signed version is accepted from this sender, which may not change the document. */
    default boolean admitsSigned(DocumentKey key) {
        return false;
    }

    /** Returns who has signed this version of the document; null if the signature is forged or its signer is unknown. */
    default @Nullable Signatory verify(DocumentKey key, Delta signedForm, VersionSignature signature) {
        return null;
    }

    /** Whether the signer whom the signature names may write the document in this state. Verifies nothing. */
    default boolean isEntitled(DocumentKey key, VersionSignature signature, Published head) {
        return false;
    }

    /**
     * Ranks a signature by how long and how widely it will be accepted. It has rank 0 if no peer accepts it now.
     * Verifies nothing.
     */
    default int rankOf(DocumentKey key, VersionSignature signature) {
        return 0;
    }

    /** Whether the sender is a server, whose own signatures need no check. */
    default boolean isFromServer() {
        return false;
    }

    /** Whether signatures are stored, to be passed on. A server signs for itself. */
    default boolean keepsSignatures() {
        return false;
    }

    /** Whether this store can pass the document on only in signed versions, and so keeps those beside a merge of them. */
    default boolean keepsSignedCopies(DocumentKey key) {
        return false;
    }
}
