package io.ibid.core.store.hidden;

import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;

/**
 * Marks a retained copy that acknowledgements may pass without delivering it: a remote peer has rejected it, or a login
 * has hidden it. Such a copy holds back its own commits, and is not merged with a version that a remote peer sends. The
 * mark is removed with the copy.
 *
 * @param after the copy's changes have later commits than this one
 * @param upTo the copy has no change after this commit
 * @param wasVisible whether only a login has hidden the document, so that a later login shows it again
 */
public record Suspension(long after, long upTo, boolean wasVisible) {
    public SidePut put(Image image, int user, DocumentKey key) {
        return new SidePut(
                HiddenKeys.suspension(user, image.collection(key.collection()), key.id()),
                new ByteWriter(24)
                        .varint(after)
                        .varint(upTo)
                        .u8(wasVisible ? 1 : 0)
                        .toByteArray());
    }

    public static SidePut removal(Image image, int user, DocumentKey key) {
        return new SidePut(HiddenKeys.suspension(user, image.collection(key.collection()), key.id()), null);
    }

    static Suspension read(ByteReader in) {
        return new Suspension(in.varint(), in.varint(), in.varint(1) == 1);
    }
}
