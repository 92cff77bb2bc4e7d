package io.ibid.core.store.hidden;

import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;

/**
 * Marks the commit at which this device's work was last merged with changes of others that no server had. The document
 * cannot tell that, because it forgets when an overwritten event arrived, and under whose rights. A mark means nothing once a
 * server has that commit, and is removed with the document and its users' copies. Stateless.
 */
public final class MergeMarks {
    private MergeMarks() {}

    public static SidePut put(Image image, DocumentKey document, long commit) {
        return new SidePut(
                key(image, document), new ByteWriter(10).varint(commit).toByteArray());
    }

    /** Returns 0 if the document has no mark. */
    public static long commitOf(Image image, DocumentKey document) {
        byte[] key = key(image, document);
        byte[] value = image.snapshot().get(key);
        return value == null ? 0 : HiddenCopies.decode(key, value, ByteReader::varint);
    }

    static byte[] key(Image image, DocumentKey document) {
        return HiddenKeys.of(HiddenKeys.MERGE_MARK, image.collection(document.collection()), document.id());
    }
}
