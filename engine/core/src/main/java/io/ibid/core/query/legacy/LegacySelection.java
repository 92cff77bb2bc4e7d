package io.ibid.core.query.legacy;

import io.ibid.core.query.syntax.Notation;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The documents of a collection that a legacy operation selects, and the DQL statements for them. Immutable.
 *
 * @param query the condition as the application wrote it
 * @param condition the condition as DQL; empty for all documents
 * @param order the terms of ORDER BY
 * @param limit the greatest number of documents; negative for all
 * @param offset the number of documents that are skipped first
 */
public record LegacySelection(
        String collection,
        String query,
        String condition,
        Value.Struct arguments,
        List<String> order,
        int limit,
        int offset) {

    /** Selects all documents. */
    public static LegacySelection all(String collection) {
        return new LegacySelection(collection, "", "", Value.Struct.EMPTY, List.of(), -1, 0);
    }

    /** Selects the documents that meet a condition of the legacy language. */
    public static LegacySelection matching(String collection, String query, Value.Struct arguments) {
        String condition = LegacyCondition.toDql(query, arguments, collection);
        return new LegacySelection(collection, query, condition, arguments, List.of(), -1, 0);
    }

    /** Selects the document with this id. */
    public static LegacySelection of(String collection, Value id) {
        Value.Struct arguments = Value.Struct.builder().put("id", id).build();
        return matching(collection, "_id == $args.id", arguments);
    }

    public LegacySelection sorted(String path, boolean descending) {
        List<String> longer = new ArrayList<>(order);
        longer.add(LegacyCondition.pathToDql(path, collection) + (descending ? " DESC" : ""));
        return new LegacySelection(collection, query, condition, arguments, List.copyOf(longer), limit, offset);
    }

    public LegacySelection limited(int most) {
        return new LegacySelection(collection, query, condition, arguments, order, most, offset);
    }

    public LegacySelection offset(int leftOut) {
        return new LegacySelection(collection, query, condition, arguments, order, limit, leftOut);
    }

    /** Returns whether a limit or an offset selects only some of the matching documents. */
    public boolean isPart() {
        return limit >= 0 || offset > 0;
    }

    /** Returns the statement that reads the documents, in id order unless another order is set. */
    public String select() {
        return statement("SELECT * FROM ") + tail(true);
    }

    /** Returns the statement whose one row has the number of matching documents as {@code count}. */
    public String count() {
        return statement("SELECT COUNT(*) AS `count` FROM ").toString();
    }

    /** Returns the statement that has a row with the {@code _id} of each matching document. */
    public String ids() {
        return statement("SELECT " + name(collection) + ".`_id` FROM ").toString();
    }

    /** Returns the query of a subscription, which has neither order nor limits. */
    public String subscription() {
        return statement("SELECT * FROM ").toString();
    }

    /** Returns the warning that a {@link #subscription} ignores a part of this selection, or null if it does not. */
    public @Nullable String subscriptionWarning() {
        return isPart() || !order.isEmpty()
                ? "A subscription ignores sort, limit and offset, and receives all matching documents: "
                        + subscription()
                : null;
    }

    public String delete() {
        return statement("DELETE FROM ") + tail(isPart());
    }

    public String evict() {
        return statement("EVICT FROM ") + tail(isPart());
    }

    private StringBuilder statement(String beginning) {
        StringBuilder out = new StringBuilder(beginning).append(name(collection));
        return condition.isEmpty() ? out : out.append(" WHERE ").append(condition);
    }

    private String tail(boolean ordered) {
        StringBuilder out = new StringBuilder();
        if (ordered) {
            String id = name(collection) + ".`_id`";
            out.append(" ORDER BY ").append(order.isEmpty() ? id : String.join(", ", order));
        }
        if (limit >= 0) {
            out.append(" LIMIT ").append(limit);
        }
        if (offset > 0) {
            out.append(" OFFSET ").append(offset);
        }
        return out.toString();
    }

    /** Returns the name of a collection or field, quoted for DQL. */
    public static String name(String name) {
        StringBuilder out = new StringBuilder();
        Notation.name(out, name);
        return out.toString();
    }
}
