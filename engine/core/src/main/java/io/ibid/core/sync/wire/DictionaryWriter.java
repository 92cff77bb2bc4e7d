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
 * Writes actors, collections, paths and documents as {@link Dictionary} numbers, and timestamps as differences. Each
 * lane has its own instance, and so have the messages: an entry is encoded long before its last byte is sent, and other
 * frames may be sent in between.
 */
final class DictionaryWriter {
    private final Dictionary<Actor> actors = new Dictionary<>(SyncThreshold.DICTIONARY_ITEMS);
    private final Dictionary<String> collections = new Dictionary<>(SyncThreshold.DICTIONARY_ITEMS);
    private final Dictionary<Path> paths = new Dictionary<>(SyncThreshold.DICTIONARY_ITEMS);
    private final Dictionary<DocumentKey> documents = new Dictionary<>(SyncThreshold.DICTIONARY_DOCUMENTS);
    private final Dictionary<Dictionary.Document> sentDocuments = new Dictionary<>(SyncThreshold.DICTIONARY_DOCUMENTS);
    private long previousHlc;
    private long previousFloor;

    /** The number of the last path. Documents of one shape name their paths in the order of their numbers. */
    private int previousPath;

    DictionaryWriter(long firstHlc) {
        this.previousHlc = firstHlc;
        this.previousFloor = firstHlc;
    }

    /** Writes a timestamp as its difference from the previous one. */
    void hlc(ByteWriter out, long hlc) {
        out.zigzag(hlc - previousHlc);
        previousHlc = hlc;
    }

    /**
     * Writes a timestamp of a floor. Floors have their own sequence of differences, because they are old and events are
     * new.
     */
    void floor(ByteWriter out, long hlc) {
        out.zigzag(hlc - previousFloor);
        previousFloor = hlc;
    }

    void actor(ByteWriter out, Actor actor) {
        int number = actorNumber(actor);
        out.varint(number);
        if (number == 0) {
            defineActor(out, actor);
        }
    }

    /** Returns 0 if the actor has no number yet, and then {@link #defineActor} must follow. */
    int actorNumber(Actor actor) {
        return actors.numberOf(actor);
    }

    /** If the actor has no number, writes it in full and gives it one. */
    void defineActor(ByteWriter out, Actor actor) {
        if (actors.numberOf(actor) == 0) {
            out.fixed64(actor.high()).fixed64(actor.low());
            actors.addIndexed(actor);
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

    /**
     * Writes the receiver's version of a document. A large vector is written as empty, which asks for the whole
     * document.
     */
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
                collections.addIndexed(collection);
            }
        }
    }

    void path(ByteWriter out, Path path) {
        int number = paths.holds(previousPath + 1, path) ? previousPath + 1 : paths.numberOf(path);
        previousPath = number;
        out.varint(number);
        if (number == 0) {
            int start = out.size();
            CellCodec.writePath(out, path);
            if (!SyncThreshold.DICTIONARY_VALUE_BYTES.isExceededBy(out.size() - start)) {
                paths.addIndexed(path);
            }
        }
    }

    /** Writes the key, and returns the vectors that are kept for the document. */
    Dictionary.Document document(ByteWriter out, DocumentKey key) {
        int number = documents.numberOf(key);
        out.varint(number);
        if (number > 0) {
            return sentDocuments.get(number);
        }
        collection(out, key.collection());
        byte[] id = key.id().bytes();
        out.blob(id);
        Dictionary.Document document = new Dictionary.Document(key);
        if (!SyncThreshold.DICTIONARY_VALUE_BYTES.isExceededBy(id.length)) {
            documents.addIndexed(key);
            sentDocuments.add(document);
        }
        return document;
    }
}
