package io.ibid.cli.admin;

import io.ibid.cli.client.ApiClient;
import io.ibid.cli.options.TrafficOptions;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ./ibid feeds}: manages the change feeds of a database. */
@Command(
        name = "feeds",
        description = {
            "Send the changes of a database to a webhook or a Kafka topic, and see how far each feed is behind.",
            "It needs a running server or peer, and a key of the role admin. update changes a feed's sink, and keeps its pending events.",
            "skip gives up the one event at which a feed fails. hosts shows where feeds may send; with the operator key, --allow sets that."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid feeds create billing --collection orders --where \"state = 'paid'\" --webhook https://example.com/hook --url URL",
            "  ./ibid feeds create search --collection products --backfill --topic products --kafka 127.0.0.1:9092 --url URL",
            "  ./ibid feeds list --url URL",
            "  ./ibid feeds skip billing --sequence 17 --url URL",
            "  ./ibid feeds hosts --allow hooks.example.com:443 --database shop --url URL"
        })
public final class FeedsCommand extends ResourceCommand {
    private static final List<String> COLUMNS =
            List.of("name", "collection", "condition", "sink", "state", "lagEvents", "lagSeconds", "error");
    private static final long RETENTION_BYTES_MAX = 1L << 50;

    /** The command's actions. */
    enum Action {
        CREATE,
        LIST,
        SHOW,
        UPDATE,
        SKIP,
        DELETE,
        HOSTS
    }

    @Parameters(index = "0", paramLabel = "create|list|show|update|skip|delete|hosts", description = "What to do.")
    private Action action;

    @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", description = "The same as --name.")
    private @Nullable String positionalName;

    @Option(
            names = "--database",
            paramLabel = "ID",
            description = "The database of the feeds. Default: the one that --url addresses.")
    private @Nullable String database;

    @Option(names = "--name", paramLabel = "NAME", description = "The name of the feed.")
    private @Nullable String name;

    @Option(
            names = "--collection",
            paramLabel = "NAME",
            description = "The collection that a new feed follows. Default: all.")
    private @Nullable String collection;

    @Option(
            names = {"--where", "--condition"},
            paramLabel = "CONDITION",
            description = "A DQL condition on its documents. Default: all documents.")
    private @Nullable String condition;

    @Option(names = "--backfill", description = "Also send the documents that exist already.")
    private boolean backfill;

    @Option(names = "--no-authors", description = "Leave out who made each change and when, as Ditto's events do.")
    private boolean omitsAuthors;

    @Option(
            names = "--retention",
            paramLabel = "SIZE",
            description = "How much may wait for the sink before requeryRequired replaces it. Default: 1GiB.")
    private @Nullable String retention;

    @Option(
            names = "--sequence",
            paramLabel = "N",
            description = "Skip only if the feed fails at the event with this number, which its error shows.")
    private @Nullable Long sequence;

    @Option(
            names = "--allow",
            paramLabel = "HOST",
            split = ",",
            description = "HOST, HOST:PORT or *.DOMAIN; * for all, or none. Repeatable. It replaces the list.")
    private List<String> allowed = new ArrayList<>();

    @Mixin
    private FeedSinkOptions sink = new FeedSinkOptions();

    @Override
    void checkOptions() {
        if (action != Action.CREATE
                && (collection != null || condition != null || backfill || omitsAuthors || retention != null)) {
            throw CommandFailure.usage(
                    "--collection, --where, --backfill, --no-authors and --retention can only be used with feeds create");
        }
        if (action == Action.CREATE ? !sink.namesDestination() : action == Action.UPDATE && sink.isEmpty()) {
            throw CommandFailure.usage("name the feed's sink, with --webhook URL or --topic TOPIC");
        }
        if (action != Action.CREATE && action != Action.UPDATE && !sink.isEmpty()) {
            throw CommandFailure.usage("the options of a sink can only be used with feeds create and feeds update");
        }
        if (action != Action.SKIP && sequence != null) {
            throw CommandFailure.usage("--sequence can only be used with feeds skip");
        }
        if (action != Action.HOSTS && !allowed.isEmpty()) {
            throw CommandFailure.usage("--allow can only be used with feeds hosts");
        }
        if (action == Action.HOSTS && (name != null || positionalName != null)) {
            throw CommandFailure.usage("feeds hosts takes no name; give each host with --allow");
        }
        if (action == Action.LIST && (name != null || positionalName != null)) {
            throw CommandFailure.usage("feeds list takes no name; feeds show does");
        }
    }

