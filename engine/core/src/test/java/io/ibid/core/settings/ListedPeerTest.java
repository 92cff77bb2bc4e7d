package io.ibid.core.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ListedPeerTest {
    private static Value array(String entries) {
        return Json.parse("[" + entries.replace('\'', '"') + "]");
    }

    @Test
    void an_entry_is_an_address_with_an_optional_type() {
        Value list = array("{'address':'tcp://10.0.0.7:4040','type':'force'}, {'address':'tcp://till-2:1/'},"
                + " {'address':'tcp://[fe80::1%eth0]:65535','type':'candidate'}");
        assertThat(ListedPeer.Entries.ONLY.warning(list)).isNull();
        assertThat(ListedPeer.Entries.ONLY.read(list))
                .containsExactly(
                        new ListedPeer("10.0.0.7:4040", true),
                        new ListedPeer("till-2:1", false),
                        new ListedPeer("[fe80::1%eth0]:65535", false));
    }

    @Test
    void an_invalid_entry_is_skipped_with_a_warning() {
        for (String invalid : List.of(
                "7",
                "{}",
                "{'address':'10.0.0.7:4040'}",
                "{'address':'ws://10.0.0.7:4040'}",
                "{'address':'tcp://10.0.0.7'}",
                "{'address':'tcp://10.0.0.7:0'}",
                "{'address':'tcp://10.0.0.7:65536'}",
                "{'address':'tcp://::1:4040'}",
                "{'address':'tcp://10.0.0.7:4040','type':'forced'}")) {
            Value list = array(invalid + ", {'address':'tcp://till:4040'}");
            assertThat(ListedPeer.Entries.ONLY.read(list)).containsExactly(new ListedPeer("till:4040", false));
            assertThat(ListedPeer.Entries.ONLY.warning(list)).contains(invalid.replace('\'', '"'), "tcp://HOST:PORT");
        }
    }
}
