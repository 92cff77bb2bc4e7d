package io.ibid.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testkit.WindowsRules;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(WindowsRules.class)
class ExportTest {
    private TestDatabase db;

    @BeforeEach
    void open(@TempDir Path folder) {
        db = new TestDatabase(folder);
    }

    @AfterEach
    void close() {
        db.close();
    }

    private void fillShelf() {
        db.insert(
                "COLLECTION shelf (stock COUNTER, box REGISTER)",
                Value.Struct.builder()
                        .put("_id", Value.of("s"))
                        .put("stock", Value.of(10))
                        .put("box", Json.parse("{\"a\":1}"))
                        .put("raw", new Value.Binary(new byte[] {'h', 'i'}))
                        .put("photo", db.attach(new byte[] {1, 2, 3}))
                        .build());
    }

    @Test
    void a_counter_goes_on_counting_under_another_name() {
        fillShelf();
        db.importFile(db.export("shelf", "shelf.ibid"), ImportOptions.into("copy"));
        assertThat(db.run("UPDATE copy APPLY stock INCREMENT BY 1 RETURNING stock, type(raw) AS raw"))
                .containsExactly((Value.Struct) Json.parse("{\"stock\":11,\"raw\":\"binary\"}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"f.json", "f.ibid"})
    void a_condition_sees_a_declared_list_as_an_array(String name, @TempDir Path folder) {
        db.run("ALTER SYSTEM SET schema = 'COLLECTION jobs (_id INTEGER, tags LIST, site (tags LIST))'");
        db.run(
                "INSERT INTO jobs DOCUMENTS ({'_id': 1, 'tags': ['attic'], 'site': {'tags': ['barn']}}), ({'_id': 2, 'tags': ['cellar']})");
        Path file = folder.resolve(name);

        for (String where : List.of("array_contains(tags, 'attic')", "jobs.site.tags[0] = 'barn' -- why")) {
            db.exporter("jobs", where).write(file, ExportFormat.of(file, false), true);
            assertThat(file).content().contains("attic").doesNotContain("cellar");
        }
    }

    @Test
    void one_collection_is_taken_from_an_archive_of_several() {
        fillShelf();
        db.run("INSERT INTO cars DOCUMENTS ({'_id': 1})");
        Path all = db.export(null, "all.jsonl");
        db.run("DELETE FROM cars");
        assertThat(db.importFile(all, ImportOptions.into("cars"))).startsWith("imported 1 document into cars");
        assertThatThrownBy(() -> db.importFile(all, ImportOptions.into("bikes")))
                .hasMessageContaining("has no collection bikes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"f.json", "f.jsonl", "f.csv"})
    void a_lossy_format_names_the_fields(String name) {
        fillShelf();
        db.export("shelf", name);
        assertThat(db.warnings())
                .contains(
                        "stock is a counter", "box is a register", "raw is binary", "photo is an attachment", ".ibid");
    }

    @Test
    void an_attachment_that_was_never_fetched_is_named() {
        AttachmentId absent = AttachmentId.ofContent(new byte[32], 3);
        db.insert(
                "c",
                Value.Struct.builder()
                        .put("photo", AttachmentToken.of(absent, 3, Value.Struct.EMPTY))
                        .build());
        db.export("c", "c.ibid");
        assertThat(db.warnings()).contains(absent.toString(), "only its token");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            .."end".*             | ''                | the archive's last line is missing
            "AQID"                | "AQIE"            | does not match its id
            "stock":10            | "stock":"ten"     | does not describe a field
            "documents":1         | "documents":2     | its last line gives another number
            "ibid_archive":1      | "ibid_archive":2  | version 1 only
            """)
    void a_damaged_archive_is_refused(String pattern, String replacement, String message) throws IOException {
        fillShelf();
        String archive = Files.readString(db.export("shelf", "shelf.ibid"));
        Path damaged = db.write("damaged.ibid", archive.replaceFirst("(?s)" + pattern, replacement));
        assertThatThrownBy(() -> db.importFile(damaged, ImportOptions.into("copy")))
                .hasMessageContaining(message);
        assertThat(db.run("SELECT * FROM copy")).isEmpty();
    }

    @Test
    void a_table_has_a_column_for_each_field_of_some_document() {
        db.run(
                "INSERT INTO c DOCUMENTS ({'_id':1,'b':'x,\"y\"','A':{'c':[1,null]}}), ({'_id':'2','d':true,'b':'','A':null})");
        assertThat(db.export("c", "c.csv"))
                .content(UTF_8)
                .isEqualTo("\uFEFF_id,A,b,d\r\n1,\"{\"\"c\"\":[1,null]}\",\"x,\"\"y\"\"\",\r\n\"2\",,\"\",true\r\n");
        assertThat(db.warnings()).contains("null in the field A", "list in the field A");
    }

    @Test
    void formula_like_texts_are_escaped_reversibly() {
        db.run(
                "INSERT INTO c DOCUMENTS ({'_id':'a','=2+2':'+44 20','b':'@home','c':'-x','d':' =1','e':'\\'=1','n':-5})");
        Path file = db.export("c", "c.csv");
        assertThat(file).content(UTF_8).isEqualTo("\uFEFF_id,'=2+2,b,c,d,e,n\r\na,'+44 20,'@home,'-x,' =1,''=1,-5\r\n");
        db.importFile(file, ImportOptions.into("copy"));
        assertThat(db.run("SELECT copy.*, cast(n AS integer) AS n FROM copy")).isEqualTo(db.run("SELECT * FROM c"));
    }

    @Test
    void only_a_file_has_a_byte_order_mark_and_numbers_among_codes_come_back() {
        db.run(
                "INSERT INTO c DOCUMENTS ({'_id':'a1','n1':'AB12','s':'Zoë'}), ({'_id':'a2','n1':4417,'s':'12E3'}), ({'_id':'a3','n1':1e22})");
        StringWriter out = new StringWriter();
        db.exporter("c").write(new PrintWriter(out), false, ExportFormat.CSV);
        assertThat(out.toString()).startsWith("_id,n1,s\r\na1,\"AB12\",Zoë\r\na2,4417,\"12E3\"\r\n");
        Path file = db.export("c", "c.csv");
        assertThat(file).content(UTF_8).isEqualTo("\uFEFF" + out);
        db.importFile(file, TestDatabase.typed("copy"));
        assertThat(db.run("SELECT * FROM copy")).isEqualTo(db.run("SELECT * FROM c"));
    }

    @Test
    void a_table_on_a_terminal_has_no_control_sequence() {
        db.run("INSERT INTO c DOCUMENTS ({'_id':'\\u001b[2J','k\\u009b':1})");
        StringWriter out = new StringWriter();
        db.exporter("c").write(new PrintWriter(out), true, ExportFormat.CSV);
        assertThat(out).hasToString("_id,k\\u009b\r\n\\u001b[2J,1\r\n");
    }

    @Test
    void an_export_that_fails_does_not_harm_another_one_to_the_same_file() throws IOException {
        Path file = db.write("c.jsonl", "old");
        try (OutputFile complete = new OutputFile(file, true)) {
            complete.writer().append("complete").flush();
            try (OutputFile failed = new OutputFile(file, true)) {
                failed.writer().write("half");
            }
            complete.commit();
        }
        assertThat(file).hasContent("complete");
        assertThat(file.getParent()).isDirectoryNotContaining("glob:**.partial");
    }

    @Test
    void an_export_succeeds_in_a_folder_that_cannot_be_listed() throws IOException {
        Path file = db.write("c.jsonl", "old");
        Path folder = Files.setPosixFilePermissions(file.getParent(), PosixFilePermissions.fromString("-wx------"));
        try (OutputFile output = new OutputFile(file, true)) {
            assumeFalse(Files.isReadable(folder), "root can list every folder");
            output.writer().write("new");
            output.commit();
        } finally {
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
        }
        assertThat(file).hasContent("new");
    }

    @Test
    void a_system_collection_is_exported_like_any_other() {
        assertThat(db.export("system:dual", "dual.jsonl")).content().isEqualTo("{\"_id\":\"dual\"}\n");
    }

    @Test
    void a_format_that_cannot_be_written_is_refused() {
        assertThatThrownBy(() -> db.export("c", "c.xlsx")).hasMessageContaining("CSV");
        assertThatThrownBy(() -> db.export(null, "all.csv")).hasMessageContaining(".ibid");
    }
}
