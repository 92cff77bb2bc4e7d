package io.ibid.core.storage.sorted;

import io.ibid.core.storage.file.FileNames;
import io.ibid.core.storage.file.Folder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The name of a table's file.
 *
 * @param recency the number of the newest flushed table whose data went into it; orders the files if the manifest is
 *     lost
 * @param number unique in the store
 */
record TableName(long recency, long number) implements Comparable<TableName> {
    /** The recency of a table that only an old snapshot reads. Its values may be outdated, so a salvage ignores it. */
    static final long SPILLED = 0;

    private static final String SUFFIX = ".table";

    /** Returns the tables in a folder, oldest first. */
    static List<TableName> in(Folder folder) throws IOException {
        List<TableName> names = new ArrayList<>();
        for (String file : folder.names()) {
            int dash = file.indexOf('-');
            if (dash < 0 || !file.endsWith(SUFFIX)) {
                continue;
            }
            String recency = file.substring(0, dash);
            String number = file.substring(dash + 1, file.length() - SUFFIX.length());
            if ((recency.equals("0") || FileNames.isPositiveNumber(recency)) && FileNames.isPositiveNumber(number)) {
                names.add(new TableName(Long.parseLong(recency), Long.parseLong(number)));
            }
        }
        Collections.sort(names);
        return names;
    }

    /** Orders the oldest table first. */
    @Override
    public int compareTo(TableName other) {
        return recency != other.recency ? Long.compare(recency, other.recency) : Long.compare(number, other.number);
    }

    String file() {
        return recency + "-" + number + SUFFIX;
    }
}
