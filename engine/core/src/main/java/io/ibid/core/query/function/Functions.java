package io.ibid.core.query.function;

import io.ibid.core.error.NearestName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All functions by name, whose case does not matter. */
public final class Functions {
    /** The operator {@code ||}. */
    public static final Function CONCATENATION = TextFunctions.CONCATENATION;

    private static final SortedMap<String, String> HINTS = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    static {
        // These aggregates get no hint, because the array functions that they resemble do something else.
        HINTS.put("array_agg", "");
        HINTS.put("count", "");

        HINTS.put("array_push", "array_append");
        HINTS.put("cardinality", "array_length");
        HINTS.put("current_timestamp", "clock");
        HINTS.put("indexof", "pos");
        HINTS.put("initcap", "title");
        HINTS.put("instr", "pos");
        HINTS.put("json_parse", "deserialize_json");
        HINTS.put("lcase", "lower");
        HINTS.put("len", "char_length");
        HINTS.put("length", "char_length");
        HINTS.put("now", "clock");
        HINTS.put("now_millis", "clock");
        HINTS.put("pow", "power");
        HINTS.put("regexp_contains", "regexp_like");
        HINTS.put("regexp_matches", "regexp_like");
        HINTS.put("round_nearest", "round");
        HINTS.put("size", "array_length");
        HINTS.put("string_length", "char_length");
        HINTS.put("strpos", "pos");
        HINTS.put("to_json", "serialize_json");
        HINTS.put("to_string", "cast");
        HINTS.put("truncate", "trunc");
        HINTS.put("typeof", "type");
        HINTS.put("ucase", "upper");
    }

    private static final List<Function> ADDITIONS = additions();
    private static final SortedMap<String, Function> BY_NAME = all();

    private Functions() {}

    /** Returns the functions that Ditto's DQL lacks. */
    private static List<Function> additions() {
        List<Function> functions = new ArrayList<>();
        functions.addAll(NumberFunctions.additions());
        functions.addAll(TextFunctions.additions());
        functions.addAll(ObjectFunctions.additions());
        functions.addAll(AddedArrayFunctions.all());
        functions.addAll(LookupFunctions.additions());
        functions.addAll(ElementFunctions.all());
        functions.addAll(SearchFunctions.all());
        return functions;
    }

    private static SortedMap<String, Function> all() {
        List<Function> functions = new ArrayList<>(ADDITIONS);
        functions.addAll(TextFunctions.all());
        functions.addAll(PaddingFunctions.all());
        functions.addAll(NumberFunctions.all());
        functions.addAll(TypeFunctions.all());
        functions.addAll(ConditionalFunctions.all());
        functions.addAll(ArrayFunctions.all());
        functions.addAll(ObjectFunctions.all());
        functions.addAll(DateFunctions.all());
        functions.addAll(DurationFunctions.all());
        functions.add(new Function("request_info", 0, 0, true, false, (arguments, in) -> in.request()));
        SortedMap<String, Function> byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (Function function : functions) {
            if (byName.put(function.name(), function) != null) {
                throw new AssertionError("two functions are called " + function.name());
            }
        }
        return Collections.unmodifiableSortedMap(byName);
    }

    public static @Nullable Function find(String name) {
        return BY_NAME.get(name);
    }

    /** Returns whether the function is an addition to Ditto's DQL, which a peer of release 0.6.0 rejects in a subscription. */
    public static boolean isAddition(String name) {
        for (Function function : ADDITIONS) {
            if (function.name().equalsIgnoreCase(name)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the sorted names of the {@link #functions}, and of those that read stored documents or the peer. */
    public static List<String> names() {
        List<String> names = new ArrayList<>(BY_NAME.keySet());
        names.addAll(List.of("conflicts", "field_types", "merge_state", "removed_edits", "siblings", "unsaved"));
        for (PeerFunction function : PeerFunction.values()) {
            names.add(function.text());
        }
        Collections.sort(names);
        return names;
    }

    public static Collection<Function> functions() {
        return BY_NAME.values();
    }

    /**
     * Returns the known name that resembles the given one, or that corresponds to it in other languages. Returns an
     * empty string if there is none.
     */
    public static String nearest(String name) {
        String hint = HINTS.get(name);
        if (hint != null) {
            return hint;
        }
        return NearestName.resembling(name, names());
    }
}
