package io.ibid.cluster.placement;

import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a server receives at the end of a rebalance.
 *
 * @param topics of the databases that the server should lead
 */
public record Share(List<ServerInfo> members, Set<String> topics) {
    byte[] encode() {
        return Cbor.encode(Value.Struct.builder()
                .put("members", new Value.Array(members.stream().<Value>map(ServerInfo::toValue).toList()))
                .put("topics", new Value.Array(topics.stream().<Value>map(Value::of).toList()))
                .build());
    }

    static Share decode(byte[] bytes) {
        Value.Struct map = (Value.Struct) Cbor.decode(bytes);
        List<Value> members = ((Value.Array) map.get("members")).elements();
        List<Value> topics = ((Value.Array) map.get("topics")).elements();
        return new Share(
                members.stream().map(ServerInfo::of).toList(),
                topics.stream().map(topic -> ((Value.Text) topic).value()).collect(Collectors.toUnmodifiableSet()));
    }
}
