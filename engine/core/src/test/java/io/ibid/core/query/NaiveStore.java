package io.ibid.core.query;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Command.Assignment;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The collection {@code c} after mutations, according to the reference. It has one writer, and each statement is a
 * transaction.
 */
final class NaiveStore {
    private final TreeMap<DocumentId, NaiveDocument> documents = new TreeMap<>();
    /** Ids that were deleted: INITIAL does not bring them back. */
    private final TreeSet<DocumentId> deleted = new TreeSet<>();

    private long time;

    /**
     * What a mutation does: the documents it changes, in any right order, and what RETURNING projects.
     *
     * @param touched the documents after an INSERT or UPDATE, before a DELETE or EVICT
     */
    record Outcome(List<Value> ids, List<Value.Struct> touched) {}

    NaiveStore copy() {
        NaiveStore copy = new NaiveStore();
        documents.forEach((id, document) -> copy.documents.put(id, document.copy()));
        copy.deleted.addAll(deleted);
        copy.time = time;
        return copy;
    }

    List<Value.Struct> visible(List<Command.FieldDefinition> definitions, boolean strict) {
        return documents.values().stream()
                .map(it -> it.visible(definitions, strict))
                .toList();
    }

    // ---- which documents

    /** Returns the SELECT of the ids that an UPDATE, DELETE or EVICT affects. */
    static Command.Select choice(Command.FromTerm target, @Nullable Expression where, Command.Range range) {
        Command.Projection id = new Command.Projection.Column(0, new Expression.Names(0, List.of("_id")), "_id");
        return new Command.Select(0, null, false, List.of(id), target, List.of(), where, null, null, range);
    }

    // ---- INSERT

    /**
     * @param given the documents to insert, in order
     * @param generated the ids that the engine generated for documents without one
     */
    Outcome insert(Command.Insert insert, List<Value> given, List<Value> generated, boolean strict) {
        time++;
        boolean initial = insert.initial();
        NaiveFields fields = new NaiveFields(insert.collection().definitions(), strict, initial ? 0 : time);
        Command.PolicyKind policy = initial
                ? Command.PolicyKind.NOTHING
                : insert.policy() == null
                        ? Command.PolicyKind.FAIL
                        : insert.policy().kind();
        TreeSet<DocumentId> seen = new TreeSet<>();
        List<Value> left = new ArrayList<>(generated);
        List<Value> ids = new ArrayList<>();
        for (Value value : given) {
            NaiveFields.require(value instanceof Value.Struct, "an object");
            Value.Struct document = (Value.Struct) NaiveFields.storable(value);
            DocumentId id = id(document, left);
            NaiveFields.require(seen.add(id), "unique");
            left.remove(id.value());
            if (insert(id, document, policy, fields, initial)) {
                ids.add(id.value());
            }
        }
        return new Outcome(ids, images(ids, insert.collection(), strict));
    }

    private DocumentId id(Value.Struct document, List<Value> generated) {
        try {
            Value id = document.get("_id");
            // If the engine rejects the statement, it has generated no ids.
            Value made = generated.isEmpty() ? Value.of("made " + time + document) : generated.getFirst();
            return DocumentId.of(id.equals(Value.MISSING) ? made : id);
        } catch (IbidException invalid) {
            throw new NaiveFunctions.Refusal("no id");
        }
    }

    private boolean insert(
            DocumentId id, Value.Struct document, Command.PolicyKind policy, NaiveFields fields, boolean initial) {
        NaiveDocument existing = documents.get(id);
        if (initial && (existing != null || deleted.contains(id))) {
            assign(new NaiveDocument(id.value()), document, fields);
            return false;
        }
        if (existing != null && policy == Command.PolicyKind.FAIL) {
            throw new NaiveFunctions.Refusal("conflict");
        }
        if (existing != null && policy == Command.PolicyKind.NOTHING) {
            return false;
        }
        if (existing != null) {
            document =
                    (Value.Struct) withStoredFloats(document, existing.visible(fields.definitions(), fields.strict()));
        }
        if (existing != null && policy == Command.PolicyKind.UPDATE_LOCAL_DIFF) {
            NaiveDocument before = existing.copy();
            boolean any = false;
            for (int i = 0; i < document.size(); i++) {
                String name = document.name(i);
                any |= !name.equals("_id")
                        && fields.assignDifferences(
                                existing,
                                List.of(name),
                                document.value(i),
                                before.root().child(name));
            }
            return any;
        }
        NaiveDocument written = existing == null ? new NaiveDocument(id.value()) : existing;
        assign(written, document, fields);
        documents.put(id, written);
        return true;
    }

