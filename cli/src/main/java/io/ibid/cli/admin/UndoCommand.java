package io.ibid.cli.admin;

import io.ibid.cli.client.ApiClient;
import io.ibid.cli.terminal.Console;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.transfer.client.Cancellation;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ./ibid undo}: takes a mistaken DELETE or UPDATE back in a running server. */
@Command(
        name = "undo",
        description = {
            "Take back a mistaken DELETE or UPDATE in a running server that has an archive. It needs an admin key.",
            "It lists the commits of a span and what it would change. Only --apply writes. Edits of devices still count."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid undo --from 2026-03-02T09:30:00Z --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid undo --from 1207 --to 1207 --apply --url http://127.0.0.1:4080 --api-key KEY"
        })
public final class UndoCommand extends ResourceCommand {
    private static final String EVENT = "data: ";

    @Option(
            names = "--from",
            required = true,
            paramLabel = "TIME|COMMIT",
            description =
                    "The first commit of the span, or a time before it with a zone, such as 2026-03-02T09:30:00Z.")
    private String from;

    @Option(
            names = "--to",
            paramLabel = "TIME|COMMIT",
            description =
                    "The last commit of the span, or a time after it. --apply needs it. Default: the newest commit.")
    private @Nullable String to;

    @Option(
            names = "--collection",
            paramLabel = "NAME",
            description = "Undo only in this collection. Repeatable. Default: all that no set of a permission reads.")
    private List<String> collections = new ArrayList<>();

    @Option(
            names = "--origin",
            paramLabel = "ORIGIN",
            description = "Whose commits are mistaken, if the span has several origins: server, connector, a device as"
                    + " the list names it, or all. Repeatable.")
    private List<String> origins = new ArrayList<>();

    @Option(
            names = "--erased-attachments",
            paramLabel = "restore|omit",
            description = "Whether to bring back the attachments whose data the server has erased since.")
    private @Nullable String erased;

    @Option(
            names = "--force",
            paramLabel = "NAME",
            description =
                    "Undo in this connected collection although its rows may not return as they were. Repeatable.")
    private List<String> forced = new ArrayList<>();

    @Option(names = "--apply", description = "Write the changes. Default: only show them.")
    private boolean isApplied;

    @Option(names = "--database", paramLabel = "ID", description = "The database id. Default: the server's database.")
    private @Nullable String database;

    @Override
    void checkOptions() {
        if (isApplied && to == null) {
            throw CommandFailure.usage("--apply needs --to, or it would take back all later writes too");
        }
        if (erased != null && !List.of("restore", "omit").contains(erased)) {
            throw CommandFailure.usage("--erased-attachments must be restore or omit");
        }
    }

    @Override
    @Nullable
    String database() {
        return database;
    }

    @Override
    void run(ApiClient api) {
        HttpResponse<InputStream> response = api.send(
                api.request("undo")
                        .header("Content-Type", "application/json")
                        .header("Accept", "text/event-stream")
                        .POST(HttpRequest.BodyPublishers.ofString(Json.write(request()))),
                new Cancellation());
        if (response.statusCode() != 200) {
            throw api.rejection(response);
        }
        Value.Struct report = awaitReport(response.body());
        UndoReport shown = new UndoReport(report);
        print(report, shown.text());
        String failure = shown.failure();
        if (failure != null) {
            throw CommandFailure.failure(failure);
        }
    }

    private Value.Struct request() {
        return Value.Struct.builder()
                .put("from", point(from))
                .put("to", to == null ? Value.NULL : point(to))
                .put("collections", texts(collections))
                .put("origins", texts(origins))
                .put("force", texts(forced))
                .put("erasedAttachments", textOrNull(erased))
                .put("apply", Value.of(isApplied))
                .build();
    }

    private static Value point(String text) {
        return text.matches("[0-9]{1,18}") ? Value.of(Long.parseLong(text)) : Value.of(text);
    }

    private static Value texts(List<String> texts) {
        return new Value.Array(texts.stream().<Value>map(Value::of).toList());
    }

    private Value.Struct awaitReport(InputStream body) {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!line.startsWith(EVENT)
                        || !(Json.parse(line.substring(EVENT.length())) instanceof Value.Struct event)) {
                    continue;
                }
                if (event.get("report") instanceof Value.Struct report) {
                    return report;
                }
                if (event.get("error") instanceof Value.Struct error) {
                    throw CommandFailure.failure(UndoReport.lines(error, "description"));
                }
                if (event.get("progress") instanceof Value.Struct progress) {
                    long documents = UndoReport.number(progress, "documents");
                    showProgress(UndoReport.text(progress, "phase")
                            + (documents == 0 ? "" : ": " + Count.of(documents, "document")));
                }
            }
            throw interrupted("the response has ended");
        } catch (IOException | MalformedException e) {
            throw interrupted(Objects.requireNonNullElse(e.getMessage(), e.toString()));
        } finally {
            showProgress("");
        }
    }

    private CommandFailure interrupted(String cause) {
        return CommandFailure.failure("the connection broke before the undo had ended (" + cause + ")"
                + (isApplied ? ". Run the same command again to finish it" : ""));
    }

    private void showProgress(String text) {
        if (Console.showsProgress()) {
            err().print("\r\u001b[K" + text);
            err().flush();
        }
    }
}
