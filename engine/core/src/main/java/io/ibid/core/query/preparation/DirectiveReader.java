package io.ibid.core.query.preparation;

import com.google.re2j.Pattern;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.NearestName;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.expression.Warnings;
import io.ibid.core.query.plan.Directives;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads directives from the JSON of a directive comment, of USE DIRECTIVES or of the settings. A later one overrides an
 * earlier one.
 */
public final class DirectiveReader {
    private static final List<String> NAMES = List.of(
            "#disable_index_scan",
            "#discard_carried",
            "#husks",
            "#index",
            "#intersects",
            "#max_inlist",
            "#max_joins",
            "#max_scans",
            "#max_serial_ranges",
            "#prefer_order",
            "#profile",
            "#restart_counters",
            "#undeclared");
    private static final List<String> CHANGING_RESULTS =
            List.of("#discard_carried", "#husks", "#restart_counters", "#undeclared");

    private final String text;
    private final Warnings warnings;
    private final @Nullable Term term;
    private Directives read = Directives.NONE;
    private int at;

    /** @param term the term whose directives are read; null for a statement without one */
    private DirectiveReader(String text, Warnings warnings, @Nullable Term term) {
        this.text = text;
        this.warnings = warnings;
        this.term = term;
    }

    /**
     * Returns the directives of one term. Each source in this list overrides the previous ones: the settings, the
     * comment at the head of the statement, that comment's entry for the collection, USE DIRECTIVES, USE INDEX.
     *
     * @throws QueryException if a source is not a JSON object, or a directive has the wrong type
     */
    static Directives read(Preparation preparation, Command.@Nullable Directive comment, @Nullable Term term) {
        List<Command.Directive> comments = comment == null ? List.of() : List.of(comment);
        return read(preparation.text(), preparation.options().directives(), comments, term, preparation.warnings());
    }

    static Directives read(
            String text,
            Value.Struct defaults,
            List<Command.Directive> comments,
            @Nullable Term term,
            Warnings warnings) {
        List<Command.Hint> hints = term == null ? List.of() : term.hints();
        DirectiveReader reader = new DirectiveReader(text, warnings, term);
        reader.read(defaults);
        for (Command.Directive comment : comments) {
            reader.read(comment.json(), comment.at());
        }
        for (Command.Hint hint : hints) {
            if (hint instanceof Command.Hint.Directives(int at, String json)) {
                reader.read(json, at);
            }
        }
        Directives read = reader.read;
        for (Command.Hint hint : hints) {
            if (hint instanceof Command.Hint.Index(int at, List<String> names)) {
                read = read.withIndexes(names);
            }
        }
        return read;
    }

    /**
     * Rejects directives that would fail every statement. Most unknown directives only give warnings.
     *
     * @return a warning for each unknown directive
     * @throws QueryException {@code query/evaluation}, naming the directive whose value has the wrong type
     */
    public static List<Warning> check(Value.Struct directives) {
        Warnings warnings = new Warnings();
        DirectiveReader reader = new DirectiveReader("", warnings, null);
        reader.read(directives);
        if (reader.read.husks()) {
            throw reader.error(ErrorCode.QUERY_EVALUATION, "#husks belongs in a SELECT, and cannot be a default");
        }
        return warnings.list();
    }

    private void read(String json, int place) {
        at = place;
        Value value;
        try {
            value = Json.parse(json.strip());
        } catch (MalformedException malformed) {
            throw error(
                    ErrorCode.QUERY_INVALID,
                    "the directive is not JSON: "
                            + Pattern.compile("^Not JSON: ")
                                    .matcher(String.valueOf(malformed.getMessage()))
                                    .replaceFirst(""));
        }
        if (!(value instanceof Value.Struct struct)) {
            throw error(ErrorCode.QUERY_INVALID, "a directive must be a JSON object");
        }
        read(struct);
    }

