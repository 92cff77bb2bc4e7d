package io.ibid.cli.admin;

import io.ibid.cli.client.ApiClient;
import io.ibid.cli.config.SmallFile;
import io.ibid.cli.options.DurationConverter;
import io.ibid.cli.options.TrafficOptions;
import io.ibid.cli.terminal.Console;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.postgres.session.SqlErrors;
import io.ibid.postgres.table.OptionsDraft;
import io.ibid.postgres.table.SetupSql;
import io.ibid.postgres.table.TableChoice;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.ConnectorStatus;
import io.ibid.server.http.Fields;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import io.ibid.transfer.message.Printable;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./ibid connectors}: manages the PostgreSQL connectors of a database. */
@Command(
        name = "connectors",
        description = {
            "Sync tables of PostgreSQL with collections, in both directions.",
            "setup prints the SQL that prepares the tables. It contacts PostgreSQL only with --postgres, to review the tables or to write a file of options."
                    + " The others need a running server, and a key of the role admin.",
            "update changes the tables, the address, the password or the CA. resync compares all rows, and restarts a halted connector."
                    + " retry writes rejected changes again, and give-up rejects changes that wait."
                    + " delete drops the replication slot, and keeps rows and documents."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid connectors setup shop --table orders --table stock --read-only products",
            "  ./ibid connectors setup shop --postgres postgresql://owner@db.example/shop --write-config shop.yaml",
            "  ./ibid connectors create shop --postgres postgresql://ibid@db.example/shop --password-file pw \\",
            "      --table orders --table stock --counter stock.shelf --read-only products --url URL",
            "  ./ibid connectors update shop --config shop.yaml --url URL",
            "  ./ibid connectors show shop --url URL",
            "  ./ibid connectors retry shop --all --url URL",
            "  ./ibid connectors resync shop --keep postgres --url URL"
        })
public final class ConnectorsCommand extends ResourceCommand {
    private static final List<String> COLUMNS =
            List.of("name", "state", "pendingEvents", "waitingWrites", "retainedWalBytes", "rejections", "error");

    /** The fields that {@code show} prints first. */
    private static final List<String> LEADING_FIELDS = List.of("name", "state", "error", "remedy", "failingSince");

    private static final int NAME_WIDTH = 17;
    private static final long RETENTION_BYTES_MAX = 1L << 50;

    /** The command's actions. */
    enum Action {
        SETUP,
        CREATE,
        LIST,
        SHOW,
        UPDATE,
        RESYNC,
        RETRY,
        GIVE_UP,
        DELETE;

        /** The command line parses an action by this word. */
        @Override
        public String toString() {
            return word(this);
        }
    }

    @Parameters(
            index = "0",
            paramLabel = "setup|create|list|show|update|resync|retry|give-up|delete",
            description = "What to do.")
    private Action action;

    @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", description = "The same as --name.")
    private @Nullable String positionalName;

