package io.ibid.cli.admin;

import io.ibid.cli.client.ApiClient;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ./ibid attachments}: lists and erases the attachments that no document refers to. */
@Command(
        name = "attachments",
        description = {
            "List or erase the attachments of a running server that no document refers to. It needs an admin key.",
            "The server erases them by itself after attachment_grace_seconds. Erasing cannot be undone."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid attachments list --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid attachments erase --unreferenced --url http://127.0.0.1:4080 --api-key KEY"
        })
public final class AttachmentsCommand extends ResourceCommand {
    private static final String UNREFERENCED = "unreferenced-attachments";

    /** The command's actions. */
    enum Action {
        LIST,
        ERASE
    }

    @Parameters(index = "0", paramLabel = "list|erase", description = "What to do.")
    private Action action;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "ID",
            description = "The attachment to erase: the id in its token.")
    private @Nullable String id;

    @Option(
            names = "--unreferenced",
            description =
                    "Erase all that no document refers to, except uploads of the last hour that still await their document.")
    private boolean all;

    @Option(names = "--database", paramLabel = "ID", description = "The database id. Default: the server's database.")
    private @Nullable String database;

    @Override
    void checkOptions() {
        if (action == Action.LIST && id != null) {
            throw CommandFailure.usage("attachments list takes no id");
        }
        if (action == Action.ERASE && all == (id != null)) {
            throw CommandFailure.usage("attachments erase needs either the id of an attachment or --unreferenced");
        }
    }

    @Override
    @Nullable
    String database() {
        return database;
    }

    @Override
    void run(ApiClient api) {
        if (action == Action.LIST) {
            list(api);
        } else if (id == null) {
            eraseAll(api);
        } else {
            Value.Struct erased = api.call("DELETE", "attachments/" + ApiClient.segment(id), null);
            print(erased, "erased the attachment " + id + " (" + Count.bytes(number(erased, "len")) + ")");
        }
    }

    private void list(ApiClient api) {
        List<Value> rows = new ArrayList<>();
        Value next = Value.of("");
        while (next instanceof Value.Text(String after)) {
            Value.Struct page = api.call("GET", UNREFERENCED + "?after=" + ApiClient.segment(after), null);
            if (page.get("attachments") instanceof Value.Array(List<Value> attachments)) {
                rows.addAll(attachments);
            }
            next = page.get("next");
        }
        printList(new Value.Array(rows), List.of("id", "len", "since"));
    }

    private void eraseAll(ApiClient api) {
        Value.Struct result = api.call("DELETE", UNREFERENCED, null);
        long kept = number(result, "kept");
        print(
                result,
                "erased " + Count.of(number(result, "erased"), "attachment") + " ("
                        + Count.bytes(number(result, "bytes")) + ")"
                        + (kept == 0 ? "" : "; kept " + Count.number(kept) + " that are in use or were just uploaded"));
    }

    private static long number(Value.Struct fields, String name) {
        return fields.get(name) instanceof Value.Int(long number) ? number : 0;
    }
}
