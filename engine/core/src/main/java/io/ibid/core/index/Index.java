package io.ibid.core.index;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.search.Tokenizer;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** An index of a store. Immutable. */
public final class Index {

    /** The {@link Tokenizer#VERSION} of release 0.4.0. */
    public static final int FIRST_WORDS_VERSION = 1;

    private static final int READY = 0;
    private static final int BUILDING = 1;
    private static final int DROPPED = 2;

    private final int number;
    private final IndexShape shape;
    private final State state;
    private final EntryFormat format;

    private Index(int number, IndexShape shape, State state, EntryFormat format) {
        this.number = number;
        this.shape = shape;
        this.state = state;
        this.format = format;
    }

    Index(int number, IndexShape shape, State state) {
        this(number, shape, state, new EntryFormat(number, shape));
    }

    /** The index's stage in its life cycle. */
    public sealed interface State {}

    /** All visible documents have their entries. */
    public record Ready() implements State {}

    /**
     * The index is being built. The documents up to a position have their entries, and the later ones have none. Writes
     * of documents keep this invariant.
     *
     * @param behind the {@link DocumentId#orderedKey} of the last indexed document; empty if none is indexed
     * @param passed the number of visible documents that the build has passed so far
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Building(byte[] behind, long passed) implements State {
        static final Building START = new Building(new byte[0], 0);
    }

    /**
     * The index may no longer be used, and its remaining entries are being removed.
     *
     * @param cleared the last removed key, or empty. This position is not stored, and only spares the next step a scan
     *     of the storage's tombstones
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Dropped(byte[] cleared) implements State {
        public static final Dropped START = new Dropped(new byte[0]);
    }

    /**
     * A full-text index that is defined with the words of release 0.4.0. It is neither used nor maintained, and waits to
     * be replaced.
     */
    public record Outdated() implements State {}

    Index with(State next) {
        return new Index(number, shape, next, format);
    }

    /** Returns the number with which the index's keys begin. A store never reuses a number. */
    public int number() {
        return number;
    }

    public IndexShape shape() {
        return shape;
    }

    public State state() {
        return state;
    }

    public EntryFormat format() {
        return format;
    }

    public boolean isReady() {
        return state instanceof Ready;
    }

    public boolean isOutdated() {
        return state instanceof Outdated;
    }

    public boolean isDropped() {
        return state instanceof Dropped;
    }

    /** Returns whether the index covers this document, so that a visible version of the document has entries. */
    public boolean reaches(DocumentId id) {
        return switch (state) {
            case Ready ready -> true;
            case Building(byte[] behind, long passed) -> Arrays.compareUnsigned(id.orderedKey(), behind) <= 0;
            case Dropped dropped -> false;
            case Outdated outdated -> false;
        };
    }

    /** Encodes the index's definition and state for the store's metadata. */
    public byte[] encode() {
        ByteWriter out = new ByteWriter(128)
                .text(shape.collection())
                .text(shape.name())
                .u8(shape.includeMissing() ? 1 : 0)
                .varint(shape.keys().size());
        for (IndexShape.Key key : shape.keys()) {
            out.u8(key.descending() ? 1 : 0).varint(key.path().depth());
            key.path().keys().forEach(out::text);
        }
        switch (state) {
            case Ready ready -> out.varint(READY);
            case Building(byte[] behind, long passed) ->
                out.varint(BUILDING).blob(behind).varint(passed);
            case Dropped dropped -> out.varint(DROPPED);
            case Outdated outdated -> out.varint(BUILDING).blob(new byte[0]).varint(0);
        }
        // A dropped index omits its kind, so that older releases can read the definition and remove the entries.
        if (shape.isInverted() && !isDropped()) {
            out.varint(shape.kind().ordinal()).varint(isOutdated() ? FIRST_WORDS_VERSION : version(shape.kind()));
        }
        return out.toByteArray();
    }

    /** Returns the version of the words that a release must know to open a store with this index, or 0 for none. */
    public int requiredVersion() {
        if (!shape.isInverted() || isDropped()) {
            return 0;
        }
        return shape.kind() == IndexShape.Kind.FULLTEXT && !isOutdated() ? Tokenizer.VERSION : FIRST_WORDS_VERSION;
    }

    private static int version(IndexShape.Kind kind) {
        return kind == IndexShape.Kind.FULLTEXT ? Tokenizer.VERSION : 0;
    }

    /** @throws MalformedException if the bytes are not a result of {@link #encode} */
    public static Index decode(int number, byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        String collection = in.text();
        String name = in.text();
        boolean includeMissing = in.varint(1) == 1;
        List<IndexShape.Key> keys = new ArrayList<>();
        for (int i = in.count(2); i > 0; i--) {
            boolean descending = in.varint(1) == 1;
            List<String> names = new ArrayList<>();
            for (int j = in.count(1); j > 0; j--) {
                names.add(in.text());
            }
            if (names.isEmpty()) {
                throw new MalformedException("An index key has no name");
            }
            keys.add(new IndexShape.Key(new Path(names), descending));
        }
        if (keys.isEmpty()) {
            throw new MalformedException("An index has no keys");
        }
        State state = switch (in.varint(DROPPED)) {
            case READY -> new Ready();
            case BUILDING -> new Building(in.blob(), in.varint());
            default -> Dropped.START;
        };
        IndexShape.Kind kind = IndexShape.Kind.ORDERED;
        if (in.position() < bytes.length) {
            kind = IndexShape.Kind.values()[in.varint(IndexShape.Kind.ARRAY.ordinal())];
            long version = in.varint();
            if (kind == IndexShape.Kind.FULLTEXT && version == FIRST_WORDS_VERSION) {
                state = new Outdated();
            } else if (version != version(kind)) {
                throw new MalformedException("The index " + name + " has the unknown version " + version);
            }
        }
        in.expectEnd();
        return new Index(number, new IndexShape(collection, name, keys, includeMissing, kind), state);
    }
}
