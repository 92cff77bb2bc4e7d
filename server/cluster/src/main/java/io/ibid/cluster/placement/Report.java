package io.ibid.cluster.placement;

import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What a server sends when it joins a rebalance.
 *
 * @param standings by topic, without the databases that the server cannot lead
 */
record Report(ServerInfo server, Map<String, Standing> standings) {
    boolean has(String topic, Standing.Role role) {
        Standing standing = standings.get(topic);
        return standing != null && standing.role() == role;
    }

    byte[] encode() {
        Value.Struct.Builder databases = Value.Struct.builder();
        standings.forEach((topic, standing) -> databases.put(
                topic, new Value.Array(List.of(Value.of(standing.role().name()), Value.of(standing.term())))));
        return Cbor.encode(Value.Struct.builder()
                .put("server", server.toValue())
                .put("databases", databases.build())
                .build());
    }

    static Report decode(byte[] bytes) {
        Value.Struct map = (Value.Struct) Cbor.decode(bytes);
        Value.Struct databases = (Value.Struct) map.get("databases");
        Map<String, Standing> standings = new HashMap<>();
        for (int i = 0; i < databases.size(); i++) {
            List<Value> pair = ((Value.Array) databases.value(i)).elements();
            Standing.Role role = Standing.Role.valueOf(((Value.Text) pair.get(0)).value());
            standings.put(databases.name(i), new Standing(role, ((Value.Int) pair.get(1)).value()));
        }
        return new Report(ServerInfo.of(map.get("server")), standings);
    }
}
