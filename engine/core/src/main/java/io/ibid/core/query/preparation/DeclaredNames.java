package io.ibid.core.query.preparation;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.NearestName;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.schema.AttachmentTokenShape;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Rejects the names in a statement that the schema does not declare. Confined to the statement's preparation. */
final class DeclaredNames {
    private final String text;
    private final List<Term> terms;

    /** The variables of the enclosing loops. */
    private Map<String, Known> variables = new LinkedHashMap<>();

    /** Whether paths pass through the elements of arrays, as those of searched texts do. */
    private boolean entersElements;

    /**
     * What the schema says about a value.
     *
     * @param path empty for a document
     * @param shape null if any name may follow
     */
    private record Known(
            String collection, String path, @Nullable FieldShape shape) {
        static final Known NOTHING = new Known("", "", null);

        String pathOf(String name) {
            return path.isEmpty() ? name : path + "." + name;
        }

        Known element() {
            return shape == null || !shape.fields().isEmpty()
                    ? NOTHING
                    : new Known(collection, path + "[]", shape.element());
        }
    }

    DeclaredNames(String text, List<Term> terms) {
        this.text = text;
        this.terms = terms;
    }

    /** Returns the message for a name that is not among the fields. */
    static String undeclared(String collection, String path, String name, Collection<String> fields) {
        String problem = path + " is not declared in " + collection;
        String nearest = NearestName.typo(name, fields);
        if (nearest.isEmpty()) {
            nearest = NearestName.resembling(name, fields);
        }
        return nearest.isEmpty()
                ? problem + "; the nearest name is " + NearestName.of(name, fields)
                : problem + ", did you mean " + nearest + "?";
    }

    /** Returns the names that are valid in an object of a closed shape. */
    static List<String> namesOf(FieldShape shape, boolean isDocument) {
        List<String> names = new ArrayList<>(shape.fields().keySet());
        if (isDocument) {
            names.add(FieldShape.ID);
        }
        return names;
    }

    /** Checks a bound expression, and returns it. */
    Expression checked(Expression bound) {
        for (Term term : terms) {
            if (term.typing().hasSchema()) {
                visit(bound);
                break;
            }
        }
        return bound;
    }

    /** Checks the path after MISSING, which applies to every term unless it begins with an alias. */
    void checkExclusion(Command.Projection.Without without) {
        List<String> names = without.names();
        int term = names.size() > 1 ? terms.stream().map(Term::alias).toList().indexOf(names.getFirst()) : -1;
        if (term >= 0) {
            follow(document(term), new Path(names.subList(1, names.size())), without.at());
        } else if (!names.getFirst().equals(FieldShape.ID)) {
            unqualified(new Expression.Unqualified(without.at(), terms.size(), new Path(names)));
        }
    }

    void checkIndexKey(Command.IndexKey key, boolean fulltext) {
        entersElements = fulltext;
        follow(document(0), new Path(key.names()), key.at());
    }

    /** Checks an assignment to the first term, with the keys of the objects that its operand spells out. */
    void checkAssignment(List<Command.Step> steps, @Nullable Expression operand, int at) {
        Known known = document(0);
        for (Command.Step step : steps) {
            known = step instanceof Command.Step.Name(String name) ? member(known, name, at) : keyed(known, at);
        }
        if (operand != null) {
            checkKeys(known, operand);
        }
    }

    /** Checks the keys that an element of DOCUMENTS spells out. */
    void checkDocuments(Expression written) {
        List<Expression> documents =
                written instanceof Expression.ArrayLiteral array ? array.elements() : List.of(written);
        documents.forEach(document -> checkKeys(document(0), document));
    }

    private void checkKeys(Known known, Expression value) {
        FieldShape shape = known.shape;
        if (shape == null) {
            return;
        }
        if (value instanceof Expression.ArrayLiteral array && !shape.isObject()) {
            array.elements().forEach(element -> checkKeys(known.element(), element));
        } else if (value instanceof Expression.ObjectLiteral object && shape.isObject()) {
            for (Expression.Pair pair : object.pairs()) {
                if (pair.key() instanceof Expression.Literal(int at, Value.Text(String name))) {
                    checkKeys(member(known, name, at), pair.value());
                }
            }
        }
    }

