package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.table.SetupSql;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.feed.Connector;
import io.ibid.server.routing.Role;
import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Adds a device, whose offline writes reach the connector through a real sync, and so as one commit of final states. */
abstract class BacklogFixture extends ConnectorFixture {
    @TempDir
    private Path folders;

    OpenDatabase device;
    private List<String> collections;
    private int syncs;

    @BeforeEach
    void openDevice() {
        device = OpenDatabase.open(DatabaseOptions.peer(folders.resolve("device"), "demo"));
    }

    @AfterEach
    void closeDevice() {
        device.close();
    }

    /** Connects tables, given with their options, and lets the device copy them. */
    void connectTables(String tables) throws Exception {
        collections = ColumnValues.names(json(tables));
        sql(SetupSql.of("shop", LocalPostgres.USER, collections, List.of()));
        Value.Struct request = json("{'name':'shop','tables':" + tables + "}")
                .with("postgres", Value.of(postgres.url(sql.getCatalog())))
                .with("password", Value.of(postgres.password()));
        connectors.create(request, Role.ADMIN);
        awaitState(Connector.State.STREAMING);
        device.subscribe("SELECT * FROM syncs", Value.Struct.EMPTY);
        collections.forEach(collection -> device.subscribe("SELECT * FROM " + collection, Value.Struct.EMPTY));
        database.sync().start(List.of("127.0.0.1:0"), List.of());
        sync();
    }

    /** Runs each argument as one transaction of the device. Its statements are separated by semicolons. */
    void offline(String... transactions) {
        for (String transaction : transactions) {
            device.transaction(scope -> {
                for (String statement : transaction.split(";", -1)) {
                    scope.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD)
                            .close();
                }
                return true;
            });
        }
    }

    /** Brings the device online, and waits until the server has its writes. */
    void deliver() {
        offline("INSERT INTO syncs DOCUMENTS ({'_id': " + ++syncs + "})");
        device.sync().start(List.of(), database.sync().listening());
        Wait.until(() -> dql("SELECT * FROM syncs").size() == syncs);
    }

    void disconnect() {
        device.sync().stop();
    }

    /** Brings the device online until PostgreSQL has judged its writes, and it has the result. */
    void sync() {
        deliver();
        awaitConfirmation();
        for (String collection : collections) {
            String query = "SELECT * FROM " + collection + " ORDER BY _id";
            Wait.untilAsserted(() -> assertThat(onDevice(query)).isEqualTo(dql(query)));
        }
        device.sync().stop();
    }

    List<Value> onDevice(String query) {
        try (Execution execution = device.execute(query, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return execution.rest().stream().<Value>map(row -> row.value()).toList();
        }
    }

    List<String> rows(String table) throws Exception {
        return sql("SELECT t::text FROM " + table + " t ORDER BY id");
    }

    /** Waits until these are listed, each with its document's {@code id}, its SQLSTATE {@code s}, and its {@code values}. */
    void awaitListed(String... expected) {
        awaitDocuments(
                "SELECT _id.id AS id, sqlState AS s, `values` AS v FROM connector_rejections ORDER BY _id.collection, _id.id",
                expected);
    }
}
