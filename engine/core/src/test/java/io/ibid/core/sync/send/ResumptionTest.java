package io.ibid.core.sync.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.core.relay.TestVerifiers;
import io.ibid.core.store.TestStore;
import io.ibid.core.store.decision.Reaper;
import io.ibid.core.store.image.CommitChain;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.Message.Reset.Reason;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each reason to reject a resume token, including those that real sessions rarely reach. */
class ResumptionTest {
    private final TestStore store = new TestStore(1);

    @AfterEach
    void close() {
        store.close();
    }

    /** The reason of the RESET that a remote peer with this token gets; null for none. */
    private @Nullable Reason resetReason(StoreId storeId, long commit, int chain) {
        RemotePeer remote = new RemotePeer(
                PeerKey.of(new byte[PeerKey.LENGTH]), new StoreId(1, 2), Grant.UNRESTRICTED, false, 0, 0, false);
        Message.Resume resume = new Message.Resume(storeId, commit, chain, List.of(), Message.NO_TAGS, List.of());
        try (Published published = store.store.published()) {
            Message.Reset reset = Resumption.checkToken(
                    resume,
                    remote,
                    List.of(),
                    new FilterTags(new Access(remote.peerKey(), false, TestVerifiers.unused()), remote, null),
                    published);
            return reset == null ? null : reset.reason();
        }
    }

    @Test
    @Tag("slow")
    void a_token_must_name_a_commit_that_the_store_remembers() {
        long commit = store.upsert("{\"_id\":\"x\"}");
        StoreId storeId;
        int chain;
        try (Published published = store.store.published()) {
            storeId = published.storeId();
            chain = published.chainTail(commit).orElseThrow();
        }
        assertThat(resetReason(storeId, commit, chain)).isNull();
        assertThat(resetReason(new StoreId(3, 4), commit, chain)).isEqualTo(Reason.STORE);
        assertThat(resetReason(storeId, commit + 1, chain)).isEqualTo(Reason.AHEAD);
        assertThat(resetReason(storeId, commit, chain + 1)).isEqualTo(Reason.CHAIN);

        for (int i = 0; i < 2 * CommitChain.BLOCK; i++) {
            store.upsert("{\"_id\":\"x\",\"i\":" + i + "}");
        }
        assertThat(resetReason(storeId, commit, chain)).isNull();
        Reaper reaper = new Reaper(new Reaper.Rule(-1, 100, CommitChain.BLOCK), token -> 0);
        store.write(reaper.step(store.store.head(), (collection, deletion) -> false));
        store.upsert("{\"_id\":\"y\"}");
        assertThat(resetReason(storeId, commit, chain)).isEqualTo(Reason.OLD);
    }
}
