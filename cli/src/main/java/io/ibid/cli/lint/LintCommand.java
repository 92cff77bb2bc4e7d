package io.ibid.cli.lint;

import io.ibid.cli.config.SchemaFile;
import io.ibid.cli.lint.LintFinding.Severity;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.transfer.file.TextEncoding;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./ibid lint}: checks the statements in an app's sources. */
@Command(
        name = "lint",
        description = {
            "Check the statements in an app's sources against its schema.",
            "It reads the string literals of every SDK's language, and lists the statements that are built at run time."
                    + " The comment 'ibid-lint: ignore' excludes a statement that begins on its line or the next, and"
                    + " 'ibid-lint: ignore-file' a whole file. The exit code is 1 after an error."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  ./ibid lint --schema schema.dql src", "  ./ibid lint --strict app/src/main"})
public final class LintCommand implements Callable<Integer> {
    /** The folders of dependencies and of build results, if they are beside a build file. An app's packages have such names too. */
    private static final Set<String> BUILD_FOLDERS = Set.of("vendor", "target", "build", "dist", "obj");

    private static final Pattern BUILD_FILE = Pattern.compile(
            "pom\\.xml|.*\\.gradle(\\.kts)?|package\\.json|Cargo\\.toml|go\\.mod|.*\\.csproj|CMakeLists\\.txt|Makefile"
                    + "|meson\\.build|pubspec\\.yaml|Package\\.swift|pyproject\\.toml|setup\\.py|requirements\\.txt");

    enum LintFormat {
        TEXT,
        JSON
    }

    @Parameters(
            paramLabel = "PATH",
            arity = "1..*",
            description =
                    "The files and folders. Hidden subfolders, and those of dependencies and builds, are skipped.")
    private List<Path> paths = new ArrayList<>();

    @Option(
            names = "--schema",
            paramLabel = "FILE",
            description = "The app's schema. Without one, no name of a field or a collection is checked.")
    private @Nullable Path schemaFile;

    @Option(names = "--strict", description = "Check the statements as strict mode runs them.")
    private boolean isStrict;

    @Option(names = "--format", paramLabel = "FORMAT", description = "text, or json for one object on each line.")
    private LintFormat format = LintFormat.TEXT;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        DeclaredSchema schema = schemaFile == null ? null : SchemaFile.read(schemaFile);
        StatementOptions mode = isStrict ? StatementOptions.STRICT : StatementOptions.FLEXIBLE;
        StatementOptions options = schema == null ? mode : mode.withSchema(schema);
        Set<String> declared = schema == null ? Set.of() : schema.collections().keySet();
        PrintWriter out = spec.commandLine().getOut();
        List<LintFinding> findings = new ArrayList<>();
        int checked = 0;
        for (Path file : sourceFiles()) {
            SourceCheck check = new SourceCheck(file.toString(), read(file), options, declared);
            check.run(Objects.requireNonNull(SourceLanguage.of(file)));
            check.findings()
                    .forEach(finding -> out.println(format == LintFormat.JSON ? finding.json() : finding.text()));
            findings.addAll(check.findings());
            checked += check.checked();
        }
        long errors = count(findings, Severity.ERROR);
        (format == LintFormat.JSON ? spec.commandLine().getErr() : out)
                .println("statements checked: " + checked + ", errors: " + errors + ", warnings: "
                        + count(findings, Severity.WARNING) + ", built at run time: "
                        + count(findings, Severity.UNCHECKED)
                        + (schema == null ? "; without --schema, no names were checked" : ""));
        return errors == 0 ? 0 : CommandFailure.FAILURE;
    }

    private static long count(List<LintFinding> findings, Severity severity) {
        return findings.stream()
                .filter(finding -> finding.severity() == severity)
                .count();
    }

    private SortedSet<Path> sourceFiles() {
        SortedSet<Path> files = new TreeSet<>();
        for (Path path : paths) {
            if (!Files.exists(path)) {
                throw CommandFailure.usage(path + " does not exist");
            }
            List<Path> found = sourcesIn(path.normalize()).toList();
            if (found.isEmpty()) {
                throw CommandFailure.usage(path + " has no source file of a language that has an SDK"
                        + (path.toString().endsWith(".dql") ? "; for a schema, write --schema " + path : ""));
            }
            files.addAll(found);
        }
        return files;
    }

    private static Stream<Path> sourcesIn(Path path) {
        if (!Files.isDirectory(path)) {
            return Stream.of(path).filter(file -> SourceLanguage.of(file) != null && Files.isRegularFile(file));
        }
        try (Stream<Path> listing = Files.list(path)) {
            List<Path> children = listing.toList();
            boolean isProject = children.stream()
                    .anyMatch(child -> BUILD_FILE
                            .matcher(String.valueOf(child.getFileName()))
                            .matches());
            return children.stream().filter(child -> isOwn(child, isProject)).flatMap(LintCommand::sourcesIn);
        } catch (IOException unreadable) {
            throw CommandFailure.failure("cannot list " + path + ": " + FileErrors.reason(unreadable));
        }
    }

    /** A linked folder is skipped too, since it could form a cycle. */
    private static boolean isOwn(Path child, boolean isBesideBuildFile) {
        String name = String.valueOf(child.getFileName());
        boolean isForeignFolder = Files.isSymbolicLink(child)
                || name.equals("node_modules")
                || Files.exists(child.resolve("pyvenv.cfg"))
                || (isBesideBuildFile && BUILD_FOLDERS.contains(name));
        return !name.startsWith(".") && !(Files.isDirectory(child) && isForeignFolder);
    }

    /** A comment in an unknown encoding does no harm, so malformed bytes pass. */
    private static String read(Path file) {
        try {
            byte[] bytes = Files.readAllBytes(file);
            return new String(bytes, TextEncoding.of(bytes)).replaceFirst("^\uFEFF", "");
        } catch (IOException unreadable) {
            throw CommandFailure.failure("cannot read " + file + ": " + FileErrors.reason(unreadable));
        }
    }
}
