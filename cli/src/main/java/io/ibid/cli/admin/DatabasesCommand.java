package io.ibid.cli.admin;

import io.ibid.cli.client.ApiClient;
import io.ibid.cli.terminal.Console;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Printable;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ./ibid databases}: creates, lists, drops and recovers the databases of a server. */
@Command(
        name = "databases",
        description = {
            "Create, list, drop or recover the databases of a running server. It needs the operator key: serve's --api-key, or the generated one.",
            "Dropping a database disconnects its devices and deletes its documents, attachments and keys for good.",
            "A cluster halts a database whose log has lost records. recover continues it with the history that --keep names, and every server sets its former store aside."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid databases create shop --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid dql --url http://127.0.0.1:4080/shop --api-key KEY 'SELECT * FROM orders'",
            "  ./ibid databases list --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid databases drop shop --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid databases recover shop --keep replica --url http://127.0.0.1:4080 --api-key KEY"
        })
public final class DatabasesCommand extends ResourceCommand {
    /** The command's actions. */
    enum Action {
        CREATE,
        LIST,
        DROP,
        RECOVER
    }

    /** The history with which a halted database continues. */
    enum Keep {
        REPLICA,
        LOG
    }

    @Parameters(index = "0", paramLabel = "create|list|drop|recover", description = "What to do.")
    private Action action;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "ID",
            description = "The database: 1 to 64 letters, digits, _ and -.")
    private @Nullable String id;

    @Option(
            names = "--keep",
            paramLabel = "replica|log",
            description = "For recover: the store of the server at --url, or what is left of the log.")
    private @Nullable Keep keep;

    @Option(
            names = "--restore",
            description = "For create: use the id of a dropped database, whose devices then send their copies to it.")
    private boolean restores;

    @Override
    void checkOptions() {
        if (restores && action != Action.CREATE) {
            throw CommandFailure.usage("--restore can only be used with databases create");
        }
        if ((action == Action.RECOVER) != (keep != null)) {
            throw CommandFailure.usage(
                    "databases recover needs --keep replica or --keep log, and no other action takes it");
        }
        if (action == Action.LIST && id != null) {
            throw CommandFailure.usage("databases list takes no id");
        }
    }

    @Override
    @Nullable
    String database() {
        return null;
    }

    @Override
    void run(ApiClient api) {
        switch (action) {
            case CREATE -> report("created", api.call("POST", "databases", request()));
            case LIST -> printList(api.call("GET", "databases", null).get("databases"), List.of("id", "main"));
            case DROP -> report("dropped", api.call("DELETE", "databases/" + ApiClient.segment(id()), null));
            case RECOVER -> {
                report("recovered", api.call("POST", "databases/" + ApiClient.segment(id()) + "/recover", decision()));
                Console.warning(
                        err(),
                        "removals of memberships may be lost with the other history; if permissions have sets, repeat the latest removals");
            }
        }
    }

    private Value.Struct request() {
        Value.Struct request = Value.Struct.builder().put("id", Value.of(id())).build();
        return restores ? request.with("restore", Value.TRUE) : request;
    }

    private Value.Struct decision() {
        return Value.Struct.builder()
                .put("keep", Value.of(keep == Keep.LOG ? "log" : "replica"))
                .build();
    }

    private String id() {
        if (id == null) {
            throw CommandFailure.usage("name the database to create, drop or recover, as in: databases create shop");
        }
        return id;
    }

    private void report(String verb, Value.Struct database) {
        Value warning = database.get("warning");
        print(
                database,
                verb + " the database " + Printable.json(database.get("id"))
                        + (warning instanceof Value.Text ? "; warning: " + Printable.json(warning) : ""));
    }
}
