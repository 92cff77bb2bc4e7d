package io.ibid.postgres;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.session.SqlErrors;
import io.ibid.postgres.session.TaskScheduler;
import io.ibid.postgres.store.ConnectedDocuments;
import io.ibid.postgres.store.ConnectorStore;
import io.ibid.postgres.store.StoredConfiguration;
import io.ibid.postgres.store.TableRecords;
import io.ibid.postgres.table.Catalog;
import io.ibid.postgres.table.ConnectorSettings;
import io.ibid.postgres.table.Halt;
import io.ibid.postgres.table.RepeatedTriggers;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.table.TableChoice;
import io.ibid.postgres.table.TableShape;
import io.ibid.postgres.waiting.WaitSetting;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.ConnectorType;
import io.ibid.server.http.Fields;
import io.ibid.server.routing.Role;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The entry point of this module, which a server finds through {@link java.util.ServiceLoader}. Immutable. */
public final class PostgresConnectorType implements ConnectorType {
    private static final String ADDRESS = "postgres";
    private static final String KEEP = "keep";
    private static final String PASSWORD = "password";
    private static final String UNLIMITED_WAL = "unlimitedWal";

    private final TaskScheduler scheduler;

    public PostgresConnectorType() {
        this(TaskScheduler.THREADS);
    }

    public PostgresConnectorType(TaskScheduler scheduler) {
        this.scheduler = scheduler;
    }

    @Override
    public String name() {
        return POSTGRES;
    }

    @Override
    public Value.Struct configure(Fields requested, Role role) {
        String[] names = {
            "name",
            ADDRESS,
            PASSWORD,
            "ca",
            "tables",
            "readOnly",
            "counters",
            "retentionBytes",
            WaitSetting.FIELD,
            UNLIMITED_WAL
        };
        requested.allowOnly(names);
        WaitSetting.seconds(requested);
        if (requested.has(UNLIMITED_WAL) && !(requested.get(UNLIMITED_WAL) instanceof Value.Bool)) {
            throw Fields.invalid("\"" + UNLIMITED_WAL + "\" must be true or false");
        }
        ConnectorSettings settings = ConnectorSettings.parse(requested);
        settings.requireVerifiable();
        Value.Struct.Builder configured = Value.Struct.builder();
        for (String name : names) {
            configured.put(name, name.equals(ADDRESS) ? Value.of(settings.urlWithSafeDefault()) : requested.get(name));
        }
        // Slots are shared by all databases of a PostgreSQL server, and other connectors may have the same name.
        String slot = settings.publication() + "_" + HexFormat.of().toHexDigits(new SecureRandom().nextInt());
        return configured
                .put("type", Value.of(POSTGRES))
                .put(TableChoice.MAPPING, Value.of(2))
                .put(StoredConfiguration.SLOT, Value.of(slot))
                .build();
    }

    @Override
    public Value.Struct reconfigure(Value.Struct stored, Value.Struct changes, OpenDatabase database) {
        Fields request = new Fields(changes);
        request.allowOnly(
                "name",
                ADDRESS,
                PASSWORD,
                "ca",
                "tables",
                "readOnly",
                "counters",
                "retentionBytes",
                WaitSetting.FIELD,
                KEEP);
        WaitSetting.seconds(request);
        Value.Struct changed = stored;
        if (changes.get("tables") instanceof Value.Struct) {
            // The options of the tables say all that the two lists could.
            changed = changed.with("readOnly", Value.MISSING).with("counters", Value.MISSING);
        }
        for (String name : ColumnValues.names(changes.with(KEEP, Value.MISSING))) {
            changed = changed.with(name, changes.get(name));
        }
        if (TableChoice.FIELDS.stream().anyMatch(request::has)) {
            long last = new Fields(stored).number(StoredConfiguration.OPTIONS_VERSION, 0, Long.MAX_VALUE, 0);
            changed =
                    changed.with(StoredConfiguration.OPTIONS_VERSION, Value.of(Math.max(last + 1, scheduler.nowMs())));
        }
        if (!changed.get("name").equals(stored.get("name"))) {
            throw Fields.invalid("a connector keeps its name");
        }
        boolean hasNewCa = !ColumnValues.areSame(changed.get("ca"), stored.get("ca"));
        if (hasNewCa || !changed.get(ADDRESS).equals(stored.get(ADDRESS))) {
            changed = changed.with(
                    ADDRESS,
                    Value.of(ConnectorSettings.parse(new Fields(changed)).urlWithSafeDefault()));
        }
        boolean isElsewhere = hasNewCa || !changed.get(ADDRESS).equals(stored.get(ADDRESS));
        if (isElsewhere && changes.indexOf(PASSWORD) < 0 && new Fields(stored).has(PASSWORD)) {
            throw Fields.invalid("a new address or CA needs the \"password\" again, which would be sent there");
        }
        TableUpdate update =
                new TableUpdate(TableChoice.parse(new Fields(stored)), ConnectorSettings.parse(new Fields(changed)));
        if (isElsewhere) {
            update.after().requireVerifiable();
        }
        Connector.Keep keep = Connector.Keep.of(request);
        if (keep != null && update.changed().stream().allMatch(table -> update.earlier(table) != null)) {
            throw Fields.invalid(
                    "\"keep\" applies to the tables that an update adds, and this one adds none; to compare"
                            + " the present tables, resync");
        }
        return update.applyTo(new TableRecords(changed), keep, database).configuration();
    }

