package io.ibid.suite;

import static java.util.stream.Collectors.joining;

import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Files of the checkout, whether they exist or not. Paths are relative to its root.
 *
 * @param prefix the start of each path
 * @param rest a regular expression for what follows the prefix
 */
record FileSet(String prefix, String rest) {
    static final FileSet ALL = new FileSet("", ".*");

    /** Returns a file, or all files in a folder. A star stands for any characters, slashes included. */
    static FileSet of(String path) {
        if (path.isEmpty()) {
            return ALL;
        }
        List<String> pieces = List.of(path.split("\\*", -1));
        String rest = pieces.stream()
                .skip(1)
                .map(piece -> ".*" + Pattern.quote(piece))
                .collect(joining());
        return new FileSet(pieces.getFirst(), rest + "(/.*)?");
    }

    /** Returns those of the paths that are in this set. */
    Stream<String> among(NavigableSet<String> paths) {
        Predicate<String> matches = Pattern.compile(rest).asMatchPredicate();
        return paths.subSet(prefix, prefix + Character.MAX_VALUE).stream()
                .filter(path -> matches.test(path.substring(prefix.length())));
    }

    static boolean containAny(Collection<FileSet> sets, NavigableSet<String> paths) {
        return !paths.isEmpty()
                && sets.stream().anyMatch(set -> set.among(paths).findAny().isPresent());
    }
}
