package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.CellCodec;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.ParseBudget;
import java.util.Arrays;

/** Reads what {@link DictionaryWriter} writes, and keeps the same dictionaries. */
final class DictionaryReader {
    /** The memory of an actor that is spelled out, and of its place in a vector. */
    static final int ACTOR_BYTES = 48;

    private final ParseBudget budget;
    private final Dictionary<Actor> actors;
    private final Dictionary<String> collections;
    private final Dictionary<ReceivedPath> paths;
    private final Dictionary<Dictionary.Document> documents;
    private long previousHlc;
    private long previousFloor;

    DictionaryReader(long firstHlc, ParseBudget budget) {
        this.budget = budget;
        this.actors = new Dictionary<>(SyncThreshold.DICTIONARY_ITEMS);
        this.collections = new Dictionary<>(SyncThreshold.DICTIONARY_ITEMS);
        this.paths = new Dictionary<>(SyncThreshold.DICTIONARY_ITEMS);
        this.documents = new Dictionary<>(SyncThreshold.DICTIONARY_DOCUMENTS);
        this.previousHlc = firstHlc;
        this.previousFloor = firstHlc;
    }

    /** Copies the reader's state, so that the same bytes can be read again. */
    DictionaryReader(DictionaryReader original) {
        this.budget = original.budget;
        this.actors = original.actors.copy(actor -> actor);
        this.collections = original.collections.copy(collection -> collection);
        this.paths = original.paths.copy(path -> path);
        this.documents = original.documents.copy(Dictionary.Document::copy);
        this.previousHlc = original.previousHlc;
        this.previousFloor = original.previousFloor;
    }

    /** Returns the budget of the message that is being read. */
    ParseBudget budget() {
        return budget;
    }

    long hlc(ByteReader in) {
        previousHlc += in.zigzag();
        return previousHlc;
    }

    long floor(ByteReader in) {
        previousFloor += in.zigzag();
        return previousFloor;
    }

    Actor actor(ByteReader in) {
        return actor(in, in.varint());
    }

    Actor actor(ByteReader in, long number) {
        if (number != 0) {
            return actors.get(number);
        }
        Actor actor = new Actor(in.fixed64(), in.fixed64());
        actors.add(actor);
        return actor;
    }

    Dot dot(ByteReader in) {
        Actor actor = actor(in);
        return new Dot(hlc(in), actor);
    }

    VersionVector vector(ByteReader in) {
        int size = in.count(2);
        if (size == 0) {
            return VersionVector.EMPTY;
        }
        budget.charge((long) ACTOR_BYTES * size);
        Actor[] vectorActors = new Actor[size];
        long[] hlcs = new long[size];
        for (int i = 0; i < size; i++) {
            vectorActors[i] = actor(in);
            hlcs[i] = hlc(in);
        }
        return VersionVector.ofSorted(vectorActors, hlcs);
    }

    String collection(ByteReader in) {
        long number = in.varint();
        if (number != 0) {
            return collections.get(number);
        }
        int start = in.position();
        String collection = in.text();
        if (!SyncThreshold.DICTIONARY_VALUE_BYTES.isExceededBy(in.position() - start)) {
            collections.add(collection);
        }
        return collection;
    }

    ReceivedPath path(ByteReader in) {
        long number = in.varint();
        if (number != 0) {
            return paths.get(number);
        }
        int start = in.position();
        ReceivedPath path =
                new ReceivedPath(CellCodec.readPath(in), Arrays.copyOfRange(in.buffer(), start, in.position()));
        budget.charge((long) ParseBudget.TEXT_BYTES * path.depth);
        if (!SyncThreshold.DICTIONARY_VALUE_BYTES.isExceededBy(in.position() - start)) {
            paths.add(path);
        }
        return path;
    }

    Dictionary.Document document(ByteReader in) {
        long number = in.varint();
        if (number != 0) {
            return documents.get(number);
        }
        String collection = collection(in);
        int length = in.varint(DocumentId.BYTES_MAX);
        Dictionary.Document document =
                new Dictionary.Document(new DocumentKey(collection, DocumentId.read(in, length, budget)));
        if (!SyncThreshold.DICTIONARY_VALUE_BYTES.isExceededBy(length)) {
            documents.add(document);
        }
        return document;
    }
}