    @Option(
            names = "--database",
            paramLabel = "ID",
            description = "Ibid's database. Default: the one that --url addresses.")
    private @Nullable String database;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "The name of the connector: lower-case letters, digits and underscores.")
    private @Nullable String name;

    @Mixin
    private ConnectorTables tables = new ConnectorTables();

    @Option(
            names = "--write-config",
            paramLabel = "FILE",
            description =
                    "For setup: write a new file for --config, from the tables of --postgres. Default tables: all.")
    private @Nullable Path draftFile;

    @Option(
            names = "--user",
            paramLabel = "ROLE",
            description = "For setup: the role in PostgreSQL with which the connector logs in. Default: ibid.")
    private String user = "ibid";

    @Option(
            names = "--postgres",
            paramLabel = "URL",
            description = "postgresql://USER@HOST[:PORT]/DATABASE[?sslmode=MODE], as the server reaches it.")
    private @Nullable String postgres;

    @Option(names = "--password-file", paramLabel = "FILE", description = "A file with the password of that user.")
    private @Nullable Path passwordFile;

    @Option(names = "--postgres-ca", paramLabel = "FILE", description = "PEM file of the CA to trust for PostgreSQL.")
    private @Nullable Path caFile;

    @Option(
            names = "--retention",
            paramLabel = "SIZE",
            description = "How much may wait for PostgreSQL before the connector halts. Default: 1GiB.")
    private @Nullable String retention;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description =
                    "How long a change waits, such as for its parent, before it is rejected: 1s to 90d. Default: 7d.")
    private @Nullable Duration wait;

    @Option(
            names = "--keep",
            paramLabel = "postgres|ibid",
            description =
                    "The side that wins where a row and its document differ: in a resync, or in a new table if both sides have data.")
    private Connector.@Nullable Keep keep;

    @Option(
            names = "--unlimited-wal",
            description =
                    "For create: accept that PostgreSQL has no max_slot_wal_keep_size, so that its disk can fill.")
    private boolean acceptsUnlimitedWal;

    @Option(
            names = "--force",
            description =
                    "Delete the connector even if PostgreSQL is unreachable, whose slot you must then drop. Unconfirmed changes are listed as rejected.")
    private boolean force;

    @Option(
            names = "--rejection",
            paramLabel = "ID",
            description = "For retry and give-up: the _id of a document of connector_rejections, as JSON.")
    private @Nullable String rejection;

    @Option(
            names = "--all",
            description = "For retry and give-up: all changes of the connector that were rejected, or that wait.")
    private boolean isAll;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        if (action != Action.SETUP) {
            return super.call();
        }
        checkOptions();
        String sql = SetupSql.of(name(), user, TableChoice.parse(new Fields(reviewedTables())))
                .stripTrailing();
        print(Value.Struct.builder().put("sql", Value.of(sql)).build(), sql);
        return 0;
    }

    /** Returns the tables of a setup. With {@code --postgres}, this warns of their faults, and may write their file. */
    private Value.Struct reviewedTables() {
        Value.Struct chosen = tables.chosen();
        if (postgres == null) {
            return chosen;
        }
        Fields request = new Fields(withAll(connection().put("name", Value.of(name())), chosen));
        try {
            if (draftFile == null) {
                OptionsDraft.review(request).forEach(this::warn);
                return chosen;
            }
            OptionsDraft.Result draft = OptionsDraft.write(request);
            Files.writeString(draftFile, draft.yaml(), StandardOpenOption.CREATE_NEW);
            draft.warnings().forEach(this::warn);
            return ConnectorTables.read(draftFile);
        } catch (SQLException e) {
            throw CommandFailure.failure("cannot read the tables: " + Printable.line(SqlErrors.describe(e)));
        } catch (FileAlreadyExistsException e) {
            throw CommandFailure.usage(
                    "--write-config " + draftFile + " exists already; name a new file, or read this one with --config");
        } catch (IOException e) {
            throw CommandFailure.usage("--write-config " + draftFile + " cannot be written: " + FileErrors.reason(e));
        }
    }

    private void warn(String warning) {
        Console.warning(err(), Printable.line(warning));
    }

    private static Value.Struct withAll(Value.Struct.Builder request, Value.Struct fields) {
        IntStream.range(0, fields.size()).forEach(i -> request.put(fields.name(i), fields.value(i)));
        return request.build();
    }

    @Override
    void checkOptions() {
        for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
            if (!accepts(option.longestName())) {
                throw CommandFailure.usage(option.longestName() + " cannot be used with connectors " + word(action));
            }
        }
        if (tables.hasFile() && (tables.hasFlags() || draftFile != null)) {
            throw CommandFailure.usage(
                    "--config names all tables, so it cannot be used with --write-config or with flags for tables and counters");
        }
        if ((action == Action.SETUP || action == Action.CREATE) && !tables.hasTables() && draftFile == null) {
            throw CommandFailure.usage("name at least one table, with --table, --read-only or --config"
                    + (action == Action.SETUP ? ", or find them with --write-config" : ""));
        }
        boolean hasCredentials = passwordFile != null || caFile != null;
        if (postgres == null
                && (action == Action.CREATE || draftFile != null || (action == Action.SETUP && hasCredentials))) {
            throw CommandFailure.usage("name the database, with --postgres postgresql://USER@HOST/DATABASE");
        }
        if (action == Action.UPDATE
                && postgres == null
                && !hasCredentials
                && retention == null
                && wait == null
                && !tables.hasFile()
                && !tables.hasFlags()) {
            throw CommandFailure.usage(
                    "name what changes, such as --config, --table, --remove-table, --postgres or --password-file");
        }
        if ((action == Action.RETRY || action == Action.GIVE_UP) && isAll == (rejection != null)) {
            throw CommandFailure.usage("name the changes, with either --rejection ID or --all");
        }
        if (action == Action.RESYNC && keep == null) {
            throw CommandFailure.usage("name the side that wins, with --keep postgres or --keep ibid");
        }
        if (action == Action.LIST && (name != null || positionalName != null)) {
            throw CommandFailure.usage("connectors list takes no name; connectors show does");
        }
    }

    private boolean accepts(String option) {
        return switch (option) {
            case "--config", "--table", "--read-only", "--postgres", "--password-file", "--postgres-ca" ->
                action == Action.SETUP || action == Action.CREATE || action == Action.UPDATE;
            case "--user", "--write-config" -> action == Action.SETUP;
            case "--counter", "--retention", "--wait", "--allow-column", "--omit-column" ->
                action == Action.CREATE || action == Action.UPDATE;
            case "--unlimited-wal" -> action == Action.CREATE;
            case "--remove-table", "--remove-counter" -> action == Action.UPDATE;
            case "--keep" -> action == Action.CREATE || action == Action.UPDATE || action == Action.RESYNC;
            case "--rejection", "--all" -> action == Action.RETRY || action == Action.GIVE_UP;
            case "--force" -> action == Action.DELETE;
            default -> true;
        };
    }

    @Override
    @Nullable
    String database() {
        return database;
    }

    @Override
    void run(ApiClient api) {
        switch (action) {
            case SETUP -> throw new AssertionError("setup needs no server");
            case CREATE -> report("created", api.call("POST", "connectors", definition()));
            case LIST -> list(api.call("GET", "connectors", null).get("connectors"));
            case SHOW -> show(api.call("GET", path(), null));
            case UPDATE -> update(api);
            case RETRY -> retry(api);
            case GIVE_UP -> giveUp(api);
            case RESYNC -> resync(api);
            case DELETE -> delete(api);
        }
    }

    private void update(ApiClient api) {
        Value.Struct changed = tables.changed(() -> api.call("GET", path(), null));
        report("updated", api.call("POST", path() + "/connection", withAll(settings(), changed)));
    }

    private void retry(ApiClient api) {
        Value.Struct counts = api.call("POST", path() + "/retry", chosenChanges());
        print(
                counts,
                "rejections that are retried: " + Printable.json(counts.get("retried")) + "; that cannot be, and stay: "
                        + Printable.json(counts.get("skipped")));
        if (!Value.of(0).equals(counts.get("skipped"))) {
            Console.warning(err(), "to see why a rejection stays, run SELECT _id, remedy FROM connector_rejections");
        }
    }

    private void giveUp(ApiClient api) {
        Value.Struct counts = api.call("POST", path() + "/give-up", chosenChanges());
        print(counts, "changes whose next attempt is their last: " + Printable.json(counts.get("ended")));
    }

    private Value.Struct chosenChanges() {
        try {
            return rejection == null
                    ? Value.Struct.EMPTY.with("all", Value.TRUE)
                    : Value.Struct.EMPTY.with("rejection", Json.parse(rejection));
        } catch (MalformedException e) {
            throw CommandFailure.usage("--rejection must be the _id of a rejection as JSON: " + e.getMessage());
        }
    }

    private void resync(ApiClient api) {
        Value.Struct request = Value.Struct.builder()
                .put("keep", textOrNull(keep == null ? null : word(keep)))
                .build();
        report("began a resync of", api.call("POST", path() + "/resync", request));
    }

    private void delete(ApiClient api) {
        Value.Struct last = api.call("DELETE", path() + "?force=" + force, null);
        report("deleted", last);
        if (force && last.get("slot") instanceof Value.Text(String slot)) {
            Console.warning(
                    err(),
                    "if PostgreSQL was unreachable, the slot remains and fills its disk; run there: SELECT"
                            + " pg_drop_replication_slot('" + Printable.line(slot) + "');");
        }
    }

    private String name() {
        return oneName("connector", name, positionalName);
    }

    private String path() {
        return "connectors/" + ApiClient.segment(name());
    }

    private Value.Struct definition() {
        return withAll(
                settings()
                        .put("name", Value.of(name()))
                        .put("unlimitedWal", acceptsUnlimitedWal ? Value.TRUE : Value.MISSING),
                tables.chosen());
    }

    /** Returns the fields that were given for a creation or an update, other than the tables. */
    private Value.Struct.Builder settings() {
        Long retentionBytes = TrafficOptions.bytes("--retention", retention, RETENTION_BYTES_MAX);
        return connection()
                .put("keep", keep == null ? Value.MISSING : Value.of(word(keep)))
                .put("waitSeconds", wait == null ? Value.MISSING : Value.of(wait.toSeconds()))
                .put("retentionBytes", retentionBytes == null ? Value.MISSING : Value.of((long) retentionBytes));
    }

    /** Returns the fields of the connection that were given. */
    private Value.Struct.Builder connection() {
        return Value.Struct.builder()
                .put("postgres", postgres == null ? Value.MISSING : Value.of(postgres))
                .put("password", passwordFile == null ? Value.MISSING : Value.of(password(passwordFile)))
                .put("ca", caFile == null ? Value.MISSING : Value.of(read("--postgres-ca", caFile)));
    }

    /** Blanks at the ends of the line belong to the password. */
    private static String password(Path file) {
        List<String> lines = read("--password-file", file)
                .lines()
                .filter(line -> !line.isBlank())
                .toList();
        if (lines.size() != 1) {
            throw CommandFailure.usage(
                    "--password-file " + file + " must hold one line with the password, but has " + lines.size());
        }
        return lines.getFirst();
    }

    private static String read(String option, Path file) {
        try {
            return SmallFile.read(file);
        } catch (IOException e) {
            throw CommandFailure.usage(option + " " + file + " cannot be read: " + FileErrors.reason(e));
        }
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private void report(String verb, Value.Struct connector) {
        print(connector, verb + " the connector " + Printable.json(connector.get("name")));
        if (connector.get("warnings") instanceof Value.Array(List<Value> warnings)) {
            warnings.forEach(warning -> Console.warning(err(), Printable.line(((Value.Text) warning).value())));
        }
    }

    private void list(Value connectors) {
        Value rows = !isJson() && connectors instanceof Value.Array all
                ? new Value.Array(
                        all.elements().stream().map(ConnectorsCommand::summary).toList())
                : connectors;
        printList(rows, COLUMNS);
    }

    private static Value summary(Value connector) {
        Value.Struct.Builder row = Value.Struct.builder();
        COLUMNS.forEach(column -> row.put(column, ((Value.Struct) connector).get(column)));
        return row.build();
    }

    /** Prints strings without quotes, so that the SQL and the commands of a remedy can be copied. */
    private void show(Value.Struct connector) {
        Set<String> fields = new LinkedHashSet<>(LEADING_FIELDS);
        IntStream.range(0, connector.size()).mapToObj(connector::name).forEach(fields::add);
        int width = Math.max(
                NAME_WIDTH, fields.stream().mapToInt(String::length).max().orElse(0));
        StringJoiner lines = new StringJoiner(System.lineSeparator());
        for (String field : fields) {
            Value value = connector.get(field);
            String label = field + " ".repeat(width - field.length() + 1);
            if (field.equals(ConnectorStatus.NEW_COLUMNS) && value instanceof Value.Array(List<Value> reports)) {
                reports.stream()
                        .map(report -> new Fields((Value.Struct) report))
                        .forEach(report -> lines.add(
                                label + Printable.line(report.text("message") + ". " + report.text("remedy"))));
            } else if (!(value instanceof Value.Null)) {
                String text = value instanceof Value.Text(String plain) ? Printable.line(plain) : Printable.json(value);
                lines.add(label + text);
            }
        }
        print(connector, lines.toString());
    }
}
