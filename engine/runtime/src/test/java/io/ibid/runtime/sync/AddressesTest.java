package io.ibid.runtime.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.IbidException;
import io.ibid.runtime.link.ServerAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AddressesTest {
    private static final ServerAddress OWN = ServerAddress.parse("https://main.test");

    private final List<ServerAddress> guestAt = new ArrayList<>();
    private final List<IbidException> errors = new ArrayList<>();

    private List<String> dialled(@Nullable ServerAddress own, String... configured) {
        return Addresses.ofServers(own, List.of(configured), guestAt::add, errors::add);
    }

    @Test
    void the_device_is_a_guest_at_all_but_its_own_server() {
        assertThat(dialled(OWN, "https://other.test"))
                .containsExactly("wss://main.test/_ditto", "wss://other.test/_ditto");
        assertThat(guestAt).containsExactly(ServerAddress.parse("wss://other.test"));
    }

    @Test
    void another_spelling_of_the_own_server_does_not_make_the_device_a_guest_there() {
        assertThat(dialled(OWN, "wss://main.test/_ditto/", "https://MAIN.test"))
                .containsExactly("wss://main.test/_ditto");
        assertThat(guestAt).isEmpty();
    }

    @Test
    void an_invalid_url_is_skipped_with_an_error() {
        assertThat(dialled(null, "kitchen:4080", "ws://localhost")).containsExactly("ws://localhost/_ditto");
        assertThat(errors).singleElement().asString().contains("kitchen:4080");
    }
}
