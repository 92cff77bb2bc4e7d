package io.ibid.core.store.check;

import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.DocumentId;

/** The document that an entry of a damaged store belongs to. The name of its collection may be lost. */
record Owner(int collection, DocumentKey key) {

    /** Reads the end of a key: the collection's number and the id. */
    static Owner read(Image image, ByteReader key) {
        return read(image, key.varint(Integer.MAX_VALUE), key);
    }

    /** Reads the id at the end of a key. */
    static Owner read(Image image, int collection, ByteReader key) {
        DocumentId id = DocumentId.readOrderedKey(key);
        key.expectEnd();
        boolean isKnown = collection >= 1 && collection <= image.collections();
        String name = isKnown ? image.names().collections.name(collection) : LostNames.collection(collection);
        return new Owner(collection, new DocumentKey(name, id));
    }

    byte[] recordKey() {
        return Keys.document(collection, key.id());
    }

    byte[] evictionKey() {
        return Keys.evicted(collection, key.id());
    }

    byte[] changeKey(long commit) {
        return Keys.change(collection, commit, key.id());
    }

    /** @param what the beginning of the loss's detail, such as "lost the document" */
    Loss loss(String what, String problem) {
        return new Loss(Loss.DAMAGED, what + " " + this + (problem.isEmpty() ? "" : ": " + problem)).withDocument(key);
    }

    @Override
    public String toString() {
        return key.id() + " of " + key.collection();
    }
}
