package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.StoreKind;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The commands on a folder of this machine. */
class FolderCommandsTest {
    private record Ended(int code, String out, String err) {}

    @TempDir
    private Path folder;

    private Ended run(String... arguments) {
        return runIn(folder.resolve("data"), arguments);
    }

    private static Ended runIn(Path data, String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--data", data.toString()));
        int code = Main.run(new PrintWriter(out), new PrintWriter(err), all.toArray(String[]::new));
        return new Ended(code, out.toString(), err.toString());
    }

    private static Ended ended(int code, String out, String err) {
        return new Ended(code, out, err);
    }

    @Test
    void what_one_command_writes_the_next_one_reads() {
        assertThat(run("dql", "INSERT INTO cars DOCUMENTS ({'_id':'1','color':'red'})"))
                .isEqualTo(ended(0, "1 document written: \"1\" (commit 1)\n", ""));
        assertThat(run("dql", "--format", "json", "SELECT * FROM cars"))
                .isEqualTo(ended(0, "{\"_id\":\"1\",\"color\":\"red\"}\n", ""));
    }

    @Test
    void databases_of_a_folder_are_separate() {
        run("dql", "INSERT INTO cars DOCUMENTS ({'_id':'1'})", "--database", "one");
        assertThat(run("dql", "--format", "json", "SELECT * FROM cars", "--database", "two"))
                .isEqualTo(ended(0, "", ""));
        assertThat(folder.resolve("data").resolve("one")).isDirectory();
    }

    @Test
    void the_only_database_of_a_folder_needs_no_name() {
        run("dql", "INSERT INTO cars DOCUMENTS ({'_id':'1'})", "--database", "one");

        assertThat(run("dql", "--format", "json", "SELECT * FROM cars")).isEqualTo(ended(0, "{\"_id\":\"1\"}\n", ""));
        assertThat(run("check").out()).contains("the database one in");
    }

    @Test
    void a_folder_with_several_databases_names_the_choices() {
        List.of("one", "two").forEach(id -> run("dql", "SELECT * FROM cars", "--database", id));

        Ended ended = run("dql", "SELECT * FROM cars");

        assertThat(ended.code()).isEqualTo(2);
        assertThat(ended.err()).contains("has the databases one, two; name one with --database ID");
        assertThat(folder.resolve("data/demo")).doesNotExist();
    }

    @Test
    @Tag("slow")
    void the_commands_accept_the_persistence_directory_of_an_app() throws IOException {
        Path app = folder.resolve("ditto-shop");
        DittoConfig config =
                new DittoConfig.Builder("shop").persistenceDirectory(app).build();
        try (Ditto ditto = DittoFactory.create(config)) {
            ditto.store.execute("INSERT INTO cars DOCUMENTS ({'_id': 'red'})").close();
        }
        Files.delete(app.resolve("ibid_format"));
        assertThat(runIn(app, "check", "--salvage").out()).contains("the database shop", "is whole");
        assertThat(runIn(app, "dql", "SELECT * FROM cars").out()).contains("red");
        assertThat(runIn(folder, "dql", "SELECT * FROM cars", "--database", "shop")
                        .out())
                .contains("red");
        assertThat(runIn(folder, "check", "--database", "ditto-shop").code()).isZero();
        assertThat(runIn(app, "dql", "SELECT * FROM cars", "--database", "other")
                        .err())
                .contains("holds the database \"shop\", not \"other\"");
        assertThat(app).isDirectoryNotContaining("glob:**/{demo,shop,other}");

        String backup = folder.resolve("backup").toString();
        assertThat(runIn(app, "backup", backup).out()).startsWith("backed up shop");
        assertThat(runIn(app, "restore", backup).err()).contains(app + " already exists", "move it away");
        Files.move(app, folder.resolve("away"));
        assertThat(runIn(app, "restore", backup).code()).isZero();
        try (Ditto ditto = DittoFactory.create(config)) {
            assertThat(ditto.store.execute("SELECT * FROM cars").getItems()).hasSize(1);
        }
    }

