package io.ibid.core.query;

import static io.ibid.core.query.NaiveFunctions.number;
import static io.ibid.core.query.NaiveFunctions.whole;
import static io.ibid.core.query.NaiveOperators.absent;
import static io.ibid.core.query.NaiveOperators.kind;
import static io.ibid.core.query.NaiveOperators.operation;

import io.ibid.core.search.Tokenizer;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The additions to Ditto's DQL, written a second time and as plainly as possible, for {@link NaiveFunctions}. */
final class NaiveAdditions {
    private static final Set<String> NUMBERS =
            Set.of("round", "round_even", "trunc", "sign", "sqrt", "power", "pi", "array_range");
    private static final Set<String> TEXTS = Set.of("replace", "reverse", "title");
    private static final Set<String> OBJECTS = Set.of("object_put", "object_remove");
    private static final Set<String> WITH_VALUES = Set.of(
            "array_append",
            "array_prepend",
            "array_insert",
            "array_put",
            "array_remove",
            "array_replace",
            "array_move",
            "array_update",
            "array_delete");
    private static final Set<String> OF_ARRAYS = Set.of(
            "array_concat",
            "array_union",
            "array_intersect",
            "array_except",
            "array_contains_any",
            "array_contains_all");
    private static final Set<String> OTHERS = Set.of(
            "greatest",
            "least",
            "array_position",
            "array_flatten",
            "array_distinct",
            "array_reverse",
            "array_sort",
            "array_count",
            "array_sum",
            "array_avg",
            "array_min",
            "array_max");

    private NaiveAdditions() {}

    static boolean has(String name) {
        return List.of(NUMBERS, TEXTS, OBJECTS, WITH_VALUES, OF_ARRAYS, OTHERS).stream()
                .anyMatch(names -> names.contains(name));
    }

    static Value call(String name, List<Value> a) {
        if (name.equals("greatest") || name.equals("least")) {
            NaiveDates.requireOrderOfTime(a);
            return extreme(a, name.equals("least"));
        }
        if (WITH_VALUES.contains(name)) {
            return a.contains(Value.MISSING) ? Value.MISSING : withValues(name, a);
        }
        Value absent = absent((name.equals("object_put") ? a.subList(0, 2) : a).toArray(new Value[0]));
        if (absent != null) {
            return absent;
        }
        if (NUMBERS.contains(name)) {
            return numbers(a).size() == a.size() ? ofNumbers(name, a) : Value.MISSING;
        }
        if (TEXTS.contains(name)) {
            return a.getFirst() instanceof Value.Text(String text) ? ofText(name, text, a) : Value.MISSING;
        }
        if (OBJECTS.contains(name)) {
            return a.getFirst() instanceof Value.Struct object ? ofObject(name, object, a) : Value.MISSING;
        }
        if (!(a.getFirst() instanceof Value.Array(List<Value> list))) {
            return Value.MISSING;
        }
        return OF_ARRAYS.contains(name) ? ofArrays(name, list, a) : ofArray(name, list, a.getLast());
    }

    private static List<Value> numbers(List<Value> values) {
        return values.stream().filter(value -> kind(value).equals("number")).toList();
    }

    private static boolean among(Value value, List<Value> values) {
        return values.stream().anyMatch(other -> ValueOrder.compare(value, other) == 0);
    }

    private static Value put(List<Value> list, List<Value> values) {
        List<Value> result = new ArrayList<>(list);
        for (Value value : values) {
            if (!among(value, result)) {
                result.add(value);
            }
        }
        return new Value.Array(result);
    }

    private static Value extreme(List<Value> values, boolean least) {
        List<Value> known = new ArrayList<>(
                values.stream().filter(value -> absent(value) == null).toList());
        known.sort((x, y) -> least ? ValueOrder.compare(x, y) : ValueOrder.compare(y, x));
        return known.isEmpty() ? Value.NULL : known.getFirst();
    }

