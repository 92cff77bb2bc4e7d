package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.sync.wire.Message;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlowReceiverTest extends SessionFixture {
    @ParameterizedTest
    @CsvSource({"8, 8", "100, 15"})
    void a_sender_coalesces_the_versions_of_a_document_once_the_response_is_overdue(int updates, int entries) {
        connect();
        lab.sent.clear();
        lab.network.cut(server.address(), device.address());
        for (int i = 1; i <= updates; i++) {
            int n = i;
            lab.write(device, t -> Lab.insert(t, "cars", "a", "n", n));
            lab.run(50);
        }
        lab.network.healAll();
        lab.run(1_000);

        assertThat(Lab.field(server, "cars", "a", "n")).isEqualTo(String.valueOf(updates));
        assertThat(lab.sent.stream()
                        .flatMap(frame -> frame.messages().stream())
                        .mapToInt(message -> message instanceof Message.Chunk chunk
                                ? chunk.entries().size()
                                : 0)
                        .sum())
                .isEqualTo(entries);
    }
}
