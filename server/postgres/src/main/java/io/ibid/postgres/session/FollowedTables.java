package io.ibid.postgres.session;

import io.ibid.postgres.store.CopyPlan;
import io.ibid.postgres.store.Reread;
import io.ibid.postgres.store.StoredConfiguration;
import io.ibid.postgres.store.TableRecords;
import io.ibid.postgres.table.Catalog;
import io.ibid.postgres.table.CatalogVersions;
import io.ibid.postgres.table.ConnectorSettings;
import io.ibid.postgres.table.Halt;
import io.ibid.postgres.table.NewColumn;
import io.ibid.postgres.table.Replacements;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.table.TableChoice;
import io.ibid.postgres.table.TableName;
import io.ibid.postgres.table.TableShape;
import io.ibid.postgres.wal.BriefRead;
import io.ibid.postgres.wal.ChangeStream;
import io.ibid.server.feed.Connector;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connector's tables as the catalog last showed them. A table that has changed gets a {@link Reread}, which is stored
 * before anyone sees the new definition. A table that cannot be followed is paused, until the catalog allows it again.
 * One that does not exist is missing, which may be final.
 * Thread-safe.
 */
public final class FollowedTables implements ChangeStream.Tables {
    private static final Logger LOG = LoggerFactory.getLogger(FollowedTables.class);

    /** Each map is by collection. Once the catalog is read, a collection has a table, a pause or a missing table's name. */
    private record View(
            Map<String, Table> tables,
            Map<String, Connector.Problem> pauses,
            Map<String, String> missing,
            Map<String, String> versions) {}

    private final ConnectorSettings settings;
    private final StoredConfiguration configuration;
    private final ReentrantLock reloading = new ReentrantLock();
    private volatile View view = new View(Map.of(), Map.of(), Map.of(), Map.of());

    FollowedTables(ConnectorSettings settings, StoredConfiguration configuration) {
        this.settings = settings;
        this.configuration = configuration;
    }

    /** @param declined by collection, the catalog's version at the last attempt, which need not be repeated */
    void publishReplacements(Connection sql, Map<String, String> declined) throws SQLException {
        View known = view;
        for (TableChoice choice : settings.tables()) {
            String collection = choice.collection();
            String version = known.versions.getOrDefault(collection, "");
            if (!known.pauses.containsKey(collection)
                    || version.equals(declined.get(collection))
                    || !Replacements.mayPublish(sql, settings, choice.name())) {
                continue;
            }
            try {
                if (Replacements.publish(
                        sql, settings, choice, configuration.tables().shape(collection))) {
                    LOG.info("The connector {} has published the new table {}", settings.name(), choice.name());
                }
                declined.put(collection, version);
            } catch (SQLException e) {
                if (!BriefRead.isOfMigration(e)) {
                    throw e;
                }
                LOG.debug("The table {} is still being migrated", choice.name(), e);
            }
        }
    }

    /** Returns the oid of the publication, or stores that the slot lacks changes, and throws. */
    public long requirePublication(Connection sql) throws SQLException, InterruptedException {
        try {
            return Catalog.publicationOid(sql, settings);
        } catch (Halt incomplete) {
            configuration.storePublication(0);
            if (!Catalog.exists(sql, TableName.POSITIONS)) {
                throw new StreamOutage(
                        "the schema ibid, or its table ibid.positions, does not exist", SqlErrors.SCHEMA_REMEDY);
            }
            throw new StreamOutage(
                    String.valueOf(incomplete.getMessage()),
                    "All tables are read again once you " + incomplete.remedy() + ".");
        }
    }

    /** Returns the names of the tables that do not exist, by collection. */
    public Map<String, String> missing() {
        return view.missing;
    }

    @Override
    public Map<String, Table> current() {
        return view.tables;
    }

    @Override
    public boolean hasSeen(Table table, String column) {
        return TableShape.hasName(configuration.tables().shape(table.collection()), column);
    }

    Map<String, Connector.Problem> pauses() {
        return view.pauses;
    }

    /**
     * Whether the catalog still describes these tables so. A transaction that has written to them keeps each later
     * migration waiting, so it may commit if this holds.
     */
    public boolean areCurrent(Connection sql, Collection<Table> used) throws SQLException {
        View known = view;
        if (!used.stream().allMatch(table -> table.equals(known.tables.get(table.collection())))) {
            return false;
        }
        List<TableChoice> choices = used.stream().map(Table::choice).toList();
        return known.versions
                .entrySet()
                .containsAll(CatalogVersions.read(sql, settings, choices).entrySet());
    }

    /** Costs one query unless the catalog has changed. */
    @Override
    public Map<String, Table> reload(Connection sql) throws SQLException {
        if (!versions(sql).equals(view.versions)) {
            reloading.lock();
            try {
                while (!tryReload(sql)) {
                    LOG.debug("The catalog has changed while the connector {} was reading it", settings.name());
                }
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
                throw new SQLException("the connector is stopping", stopping);
            } finally {
                reloading.unlock();
            }
        }
        return view.tables;
    }

