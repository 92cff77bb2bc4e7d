package io.ibid.transfer;

import static io.ibid.core.query.schema.DeclaredSchema.UNDECLARED;

import io.ibid.core.store.record.MergeState;
import io.ibid.core.value.Value;
import io.ibid.server.audit.StatementAudit;
import io.ibid.transfer.client.Cancellation;
import io.ibid.transfer.client.DatabaseClient;
import io.ibid.transfer.client.Names;
import io.ibid.transfer.client.StatementResult;
import io.ibid.transfer.file.TypedDocument;
import io.ibid.transfer.message.CommandFailure;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the documents of a collection that meet a condition. Servers limit the size of a response, so a result that is
 * too large is read in pages, in the order of the ids. Each page comes from a snapshot of its own.
 */
public final class DocumentQuery implements AutoCloseable {
    private static final Pattern TOO_LARGE =
            Pattern.compile("query result is too large: its first (\\d{1,9}) documents .*");

    /** The column that carries the result of {@code field_types} beside the fields of a document. */
    private static final String TYPES = StatementAudit.EXPORT_COLUMN;

    private final DatabaseClient client;
    private final String collection;
    private final String where;
    private final Cancellation cancellation;
    private String projection;
    private StatementResult result;
    /** The number of documents in a page, or 0 if all came in one response. */
    private int size;

    private int read;
    private Value last = Value.MISSING;

    /**
     * Starts the query.
     *
     * @param collection the collection as it is written in a statement
     * @param where blank for all documents
     */
    public DocumentQuery(DatabaseClient client, String collection, String where, Cancellation cancellation) {
        this(client, collection, where, cancellation, /* readsMergeStates= */ false);
    }

    DocumentQuery(
            DatabaseClient client,
            String collection,
            String where,
            Cancellation cancellation,
            boolean readsMergeStates) {
        this.client = client;
        this.collection = collection;
        this.where = where;
        this.cancellation = cancellation;
        String alias = collection.startsWith(Names.SYSTEM) ? collection.substring(Names.SYSTEM.length()) : collection;
        this.projection = alias + ".*, field_types(" + alias + ") AS `" + TYPES + "`"
                + (readsMergeStates ? ", merge_state(" + alias + ") AS `" + MergeState.FIELD + "`" : "");
        this.result = whole();
    }

    /** Returns false if the server runs a release without {@code merge_state}. */
    static boolean knowsMergeStates(DatabaseClient client, String collection) {
        try {
            client.execute(
                            "SELECT " + UNDECLARED + "merge_state(c) FROM " + collection + " AS c LIMIT 0",
                            Value.Struct.EMPTY)
                    .close();
            return true;
        } catch (CommandFailure rejected) {
            if (String.valueOf(rejected.getMessage()).startsWith("unknown function merge_state")) {
                return false;
            }
            throw rejected;
        }
    }

    /** Returns false if the server runs a release without {@code field_types}. */
    public boolean hasTypes() {
        return !projection.equals("*");
    }

    /** Returns the next document, or null after the last one. */
    public @Nullable TypedDocument next() {
        Value.Struct row = result.next();
        if (row == null && size > 0 && read == size) {
            result.close();
            size += 1 + size / 4; // documents may be smaller from here on
            result = part();
            row = result.next();
        }
        if (row == null) {
            return null;
        }
        TypedDocument document = TypedDocument.of(
                        TypedDocument.without(TypedDocument.without(row, TYPES), MergeState.FIELD), row.get(TYPES))
                .withMergeState(row.get(MergeState.FIELD));
        read++;
        last = document.fields().get("_id");
        return document;
    }

    private StatementResult whole() {
        try {
            String condition = where.isBlank() ? "" : " WHERE " + where;
            return client.execute(
                    "SELECT " + UNDECLARED + projection + " FROM " + collection + condition,
                    Value.Struct.EMPTY,
                    cancellation);
        } catch (CommandFailure rejected) {
            if (hasTypes() && String.valueOf(rejected.getMessage()).startsWith("unknown function field_types")) {
                projection = "*";
                return whole();
            }
            size = smaller(rejected);
            return part();
        }
    }

    private StatementResult part() {
        // Ids of different types are not comparable, but lists of them are.
        String after = last.equals(Value.MISSING) ? "TRUE" : "[_id] > [:last]";
        String condition = where.isBlank() ? after : after + " AND (" + where + ")";
        Value.Struct arguments = last.equals(Value.MISSING)
                ? Value.Struct.EMPTY
                : Value.Struct.builder().put("last", last).build();
        read = 0;
        while (true) {
            try {
                String part = " WHERE " + condition + " ORDER BY _id LIMIT " + size;
                return client.execute(
                        "SELECT " + UNDECLARED + projection + " FROM " + collection + part, arguments, cancellation);
            } catch (CommandFailure rejected) {
                size = smaller(rejected);
            }
        }
    }

    /**
     * Returns half the number of documents that filled a response. Rethrows any failure other than a result that is too
     * large.
     */
    private static int smaller(CommandFailure rejected) {
        Matcher tooLarge = TOO_LARGE.matcher(String.valueOf(rejected.getMessage()));
        int fitting = tooLarge.matches() ? Integer.parseInt(tooLarge.group(1)) : 0;
        if (fitting == 0) {
            throw rejected;
        }
        return (fitting + 1) / 2;
    }

    @Override
    public void close() {
        result.close();
    }
}
