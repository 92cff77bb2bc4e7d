package io.ibid.cli.config;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.Schemas;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads a schema from a file. */
public final class SchemaFile {
    private SchemaFile() {}

    /** @throws CommandFailure if the file cannot be read, is invalid, or declares nothing */
    public static DeclaredSchema read(Path file) {
        DeclaredSchema schema;
        try {
            schema = Schemas.parse(
                    SmallFile.readEdited(file).replace("\r\n", "\n").replace('\r', '\n'));
        } catch (IOException unreadable) {
            throw CommandFailure.usage("cannot read the schema " + file + ": " + FileErrors.reason(unreadable));
        } catch (IbidException invalid) {
            throw CommandFailure.failure(file + ": " + invalid.getMessage());
        }
        if (schema.collections().isEmpty()) {
            throw CommandFailure.failure(
                    file + " declares no collection; a definition looks like COLLECTION cars (color STRING);");
        }
        return schema;
    }

    /**
     * Returns the named collections of a schema, or all of them if there are no names.
     *
     * @throws CommandFailure if one is not declared
     */
    public static Map<String, FieldShape> select(DeclaredSchema schema, List<String> names) {
        Map<String, FieldShape> selected = new LinkedHashMap<>(schema.collections());
        for (String name : names) {
            if (!selected.containsKey(name)) {
                throw CommandFailure.usage("the schema has no collection " + name + "; it declares "
                        + String.join(", ", selected.keySet()));
            }
        }
        if (!names.isEmpty()) {
            selected.keySet().retainAll(names);
        }
        return selected;
    }
}
