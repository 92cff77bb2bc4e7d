package io.ibid.bridge.calls;

import io.ibid.core.env.Offload;
import io.ibid.core.value.Value;
import io.ibid.peer.app.DiskItem;
import io.ibid.peer.app.DiskWatch;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.Offloaded;
import io.ibid.runtime.calls.Calls;
import java.util.List;

/** The calls that report the files of the database. */
record DiskCalls(OpenDatabase database, Offload files) {
    void register(Calls calls) {
        calls.register("disk.usage", request -> Offloaded.run(files, this::diskUsage, request::reply, request::fail));
        calls.register(
                "disk.observe",
                watch -> watch.onCancel(new DiskWatch(database, item -> watch.emit(describe(item)))::cancel));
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
