package io.ibid.postgres.table;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Guesses from the name of a column whether it holds a secret. Stateless. */
final class SecretNames {
    private static final Pattern WORD_BOUNDARY =
            Pattern.compile("\\P{L}+|(?<=\\p{Ll})(?=\\p{Lu})|(?<=\\p{Lu})(?=\\p{Lu}\\p{Ll}{2})");
    private static final Pattern SECRET =
            Pattern.compile(".*(password|passwd|passphrase|passcode|secret(?!ar)|credential).*"
                    + "|(.*_)?(pwd|pw|pin|salt|[a-z]*tokens?|jwt|otp|totp|ssn|cvv|cvc|mnemonic|card_?number|session_?data"
                    + "|(api|auth|private|access|session|signing|encryption|master|recovery|mfa)_?keys?"
                    + "|(pin|backup|recovery|reset|verification|security|auth|access|mfa|factor)_?codes?"
                    + "|(mfa|factor)_?seed|seed_?phrase|security_?answers?|(pin|pw|pass|key)_?hash)(_.*)?");

    /** Such a column only describes a secret, as {@code password_changed_at} does. */
    private static final Pattern DESCRIPTION = Pattern.compile(".*_(at|on|id|count|type|name)");

    /** The words with which a migration names another version of a column. */
    private static final String VERSION =
            "(new|old|next|prev|previous|legacy|tmp|temp|copy|bak|backup|v|hash|hashed|enc|encrypted|plain|raw|utc|tz)";

    private static final Pattern VERSION_WORD = Pattern.compile(VERSION);

    private SecretNames() {}

    static boolean looksSecret(String name) {
        return SECRET.matcher(String.join("_", words(name))).matches() && !isDescription(name);
    }

    /** Whether a name has all words of another, as {@code card_pin} has those of {@code pin_hash}. */
    static boolean resembles(String name, String other) {
        List<String> stem = stem(other);
        return isVersionOf(name, other)
                || (words(name).containsAll(stem) && !stem.isEmpty() && (isDescription(other) || !isDescription(name)));
    }

    /** Whether two names differ only by spelling, digits, a plural, or words such as {@code new}. */
    static boolean isVersionOf(String name, String other) {
        String stem = String.join("", stem(other));
        return name.equals(other)
                || (!stem.isEmpty()
                        && String.join("", stem(name))
                                .matches(VERSION + "?" + Pattern.quote(stem) + "s?" + VERSION + "?"));
    }

    private static boolean isDescription(String name) {
        return DESCRIPTION.matcher(String.join("_", words(name))).matches();
    }

    private static List<String> stem(String name) {
        List<String> words = words(name);
        List<String> stem =
                words.stream().filter(VERSION_WORD.asMatchPredicate().negate()).toList();
        return stem.isEmpty() ? words : stem;
    }

    private static List<String> words(String name) {
        return WORD_BOUNDARY
                .splitAsStream(name)
                .filter(word -> !word.isEmpty())
                .map(word -> word.toLowerCase(Locale.ROOT))
                .toList();
    }
}
