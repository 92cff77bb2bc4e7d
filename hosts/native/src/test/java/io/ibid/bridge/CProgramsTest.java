package io.ibid.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.GuideTabs;
import io.ibid.testkit.NativeLibrary;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds and runs the C code of the guide and the example as their pages say, and checks the style of all C code. */
@Tag("slow")
class CProgramsTest {
    private static final Path GUIDE = Checkout.ROOT.resolve("docs/guide/c.md");
    private static final Path EXAMPLE = Checkout.ROOT.resolve("examples/c");

    private static final String JANSSON = "/usr/include/jansson.h";

    @TempDir
    private Path folder;

    private static List<String> blocks(Path page, String language) throws IOException {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(Files.readString(page))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Runs a page's first call of the compiler, with all warnings and the sanitizers. */
    private void build(Path page) throws Exception {
        Programs.require("cc");
        Programs.require("pkg-config");
        Programs.requireFile(JANSSON);
        String command = blocks(page, "sh").stream()
                .flatMap(String::lines)
                .filter(line -> line.startsWith("cc "))
                .findFirst()
                .orElseThrow();
        Command.shell(command + " -Wall -Wextra -Werror -fsanitize=address,undefined")
                .with(NativeLibrary.variables())
                .in(folder)
                .output();
    }

    @Test
    void theProgramOfTheGuidePrintsWhatItsCommentsSay() throws Exception {
        String source = programWithSnippets();
        Files.writeString(folder.resolve("cars.c"), source);
        Files.writeString(folder.resolve("cat.jpg"), "pixels");
        build(GUIDE);
        List<String> promised = Pattern.compile("// (.*)")
                .matcher(source)
                .results()
                .map(comment -> comment.group(1))
                .toList();
        assertThat(promised).hasSize(3);
        assertThat(CPrograms.command(folder.resolve("cars")).in(folder).output().lines())
                .containsSubsequence(promised)
                .contains("buy milk", "0 open tasks", "The order is not delivered: waiting");
        assertThat(folder.resolve("copy.jpg")).hasContent("pixels");
    }

    @Test
    @Tag("long")
    void theShippedFolderRunsElsewhereWithoutTheBuildAndTheArchive() throws Exception {
        Programs.requireFile(JANSSON);
        Path build = Files.createDirectory(folder.resolve("build"));
        Path archive = Files.createDirectory(build.resolve("ibid-native"));
        Path library = NativeLibrary.folder();
        Command.of("cp", "-r", library.resolve("include"), library.resolve("lib"), archive)
                .output();
        Path licenses = NativeLibrary.isImage() ? library : CPrograms.MODULE.resolve("image/archive");
        Command.of("cp", "-r", licenses.resolve("licenses"), archive).output();
        Files.writeString(build.resolve("cars.c"), blocks(GUIDE, "c").getFirst());
        String script = blocks(GUIDE, "sh").stream()
                .filter(block -> block.contains("$ORIGIN"))
                .findFirst()
                .orElseThrow();
        Command.shell("set -e\n" + script)
                .with("PKG_CONFIG_PATH", archive.resolve("lib/pkgconfig"))
                .in(build)
                .output();

        Path shipped = Files.move(build.resolve("cars-app"), folder.resolve("another machine"));
        Command.of("rm", "-r", build).output();
        assertThat(Command.of("readelf", "--dynamic", shipped.resolve("cars")).output())
                .doesNotContain(folder.toString(), "jansson");
        assertThat(Command.of(shipped.resolve("cars"))
                        .withoutVariables()
                        .in(folder)
                        .output())
                .contains("cars: 1");
    }

    /**
     * The tabs run before the database closes, and the guide's test afterwards. Those that need a server or a key are
     * only compiled.
     */
    private static String programWithSnippets() throws IOException {
        StringBuilder snippets = new StringBuilder("const char *key = \"\", *shared_key = \"\";\n");
        for (String snippet : GuideTabs.snippets("c")) {
            boolean isSkipped = snippet.contains("auth.login") || snippet.contains("database.open");
            snippets.append(isSkipped ? "if (0) " : "").append("{\n" + snippet + "}\n");
        }
        String close = "run(\"database.close\", json_object());";
        String test = GuideTabs.test("c").replace("/tmp/", "");
        return "static const char *current_token(void) { return \"ann\"; }\n"
                + blocks(GUIDE, "c").getFirst().replace(close, snippets + close + test);
    }

    @Test
    @Tag("long")
    void twoTerminalsShareTheTasks() throws Exception {
        Files.copy(EXAMPLE.resolve("tasks.c"), folder.resolve("tasks.c"));
        build(EXAMPLE.resolve("README.md"));
        int port = FreePort.choose();
        try (Terminal ann = new Terminal("ann", "--listen", port)) {
            ann.await("(nothing to do)");
            ann.type("add \"oat\" milk");
            try (Terminal bob = new Terminal("bob", "--connect", port)) {
                bob.await("1 [ ] \"oat\" milk");
                bob.type("done 2");
                bob.type("done 1");
                ann.await("1 [x] \"oat\" milk");
                bob.await("there is no task 2");
                bob.quit();
            }
            ann.quit();
        }
    }

    private final class Terminal implements AutoCloseable {
        private final Path screen;
        private final Process process;

        Terminal(String name, String option, int port) throws Exception {
            screen = folder.resolve(name + ".txt");
            process = CPrograms.command(folder.resolve("tasks"))
                    .arguments("--data", folder.resolve(name), option, port)
                    .outputTo(screen)
                    .start();
        }

        void type(String line) throws IOException {
            process.getOutputStream().write((line + "\n").getBytes(UTF_8));
            process.getOutputStream().flush();
        }

        void await(String text) throws IOException {
            Wait.until(() -> !process.isAlive() || Files.readString(screen).contains(text));
            assertThat(screen).content(UTF_8).contains(text);
        }

        void quit() throws Exception {
            type("quit");
            assertThat(process.waitFor()).as(Files.readString(screen)).isZero();
        }

        @Override
        public void close() {
            process.destroyForcibly().onExit().join();
        }
    }

    private static Object[] sources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (Path root : List.of(
                CPrograms.MODULE.resolve("include"),
                CPrograms.MODULE.resolve("src"),
                CPrograms.MODULE.resolve("linked"),
                EXAMPLE)) {
            try (Stream<Path> files = Files.walk(root)) {
                files.filter(file -> file.toString().matches(".*\\.[ch]")).forEach(sources::add);
            }
        }
        assertThat(sources).hasSizeGreaterThan(5);
        return sources.toArray();
    }

    @Test
    void theCodeIsFormatted() throws Exception {
        Command.of(Programs.require("clang-format"), "--dry-run", "--Werror")
                .arguments(sources())
                .output();
    }

    @Test
    void cppcheckFindsNothing() throws Exception {
        Command.of(Programs.require("cppcheck"), "--quiet", "--error-exitcode=1", "--inline-suppr", "--language=c")
                .arguments("--enable=warning,style,performance", "--library=posix", "--library=gnu")
                .arguments("--suppress=constParameter") // it ignores that the type of a callback is fixed
                .arguments("-Dnullptr=NULL") // it knows no C23
                .arguments("-DIBID_RUNTIME_ID=\"\"", "-D__ELF__", "-D__linux__", "-DJNIEXPORT=", "-DJNICALL=")
                .arguments("-I", CPrograms.MODULE.resolve("include"), "-I", CPrograms.MODULE.resolve("src/main/c"))
                .arguments(Stream.of(sources())
                        .filter(file -> file.toString().endsWith(".c"))
                        .toArray())
                .output();
    }
}
