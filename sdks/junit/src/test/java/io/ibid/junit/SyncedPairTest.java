package io.ibid.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SyncedPairTest {
    private static final String ALL = "SELECT * FROM notes";
    private static final String ADD = "INSERT INTO notes DOCUMENTS ({'text': 'milk', 'likes': 0})";
    private static final String LIKE = "UPDATE notes APPLY likes INCREMENT BY 1";

    private static long likes(Ditto ditto) {
        return ditto.store
                .execute(ALL)
                .getItems()
                .get(0)
                .getValue()
                .get("likes")
                .asLong();
    }

    @Test
    void edits_stay_apart_until_the_pair_reconnects(
            @TempDatabase(schemaFile = "classpath:notes.dql", subscriptions = ALL) SyncedPair pair) {
        pair.first().store.execute(ADD);
        pair.awaitSync();
        for (int round = 1; round <= (Boolean.getBoolean("ibid.long") ? 100 : 3); round++) {
            pair.disconnect();
            pair.first().store.execute(LIKE);
            pair.second().store.execute(LIKE);
            assertThat(List.of(likes(pair.first()), likes(pair.second()))).containsOnly(2L * round - 1);
            assertThatIllegalStateException().isThrownBy(pair::awaitSync).withMessageContaining("reconnect()");
            pair.reconnect();
            pair.awaitSync();
            assertThat(List.of(likes(pair.first()), likes(pair.second()))).containsOnly(2L * round);
        }
    }

    @Test
    void the_wait_covers_new_subscriptions_and_asynchronous_writes(@TempDatabase SyncedPair pair) {
        assertThatIllegalStateException().isThrownBy(pair::awaitSync).withMessageContaining("no subscription");
        for (int round = 0; round < (Boolean.getBoolean("ibid.long") ? 100 : 3); round++) {
            pair.first().store.execute(ADD.replace("notes", "notes" + round));
            pair.second().sync.registerSubscription(ALL + round);
            pair.awaitSync();
            assertThat(pair.second().store.execute(ALL + round).getItems()).hasSize(1);
            var unused = pair.first().getStore().execute("DELETE FROM notes" + round + " WHERE true");
            pair.awaitSync();
            assertThat(pair.second().store.execute(ALL + round).getItems()).isEmpty();
        }
    }

    @Test
    void the_app_may_restart_sync_with_other_settings(@TempDatabase(subscriptions = ALL) SyncedPair pair) {
        Ditto app = pair.first();
        app.sync.stop();
        app.store.execute("ALTER SYSTEM SET dql_strict_mode = true");
        app.store.execute("ALTER SYSTEM SET user_collection_sync_scopes = {'drafts': 'LocalPeerOnly'}");
        app.store.execute(ADD.replace("notes", "drafts"));
        app.store.execute(ADD.replace("notes", "unwanted"));
        app.store.execute(ADD);
        app.sync.start();
        pair.awaitSync();
        assertThat(likes(pair.second())).isZero();
    }

    @Test
    void a_timeout_has_the_diagnosis(@TempDatabase(subscriptions = ALL) SyncedPair pair) {
        pair.first().sync.stop();
        pair.first().updateTransportConfig(config -> config.global().syncGroup(7));
        pair.first().sync.start();
        pair.first().store.execute(ADD);
        assertThatThrownBy(() -> pair.awaitSync(Duration.ZERO)).hasMessageContainingAll("has not synced", "second: [{");
    }
}
