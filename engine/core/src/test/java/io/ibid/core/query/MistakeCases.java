package io.ibid.core.query;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Random correct mutations of bills and their jobs, each with a twin that has one mistake. In a template, {@code <name>}
 * may be misspelt, and {@code «right¦wrong¦wrong»} has wrong forms. Any argument may get another shape.
 */
final class MistakeCases extends Dice {
    static final String SCHEMA = """
            COLLECTION bills (total INTEGER, tip INTEGER, rank INTEGER, status STRING, owner STRING, deletedAt STRING,
              dueAt STRING, job STRING, tags ARRAY OF STRING, address MAP (city STRING, street STRING), spot REGISTER,
              lines LIST (_id STRING, amount INTEGER, extra INTEGER));
            COLLECTION jobs (active BOOLEAN, closedAt STRING, title STRING)""";

    private static final Pattern SLOT = Pattern.compile("<([a-zA-Z_]+)>|«([^»]*)»");
    private static final Pattern PARAMETER = Pattern.compile("(?<![\\w']):([a-z]+)");

    private static final Value.Struct ARGUMENTS = (Value.Struct) Json.parse("""
            {"keep": ["b0", "b1", "b2"], "id": "b1", "amount": 5, "limit": 40, "status": "open", "count": 2,
             "tag": "red", "column": "rank", "place": {"north": 7}, "filter": {"ids": ["b1", "b3"]}}""");

    private static final List<String> CONDITIONS = List.of(
            "b._id NOT IN «:keep¦(:keep)¦[:keep]¦(:keep, :id)»",
            "b._id IN «:keep¦(:keep)»",
            "NOT (b._id IN «:filter.ids¦(:filter.ids)¦:filter.id¦:filter»)",
            "NOT array_contains(«:keep¦[:keep]», b._id)",
            "b._id NOT IN (:id)",
            "b._id = :id",
            "b.<status> != :status",
            "NOT (b.<status> = :status)",
            "b.<total> > :limit",
            "b.<owner> IS MISSING",
            "b.address.<city> IS MISSING",
            "coalesce(b.<status>, 'new') = 'new'",
            "«(b.deletedAt IS NOT NULL AND b.deletedAt IS NOT MISSING)¦b.deletedAt IS NOT NULL"
                    + "¦NOT (b.deletedAt IS NULL)¦NOT isnull(b.deletedAt)¦(b.deletedAt IS NULL) = FALSE¦b.deleted IS NOT NULL»",
            "NOT EXISTS (SELECT 1 FROM <jobs> j WHERE j.<_id> = b.<job>)",
            "NOT EXISTS (SELECT 1 FROM jobs j WHERE j._id = «b.job¦b.parent¦job» AND j.<active>)",
            "NOT EXISTS (SELECT 1 FROM «jobs¦tasks» j WHERE j.«_id¦key» = b.job)",
            "NOT EXISTS (SELECT 1 FROM jobs j WHERE j._id = b.job"
                    + " AND «(j.closedAt IS NULL OR j.closedAt IS MISSING)¦j.closedAt IS NULL»)",
            "b.job NOT IN (SELECT j.<_id> FROM <jobs> j WHERE j.<active>)",
            "b.job IN (SELECT j._id FROM <jobs> j"
                    + " WHERE «j.closedAt IS NOT NULL AND j.closedAt IS NOT MISSING¦j.closedAt IS NOT NULL»)",
            "(SELECT COUNT(*) FROM <jobs> j WHERE j.<_id> = b.<job>) = 0",
            "(SELECT j.<title> FROM <jobs> j WHERE j._id = b.<job>) IS MISSING",
            "b._id NOT IN (SELECT k._id FROM <bills> k ORDER BY «k.<rank>¦'rank'¦:column» DESC LIMIT :count)");

    private static final List<String> ASSIGNMENTS = List.of(
            "total = <total> + «ifmissing(tip, 0)¦tip¦tip / 0¦1e308 * 10¦99999999999999999999»",
            "total = <total> + :amount",
            "status = «coalesce(status, 'new')¦state¦upper(total)»",
            "status = CASE WHEN «ismissingornull(deletedAt)¦deletedAt IS NULL» THEN ifmissing(status, MISSING) ELSE 'gone' END",
            "dueAt = date_add(«dueAt¦'2026-03-15'¦due», 'day', :count)",
            "tags = array_append(<tags>, :tag)",
            "tags = ARRAY upper(«t¦t.name») FOR t IN <tags> END",
            "address.street = address.<street> || '!'",
            "address -> (street = upper(address.<street>))",
            "address = {«'street'¦street»: 'New'}",
            "spot = object_put(spot, 'north', spot.<north> + :amount)",
            "spot = {'north': :place.<north>, 'east': spot.<east>}",
            "lines = ARRAY {'_id': l._id, 'amount': l.<amount> + «ifmissing(l.extra, 0)¦l.extra», 'extra': l.extra}"
                    + " FOR l IN <lines> END");

    record Mutation(String text, Value.Struct arguments) {}

    record Pair(Mutation right, Mutation wrong) {}

    MistakeCases(long seed) {
        super(seed);
    }

