package io.ibid.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Wait;
import java.net.http.HttpClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RenewedHttpClientTest {
    private final RenewedHttpClient http = new RenewedHttpClient(HttpClient.newBuilder());

    @Test
    void a_client_whose_thread_has_ended_is_replaced() {
        http.current().close();
        try (HttpClient next = http.current()) {
            assertThat(next.isTerminated()).isFalse();
        }
    }

    @Test
    void a_client_that_keeps_failing_is_replaced() throws InterruptedException {
        HttpClient failing = http.current();
        Wait.until(() -> {
            http.onNoResponse(failing);
            return failing.isTerminated();
        });
        try (HttpClient next = http.current()) {
            assertThat(next).isNotSameAs(failing);
        }
    }
}
