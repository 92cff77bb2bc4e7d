package io.ibid.suite;

import static java.util.stream.Collectors.toSet;

import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * What the text of a test, or of a class that tests share, shows of its inputs. It errs towards too many.
 *
 * @param names the words outside comments that may be the names of classes
 * @param literals the strings that may name a program, an installed file or a property
 * @param paths the files and folders that it reads, as {@link FileSet#of} takes them
 * @param tags the tags of the whole class
 * @param superclasses the class from which it inherits further tags, if any
 */
record TestSource(
        String path,
        Set<String> names,
        Set<String> literals,
        Set<String> paths,
        Set<String> tags,
        Set<String> superclasses) {
    private static final Pattern COMMENT = Pattern.compile("\n *+(/\\*|\\*|//).*");
    private static final Pattern NAME = Pattern.compile("([A-Z](?<!\\w.)\\w*+)");
    private static final Pattern LITERAL = Pattern.compile("\"([\\w/.+*-]+)\"");
    private static final Pattern CLASS_TAG = Pattern.compile("\n@Tag\\(\"(\\w+)\"\\)");
    private static final Pattern SUPERCLASS = Pattern.compile("\n(?:\\w+ )*class \\w+ extends (\\w+)");
    private static final Pattern DECLARATION = Pattern.compile("\n@Reads\\(([^)]*)\\)");

    /** Consecutive strings of one path, and a sign that the code appends more to them. */
    private static final String PIECES =
            "(?<pieces>\"[^\"\\n]*\"(?:(?:,\\s*|\\)\\s*\\.resolve\\(\\s*)\"[^\"\\n]*\")*)(?<more>\\s*[+,]|\\)\\s*\\.resolve|\\.formatted)?";

    private static final Pattern FROM_ROOT =
            Pattern.compile("(?:Checkout\\s*\\.(?:modules|ROOT(?:\\s*\\.resolve\\(\\s*)?)|new GeneratedFile\\(\\s*)(?:"
                    + PIECES + ")?");
    private static final Pattern FROM_MODULE =
            Pattern.compile("\\((?<=(?:Path\\.of|Paths\\.get|Path|File)\\()\\s*(?=\"(?:\\.\\.|src)[/\"])" + PIECES);

    /** Reads a source whose tests run in the folder of {@code module}. */
    static TestSource parse(String module, String path, String text) {
        String code = COMMENT.matcher("\n" + text).replaceAll("");
        Set<String> paths = new TreeSet<>();
        FROM_ROOT.matcher(code).results().forEach(match -> paths.add(pathOf("", match)));
        FROM_MODULE.matcher(code).results().forEach(match -> paths.add(pathOf(module, match)));
        if (DECLARATION.matcher(code).find()) {
            paths.removeIf(found -> found.endsWith("*"));
            paths.addAll(declaredPaths(code));
        }
        return new TestSource(
                path, all(NAME, code), all(LITERAL, code), paths, all(CLASS_TAG, code), all(SUPERCLASS, code));
    }

    /** Returns the paths in the annotation {@code Reads} of the test kit. */
    static Set<String> declaredPaths(String code) {
        return all(LITERAL, String.join(" ", all(DECLARATION, code)));
    }

    /** Returns a path from the root. It ends in a star if the code computes its rest, or if it is the root itself. */
    private static String pathOf(String folder, MatchResult match) {
        String pieces = Objects.requireNonNullElse(match.group("pieces"), "\"\"");
        String joined = pieces.substring(1, pieces.length() - 1).replaceAll("\"[^\"]*\"", "/");
        String constant = joined.replaceFirst("[$%].*", "");
        String path = Path.of(folder, constant).normalize().toString();
        boolean isComputed = path.isEmpty() || match.group("more") != null || !constant.equals(joined);
        return isComputed ? path + "*" : path;
    }

    private static Set<String> all(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).collect(toSet());
    }

    String simpleName() {
        return path.substring(path.lastIndexOf('/') + 1, path.lastIndexOf('.'));
    }
}
