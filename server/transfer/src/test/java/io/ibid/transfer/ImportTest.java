package io.ibid.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.transfer.csv.CsvOptions;
import io.ibid.transfer.csv.DecimalMark;
import io.ibid.transfer.file.TypedDocument;
import io.ibid.transfer.json.JsonOptions;
import io.ibid.transfer.message.CommandFailure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Files as people save them. In the tables, ~ is a line break, → a tab, and ' a double quote. */
class ImportTest {
    private static final String TEA_AND_MILK =
            "{'_id':'a','name':'Café','price':1200.75} {'_id':'b','name':'Milk','price':2.5}";

    private static TestDatabase db;
    private static int collections;

    private final String collection = "c" + collections++;

    @BeforeAll
    static void open(@TempDir Path folder) {
        db = new TestDatabase(folder);
    }

    @AfterAll
    static void close() {
        db.close();
    }

    private static String decode(String text) {
        return text.replace('~', '\n')
                .replace('→', '\t')
                .replace('\'', '"')
                .replace('␣', ' ')
                .replace('␍', '\r');
    }

    private ImportOptions options(String name) {
        return name.contains("sv") ? TestDatabase.typed(collection) : ImportOptions.into(collection);
    }

    /** The stored documents in sorted order, without generated ids. */
    private String stored() {
        return db.run("SELECT * FROM " + collection).stream()
                .map(document -> document.get("_id") instanceof Value.Text(String id) && id.length() > 30
                        ? TypedDocument.without(document, "_id")
                        : document)
                .map(document -> Json.write(document).replace('"', '\''))
                .sorted()
                .collect(Collectors.joining(" "));
    }

    private void assertWarning(@Nullable String warning) {
        if (warning == null) {
            assertThat(db.warnings()).isEmpty();
        } else {
            assertThat(db.warnings()).startsWith("warning: ").contains(decode(warning));
        }
    }

