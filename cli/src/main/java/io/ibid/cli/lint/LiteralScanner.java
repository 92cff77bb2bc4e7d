package io.ibid.cli.lint;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the strings of one source file. It joins concatenated literals, and never guesses a computed part. Used once. */
final class LiteralScanner {
    private static final Pattern CODE_POINT =
            Pattern.compile("u\\{(\\p{XDigit}{1,5})}|u(\\p{XDigit}{4})|x([0-7]\\p{XDigit})");

    private static final Pattern TRIMMING = Pattern.compile("\\s*+\\.(?:trim|strip)(?:Indent)?\\(\\)");
    private static final Pattern MARGIN_TRIMMING = Pattern.compile("\\s*+\\.trimMargin\\((?:\"(.)\")?\\)");
    private static final Pattern FILLING_METHOD = Pattern.compile("\\.(?:[rR]eplac|format)\\w*\\(");
    private static final Pattern FORMAT_CALL = Pattern.compile("(?<=[fF]ormat!?\\()");

    /** Interpolations that nest deeper than this are read as text, which bounds the recursion. */
    private static final int HOLE_DEPTH_MAX = 16;

    private final SourceLanguage language;
    private final String source;
    private final Matcher comments;
    private final Matcher otherLexemes;
    private final List<Matcher> openings;
    private final List<SourceString> strings = new ArrayList<>();
    private int at;
    private int holeDepth;
    private int bracketDepth;

    LiteralScanner(SourceLanguage language, String source) {
        this.language = language;
        this.source = source;
        this.comments = matcher(language.comments());
        this.otherLexemes = matcher(language.otherLexemes());
        this.openings =
                language.quotes.stream().map(form -> matcher(form.opening())).toList();
    }

    List<SourceString> scan() {
        while (at < source.length()) {
            step();
        }
        return strings;
    }

    /** Passes one comment, string, word or character of code. */
    private void step() {
        if (skipComment() || skip(otherLexemes)) {
            return;
        }
        SourceString string = literal();
        if (string != null) {
            if (isCompletedByPrecedingCode(string)) {
                string.markComputed();
            }
            strings.add(joined(string));
            return;
        }
        char first = source.charAt(at++);
        bracketDepth += "([{".indexOf(first) >= 0 ? 1 : ")]}".indexOf(first) >= 0 ? -1 : 0;
        if (Character.isJavaIdentifierPart(first)) {
            while (at < source.length() && Character.isJavaIdentifierPart(source.charAt(at))) {
                at++;
            }
        }
    }

    private boolean isCompletedByPrecedingCode(SourceString string) {
        int before = string.start();
        while (before > 0 && Character.isWhitespace(source.charAt(before - 1))) {
            before--;
        }
        return source.startsWith("+", before - 1)
                || source.startsWith("+=", before - 2)
                || matcher(FORMAT_CALL).region(before, before).lookingAt();
    }

    private SourceString joined(SourceString string) {
        while (true) {
            Matcher margin = matcher(MARGIN_TRIMMING);
            if (skip(margin)) {
                string.trimMargin(
                        margin.group(1) == null ? '|' : margin.group(1).charAt(0));
            }
            skip(matcher(TRIMMING));
            int end = at;
            skipBlanks();
            if (endsStatement(source.substring(end, at))) {
                return string;
            }
            boolean hasPlus = source.startsWith("+", at);
            if (hasPlus) {
                at++;
                skipBlanks();
            }
            SourceString next = hasPlus || language.joinsAdjacentLiterals() ? literal() : null;
            if (next != null) {
                string.append(next);
                continue;
            }
            boolean hasMacro =
                    language == SourceLanguage.C && at < source.length() && Character.isUpperCase(source.charAt(at));
            if (hasPlus || hasMacro || isAt(matcher(FILLING_METHOD))) {
                string.markComputed();
            }
            return string;
        }
    }

    /** In Python, a line break outside brackets ends a statement, so a docstring after it is another string. */
    private boolean endsStatement(String blanks) {
        return language == SourceLanguage.PYTHON
                && bracketDepth <= 0
                && blanks.contains("\n")
                && !blanks.contains("\\");
    }

