package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.CellCodec;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Path;

/**
 * What the writing end of one stream (a lane, or the messages between them) has named so far. Each stream has its own, since an
 * entry is written long before the end that completes it is sent, and other lanes' frames may come in between.
 */
final class VocabularyWriter {
    private final Ring<Actor> actors = new Ring<>(SyncThreshold.DICTIONARY_ITEMS);
    private final Ring<String> collections = new Ring<>(SyncThreshold.DICTIONARY_ITEMS);
    private final Ring<Path> paths = new Ring<>(SyncThreshold.DICTIONARY_ITEMS);
    private final Ring<DocumentKey> documents = new Ring<>(SyncThreshold.DICTIONARY_DOCUMENTS);
    private final Ring<Named> named = new Ring<>(SyncThreshold.DICTIONARY_DOCUMENTS);
    private long previousHlc;
    private long previousFloor;

    VocabularyWriter(long firstHlc) {
        this.previousHlc = firstHlc;
        this.previousFloor = firstHlc;
    }

    /** A time as its distance to the one before in the stream. */
    void hlc(ByteWriter out, long hlc) {
        out.zigzag(hlc - previousHlc);
        previousHlc = hlc;
    }

    /** A time of a floor. These have a row of their own, as floors are old and events are new. */
    void floor(ByteWriter out, long hlc) {
        out.zigzag(hlc - previousFloor);
        previousFloor = hlc;
    }

    void actor(ByteWriter out, Actor actor) {
        out.varint(actorNumber(actor));
        newActor(out, actor);
    }

    /** The actor's number, 0 when it has none yet: then {@link #newActor} must follow. */
    int actorNumber(Actor actor) {
        return actors.numberOf(actor);
    }

    /** Spells the actor out if it has no number, and gives it one. */
    void newActor(ByteWriter out, Actor actor) {
        if (actors.numberOf(actor) == 0) {
            out.fixed64(actor.high()).fixed64(actor.low());
            actors.add(actor, true);
        }
    }

    void dot(ByteWriter out, Dot dot) {
        actor(out, dot.actor());
        hlc(out, dot.hlc());
    }

    void vector(ByteWriter out, VersionVector vector) {
        out.varint(vector.size());
        for (int i = 0; i < vector.size(); i++) {
            actor(out, vector.actor(i));
            hlc(out, vector.hlc(i));
        }
    }

    /** Writes what a receiver has of a document. A large vector is written as empty, which asks for the whole document. */
    void heldVector(ByteWriter out, VersionVector vector) {
        vector(out, SyncThreshold.SMALL_VECTOR_ACTORS.isExceededBy(vector.size()) ? VersionVector.EMPTY : vector);
    }

    void collection(ByteWriter out, String collection) {
        int number = collections.numberOf(collection);
        out.varint(number);
        if (number == 0) {
            int start = out.size();
            out.text(collection);
            if (!SyncThreshold.DICTIONARY_VALUE_BYTES.isExceededBy(out.size() - start)) {
                collections.add(collection, true);
            }
        }
    }

    void path(ByteWriter out, Path path) {
        int number = paths.numberOf(path);
        out.varint(number);
        if (number == 0) {
            int start = out.size();
            CellCodec.writePath(out, path);
            if (!SyncThreshold.DICTIONARY_VALUE_BYTES.isExceededBy(out.size() - start)) {
                paths.add(path, true);
            }
        }
    }

    /** Names a document; what is returned may be remembered with it. */
    Named document(ByteWriter out, DocumentKey key) {
        int number = documents.numberOf(key);
        out.varint(number);
        if (number > 0) {
            return named.get(number);
        }
        collection(out, key.collection());
        byte[] id = key.id().bytes();
        out.blob(id);
        Named document = new Named(key);
        if (!SyncThreshold.DICTIONARY_VALUE_BYTES.isExceededBy(id.length)) {
            documents.add(key, true);
            named.add(document, false);
        }
        return document;
    }
}
