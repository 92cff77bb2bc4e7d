package io.ibid.cluster.placement;

import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a server receives at the end of a rebalance.
 *
 * @param leaders the index of the server that should lead each database, by topic
 * @param recipient the index of the server that receives this share
 */
public record RebalanceAssignment(List<ServerInfo> servers, Map<String, Integer> leaders, int recipient) {
    /** Returns the topics of the databases that the recipient should lead. */
    public Set<String> topics() {
        return leaders.entrySet().stream()
                .filter(leader -> leader.getValue() == recipient)
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    byte[] encode() {
        Value.Struct.Builder indexes = Value.Struct.builder();
        leaders.forEach((topic, index) -> indexes.put(topic, Value.of((long) index)));
        List<Value> infos = servers.stream().<Value>map(ServerInfo::toValue).toList();
        return Cbor.encode(Value.Struct.builder()
                .put("servers", new Value.Array(infos))
                .put("leaders", indexes.build())
                .put("recipient", Value.of((long) recipient))
                .build());
    }

    static RebalanceAssignment decode(byte[] bytes) {
        Value.Struct map = (Value.Struct) Cbor.decode(bytes);
        Value.Struct indexes = (Value.Struct) map.get("leaders");
        Map<String, Integer> leaders = new HashMap<>();
        for (int i = 0; i < indexes.size(); i++) {
            leaders.put(indexes.name(i), index(indexes.value(i)));
        }
        List<Value> infos = ((Value.Array) map.get("servers")).elements();
        return new RebalanceAssignment(
                infos.stream().map(ServerInfo::of).toList(), leaders, index(map.get("recipient")));
    }

    private static int index(Value number) {
        return Math.toIntExact(((Value.Int) number).value());
    }
}
