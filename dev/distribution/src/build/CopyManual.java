import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Copies the manual and the examples from the checkout {@code arguments[0]} into the folder {@code arguments[1]}, for
 * the archive. A link to a file that the archive lacks, such as a source file, becomes text that names the file.
 */
final class CopyManual {
    /** A link, or a block of code, in which a lambda of C++ looks like a link. */
    private static final Pattern LINK =
            Pattern.compile("(?s)```.*?```|\\[([^]\\[]+)]\\((?![a-z]+:)([^)#\\s]+)[^)\\s]*\\)");

    /** The tests of the examples, the packages that were unpacked for them, and build output. */
    private static final Pattern LEFT_OUT = Pattern.compile(
            "examples/(pom\\.xml|src|android-tests|android/(local\\.properties|app/src/main/assets/(?!server\\.txt).*))"
                    + "|examples/[a-z]+/(node_modules|__pycache__|dist|vendor|ditto-[^/]*|package-lock\\.json)"
                    + "|examples/(?!deploy/)[a-z]+/(ibid-|Ibid)[^/]*|examples/csharp/(bin|obj)"
                    + "|.*/(target|build|\\.(?!gitignore).*)");

    private CopyManual() {}

    public static void main(String[] arguments) throws IOException {
        Path root = Path.of(arguments[0]).toAbsolutePath().normalize();
        Path target = Path.of(arguments[1]);
        if (Files.exists(target)) {
            for (Path stale : walk(target).reversed()) {
                Files.delete(stale);
            }
        }
        List<Path> files = new ArrayList<>();
        for (String part : List.of("docs", "examples", "CHANGELOG.md", "hosts/native/include/ibid-calls.md")) {
            collect(root, Path.of(part), files);
        }
        for (Path file : files) {
            Path copy = target.resolve(file);
            Files.createDirectories(copy.getParent());
            if (file.toString().endsWith(".md")) {
                Files.writeString(copy, withoutDeadLinks(file, Files.readString(root.resolve(file)), files));
            } else {
                Files.copy(root.resolve(file), copy);
            }
        }
    }

    /** Enters no folder that is left out, because another module's build may be writing there. */
    private static void collect(Path root, Path path, List<Path> files) throws IOException {
        if (LEFT_OUT.matcher(withSlashes(path)).matches()) {
            return;
        }
        if (Files.isRegularFile(root.resolve(path))) {
            files.add(path);
            return;
        }
        try (Stream<Path> entries = Files.list(root.resolve(path))) {
            for (Path entry : entries.toList()) {
                collect(root, root.relativize(entry), files);
            }
        }
    }

    private static String withoutDeadLinks(Path page, String text, List<Path> files) {
        return LINK.matcher(text).replaceAll(link -> {
            if (link.group(2) == null) {
                return Matcher.quoteReplacement(link.group());
            }
            Path linked = page.resolveSibling(link.group(2)).normalize();
            boolean isShipped = files.stream().anyMatch(file -> file.startsWith(linked));
            String source = link.group(1).contains(withSlashes(linked)) ? "" : "`" + withSlashes(linked) + "` ";
            return Matcher.quoteReplacement(
                    isShipped ? link.group() : link.group(1) + " (" + source + "in the sources)");
        });
    }

    private static String withSlashes(Path path) {
        return path.toString().replace(File.separatorChar, '/');
    }

    private static List<Path> walk(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.toList();
        }
    }
}
