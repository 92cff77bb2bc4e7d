package io.ibid.peer.transport.http;

import static io.ibid.core.threshold.TransportThreshold.LINK_FRAME_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.platform.Hex;
import io.ibid.peer.transport.stream.InflowMeter;
import io.ibid.testkit.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebSocketJazzerTest implements FuzzTarget {
    private static final String FRAGMENTS_AROUND_A_PING = "0201aa" + "890107" + "8a00" + "0000" + "8001bb";

    @Override
    public List<byte[]> seeds() {
        return Stream.of(FRAGMENTS_AROUND_A_PING, "827e0080" + "00".repeat(128) + "880203e8")
                .map(Hex::parse)
                .toList();
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        try {
            events(input);
            return true;
        } catch (ProtocolException rejected) {
            return false;
        }
    }

    private static List<String> events(byte[] input) throws IOException {
        List<String> events = new ArrayList<>();
        WebSocketReader reader = new WebSocketReader(
                new ByteArrayInputStream(input), new InflowMeter(), ping -> events.add("ping " + Hex.format(ping)));
        for (byte[] message = reader.read(); message != null; message = reader.read()) {
            events.add(Hex.format(message));
        }
        assertThat(reader.read()).isNull();
        return events;
    }

    @Test
    void a_fragmented_message_is_read_only_up_to_a_close() throws IOException {
        assertThat(events(Hex.parse(FRAGMENTS_AROUND_A_PING + "8800" + "8201cc")))
                .containsExactly("ping 07", "aabb");
    }

    @Test
    void the_limit_counts_all_fragments_before_they_arrive() throws IOException {
        long limit = LINK_FRAME_BYTES.value();
        assertThat(events(Hex.parse("0201aa807f" + Hex.format(limit - 1)))).isEmpty();
        for (long length : List.of(limit, Long.MAX_VALUE)) {
            assertThatThrownBy(() -> events(Hex.parse("0201aa807f" + Hex.format(length))))
                    .hasMessageContaining("exceeds the limit");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"8100", "8000", "02008200", "c200", "8280", "0900", "897e0080", "8300", "827fffffffffffffffff"})
    void an_invalid_frame_is_rejected(String frames) throws IOException {
        assertThat(accepts(Hex.parse(frames))).isFalse();
    }
}
