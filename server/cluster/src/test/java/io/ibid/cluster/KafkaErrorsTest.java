package io.ibid.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaErrorsTest {

    /** The client fails in its constructor, before it connects. */
    @ParameterizedTest
    @ValueSource(strings = {"Module required password=my hunter2;", "Module hunter2;"})
    void a_malformed_login_is_named_but_not_quoted(String login) {
        KafkaSettings settings = KafkaSettings.of(
                "127.0.0.1:1", Map.of("security.protocol", "SASL_PLAINTEXT", "sasl.jaas.config", login));

        assertThatThrownBy(() -> KafkaErrors.create(() -> Admin.create(settings.admin("test"))))
                .hasMessageContaining("sasl.jaas.config is malformed")
                .hasMessageNotContaining("hunter2");
    }
}
