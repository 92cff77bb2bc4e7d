package io.ibid.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** {@code --declare} and {@code --attachments}. In the documents, ' is a double quote, and ID the id of a token. */
class TypedImportTest {
    private static final String ID = "RUGMUxzHDRH1x94uH_QcrkzUhV5-j6oFd1c9eAFMxNZDmQ";
    private static final String PHOTO = "{'id':'ID','len':5,'metadata':{'name':'a.jpg'}}";

    private static TestDatabase db;
    private static int collections;

    private final String collection = "c" + collections++;

    @TempDir
    private Path contents;

    @BeforeAll
    static void open(@TempDir Path folder) {
        db = new TestDatabase(folder);
    }

    @AfterAll
    static void close() {
        db.close();
    }

    private String importText(String text, @Nullable Path attachments, String... options) throws IOException {
        ImportChoice choice = new ImportChoice();
        CommandLine line = new CommandLine(choice).setCaseInsensitiveEnumValuesAllowed(true);
        line.setDefaultValueProvider(option -> option.paramLabel().equals("C") ? collection : null);
        line.parseArgs(options);
        Path file = db.write("export", text.replace('\'', '"').replace("ID", ID));
        return db.importFile(file, choice.options(attachments));
    }

    private Value select(String expression) {
        return db.run("SELECT " + expression + " AS v FROM " + collection + " AS c")
                .getFirst()
                .get("v");
    }

    private String types() {
        return Json.write(select("field_types(c)")).replaceAll("[\"\\[\\]{]|path\":|,\"type\"", "");
    }

