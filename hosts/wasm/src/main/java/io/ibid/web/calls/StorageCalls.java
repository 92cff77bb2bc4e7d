package io.ibid.web.calls;

import io.ibid.core.env.Offload;
import io.ibid.core.value.Value;
import io.ibid.runtime.Offloaded;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.device.Machine;
import java.util.Map;

/** The call {@code storage.status}, which may scan the database's files. */
record StorageCalls(Machine machine, Offload offload) {
    void register(Calls calls) {
        calls.register(
                "storage.status", request -> Offloaded.run(offload, this::status, request::reply, request::fail));
    }

    private Value status() {
        Map<String, Long> usage = machine.diskUsage();
        return Value.Struct.builder()
                .put("kind", Value.of(machine.storageKind()))
                .put("usedBytes", Value.of(usage.getOrDefault("fs_usage_total", 0L)))
                .put("storeBytes", Value.of(usage.getOrDefault("fs_usage_store", 0L)))
                .put("attachmentBytes", Value.of(usage.getOrDefault("fs_usage_attachment", 0L)))
                .build();
    }
}
