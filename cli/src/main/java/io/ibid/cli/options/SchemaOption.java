package io.ibid.cli.options;

import io.ibid.cli.client.StatementClient;
import io.ibid.cli.config.SchemaFile;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code --schema}, for the commands that run statements on a folder. A folder does not keep the schema of its app. */
public final class SchemaOption {
    @Option(
            names = "--schema",
            paramLabel = "FILE",
            description = "With --data: the schema under which this command runs. It is not stored.")
    private @Nullable Path file;

    /** Opens the database, under the schema if there is one. The caller closes the client. */
    public StatementClient open(DatabaseChoice database) {
        return database.open(parameters(database));
    }

    /** Checks the options now, and opens the database when it is first needed. */
    public DatabaseChoice.Deferred openLater(DatabaseChoice database) {
        return database.openLater(parameters(database));
    }

    private Value.Struct parameters(DatabaseChoice database) {
        if (file == null) {
            return Value.Struct.EMPTY;
        }
        if (database.folder() == null) {
            throw CommandFailure.usage(
                    "--schema can only be used with --data; a server gets its schema from serve --schema, or from: schema set FILE");
        }
        return Value.Struct.of(
                Map.of(Catalogue.SCHEMA.name(), Value.of(SchemaFile.read(file).text())));
    }
}
