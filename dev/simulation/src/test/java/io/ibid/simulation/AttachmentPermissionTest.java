package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.ALL_PHOTOS;
import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static io.ibid.simulation.AttachmentLab.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A restricted device gets an attachment only through a document that it may read, and whose token is backed by the
 * blob.
 */
class AttachmentPermissionTest {
    private final Shops shops = new Shops();
    private final Lab lab = shops.lab;
    private final AttachmentLab scenario = shops.attachments;
    private final SimulatedPeer server = shops.server;

    private boolean gets(SimulatedPeer peer, Blob content) {
        AttachmentLab.Watched fetch = scenario.fetch(peer, content);
        lab.run(20_000);
        return fetch.completed != null;
    }

    private Blob share(SimulatedPeer author, String id, int length) {
        Blob content = scenario.share(author, id, bytes(length));
        lab.run(1_000);
        return content;
    }

    private boolean mayDownload(Permissions reader, Blob content) {
        try (Published now = Lab.process(server).database().published()) {
            return ReferenceTrust.mayRead(now.image(), reader, content.id());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 300_000})
    void relays_pass_an_attachment_only_to_its_readers(int length) {
        SimulatedPeer author = shops.device(Shops.of("a"), shops.device(Permissions.ALL, server));
        SimulatedPeer colleague = shops.device(Shops.of("a"), server);
        SimulatedPeer stranger = shops.device(Shops.of("b"), server, colleague);
        Blob photo = share(author, "a/1", length);
        assertThat(gets(colleague, photo)).isTrue();

        server.die(false);
        SimulatedPeer later = lab.peer(false);
        later.logIn(new Grant("later", Shops.of("a"), Value.Struct.EMPTY, false, 1, Grant.NEVER));
        lab.start(later, List.of(colleague), ALL_PHOTOS);
        assertThat(gets(later, photo)).isTrue();
        assertThat(shops.wasSent(stranger, Shops.chars(photo.id().bytes()))).isFalse();
    }

    @Test
    void a_known_id_in_its_own_document_gives_a_device_and_its_accomplice_nothing() {
        SimulatedPeer office = shops.device(Permissions.ALL, server);
        SimulatedPeer author = shops.device(Shops.of("a"), server);
        SimulatedPeer thief = shops.device(Shops.of("b"), server);
        SimulatedPeer accomplice = shops.device(Shops.of("b"), office, thief);
        Blob photo = share(author, "a/1", 100);
        assertThat(gets(server, photo)).isTrue();
        assertThat(gets(thief, photo)).isFalse();

        scenario.refer(thief, "b/1", photo);
        assertThat(gets(accomplice, photo)).isFalse();
        assertThat(Lab.knows(accomplice, PHOTOS, "b/1")).isTrue();
        lab.write(author, t -> Lab.delete(t, PHOTOS, "a/1"));
        assertThat(gets(thief, photo)).isFalse();
        assertThat(mayDownload(Shops.of("b"), photo)).isFalse();
        for (SimulatedPeer peer : List.of(thief, accomplice)) {
            assertThat(shops.wasSent(peer, Shops.chars(bytes(100)))).isFalse();
        }
    }

    @Test
    void a_known_id_in_a_shared_document_gets_nothing_from_a_device_that_has_the_blob() {
        String own = Shops.rule("a") + " || " + Shops.rule("all");
        SimulatedPeer author = shops.device(SimulatedAuthority.permit(PHOTOS, own, own), server);
        SimulatedPeer thief = shops.device(Shops.of("all"), server, author);
        Blob photo = share(author, "a/1", 100);
        assertThat(gets(server, photo)).isTrue();
        scenario.refer(thief, "all/1", photo);
        lab.run(1_000);
        shops.put(author, "all/1", "edited by the owner of the photo");
        assertThat(gets(thief, photo)).isFalse();
    }

    @Test
    void two_shops_that_both_have_a_blob_can_each_share_it() {
        Blob logo = share(shops.device(Shops.of("a"), server), "a/logo", 100);
        assertThat(gets(server, logo)).isTrue();
        share(shops.device(Shops.of("b"), server), "b/logo", 100);
        assertThat(gets(shops.device(Shops.of("b"), server), logo)).isTrue();
    }

