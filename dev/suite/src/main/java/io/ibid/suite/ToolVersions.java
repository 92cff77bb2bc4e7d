package io.ibid.suite;

import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Identifies the installed tools, so that a new version of one repeats the tests that use it. */
final class ToolVersions {
    /** A version manager may stand in for these programs, so only their answer to this argument identifies them. */
    private static final Map<String, String> VERSION_ARGUMENTS = Map.of(
            "cargo", "--version", "dart", "--version", "dotnet", "--list-sdks", "go", "version", "node", "--version");

    private static final Pattern VARIABLE = Pattern.compile(
            "IBID_(?!TEST_).*|TZ|LANG|LC_ALL|JAVA_HOME_\\d+|JAVA_TOOL_OPTIONS|JDK_JAVA_OPTIONS|MAVEN_(OPTS|ARGS)");
    private static final Pattern PROGRAM = Pattern.compile("[a-z][\\w.+-]+");
    private static final Pattern INSTALLED_FILE = Pattern.compile("/(usr|opt)/.+");

    private final String build;
    private final String installedPrograms;
    private final Map<String, String> variables = new TreeMap<>(System.getenv());
    private final Map<String, String> versions = new TreeMap<>();

    /** Looks up each string of the tests that is the name of a program or of an installed file. */
    ToolVersions(Path root, Path maven, List<TestClass> tests) throws IOException, InterruptedException {
        variables.keySet().removeIf(VARIABLE.asMatchPredicate().negate());
        build = InputHash.of(System.getProperty("java.home"), Runtime.version().toString(), identify(maven));
        installedPrograms = identifyInstalledPrograms();
        for (String literal :
                tests.stream().flatMap(test -> test.literals().stream()).collect(toSet())) {
            Optional<Path> file = locate(literal);
            if (VERSION_ARGUMENTS.containsKey(literal)) {
                versions.put(
                        literal,
                        LocalSystem.output(root, List.of(literal, VERSION_ARGUMENTS.get(literal)))
                                .orElse(""));
            } else if (file.isPresent()) {
                versions.put(literal, identify(file.get()));
            }
        }
    }

    /** Installing a program changes the date of a folder on the PATH, or of one that holds whole packages. */
    private static String identifyInstalledPrograms() {
        String folders = System.getenv("PATH") + ":/usr/sbin:/usr/include:/usr/lib/jvm:/opt";
        return System.getenv("IBID_TEST_REQUIRES_PROGRAMS")
                + InputHash.of(Stream.of(folders.split(":"))
                        .map(folder -> folder + " " + Path.of(folder).toFile().lastModified()));
    }

    private static Optional<Path> locate(String literal) {
        if (INSTALLED_FILE.matcher(literal).matches()) {
            return Optional.of(Path.of(literal)).filter(Files::exists);
        }
        return PROGRAM.matcher(literal).matches() ? LocalSystem.find(literal) : Optional.empty();
    }

    private static String identify(Path file) throws IOException {
        return file.toRealPath() + " " + Files.size(file) + " " + Files.getLastModifiedTime(file);
    }

    /** Returns a hash of the JDK and of Maven. */
    String ofBuild() {
        return build;
    }

    String ofInstalledPrograms() {
        return installedPrograms;
    }

    /** Returns a text that also covers the test's programs, and the variables that affect Java, Maven or Ibid. */
    String of(TestClass test) {
        return build
                + variables
                + InputHash.of(versions.entrySet().stream()
                        .filter(version -> test.literals().contains(version.getKey()))
                        .map(Map.Entry::getValue));
    }
}
