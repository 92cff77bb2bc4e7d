package io.ibid.scenarios.python;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.scenarios.GuidePage;
import io.ibid.scenarios.NotesServer;
import io.ibid.scenarios.ShopServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
final class PythonGuideTest {
    private static final GuidePage GUIDE = GuidePage.of("python");

    /** The start of a program that takes a server's URL. The snippets continue its function. */
    private static final String SNIPPETS_HEAD = """
            import asyncio
            import sys

            from ibid import Ditto, DittoConfig, DittoConfigConnect

            key = bytes(range(32))

            def current_token() -> str:
                return "manager"

            async def main() -> None:
                ditto = await Ditto.open(DittoConfig("shop", DittoConfigConnect.server(sys.argv[1])))
                ditto.auth.expiration_handler = lambda ditto, _: ditto.auth.login(current_token(), "staff")
                ditto.sync.start()
            """;

    /** The snippet that joins a mesh would use the LAN, so only its types are checked. */
    private static final String NEVER_CALLED = "async def join_mesh(shared_key: str) -> None:\n";

    private final PythonSdk sdk = new PythonSdk();

    @TempDir
    Path folder;

    @Test
    void two_apps_sync_after_the_installation() throws Exception {
        PythonApp app = PythonApp.createIn(folder);
        try (NotesServer server = new NotesServer(folder)) {
            Files.writeString(
                    app.folder().resolve("main.py"),
                    server.withPort(GUIDE.blocks("python").getFirst()));
            server.assertSync(GUIDE.starts().stream()
                    .map(start -> app.shell("exec " + start))
                    .toList());
        }
    }

    @Test
    void the_snippets_form_a_valid_program_in_their_order() throws Exception {
        Path notes = Files.writeString(
                folder.resolve("notes.py"), GUIDE.blocks("python").getFirst());
        String body = GUIDE.snippetsWithTest("python", 1).stream()
                .map(code -> code.contains("shared_key") ? NEVER_CALLED + code.indent(4) : code)
                .collect(joining("\n"))
                .indent(4);
        Path snippets =
                Files.writeString(folder.resolve("snippets.py"), SNIPPETS_HEAD + body + "asyncio.run(main())\n");
        Files.writeString(folder.resolve("cat.jpg"), "a photo");

        try (ShopServer server = ShopServer.withoutTls(folder)) {
            server.execute("INSERT INTO takings DOCUMENTS ({'shop': 'west', 'cents': 990})", Map.of());
            assertThat(sdk.python(snippets, server.url()).in(folder).output())
                    .containsSubsequence("west", "990", "FORM", "buy milk", "The server has the order");
            assertThat(server.execute("SELECT dish FROM orders", Map.of())).containsExactly(Map.of("dish", "soup"));
            assertThat(server.execute("SELECT title FROM archive", Map.of()))
                    .containsExactly(Map.of("title", "buy oat milk"));
        }
        assertThat(folder.resolve("copy.jpg")).hasContent("a photo");
        sdk.python("-m", "mypy", "--strict", notes, snippets).output();
    }
}
