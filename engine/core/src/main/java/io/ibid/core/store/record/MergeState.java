package io.ibid.core.store.record;

import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.LocalSeed;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Typing;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@code merge_state(document)}: a document with counters as sync would send it, after a hash of its key.
 * An export stores it, so that an import keeps each writer's counter share. See docs/internals/decisions/server.md.
 * Stateless.
 */
public final class MergeState {
    /** The field that carries the state in an INSERT with {@code #restart_counters}. It is never stored. */
    public static final String FIELD = "~ibid_merge_state";

    private static final int KEY_HASH_BYTES = 8;

    private MergeState() {}

    /** Returns MISSING for a document without counters. */
    static Value of(Record record) {
        Document document = record.document();
        if (!hasCounter(document) || record.isLocalSeed()) {
            return Value.MISSING;
        }
        ByteWriter out = new ByteWriter().bytes(hash(record.key()));
        DeltaCodec.write(out, document.extract(Known.NOTHING));
        return new Value.Binary(out.toByteArray());
    }

    private static boolean hasCounter(Document document) {
        for (int i = 0; i < document.slots().size(); i++) {
            FieldType type = document.slots().key(i).type();
            if ((type == FieldType.COUNTER || type == FieldType.PN_COUNTER)
                    && document.slots().slot(i).isLive()) {
                return true;
            }
        }
        return false;
    }

    /** Returns an inserted document without its {@link #FIELD}. */
    public static Value.Struct fieldsOf(Value.Struct inserted) {
        Value.Struct.Builder fields = Value.Struct.builder(inserted.size());
        for (int i = 0; i < inserted.size(); i++) {
            if (!inserted.name(i).equals(FIELD)) {
                fields.put(inserted.name(i), inserted.value(i));
            }
        }
        return fields.build();
    }

    /**
     * Returns the document of a state, or null if its key or its fields have been changed since the export. Under
     * another key, its version vector would cover events that the document has never seen.
     */
    public static @Nullable Document restore(Value state, DocumentKey key, Value.Struct fields) {
        ByteReader in = new ByteReader(state instanceof Value.Binary binary ? binary.bytes() : new byte[0]);
        Delta delta;
        try {
            if (!Arrays.equals(in.bytes(KEY_HASH_BYTES), hash(key))) {
                return null;
            }
            delta = DeltaCodec.read(in);
            in.expectEnd();
        } catch (MalformedException damage) {
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION,
                    "The merge state of document " + Json.write(key.id().value()) + " is damaged: "
                            + damage.getMessage());
        }
        Document document = new Document();
        if (!document.applicable(delta) || LocalSeed.is(delta.vv())) {
            return null;
        }
        document.merge(delta, Arrivals.PENDING);
        Document shown = document.copy();
        shown.stamp(1);
        return document.exists()
                        && Record.of(key, shown).row(Typing.FLEXIBLE).document().equals(fields)
                ? document
                : null;
    }

    private static byte[] hash(DocumentKey key) {
        byte[] collection = key.collection().getBytes(StandardCharsets.UTF_8);
        ByteWriter identity = new ByteWriter()
                .varint(collection.length)
                .bytes(collection)
                .bytes(key.id().bytes());
        return Arrays.copyOf(Sha256.digest().digest(identity.toByteArray()), KEY_HASH_BYTES);
    }
}