    @Override
    @Nullable
    String database() {
        return database;
    }

    @Override
    void run(ApiClient api) {
        switch (action) {
            case CREATE -> report("created", api.call("POST", "feeds", request()));
            case LIST -> list(api.call("GET", "feeds", null).get("feeds"));
            case SHOW -> show(api.call("GET", path(), null));
            case UPDATE -> report("updated", api.call("POST", path() + "/sink", sink.request()));
            case DELETE -> report("deleted", api.call("DELETE", path(), null));
            case SKIP -> skip(api);
            case HOSTS -> hosts(api);
        }
    }

    private void skip(ApiClient api) {
        Value.Struct event = Value.Struct.builder()
                .put("sequence", sequence == null ? Value.NULL : Value.of((long) sequence))
                .build();
        Value.Struct feed = api.call("POST", path() + "/skip", event);
        print(
                feed,
                "skipped the event " + Printable.json(feed.get("skippedEvent")) + " of the feed "
                        + Printable.json(feed.get("name")));
    }

    private void hosts(ApiClient api) {
        List<Value> hosts = allowed.stream()
                .filter(host -> !host.equals("none"))
                .<Value>map(Value::of)
                .toList();
        Value.Struct list = allowed.isEmpty()
                ? api.call("GET", "feed-hosts", null)
                : api.call(
                        "POST",
                        "feed-hosts",
                        Value.Struct.builder()
                                .put("hosts", new Value.Array(hosts))
                                .build());
        print(
                list,
                "feeds may send to " + Printable.json(list.get("hosts"))
                        + (list.get("operatorOnly").equals(Value.TRUE)
                                ? ", but only the operator key sets a destination"
                                : ""));
    }

    private String name() {
        return oneName("feed", name, positionalName);
    }

    private String path() {
        return "feeds/" + ApiClient.segment(name());
    }

    private Value.Struct request() {
        Long retentionBytes = TrafficOptions.bytes("--retention", retention, RETENTION_BYTES_MAX);
        return Value.Struct.builder()
                .put("name", Value.of(name()))
                .put("collection", textOrNull(collection))
                .put("condition", textOrNull(condition))
                .put("backfill", Value.of(backfill))
                .put("retentionBytes", retentionBytes == null ? Value.NULL : Value.of((long) retentionBytes))
                .put("sink", sink.request())
                .build()
                .with("authors", omitsAuthors ? Value.FALSE : Value.MISSING);
    }

    /** Prints the result. A generated secret is the only output on stdout, so that a script can capture it. */
    private void report(String verb, Value.Struct feed) {
        String sentence = verb + " the feed " + Printable.json(feed.get("name"));
        if (!isJson() && feed.get("secret") instanceof Value.Text(String secret)) {
            print(feed, secret);
            err().println(sentence + "; its signing secret is shown only this once");
        } else {
            print(feed, sentence);
        }
    }

    private void show(Value.Struct feed) {
        StringJoiner lines = new StringJoiner(System.lineSeparator());
        for (int i = 0; i < feed.size(); i++) {
            lines.add("%-16s %s".formatted(feed.name(i), Printable.json(feed.value(i))));
        }
        print(feed, lines.toString());
    }

    private void list(Value feeds) {
        Value rows = !isJson() && feeds instanceof Value.Array all
                ? new Value.Array(
                        all.elements().stream().map(FeedsCommand::summary).toList())
                : feeds;
        printList(rows, COLUMNS);
    }

    private static Value summary(Value feed) {
        if (!(feed instanceof Value.Struct fields && fields.get("sink") instanceof Value.Struct target)) {
            return feed;
        }
        Value destination = target.get(target.get("topic") instanceof Value.Text ? "topic" : "origin");
        Value.Struct.Builder row = Value.Struct.builder();
        COLUMNS.forEach(column -> row.put(column, column.equals("sink") ? destination : fields.get(column)));
        return row.build();
    }
}
