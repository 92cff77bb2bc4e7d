package io.ibid.bench.server;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Edit;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.Known;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.time.Instant;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The document that a {@link LightDevice} keeps in {@code __small_peer_info}, with the fields that the SDK writes. Not
 * thread-safe.
 */
final class DeviceReport {
    private static final Value.Struct FIELDS = (Value.Struct) Json.parse("""
            {"device_name": "till", "os": "Linux", "ditto_sdk_language": "Java", "ditto_sdk_platform": "Linux",
             "ditto_sdk_version": "0.1.0", "connections": {}, "store": {"collection_num_docs": {"orders": 1}},
             "local_subscriptions": ["SELECT * FROM orders WHERE store = :store OR courier = :device"],
             "permissions": {"read": {"everything": true}, "write": {"everything": true}},
             "recent_errors": [], "peer_metadata": {}, "identity_service_metadata": {}, "metadata": {}}""");

    private final DocumentKey key;
    private final Actor actor = new Actor(
            ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE),
            ThreadLocalRandom.current().nextLong());
    private final Document document = new Document();
    private Known acknowledged = Known.NOTHING;

    DeviceReport(String device) {
        key = new DocumentKey(DocumentKey.SMALL_PEER_INFO, DocumentId.of(Value.of(device)));
    }

    DocumentKey key() {
        return key;
    }

    /** Updates the time and the disk usage, and returns the delta that the server lacks. */
    Delta update() {
        long nowMs = System.currentTimeMillis();
        boolean isNew = document.isBlank();
        Edit edit = document.edit(new Dot(HybridClock.at(nowMs), actor));
        edit.insert(false);
        for (int i = 0; isNew && i < FIELDS.size(); i++) {
            edit.set(Path.of(FIELDS.name(i)), FIELDS.value(i));
        }
        edit.set(
                Path.of("last_updated_at"), Value.of(Instant.ofEpochMilli(nowMs).toString()));
        edit.set(
                Path.of("device_disk_usage"),
                Value.Struct.builder()
                        .put("device_available", Value.of(nowMs))
                        .put("ditto_total", Value.of(nowMs % 1_000_000))
                        .build());
        return document.extract(acknowledged);
    }

    void onAcknowledged() {
        acknowledged = new Known.ByVector(document.vv());
    }
}