    @ParameterizedTest
    @CsvSource({"COUNTER, INCREMENT, 40", "COUNTER, INCREMENT, 40.0", "PN_COUNTER, PN_INCREMENT, 40"})
    void a_counter_continues_from_its_value_however_often_it_is_imported(String type, String increment, String value)
            throws IOException {
        String cola = "{'_id':'cola','stock':" + value + "}";
        importText(cola, null); // a first attempt without types
        for (String conflict : new String[] {"update", "update", "nothing"}) {
            importText(cola, null, "--declare=stock " + type, "--on-conflict=" + conflict);
        }
        db.run("UPDATE " + collection + " APPLY stock " + increment + " BY 1");
        assertThat(select("stock = 41")).isEqualTo(Value.TRUE);

        importText(cola, null, "--declare=stock " + type, "--on-conflict=nothing");
        assertThat(select("stock = 41")).isEqualTo(Value.TRUE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a.n counter                 | a,n:COUNTER}
            (a MAP (n COUNTER))         | a,n:COUNTER}
            `a`.`n` PN_COUNTER          | a,n:PN_COUNTER}
            *.n COUNTER                 | a,n:COUNTER},b,n:COUNTER}
            * REGISTER                  | a:REGISTER},b:REGISTER}
            * REGISTER, b.n COUNTER     | a:REGISTER},b,n:COUNTER}
            `x.y` COUNTER, none COUNTER | x.y:COUNTER}
            """)
    void declarations_name_nested_fields(String declarations, String types) throws IOException {
        importText("{'_id':{'n':1},'a':{'n':1},'b':{'n':2},'x.y':3,'none':null}", null, "--declare", declarations);
        assertThat(types()).isEqualTo(types);
        assertThat(db.warnings()).isEmpty();
    }

    @Test
    void an_array_is_imported_as_its_declared_list() throws IOException {
        for (int i = 0; i < 2; i++) {
            importText(
                    "{'_id':1,'l':[{'_id':'z','n':2},1,1]}",
                    null,
                    "--declare=l LIST (n COUNTER)",
                    "--on-conflict=update");
        }
        assertThat(db.run("SELECT l FROM COLLECTION " + collection + " (l LIST)"))
                .map(Json::write)
                .containsExactly("{'l':[{'_id':'z','n':2},1,1]}".replace('\'', '"'));
        assertThat(db.run("SELECT siblings(l.z.`value`.n)[0].type AS type FROM " + collection))
                .map(Json::write)
                .containsExactly("{\"type\":\"COUNTER\"}");
        assertThatThrownBy(() -> importText("{'_id':2,'l':[{'_id':'a'},{'_id':'a'}]}", null, "--declare=l LIST"))
                .hasMessageContaining("two elements with the _id");
        assertThatThrownBy(() -> importText("{'l':1}", null, "--declare=l LIST"))
                .hasMessageContaining("LIST needs an array");
        assertThatThrownBy(() -> importText("{'_id':3,'l':[{}]}", null, "--declare=l LIST"))
                .hasMessageContaining("without a string _id");
    }

    @Test
    void an_import_without_declarations_sets_a_stored_counter() throws IOException {
        db.run("INSERT INTO COLLECTION " + collection + " (stock COUNTER) DOCUMENTS ({'_id': 1, 'stock': 10})");
        importText("{'_id':1,'stock':50}", null, "--on-conflict=update");
        db.run("UPDATE COLLECTION " + collection + " (stock COUNTER) APPLY stock INCREMENT BY -1");
        assertThat(db.run("SELECT stock FROM " + collection)).map(Json::write).containsExactly("{\"stock\":49}");
    }

    @Test
    void an_exported_list_is_an_array_that_replaces_the_stored_list() throws IOException {
        db.run("ALTER SYSTEM SET schema = 'COLLECTION " + collection + " (l LIST (n COUNTER, sub LIST), tags LIST)'");
        try {
            String document = "{'_id':1,'l':[{'_id':'b','n':2,'sub':['x']},{'_id':'a','n':1}],'tags':['p','q']}";
            db.run("INSERT INTO " + collection + " DOCUMENTS (" + document + ")");
            String exported = Files.readString(db.export(collection, "lists.jsonl"));
            assertThat(exported).isEqualTo(document.replace('\'', '"') + "\n");
            db.run("UPDATE " + collection + " SET l = array_move(l, 'b', NULL), tags = array_append(tags, 'r')");

            importText(exported, null, "--on-conflict=update");

            assertThat(db.run("SELECT * FROM " + collection)).map(Json::write).containsExactly(exported.strip());
        } finally {
            db.run("ALTER SYSTEM RESET schema");
        }
    }

    @Test
    void a_value_that_fails_a_check_stops_the_import() {
        db.run("ALTER SYSTEM SET schema = 'COLLECTION " + collection + " (l LIST (n INTEGER CHECK (n > 0)))'");
        try {
            assertThatThrownBy(() -> importText("{'_id':1}\n{'_id':2,'l':[{'_id':'a','n':0}]}", null))
                    .hasMessageContainingAll("line 2", "fails CHECK (n > 0) with 0", "Nothing was imported");
        } finally {
            db.run("ALTER SYSTEM RESET schema");
        }
    }

    @Test
    void the_schema_declares_what_the_options_do_not() throws IOException {
        db.run("ALTER SYSTEM SET schema = 'COLLECTION " + collection + " (n COUNTER, own COUNTER, absent COUNTER,"
                + " at REGISTER (x INTEGER), votes MAP OF COUNTER, l LIST (n COUNTER), title STRING REQUIRED)'");
        try {
            String document = "{'_id':1,'at':{'x':1},'l':[{'_id':'a','n':2}],'n':30,'title':'t','votes':{'ann':1}";
            importText(document + ",'own':1.5}", null, "--declare=own PN_COUNTER");
            assertThat(db.warnings()).isEmpty();
            assertThat(db.run("SELECT * FROM " + collection))
                    .map(Json::write)
                    .containsExactly(document.replace('\'', '"') + "}");

            importText("[{'_id':2,'title':7},{'_id':3}]", null, "--declare=stok COUNTER");
            assertThat(db.warnings()).contains("is not a STRING", "is REQUIRED").containsOnlyOnce("matches no field");
            assertThatThrownBy(() -> importText("{'_id':4,'n':'x'}", null))
                    .hasMessageContainingAll("COUNTER needs an integer", "Nothing was imported");
        } finally {
            db.run("ALTER SYSTEM RESET schema");
        }
    }

    @Test
    void declarations_apply_to_the_columns_of_a_table() throws IOException {
        importText("_id,stock\na,4\nb,\n", null, "--types", "--declare=stock COUNTER", "--declare=stok COUNTER");
        assertThat(types()).isEqualTo("stock:COUNTER}");
        assertThat(db.warnings()).containsOnlyOnce("--declare \"stok COUNTER\" matches no field");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            n COUNTER               | line 2: the field "n" is 1.5, but the declared COUNTER needs an integer, unlike a PN_COUNTER
            m PN_COUNTER            | the declared PN_COUNTER needs a number
            n MAP                   | the declared MAP needs an object
            m ATTACHMENT            | the declared ATTACHMENT needs a token
            m REGISTER, m.k COUNTER | contradict each other
            n COUNTER, n REGISTER   | contradict each other
            n CONTER                | at "CONTER"
            n                       | at its end
            n COUNTER m MAP         | needs a comma
            m MAP (k COUNTER        | a closing parenthesis
            _id REGISTER            | cannot give _id a type
            """)
    void a_wrong_declaration_imports_nothing(String declarations, String message) {
        assertThatThrownBy(
                        () -> importText("{'_id':1}\n{'_id':2,'n':1.5,'m':{'k':1}}", null, "--declare", declarations))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(message);
        assertThat(db.run("SELECT * FROM " + collection)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                PHOTO,
                "{'id':'RUGMUxzHDRH1x94uH/QcrkzUhV5+j6oFd1c9eAFMxNZDmQ==','len':5.0,'metadata':{'name':'a.jpg'}}",
                "{'_id':BYTES,'_len':5,'_meta':{'name':'a.jpg'},'_ditto_internal_type_jkb12973t4b':2}"
            })
    void an_attachment_is_imported_with_content_and_metadata(String token) throws IOException {
        Files.writeString(contents.resolve(ID), "hello");
        byte[] id = Base64.getUrlDecoder().decode(ID);
        String bytes = IntStream.range(0, id.length)
                .mapToObj(i -> String.valueOf(Byte.toUnsignedInt(id[i])))
                .collect(Collectors.joining(",", "[", "]"));

        assertThat(importText("{'_id':1,'a':{'photo':" + token.replace("BYTES", bytes) + "}}", contents))
                .startsWith("imported 1 document and 1 attachment");
        assertThat(types()).isEqualTo("a,photo:ATTACHMENT}");
        assertThat(db.content(select("a.photo"))).asString(UTF_8).isEqualTo("hello");
        assertThat(select("a.photo.metadata.name")).isEqualTo(Value.of("a.jpg"));
    }

    @Test
    void a_missing_or_wrong_content_fails_the_whole_import() throws IOException {
        String documents = "{'_id':1}\n{'_id':2,'photo':" + PHOTO + "}";
        String named = "line 2: the field \"photo\" needs the attachment " + contents.resolve(ID);
        assertThatThrownBy(() -> importText(documents, contents)).hasMessageContaining(named + ": no such file");
        Files.writeString(contents.resolve(ID), "hell");
        assertThatThrownBy(() -> importText(documents, contents))
                .hasMessageContaining(named + ": it has 4 bytes, and the token's len is 5");
        assertThatThrownBy(() -> importText(documents, null, "--declare=photo ATTACHMENT"))
                .hasMessageContaining("lacks the content of the attachment " + ID);
        assertThat(db.run("SELECT * FROM " + collection)).isEmpty();
    }

    @Test
    void a_token_that_gets_no_content_warns() throws IOException {
        importText("{'_id':1,'photo':" + PHOTO + "}", null);
        assertThat(db.warnings()).contains("\"photo\" has an attachment's token", "--attachments FOLDER");

        Files.writeString(contents.resolve(ID), "hello");
        String both = "{'_id':2,'photo':" + PHOTO + ",'more':[" + PHOTO + "]}";
        assertThat(importText(both, contents, "--declare=* REGISTER")).contains("1 attachment");
        assertThat(db.warnings()).contains("\"more\" has a token inside an array or a register");
    }
}
