package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.core.query.Schemas;
import io.ibid.core.query.schema.FieldShape;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The npm package's {@code generated-types.test.mjs} runs the TypeScript, {@code PythonTypesTest} the Python,
 * and {@code SchemaPeersTest} the JSON Schema. */
@Tag("slow")
final class TypesCommandTest {
    private static final Path SHAPES = Path.of("src/test/resources/io/ibid/cli/types/shapes.dql");

    private static final String APP = """
            package app;

            import static org.assertj.core.api.Assertions.assertThat;

            import app.Schema.*;
            import io.ibid.*;
            import java.util.*;

            public final class App {
                public static void run(Ditto ditto, String photoFile) {
                    var token = ditto.store.newAttachment(photoFile, Map.of("name", "valve")).getToken();
                    var item = new WorkItemsElement("a", null, true, Attachment.of(token));
                    var work = new Work(new WorkId2("acme", null), "open", Long.MIN_VALUE, Long.MAX_VALUE, 30L, 1.5,
                            new byte[] {1, -1}, Map.of("x", 1L), Map.of("hall", new WorkRoomsElement(2.5)),
                            List.of(List.of(1L)), List.of(item));
                    ditto.store.execute("INSERT INTO work DOCUMENTS (:work)", Map.of("work", work));

                    Work read = ditto.store.execute("SELECT * FROM work").getItems().get(0).as(Work.class);
                    assertThat(read).usingRecursiveComparison().isEqualTo(work);
                    assertThat(read.items().get(0).photo().token()).isEqualTo(token);
                }
            }
            """;

    @TempDir
    private Path folder;

    @Test
    void the_types_of_the_templates_are_those_of_their_schema() {
        Path shared = Path.of("../examples/shared");
        assertThat(shared.resolve("schema.generated.ts"))
                .hasContent(Invocation.of("types", shared.resolve("schema.dql"), "--typescript")
                        .output());
    }

    @Test
    void the_types_of_the_python_template_are_those_of_its_schema() {
        Path example = Path.of("../examples/python");
        assertThat(example.resolve("schema_generated.py"))
                .hasContent(Invocation.of("types", example.resolve("schema.dql"), "--python")
                        .output());
    }

    @Test
    void the_types_of_the_example_are_those_of_its_schema() {
        Path example = Path.of("../examples/inspections");
        assertThat(example.resolve("src/schema.generated.ts"))
                .hasContent(Invocation.of("types", example.resolve("schema.dql"), "--typescript")
                        .output());
    }

    /** The Kotlin SDK's {@code GeneratedTypesTest} uses them. */
    @Test
    void the_kotlin_classes_are_those_of_their_schema() {
        assertThat(Path.of("../sdks/kotlin/src/test/kotlin/io/ibid/kotlin/generated/Schema.kt"))
                .usingCharset(StandardCharsets.UTF_8)
                .hasContent(Invocation.of("types", SHAPES, "--kotlin", "--package", "io.ibid.kotlin.generated")
                        .output());
    }

    @Test
    void the_generated_records_lose_nothing_in_the_sdk() throws Exception {
        String schema = Files.readString(SHAPES) + wide("widest_record", 124) + wide("wide", 300);
        try (URLClassLoader app = compile(schema);
                Ditto ditto = DittoFactory.create(new DittoConfig.Builder("types")
                        .persistenceDirectory(folder.resolve("data").toString())
                        .build())) {
            ditto.store.execute("ALTER SYSTEM SET schema = :text", Map.of("text", schema));
            app.loadClass("app.App")
                    .getMethod("run", Ditto.class, String.class)
                    .invoke(null, ditto, SHAPES.toAbsolutePath().toString());

            Map<String, FieldShape> shapes = Schemas.parse(schema).collections();
            assertSaved(ditto, "names", app.loadClass("app.Schema$Names"), filled(shapes.get("names"), name -> name));
            assertSaved(ditto, "wide", app.loadClass("app.Schema$Wide"), filled(shapes.get("wide"), String::hashCode));
            assertSaved(
                    ditto,
                    "widest_record",
                    app.loadClass("app.Schema$WidestRecord"),
                    filled(shapes.get("widest_record"), String::hashCode));
            assertSaved(
                    ditto,
                    "work_id",
                    app.loadClass("app.Schema$WorkId"),
                    Map.of(
                            "flag",
                            Map.of("empty", true),
                            "anything",
                            Collections.singletonMap("a", null),
                            "several",
                            Arrays.asList(1, null, new byte[] {1})));
        }
    }