    @Test
    void a_blob_that_the_server_has_from_another_shop_is_confirmed_through_a_relay() {
        Blob logo = share(server, "b/logo", 100);
        SimulatedPeer relay = shops.device(Shops.of("a"), server);
        share(shops.device(Shops.of("a"), relay), "a/logo", 100);

        assertThat(gets(shops.device(Shops.of("a"), server), logo)).isTrue();
    }

    @Test
    void a_token_that_an_eviction_stub_brings_back_is_not_confirmed() {
        try (Tuning.Scope scope = Tuning.production()
                .with(StoreThreshold.CROWDED_DOCUMENT_ACTORS, 1)
                .install()) {
            // A store keeps copies in stubs only once it has synced with a remote peer.
            shops.put(shops.device(Shops.of("c"), server), "c/1", "any");
            Blob photo = share(server, "a/1", 100);
            for (int i = 0; i < 3; i++) {
                insertAs(Shops.of("b"), "b/1", photo);
                lab.write(server, t -> Lab.evict(t, PHOTOS, "b/1"));
            }
            shops.put(server, "b/1", "rewritten by an administrator");

            try (Published now = Lab.process(server).database().published()) {
                assertThat(now.refersTo(new DocumentKey(PHOTOS, DocumentId.of(Value.of("b/1"))), photo.id()))
                        .isTrue();
            }
            assertThat(mayDownload(Shops.of("b"), photo)).isFalse();
        }
    }

    @Test
    void the_server_fetches_from_a_device_that_may_only_write() {
        SimulatedPeer camera = shops.device(SimulatedAuthority.permit(PHOTOS, "false", "true"), server);
        Blob photo = share(camera, "a/1", 100);
        assertThat(gets(server, photo)).isTrue();
        assertThat(mayDownload(Shops.of("a"), photo)).isTrue();
    }

    @Test
    void the_attachments_of_a_peer_without_logins_need_no_confirmation() {
        SimulatedPeer old = scenario.peer(server);
        Blob photo = share(old, "a/1", 100);
        assertThat(gets(shops.device(Shops.of("a"), server), photo)).isTrue();
    }

    @Test
    void a_restricted_statement_backs_a_token_only_with_an_upload_or_a_readable_document() {
        Blob photo = share(server, "a/1", 100);
        insertAs(Shops.of("b"), "b/1", photo);
        assertThat(mayDownload(Shops.of("b"), photo)).isFalse();

        insertAs(SimulatedAuthority.permit(PHOTOS, Shops.rule("a"), "true"), "c/1", photo);
        assertThat(mayDownload(Shops.of("c"), photo)).isTrue();

        AttachmentLab.attachments(server)
                .recordUpload(
                        photo.id(),
                        "uploader",
                        Shops.of("b"),
                        failure -> assertThat(failure).isNull());
        insertAs(Shops.of("b"), "b/2", photo);
        assertThat(mayDownload(Shops.of("b"), photo)).isTrue();
        try (Published now = Lab.process(server).database().published()) {
            assertThat(Check.run(now.image().snapshot())).isEmpty();
        }
    }

    private void insertAs(Permissions author, String id, Blob content) {
        Value.Struct document = Value.Struct.builder()
                .put("_id", Value.of(id))
                .put("image", AttachmentToken.of(content.id(), content.length(), Value.Struct.EMPTY))
                .build();
        lab.write(server, t -> {
            t.setAuthor(author);
            t.insert(PHOTOS, document, Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
        });
    }

    @Test
    void a_device_names_its_document_among_many_of_other_shops() {
        Blob logo = share(server, "b/logo", 100);
        for (int i = 0; i < 5; i++) {
            scenario.refer(server, "a/" + i, logo);
        }
        assertThat(gets(shops.device(Shops.of("b"), server), logo)).isTrue();
        assertThat(gets(shops.device(Shops.of("c"), server), logo)).isFalse();
    }
}
