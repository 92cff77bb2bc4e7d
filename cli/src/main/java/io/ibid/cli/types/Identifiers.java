package io.ibid.cli.types;

import java.text.Normalizer;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Hands out the identifiers of one scope. They differ by more than their case, since each may become a file's name. */
final class Identifiers {
    static final int LENGTH_MAX = 80;

    private final Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

    Identifiers(Collection<String> reserved) {
        taken.addAll(reserved);
    }

    /** Returns the wanted identifier, with a number if it is taken. */
    String claim(String wanted) {
        String stem = wanted.substring(0, Math.min(wanted.length(), LENGTH_MAX));
        String identifier = stem;
        for (int number = 2; !taken.add(identifier); number++) {
            identifier = stem + number;
        }
        return identifier;
    }

    /** Joins the ASCII words of a name, so that {@code café_orders} becomes {@code CafeOrders}. May be empty. */
    static String pascalCase(String name) {
        String unaccented = Normalizer.normalize(name, Normalizer.Form.NFD).replaceAll("\\p{M}", "");
        return Stream.of(unaccented.split("[^A-Za-z0-9]+"))
                .filter(word -> !word.isEmpty())
                .map(word -> Character.toUpperCase(word.charAt(0)) + word.substring(1))
                .collect(Collectors.joining());
    }

    /** Returns the words, after the prefix unless they begin with a letter. */
    static String beginningWithLetter(String words, String prefix) {
        return words.isEmpty() || Character.isDigit(words.charAt(0)) ? prefix + words : words;
    }
}