    @Test
    void symbols_are_spelled_out_where_the_letters_do_not_identify_a_name() throws IOException {
        Path schema = Files.writeString(folder.resolve("votes.dql"), """
                COLLECTION votes (`+1` (n INTEGER), `-1` (n INTEGER), `<18` STRING, `18-64` STRING, `65+` STRING, `%` STRING,
                  `👍` STRING, `C++` STRING, `C#` STRING, `A+` STRING, `A-` STRING, `@type` STRING, `line-1` STRING)""");
        assertThat(Invocation.of("types", schema, "--java").output())
                .contains(
                        "VotesPlus1 plus1",
                        "VotesMinus1 minus1",
                        " lessThan18",
                        " field65Plus",
                        " percent",
                        " thumbsUp")
                .contains(" cPlusPlus", " cHash", " aPlus", " aMinus")
                .contains("String field1864", "String type", "String line1");
        assertThat(Invocation.of("types", schema, "--typescript").output())
                .contains("'+1'?: VotesPlus1", "'-1'?: VotesMinus1");
    }

    private static String wide(String collection, int fields) {
        return IntStream.range(0, fields)
                .mapToObj(i -> "f" + i + " INTEGER REQUIRED")
                .collect(Collectors.joining(", ", "COLLECTION " + collection + " (", ");"));
    }

    private static Map<String, Object> filled(FieldShape shape, Function<String, Object> value) {
        return shape.fields().keySet().stream().collect(Collectors.toMap(name -> name, value));
    }

    private URLClassLoader compile(String schema) throws IOException {
        Path source = folder.resolve("app/Schema.java");
        Invocation.of(
                        "types",
                        Files.writeString(folder.resolve("schema.dql"), schema),
                        "--java",
                        "--package=app",
                        "--out",
                        source)
                .output();
        Path app = Files.writeString(folder.resolve("app/App.java"), APP);
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        errors,
                        errors,
                        "--release=17",
                        "-encoding",
                        "US-ASCII",
                        "-proc:none",
                        source.toString(),
                        app.toString());
        assertThat(errors.toString(StandardCharsets.UTF_8)).isEmpty();
        return new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader());
    }

    /** Reads a document into its class, deletes it, and inserts that object. */
    private static void assertSaved(Ditto ditto, String collection, Class<?> type, Map<String, Object> document) {
        String insert = "INSERT INTO " + collection + " DOCUMENTS (:document)";
        ditto.store.execute(insert, Map.of("document", document));
        var row = ditto.store.execute("SELECT * FROM " + collection).getItems().getFirst();
        ditto.store.execute("DELETE FROM " + collection + " WHERE true");
        ditto.store.execute(insert, Map.of("document", row.as(type)));
        assertThat(ditto.store
                        .execute("SELECT * FROM " + collection)
                        .getItems()
                        .getFirst()
                        .getJsonString())
                .isEqualTo(row.getJsonString());
    }

    @Test
    void typescript_types_follow_the_declared_fields() {
        assertThat(Invocation.of("types", SHAPES, "--typescript", "--collection=work")
                        .output())
                .contains("  _id: WorkId;", "  status: string;", "  serial?: number | bigint | null;")
                .doesNotContain("Names");
        assertThat(Invocation.of("types", SHAPES, "--typescript", "--no-bigint").output())
                .doesNotContain("bigint");
    }

    @Test
    void a_file_from_windows_gives_the_same_types() throws IOException {
        String text = "\uFEFF" + Files.readString(SHAPES).replace("\n", "\r\n");
        for (var encoding : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            assertThat(Invocation.of("types", Files.writeString(folder.resolve("s.dql"), text, encoding), "--java"))
                    .isEqualTo(Invocation.of("types", SHAPES, "--java"));
        }
    }

    @Test
    void mistakes_are_named() throws IOException {
        Path file = folder.resolve("s.dql");
        Invocation.of("types", file, "--java").assertFailure(2, "s.dql: no such file");
        Invocation.of("types", Files.writeString(file, "-- nothing"), "--java")
                .assertFailure(1, "declares no collection");
        Invocation.of("types", Files.writeString(file, "COLLECTION a (\nb STRNG)"), "--java")
                .assertFailure(1, "s.dql", "line 2", "STRING");
        Files.writeString(file, "COLLECTION a (b STRING)");
        Invocation.of("types", file).assertFailure(2, "choose one of");
        Invocation.of("types", file, "--java", "--package=a.class").assertFailure(2, "a.class");
        Invocation.of("types", file, "--java", "--out", folder.resolve("my-types.java"))
                .assertFailure(2, "my-types");
        Invocation.of("types", file, "--typescript", "--out", file).assertFailure(2, "the schema itself");
        Invocation.of("types", file, "--json-schema", "--collection=b").assertFailure(2, "no collection b");
    }
}
