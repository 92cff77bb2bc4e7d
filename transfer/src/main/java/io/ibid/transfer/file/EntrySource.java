package io.ibid.transfer.file;

import java.util.function.Consumer;

/** A file whose format is known. */
public interface EntrySource {

    /** What was detected, for people. */
    String describe();

    /**
     * Reads the file from its beginning to its end, one entry at a time. Can be repeated.
     *
     * @throws io.ibid.transfer.message.CommandFailure naming the line, when the file is broken
     */
    void read(Consumer<Entry> consumer);
}
