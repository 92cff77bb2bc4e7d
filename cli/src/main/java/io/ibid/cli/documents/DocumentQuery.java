package io.ibid.cli.documents;

import io.ibid.cli.client.Answer;
import io.ibid.cli.client.Cancellation;
import io.ibid.cli.client.Names;
import io.ibid.cli.client.StatementClient;
import io.ibid.cli.terminal.CommandFailure;
import io.ibid.core.value.Value;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The documents of a collection that meet a condition. Servers limit how long an answer is: documents that are too many for one come in
 * parts, in the order of their ids, and each part is of a moment of its own.
 */
final class DocumentQuery implements AutoCloseable {
    private static final Pattern REFUSAL =
            Pattern.compile("query result is too large: its first (\\d{1,9}) documents .*");

    private final StatementClient client;
    private final String collection;
    private final String where;
    private final Cancellation cancellation;
    private Answer answer;
    /** How many documents a part has; 0 when all came in one answer. */
    private int size;

    private int read;
    private Value last = Value.MISSING;

    /** @param where blank for all documents */
    DocumentQuery(StatementClient client, String collection, String where, Cancellation cancellation) {
        this.client = client;
        this.collection = Names.quoted(collection);
        this.where = where;
        this.cancellation = cancellation;
        this.answer = whole();
    }

    /** The next document, null after the last one. */
    Value.@Nullable Struct next() {
        Value.Struct document = answer.next();
        if (document == null && size > 0 && read == size) {
            answer.close();
            size += 1 + size / 4; // documents may be smaller from here on
            answer = part();
            document = answer.next();
        }
        if (document != null) {
            read++;
            last = document.get("_id");
        }
        return document;
    }

    private Answer whole() {
        try {
            String condition = where.isBlank() ? "" : " WHERE " + where;
            return client.execute("SELECT * FROM " + collection + condition, Value.Struct.EMPTY, cancellation);
        } catch (CommandFailure refused) {
            size = smaller(refused);
            return part();
        }
    }

    private Answer part() {
        // Ids of different types are not compared, but lists of them are.
        String after = last.equals(Value.MISSING) ? "TRUE" : "[_id] > [:last]";
        String condition = where.isBlank() ? after : after + " AND (" + where + ")";
        Value.Struct arguments = last.equals(Value.MISSING)
                ? Value.Struct.EMPTY
                : Value.Struct.builder().put("last", last).build();
        read = 0;
        while (true) {
            try {
                String part = " WHERE " + condition + " ORDER BY _id LIMIT " + size;
                return client.execute("SELECT * FROM " + collection + part, arguments, cancellation);
            } catch (CommandFailure refused) {
                size = smaller(refused);
            }
        }
    }

    /** Half as many documents as fill an answer; throws what is another refusal. */
    private static int smaller(CommandFailure refused) {
        Matcher tooLarge = REFUSAL.matcher(String.valueOf(refused.getMessage()));
        int fitting = tooLarge.matches() ? Integer.parseInt(tooLarge.group(1)) : 0;
        if (fitting == 0) {
            throw refused;
        }
        return (fitting + 1) / 2;
    }

    @Override
    public void close() {
        answer.close();
    }
}
