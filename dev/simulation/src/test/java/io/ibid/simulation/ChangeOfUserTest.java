package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.ALL_PHOTOS;
import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static io.ibid.simulation.Shops.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Database;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.OptionalCapabilities;
import io.ibid.simulation.machine.PowerCutStorage.Fault;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The users of a shared till are kept apart: on a failing disk, in attachments, and at the server. Ann works in shop a.
 */
class ChangeOfUserTest {
    private final Shops shops = new Shops();
    private final Lab lab = shops.lab;
    private final SimulatedPeer server = shops.server;
    private final SimulatedPeer till = lab.peer(false);

    @BeforeEach
    void annLogsIn() {
        shops.put(server, "a/1", "original");
        logIn("ann", Shops.of("a"));
        lab.start(till, List.of(server), ALL_PHOTOS);
        lab.run(2_000);
    }

    private void logIn(String user, Permissions permissions) {
        till.logIn(new Grant(user, permissions, Value.Struct.EMPTY, false, shops.wallMs(), Grant.NEVER));
        lab.run(300);
    }

    private Database database() {
        return Lab.process(till).database();
    }

    private boolean isInEffect() {
        return Lab.process(till).hasAppliedLogin();
    }

    // ---- a failing disk

    @ParameterizedTest
    @CsvSource({"DISK_FULL, false", "SYNC_ERROR, false", "DISK_FULL, true", "SYNC_ERROR, true"})
    void a_login_fails_until_the_former_users_work_is_hidden(Fault fault, boolean isKilled) {
        database().sync().stop();
        shops.put(till, "a/2", "of ann");
        till.disk().inject(fault);

        logIn("ben", Permissions.ALL);
        lab.run(5_000);
        logIn("ben", Permissions.ALL);

        assertThat(isInEffect()).isFalse();
        assertThat(Lab.process(till).loginFailure()).hasMessageContainingAll("login has not taken effect", "disk");

        if (isKilled) {
            till.die(true);
            till.disk().repair();
            lab.start(till, List.of(), ALL_PHOTOS);
        } else {
            till.disk().repair();
        }
        for (int ms = 0; ms < 1_500 && !isInEffect(); ms++) {
            lab.run(1);
        }
        assertThat(isInEffect()).isTrue();
        assertThat(text(till, "a/2")).isEqualTo("nothing");
    }

    @Test
    void a_login_that_failed_on_a_full_disk_can_be_repeated_at_once() {
        till.disk().inject(Fault.DISK_FULL);
        logIn("ann", Shops.of("b"));
        assertThat(isInEffect()).isFalse();

        till.disk().repair();
        logIn("ann", Shops.of("b"));

        assertThat(isInEffect()).isTrue();
        assertThat(text(till, "a/1")).isEqualTo("nothing");
    }

    @Test
    void a_login_that_hides_nothing_takes_effect_on_a_full_disk() {
        till.disk().inject(Fault.DISK_FULL);
        till.logOut();

        for (Permissions permissions : List.of(Shops.of("a"), Permissions.ALL)) {
            logIn("ann", permissions);
            assertThat(isInEffect()).isTrue();
        }
        assertThat(Lab.process(till).loginFailure()).isNull();
    }

