package io.ibid.web.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.web.TestEngine;
import io.ibid.web.engine.TestCalls;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

/** Opens a stored folder with the formats that only the web engine has. */
class LocalStateFixtureTest {
    private static final Value.Struct OPTIONS = (Value.Struct) Json.parse("""
            {"databaseID": "shop", "connect": {"mode": "server", "url": "http://localhost"}}""");

    /** The fixture has this write and its stored reply. Running it again would fail with a conflict of ids. */
    private static final Value.Struct INSERT = (Value.Struct) Json.parse("""
            {"query": "INSERT INTO notes DOCUMENTS ({'_id': 1})", "sequence": 1, "settled": 1}""");

    @Test
    void theMetadataTheLogoutAndAStoredReplyAreRead() throws IOException {
        ModelFiles files = new ModelFiles();
        for (String name : List.of(HostFiles.PAGES, HostFiles.CATALOG_A, HostFiles.CATALOG_B)) {
            try (InputStream in =
                    new GZIPInputStream(getClass().getResourceAsStream("/local-state-1/" + name + ".gz"))) {
                files.file(name).set(in.readAllBytes());
            }
        }
        try (TestEngine engine = new TestEngine(OPTIONS, files)) {
            assertThat(firstEvent(engine, "smallPeerInfo.observe").get("metadataJson"))
                    .isEqualTo(Value.of("{\"till\":7}"));
            assertThat(firstEvent(engine, "page.logouts").get("logoutMs")).isEqualTo(Value.of(1_700_000_000_000L));
            assertThat(engine.page.send("till", 1, "store.execute", INSERT).fails())
                    .isFalse();
            assertThat(engine.page.send("other", 1, "store.execute", INSERT).fails())
                    .isTrue();
        }
    }

    private static Value.Struct firstEvent(TestEngine engine, String watch) {
        TestCalls.Sent sent = engine.page.send(watch, "{}");
        engine.host.settle();
        return (Value.Struct) sent.events().getFirst();
    }
}
