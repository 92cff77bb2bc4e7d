package io.ibid.cli.demo;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One document that several members edit while they cannot reach each other.
 *
 * @param title the kind of conflict
 * @param id the document's id
 * @param edits the statements, each with the member that runs it
 * @param shown the fields of the outcome to print
 * @param rule the expected outcome, in words
 * @param holds tests the expected outcome. Its argument is null if the document was deleted
 */
record Conflict(
        String title,
        String id,
        List<Edit> edits,
        List<String> shown,
        String rule,
        Predicate<Value.@Nullable Struct> holds) {

    /** One statement of one member. Its parameter {@code :id} is the document's id. */
    record Edit(String member, String statement) {}

    /** Returns the conflicts, which concern documents that the data set is known to have. */
    static List<Conflict> all() {
        return List.of(
                new Conflict(
                        "different fields",
                        "css.properties.gap",
                        List.of(
                                new Edit("anna", "UPDATE features SET reviewer = 'anna' WHERE _id = :id"),
                                new Edit("carla", "UPDATE features SET status.rating = 5 WHERE _id = :id")),
                        List.of("reviewer", "status"),
                        "both edits are kept",
                        found -> text(found, "reviewer").equals("\"anna\"")
                                && text(found, "status").contains("\"rating\":5")),
                new Conflict(
                        "the same field",
                        "css.properties.color",
                        List.of(
                                new Edit("ben", "UPDATE features SET name = 'colour' WHERE _id = :id"),
                                new Edit("carla", "UPDATE features SET name = 'Farbe' WHERE _id = :id")),
                        List.of("name"),
                        "the later edit wins on every peer",
                        found -> List.of("\"colour\"", "\"Farbe\"").contains(text(found, "name"))),
                new Conflict(
                        "a delete against an update",
                        "css.properties.float",
                        List.of(
                                new Edit("anna", "DELETE FROM features WHERE _id = :id"),
                                new Edit("carla", "UPDATE features SET note = 'still used' WHERE _id = :id")),
                        List.of("note"),
                        "a deleted document stays deleted",
                        found -> found == null),
                new Conflict(
                        "deletes on two sides",
                        "css.properties.zoom",
                        List.of(
                                new Edit("ben", "DELETE FROM features WHERE _id = :id"),
                                new Edit("server", "DELETE FROM features WHERE _id = :id")),
                        List.of("_id"),
                        "deleted",
                        found -> found == null),
                new Conflict(
                        "counters",
                        "css.properties.margin",
                        List.of(
                                new Edit("anna", "UPDATE features APPLY votes INCREMENT BY 3 WHERE _id = :id"),
                                new Edit("ben", "UPDATE features APPLY votes INCREMENT BY 4 WHERE _id = :id"),
                                new Edit("carla", "UPDATE features APPLY votes INCREMENT BY -2 WHERE _id = :id")),
                        List.of("votes"),
                        "every increment counts: 3 + 4 - 2 = 5",
                        found -> text(found, "votes").equals("5")));
    }

    Value.Struct arguments() {
        return Value.Struct.builder().put("id", Value.of(id)).build();
    }

    /** Returns the document as a member shows it, or null. */
    Value.@Nullable Struct find(Member member) {
        return member.row("SELECT * FROM features WHERE _id = :id", arguments());
    }

    /** Describes the outcome in one line. */
    String describe(Value.@Nullable Struct found) {
        if (found == null) {
            return "no document";
        }
        Value.Struct.Builder excerpt = Value.Struct.builder();
        for (String field : shown) {
            excerpt.put(field, found.get(field));
        }
        return Json.write(excerpt.build());
    }

    private static String text(Value.@Nullable Struct found, String field) {
        Value value = found == null ? Value.MISSING : found.get(field);
        return value instanceof Value.Missing ? "" : Json.write(value);
    }
}
