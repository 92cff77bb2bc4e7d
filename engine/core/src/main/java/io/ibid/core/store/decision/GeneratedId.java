package io.ibid.core.store.decision;

import io.ibid.core.env.Randomness;
import io.ibid.core.platform.Hex;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;

/** Generates unique random ids. Stateless. */
public final class GeneratedId {

    private GeneratedId() {}

    public static StoreId ofStore(Randomness randomness) {
        byte[] bytes = new byte[StoreId.LENGTH];
        randomness.fill(bytes);
        return StoreId.of(bytes);
    }

    /** Returns a random UUID (version 4) as a string, for a document that is inserted without an id. */
    static DocumentId ofDocument(Randomness randomness) {
        byte[] bytes = new byte[16];
        randomness.fill(bytes);
        bytes[6] = (byte) ((bytes[6] & 0x0f) | 0x40);
        bytes[8] = (byte) ((bytes[8] & 0x3f) | 0x80);
        String hex = Hex.format(bytes);
        String text = hex.substring(0, 8)
                + '-'
                + hex.substring(8, 12)
                + '-'
                + hex.substring(12, 16)
                + '-'
                + hex.substring(16, 20)
                + '-'
                + hex.substring(20);
        return DocumentId.of(Value.of(text));
    }
}
