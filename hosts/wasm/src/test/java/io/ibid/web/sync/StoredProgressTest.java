package io.ibid.web.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.image.Acknowledgement;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.progress.PeerRegistry;
import io.ibid.core.value.Value;
import io.ibid.web.TestEngine;
import io.ibid.web.disk.ModelFiles;
import org.junit.jupiter.api.Test;

/**
 * A page ends without closing its database, and the next page lists as undelivered every write that no stored
 * acknowledgement covers.
 */
class StoredProgressTest {
    private static final RemotePeer SERVER = new RemotePeer(
            PeerKey.of(new byte[PeerKey.LENGTH]), new StoreId(1, 2), Grant.unrestricted(true), true, 0, 0, false);

    @Test
    void each_acknowledgement_is_stored_within_a_second() {
        Value.Struct options = Value.Struct.EMPTY.with("databaseID", Value.of("shop"));
        ModelFiles files = new ModelFiles();
        try (TestEngine test = new TestEngine(options, files)) {
            PeerRegistry peers = test.engine.database().sync().peers();
            test.host.loop().execute(() -> peers.register(SERVER));
            for (long commit : new long[] {1, 2}) {
                test.host.loop().execute(() -> peers.get(SERVER).acknowledge(SERVER, commit, true));
                test.host.advance(1_000);
                try (TestEngine next = new TestEngine(options, files.afterKill());
                        Published stored = next.engine.database().published()) {
                    assertThat(stored.acknowledgements())
                            .extracting(Acknowledgement::commit)
                            .containsExactly(commit);
                }
            }
        }
    }
}
