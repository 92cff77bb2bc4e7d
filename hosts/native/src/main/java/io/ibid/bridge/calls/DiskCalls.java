package io.ibid.bridge.calls;

import io.ibid.core.value.Value;
import io.ibid.peer.app.DiskItem;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.calls.Calls;
import java.util.List;

/** The calls that report the files of the database. */
final class DiskCalls {
    private static final long POLL_MS = 1_000;

    private final OpenDatabase database;
    private final Workers workers;

    DiskCalls(OpenDatabase database, Workers workers) {
        this.database = database;
        this.workers = workers;
    }

    void register(Calls calls) {
        calls.register("disk.usage", request -> workers.useFiles(request, this::diskUsage, request::reply));
        calls.register("disk.observe", watch -> workers.watch(watch, POLL_MS, this::diskUsage));
    }

    private Value diskUsage() {
        return describe(DiskItem.scan(database.directory()));
    }

    private static Value describe(DiskItem item) {
        String type = switch (item.type()) {
            case DIRECTORY -> "Directory";
            case FILE -> "File";
            case SYMLINK -> "SymLink";
        };
        List<DiskItem> children = item.children();
        return Value.Struct.builder()
                .put("type", Value.of(type))
                .put("path", Value.of(item.path()))
                .put("sizeInBytes", Value.of(item.bytes()))
                .put(
                        "children",
                        children == null
                                ? Value.NULL
                                : new Value.Array(children.stream()
                                        .map(DiskCalls::describe)
                                        .toList()))
                .build();
    }
}
