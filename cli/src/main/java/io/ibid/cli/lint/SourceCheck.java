package io.ibid.cli.lint;

import io.ibid.cli.lint.LintFinding.Severity;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.Statement;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.syntax.QueryException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Checks the statements of one source file. */
final class SourceCheck {
    /** The placeholders of {@code printf} and of the {@code format} functions, and a doubled brace of the latter. */
    private static final Pattern PLACEHOLDER =
            Pattern.compile("%(?:\\(\\w+\\)|\\d\\$)?[-+]?[\\d.]*l{0,2}(?:[a-zA-Z]\\b|@)"
                    + "|\\{[\\w.\\[\\]!]*(?::[\\w.?<>]*)?}|\\{\\{");

    private static final Pattern START_OF_NAME = Pattern.compile("['\"`]?\\w*");

    private static final String IGNORE = "ibid-lint: ignore";

    private final String file;
    private final String source;
    private final StatementOptions options;
    private final StatementRecognizer recognizer;
    private final int[] lineStarts;
    private final List<LintFinding> findings = new ArrayList<>();
    private int checked;

    /** @param declared the collections of the schema, or none */
    SourceCheck(String file, String source, StatementOptions options, Set<String> declared) {
        this.file = file;
        this.source = source;
        this.options = options;
        this.recognizer = new StatementRecognizer(declared);
        this.lineStarts = IntStream.rangeClosed(0, source.length())
                .filter(offset -> offset == 0 || source.charAt(offset - 1) == '\n')
                .toArray();
    }

    void run(SourceLanguage language) {
        if (source.contains(IGNORE + "-file")) {
            return;
        }
        Set<Integer> ignoring = Set.copyOf(Pattern.compile(IGNORE)
                .matcher(source)
                .results()
                .map(MatchResult::start)
                .map(this::lineOf)
                .toList());
        for (SourceString string : new LiteralScanner(language, source).scan()) {
            int line = lineOf(string.start());
            if (!ignoring.contains(line) && !ignoring.contains(line - 1) && recognizer.isStatement(string)) {
                check(string);
            }
        }
    }

    List<LintFinding> findings() {
        return findings;
    }

    int checked() {
        return checked;
    }

    private void check(SourceString string) {
        if (string.isComputed()) {
            addUnchecked(string);
            return;
        }
        Statement statement;
        try {
            statement = Statement.prepare(string.text(), options);
        } catch (IbidException failure) {
            onFailure(string, failure);
            return;
        }
        checked++;
        int earlier = findings.size();
        statement.collections().forEach(collection -> checkCollection(string, collection));
        // A warning would repeat the error of a misspelt collection.
        if (findings.size() == earlier) {
            statement.textWarnings().forEach(warning -> add(string.start(), Severity.WARNING, warning.description()));
        }
    }

    private void onFailure(SourceString string, IbidException failure) {
        String text = string.text();
        int index = failure instanceof QueryException placed ? indexOf(placed, text) : 0;
        boolean isFragment = failure.code() == ErrorCode.QUERY_INVALID
                && text.substring(index).isBlank();
        if (PLACEHOLDER.matcher(text).results().anyMatch(placeholder -> explains(placeholder, text, index))) {
            addUnchecked(string);
            return;
        }
        if (isFragment) {
            add(string.start(), Severity.UNCHECKED, "the statement is incomplete, unless the app continues it");
            return;
        }
        checked++;
        String message = failure instanceof QueryException placed ? placed.bareText() : failure.getMessage();
        String remedy = recognizer.namesCollection(text) ? "" : " (the comment '" + IGNORE + "' excludes other SQL)";
        add(string.offsetOf(index), Severity.ERROR, message + remedy);
    }

    /** {@code {}} and {@code '%s%'} are DQL too, so they explain only a failure at them, or one without a place. */
    private static boolean explains(MatchResult placeholder, String text, int failure) {
        if (failure < placeholder.start()) {
            return failure == 0
                    || START_OF_NAME
                            .matcher(text)
                            .region(failure, placeholder.start())
                            .matches();
        }
        return placeholder.group().equals("{{")
                || failure < placeholder.end()
                || text.substring(placeholder.end(), failure).isBlank();
    }

    private static int indexOf(QueryException failure, String text) {
        QueryException.Place place = failure.place();
        if (place == null) {
            return 0;
        }
        Matcher lineEnd = Pattern.compile("\\r\\n?|\\n").matcher(text);
        int lineStart = 0;
        for (int line = 1; line < place.line() && lineEnd.find(); line++) {
            lineStart = lineEnd.end();
        }
        return text.offsetByCodePoints(lineStart, place.column() - 1);
    }

    /** A schema need not declare every collection, so only the near miss of a declared name is an error. */
    private void checkCollection(SourceString string, String collection) {
        String nearest = recognizer.meantCollection(collection).orElse(collection);
        if (!nearest.equals(collection)) {
            Matcher name =
                    Pattern.compile("\\b" + Pattern.quote(collection) + "\\b").matcher(string.text());
            add(
                    name.find() ? string.offsetOf(name.start()) : string.start(),
                    Severity.ERROR,
                    "the collection " + collection + " is not declared, did you mean " + nearest + "?");
        }
    }

    private void addUnchecked(SourceString string) {
        add(string.start(), Severity.UNCHECKED, "the statement is built at run time");
    }

    private void add(int offset, Severity severity, String message) {
        int line = lineOf(offset);
        findings.add(new LintFinding(
                file, line, source.codePointCount(lineStarts[line - 1], offset) + 1, severity, message));
    }

    private int lineOf(int offset) {
        int found = Arrays.binarySearch(lineStarts, offset);
        return found < 0 ? -found - 1 : found + 1;
    }
}
