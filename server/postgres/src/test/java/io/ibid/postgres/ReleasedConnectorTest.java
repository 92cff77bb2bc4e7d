package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.postgres.table.SetupSql;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.Connectors;
import io.ibid.server.feed.FeedHosts;
import io.ibid.server.routing.Role;
import io.ibid.testbed.LocalPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens a connector that {@code connectors/record.sh} has recorded with a release. A dump has no slot, so it continues by a
 * resync. {@code PostgresUpgradeTest} covers the upgrade without one.
 */
class ReleasedConnectorTest extends ConnectorFixture {
    private static final Path FIXTURE = Path.of("src/test/resources/connectors/0.6.0");

    @TempDir
    private Path data;

    @Test
    void a_connector_of_0_6_0_keeps_its_options_and_its_unfinished_writes() throws Exception {
        postgres.sql(
                "postgres", "DROP SCHEMA IF EXISTS ibid CASCADE;" + Files.readString(FIXTURE.resolve("postgres.sql")));
        sql(SetupSql.of("shop", LocalPostgres.USER, List.of("stock", "orders"), List.of()));
        unzip(FIXTURE.resolve("data.zip"));
        connectors.close();
        database.close();
        database = OpenDatabase.open(DatabaseOptions.server(data, "demo"));
        // The recorded address may belong to another program by now.
        allowed = new FeedHosts(List.of("127.0.0.1:" + postgres.port()));
        connectors = new Connectors(database, () -> allowed);
        assertThat(connectors.show("shop").pendingEvents()).isPositive();
        assertThat(connectors.show("shop").waiting().writes()).isEqualTo(1);

        connectors.update(
                "shop",
                Value.Struct.EMPTY
                        .with("postgres", Value.of(postgres.url("postgres")))
                        .with("password", Value.of(postgres.password())),
                Role.ADMIN);
        connectors.resync("shop", Connector.Keep.POSTGRES);
        awaitState(Connector.State.STREAMING);
        sql("ALTER TABLE stock DROP CONSTRAINT cheap; INSERT INTO stock VALUES (2, 5, 4, 3)");
        awaitRows("SELECT orders::text FROM orders ORDER BY id", "(1,north,1)", "(2,north,2)");
        connectors.unapplied("shop").retry(null);

        awaitRows("SELECT stock::text FROM stock ORDER BY id", "(1,7,200,2)", "(2,5,4,3)");
        awaitDocuments(
                "SELECT * FROM stock ORDER BY _id", "{'_id':1,'shelf':7,'price':200}", "{'_id':2,'shelf':5,'price':4}");
        awaitDocuments("SELECT * FROM connector_rejections");
    }

    private void awaitRows(String query, String... expected) {
        waiting().untilValue(() -> sql(query), List.of(expected)::equals);
    }

    private void unzip(Path zip) throws IOException {
        try (ZipInputStream in = new ZipInputStream(Files.newInputStream(zip))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(data.resolve(entry.getName()));
                } else {
                    Files.copy(in, data.resolve(entry.getName()));
                }
            }
        }
    }
}
