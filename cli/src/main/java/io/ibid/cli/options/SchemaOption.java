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
            description = "With --data: the schema under which the statements run. It is not stored.")
    private @Nullable Path file;

    /** Opens the database, under the schema if there is one. The caller closes the client. */
    public StatementClient open(DatabaseChoice database) {
        if (file == null) {
            return database.open();
        }
        if (database.folder() == null) {
            throw CommandFailure.usage(
                    "--schema can only be used with --data; a server gets its schema from: schema set FILE");
        }
        return database.open(Value.Struct.of(
                Map.of(Catalogue.SCHEMA.name(), Value.of(SchemaFile.read(file).text()))));
    }
}
