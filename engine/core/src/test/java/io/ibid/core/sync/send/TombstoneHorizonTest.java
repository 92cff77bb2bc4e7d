package io.ibid.core.sync.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.sync.send.TombstoneHorizon.Party;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TombstoneHorizonTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a device keeps less than its server,        true,  10, false, 20, true,  20",
        "also in a first comparison,                 true,  10, false, 20, false, 20",
        "the server caps the lifetime on a device,   true,  10, false, 0,  true,  10",
        "neighbours use the shorter lifetime,        false, 20, false, 10, true,  20",
        "a new neighbour may carry an old deletion,  false, 20, false, 20, false, 0",
        "a server first gets every deletion,         false, 20, true,  10, false, 0",
        "and later those that it keeps,              false, 20, true,  10, true,  10",
        "nothing expires if both keep everything,    true,  0,  false, 0,  true,  0"
    })
    void decides(
            String reason,
            boolean fromServer,
            long senderHour,
            boolean toServer,
            long receiverHour,
            boolean isAntiEntropy,
            long hour) {
        assertThat(TombstoneHorizon.of(
                                new Party(fromServer, senderHour), new Party(toServer, receiverHour), isAntiEntropy)
                        .hour())
                .as(reason)
                .isEqualTo(hour);
    }
}
