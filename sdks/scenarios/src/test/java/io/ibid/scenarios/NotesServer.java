package io.ibid.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The server of the guide's first page, at which the notes app of each platform's page is tried. */
public final class NotesServer implements AutoCloseable {
    private static final String SERVER_NOTE = "written at the server";

    private final Path folder;
    private final OpenDatabase database;
    private final Server server;

    /** A running app, into which the test types one note. */
    private record Terminal(Process process, Path screen, String note) {
        void awaitText(String text) {
            Wait.until(() -> Files.readString(screen), shown -> shown.contains(text) || !process.isAlive());
            assertThat(screen).content().contains(text);
        }
    }

    public NotesServer(Path folder) {
        this.folder = folder;
        database = OpenDatabase.open(DatabaseOptions.server(folder.resolve("server"), "notes"));
        server = Server.start(database, new ServerOptions("127.0.0.1", 0).developmentToken("PASTE_TOKEN"));
        database.sync().start(List.of(), List.of());
        count("INSERT INTO notes DOCUMENTS ({'author': 'office', 'text': '" + SERVER_NOTE + "'})");
    }

    /** Returns the source of an app, with this server's port. */
    public String withPort(String source) {
        assertThat(source).contains("127.0.0.1:4080");
        return source.replace("127.0.0.1:4080", "127.0.0.1:" + server.port());
    }

    /** Types a note into each app. Every app and the server must get all notes, and each app must end with its input. */
    public void assertSync(List<Command> apps) throws Exception {
        List<Terminal> terminals = new ArrayList<>();
        try {
            for (Command app : apps) {
                Terminal terminal = start(app);
                terminals.add(terminal);
                Writer keys = terminal.process().outputWriter(UTF_8);
                keys.append(terminal.note()).append('\n').flush();
                terminal.awaitText(SERVER_NOTE);
            }
            for (Terminal writer : terminals) {
                terminals.forEach(reader -> reader.awaitText(writer.note()));
                Wait.until(() -> count("SELECT * FROM notes WHERE text = '" + writer.note() + "'") == 1);
            }
            for (Terminal terminal : terminals) {
                terminal.process().getOutputStream().close();
                assertThat(terminal.process().waitFor())
                        .as(Files.readString(terminal.screen()))
                        .isZero();
            }
        } finally {
            terminals.forEach(terminal -> terminal.process().destroyForcibly());
        }
    }

    private Terminal start(Command app) throws IOException {
        Path screen = Files.createTempFile(folder, "screen", ".txt");
        Process process = app.with("IBID_LAN_INTERFACES", "none")
                .with("IBID_BLUETOOTH_ADAPTER", "none")
                .outputTo(screen)
                .start();
        return new Terminal(process, screen, "typed on " + screen.getFileName());
    }

    private int count(String statement) {
        return database.execute(
                statement,
                Value.Struct.EMPTY,
                ExecuteOptions.FLEXIBLE,
                execution -> execution.rest().size());
    }

    @Override
    public void close() {
        server.close();
        database.close();
    }
}
