package io.ibid.server.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.server.http.Fields;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only compares strings, and makes no connection. */
class FeedHostsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Hooks.test     | https://hooks.TEST:8443/a       | true
            hooks.test:443 | https://hooks.test/a            | true
            hooks.test:443 | http://hooks.test/a             | false
            hooks.test:443 | https://hooks.test:1443/a       | false
            hooks.test     | https://myhooks.test            | false
            hooks.test     | https://hooks.test.other.test   | false
            hooks.test     | https://other.test/#@hooks.test | false
            *.hooks.test   | https://a.b.hooks.test          | true
            *.hooks.test   | https://hooks.test              | false
            *.hooks.test   | https://myhooks.test            | false
            *:443          | https://any.test                | true
            *:443          | https://any.test:8443           | false
            [::1]          | http://[::1]:8080               | true
            [::1]:80       | http://[::1]:8080               | false
            """)
    void a_pattern_allows_only_its_hosts_and_ports(String pattern, String url, boolean isAllowed) {
        FeedHosts hosts = FeedHosts.parse(field("hosts", new Value.Array(List.of(Value.of(pattern)))));

        assertThat(hosts.objection(new WebhookType().hosts(field("url", Value.of(url)))) == null)
                .isEqualTo(isAllowed);
    }

    private static Fields field(String name, Value value) {
        return new Fields(Value.Struct.builder().put(name, value).build());
    }
}