    private void assertRefused(Path file, ImportOptions options, String message) {
        assertThatThrownBy(() -> db.importFile(file, options))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(message);
        assertThat(stored()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '§', textBlock = """
            _id,name,price~a,Café,1200.75~b,Milk,2.5~                          ¦
            \uFEFF'_id','name','price'␍~'a','Café','1200.75'␍~'b','Milk','2.5'  ¦
            _id;name;price␍a;Café;1200.75␍b;Milk;2.5␍                          ¦
            _id→name→price~a→Café→1200.75~b→Milk→2.5                           ¦
            _id|name|price~a|Café|1200.75~b|Milk|2.5                           ¦
            _id;name;price~a;Café;1.200,75~b;Milk;2,5                          ¦
            _id;name;price~a;Café;1 200,75~b;Milk;2,50                         ¦
            _id,name,price~a,Café,'1,200.75'~b,Milk,2.5                        ¦
            _id , name, price~a, 'Café', 1200.75~b, Milk , 2.5                 ¦
            _id\u00A0,name,price~a,Café,1200.75\u00A0~\u00A0~b,Milk,2.5        ¦
            _id,name,price,~a,Café,1200.75,~b,Milk,2.5                         ¦
            _id,name,price~a,Café,1200.75,~b,Milk,2.5,,                        ¦
            ~_id,name,price~,,~a,Café,1200.75~␣␣~~b,Milk,2.5~,,~               ¦
            _id→x→name→price~a→→'Café'→1200.75~b→→Milk→2.5                     ¦
            sep=;~_id;name;price~a;Café;1200,75~b;Milk;2,5                     ¦
            _id,name,price~a,Café,'1200,75'~b,Milk,'2,5'                       ¦ decimal comma
            Prices~_id,name,price~a,Café,1200.75~b,Milk,2.5                    ¦ line 2: this line is taken as the header
            Prices, 2024~_id;name;price~a;Café;1200,75~b;Milk;2,5              ¦ line 2: this line is taken as the header
            Prices;;~;;~_id;name;price~a;Café;1200,75~b;Milk;2,5               ¦ line 3: this line is taken as the header
            Shop,Berlin~Day,Monday~~_id,name,price~a,Café,1200.75~b,Milk,2.5   ¦ line 4: this line is taken as the header
            ␣# from a, b~_id,name,price~a,Café,1200.75~b,Milk,2.5              ¦ line 2: this line is taken as the header
            """)
    void each_spelling_of_a_table_gives_the_same_documents(String content, @Nullable String warning)
            throws IOException {
        db.importFile(db.write("f.csv", decode(content)), TestDatabase.typed(collection));
        assertThat(stored()).isEqualTo(TEA_AND_MILK);
        assertWarning(warning);
    }

    @ParameterizedTest
    @CsvSource({"UTF-16LE,true", "UTF-16BE,true", "UTF-16LE,false", "UTF-32LE,true", "UTF-8,true", "windows-1252,false"
    })
    void the_encoding_is_detected_also_under_gzip(Charset encoding, boolean hasMark) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (Writer out = new OutputStreamWriter(new GZIPOutputStream(bytes), encoding)) {
            out.write((hasMark ? "\uFEFF" : "") + decode(TEA_AND_MILK));
        }
        db.importFile(db.write("no extension", bytes.toByteArray()), ImportOptions.into(collection));
        assertThat(stored()).isEqualTo(TEA_AND_MILK);
        assertWarning(encoding.name().startsWith("UTF") ? null : "windows-1252, which gives 'Café'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', textBlock = """
            x-MacRoman   ¦ René,Genève
            x-MacRoman   ¦ Chloë,Orléans
            windows-1252 ¦ René,Genève
            windows-1252 ¦ Chloë,Paris
            windows-1252 ¦ Müller,Köln
            windows-1252 ¦ crème brûlée,£5
            windows-1252 ¦ Men’s shirt,Women’s shoes
            windows-1252 ¦ Wait…,Paris
            windows-1252 ¦ ÉCOLE,Acme®
            """)
    void a_western_encoding_is_guessed_with_a_warning(Charset encoding, String row) throws IOException {
        db.importFile(db.write("f.csv", ("_id,b\n" + row + "\n").getBytes(encoding)), ImportOptions.into(collection));
        assertThat(stored()).isEqualTo("{'_id':'" + row.replace(",", "','b':'") + "'}");
        assertWarning("is read as " + encoding);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Škoda", "Ã©", "\uFFFD", "\uD83C\uDFFF"})
    void valid_utf_8_is_never_taken_for_another_encoding(String text) throws IOException {
        db.importFile(db.write("f.csv", "_id\n" + text + "\n"), ImportOptions.into(collection));
        assertThat(stored()).isEqualTo("{'_id':'" + text + "'}");
        assertWarning(null);
    }

    @Test
    void invalid_bytes_are_replaced_only_on_request() throws IOException {
        String greeting = "Καλημέρα κόσμε";
        byte[] bytes = ("_id\n" + greeting + "\nTe?\n").getBytes(StandardCharsets.UTF_8);
        bytes[bytes.length - 2] = (byte) 0x81;
        Path file = db.write("f.csv", bytes);
        assertRefused(file, ImportOptions.into(collection), "line 3: the text is not valid UTF-8");
        assertRefused(file, chosen("--encoding=windows-1252"), "--replace-invalid");

        db.importFile(file, chosen("--replace-invalid"));
        assertThat(stored()).isEqualTo("{'_id':'Te\uFFFD'} {'_id':'" + greeting + "'}");
        assertWarning("f.csv, line 3: the text is not valid UTF-8, and is imported with U+FFFD");
    }

    @Test
    void the_warning_shows_that_two_encodings_are_mixed() throws IOException {
        byte[] bytes = "_id\nCafé\nT??\n".getBytes(StandardCharsets.UTF_8);
        bytes[bytes.length - 3] = bytes[bytes.length - 2] = (byte) 0xe9;

        db.importFile(db.write("f.csv", bytes), ImportOptions.into(collection));
        assertWarning("is read as windows-1252, which gives 'CafÃ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"macintosh", "mac-roman", "MacRoman"})
    void mac_roman_has_its_usual_names(String name) {
        assertThat(chosen("--encoding=" + name).text().encoding()).hasToString("x-MacRoman");
    }

    private ImportOptions chosen(String option) {
        ImportChoice choice = new ImportChoice();
        new CommandLine(choice).setCaseInsensitiveEnumValuesAllowed(true).parseArgs("--collection", collection, option);
        return choice.options(null);
    }

    @Test
    void a_named_encoding_replaces_the_guess() throws IOException {
        Charset cyrillic = Charset.forName("windows-1251");
        Path file = db.write("f.csv", "_id\nчай\n".getBytes(cyrillic));
        db.importFile(
                file,
                new ImportOptions(
                        collection,
                        null,
                        ImportOptions.Conflict.FAIL,
                        cyrillic,
                        CsvOptions.DETECT,
                        JsonOptions.DETECT));
        assertThat(stored()).isEqualTo("{'_id':'чай'}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '§', textBlock = """
            f.csv   ¦ 'a,b',c~'x''y','1~2'                      ¦ {'a,b':'x\\'y','c':'1\\n2'} ¦
            f.csv   ¦ a,b,c~,'',' z '                           ¦ {'b':'','c':' z '} ¦
            f.csv   ¦ a,b,a~1,2,3                               ¦ {'a':1,'a_2':3,'b':2} ¦ line 1: the header repeats 'a', so column 3 is imported as 'a_2'
            f.csv   ¦ a,a,a_2~1,2,3                             ¦ {'a':1,'a_2':3,'a_3':2} ¦ column 2 is imported as 'a_3'
            f.csv   ¦ ,name~0,Tea                               ¦ {'column_1':0,'name':'Tea'} ¦ column 1 has no name
            f.csv   ¦ a,b,c,d,e~TRUE,False,-7,1e3,2022-09-17    ¦ {'a':true,'b':false,'c':-7,'d':1000.0,'e':'2022-09-17'} ¦
            f.csv   ¦ a,b,c,d~+7,null,NaN,1e999                 ¦ {'a':'+7','b':'null','c':'NaN','d':'1e999'} ¦
            f.csv   ¦ zip~01067~10115                           ¦ {'zip':'01067'} {'zip':'10115'} ¦ column zip
            f.csv   ¦ sim~89000000000000000123~7                ¦ {'sim':'7'} {'sim':'89000000000000000123'} ¦ column sim
            f.csv   ¦ _id~1~1.10                                ¦ {'_id':'1'} {'_id':'1.10'} ¦ column _id
            f.csv   ¦ _id~12e4~ab3f                             ¦ {'_id':'12e4'} {'_id':'ab3f'} ¦
            f.csv   ¦ sku~1E5~12E3                              ¦ {'sku':'12E3'} {'sku':'1E5'} ¦ '1E5' in the column sku looks like a code
            f.csv   ¦ sku~AB12~12E3~7F21~4417                   ¦ {'sku':'12E3'} {'sku':'4417'} {'sku':'7F21'} {'sku':'AB12'} ¦ '12E3' in the column sku
            f.csv   ¦ sku~4417~AB-12                            ¦ {'sku':'4417'} {'sku':'AB-12'} ¦ looks like a code
            f.csv   ¦ hex~1e5~a3f                               ¦ {'hex':'1e5'} {'hex':'a3f'} ¦ looks like a code
            f.csv   ¦ n~1E+05~2.5E3                             ¦ {'n':100000.0} {'n':2500.0} ¦
            f.csv   ¦ n~1E5~2.5                                 ¦ {'n':100000.0} {'n':2.5} ¦ with an exponent
            f.csv   ¦ n~1O5~2.5                                 ¦ {'n':'1O5'} {'n':2.5} ¦ is not a number
            f.csv   ¦ n~5kg~7                                   ¦ {'n':'5kg'} {'n':7} ¦ is not a number
            f.csv   ¦ p~$19.99~'$1,200.00'                      ¦ {'p':'$1,200.00'} {'p':'$19.99'} ¦ '$19.99' in the column p has a currency
            f.csv   ¦ p;n~19,99 €;1                             ¦ {'n':1,'p':'19,99 €'} ¦ has a currency
            f.csv   ¦ p~EUR 5~15%                               ¦ {'p':'15%'} {'p':'EUR 5'} ¦ has a currency
            f.csv   ¦ a,b~1,[0.12345678901234567891]            ¦ {'a':1,'b':[0.12345678901234568]} ¦ more digits than a float
            f.json  ¦ {'n':{'$numberDouble':'0.12345678901234567891'},'a':1} ¦ {'a':1,'n':0.12345678901234568} ¦ more digits than a float
            f.csv   ¦ n~1234567890123456.78                     ¦ {'n':1234567890123456.8} ¦ is rounded
            f.csv   ¦ a,b~1.000000000000000056e-01,0.30000000000000004 ¦ {'a':0.1,'b':0.30000000000000004} ¦
            f.csv   ¦ kg,tags~1.250,'1,2'                       ¦ {'kg':1250,'tags':1.2} ¦ column kg is read as thousands
            f.csv   ¦ p;v~2,500;1.5                             ¦ {'p':2500,'v':1.5} ¦ column p is read as thousands
            f.csv   ¦ ip;p~192.168.100.200;2,5                  ¦ {'ip':'192.168.100.200','p':2.5} ¦
            f.csv   ¦ n~7~n/a                                   ¦ {'n':'n/a'} {'n':7} ¦ line 3: 'n/a' in the column n
            f.csv   ¦ a,b~'7',7                                 ¦ {'a':'7','b':7} ¦ column a is quoted
            f.csv   ¦ n;p~1.700;2,5                             ¦ {'n':1700,'p':2.5} ¦
            f.csv   ¦ ip;n~192.168.100.200;1                    ¦ {'ip':'192.168.100.200','n':1} ¦
            f.csv   ¦ note~one; two~three~four                  ¦ {'note':'four'} {'note':'one; two'} {'note':'three'} ¦
                        f.csv   ¦ Our teas~~name~Assam                      ¦ {'name':'Assam'} ¦ what stands above it is left out
            f.csv   ¦ # exported today~name~Assam               ¦ {'name':'Assam'} ¦ what stands above it is left out
            f.csv   ¦ First name~Ann~Bob                        ¦ {'First name':'Ann'} {'First name':'Bob'} ¦ may be a title
            f.csv   ¦ Unit price~~1~2                           ¦ {'Unit price':1} {'Unit price':2} ¦
            f.csv   ¦ a,b~1,[89000000000000000123]              ¦ {'a':1,'b':['89000000000000000123']} ¦ beyond 64 bits
            f.csv   ¦ a,b~1,[9000000000000000123]               ¦ {'a':1,'b':[9000000000000000123]} ¦
            f.json  ¦ {'data':[[1,'x']],'columns':['n','s'],'index':[0]} ¦ {'n':1,'s':'x'} ¦ its table under data
            f.json  ¦ {'values':[[1]]}                          ¦ {'values':[[1]]} ¦ the rows under values
            f.csv   ¦ a,b~                                      ¦ §§ ¦ holds no documents
            f.json  ¦ [{'a':']}'},~{'b':[{}]},] // done         ¦ {'a':']}'} {'b':[{}]} ¦
            f.jsonl ¦ [{'a':1},~{'a':2}]                        ¦ {'a':1} {'a':2} ¦
            f.json  ¦ {'n':89000000000000000123}                ¦ {'n':'89000000000000000123'} ¦ 64 bits
            f.json  ¦ {'n':0.12345678901234567891}              ¦ {'n':0.12345678901234568} ¦ more digits than a float
            f.json  ¦ {'cars':[{'a':1},{'a':2}]}                ¦ {'a':1} {'a':2} ¦
            f.json  ¦ {'queryType':'select','items':[{'a':1}],'warnings':[{'b':1}]} ¦ {'a':1} ¦ without queryType, warnings
            f.json  ¦ {'queryType':'select','items':[]}         ¦ §§ ¦ holds no documents
            f.json  ¦ {'took':1,'hits':{'total':1,'hits':[{'_id':'a'}]}} ¦ {'_id':'a'} ¦ hits.hits
            f.json  ¦ {'rows':[{'id':'a','key':'a','doc':{'_id':'a'}},{'id':'b','doc':null}]} ¦ {'_id':'a'} ¦ nothing at rows.doc
            f.json  ¦ {'type':'FeatureCollection','features':[{'id':1}]} ¦ {'id':1} ¦ features
            f.json  ¦ {'k1':{'n':1},'k2':{'n':2}}               ¦ {'_id':'k1','n':1} {'_id':'k2','n':2} ¦ names as ids
            f.json  ¦ {'k1':{'a':1},'k2':{'b':2}}               ¦ {'k1':{'a':1},'k2':{'b':2}} ¦ imported as one document
            f.json  ¦ {'order':{'by':'x','lines':[{'n':1}]}}    ¦ {'order':{'by':'x','lines':[{'n':1}]}} ¦ --records order.lines
            f.json  ¦ {'page':{'by':'x','rows':[{'n':1}]}}      ¦ {'n':1} ¦ without by
            f.json  ¦ {'customer':'x','items':[{'n':1}]}        ¦ {'customer':'x','items':[{'n':1}]} ¦ --records items
            f.json  ¦ {'items':[{'n':1}],'_id':'o'}             ¦ {'_id':'o','items':[{'n':1}]} ¦
            f.json  ¦ {'items':[{'n':1}]}~{'items':[]}          ¦ {'items':[]} {'items':[{'n':1}]} ¦
            f.json  ¦ {'_id':{'$oid':'65f2'},'at':{'$date':{'$numberLong':'0'}},'p':{'$numberDecimal':'4.25'}} ¦ {'_id':'65f2','at':'1970-01-01T00:00:00Z','p':4.25} ¦ Extended JSON
            """)
    void a_file_is_read_as_it_was_meant(String name, String content, String documents, @Nullable String warning)
            throws IOException {
        db.importFile(db.write(name, decode(content)), options(name));
        assertThat(stored()).isEqualTo(documents);
        assertWarning(warning);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '§', textBlock = """
            f.csv   ¦ a,b~1,2~3~4,5                    ¦ f.csv, line 3: here is 1 cell, but the header names 2
            f.csv   ¦ a,b~1,2,3                        ¦ f.csv, line 2: here are 3 cells, but the header names 2
            f.csv   ¦ a;b~x;y;z~u;v;w                  ¦ f.csv, line 2: here are 3 cells
            f.csv   ¦ price~1,5~2,5                    ¦ f.csv, line 2: here are 2 cells
            f.csv   ¦ a~'1~2~3'~'4                     ¦ f.csv, line 5: Unclosed quoted field
            f.csv   ¦ a,b~1,2~'x'y,3                   ¦ f.csv, line 3:
            f.csv   ¦ a;b~x;1.200                      ¦ --decimal point or --decimal comma
            f.csv   ¦ §§                               ¦ f.csv is empty
            f.xlsx  ¦ x                                ¦ save the sheet as CSV
            f.jsonl ¦ {'a':1}~{'b':2~{'c':3}           ¦ f.jsonl, line 2: Not JSON
            f.json  ¦ {'a':1}~{~'a':~!}                ¦ f.json, line 4: Not JSON
            f.json  ¦ [{'a':1}~{'a':1}]                ¦ f.json, line 2: Not JSON
            f.json  ¦ [{'a':1},~                       ¦ the file ends in the middle of a value
            f.json  ¦ ~{'a':'                          ¦ f.json, line 2: Not JSON
            f.json  ¦ [{},~true]                       ¦ f.json, line 2: a document must be a JSON object, but here is true
            f.json  ¦ {'a':'\\ud800'}                  ¦ surrogate
                        f.json  ¦ {'columns':['a'],~'data':[[1,2]]} ¦ f.json, line 2: a row must be an array with one value for each
            f.jsonl ¦ {'n':1}~{'n':[NaN]}              ¦ f.jsonl, line 2: a document cannot hold the number NaN
            f.json  ¦ {'n':-Infinity}                  ¦ f.json, line 1: a document cannot hold the number -Infinity
            f.json  ¦ {'n':{'$numberDouble':'NaN'},'a':1} ¦ f.json, line 1: a document cannot hold the number NaN
            f.json  ¦ {'a':1e999}                      ¦ too large for a float
            f.jsonl ¦ {'_id':'a'}~{'_id':1.5}          ¦ f.jsonl, line 2: the _id 1.5 is invalid
            f.jsonl ¦ {'_id':'a'}~{'_id':'b'}~{'_id':'a'} ¦ f.jsonl, line 3: the id 'a' is in line 1 already
            """)
    void a_broken_file_is_refused_by_its_line(String name, String content, String message) throws IOException {
        assertRefused(db.write(name, decode(content)), options(name), decode(message));
    }

    @Test
    void a_fault_behind_the_first_batch_leaves_nothing_behind() throws IOException {
        String good = "{}\n".repeat(510);
        assertRefused(
                db.write("f.csv", "n\n" + "1\n".repeat(510) + "1,5\n"), ImportOptions.into(collection), "line 512");
        assertRefused(
                db.write("f.jsonl", good + "{\"a\":".repeat(65) + "1" + "}".repeat(65)),
                ImportOptions.into(collection),
                "line 511: the document has objects nested");
        assertRefused(
                db.write("f.jsonl", good + "{\"a\":\"" + "x".repeat(5 << 20) + "\"}"),
                ImportOptions.into(collection),
                "line 511: the document that begins here takes");
    }

    @Test
    void a_second_import_repeats_no_record_that_lacks_an_id() throws IOException {
        Path file = db.write("f.json", "[{},{},\n{}]");
        db.importFile(file, ImportOptions.into(collection));
        db.run("EVICT FROM " + collection + " WHERE true LIMIT 1");

        assertThatThrownBy(() -> db.importFile(file, ImportOptions.into(collection)))
                .hasMessageContaining("--on-conflict nothing");
        ImportOptions continuing = new ImportOptions(
                collection, null, ImportOptions.Conflict.NOTHING, null, CsvOptions.DETECT, JsonOptions.DETECT);
        assertThat(db.importFile(file, continuing)).contains("imported 1 document", "2 existed already");
    }

    @Test
    void equal_records_of_another_file_or_list_are_further_documents() throws IOException {
        Path file = db.write("f.json", "{\"a\":[{}],\"b\":[{}]}");
        for (String list : List.of("a", "b")) {
            db.importFile(
                    file,
                    new ImportOptions(
                            collection,
                            null,
                            ImportOptions.Conflict.FAIL,
                            null,
                            CsvOptions.DETECT,
                            new JsonOptions(list, false)));
        }
        db.importFile(db.write("g.json", "[{}]"), ImportOptions.into(collection));
        db.importFile(db.write("g.json", "[{},{}]"), ImportOptions.into(collection));
        assertThat(db.run("SELECT * FROM " + collection)).hasSize(5);
    }

    @Test
    void a_later_failure_says_what_stays() throws IOException {
        db.run("INSERT INTO " + collection + " DOCUMENTS ({'_id': 505})");
        Path file = db.write(
                "f.jsonl",
                IntStream.range(0, 510).mapToObj(id -> "{\"_id\":" + id + "}\n").collect(Collectors.joining()));
        assertThatThrownBy(() -> db.importFile(file, ImportOptions.into(collection)))
                .hasMessageStartingWith("f.jsonl, line 506: the id 505 exists already")
                .hasMessageEndingWith(
                        "keeps the 500 documents of the earlier batches. Everything before line 501 is imported.");
        assertThat(db.run("SELECT * FROM " + collection)).hasSize(501);
    }

    @Test
    void what_the_user_says_overrides_the_detection() throws IOException {
        CsvOptions csv = new CsvOptions(true, ':', 2, DecimalMark.COMMA);
        db.importFile(
                db.write("f.txt", "\"odd\" title\n_id:n\na:1.200\n"),
                new ImportOptions(collection, null, ImportOptions.Conflict.FAIL, null, csv, JsonOptions.DETECT));
        Path wrapped = db.write("f.json", decode("{'users':{'b':{'n':{'$oid':'1'}}},'data':[{}]}"));
        assertThatThrownBy(() -> db.importFile(wrapped, records("user"))).hasMessageContaining("no records at user");
        db.importFile(wrapped, records("users.*"));
        assertThat(stored()).isEqualTo("{'_id':'a','n':1200} {'_id':'b','n':{'$oid':'1'}}");
    }

    private ImportOptions records(String path) {
        return new ImportOptions(
                collection, null, ImportOptions.Conflict.FAIL, null, CsvOptions.DETECT, new JsonOptions(path, true));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '§', textBlock = """
            f.csv   ¦ sku,n~a,1                   ¦ {'_id':'a','n':1,'sku':'a'} ¦
            f.csv   ¦ sku~7                       ¦ {'_id':7,'sku':7} ¦
            f.csv   ¦ sku~1.10                    ¦ {'_id':'1.10','sku':'1.10'} ¦
            f.csv   ¦ _id,sku~x,a                 ¦ {'_id':'a','sku':'a'} ¦ line 2: --id replaces the _id
            f.jsonl ¦ {'sku':{'a':1},'Id':2}      ¦ {'Id':2,'_id':{'a':1},'sku':{'a':1}} ¦
            """)
    void the_id_can_come_from_a_field(String name, String content, String documents, @Nullable String warning)
            throws IOException {
        db.importFile(db.write(name, decode(content)), idFromSku(name));
        assertThat(stored()).isEqualTo(documents);
        assertWarning(warning);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '§', textBlock = """
            f.csv   ¦ SKU,n~a,1                   ¦ f.csv, line 2: --id names 'sku', which has no value here; the fields are SKU, n.
            f.csv   ¦ sku,n~a,1~,2                ¦ f.csv, line 3: --id names 'sku', which has no value here
            f.csv   ¦ sku~a~b~a                   ¦ f.csv, line 4: the id 'a' is in line 2 already
            f.jsonl ¦ {'sku':1}~{'sku':null}      ¦ f.jsonl, line 2: --id names 'sku', which has no value here. Nothing
            f.jsonl ¦ {'sku':1.5}                 ¦ f.jsonl, line 1: the _id 1.5 is invalid
            f.ibid  ¦ {}                          ¦ --id is for JSON and CSV
            """)
    void the_field_of_the_ids_must_identify_each_document(String name, String content, String message)
            throws IOException {
        assertRefused(db.write(name, decode(content)), idFromSku(name), decode(message));
    }

    private ImportOptions idFromSku(String name) {
        return new ImportOptions(
                collection,
                "sku",
                ImportOptions.Conflict.FAIL,
                null,
                options(name).csv(),
                JsonOptions.DETECT);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '§', textBlock = """
            name;score;price~a;7;2,5~b;11;n/a  ¦ f.csv: the numbers in the columns score, price are imported as text; --types reads them as numbers
            name,late~a,~b,~c,3                ¦ f.csv: the numbers in the column late are imported as text; --types reads them as numbers
            title,zip,n~1984,01067,'7'~Emma,10115,'8'~Ulysses,10117,'9' ¦
            Id,SKU~a,b~c,d                     ¦ f.csv, line 2: 'Id' is not _id, so ids will be generated; --id 'Id' takes them from it
            Order ID,customer_id~a,b           ¦ f.csv, line 2: 'Order ID' is not _id, so ids will be generated; --id 'Order ID' takes them from it
            customer_id,valid~a,b              ¦
            _id,id~a,b                         ¦
            """)
    void one_line_names_what_the_defaults_leave_unused(String content, @Nullable String warning) throws IOException {
        db.importer(db.write("f.csv", decode(content)), ImportOptions.into("orders"))
                .dryRun();
        assertThat(db.warnings()).isEqualTo(warning == null ? "" : "warning: " + decode(warning) + "\n");
    }

    @Test
    void a_dry_run_shows_what_was_detected() throws IOException {
        assertThat(db.importer(db.write("f.csv", "_id;n\na;2,5\n"), TestDatabase.typed(collection))
                        .dryRun())
                .containsExactly(
                        "format: CSV separated by \";\", header in line 1, columns _id, n (numbers with a decimal comma)",
                        "encoding: UTF-8",
                        "{\"_id\":\"a\",\"n\":2.5}",
                        "would import 1 document; nothing was written");
    }
}