    @Test
    void a_broken_statement_shows_its_place() {
        Ended ended = run("dql", "SELECT *, FROM cars");
        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.err())
                .startsWith("error: ")
                .contains("line 1, column 11")
                .endsWith("          ^\n");
    }

    @Test
    void an_export_holds_what_was_imported() throws IOException {
        Path cars = folder.resolve("cars.jsonl");
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 1100; i++) {
            lines.append("{\"_id\":").append(i).append(",\"big\":9007199254740993,\"deep\":{\"a\":[1.0,null]}}\n");
        }
        Files.writeString(cars, lines);
        assertThat(run("import", cars.toString(), "--collection", "cars").out())
                .startsWith("imported 1,100 documents into cars");
        Path copy = folder.resolve("copy.jsonl");
        assertThat(run("export", copy.toString(), "--collection", "cars").code())
                .isZero();
        assertThat(Files.readAllLines(copy)).containsExactlyInAnyOrderElementsOf(Files.readAllLines(cars));
    }

    @Test
    void an_export_tells_an_unknown_collection_from_an_empty_one() throws IOException {
        run("dql", "INSERT INTO cars DOCUMENTS ({'_id': 1})");
        run("dql", "DELETE FROM cars");
        Path copy = folder.resolve("copy.json");
        assertThat(run("export", copy.toString(), "--collection", "carz"))
                .isEqualTo(ended(1, "", "error: there is no collection carz\n"));
        assertThat(copy).doesNotExist();
        assertThat(run("export", copy.toString(), "--collection", "cars").code())
                .isZero();
        assertThat(copy).content().isEqualTo("[]\n");
    }

    @Test
    void a_csv_table_survives_a_round_trip() throws IOException {
        Path cars = folder.resolve("cars.csv");
        Files.writeString(cars, "_id,color,year\n1,red,1999\n2,\"a \"\"blue\"\" one\",\n");
        assertThat(run("import", cars.toString(), "--types", "--collection", "cars")
                        .out())
                .startsWith("imported 2 documents into cars");
        String table = "_id,color,year\r\n1,red,1999\r\n2,\"a \"\"blue\"\" one\",\r\n";
        assertThat(run("export", "-", "--format", "csv", "--collection", "cars").out())
                .isEqualTo(table);
        Path copy = folder.resolve("copy.csv");
        assertThat(run("export", copy.toString(), "--collection", "cars").code())
                .isZero();
        assertThat(Files.readString(copy)).isEqualTo("\uFEFF" + table);
        try (Stream<Path> files = Files.list(folder)) {
            assertThat(files.filter(file -> file.toString().contains("partial")))
                    .isEmpty();
        }
        Files.writeString(cars, "_id,color\n3,red\n4\n");
        Ended ended = run("import", cars.toString(), "--collection", "cars");
        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.err())
                .contains("cars.csv, line 3: here is 1 cell, but the header names 2", "Nothing was imported.");
    }

    @Test
    void a_second_import_names_what_exists_unless_told_to_skip_it() throws IOException {
        Path cars = folder.resolve("cars.json");
        Files.writeString(cars, "[{\"_id\":1},\n{\"_id\":2}]");
        assertThat(run("import", cars.toString(), "--collection", "cars").code())
                .isZero();
        Ended again = run("import", cars.toString(), "--collection", "cars");
        assertThat(again.code()).isEqualTo(1);
        assertThat(again.err()).startsWith("error: cars.json, line 1: the id 1 exists already in cars");
        Ended skipped = run("import", cars.toString(), "--collection", "cars", "--on-conflict", "nothing");
        assertThat(skipped.code()).isZero();
        assertThat(skipped.out()).startsWith("imported 0 documents into cars, 2 existed already");
    }

    @Test
    void an_id_that_comes_twice_in_a_file_is_a_conflict_however_near_the_two_are() throws IOException {
        Path cars = folder.resolve("cars.json");
        Files.writeString(cars, "[{\"_id\":1,\"a\":1},{\"_id\":2},{\"_id\":1,\"a\":2}]");
        assertThat(run("import", cars.toString(), "--collection", "kept", "--on-conflict", "nothing")
                        .out())
                .startsWith("imported 2 documents into kept, 1 existed already");
        assertThat(run("import", cars.toString(), "--collection", "updated", "--on-conflict", "update")
                        .code())
                .isZero();
        assertThat(run("dql", "--format", "json", "SELECT a FROM kept WHERE _id = 1")
                        .out())
                .isEqualTo("{\"a\":1}\n");
        assertThat(run("dql", "--format", "json", "SELECT a FROM updated WHERE _id = 1")
                        .out())
                .isEqualTo("{\"a\":2}\n");
    }

    @Test
    void invalid_json_is_refused_before_a_database_is_made() throws IOException {
        Path cars = folder.resolve("cars.jsonl");
        Files.writeString(cars, "{\"_id\":1}\n{\"_id\":2\n");
        Ended ended = run("import", cars.toString(), "--collection", "cars");
        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.err()).startsWith("error: cars.jsonl, line 2: Not JSON");
        assertThat(folder.resolve("data")).doesNotExist();
    }

    @Test
    void a_folder_without_a_database_is_not_made_by_a_reader() {
        for (String command : List.of("check", "status")) {
            Ended ended = run(command);
            assertThat(ended.code()).isEqualTo(1);
            assertThat(ended.err()).startsWith("error: there is no database demo in ");
        }
        assertThat(run("export", "x.json", "--collection", "c").code()).isEqualTo(1);
        assertThat(folder.resolve("data")).doesNotExist();
    }

    @Test
    void a_folder_whose_name_the_store_cannot_take_is_refused_before_anything_is_made() throws IOException {
        String smile = folder + "/\uD83D\uDE00";
        StringWriter err = new StringWriter();
        String[] dql = {"dql", "SELECT 1", "--data", smile};
        System.setProperty(StoreKind.PROPERTY, "rocksdb");
        try {
            int code = Main.run(new PrintWriter(new StringWriter()), new PrintWriter(err), dql);
            assertThat(code).isNotZero();
        } finally {
            System.clearProperty(StoreKind.PROPERTY);
        }
        assertThat(err.toString()).startsWith("error: ").contains(smile);
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void a_database_id_cannot_leave_the_folder() {
        assertThat(run("dql", "SELECT * FROM c", "--database", "../x").code()).isEqualTo(2);
    }

    @Test
    void the_status_of_a_folder_shows_what_is_stored() {
        run("dql", "INSERT INTO cars DOCUMENTS ({'_id':'1','color':'red'})");
        Ended ended = run("status");
        assertThat(ended.code()).isZero();
        assertThat(ended.out()).contains("1 collection\n", "0 peers\n", "0 subscriptions\n", " on disk\n");
        assertThat(run("status", "--format", "json").out())
                .contains("\"collections\":[{\"documents\":1,\"name\":\"cars\"}]");
    }

    @Test
    void a_whole_database_passes_the_check() {
        run("dql", "INSERT INTO cars DOCUMENTS ({'_id':'1','color':'red'})");
        Ended ended = run("check");
        assertThat(ended.code()).isZero();
        assertThat(ended.out()).endsWith(" is whole\n");
    }

    @ParameterizedTest
    @EnumSource(StoreKind.class)
    void a_flipped_bit_is_found(StoreKind store) throws IOException {
        DatabaseDirectory.lock(store.chosenIn(DatabaseOptions.peer(folder.resolve("data/demo"), "demo")))
                .close();
        run("dql", "INSERT INTO cars DOCUMENTS ({'color':'" + "red".repeat(500) + "'})");
        Path table;
        try (Stream<Path> files = Files.list(folder.resolve("data/demo/ditto_store"))) {
            table = files.filter(file -> file.toString().endsWith(store == StoreKind.ROCKSDB ? ".sst" : ".table"))
                    .findFirst()
                    .orElseThrow();
        }
        try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
            file.seek(40);
            int old = file.read();
            file.seek(40);
            file.write(old ^ 0x10);
        }
        Ended ended = run("check");
        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.err())
                .startsWith("error: ")
                .contains(
                        "ibid check --salvage --data " + folder.resolve("data").resolve("demo"));
        Ended salvaged = run("check", "--salvage");
        assertThat(salvaged.code()).isZero();
        assertThat(salvaged.out())
                .contains(table.getFileName().toString(), "ibid_damaged-1")
                .endsWith(" is whole\n");
        assertThat(run("check").code()).isZero();
        assertThat(StoreKind.of(folder.resolve("data/demo"))).isEqualTo(store);
    }

    @Test
    void a_salvage_leaves_a_whole_database_alone() {
        run("dql", "INSERT INTO cars DOCUMENTS ({'_id':'1'})");
        assertThat(run("check", "--salvage")).isEqualTo(run("check"));
        assertThat(folder.resolve("data/demo/ibid_damaged-1")).doesNotExist();
    }
}
