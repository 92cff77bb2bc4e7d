package io.ibid.bridge.image;

import static io.ibid.bridge.image.CallsProgram.execute;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jna.Function;
import com.sun.jna.Pointer;
import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoEncryptionKey;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResultItem;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files of the archive, on other processors and beside other runtimes. */
@Tag("long")
class ImageLibraryTest {
    private static final byte[] KEY = "a key of exactly thirty-two byte".getBytes(UTF_8);
    private static final String INSERT = execute("INSERT INTO cars DOCUMENTS ({'_id': 'of the image'})");
    private static final String SELECT = execute("SELECT * FROM cars ORDER BY _id");

    private static Path archive;
    private static Path library;
    private static Path calls;

    @TempDir
    private Path folder;

    @BeforeAll
    static void moveArchive(@TempDir Path home) throws Exception {
        archive = home.resolve("another place");
        Command.of("cp", "-r", CallsProgram.archive(), archive).output();
        library = archive.resolve("lib/libibid.so");
        calls = CallsProgram.build(archive, home);
    }

    private String run(Command program, String requests) throws Exception {
        return program.withoutVariables().in(folder).reading(requests).output();
    }

    @Test
    void the_library_exports_only_its_header() throws Exception {
        String header = Files.readString(archive.resolve("include/ibid.h"));
        assertThat(Command.of("nm", "-D", "--defined-only", "--format=just-symbols", library)
                        .output()
                        .lines())
                .contains("ibid_call")
                .allMatch(name -> name.equals("JNI_OnLoad") || header.contains(" " + name + "("));
    }

    @Test
    void the_library_is_linked_to_load_safely_in_any_process() throws Exception {
        String headers = Command.of("readelf", "--wide", "--segments", "--dynamic", library)
                .output();
        assertThat(headers).contains("NODELETE").containsPattern("GNU_STACK .* RW ");
        assertThat(headers).doesNotContain("RWE", "TEXTREL", "RPATH", "RUNPATH");
        assertThat(headers.lines().filter(line -> line.contains("(NEEDED)")))
                .allMatch(line -> line.matches(".*\\[(lib(c|m|dl|rt|pthread|z)\\.so|ld-linux).*"));
    }

    /** Each of these creates a descriptor that children inherit, or changes the process. */
    @Test
    void the_library_calls_no_function_that_must_be_redirected() throws Exception {
        String names =
                "accept creat creat64 dup dup2 epoll_create inotify_init mkstemp mkstemp64 pipe tmpfile tmpfile64"
                        + " fork vfork posix_spawn popen system pthread_kill setrlimit setrlimit64 sigaltstack prctl"
                        + " putenv setenv umask";
        assertThat(Command.of("nm", "-D", "--undefined-only", "--format=just-symbols", library)
                        .output()
                        .lines()
                        .map(symbol -> symbol.replaceFirst("@.*", "")))
                .contains("getrandom")
                .doesNotContain(names.split(" "));
    }

    @Test
    void the_symbols_belong_to_the_library() throws Exception {
        Path symbols = Path.of(CallsProgram.archive() + ".symbols", "libibid.so.debug");
        assertThat(buildId(symbols)).isEqualTo(buildId(library));
        assertThat(Command.of("readelf", "--string-dump=.gnu_debuglink", library)
                        .output())
                .contains("libibid.so.debug");
        assertThat(Command.of("nm", symbols).output()).contains(" t CallQueue_", " t runtime_open64");
        assertThat(Command.of("readelf", "--sections", library).output()).doesNotContain(".symtab");
    }

