package io.ibid.core.query.preparation;

import io.ibid.core.query.data.Modification;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks written values against the declaration of their collection: names, types, REQUIRED and CHECK. It returns each
 * value as it is stored, in which the whole float of an INTEGER has become an integer. Immutable.
 */
public final class WriteCheck {
    /** Follows the path in the message of a failed CHECK. */
    public static final String FAILS_CHECK = " fails CHECK";

    private static final int SHOWN_MAX = 80;

    private final String collection;
    private final Rule document;

    /** Receives each violation. A statement throws at the first. */
    public interface Violations {
        /** @param message a whole sentence that begins with the path */
        void report(String path, String message);
    }

    /** The document before the write, or MISSING. It is read only for a write that may be invalid. */
    public interface Former {
        /** No document. */
        Former NONE = new Former() {};

        /** Returns the document without the schema. */
        default Value stored() {
            return Value.MISSING;
        }

        /** Returns the document as the statement reads it. */
        default Value shown() {
            return Value.MISSING;
        }
    }

    /** A shape with its compiled CHECK, and the names of its REQUIRED fields. */
    private record Rule(
            FieldShape shape,
            @Nullable CheckCondition check,
            Map<String, Rule> fields,
            List<String> required,
            @Nullable Rule element) {
        static Rule of(FieldShape shape) {
            Map<String, Rule> fields = new LinkedHashMap<>();
            List<String> required = new ArrayList<>(0);
            shape.fields().forEach((name, field) -> {
                fields.put(name, of(field));
                if (field.required()) {
                    required.add(name);
                }
            });
            CheckCondition check = shape.check() == null ? null : new CheckCondition(shape.check());
            return new Rule(shape, check, fields, required, shape.element() == null ? null : of(shape.element()));
        }
    }

    public WriteCheck(String collection, FieldShape document) {
        this.collection = collection;
        this.document = Rule.of(document);
    }

    /** @param onlyChanges whether a value that equals the former one is not written */
    public Value.Struct document(
            Value.Struct written, Former former, boolean onlyChanges, Limits limits, Violations violations) {
        return new Pass(limits, violations, onlyChanges).object(document, written, new WritePlace(former));
    }

    /** @param all the paths to which the statement gives values, which may create a map together */
    public Modification modification(
            Modification written, NavigableSet<Path> all, Former former, Limits limits, Violations violations) {
        return new Pass(limits, violations, false).modification(written, all, former);
    }

    private final class Pass {
        private final Limits limits;
        private final Violations violations;
        private final boolean onlyChanges;

        Pass(Limits limits, Violations violations, boolean onlyChanges) {
            this.limits = limits;
            this.violations = violations;
            this.onlyChanges = onlyChanges;
        }

        Modification modification(Modification written, NavigableSet<Path> all, Former former) {
            Path path = written.path();
            Rule rule = document;
            WritePlace place = new WritePlace(former);
            for (int depth = 0; depth < path.depth(); depth++) {
                if (rule.shape.kind() != ShapeKind.MAP) {
                    return written; // the store rejects a path into any other type
                }
                if (depth > 0 && !(written instanceof Modification.Unset)) {
                    requireInNewMap(rule, place, path.keys().subList(0, depth), all);
                }
                rule = child(rule, path.key(depth), place);
                if (rule == null) {
                    return written;
                }
                place = place.field(path.key(depth));
            }
            if (written instanceof Modification.Set set) {
                Value stored = value(rule, set.value(), place);
                return stored == set.value() ? set : set.withValue(stored);
            }
            if (written instanceof Modification.Unset && rule.shape.required()) {
                report(place, "is REQUIRED, and cannot be removed");
            } else if (written instanceof Modification.Default) {
                checkDefault(rule, place);
            }
            return written;
        }

        private void checkDefault(Rule rule, WritePlace place) {
            if (rule.shape.kind() == ShapeKind.MAP) {
                rule.required.forEach(name -> report(place.field(name), "is REQUIRED, and cannot be removed"));
            } else if (rule.shape.kind() != ShapeKind.LIST) {
                value(rule, Value.NULL, place);
            }
        }

