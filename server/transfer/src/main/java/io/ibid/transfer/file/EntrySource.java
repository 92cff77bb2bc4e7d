package io.ibid.transfer.file;

import java.util.List;
import java.util.function.Consumer;

/** A file whose format is known. */
public interface EntrySource {

    /** Describes the detected format for the user. */
    String describe();

    /** Returns the names in the header of a table; empty for other formats. */
    default List<String> columnNames() {
        return List.of();
    }

    /**
     * Reads the file from its beginning to its end, one entry at a time. It can be called repeatedly.
     *
     * @throws io.ibid.transfer.message.CommandFailure naming the line, if the file is malformed
     */
    void read(Consumer<Entry> consumer);
}
