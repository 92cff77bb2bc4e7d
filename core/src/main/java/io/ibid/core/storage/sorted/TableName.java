package io.ibid.core.storage.sorted;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.ibid.core.storage.file.Folder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The name of a table's file.
 *
 * @param recency the number of the newest flushed table whose data went into it; orders the files if the manifest is lost
 * @param number unique in the store
 */
record TableName(long recency, long number) {
    private static final Pattern FILE = Pattern.compile("([1-9][0-9]{0,17})-([1-9][0-9]{0,17})\\.table");

    /** The tables in a folder, oldest first. */
    static List<TableName> in(Folder folder) throws IOException {
        List<TableName> names = new ArrayList<>();
        for (String file : folder.names()) {
            Matcher name = FILE.matcher(file);
            if (name.matches()) {
                names.add(new TableName(Long.parseLong(name.group(1)), Long.parseLong(name.group(2))));
            }
        }
        names.sort(Comparator.comparingLong(TableName::recency).thenComparingLong(TableName::number));
        return names;
    }

    String file() {
        return recency + "-" + number + ".table";
    }
}
