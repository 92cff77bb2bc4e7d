package io.ibid.core.query;

import java.util.ArrayList;
import java.util.List;

/** Random statements with subqueries, over the collections {@code c} and {@code e}. Each has one correct result. */
final class SubqueryCases extends SelectCases {
    private static final List<String> FIELDS = List.of("a", "b", "n", "n", "i", "color", "s", "_id", "_id.x", "o.n");

    SubqueryCases(long seed) {
        super(seed);
    }

    String query() {
        List<String> one = List.of("t0");
        List<String> two = List.of("t0", "t1");
        return laidOut(
                switch (below(6)) {
                    case 0 ->
                        join(
                                "SELECT t0._id, t1._id AS other,",
                                value(two, 1),
                                "AS z FROM c t0",
                                pick("JOIN", "LEFT JOIN"),
                                "e t1 ON t1._id = t0.i WHERE",
                                condition(two, 2));
                    case 1 ->
                        join(
                                "SELECT t0._id, MAX(",
                                value(one, 1),
                                ") AS z FROM c t0 GROUP BY t0 HAVING",
                                condition(one, 1));
                    case 2 -> join("SELECT _id FROM c t0 ORDER BY", value(one, 2), pick("", "DESC"), ", _id", bounds());
                    default -> join("SELECT _id,", value(one, 2), "AS z FROM c t0 WHERE", condition(one, 2));
                });
    }

    /** A mutation, and a query that returns the rows of its RETURNING if it runs first. */
    record Mutation(String statement, String query) {}

    Mutation mutation() {
        String where = join("WHERE", condition(List.of("c"), 2));
        if (maybe(4)) {
            return new Mutation(
                    laidOut(join(pick("DELETE", "EVICT"), "FROM c", where, "RETURNING _id")),
                    laidOut(join("SELECT _id FROM c", where)));
        }
        // An array replaces the old value, whereas an object would merge with it.
        String value = join("[", value(List.of("c"), 1), "]");
        String field = pick("n", "i", "color");
        return new Mutation(
                laidOut(join("UPDATE c SET", field, "=", value, where, "RETURNING _id,", field)),
                laidOut(join("SELECT _id,", value, "AS", field, "FROM c", where)));
    }

    private String field(List<String> aliases) {
        return pick(aliases) + "." + pick(FIELDS);
    }

    private String condition(List<String> outer, int depth) {
        return switch (below(8)) {
            case 0, 1, 2 ->
                join(
                        field(outer),
                        pick("IN", "IN", "NOT IN"),
                        "( SELECT",
                        pick("", "DISTINCT"),
                        pick(FIELDS),
                        rows(outer, depth),
                        ")");
            case 3, 4, 5 ->
                join(
                        pick("", "NOT"),
                        keyword("EXISTS"),
                        "( SELECT",
                        pick("*", "1", "a, b", "DISTINCT f"),
                        rows(outer, depth),
                        bounds(),
                        ")");
            case 6 -> join(field(outer), pick("=", "<", ">="), value(outer, depth));
            default -> join("(", condition(outer, 1), pick("AND", "OR", "AND NOT"), condition(outer, 1), ")");
        };
    }

    private String value(List<String> outer, int depth) {
        return switch (below(5)) {
            case 0 -> join("( SELECT", arrayAggregate(), rows(outer, depth), ")");
            case 1 ->
                join(
                        "( SELECT",
                        pick(pick(FIELDS), field(outer)),
                        rows(outer, depth),
                        "ORDER BY",
                        pick(FIELDS),
                        pick("", "DESC"),
                        ", _id LIMIT 1 )");
            case 2 -> join("(", condition(outer, depth), ")");
            default ->
                join(
                        "( SELECT",
                        pick("COUNT(*)", "MIN(n)", "MAX(a)", "COUNT(DISTINCT color)"),
                        rows(outer, depth),
                        ")");
        };
    }

    /** Returns the FROM and WHERE of a subquery. */
    private String rows(List<String> outer, int depth) {
        String own = "t" + outer.size();
        List<String> parts = new ArrayList<>();
        for (int i = below(3); i > 0; i--) {
            String path = pick(FIELDS);
            parts.add(join(
                    own + "." + path,
                    pick("=", "=", "=", "<", ">=", "!="),
                    pick(pick(outer) + "." + path, pick(outer) + "." + path, field(outer), ":one")));
        }
        if (maybe(3)) {
            parts.add(pick("f", "n > 0", "_id IN :ids", "a IS NOT MISSING", "n IN " + pick(outer) + ".l"));
        }
        if (depth > 1 && maybe(3)) {
            List<String> all = new ArrayList<>(outer);
            all.add(own);
            parts.add(condition(all, depth - 1));
        }
        return join("FROM", pick("c", "e"), own, parts.isEmpty() ? "" : "WHERE", String.join(" AND ", parts));
    }
}