    private void skipBlanks() {
        do {
            while (at < source.length() && (Character.isWhitespace(source.charAt(at)) || source.charAt(at) == '\\')) {
                at++;
            }
        } while (skipComment());
    }

    private boolean skipComment() {
        if (!language.nestsComments() || !source.startsWith("/*", at)) {
            return skip(comments);
        }
        int depth = 0;
        do {
            int change = source.startsWith("/*", at) ? 1 : source.startsWith("*/", at) ? -1 : 0;
            depth += change;
            at += change == 0 ? 1 : 2;
        } while (depth > 0 && at < source.length());
        return true;
    }

    /** Reads the literal that begins here, or returns null. */
    private @Nullable SourceString literal() {
        for (int i = 0; i < openings.size(); i++) {
            SourceString string = new SourceString(at);
            Matcher opening = openings.get(i);
            if (skip(opening)) {
                QuoteForm form = language.quotes.get(i);
                readContent(
                        form, form.closing().replace("%", opening.groupCount() == 0 ? "" : opening.group(1)), string);
                return string;
            }
        }
        return null;
    }

    /** A literal that lacks its closing delimiter, such as an apostrophe in markup, ends with its line. */
    private void readContent(QuoteForm form, String closing, SourceString string) {
        Matcher hole = form.hole() == null || holeDepth == HOLE_DEPTH_MAX ? null : matcher(form.hole());
        while (at < source.length() && (form.spansLines() || source.charAt(at) != '\n')) {
            if (form.escapes() == QuoteForm.Escapes.DOUBLED_QUOTE && source.startsWith("\"\"", at)) {
                string.append('"', at);
                at += 2;
            } else if (source.startsWith(closing, at)) {
                at += closing.length();
                return;
            } else if (hole != null && skip(hole)) {
                string.markComputed();
                skipHole(source.charAt(at - 1), closing);
            } else if (form.escapes() == QuoteForm.Escapes.BACKSLASH && source.charAt(at) == '\\') {
                readEscape(string);
            } else {
                string.append(source.charAt(at), at);
                at++;
            }
        }
        string.markComputed();
    }

    private void readEscape(SourceString string) {
        int start = at++;
        Matcher code = matcher(CODE_POINT);
        if (skip(code)) {
            String digits =
                    code.group(1) != null ? code.group(1) : code.group(2) != null ? code.group(2) : code.group(3);
            Character.toString(Integer.parseInt(digits, 16)).chars().forEach(c -> string.append((char) c, start));
        } else if (source.startsWith("\r\n", at) || source.startsWith("\n", at)) {
            at = source.indexOf('\n', at) + 1;
        } else if (at < source.length()) {
            char escaped = source.charAt(at++);
            int control = "nrts".indexOf(escaped);
            string.append(control < 0 ? escaped : "\n\r\t ".charAt(control), start);
        }
    }

    /** Passes the code of an interpolation, up to the bracket that closes it. */
    private void skipHole(char opening, String closing) {
        if (opening == '{' && source.startsWith("{", at) && closing.length() < 3) {
            at++; // a doubled brace is text
            return;
        }
        holeDepth++;
        int outerBrackets = bracketDepth;
        int depth = opening == '{' || opening == '(' ? 1 : 0;
        while (depth > 0 && at < source.length()) {
            char next = source.charAt(at);
            depth += next == '{' || next == '(' ? 1 : next == '}' || next == ')' ? -1 : 0;
            step();
        }
        bracketDepth = outerBrackets;
        holeDepth--;
    }

    private boolean skip(Matcher lexeme) {
        boolean isHere = isAt(lexeme);
        at = isHere ? lexeme.end() : at;
        return isHere;
    }

    private boolean isAt(Matcher lexeme) {
        return lexeme.region(at, source.length()).lookingAt();
    }

    private Matcher matcher(Pattern pattern) {
        return pattern.matcher(source).useTransparentBounds(true);
    }
}