    private static Value withStoredFloats(Value given, Value stored) {
        return switch (given) {
            case Value.Int(long number)
            when stored instanceof Value.Float(double old)
                    && Double.compare(old, -0.0) != 0
                    && new BigDecimal(old).compareTo(new BigDecimal(number)) == 0 -> stored;
            case Value.Array(List<Value> elements)
            when stored instanceof Value.Array(List<Value> old) ->
                new Value.Array(IntStream.range(0, elements.size())
                        .mapToObj(i -> withStoredFloats(elements.get(i), i < old.size() ? old.get(i) : Value.MISSING))
                        .toList());
            case Value.Struct fields
            when stored instanceof Value.Struct old -> {
                Value.Struct result = fields;
                for (int i = 0; i < fields.size(); i++) {
                    result = result.with(fields.name(i), withStoredFloats(fields.value(i), old.get(fields.name(i))));
                }
                yield result;
            }
            default -> given;
        };
    }

    private static void assign(NaiveDocument written, Value.Struct document, NaiveFields fields) {
        for (int i = 0; i < document.size(); i++) {
            if (!document.name(i).equals("_id")) {
                fields.upsert(written, List.of(document.name(i)), document.value(i));
            }
        }
    }

    private List<Value.Struct> images(List<Value> ids, Command.CollectionReference collection, boolean strict) {
        return ids.stream()
                .map(id -> documents.get(DocumentId.of(id)).visible(collection.definitions(), strict))
                .toList();
    }

    // ---- UPDATE

    Outcome update(Command.Update update, List<Value> ids, boolean strict) {
        NaiveFields.require(update.save() == null || !ids.isEmpty(), "a document to save");
        time++;
        List<Command.FieldDefinition> definitions = update.target().collection().definitions();
        NaiveFields fields = new NaiveFields(definitions, strict, time);
        String alias = NaiveJoin.aliases(choice(update.target(), null, Command.Range.ALL))
                .getFirst();
        for (Value id : ids) {
            NaiveDocument document = documents.get(DocumentId.of(id));
            NaiveEvaluator before = new NaiveEvaluator(
                            List.of(alias), List.of(document.visible(definitions, strict)), OracleStore.ARGUMENTS)
                    .assigning();
            NaiveDocument shown = document.copy();
            if (update.save() != null) {
                save(document, update.save(), before, fields);
            }

            for (Assignment assignment : update.assignments()) {
                List<String> names = names(assignment);
                boolean qualified = names.size() > 1 && names.getFirst().equals(alias);
                change(document, shown, assignment, qualified ? names.subList(1, names.size()) : names, before, fields);
            }
        }
        return new Outcome(ids, images(ids, update.target().collection(), strict));
    }

    private static void save(NaiveDocument document, Command.Save save, NaiveEvaluator before, NaiveFields fields) {
        Value.Struct read = (Value.Struct) before.evaluate(save.read());
        Value.Struct edited = (Value.Struct) before.evaluate(save.edited());
        Value.Struct stored = document.visible(fields.definitions(), fields.strict());
        for (Value.Struct copy : List.of(read, edited)) {
            for (int i = 0; i < copy.size(); i++) {
                String name = copy.name(i);
                Value value = edited.get(name);
                if (isSame(value, read.get(name)) || isSame(value, stored.get(name))) {
                    continue;
                }
                // A value that the save has not read stays, as a sibling or in place of a removed one.
                Stream<Value> unread = document.registers(List.of(name)).stream()
                        .filter(other -> !isSame(other, read.get(name)) && !isSame(other, value));
                if (!value.equals(Value.MISSING)) {
                    document.setRegisters(
                            List.of(name),
                            Stream.concat(Stream.of(value), unread).toList(),
                            fields.time());
                } else if (isSame(read.get(name), stored.get(name))) {
                    document.setRegisters(List.of(name), unread.toList(), fields.time());
                }
            }
        }
    }

    /** For a save, NULL equals an absent value. */
    private static boolean isSame(Value one, Value other) {
        return one.equals(other) || List.of(Value.MISSING, Value.NULL).containsAll(List.of(one, other));
    }

    private static List<String> names(Assignment assignment) {
        return assignment.steps().stream()
                .map(step -> ((Command.Step.Name) step).name())
                .toList();
    }