    @Override
    public List<String> collections(Fields configuration) {
        return ConnectorSettings.parse(configuration).collections();
    }

    @Override
    public List<String> hosts(Fields configuration) {
        return List.of(ConnectorSettings.parse(configuration).hostAndPort());
    }

    @Override
    public List<String> secretFields() {
        return List.of(PASSWORD);
    }

    @Override
    public Value.Struct describe(Fields configuration) {
        return ConnectorSettings.parse(configuration)
                .describe(collection -> TableRecords.shapeIn(configuration, collection))
                .with("type", Value.of(POSTGRES))
                .with(WaitSetting.FIELD, Value.of(WaitSetting.seconds(configuration)))
                .with(StoredConfiguration.SLOT, configuration.get(StoredConfiguration.SLOT));
    }

    @Override
    public UnaryOperator<Value.Struct> check(
            @Nullable Fields before, Fields configuration, Connector.@Nullable Keep keep, OpenDatabase database) {
        ConnectorSettings settings = ConnectorSettings.parse(configuration);
        TableUpdate update = new TableUpdate(before == null ? List.of() : TableChoice.parse(before), settings);
        if (update.changed().isEmpty()) {
            return UnaryOperator.identity();
        }
        try (Connection sql = settings.connect()) {
            // A column that a migration adds during the check is then checked, but not recorded.
            UnaryOperator<Value.Struct> recording =
                    recordingColumns(sql, settings.only(update.changed()), configuration);
            ConnectorSettings changed = inEffect(sql, settings.only(update.changed()), configuration);
            boolean needsWalLimit =
                    before == null && !configuration.get(UNLIMITED_WAL).equals(Value.TRUE);
            for (Table table : Catalog.check(sql, changed, needsWalLimit)) {
                boolean isNew = update.earlier(table.choice()) == null;
                if (isNew && keep == null && ConnectedDocuments.hasDocuments(database, table.collection())) {
                    requireUploadable(sql, table);
                }
            }
            if (keep == Connector.Keep.IBID) {
                List<TableChoice> added = update.changed().stream()
                        .filter(table -> update.earlier(table) == null)
                        .toList();
                RepeatedTriggers.requireNone(sql, added);
            }
            return recording;
        } catch (SQLException e) {
            throw Fields.invalid(SqlErrors.describe(e));
        } catch (Halt e) {
            throw Fields.invalid(e.getMessage() + (e.remedy().isEmpty() ? "" : "; " + e.remedy()));
        }
    }

    private static UnaryOperator<Value.Struct> recordingColumns(
            Connection sql, ConnectorSettings changed, Fields configuration) throws SQLException {
        Map<String, Value> shapes = new HashMap<>();
        for (TableChoice table : changed.tables()) {
            if (TableRecords.shapeIn(configuration, table.collection()) instanceof Value.Missing) {
                shapes.put(table.collection(), TableShape.ofPresentColumns(sql, changed, table));
            }
        }
        return stored -> new TableRecords(stored).withFirstShapes(shapes).configuration();
    }

    @Override
    public List<String> warnings(Fields configuration) {
        ConnectorSettings settings = ConnectorSettings.parse(configuration);
        try (Connection sql = settings.connect()) {
            return Catalog.warnings(sql, inEffect(sql, settings, configuration));
        } catch (SQLException e) {
            return List.of("the tables' triggers could not be checked, because " + SqlErrors.describe(e));
        }
    }

    /** Returns the settings as the running connector applies them, after renames and with the columns that it holds back. */
    private static ConnectorSettings inEffect(Connection sql, ConnectorSettings settings, Fields configuration)
            throws SQLException {
        List<TableChoice> tables = new ArrayList<>();
        for (TableChoice table : settings.tables()) {
            tables.add(TableShape.optionsInEffect(
                    sql, settings, table, TableRecords.shapeIn(configuration, table.collection())));
        }
        return settings.only(tables);
    }

    private static void requireUploadable(Connection sql, Table table) throws SQLException {
        if (table.isReadOnly()) {
            throw Fields.invalid("the collection " + table.collection()
                    + " must start empty, because its table is read-only; --keep postgres replaces its documents");
        }
        if (!Catalog.isEmpty(sql, table)) {
            throw Fields.invalid("the collection " + table.collection() + " has documents, and the table "
                    + table.sqlName() + " has rows; one of them must start empty, unless you choose the side that"
                    + " wins with --keep postgres or --keep ibid");
        }
    }

    @Override
    public Connector open(OpenDatabase database, int feed, Runnable requireAllowed) {
        return new PostgresConnector(new ConnectorStore(database, feed), requireAllowed, scheduler);
    }
}