    /** Returns statements that fill an empty store. Each optional field is in some document, and absent in another. */
    List<String> fill() {
        List<String> statements = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            statements.add("INSERT INTO COLLECTION bills (spot REGISTER) DOCUMENTS ({'_id': 'b" + i + "', 'total': "
                    + 20 * below(5) + ", 'rank': " + (i * 5 + 3) % 7 + ", 'job': 'j" + below(5) + "'"
                    + ", 'dueAt': '2026-03-15T10:00:00Z', 'tags': ['a', 'b'], 'spot': {'north': 1, 'east': 2}"
                    + ", 'address': {'street': 'Main'" + optional(i, "city", "'Rome'") + "}"
                    + optional(i, "tip", "3") + optional(i, "owner", "'ann'")
                    + optional(i, "status", pick("'open'", "'paid'"))
                    + optional(i, "deletedAt", pick("'2026-01-01'", "NULL")) + "})");
            statements.add("UPDATE bills SET lines = [{'_id': 'l1', 'amount': 1" + optional(i, "extra", "2")
                    + "}, {'_id': 'l2', 'amount': 2}] WHERE _id = 'b" + i + "'");
        }
        for (int i = 0; i < 3; i++) {
            statements.add("INSERT INTO jobs DOCUMENTS ({'_id': 'j" + i + "', 'title': 'T', 'active': " + !maybe(3)
                    + optional(i, "closedAt", pick("'2026-01-01'", "NULL")) + "})");
        }
        return statements;
    }

    private String optional(int document, String name, String value) {
        return document == 0 || (document > 1 && maybe(2)) ? ", '" + name + "': " + value : "";
    }

    Pair next() {
        String template = template();
        List<MatchResult> slots = SLOT.matcher(template).results().toList();
        String right = filled(template, -1);
        List<String> parameters =
                PARAMETER.matcher(right).results().map(name -> name.group(1)).toList();
        Mutation wrong;
        if (!parameters.isEmpty() && (slots.isEmpty() || maybe(3))) {
            String name = pick(parameters);
            wrong = new Mutation(right, ARGUMENTS.with(name, reshaped(ARGUMENTS.get(name))));
        } else {
            wrong = new Mutation(filled(template, pick(slots).start()), ARGUMENTS);
        }
        return new Pair(new Mutation(right, ARGUMENTS), wrong);
    }

    private String template() {
        String rows = switch (below(6)) {
            case 0 -> "WHERE " + pick(CONDITIONS) + pick(" AND ", " OR ") + pick(CONDITIONS);
            case 1 -> "WHERE " + pick(CONDITIONS) + " ORDER BY «b.<rank>¦'rank'¦:column¦1» LIMIT :count";
            case 2 -> "USE IDS «LIST :keep¦:keep»";
            default -> "WHERE " + pick(CONDITIONS);
        };
        String bills = "COLLECTION <bills> (spot REGISTER) b ";
        return switch (below(8)) {
            case 0, 1 -> "DELETE FROM " + bills + rows;
            case 2 -> "EVICT FROM " + bills + rows.replace("¦tasks", "¦job"); // tasks may be yet to sync
            case 3 ->
                "INSERT INTO COLLECTION bills (spot REGISTER) "
                        + pick(
                                "DOCUMENTS ({'_id': 'b1', 'spot': {'north': :place.<north>, 'east': 3}})",
                                "SELECT b._id, {'north': b.spot.<north> + :amount, 'east': 3} AS spot FROM " + bills
                                        + "WHERE " + pick(CONDITIONS.subList(0, 13)))
                        + " ON ID CONFLICT " + pick("DO UPDATE", "DO UPDATE_LOCAL_DIFF");
            default -> {
                int split = rows.startsWith("USE") ? rows.length() : 0;
                yield "UPDATE " + bills + rows.substring(0, split) + " SET " + pick(ASSIGNMENTS) + " "
                        + rows.substring(split);
            }
        };
    }

    /** @param wrongAt the offset of the slot that gets a mistake, or -1 */
    private String filled(String template, int wrongAt) {
        return SLOT.matcher(template).replaceAll(slot -> {
            if (slot.group(1) != null) {
                return slot.start() == wrongAt ? misspelt(slot.group(1)) : slot.group(1);
            }
            List<String> forms = List.of(slot.group(2).split("¦", -1));
            int inner = forms.getFirst().indexOf('<');
            if (slot.start() != wrongAt || (inner >= 0 && maybe(2))) {
                return filled(forms.getFirst(), slot.start() == wrongAt ? inner : -1);
            }
            return pick(forms.subList(1, forms.size()));
        });
    }

    private String misspelt(String name) {
        if (name.equals("_id")) {
            return pick("id", "ID", "_Id");
        }
        int at = 1 + below(name.length() - 1);
        return switch (below(5)) {
            case 0 -> name.substring(0, at) + name.substring(at + 1);
            case 1 -> name.substring(0, at) + name.charAt(at) + name.substring(at);
            case 2 -> name.substring(0, at - 1) + name.charAt(at) + name.charAt(at - 1) + name.substring(at + 1);
            case 3 -> name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1);
            default -> name + "s";
        };
    }

    /** Returns a value of another type. NULL is left to {@link MistakenMutationTest}, since an app may mean to store it. */
    private Value reshaped(Value right) {
        Value.Struct wrapped = Value.Struct.builder().put("value", right).build();
        List<Value> shapes =
                new ArrayList<>(List.of(new Value.Array(List.of(right)), wrapped, Value.of(Double.NaN), Value.TRUE));
        shapes.add(right instanceof Value.Text ? Value.of(1) : Value.of(Json.write(right)));
        if (right instanceof Value.Array(List<Value> ids)) {
            shapes.add(ids.getFirst());
            shapes.add(new Value.Array(List.of(Value.of(0), Value.of(1))));
            shapes.add(new Value.Array(ids.stream()
                    .<Value>map(id -> Value.Struct.builder().put("_id", id).build())
                    .toList()));
        }
        return pick(shapes);
    }
}
