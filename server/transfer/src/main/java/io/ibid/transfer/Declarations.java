package io.ibid.transfer;

import io.ibid.core.list.StoredList;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.FieldType;
import io.ibid.transfer.file.Warnings;
import io.ibid.transfer.message.CommandFailure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Parses the value of {@code --declare}: DQL's type definitions, such as {@code stock COUNTER, details MAP (views
 * COUNTER)}. In addition, a name may be a path with dots, and {@code *} stands for every field of an object.
 */
public final class Declarations {
    private static final Pattern NAME = Pattern.compile("\\s*(?:`((?:[^`]++|``)*+)`|([^\\s.,()`]+))");

    private static final String LIST = "LIST";

    private final String text;
    private final List<Declaration> parsed = new ArrayList<>();
    private int at;

    /** The type of the fields at a path. A LIST is a MAP that may also be given as an array. */
    public record Declaration(List<Step> path, FieldType type, boolean isList) {
        @Override
        public String toString() {
            return path.stream().map(Step::name).collect(Collectors.joining(".")) + " " + (isList ? LIST : type);
        }
    }

    /** One name of a path. A {@code *} in backticks is an ordinary name. */
    public record Step(String name, boolean isWildcard) {
        boolean matches(String field) {
            return isWildcard || name.equals(field);
        }
    }

    private Declarations(String text) {
        this.text = text;
    }

    /** @throws CommandFailure naming the place of a syntax error */
    static List<Declaration> parse(String text) {
        Declarations parser = new Declarations(text);
        boolean isEnclosed = parser.accept('(');
        parser.readList(List.of(), isEnclosed);
        if (!text.substring(parser.at).isBlank()) {
            throw parser.expected("a comma");
        }
        return List.copyOf(parser.parsed);
    }

    private void readList(List<Step> parent, boolean isEnclosed) {
        do {
            List<Step> path = readPath(parent);
            boolean isList = acceptWord(LIST);
            FieldType type = isList ? FieldType.MAP : readType();
            parsed.add(new Declaration(path, type, isList));
            if (type == FieldType.MAP && accept('(')) {
                readList(isList ? elementsOf(path) : path, true);
            }
        } while (accept(','));
        if (isEnclosed && !accept(')')) {
            throw expected("a comma or a closing parenthesis");
        }
    }

    private List<Step> readPath(List<Step> parent) {
        List<Step> path = new ArrayList<>(parent);
        do {
            Matcher name = nextName();
            if (name == null) {
                throw expected("the name of a field");
            }
            at = name.end();
            String quoted = name.group(1);
            path.add(
                    quoted == null
                            ? new Step(name.group(2), name.group(2).equals("*"))
                            : new Step(quoted.replace("``", "`"), false));
        } while (accept('.'));
        if (path.getFirst().name().equals("_id")) {
            throw CommandFailure.usage("--declare cannot give _id a type");
        }
        if (StoreThreshold.FIELD_PATH_KEYS.isExceededBy(path.size())) {
            throw CommandFailure.usage(
                    "--declare has a path of more than " + StoreThreshold.FIELD_PATH_KEYS.value() + " names");
        }
        return List.copyOf(path);
    }

    static List<Step> elementsOf(List<Step> list) {
        List<Step> path = new ArrayList<>(list);
        path.addAll(List.of(new Step("*", true), new Step(StoredList.VALUE, false)));
        return path;
    }

    private FieldType readType() {
        for (FieldType type : FieldType.values()) {
            if (acceptWord(type.name())) {
                return type;
            }
        }
        throw expected("one of " + Arrays.toString(FieldType.values()) + " or " + LIST);
    }

    private boolean acceptWord(String word) {
        Matcher name = nextName();
        if (name == null || !word.equalsIgnoreCase(name.group(2))) {
            return false;
        }
        at = name.end();
        return true;
    }

    private @Nullable Matcher nextName() {
        Matcher name = NAME.matcher(text).region(at, text.length());
        return name.lookingAt() ? name : null;
    }

    private boolean accept(char symbol) {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        boolean isNext = at < text.length() && text.charAt(at) == symbol;
        at += isNext ? 1 : 0;
        return isNext;
    }

    private CommandFailure expected(String what) {
        String rest = text.substring(at).strip();
        return CommandFailure.usage("--declare " + Warnings.quote(text) + " needs " + what + " at "
                + (rest.isEmpty() ? "its end" : Warnings.quote(rest)) + "; an example is \"stock COUNTER\"");
    }
}
