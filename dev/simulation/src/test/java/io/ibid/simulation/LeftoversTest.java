package io.ibid.simulation;

import static io.ibid.simulation.AgingLab.DAY_SECONDS;
import static io.ibid.simulation.AgingLab.insertJobs;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Author;
import io.ibid.core.env.PeerKey;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.years.MeteredPeer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each kind of entry leaves the store in the end, however the app is used. storage.md names the families of keys. */
class LeftoversTest {
    private final AgingLab lab = new AgingLab();
    private final MeteredPeer device = lab.device();

    private void drain(MeteredPeer peer, int jobs) {
        insertJobs(peer, jobs);
        peer.execute("DELETE FROM jobs WHERE true");
        lab.pass(1);
    }

    private void runAfter(long days) {
        lab.restart(device, days);
        lab.connect(device);
        lab.pass(70);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 120})
    void an_app_purges_although_it_has_no_server_a_minute_after_its_start(int offlineSeconds) {
        drain(device, 3);
        for (int start = 0; start < 2; start++) {
            assertThat(device.diskBytes()).containsKey("T");
            lab.restart(device, 20);
            lab.pass(offlineSeconds);
            lab.connect(device);
        }
        assertThat(device.diskBytes()).doesNotContainKey("T").containsKey("P 1");
    }

    @Test
    void an_app_that_restarts_within_the_grace_period_deletes_only_unused_attachments() {
        for (int size : List.of(100, 300_000)) {
            device.attach(
                    new byte[size],
                    token -> device.execute(
                            "INSERT INTO COLLECTION jobs (photo ATTACHMENT) DOCUMENTS ({'_id': :a, 'photo': :b})",
                            Value.of(size),
                            token));
        }
        lab.pass(5);
        device.execute("DELETE FROM jobs WHERE _id = 300000");
        runAfter(1);
        runAfter(0);
        assertThat(device.diskBytes()).containsKey("files");
        runAfter(1);
        assertThat(device.diskBytes()).doesNotContainKeys("files", "B 6").containsKey("B 2");
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 300_000})
    void a_leftover_that_is_added_again_gets_a_whole_grace_period(int size) {
        String content = size == 100 ? "B 2" : "files";
        device.attach(new byte[size], token -> {});
        runAfter(1);
        lab.restart(device, 1);
        device.attach(new byte[size], token -> lab.pass(1));
        runAfter(0);
        assertThat(device.diskBytes()).containsKey(content);
        runAfter(1);
        assertThat(device.diskBytes()).doesNotContainKeys(content, "B 6");
    }

    @Test
    void an_increment_still_counts_after_its_stub_expires() {
        Runnable count = () -> {
            device.execute("INSERT INTO sales INITIAL DOCUMENTS ({'_id': 1})");
            device.execute("UPDATE sales APPLY n INCREMENT BY 1");
            lab.pass(1);
        };
        count.run();
        device.execute("EVICT FROM sales WHERE true");
        runAfter(89);
        assertThat(device.diskBytes()).containsKey("E");
        runAfter(2);
        runAfter(1);
        assertThat(device.diskBytes()).doesNotContainKey("E");
        count.run();
        assertThat(lab.server.execute("SELECT * FROM sales WHERE n = 2")).hasSize(1);
    }

    @Test
    void a_withheld_deletion_waits_for_two_years_despite_a_shorter_retention() {
        SyncScopes local = new SyncScopes(new TreeMap<>(Map.of("jobs", SyncScope.LOCAL_PEER_ONLY)));
        device.database().sync().restrictTo(local);
        drain(device, 3);
        for (int days : List.of(729, 2)) {
            assertThat(device.diskBytes()).containsKey("T");
            lab.restart(device, days);
            device.database().parameters().set("purge_record_retention_days", Value.of(1));
            device.database().parametersChanged();
            device.database().sync().restrictTo(local);
            lab.connect(device);
            lab.pass(70);
        }
        assertThat(device.diskBytes()).doesNotContainKeys("T", "D", "P 1");
    }

    @Test
    void purge_records_are_scanned_only_once_they_expire() {
        lab.server.database().parameters().set("purge_record_retention_days", Value.of(730));
        lab.server.database().parametersChanged();
        drain(lab.server, 300);
        device.peer().die(false);
        lab.pass(40 * DAY_SECONDS);
        lab.server.takeReads();
        lab.pass(DAY_SECONDS);
        assertThat(lab.server.takeReads().get("P 1")).isLessThan(40);
        lab.pass(688 * DAY_SECONDS);
        assertThat(lab.server.diskBytes()).containsKey("P 1");
        lab.pass(3 * DAY_SECONDS);
        assertThat(lab.server.diskBytes()).doesNotContainKey("P 1");
    }

    @Test
    void the_repairs_for_a_peer_expire_with_it() {
        insertJobs(device, 1);
        lab.pass(1);
        StoreId store = storeOfDevice();
        device.peer().die(false);
        List<DocumentKey> outdated = List.of(new DocumentKey("jobs", DocumentId.of(Value.of(1))));
        lab.server.database().writer().submit(head -> head.addRepairs(store, outdated), decided -> {});
        lab.pass(29 * DAY_SECONDS);
        assertThat(lab.server.diskBytes()).containsKey("A 1");
        lab.pass(3 * DAY_SECONDS);
        assertThat(lab.server.diskBytes()).doesNotContainKeys("A 0", "A 1", "R");
    }

    @Test
    void a_server_recognizes_the_writes_of_an_old_store() {
        PeerKey key = device.peer().peerKey();
        StoreId store = storeOfDevice();
        for (int epoch : List.of(255, 256, 4_095)) {
            Author own = Author.derive(key.bytes(), store.bytes(), epoch);
            Author foreign = Author.derive(lab.server.peer().peerKey().bytes(), store.bytes(), epoch);
            assertThat(RemotePeer.deriveActors(key, store))
                    .accepts(own.actor(7), own.successor().actor(7))
                    .rejects(foreign.actor(7));
        }
    }

    private StoreId storeOfDevice() {
        try (Published state = device.database().published()) {
            return state.storeId();
        }
    }
}
