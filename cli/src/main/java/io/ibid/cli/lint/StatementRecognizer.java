package io.ibid.cli.lint;

import io.ibid.core.error.IbidException;
import io.ibid.core.error.NearestName;
import io.ibid.core.query.Statement;
import io.ibid.core.query.plan.StatementOptions;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells statements, also misspelt ones, from an app's other strings, such as "Select one from the list". */
final class StatementRecognizer {
    private static final String BEGINNING = "(?s)\\s*+(?:(?:--[^\\n]*+|/\\*.*?\\*/)\\s*+){0,20}"
            + "(?:(?:EXPLAIN|PROFILE|ADVISE)\\s++)?"
            + "(?:SELECT\\s++(?:\\*|.*\\bFROM\\b)|INSERT\\s++INTO\\s|UPDATE\\s.*\\b(?:SET|APPLY|UNSET)\\s"
            + "|(?:DELETE|EVICT)\\s++FROM\\s|(?:CREATE|DROP)\\s++(?:\\w++\\s++)?INDEX\\s|ALTER\\s++SYSTEM\\s)";
    private static final Pattern IN_CAPITALS = Pattern.compile(BEGINNING);
    private static final Pattern IN_ANY_CASE = Pattern.compile(BEGINNING, Pattern.CASE_INSENSITIVE);

    private static final List<String> VERBS = List.of("SELECT", "INSERT", "UPDATE", "DELETE", "EVICT");
    private static final Pattern FIRST_KEYWORD = Pattern.compile("\\s*+([A-Z]{4,}+)\\s");
    private static final Pattern SIGN_OF_CODE = Pattern.compile("[*=_]|:\\w");
    private static final Pattern COLLECTION = Pattern.compile("(?i)\\b(?:FROM|INTO|UPDATE|COLLECTION)(?=\\s++(\\w++))");

    /** A word after one in capitals, where the text has another keyword too. */
    private static final Pattern AMONG_KEYWORDS =
            Pattern.compile("(?:\\S\\s++[A-Z]{2,}+|^\\s*+[A-Z]++(?=\\s++\\w++\\s++[A-Z]{2,}\\b))(?=\\s++(\\w++))");

    private final Set<String> declared;

    /** @param declared the collections of the schema, or none */
    StatementRecognizer(Set<String> declared) {
        this.declared = declared;
    }

    boolean isStatement(SourceString string) {
        String text = string.text();
        boolean hasSigns = SIGN_OF_CODE.matcher(text).find();
        boolean mayBeLabel = !hasSigns && !string.isComputed() && text.equals(text.toUpperCase(Locale.ROOT));
        if (!mayBeLabel && IN_CAPITALS.matcher(text).lookingAt()) {
            return true;
        }
        if (IN_ANY_CASE.matcher(text).lookingAt() && (hasSigns ? namesCollection(text) : isValidAndDeclared(text))) {
            return true;
        }
        Matcher first = FIRST_KEYWORD.matcher(text);
        if (!first.lookingAt()) {
            return false;
        }
        return string.isComputed() ? VERBS.contains(first.group(1)) : hasMisspeltKeyword(first.group(1), text);
    }

    /** Returns the declared collection that a name is or misspells. "tags" is no slip for "tasks". */
    Optional<String> meantCollection(String name) {
        return declared.contains(name)
                ? Optional.of(name)
                : declared.stream()
                        .filter(other -> NearestName.isSlip(name, other))
                        .findFirst();
    }

    /** Returns whether a text, which need not be valid, names a declared collection or nearly so. */
    boolean namesCollection(String text) {
        return Stream.of(COLLECTION, AMONG_KEYWORDS)
                .flatMap(place -> place.matcher(text).results())
                .anyMatch(name -> meantCollection(name.group(1)).isPresent());
    }

    private boolean hasMisspeltKeyword(String firstWord, String text) {
        return VERBS.stream().anyMatch(verb -> NearestName.isSlip(firstWord, verb))
                && AMONG_KEYWORDS.matcher(text).results().anyMatch(name -> declared.contains(name.group(1)));
    }

    private boolean isValidAndDeclared(String text) {
        try {
            return Statement.prepare(text, StatementOptions.FLEXIBLE).collections().stream()
                    .anyMatch(declared::contains);
        } catch (IbidException prose) {
            return false;
        }
    }
}