    private static Value ofNumbers(String name, List<Value> a) {
        return switch (name) {
            case "pi" -> Value.of(3.141592653589793);
            case "sign" -> Value.of(number(a.getFirst()) > 0 ? 1 : number(a.getFirst()) < 0 ? -1 : 0);
            case "sqrt" -> number(a.getFirst()) < 0 ? Value.NULL : Value.of(Math.sqrt(number(a.getFirst())));
            case "power" -> power(a.getFirst(), a.get(1));
            case "array_range" -> range(a.get(0), a.get(1), a.size() == 3 ? a.get(2) : Value.of(1));
            default -> rounded(name, a.getFirst(), a.size() == 2 ? whole(a.get(1)) : Value.of(0));
        };
    }

    /** Computes the power in decimals, and rounds it once. */
    private static Value power(Value base, Value exponent) {
        double x = number(base);
        double y = number(exponent);
        if ((x == 0 && y < 0) || (x < 0 && y != Math.floor(y))) {
            return Value.NULL;
        }
        boolean isWhole = whole(exponent) instanceof Value.Int;
        boolean isNegative = x < 0 && whole(exponent) instanceof Value.Int(long n) && n % 2 != 0;
        double near = Math.pow(Math.abs(x), y);
        if (base instanceof Value.Int(long integer) && isWhole && y >= 0 && near < 1e19) {
            BigInteger exact = BigInteger.valueOf(integer).abs().pow((int) Math.min(y, 64));
            exact = isNegative ? exact.negate() : exact;
            if (exact.bitLength() < Long.SIZE) {
                return Value.of(exact.longValue());
            }
        }
        if (near > 0 && Double.isFinite(near) && Double.isFinite(x) && Math.abs(y) < 1e6) {
            MathContext digits = new MathContext(50);
            BigDecimal root = new BigDecimal(Math.abs(x));
            BigDecimal power = root.pow((int) Math.abs(y), digits);
            double fraction = Math.abs(y) % 1;
            for (int bit = 0; bit < 100 && fraction > 0; bit++, fraction = 2 * fraction % 1) {
                root = squareRoot(root, digits);
                power = fraction < 0.5 ? power : power.multiply(root, digits);
            }
            near = (y < 0 ? BigDecimal.ONE.divide(power, digits) : power).doubleValue();
        }
        return Value.of(isNegative ? -near : near);
    }

    /** Newton's method, because this oracle also runs in Wasm, which lacks {@link BigDecimal#sqrt}. */
    private static BigDecimal squareRoot(BigDecimal square, MathContext digits) {
        BigDecimal root = new BigDecimal(Math.sqrt(square.doubleValue()));
        for (int correctDigits = 15; correctDigits < digits.getPrecision(); correctDigits *= 2) {
            root = root.add(square.divide(root, digits)).divide(BigDecimal.valueOf(2), digits);
        }
        return root;
    }

    private static Value range(Value start, Value end, Value step) {
        List<Value> range = new ArrayList<>();
        for (int i = 0; number(step) != 0; i++) {
            Value next = i == 0 ? start : operation("+", start, operation("*", step, Value.of(i)));
            if (!operation(number(step) < 0 ? ">" : "<", next, end).equals(Value.TRUE)) {
                break;
            }
            if (i == 10_000) {
                throw new NaiveFunctions.TooLarge("too many numbers");
            }
            range.add(next);
        }
        return new Value.Array(range);
    }

    private static Value rounded(String name, Value x, Value digits) {
        if (!(digits instanceof Value.Int(long places))) {
            return Value.MISSING;
        }
        if (!Double.isFinite(number(x))) {
            return x;
        }
        BigDecimal rounded = new BigDecimal(x instanceof Value.Int(long n) ? "" + n : "" + number(x))
                .setScale(
                        (int) Math.max(-400, Math.min(400, places)),
                        name.equals("trunc")
                                ? RoundingMode.DOWN
                                : name.equals("round") ? RoundingMode.HALF_UP : RoundingMode.HALF_EVEN);
        return x instanceof Value.Int && rounded.toBigInteger().bitLength() < 64
                ? Value.of(rounded.toBigInteger().longValue())
                : Value.of(Double.parseDouble(rounded.toString()));
    }

