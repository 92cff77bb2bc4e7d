package io.ibid.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The references that {@code dev/site/api.sh} builds. */
@Reads({"dev/site", "docs/reference/api.md", "hosts/native/include", "sdks"})
class ApiReferencesTest {
    private static final Path SCRIPT = Checkout.ROOT.resolve("dev/site/api.sh");
    private static final Pattern REMOTE_RESOURCE =
            Pattern.compile("(<(script|img|link)\\b[^>]*(src|href)=|@import |url\\()[\"']?(https?:)?//[^\"')]*");

    @TempDir
    private Path folder;

    @Tag("long")
    @Timeout(900)
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            javascript        | node26  | classes/index.Store.html                     | registerObserver  | ResultReader
            kotlin            | mvn     | ibid-kotlin-sdk/io.ibid.kotlin/index.html    | DittoKeystore     | io.ibid.android
            java              | mvn     | io/ibid/legacy/package-summary.html          | The same in DQL   | io/ibid/peer
            python            | python3 | ibid.html                                    | register_observer | _native
            dart              | dart    | ibid/Store-class.html                        | registerObserver  | RadioAdapter
            flutter           | flutter | ibid_flutter/DittoProvider-class.html        | createElement     | LiveSnapshot
            swift             | swift   | data/documentation/ibidswift/dittostore.json | registerObserver  | cborreader
            csharp            | docfx   | IbidSDK.Store.DittoStore.html                | RegisterObserver  | IbidSDK.Internal
            go                | go      | index.html                                   | RegisterObserver  | driver
            rust              | cargo   | ibid/store/struct.Store.html                 | register_observer | ibid/ffi/
            cpp               | doxygen | classditto_1_1Store.html                     | register_observer | client_8h
            c                 | doxygen | ibid_8h.html                                 | Frees the data    | _8c.html
            """)
    void a_reference_shows_only_the_public_api(
            String sdk, String program, String page, String text, String internalPath) throws Exception {
        String output = api(sdk).output();
        Path reference = Programs.require(
                program, Optional.of(folder.resolve(sdk)).filter(built -> !output.contains("is left out")));

        assertThat(folder.resolve("index.html")).content().contains(sdk + "/index.html");
        assertThat(reference.resolve(page)).content().contains(text);
        for (Path file : files(reference)) {
            String path = reference.relativize(file).toString();
            assertThat(path).doesNotContain(internalPath).doesNotContainPattern("[:<>\"|?*]");
            if (path.endsWith(".html") || path.endsWith(".css")) {
                assertThat(REMOTE_RESOURCE
                                .matcher(Files.readString(file))
                                .results()
                                .map(found -> found.group()))
                        .as(path)
                        .isEmpty();
            }
        }
    }

    @Test
    void an_sdk_whose_tool_is_too_old_is_left_out_by_name(@TempDir Path programs) throws Exception {
        Path go = Files.writeString(programs.resolve("go"), "#!/bin/sh\necho go version go1.9.7 linux/amd64\n");
        assertThat(go.toFile().setExecutable(true)).isTrue();

        assertThat(api("go")
                        .with("PATH", programs + ":" + System.getenv("PATH"))
                        .output())
                .contains("the API reference of go is left out, because it needs Go 1.27");
        assertThat(folder.resolve("index.html")).content().doesNotContain("go/");
    }

    @Test
    void a_failing_tool_fails_the_script_with_its_output(@TempDir Path programs) throws Exception {
        Path go = Files.writeString(
                programs.resolve("go"),
                "#!/bin/sh\n[ $1 = version ] && exec echo go1.27\necho no such package >&2\nexit 3\n");
        assertThat(go.toFile().setExecutable(true)).isTrue();

        Command.Result result =
                api("go").with("PATH", programs + ":" + System.getenv("PATH")).run();

        assertThat(result.code()).isEqualTo(1);
        assertThat(result.output()).contains("no such package", "the API reference of go could not be built");
    }

    @Test
    void a_folder_with_other_files_is_rejected() throws Exception {
        Path own = Files.writeString(folder.resolve("go"), "mine");

        assertThat(api("go").run().output()).contains("name a new or an empty folder");
        assertThat(own).hasContent("mine");
    }

    @Test
    void an_unknown_sdk_is_rejected_with_the_names_that_the_manual_lists() throws Exception {
        List<String> listed = Pattern.compile("`api/([\\w-]+)/`")
                .matcher(Files.readString(Checkout.ROOT.resolve("docs/reference/api.md")))
                .results()
                .map(found -> found.group(1))
                .toList();

        Command.Result result = api("cobol").run();

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.output()).endsWith("one of: " + String.join(" ", listed) + "\n");
    }

    @Test
    @Tag("slow")
    void the_script_passes_shellcheck() throws Exception {
        assertThat(Command.of(Programs.require("shellcheck"), SCRIPT).output()).isEmpty();
    }

    private Command api(String sdk) {
        return Command.of(SCRIPT, folder, sdk).with("JAVA_HOME", Command.JDK);
    }

    private static List<Path> files(Path reference) throws IOException {
        try (Stream<Path> paths = Files.walk(reference)) {
            return paths.filter(Files::isRegularFile).toList();
        }
    }
}
