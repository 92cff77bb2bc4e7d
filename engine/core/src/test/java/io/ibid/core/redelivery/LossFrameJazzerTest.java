package io.ibid.core.redelivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.testkit.FuzzTarget;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;

/** The frames of the channel of losses. */
class LossFrameJazzerTest implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        DocumentKey order = new DocumentKey("orders", DocumentId.of(Value.of(7)));
        VersionVector version =
                VersionVector.of(Actor.of("sixteen bytes ok".getBytes(StandardCharsets.US_ASCII)), 1L << 50);
        return List.of(
                new LossMessage.Ask(List.of(new LossMessage.Delivered(order, version))).encode(),
                new LossMessage.Missing(BitSet.valueOf(new long[] {5})).encode());
    }

    @Override
    public boolean accepts(byte[] input) {
        LossMessage message;
        try {
            message = LossMessage.decode(input);
        } catch (MalformedException rejected) {
            return false;
        }
        assertThat(LossMessage.decode(message.encode())).isEqualTo(message);
        return true;
    }
}