    private static Value ofText(String name, String text, List<Value> a) {
        if (name.equals("replace")) {
            if (!(a.get(1) instanceof Value.Text(String old)
                    && a.get(2) instanceof Value.Text(String replacement)
                    && (a.size() == 4 ? whole(a.get(3)) : Value.of(-1)) instanceof Value.Int(long max))) {
                return Value.MISSING;
            }
            String done = "";
            String rest = text;
            for (long i = 0; i != max && !old.isEmpty() && rest.contains(old); i++) {
                done += rest.substring(0, rest.indexOf(old)) + replacement;
                rest = rest.substring(rest.indexOf(old) + old.length());
            }
            return Value.of(done + rest);
        }
        String result = "";
        boolean inWord = false;
        for (int c : (name.equals("title") ? text.toLowerCase(Locale.ROOT) : text)
                .codePoints()
                .toArray()) {
            String one = Character.toString(c);
            result = name.equals("reverse") ? one + result : result + (inWord ? one : one.toUpperCase(Locale.ROOT));
            inWord = c == '\'' || c == '’' ? inWord : !Tokenizer.isSeparator(c);
        }
        return Value.of(result);
    }

    private static Value ofObject(String name, Value.Struct object, List<Value> a) {
        List<Value> keys = name.equals("object_put") ? a.subList(1, 2) : a.subList(1, a.size());
        if (!keys.stream().allMatch(key -> key instanceof Value.Text)) {
            return Value.MISSING;
        }
        Value.Struct.Builder result = Value.Struct.builder();
        for (int i = 0; i < object.size(); i++) {
            if (!keys.contains(Value.of(object.name(i)))) {
                result.put(object.name(i), object.value(i));
            }
        }
        if (name.equals("object_put")) {
            result.put(((Value.Text) a.get(1)).value(), a.get(2));
        }
        return result.build();
    }

    private static Value withValues(String name, List<Value> a) {
        List<Value> values = new ArrayList<>(a);
        Value subject = values.remove(name.equals("array_prepend") ? a.size() - 1 : 0);
        if (!(subject instanceof Value.Array(List<Value> elements))) {
            return subject.equals(Value.NULL) ? subject : Value.MISSING;
        }
        List<Value> list = new ArrayList<>(elements);
        switch (name) {
            case "array_append" -> list.addAll(values);
            case "array_prepend" -> list.addAll(0, values);
            case "array_remove" -> list.removeIf(element -> !element.equals(Value.NULL) && among(element, values));
            case "array_move", "array_update", "array_delete" -> {
                return byId(name, list, a.get(1), a.getLast());
            }
            case "array_put" -> {
                return put(list, values);
            }
            case "array_insert" -> {
                if (!(whole(a.get(1)) instanceof Value.Int(long at))) {
                    return a.get(1).equals(Value.NULL) ? Value.NULL : Value.MISSING;
                }
                if (at > list.size() || at < -list.size()) {
                    return Value.NULL;
                }
                list.addAll((int) (at < 0 ? list.size() + at : at), a.subList(2, a.size()));
            }
            default -> {
                return replaced(list, a.get(1), a.get(2), a.size() == 4 ? whole(a.get(3)) : Value.of(-1));
            }
        }
        return new Value.Array(list);
    }

    /** In an assignment, a function that finds an element by its id rejects objects of which none has one. */
    static void requireIds(String name, List<Value> arguments) {
        if (name.matches("(?i)array_(move|update|delete)")
                && arguments.getFirst() instanceof Value.Array(List<Value> list)) {
            List<Value> ids = list.stream()
                    .filter(Value.Struct.class::isInstance)
                    .map(element -> ((Value.Struct) element).get("_id"))
                    .toList();
            if (!ids.isEmpty() && List.of(Value.NULL, Value.MISSING).containsAll(ids)) {
                throw new NaiveFunctions.Refusal(name + " of objects without ids");
            }
        }
    }

