package io.ibid.runtime.diagnosis;

import io.ibid.core.database.Database;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.stream.Stream;

/** A server's {@code system:undelivered_by_device}, and the findings about its rows. Any thread. */
public final class DeviceWorkCollection implements SystemCollection {
    private final Database database;

    public DeviceWorkCollection(Database database) {
        this.database = database;
    }

    @Override
    public String name() {
        return "undelivered_by_device";
    }

    @Override
    public List<Value.Struct> rows() {
        long nowMs = database.clock().wallMs();
        return devices().flatMap(work -> work.rows(nowMs).stream()).toList();
    }

    public List<Finding> findings() {
        long nowMs = database.clock().wallMs();
        return devices().flatMap(work -> Stream.ofNullable(work.finding(nowMs))).toList();
    }

    private Stream<ReportedWork> devices() {
        try (Published now = database.published()) {
            return ReportedWork.of(now).stream();
        }
    }
}