        private void requireInNewMap(Rule map, WritePlace place, List<String> keys, NavigableSet<Path> all) {
            for (String name : map.required) {
                Path field = new Path(keys).child(name);
                Path next = all.ceiling(field);
                boolean isWritten = next != null && next.startsWith(field);
                if (!isWritten && !place.holdsObject()) {
                    report(place.field(name), "is REQUIRED, but missing");
                }
            }
        }

        /** Returns null for a field that is untyped or undeclared, and reports the latter. */
        private @Nullable Rule child(Rule parent, String name, WritePlace place) {
            Rule named = parent.fields.get(name);
            if (named == null && parent.shape.closed() && !(place.isDocument() && name.equals(FieldShape.ID))) {
                String path = place.field(name).path();
                List<String> names = DeclaredNames.namesOf(parent.shape, place.isDocument());
                violations.report(path, DeclaredNames.undeclared(collection, path, name, names));
            }
            return named == null ? parent.element : named;
        }

        private Value value(Rule rule, Value value, WritePlace place) {
            ShapeKind kind = rule.shape.kind();
            if (value instanceof Value.Null && !place.isElement()) {
                if (rule.shape.required()) {
                    report(place, "is REQUIRED, and cannot be NULL");
                }
                return value;
            }
            if (value instanceof Value.Null || !kind.accepts(value)) {
                report(place, "must be " + kind.description() + ", not " + shown(value));
                return value;
            }
            Value stored = value;
            if (value instanceof Value.Struct fields && rule.shape.isObject()) {
                stored = object(rule, fields, place);
            } else if (value instanceof Value.Array array && rule.element != null) {
                Pass pass = kind == ShapeKind.LIST ? new Pass(limits, violations, true) : this;
                stored = pass.elements(rule.element, array, place);
            } else if (kind == ShapeKind.INTEGER && value instanceof Value.Float(double whole)) {
                stored = Value.of((long) whole);
            }
            if (rule.check != null
                    && !rule.check.holds(place.name(), stored, limits)
                    && !(onlyChanges && ValueOrder.TOTAL.compare(place.shown(), stored) == 0)) {
                violations.report(
                        place.path(),
                        place.path() + FAILS_CHECK + " (" + rule.shape.check() + ") with " + shown(value));
            }
            return stored;
        }

        Value.Struct object(Rule rule, Value.Struct object, WritePlace place) {
            Map<Path, Value> converted = null;
            for (int i = 0; i < object.size(); i++) {
                Rule field = child(rule, object.name(i), place);
                Value given = object.value(i);
                Value stored = field == null ? given : value(field, given, place.field(object.name(i)));
                if (stored != given) {
                    converted = converted == null ? new LinkedHashMap<>() : converted;
                    converted.put(Path.of(object.name(i)), stored);
                }
            }
            for (String name : rule.required) {
                if (object.get(name) instanceof Value.Missing && !mayOmit(rule, name, place)) {
                    report(place.field(name), "is REQUIRED, but missing");
                }
            }
            return converted == null ? object : Path.setAll(object, converted);
        }

        private boolean mayOmit(Rule parent, String name, WritePlace place) {
            FieldShape id = place.isDocument() && name.equals(FieldShape.ID) ? parent.shape.child(name) : null;
            if (id != null) { // the store generates a string
                return id.check() == null && (id.kind() == ShapeKind.STRING || id.kind() == ShapeKind.REGISTER);
            }
            return parent.shape.kind() == ShapeKind.MAP && place.holdsObject();
        }

        private Value elements(Rule rule, Value.Array array, WritePlace place) {
            List<Value> converted = null;
            for (int i = 0; i < array.elements().size(); i++) {
                Value given = array.elements().get(i);
                Value stored = value(rule, given, place.element(i, given));
                if (stored != given) {
                    converted = converted == null ? new ArrayList<>(array.elements()) : converted;
                    converted.set(i, stored);
                }
            }
            return converted == null ? array : new Value.Array(converted);
        }

        private void report(WritePlace place, String problem) {
            violations.report(place.path(), place.path() + " " + problem);
        }
    }

    /** Formats a value for a message, cut off after 80 characters. */
    public static String shown(Value value) {
        String json = value instanceof Value.Missing ? "MISSING" : Json.write(value);
        return json.codePointCount(0, json.length()) <= SHOWN_MAX
                ? json
                : json.substring(0, json.offsetByCodePoints(0, SHOWN_MAX)) + "...";
    }
}