    private Map<String, String> versions(Connection sql) throws SQLException {
        return CatalogVersions.read(sql, settings, settings.tables());
    }

    private boolean tryReload(Connection sql) throws SQLException, InterruptedException {
        Map<String, String> versions = versions(sql);
        if (!configuration.continuesPublication(requirePublication(sql))) {
            throw new StreamOutage(
                    "the publication " + settings.publication() + " has lacked changes for a time",
                    "Wait until all tables are read again.");
        }
        TableRecords stored = configuration.tables();
        Map<String, TableShape> shapes = new HashMap<>();
        Map<String, Halt> obstacles = new HashMap<>();
        Map<String, String> absent = new HashMap<>();
        for (TableChoice choice : settings.tables()) {
            String collection = choice.collection();
            if (!view.versions.getOrDefault(collection, "").equals(versions.get(collection))) {
                try {
                    shapes.put(collection, TableShape.read(sql, settings, choice, stored.shape(collection)));
                } catch (Halt obstacle) {
                    obstacles.put(collection, obstacle);
                    if (!Catalog.exists(sql, choice.name())) {
                        absent.put(collection, choice.name().toString());
                    }
                }
            }
        }
        Map<String, String> later = versions(sql);
        // A table that keeps changing must not hold up the others, and another round follows for it.
        shapes.keySet()
                .removeIf(collection -> !later.getOrDefault(collection, "").equals(versions.get(collection)));
        obstacles
                .keySet()
                .removeIf(collection -> !later.getOrDefault(collection, "").equals(versions.get(collection)));
        configuration.updateTables(records -> recorded(records, shapes, obstacles));
        logNewColumns(stored, shapes);
        publish(shapes, obstacles, absent, versions);
        return later.equals(view.versions);
    }

    private void logNewColumns(TableRecords before, Map<String, TableShape> shapes) {
        for (TableChoice choice : settings.tables()) {
            TableShape shape = shapes.get(choice.collection());
            if (shape != null) {
                List<NewColumn> logged = NewColumn.in(before.shape(choice.collection()), settings.name(), choice);
                NewColumn.in(shape.encode(), settings.name(), choice).stream()
                        .filter(column -> !logged.contains(column))
                        .forEach(column -> LOG.warn(
                                "In the connector {}, {}. {}", settings.name(), column.message(), column.remedy()));
            }
        }
    }

    private static TableRecords recorded(
            TableRecords before, Map<String, TableShape> shapes, Map<String, Halt> obstacles) {
        TableRecords records = before;
        for (TableShape shape : shapes.values()) {
            String collection = shape.table().collection();
            Reread reread = Reread.after(shape.change());
            records = records.withShape(collection, shape.encode());
            records = reread == null ? records : records.withReread(collection, reread);
            List<String> withdrawn = shape.withdrawnFields();
            if (!withdrawn.isEmpty()) {
                records = records.withReread(
                        collection,
                        Reread.whole(
                                "a column no longer syncs", CopyPlan.of(CopyPlan.Kind.FIRST, List.of()), withdrawn));
            }
        }
        for (String collection : obstacles.keySet()) {
            records = records.withReread(collection, Reread.whole("it was paused"));
        }
        return records;
    }

    private void publish(
            Map<String, TableShape> shapes,
            Map<String, Halt> obstacles,
            Map<String, String> absent,
            Map<String, String> read) {
        Map<String, Table> tables = new HashMap<>(view.tables);
        Map<String, Connector.Problem> pauses = new HashMap<>(view.pauses);
        Map<String, String> missing = new HashMap<>(view.missing);
        Map<String, String> versions = new HashMap<>(view.versions);
        shapes.forEach((collection, shape) -> {
            tables.put(collection, shape.table());
            pauses.remove(collection);
            missing.remove(collection);
            versions.put(collection, read.get(collection));
        });
        obstacles.forEach((collection, obstacle) -> {
            tables.remove(collection);
            versions.put(collection, read.get(collection));
            String name = absent.get(collection);
            if (name != null) {
                pauses.remove(collection);
                if (missing.put(collection, name) == null) {
                    LOG.warn(
                            "The table {} of the connector {} no longer exists. Its documents stay",
                            name,
                            settings.name());
                }
                return;
            }
            missing.remove(collection);
            pauses.compute(collection, (any, earlier) -> {
                String error = String.valueOf(obstacle.getMessage());
                if (earlier == null || !earlier.error().equals(error)) {
                    LOG.warn(
                            "The connector {} pauses {}: {}. {}", settings.name(), collection, error, remedy(obstacle));
                }
                return new Connector.Problem(
                        error, remedy(obstacle), earlier == null ? Instant.now() : earlier.since());
            });
        });
        view = new View(Map.copyOf(tables), Map.copyOf(pauses), Map.copyOf(missing), Map.copyOf(versions));
    }

    private String remedy(Halt obstacle) {
        return "The table resumes by itself once you " + obstacle.remedy()
                + ". Or remove it with `ibid connectors update " + settings.name()
                + "`. Its writes wait meanwhile, and the other tables stream.";
    }
}
