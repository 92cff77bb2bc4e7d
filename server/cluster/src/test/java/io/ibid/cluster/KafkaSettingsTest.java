package io.ibid.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaSettingsTest {
    private static final String BROKER = "127.0.0.1:9092";

    @Test
    void every_client_gets_the_settings_for_tls_and_sasl() {
        Map<String, String> given = Map.of("security.protocol", "SASL_SSL", "sasl.jaas.config", "password");
        KafkaSettings settings = KafkaSettings.of(BROKER + ", [::1]:9093", given);

        for (Map<String, Object> client :
                List.of(settings.producer("p"), settings.consumer("c"), settings.admin("a"))) {
            assertThat(client).containsAllEntriesOf(given).containsEntry("bootstrap.servers", BROKER + ",[::1]:9093");
        }
        assertThat(settings.producer("p")).containsEntry("acks", "all").containsEntry("enable.idempotence", "true");
        assertThat(settings.consumer("c"))
                .containsEntry("auto.offset.reset", "none")
                .doesNotContainKey("acks");
        assertThat(settings.warnings()).isEmpty();
        assertThat(settings.toString()).doesNotContain("password");
    }

    @ParameterizedTest
    @CsvSource({
        "acks, 1, could lose data",
        "enable.idempotence, false, could lose data",
        "auto.offset.reset, latest, could lose data",
        "group.id, mine, reserved",
        "value.serializer, Mine, reserved"
    })
    void a_setting_that_breaks_the_protocol_is_refused(String name, String value, String why) {
        assertThatThrownBy(() -> KafkaSettings.of(BROKER, Map.of(name, value))).hasMessageContainingAll(name, why);
    }

    @Test
    void settings_without_effect_only_cause_warnings() {
        Map<String, String> given = Map.of("acks", "-1", "bootstrap.servers", "other:9092", "sasl.mechanisms", "PLAIN");

        assertThat(KafkaSettings.of(BROKER, given).warnings())
                .satisfiesExactly(
                        warning -> assertThat(warning).contains("bootstrap.servers is ignored"),
                        warning -> assertThat(warning).contains("no setting sasl.mechanisms"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "localhost", "localhost:0", "localhost:65536", "a:1,", "a b:1"})
    void a_malformed_address_is_refused(String brokers) {
        assertThatThrownBy(() -> KafkaSettings.of(brokers)).hasMessageContaining("expected HOST:PORT");
    }

    @Test
    void a_missing_trust_store_is_named() {
        KafkaSettings settings = KafkaSettings.of(
                BROKER, Map.of("security.protocol", "SSL", "ssl.truststore.location", "missing-truststore.jks"));

        assertThatThrownBy(() -> KafkaErrors.create(() -> Admin.create(settings.admin("a"))))
                .hasMessageStartingWith("Kafka's client rejects its settings: ")
                .hasMessageContainingAll("missing-truststore.jks", "no such file");
    }
}
