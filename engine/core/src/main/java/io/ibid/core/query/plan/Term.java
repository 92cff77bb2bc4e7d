package io.ibid.core.query.plan;

import static io.ibid.core.error.ErrorCode.QUERY_EVALUATION;
import static io.ibid.core.error.ErrorCode.QUERY_INVALID;

import io.ibid.core.error.NearestName;
import io.ibid.core.query.data.SystemTarget;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One collection of a statement.
 *
 * @param at the offset of its name in the statement
 * @param collection the name without the namespace
 * @param system whether it is in the {@code system:} namespace
 * @param alias its name within the statement, which defaults to the collection's name
 * @param typing how its rows are read
 */
public record Term(int at, String collection, boolean system, String alias, Typing typing, List<Command.Hint> hints) {

    /** The path of a document's id. */
    public static final Path ID = Path.of("_id");

    /** The one-row collection that a SELECT without FROM reads. */
    public static final String DUAL = "dual";

    /** The name of {@code system:collections} from before there were namespaces. */
    private static final String OLD_COLLECTIONS = "__collections";

    public static Term of(Command.FromTerm term, String text, StatementOptions options) {
        Command.CollectionReference reference = term.collection();
        return new Term(
                reference.at(),
                reference.name().equals(OLD_COLLECTIONS) ? "collections" : reference.name(),
                isSystem(reference, text),
                term.alias() == null ? reference.name() : term.alias(),
                typing(reference, text, options),
                term.hints());
    }

    /** Returns the term of a SELECT that has no FROM. */
    public static Term dual() {
        return new Term(0, DUAL, true, DUAL, Typing.FLEXIBLE, List.of());
    }

    /** Returns the typing with which a mutation of this collection writes. */
    public static Typing writeTyping(Typing read, StatementOptions options) {
        boolean maps = !options.strict() || (!options.selectStrict() && options.objectDefault() == FieldType.MAP);
        return new Typing(read.declared(), options.strict(), maps ? FieldType.MAP : FieldType.REGISTER, read.shape());
    }

    public static boolean isSystem(Command.CollectionReference reference, String text) {
        String namespace = reference.namespace();
        if (reference.name().isEmpty()) {
            throw QueryException.at(QUERY_INVALID, "the name of a collection is empty", text, reference.at());
        }
        if (namespace == null || namespace.equals("default")) {
            return reference.name().equals(OLD_COLLECTIONS);
        }
        if (namespace.equals("system")) {
            return true;
        }
        String message = "unknown namespace '" + namespace + "', did you mean '"
                + NearestName.of(namespace, List.of("default", "system")) + "'?";
        throw QueryException.at(QUERY_EVALUATION, message, text, reference.at());
    }

    private static Typing typing(Command.CollectionReference reference, String text, StatementOptions options) {
        SortedMap<Path, FieldType> declared = new TreeMap<>();
        declare(reference.definitions(), Path.ROOT, declared);
        FieldShape shape = isSystem(reference, text)
                ? null
                : options.schema().collections().get(reference.name());
        FieldShape own = reference.shape();
        if (own != null && shape != null) {
            shape = shape.overriddenBy(own);
        } else if (own != null && !own.hasOnlyCrdtTypes()) {
            shape = own;
        }
        boolean strict = options.selectStrict();
        return new Typing(declared, strict, strict ? FieldType.REGISTER : FieldType.MAP, shape);
    }

    private static void declare(
            List<Command.FieldDefinition> definitions, Path parent, SortedMap<Path, FieldType> declared) {
        for (Command.FieldDefinition definition : definitions) {
            Path path = parent.child(definition.name());
            declared.put(path, definition.type());
            declare(definition.children(), path, declared);
        }
    }

    /** Returns the unquoted name, with its namespace if it is a system collection. */
    public String qualifiedName() {
        return system ? "system:" + collection : collection;
    }

    /** Returns the collection's name if the alias hides it, and otherwise null. */
    @Nullable
    public String hiddenName() {
        return alias.equals(collection) ? null : collection;
    }

    /** Returns whether this is {@code system:undelivered}. */
    public boolean isUndelivered() {
        return system && collection.equals(SystemTarget.UNDELIVERED);
    }
}