    private void change(
            NaiveDocument document,
            NaiveDocument shown,
            Assignment assignment,
            List<String> path,
            NaiveEvaluator before,
            NaiveFields fields) {
        if (assignment instanceof Assignment.Nested nested) {
            for (Assignment inner : nested.operations()) {
                List<String> whole = new ArrayList<>(path);
                whole.addAll(names(inner));
                change(document, shown, inner, whole, before, fields);
            }
            return;
        }
        if (!(assignment instanceof Assignment.Set)) {
            fields.requireMaps(path);
        }
        switch (assignment) {
            case Assignment.Set set -> {
                Value value = NaiveFields.storable(before.evaluate(set.value()));
                Value stored = shown.visible(fields.definitions(), fields.strict());
                for (String name : path) {
                    stored = stored instanceof Value.Struct object ? object.get(name) : Value.MISSING;
                }
                boolean isLiteral = set.value() instanceof Expression.Literal;
                if (value.equals(Value.MISSING) && stored.equals(Value.MISSING) && !isLiteral) {
                    return;
                }
                fields.requireMaps(path);
                if (value.equals(Value.MISSING)) {
                    NaiveFields.require(Trees.any(set.value(), NaiveStore::spellsMissing), "no removal");
                    unset(document, path, fields);
                } else if (isArgument(set.value())) {
                    fields.assign(document, path, withStoredFloats(value, stored));
                } else {
                    fields.assign(document, path, value);
                }
            }
            case Assignment.Unset unset -> unset(document, path, fields);
            case Assignment.Tombstone tombstone -> unset(document, path, fields);
            case Assignment.Increment increment -> {
                fields.requireApplicable(path, FieldType.COUNTER);
                Value amount = NaiveFields.integer(before.evaluate(increment.amount()));
                fields.increment(document, path, FieldType.COUNTER, amount);
            }
            case Assignment.Restart restart -> {
                fields.requireApplicable(path, FieldType.COUNTER);
                Expression value = restart.value();
                Value start = value == null ? Value.of(0) : NaiveFields.integer(before.evaluate(value));
                fields.setCounter(document, path, FieldType.COUNTER, start);
            }
            case Assignment.PnIncrement increment -> {
                fields.requireApplicable(path, FieldType.PN_COUNTER);
                Value amount = before.evaluate(increment.amount());
                NaiveFields.require(NaiveOperators.kind(amount).equals("number"), "a number");
                fields.increment(document, path, FieldType.PN_COUNTER, amount);
            }
            case Assignment.Default reset -> reset(document, shown, path, fields);
            case Assignment.Nested nested -> throw new AssertionError(nested);
        }
    }

    private static boolean spellsMissing(Expression node) {
        return (node instanceof Expression.Literal literal && literal.value().equals(Value.MISSING))
                || (node instanceof Expression.Call call && call.name().equalsIgnoreCase("missingif"));
    }

    private static boolean isArgument(Expression value) {
        return value instanceof Expression.Parameter
                || (value instanceof Expression.Member member && isArgument(member.base()))
                || (value instanceof Expression.Keyed keyed && isArgument(keyed.base()));
    }

    private static void unset(NaiveDocument document, List<String> path, NaiveFields fields) {
        Command.FieldDefinition definition = fields.definition(path);
        document.unset(path, definition != null ? definition.type() : fields.strict() ? FieldType.REGISTER : null);
        if (definition != null) {
            document.unsetNumber(path, definition.type());
        }
    }

    private void reset(NaiveDocument document, NaiveDocument shown, List<String> path, NaiveFields fields) {
        Command.FieldDefinition definition = fields.definition(path);
        NaiveDocument.Field field = shown.root().child(path.getFirst());
        for (String name : path.subList(1, path.size())) {
            // A value that another type hides is not visible.
            boolean open = field != null && field.shownType(null, false) == FieldType.MAP;
            field = open ? field.child(name) : null;
        }
        boolean isMap = definition != null
                ? definition.type() == FieldType.MAP
                : !fields.strict() && field != null && field.shownType(null, false) == FieldType.MAP;
        NaiveFields.require(isMap || definition == null || definition.type() == FieldType.REGISTER, "resettable");
        if (isMap) {
            document.unset(path, FieldType.MAP);
            document.mark(path, time);
        } else {
            fields.assign(document, path, Value.NULL);
        }
    }

    // ---- DELETE and EVICT

    Outcome remove(Command.Remove remove, List<Value> ids, boolean strict) {
        time++;
        List<Value.Struct> images = images(ids, remove.target().collection(), strict);
        for (Value id : ids) {
            documents.remove(DocumentId.of(id));
            // An evicted document is as if it had never been here.
            if (remove.evict()) {
                deleted.remove(DocumentId.of(id));
            } else {
                deleted.add(DocumentId.of(id));
            }
        }
        return new Outcome(ids, images);
    }
}
