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

    private SecretNames() {}

    static boolean looksSecret(String name) {
        return SECRET.matcher(String.join("_", words(name))).matches() && !isDescription(name);
    }

    private static boolean isDescription(String name) {
        return DESCRIPTION.matcher(String.join("_", words(name))).matches();
    }

    private static List<String> words(String name) {
        return WORD_BOUNDARY
                .splitAsStream(name)
                .filter(word -> !word.isEmpty())
                .map(word -> word.toLowerCase(Locale.ROOT))
                .toList();
    }
}