    private Known visit(Expression expression) {
        return switch (expression) {
            case Expression.Field field -> follow(document(field.term()), field.path(), field.at());
            case Expression.WholeDocument whole -> document(whole.term());
            case Expression.Unqualified field -> unqualified(field);
            case Expression.Variable variable -> variables.getOrDefault(variable.name(), Known.NOTHING);
            case Expression.Member member -> member(visit(member.base()), member.name(), member.at());
            case Expression.Keyed keyed -> keyed(visit(keyed.base()), keyed.at());
            case Expression.Subscript subscript -> visit(subscript.base()).element();
            case Expression.Quantified any -> loop(any.loop(), List.of(), any.condition());
            case Expression.ArrayComprehension array -> loop(array.loop(), List.of(array.element()), array.condition());
            case Expression.ObjectComprehension object ->
                loop(object.loop(), List.of(object.name(), object.value()), object.condition());
            case Expression.Call call
            when writesElement(call) -> {
                List<Expression> arguments = call.arguments();
                Known array = visit(arguments.getFirst());
                arguments.subList(1, arguments.size()).forEach(this::visit);
                checkKeys(array.element(), arguments.getLast());
                yield array;
            }
            case Expression.Call call
            when call.name().equals("match") || call.name().equals("rank") -> {
                boolean outer = entersElements;
                entersElements = true;
                visit(call.arguments().getFirst());
                entersElements = outer;
                call.arguments().subList(1, call.arguments().size()).forEach(this::visit);
                yield Known.NOTHING;
            }
            default -> {
                Trees.forEachChild(expression, this::visit);
                yield Known.NOTHING;
            }
        };
    }

    private static boolean writesElement(Expression.Call call) {
        return call.name().equals("array_append") || call.name().equals("array_update");
    }

    private Known loop(Expression.Loop loop, List<Expression> results, @Nullable Expression condition) {
        Known source = visit(loop.source());
        Map<String, Known> outer = variables;
        variables = new LinkedHashMap<>(outer);
        variables.put(loop.variable(), loop.within() ? Known.NOTHING : source.element());
        if (loop.index() != null) {
            variables.remove(loop.index());
        }
        results.forEach(this::visit);
        if (condition != null) {
            visit(condition);
        }
        variables = outer;
        return Known.NOTHING;
    }

    private Known document(int index) {
        Term term = terms.get(index);
        return term.typing().hasSchema()
                ? new Known(term.collection(), "", term.typing().shape())
                : Known.NOTHING;
    }

    /** A field without an alias is valid if any of the joined collections may have it. */
    private Known unqualified(Expression.Unqualified field) {
        String head = field.path().key(0);
        List<Known> owners = new ArrayList<>();
        List<String> collections = new ArrayList<>();
        List<String> names = new ArrayList<>();
        for (int i = 0; i < field.terms(); i++) {
            Known document = document(i);
            if (document.shape == null || document.shape.child(head) != null) {
                owners.add(document);
            } else {
                collections.add(document.collection);
                names.addAll(namesOf(document.shape, true));
            }
        }
        if (owners.isEmpty()) {
            throw error(undeclared(String.join(" or ", collections), head, head, names), field.at());
        }
        return owners.size() == 1 ? follow(owners.getFirst(), field.path(), field.at()) : Known.NOTHING;
    }

    private Known follow(Known document, Path path, int at) {
        Known known = document;
        for (String name : path.keys()) {
            known = member(known, name, at);
        }
        return known;
    }

    private Known member(Known parent, String name, int at) {
        if (entersElements
                && parent.shape != null
                && (parent.shape.kind() == ShapeKind.ARRAY || parent.shape.kind() == ShapeKind.LIST)) {
            return member(parent.element(), name, at);
        }
        FieldShape shape = objectShape(parent, parent.pathOf(name), at);
        if (shape == null) {
            return Known.NOTHING;
        }
        FieldShape child = shape.child(name);
        boolean isDocument = parent.path.isEmpty();
        if (child == null && shape.closed() && !(isDocument && name.equals(FieldShape.ID))) {
            throw error(undeclared(parent.collection, parent.pathOf(name), name, namesOf(shape, isDocument)), at);
        }
        return new Known(parent.collection, parent.pathOf(name), child);
    }

    private Known keyed(Known parent, int at) {
        return objectShape(parent, "a key of " + parent.path, at) == null ? Known.NOTHING : parent.element();
    }

    /** Returns the shape that has the value's fields, or null if it may have any. Rejects a type without fields. */
    private @Nullable FieldShape objectShape(Known value, String wanted, int at) {
        if (value.shape == null) {
            return null;
        }
        return switch (value.shape.kind()) {
            case MAP, OBJECT -> value.shape;
            case ATTACHMENT -> AttachmentTokenShape.FIELDS;
            case REGISTER -> null;
            default ->
                throw error(
                        wanted + " is not declared in " + value.collection + ": "
                                + hasNoFields(value.path, value.shape),
                        at);
        };
    }

    private static String hasNoFields(String path, FieldShape shape) {
        return path + " has the type " + shape.kind()
                + (shape.kind() == ShapeKind.LIST
                        ? "; ANY and ARRAY read its elements, and array_update changes one"
                        : "");
    }

    private QueryException error(String message, int at) {
        return QueryException.at(ErrorCode.QUERY_EVALUATION, message, text, at);
    }
}
