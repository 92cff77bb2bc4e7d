package io.ibid.cli.client;

import io.ibid.cli.client.StatementClient.Watch;
import io.ibid.cli.client.StatementClient.WatchListener;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.observer.Observer;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.transfer.client.Cancellation;
import io.ibid.transfer.client.LocalDatabaseClient;
import io.ibid.transfer.client.LocalResult;

/** Runs statements on a database that this process has open. */
public final class LocalStatementClient extends LocalDatabaseClient implements StatementClient {
    private final OpenDatabase database;

    /** Takes ownership of the database, which is closed with this client. */
    public LocalStatementClient(OpenDatabase database) {
        super(database);
        this.database = database;
    }

    @Override
    public Watch watch(String statement, Value.Struct arguments, WatchListener listener) {
        Observer observer = database.observe(statement, arguments, ExecuteOptions.STANDARD, execution -> {
            try {
                listener.changed(new LocalResult(execution));
            } catch (IbidException failure) {
                listener.failed(failure);
            }
        });
        return observer::close;
    }

    @Override
    public DeclaredSchema schema(Cancellation cancellation) {
        return database.parameters().get(Catalogue.SCHEMA);
    }

    @Override
    public String place() {
        return database.directory().toString();
    }

    @Override
    public long watchIntervalMs() {
        return 0;
    }

    @Override
    public void close() {
        database.close();
    }
}
