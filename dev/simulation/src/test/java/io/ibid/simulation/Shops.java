package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.ALL_PHOTOS;
import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Revocation;
import io.ibid.core.revocation.Revocations;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A server and devices that have logged in for shops, with all frames on record. A shop's documents are the photos
 * whose id starts with its name and a slash.
 */
final class Shops {
    final AttachmentLab attachments;
    final Lab lab;
    final SimulatedPeer server;

    /** By the receiver's address: the bytes of all frames, one char each. */
    private final Map<String, StringBuilder> received = new TreeMap<>();

    Shops() {
        this(new Lab());
    }

    Shops(Lab lab) {
        this.lab = lab;
        attachments = new AttachmentLab(lab);
        lab.network.tap((from, to, frame) ->
                received.computeIfAbsent(to, address -> new StringBuilder()).append(chars(frame)));
        server = lab.peer(true);
        server.logIn(Grant.SERVER);
        lab.start(server, List.of());
    }

    static String chars(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    static String rule(String shop) {
        return "starts_with(_id, '" + shop + "/')";
    }

    static Permissions of(String shop) {
        return SimulatedAuthority.permit(PHOTOS, rule(shop), rule(shop));
    }

    /** A running device that subscribes to all photos. */
    SimulatedPeer device(Permissions permissions, SimulatedPeer... dials) {
        SimulatedPeer device = lab.peer(false);
        logIn(device, permissions);
        lab.start(device, List.of(dials), ALL_PHOTOS);
        return device;
    }

    long wallMs() {
        return Lab.process(server).wallMs();
    }

    void logIn(SimulatedPeer device, Permissions permissions) {
        logIn(device, permissions, Grant.NEVER);
    }

    /** As {@link #logIn}, but the device first stores the revocations that the server's response carries. */
    void logInAtServer(SimulatedPeer device, Permissions permissions, long expiresAtMs) {
        revocations(device)
                .addFromLogin(
                        revocations(server).forLogin(Long.MAX_VALUE),
                        SimulatedAuthority.KEY,
                        () -> logIn(device, permissions, expiresAtMs));
        lab.run(100);
    }

    /**
     * The user is named like the device's address. Like a transport, closes the links that showed the earlier login.
     */
    void logIn(SimulatedPeer device, Permissions permissions, long expiresAtMs) {
        device.logIn(new Grant(device.address(), permissions, Value.Struct.EMPTY, false, wallMs(), expiresAtMs));
        if (device.process() != null) {
            Lab.process(device).database().sync().stop();
            Lab.process(device).database().sync().start();
        }
    }

    /** Returns the failure, or null. */
    @Nullable
    Throwable revoke(SimulatedPeer at, Revocation revocation) {
        List<Optional<Throwable>> outcome = new ArrayList<>();
        revocations(at).add(revocation, failure -> outcome.add(Optional.ofNullable(failure)));
        lab.run(100);
        return outcome.getFirst().orElse(null);
    }

    void revoke(SimulatedPeer device) {
        assertThat(revoke(server, SimulatedAuthority.revoke(device.address(), wallMs())))
                .isNull();
    }

    static Revocations revocations(SimulatedPeer peer) {
        return Lab.process(peer).database().revocations();
    }

    void put(SimulatedPeer peer, String id, String text) {
        lab.write(peer, t -> Lab.insert(t, PHOTOS, id, "text", text));
    }

    static String text(SimulatedPeer peer, String id) {
        return Lab.field(peer, PHOTOS, id, "text");
    }

    /** Whether any frame to the peer has held the text. */
    boolean wasSent(SimulatedPeer peer, String text) {
        StringBuilder frames = received.get(peer.address());
        return frames != null && frames.indexOf(text) >= 0;
    }

    static String lastError(SimulatedPeer at, SimulatedPeer about) {
        return Objects.requireNonNull(Lab.process(at).database().sync().peers().find(about.peerKey()))
                .lastError();
    }

    /** The outgoing rows of {@code system:sync_degradations}, each as its id and reason. */
    static List<String> notSynced(SimulatedPeer peer) {
        return Lab.process(peer).database().sync().systemCollections().stream()
                .filter(collection -> collection.name().equals("sync_degradations"))
                .flatMap(collection -> collection.rows().stream())
                .filter(row -> row.get("direction").equals(Value.of("outgoing")))
                .map(row ->
                        ((Value.Text) row.get("document_id")).value() + " " + ((Value.Text) row.get("reason")).value())
                .toList();
    }
}
