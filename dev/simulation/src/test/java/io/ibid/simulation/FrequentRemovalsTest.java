package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.ALL_PHOTOS;
import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.database.Database;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A device before release 0.6.0 whose user loses rights faster than it can reconnect syncs with the rights that remain. */
@Tag("slow")
class FrequentRemovalsTest {
    private static final String MEMBERS = "members";
    private static final String PERMISSIONS = """
            {"sets": [{"name": "mine", "query": "SELECT photo FROM members"}],
             "read": {"queriesByCollection": {"photos": ["_id IN {{mine}}"]}},
             "write": {"queriesByCollection": {"photos": ["_id IN {{mine}}"]}}}""";

    private final Shops shops = new Shops(Lab.slow(100_000));
    private final Lab lab = shops.lab;
    private final SimulatedPeer server = shops.server;
    private final SimulatedPeer device = lab.peer(false);
    private final Database database = Lab.process(server).database();
    private final Membership membership = new Membership(
            PermissionsTemplate.parseWithoutClaims((Value.Struct) Json.parse(PERMISSIONS)), "ann", 0, shops::wallMs);

    @BeforeEach
    void start() {
        lab.recordFrames();
        database.sync().setMemberships((peer, grant, credential) -> membership);
        List.of("up", "down", "lost", "edited").forEach(this::share);
    }

    private void share(String photo) {
        lab.write(server, t -> Lab.insert(t, MEMBERS, photo, "photo", photo));
    }

    private void exchange() {
        try (Published now = database.published()) {
            FilledSets issued = membership.at(now);
            membership.onIssued(issued);
            shops.logIn(device, issued.permissions());
        }
    }

    /** The first token never syncs. */
    private void connectOutpaced() {
        exchange();
        exchange();
        lab.start(device, List.of(server), ALL_PHOTOS);
    }

    private void removeAndChange(String photo) {
        lab.write(server, t -> {
            Lab.delete(t, MEMBERS, photo);
            Lab.set(t, PHOTOS, photo, "text", "secret");
        });
    }

    @Test
    void transfers_that_outlast_many_removals_complete() {
        for (int i = 0; i < 150; i++) {
            share("p" + i);
            shops.put(server, "p" + i, "shared");
        }
        String large = "x".repeat(50_000);
        shops.put(server, "down", large);
        exchange();
        lab.start(device, List.of(server), ALL_PHOTOS);
        lab.write(device, t -> Lab.insert(t, PHOTOS, "up", "text", large));
        for (int i = 0; i < 150; i++) {
            if (i == 50) {
                exchange();
            }
            removeAndChange("p" + i);
            lab.run(20);
        }
        assertThat(Lab.knows(server, PHOTOS, "up")).isTrue();
        assertThat(Lab.knows(device, PHOTOS, "down")).isTrue();
        assertThat(shops.wasSent(device, "secret")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void what_was_withheld_or_refused_arrives_when_the_same_rights_return(boolean returnsInSession) {
        shops.put(server, "lost", "shared");
        connectOutpaced();
        lab.run(100);
        removeAndChange("lost");
        lab.write(server, t -> Lab.delete(t, MEMBERS, "edited"));
        lab.write(device, t -> Lab.insert(t, PHOTOS, "edited", "text", "late"));
        lab.write(device, t -> Lab.insert(t, PHOTOS, "up", "text", "sent"));
        lab.write(server, t -> Lab.insert(t, PHOTOS, "down", "text", "sent"));
        lab.run(returnsInSession ? 150 : 3_000);
        assertThat(lab.errors().isEmpty()).isEqualTo(returnsInSession);
        assertThat(List.of(Shops.text(device, "down"), Shops.text(server, "up")))
                .containsOnly("sent");
        assertThat(shops.wasSent(device, "secret")).isFalse();
        assertThat(Lab.knows(server, PHOTOS, "edited")).isFalse();

        share("lost");
        share("edited");
        lab.run(20_000);
        assertThat(Shops.text(device, "lost")).isEqualTo("secret");
        assertThat(Shops.text(server, "edited")).isEqualTo("late");
        assertThat(Shops.notSynced(device)).isEmpty();
    }

    @Test
    void a_refused_deletion_of_a_document_that_the_server_lacks_arrives_when_the_right_returns() {
        connectOutpaced();
        lab.run(100);
        lab.write(server, t -> Lab.delete(t, MEMBERS, "edited"));
        lab.write(device, t -> Lab.insert(t, PHOTOS, "edited", "text", "late"));
        lab.write(device, t -> Lab.delete(t, PHOTOS, "edited"));
        lab.run(2_000);
        share("edited");
        lab.run(20_000);
        try (Published now = database.published()) {
            assertThat(now.record(new DocumentKey(PHOTOS, DocumentId.of(Value.of("edited")))))
                    .isNotNull()
                    .matches(record -> record.isTombstone());
        }
    }

    @Test
    void the_attachment_of_a_lost_document_stops() {
        Blob photo = shops.attachments.share(server, "lost", AttachmentLab.bytes(400_000));
        connectOutpaced();
        lab.run(100);
        AttachmentLab.Watched fetch = shops.attachments.fetch(device, photo);
        lab.write(device, t -> Lab.insert(t, PHOTOS, "up", "text", "x".repeat(900_000))); // prolongs the session
        lab.run(1_500);
        removeAndChange("lost");
        lab.run(6_000);
        assertThat(lab.errors()).isEmpty();
        assertThat(fetch.completed).isNull();
    }

    @Test
    void a_backlog_on_the_live_lane_prolongs_the_grace_period() {
        connectOutpaced();
        lab.run(2_000);
        lab.write(server, t -> Lab.insert(t, PHOTOS, "down", "text", "x".repeat(500_000)));
        lab.run(100);
        exchange();
        exchange();
        lab.run(3_000);
        assertThat(Lab.knows(device, PHOTOS, "down")).isFalse();
        lab.write(server, t -> Lab.delete(t, MEMBERS, "lost"));
        lab.run(10_000);
        assertThat(Lab.knows(device, PHOTOS, "down")).isTrue();
    }

    @Test
    void after_catching_up_a_loss_ends_the_session_again() {
        connectOutpaced();
        lab.run(2_000);
        assertThat(lab.errors()).isEmpty();
        lab.write(server, t -> Lab.delete(t, MEMBERS, "lost"));
        lab.run(100);
        assertThat(lab.errors()).isNotEmpty().allMatch(error -> error.endsWith(Membership.CHANGED));
    }
}