    /** Reads the general directives first, and then those for the collection, whatever their order in the object. */
    private void read(Value.Struct struct) {
        for (int i = 0; i < struct.size(); i++) {
            if (!isCollection(struct, i)) {
                read = with(read, struct.name(i), struct.value(i));
            }
        }
        for (int i = 0; i < struct.size(); i++) {
            if (isCollection(struct, i)) {
                Value.Struct own = (Value.Struct) struct.value(i);
                Directives changed = read;
                for (int j = 0; j < own.size(); j++) {
                    changed = with(changed, own.name(j), own.value(j));
                }
                if (term != null
                        && (term.alias().equals(struct.name(i))
                                || term.collection().equals(struct.name(i)))) {
                    read = changed;
                }
            }
        }
    }

    private static boolean isCollection(Value.Struct struct, int i) {
        return !struct.name(i).startsWith("#") && struct.value(i) instanceof Value.Struct;
    }

    private Directives with(Directives d, String name, Value value) {
        boolean scans = d.indexScans();
        boolean order = d.preferOrder();
        int intersects = d.intersectsMax();
        int scansMax = d.scansMax();
        int inListMax = d.inListMax();
        int ranges = d.rangesMax();
        int joins = d.joinsMax();
        boolean profile = d.profile();
        boolean undeclared = d.undeclared();
        boolean restartCounters = d.restartCounters();
        boolean discardCarried = d.discardCarried();
        boolean husks = d.husks();
        List<String> indexes = d.indexes();
        switch (name) {
            case "#disable_index_scan" -> scans = !bool(name, value);
            case "#prefer_order" -> order = bool(name, value);
            case "#profile" -> profile = bool(name, value);
            case "#undeclared" -> undeclared = bool(name, value);
            case "#restart_counters" -> restartCounters = bool(name, value);
            case "#discard_carried" -> discardCarried = bool(name, value);
            case "#husks" -> husks = bool(name, value);
            case "#intersects" -> intersects = number(name, value);
            case "#max_scans" -> scansMax = number(name, value);
            case "#max_inlist" -> inListMax = number(name, value);
            case "#max_serial_ranges" -> ranges = number(name, value);
            case "#max_joins" -> joins = number(name, value);
            case "#index" -> indexes = names(value);
            default -> reportUnknown(name);
        }
        return new Directives(
                scans,
                order,
                intersects,
                scansMax,
                inListMax,
                ranges,
                joins,
                profile,
                undeclared,
                restartCounters,
                discardCarried,
                husks,
                indexes);
    }

    /** An unknown directive may be a hint of Ditto's planner. But without a misspelt one of these, the result is another. */
    private void reportUnknown(String name) {
        String message = NearestName.unknown("directive", name, NAMES);
        if (CHANGING_RESULTS.stream().anyMatch(known -> NearestName.isSlip(name, known))) {
            throw error(ErrorCode.QUERY_INVALID, message);
        }
        warnings.add(message);
    }

    private boolean bool(String name, Value value) {
        if (value instanceof Value.Bool(boolean bool)) {
            return bool;
        }
        throw wrongType(name, "a boolean");
    }

    private int number(String name, Value value) {
        if (value instanceof Value.Int(long number) && number >= 0) {
            return (int) Math.min(number, Integer.MAX_VALUE);
        }
        throw wrongType(name, "a non-negative integer");
    }

    private List<String> names(Value value) {
        List<String> names = new ArrayList<>();
        List<Value> elements = value instanceof Value.Array(List<Value> several) ? several : List.of(value);
        for (Value element : elements) {
            switch (element) {
                case Value.Text(String name) -> names.add(name);
                case Value.Null none when value instanceof Value.Null -> {}
                default -> throw wrongType("#index", "a name or a list of names");
            }
        }
        return names.stream().filter(name -> !name.isEmpty()).toList();
    }

    private QueryException wrongType(String name, String type) {
        return error(ErrorCode.QUERY_EVALUATION, name + " takes " + type);
    }

    private QueryException error(ErrorCode code, String message) {
        return QueryException.at(code, message, text, at);
    }
}
