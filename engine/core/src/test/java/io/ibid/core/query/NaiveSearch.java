package io.ibid.core.query;

import io.ibid.core.search.SearchQuery;
import io.ibid.core.search.Spelling;
import io.ibid.core.search.Tokenizer;
import io.ibid.core.search.WordForms;
import io.ibid.core.value.Value;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** MATCH and RANK on lists of forms. The forms and the parser are the engine's, and have their own tests. */
final class NaiveSearch {

    private NaiveSearch() {}

    static Value call(String name, List<Value> arguments) {
        Value absent =
                NaiveOperators.absent(arguments.subList(1, arguments.size()).toArray(new Value[0]));
        if (absent != null) {
            return absent;
        }
        if (!(arguments.get(1) instanceof Value.Text(String typed))) {
            return Value.MISSING;
        }
        SearchQuery query = SearchQuery.parse(typed);
        List<Value> fields = elements(arguments.getFirst());
        if (name.equals("match")) {
            return Value.of(holds(query.root(), fields));
        }
        Value weights = arguments.size() == 3 ? arguments.get(2) : Value.Array.EMPTY;
        if (!(weights instanceof Value.Array(List<Value> given))
                || !given.stream().allMatch(weight -> Double.isFinite(number(weight)))) {
            return Value.MISSING;
        }
        double rank = 0;
        for (int i = 0; i < fields.size(); i++) {
            Value field = fields.get(i);
            int occurrences = query.terms().stream()
                    .filter(SearchQuery.Term::ranked)
                    .mapToInt(term -> occurrences(term, field))
                    .sum();
            int words = strings(field).stream()
                    .mapToInt(
                            it -> (int) forms(it).stream().filter(Form::written).count())
                    .sum();
            if (occurrences > 0) {
                rank += (i < given.size() ? number(given.get(i)) : 1) * occurrences / Math.sqrt(words);
            }
        }
        return Value.of(rank);
    }

    static Value plain(Value argument) {
        if (!(argument instanceof Value.Text(String typed))) {
            return argument.equals(Value.NULL) ? argument : Value.MISSING;
        }
        StringBuilder query = new StringBuilder();
        int end = 0;
        for (int at = 0; at < typed.length(); at = query.length()) {
            int c = typed.codePointAt(at);
            query.appendCodePoint("()*＊\"“”„‟«»＂".indexOf(c) >= 0 ? ' ' : c < 0x80 ? Character.toLowerCase(c) : c);
            end = Tokenizer.isSeparator(c) ? end : query.length();
        }
        boolean isFinished = typed.substring(end).chars().anyMatch(c -> " \t\r\n\u00a0\u3000".indexOf(c) >= 0);
        return Value.of(query.substring(0, end) + (isFinished || end == 0 ? "" : "*"));
    }

    private static double number(Value value) {
        if (value instanceof Value.Int(long number)) {
            return (double) number;
        }
        return value instanceof Value.Float(double number) ? number : Double.NaN;
    }

    private static boolean holds(SearchQuery.Node node, List<Value> fields) {
        return switch (node) {
            case SearchQuery.And and -> and.operands().stream().allMatch(operand -> holds(operand, fields));
            case SearchQuery.Or or -> or.operands().stream().anyMatch(operand -> holds(operand, fields));
            case SearchQuery.Not not -> holds(not.wanted(), fields) && !holds(not.unwanted(), fields);
            case SearchQuery.Term term -> fields.stream().anyMatch(field -> occurrences(term, field) > 0);
        };
    }

    private static int occurrences(SearchQuery.Term term, Value field) {
        int literal = 0;
        boolean isFound = false;
        for (String string : strings(field)) {
            literal += matches(term, 0, forms(string), 0, true);
            isFound |= matches(term, 0, forms(string), 0, false) > 0;
        }
        return literal == 0 && isFound ? 1 : literal;
    }

    /** Counts the ways in which the term continues with this word at a position. Its first word may be anywhere. */
    private static int matches(SearchQuery.Term term, int word, List<Form> forms, int position, boolean literally) {
        int count = word == term.words() ? 1 : 0;
        for (Spelling spelling : term.spellings()) {
            String low = new String(spelling.low(), StandardCharsets.UTF_8);
            String high = new String(spelling.high(), StandardCharsets.UTF_8) + (spelling.prefix() ? "\uffff" : "");
            for (Form form : forms) {
                if (spelling.from() == word
                        && (word == 0 || form.from == position)
                        && (!literally || (spelling.typed() && form.written))
                        && form.text.compareTo(low) >= 0
                        && form.text.compareTo(high) <= 0) {
                    count += matches(term, spelling.to(), forms, form.to, literally);
                }
            }
        }
        return count;
    }

    private static List<Value> elements(Value value) {
        return value instanceof Value.Array(List<Value> elements) ? elements : List.of(value);
    }

    private static List<String> strings(Value value) {
        List<String> strings = new ArrayList<>();
        if (value instanceof Value.Text(String text)) {
            strings.add(text);
        } else if (value instanceof Value.Array(List<Value> elements)) {
            elements.forEach(element -> strings.addAll(strings(element)));
        } else if (value instanceof Value.Struct map) {
            for (int i = 0; i < map.size(); i++) {
                strings.addAll(strings(map.value(i)));
            }
        }
        return strings;
    }

    private record Form(String text, int from, int to, boolean written) {}

    private static List<Form> forms(String text) {
        List<Form> forms = new ArrayList<>();
        WordForms.Sink sink = (bytes, offset, length, from, to, written) ->
                forms.add(new Form(new String(bytes, offset, length, StandardCharsets.UTF_8), from, to, written));
        new WordForms(sink).split(text);
        return forms;
    }
}
