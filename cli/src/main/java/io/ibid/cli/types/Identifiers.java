package io.ibid.cli.types;

import java.text.Normalizer;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Hands out the identifiers of one scope. They differ by more than their case, since each may become a file's name. */
final class Identifiers {
    static final int LENGTH_MAX = 80;

    /** A hyphen is a minus unless it joins two words or two numbers. */
    private static final Pattern SYMBOL = Pattern.compile("[\\p{S}#%&*@!?]|(?<!\\d)-(?=\\d)|-$");

    /** The symbols whose usual names are shorter than Unicode's. */
    private static final Map<String, String> SHORT_NAMES =
            Map.of("-", "minus", "#", "hash", "&", "and", "*", "star", "@", "at");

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

    /**
     * Returns the words of a name in Pascal case. Its symbols count as words if it has no letter, as {@code +1}, or if
     * only they distinguish it from a sibling. May be empty.
     */
    static String words(String name, Set<String> siblings) {
        String plain = pascalCase(name);
        boolean needsSymbols = SYMBOL.matcher(name).find()
                && (name.codePoints().noneMatch(Character::isLetter)
                        || siblings.stream()
                                .anyMatch(other ->
                                        !other.equals(name) && pascalCase(other).equalsIgnoreCase(plain)));
        return needsSymbols
                ? pascalCase(SYMBOL.matcher(name).replaceAll(symbol -> " " + nameOf(symbol.group()) + " "))
                : plain;
    }

    private static String nameOf(String symbol) {
        String unicode = Character.getName(symbol.codePointAt(0)).toLowerCase(Locale.ROOT);
        return SHORT_NAMES.getOrDefault(symbol, unicode.replaceFirst(" sign$", ""));
    }

    /** Joins the ASCII words of a name, so that {@code café_orders} becomes {@code CafeOrders}. May be empty. */
    private static String pascalCase(String name) {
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
