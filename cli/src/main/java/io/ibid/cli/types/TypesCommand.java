package io.ibid.cli.types;

import io.ibid.cli.config.SchemaFile;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./ibid types}: generates the types of a schema's collections. */
@Command(
        name = "types",
        description = {
            "Generate TypeScript, Java records, Kotlin, Python or JSON Schema from a schema.",
            "Each type describes the rows of SELECT * under that schema. Only _id and REQUIRED fields are not optional."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid types schema.dql --typescript --out src/schema.ts",
            "  ./ibid types schema.dql --java --package app --out src/app/Schema.java",
            "  ./ibid types schema.dql --python --out schema.py",
            "  ./ibid types schema.dql --json-schema --collection cars"
        })
public final class TypesCommand implements Callable<Integer> {
    @Parameters(paramLabel = "SCHEMA", description = "The file with the schema.")
    private Path file;

    @Option(names = "--typescript", description = "Write a TypeScript module of interfaces.")
    private boolean isTypeScript;

    @Option(names = "--java", description = "Write a class of records. Its name is that of --out, or else Schema.")
    private boolean isJava;

    @Option(names = "--kotlin", description = "Write a file of @Serializable data classes.")
    private boolean isKotlin;

    @Option(names = "--python", description = "Write a Python module of TypedDicts.")
    private boolean isPython;

    @Option(names = "--json-schema", description = "Write a JSON Schema, with each collection in its definitions.")
    private boolean isJsonSchema;

    @Option(names = "--collection", paramLabel = "NAME", description = "Only this collection. Repeatable.")
    private List<String> collections = new ArrayList<>();

    @Option(names = "--package", paramLabel = "NAME", description = "With --java or --kotlin: the package.")
    private @Nullable String packageName;

    @Option(
            names = "--no-bigint",
            description = "With --typescript: assume that no peer writes an integer from 2^53 on.")
    private boolean omitsBigint;

    @Option(names = "--out", paramLabel = "FILE", description = "The file to create or replace. Default: stdout.")
    private @Nullable Path out;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        checkOptions();
        String text = generate(SchemaFile.select(SchemaFile.read(file), collections));
        if (out == null) {
            spec.commandLine().getOut().print(text);
        } else {
            write(out, text);
        }
        return 0;
    }

    private void checkOptions() {
        if (Collections.frequency(List.of(isTypeScript, isJava, isKotlin, isPython, isJsonSchema), true) != 1) {
            throw CommandFailure.usage("choose one of --typescript, --java, --kotlin, --python and --json-schema");
        }
        if (omitsBigint && !isTypeScript) {
            throw CommandFailure.usage("--no-bigint can only be used with --typescript");
        }
        if (packageName != null && !isJava && !isKotlin) {
            throw CommandFailure.usage("--package can only be used with --java or --kotlin");
        }
        if (packageName != null && !JavaNames.isPackage(packageName)) {
            throw CommandFailure.usage("--package: '" + packageName + "' cannot be the name of a Java package");
        }
    }

    private String generate(Map<String, FieldShape> selected) {
        if (isJava) {
            return new JavaSource(selected, packageName, className()).text();
        }
        if (isKotlin) {
            return new KotlinSource(selected, packageName).text();
        }
        if (isPython) {
            return new PythonSource(selected).text();
        }
        return isTypeScript
                ? new TypeScriptSource(selected, !omitsBigint).text()
                : new JsonSchemaSource(selected).text();
    }

    private String className() {
        String name = out == null ? "Schema" : String.valueOf(out.getFileName()).replaceFirst("\\.java$", "");
        if (!JavaNames.isClass(name) || JavaSource.RESERVED.contains(name)) {
            throw CommandFailure.usage(
                    "--out: the class cannot be named '" + name + "'; choose a file such as Schema.java");
        }
        return name;
    }

    private void write(Path target, String text) {
        try {
            if (Files.exists(target) && Files.isSameFile(target, file)) {
                throw CommandFailure.usage("--out names the schema itself");
            }
            if (target.getParent() != null) {
                Files.createDirectories(target.getParent());
            }
            Files.writeString(target, text);
        } catch (IOException failure) {
            throw CommandFailure.failure("cannot write " + target + ": " + FileErrors.reason(failure));
        }
    }
}
