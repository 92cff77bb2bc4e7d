package io.ibid.core.query;

import io.ibid.core.search.SearchQuery;
import io.ibid.core.search.Tokenizer;
import io.ibid.core.value.Value;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** MATCH and RANK on lists of words. The tokenizer and the parser are the engine's, and have their own tests. */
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
            int words =
                    elements(field).stream().mapToInt(it -> words(it).size()).sum();
            if (occurrences > 0) {
                rank += (i < given.size() ? number(given.get(i)) : 1) * occurrences / Math.sqrt(words);
            }
        }
        return Value.of(rank);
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
        StringBuilder phrase = new StringBuilder();
        term.words().forEach(word -> phrase.append(' ').append(new String(word, StandardCharsets.UTF_8)));
        String wanted = phrase + (term.prefix() ? "" : " ");
        int count = 0;
        for (Value string : elements(field)) {
            String text = " " + String.join(" ", words(string)) + " ";
            for (int at = text.indexOf(wanted); at >= 0; at = text.indexOf(wanted, at + 1)) {
                count++;
            }
        }
        return count;
    }

    private static List<Value> elements(Value value) {
        return value instanceof Value.Array(List<Value> elements) ? elements : List.of(value);
    }

    private static List<String> words(Value value) {
        List<String> words = new ArrayList<>();
        Tokenizer tokenizer = new Tokenizer();
        tokenizer.reset(value instanceof Value.Text(String text) ? text : "");
        while (tokenizer.next()) {
            words.add(tokenizer.word());
        }
        return words;
    }
}
