package io.ibid.core.store.image;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.Schemas;
import io.ibid.core.query.Statement;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.syntax.Notation;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.query.syntax.SchemaPrinter;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The documents that a change feed selects, and the destination of its events. Immutable.
 *
 * @param retentionBytes the size that its undelivered events may reach
 * @param sink opaque to the store; may hold secrets
 * @param namesAuthors whether its events have an {@link Attribution}
 */
public record FeedDefinition(
        String name, Source source, long retentionBytes, long createdMs, Value.Struct sink, boolean namesAuthors) {

    /** The schema is stored as this field of the sink, so that earlier releases can still decode the definition. */
    private static final String SCHEMA = "$schema";

    /** Likewise for {@link #namesAuthors}. */
    private static final String AUTHORS = "$authors";

    public FeedDefinition(String name, Source source, long retentionBytes, long createdMs, Value.Struct sink) {
        this(name, source, retentionBytes, createdMs, sink, false);
    }

    /** The documents that a feed follows. */
    public static final class Source {
        private final @Nullable String collection;
        private final @Nullable String condition;
        private final boolean hideHusks;
        private final @Nullable SubscriptionQuery query;
        private final List<String> connected;

        /** The schema that the feed has last followed. */
        private final DeclaredSchema schema;

        private final Map<String, Typing> typings = new LinkedHashMap<>();

        /** Creates the source of a connector, whose feed holds {@link ConnectorEvent}s of one or more collections. */
        public Source(List<String> connected) {
            this.collection = null;
            this.condition = null;
            this.hideHusks = false;
            this.query = null;
            this.connected = connected;
            this.schema = DeclaredSchema.NONE;
        }

        /** Creates a source that shows stored values. */
        public Source(@Nullable String collection, @Nullable String condition, boolean hideHusks) {
            this(collection, condition, hideHusks, DeclaredSchema.NONE);
        }

        /**
         * @param collection null for all collections of users
         * @param condition DQL, as in a subscription; null for all documents
         * @throws IbidException {@code validation/invalid} with the cause alone; the caller names the feed
         */
        public Source(
                @Nullable String collection, @Nullable String condition, boolean hideHusks, DeclaredSchema schema) {
            this.collection = collection;
            this.condition = condition;
            this.hideHusks = hideHusks;
            this.connected = List.of();
            this.schema = schema;
            if (collection == null && condition != null) {
                throw new IbidException(ErrorCode.VALIDATION, "a condition needs a collection");
            }
            if (collection != null && (collection.isEmpty() || collection.startsWith("system:"))) {
                throw new IbidException(ErrorCode.VALIDATION, "\"" + collection + "\" is not a stored collection");
            }
            this.query = collection == null || condition == null ? null : compile(collection, condition, schema);
            schema.collections().forEach((name, shape) -> {
                if (collection == null || collection.equals(name)) {
                    typings.put(name, new Typing(new TreeMap<>(), false, FieldType.MAP, shape));
                }
            });
        }

        private static SubscriptionQuery compile(String collection, String condition, DeclaredSchema schema) {
            StringBuilder select = new StringBuilder("SELECT * FROM ");
            Notation.name(select, collection);
            try {
                SubscriptionQuery query = SubscriptionQuery.prepare(
                        select + " WHERE " + condition, StatementOptions.FLEXIBLE, Value.Struct.EMPTY);
                Parser.parseExpression(condition); // rejects further clauses, such as LIMIT
                if (schema.collections().containsKey(collection)) {
                    // A subscription ignores the schema, so only a statement rejects an undeclared name.
                    Statement.prepare(select + " WHERE " + condition, StatementOptions.FLEXIBLE.withSchema(schema));
                }
                return query;
            } catch (QueryException e) {
                throw new IbidException(ErrorCode.VALIDATION, "the condition is invalid: " + e.bareText(), e);
            }
        }

        /**
         * Returns this source under another schema.
         *
         * @throws IbidException as the constructor, if the condition is invalid under that schema
         */
        public Source under(DeclaredSchema other) {
            return new Source(collection, condition, hideHusks, other);
        }

        /** Whether this source differs from the setting {@code hide_husked_documents}. A connector has its own rules for husks. */
        public boolean differsInHusks(boolean hides) {
            return !isOfConnector() && hideHusks != hides;
        }

        public Source hidingHusks(boolean hides) {
            return new Source(collection, condition, hides, schema);
        }

        /** Returns the covered collections that another schema declares differently. A connector has none. */
        public List<String> changedBy(DeclaredSchema other) {
            if (isOfConnector() || schema.equals(other)) {
                return List.of();
            }
            TreeSet<String> names = new TreeSet<>(schema.collections().keySet());
            names.addAll(other.collections().keySet());
            names.removeIf(name -> !covers(name) || declaration(schema, name).equals(declaration(other, name)));
            return List.copyOf(names);
        }

        private static String declaration(DeclaredSchema declared, String name) {
            FieldShape shape = declared.collections().get(name);
            return shape == null ? "" : SchemaPrinter.print(Collections.singletonMap(name, shape));
        }

        public @Nullable String collection() {
            return collection;
        }

        public @Nullable String condition() {
            return condition;
        }

        public boolean isOfConnector() {
            return !connected.isEmpty();
        }

        public boolean covers(String name) {
            if (isOfConnector()) {
                return connected.contains(name);
            }
            return collection == null ? DocumentKey.isOfUsers(name) : collection.equals(name);
        }

        /** Whether a document of a covered collection is visible, has its REQUIRED fields, and meets the condition. */
        public boolean selects(Record record) {
            if (!record.isVisible(hideHusks)) {
                return false;
            }
            Row row = record.row(typing(record.key().collection()));
            return row.violation() == null && (query == null || query.matches(row));
        }

        /** Returns how the events show the documents of a collection. */
        public Typing typing(String name) {
            return typings.getOrDefault(name, Typing.FLEXIBLE);
        }
    }

    public FeedDefinition withSource(Source other) {
        return new FeedDefinition(name, other, retentionBytes, createdMs, sink, namesAuthors);
    }

    public FeedDefinition withSink(Value.Struct other) {
        return new FeedDefinition(name, source, retentionBytes, createdMs, other, namesAuthors);
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(256)
                .text(name)
                .text(source.collection == null ? "" : source.collection)
                .text(source.condition == null ? "" : source.condition)
                .varint(2L * source.connected.size() + (source.hideHusks ? 1 : 0));
        for (String collection : source.connected) {
            out.text(collection);
        }
        Value schema = source.typings.isEmpty() ? Value.MISSING : Value.of(source.schema.text());
        return out.varint(retentionBytes)
                .varint(createdMs)
                .bytes(Cbor.encode(sink.with(SCHEMA, schema).with(AUTHORS, namesAuthors ? Value.TRUE : Value.MISSING)))
                .toByteArray();
    }

    /** @throws MalformedException unless {@link #encode} wrote the bytes */
    public static FeedDefinition decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        String name = in.text();
        Source source = decodeSource(in);
        long retentionBytes = in.varint();
        long createdMs = in.varint();
        if (!(Cbor.read(in) instanceof Value.Struct sink)) {
            throw new MalformedException("the sink of the feed " + name + " is not an object");
        }
        in.expectEnd();
        return new FeedDefinition(
                name,
                sink.get(SCHEMA) instanceof Value.Text(String schema) ? withSchema(source, schema) : source,
                retentionBytes,
                createdMs,
                sink.with(SCHEMA, Value.MISSING).with(AUTHORS, Value.MISSING),
                sink.get(AUTHORS).equals(Value.TRUE));
    }

    private static Source withSchema(Source source, String schema) {
        try {
            return source.under(Schemas.parse(schema));
        } catch (IbidException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    private static Source decodeSource(ByteReader in) {
        String collection = in.text();
        String condition = in.text();
        long kind = in.varint();
        List<String> connected = new ArrayList<>();
        while (connected.size() < kind / 2) {
            connected.add(in.text());
        }
        if (!connected.isEmpty()) {
            return new Source(connected);
        }
        boolean hideHusks = kind == 1;
        try {
            return new Source(
                    collection.isEmpty() ? null : collection, condition.isEmpty() ? null : condition, hideHusks);
        } catch (IbidException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    /** Omits the sink, which may hold secrets. */
    @Override
    public String toString() {
        return "feed " + name;
    }
}