    @Test
    void a_large_write_that_the_recovery_finishes_belongs_to_the_former_user() {
        try (Tuning.Scope scope = Tuning.production()
                .with(StoreThreshold.WHOLE_COMMIT_BYTES, 2_000)
                .install()) {
            database().sync().stop();
            lab.run(1_000);
            till.disk().inject(Fault.SYNC_ERROR);
            lab.begin(till, t -> IntStream.range(0, 100).forEach(i -> Lab.insert(t, PHOTOS, "b/" + i)));
            lab.run(100);
            logIn("ben", Permissions.ALL);

            till.disk().repair();
            lab.run(3_000);

            assertThat(database().sync().status().undeliveredWork())
                    .hasSize(100)
                    .allMatch(work -> work.isHidden() && work.userId().equals("ann"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_failed_login_that_another_has_followed_shows_its_users_work_to_nobody(boolean logsOut) {
        database().sync().stop();
        shops.put(till, "a/2", "of ann");
        logIn("ben", Permissions.ALL);
        till.disk().inject(Fault.DISK_FULL);
        logIn("ann", Shops.of("a"));
        if (logsOut) {
            till.logOut();
        } else {
            logIn("ben", Permissions.ALL);
        }
        lab.run(300);

        till.disk().repair();
        lab.run(3_000);
        logIn("ben", Permissions.ALL);

        assertThat(text(till, "a/2")).isEqualTo("nothing");
        logIn("ann", Shops.of("a"));
        assertThat(text(till, "a/2")).isEqualTo("of ann");
    }

    // ---- attachments

    private Blob photo(String id, int length) {
        return shops.attachments.share(till, id, AttachmentLab.bytes(length));
    }

    private boolean shows(Blob photo) {
        return AttachmentLab.read(till, photo.id()) != null;
    }

    private boolean stores(Blob photo) {
        return new BlobTable(till.disk()).head(photo.id()) != null;
    }

    @ParameterizedTest
    @ValueSource(strings = {"ben", "ann"})
    void a_login_deletes_the_delivered_photos_of_documents_that_were_evicted_before_it(String next) {
        try (Tuning.Scope scope = Tuning.production()
                .with(ChannelThreshold.ATTACHMENT_SCAN_ROWS, 2)
                .install()) {
            List<Blob> photos = IntStream.range(0, 5)
                    .mapToObj(i -> photo("a/photo" + i, 1_000 + i * 70_000))
                    .toList();
            lab.run(10_000);
            database().sync().stop();
            lab.write(till, t -> IntStream.range(0, 5).forEach(i -> Lab.evict(t, PHOTOS, "a/photo" + i)));
            assertThat(database().sync().status().undeliveredWork()).isEmpty();
            assertThat(photos).allMatch(this::shows);

            logIn(next, Shops.of("b"));

            assertThat(isInEffect()).isTrue();
            assertThat(photos).noneMatch(this::stores);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_handle_of_the_former_user_does_not_show_her_photo(boolean isDelivered) {
        if (!isDelivered) {
            database().sync().stop();
        }
        Blob photo = photo("a/photo", 1_000);
        database().attachments().pin(photo.id());
        lab.run(3_000);

        logIn("ben", Shops.of("b"));

        assertThat(List.of(shows(photo), stores(photo))).containsExactly(false, true);
        database().attachments().unpin(photo.id());
        lab.run(100);
        assertThat(stores(photo)).isEqualTo(!isDelivered);
    }

    @Test
    void the_servers_photo_in_a_hidden_copy_goes_when_the_copy_is_delivered() {
        Blob photo = shops.attachments.share(server, "a/photo", AttachmentLab.bytes(1_000));
        lab.run(1_000);
        shops.attachments.fetch(till, photo);
        lab.run(1_000);
        database().attachments().unpin(photo.id());
        database().sync().stop();
        lab.write(till, t -> Lab.set(t, PHOTOS, "a/photo", "text", "of ann"));
        logIn("ben", SimulatedAuthority.permit(PHOTOS, Shops.rule("b"), "true"));
        assertThat(List.of(shows(photo), stores(photo))).containsExactly(false, true);

        database().sync().start();
        lab.run(3_000);

        assertThat(text(server, "a/photo")).isEqualTo("of ann");
        assertThat(stores(photo)).isFalse();
    }

    @Test
    void a_login_spares_a_blob_whose_token_is_not_written_yet() {
        Blob photo = shops.attachments.add(till, AttachmentLab.bytes(1_000));
        database().attachments().unpin(photo.id());

        logIn("ben", Shops.of("b"));
        shops.attachments.refer(till, "b/photo", photo);
        lab.run(5_000);

        assertThat(AttachmentLab.read(server, photo.id())).hasSize(1_000);
    }

    @Test
    void a_local_collection_and_its_photos_belong_to_the_device() {
        database().sync().restrictTo(new SyncScopes(new TreeMap<>(Map.of("drafts", SyncScope.LOCAL_PEER_ONLY))));
        Blob photo = shops.attachments.add(till, AttachmentLab.bytes(1_000));
        shops.attachments.refer(till, "drafts", "1", photo);
        database().attachments().unpin(photo.id());

        logIn("ben", Shops.of("b"));
        lab.run(3_000);

        assertThat(List.of(Lab.knows(till, "drafts", "1"), shows(photo))).containsOnly(true);
        assertThat(Lab.knows(server, "drafts", "1")).isFalse();
    }

    // ---- the server

    @ParameterizedTest
    @ValueSource(strings = {"false", "true"})
    void the_server_reports_no_refusal_of_the_work_that_waits_for_its_author(String benReads) {
        till.die(false);
        till.capabilities = OptionalCapabilities.WITHOUT_PERMITS;
        lab.start(till, List.of(server), ALL_PHOTOS);
        lab.run(1_000);
        database().sync().stop();
        shops.put(till, "a/1", "of ann");
        shops.put(till, "a/2", "of ann");
        logIn("ben", SimulatedAuthority.permit(PHOTOS, benReads, Shops.rule("b")));

        database().sync().start();
        lab.run(130_000);

        assertThat(Shops.lastError(server, till)).doesNotContain("refused");
        assertThat(Lab.process(server).database().sync().systemCollections())
                .filteredOn(collection -> collection.name().equals("sync_degradations"))
                .singleElement()
                .satisfies(degradations -> assertThat(degradations.rows()).isEmpty());
        assertThat(shops.wasSent(server, "of ann")).isFalse();
        assertThat(database().sync().status().undeliveredWork()).hasSize(2);
    }
}