    private static Value byId(String name, List<Value> list, Value id, Value last) {
        if (name.equals("array_update") && !(last instanceof Value.Struct)) {
            return last.equals(Value.NULL) ? last : Value.MISSING;
        }
        int at = placeOf(list, id);
        int before = last.equals(Value.NULL) ? list.size() : placeOf(list, last);
        if (at >= 0 && name.equals("array_delete")) {
            list.remove(at);
        } else if (at >= 0 && name.equals("array_update")) {
            Value.Struct changes = (Value.Struct) last;
            for (int i = 0; i < changes.size(); i++) {
                list.set(at, ((Value.Struct) list.get(at)).with(changes.name(i), changes.value(i)));
            }
        } else if (at >= 0 && before >= 0) {
            list.add(before, list.set(at, Value.MISSING));
            list.remove(Value.MISSING);
        }
        return new Value.Array(list);
    }

    private static int placeOf(List<Value> list, Value id) {
        return list.stream()
                .map(it -> !id.equals(Value.NULL)
                        && it instanceof Value.Struct object
                        && among(object.get("_id"), List.of(id)))
                .toList()
                .indexOf(true);
    }

    private static Value replaced(List<Value> list, Value old, Value replacement, Value limit) {
        if (absent(old, limit) != null) {
            return Value.NULL;
        }
        if (!(limit instanceof Value.Int(long max))) {
            return Value.MISSING;
        }
        List<Value> result = new ArrayList<>();
        long found = 0;
        for (Value element : list) {
            result.add(among(element, List.of(old)) && (max < 0 || found++ < max) ? replacement : element);
        }
        return new Value.Array(result);
    }

    private static Value ofArrays(String name, List<Value> first, List<Value> a) {
        List<Value> all = new ArrayList<>();
        List<Value> common = new ArrayList<>(first);
        for (Value argument : a) {
            if (!(argument instanceof Value.Array(List<Value> list))) {
                return Value.MISSING;
            }
            all.addAll(list);
            common.removeIf(element -> !among(element, list));
        }
        List<Value> second = ((Value.Array) a.get(1)).elements();
        return switch (name) {
            case "array_concat" -> new Value.Array(all);
            case "array_union" -> put(List.of(), all);
            case "array_intersect" -> put(List.of(), common);
            case "array_except" ->
                new Value.Array(first.stream().filter(x -> !among(x, second)).toList());
            case "array_contains_any" -> Value.of(!common.isEmpty());
            default -> Value.of(second.stream().allMatch(x -> among(x, first)));
        };
    }

    private static Value ofArray(String name, List<Value> list, Value last) {
        List<Value> copy = new ArrayList<>(list);
        Value sum = Value.of(0);
        for (Value number : numbers(list)) {
            sum = operation("+", sum, number);
        }
        return switch (name) {
            case "array_position" ->
                Value.of(
                        list.stream().map(x -> among(x, List.of(last))).toList().indexOf(true));
            case "array_flatten" -> whole(last) instanceof Value.Int(long depth) ? flat(list, depth) : Value.MISSING;
            case "array_distinct" -> put(List.of(), list);
            case "array_reverse" -> {
                Collections.reverse(copy);
                yield new Value.Array(copy);
            }
            case "array_sort" -> {
                copy.sort(ValueOrder.TOTAL);
                yield new Value.Array(copy);
            }
            case "array_count" ->
                Value.of(list.stream().filter(x -> !x.equals(Value.NULL)).count());
            case "array_sum" -> sum;
            case "array_avg" ->
                numbers(list).isEmpty()
                        ? Value.NULL
                        : Value.of(number(sum) / numbers(list).size());
            default -> extreme(list, name.equals("array_min"));
        };
    }

    private static Value flat(List<Value> list, long depth) {
        if (depth == 0 || list.stream().noneMatch(x -> x instanceof Value.Array)) {
            return new Value.Array(list);
        }
        List<Value> flatter = new ArrayList<>();
        list.forEach(x -> flatter.addAll(x instanceof Value.Array(List<Value> inner) ? inner : List.of(x)));
        return flat(flatter, depth - 1);
    }
}