    private static String buildId(Path file) throws Exception {
        return Command.of("readelf", "--notes", file)
                .output()
                .lines()
                .filter(line -> line.contains("Build ID"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void the_library_has_no_simulator_and_no_path_of_the_building_machine() throws Exception {
        String bytes = Files.readString(library, ISO_8859_1);
        List<String> absent = List.of("io.ibid.simulation", Checkout.ROOT + "/", Command.JDK + "/", "/ibid/native/");
        assertThat(absent).noneMatch(bytes::contains);
    }

    @Test
    void the_archive_has_its_licences_and_names_its_glibc() throws Exception {
        assertThat(archive.resolve("README.md")).content().containsPattern("glibc 2\\.\\d+ or newer");
        assertThat(archive.resolve("licenses/openjdk/LICENSE")).content().contains("CLASSPATH");
        assertThat(archive.resolve("licenses").toFile().list())
                .contains("Apache-2.0.txt", "BSD-3-Clause.txt", "MIT.txt", "UPL-1.0.txt");
    }

    @Test
    void cmake_finds_the_library() throws Exception {
        Files.writeString(folder.resolve("CMakeLists.txt"), """
                cmake_minimum_required(VERSION 4.4)
                project(calls C)
                find_package(ibid 0.4 CONFIG REQUIRED)
                add_executable(calls "%s")
                target_link_libraries(calls PRIVATE ibid::ibid)
                """.formatted(CallsProgram.SOURCE));
        Path cmake = Programs.require("cmake");
        Command.of(cmake, "-DCMAKE_PREFIX_PATH=" + archive, ".").in(folder).output();
        Command.of(cmake, "--build", ".").in(folder).output();
        assertThat(run(
                        Command.of(folder.resolve("calls")),
                        CallsProgram.open(Path.of("relative"), "") + INSERT + SELECT))
                .contains("/relative", "{\"_id\":\"of the image\"}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_jvm_and_the_image_open_each_others_folders(boolean isEncrypted) throws Exception {
        Path data = folder.resolve("data");
        String open = isEncrypted ? CallsProgram.openEncrypted(data, KEY) : CallsProgram.open(data, "");
        run(Command.of(calls), open + INSERT);
        assertThat(addAndListOnJvm(data, isEncrypted)).hasSize(2);
        assertThat(run(Command.of(calls), open + SELECT))
                .contains("{\"_id\":\"of the JVM\"},{\"_id\":\"of the image\"}");
    }

    private static List<String> addAndListOnJvm(Path data, boolean isEncrypted) {
        DittoConfig config = new DittoConfig.Builder(CallsProgram.DATABASE)
                .persistenceDirectory(data)
                .encryptionKey(isEncrypted ? DittoEncryptionKey.raw(KEY) : null)
                .build();
        try (Ditto ditto = DittoFactory.create(config)) {
            ditto.getStore()
                    .execute("INSERT INTO cars DOCUMENTS ({'_id': 'of the JVM'})")
                    .toCompletableFuture()
                    .join();
            return ditto.getStore().executeRaw("SELECT * FROM cars").toCompletableFuture().join().getItems().stream()
                    .map(DittoQueryResultItem::getJsonString)
                    .toList();
        }
    }

    @Test
    void a_processor_of_2008_writes_an_encrypted_folder() throws Exception {
        Path data = folder.resolve("data");
        run(onProcessor("Nehalem"), CallsProgram.openEncrypted(data, KEY) + INSERT);
        assertThat(addAndListOnJvm(data, true)).contains("{\"_id\":\"of the image\"}");
    }

    @Test
    void an_older_processor_gets_a_message() throws Exception {
        Command.Result result = onProcessor("core2duo").reading("").run();
        assertThat(result.code()).isOne();
        assertThat(result.output()).contains("\"code\"", "x86-64-v2");
    }

    private static Command onProcessor(String model) {
        return Command.of(Programs.require("qemu-x86_64"), "-cpu", model, calls);
    }

    /** Preloading puts the library's symbols, and those of the system's zlib, before all others. */
    @Test
    void the_library_runs_beside_a_jvm_and_a_zlib() throws Exception {
        Path preloaded = Files.createSymbolicLink(folder.resolve("libibid.so"), library);
        assertThat(Command.java(Neighbour.class, "--enable-native-access=ALL-UNNAMED")
                        .arguments(preloaded, folder)
                        .with("LD_PRELOAD", preloaded + ":libz.so.1")
                        .output())
                .contains("the JVM has 2 cars");
    }

    /** Has the library write a folder and a gzipped file, and then reads both with the JVM's own native code. */
    static final class Neighbour {
        private Neighbour() {}

        public static void main(String[] arguments) throws Exception {
            Path data = Path.of(arguments[1], "data");
            Path logs = Path.of(arguments[1], "logs.gz");
            long[] queue = new long[1];
            Function.getFunction(arguments[0], "ibid_queue_open").invokeInt(new Object[] {queue, Pointer.NULL});
            String requests =
                    CallsProgram.open(data, "") + INSERT + "log.export {\"path\": \"" + logs + "\"}\ndatabase.close {}";
            for (String line : requests.lines().toList()) {
                String[] parts = line.split(" ", 2);
                Object[] call = {queue[0], parts[0], parts[1], (long) parts[1].length(), Pointer.NULL};
                assertThat(Function.getFunction(arguments[0], "ibid_call").invokeInt(call))
                        .as(line)
                        .isZero();
            }
            try (InputStream unzipped = new GZIPInputStream(Files.newInputStream(logs))) {
                unzipped.readAllBytes();
            }
            System.out.println("the JVM has " + addAndListOnJvm(data, false).size() + " cars");
        }
    }
}
