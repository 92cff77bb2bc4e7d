package io.ibid.peer.transport.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.ConnectionFailure.Kind;
import java.net.SocketException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NetworkErrorsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Connection reset by peer",
                "Broken pipe",
                "An existing connection was forcibly closed by the remote host",
                "An established connection was aborted by the software in your host machine"
            })
    void a_reset_is_a_close_in_the_words_of_each_system(String message) {
        assertThat(NetworkErrors.classify(new SocketException(message)).kind()).isEqualTo(Kind.CLOSED);
    }
}
