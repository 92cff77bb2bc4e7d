package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.WritePermit;
import io.ibid.core.env.PeerKey;
import io.ibid.core.relay.KnownPermits;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedAuthority;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Which permits a peer drops at its bounds. */
class KnownPermitsTest {
    private static final PeerKey SELF = PeerKey.of(HexFormat.of().parseHex("03" + "01".repeat(PeerKey.LENGTH - 1)));
    private static final PeerKey OTHER = PeerKey.of(HexFormat.of().parseHex("03" + "02".repeat(PeerKey.LENGTH - 1)));
    private static final long NOW_MS = 50;
    private static final long EXPIRED_MS = NOW_MS - 1;
    private static final long VALID_MS = NOW_MS + 1;

    private final KnownPermits permits = new KnownPermits(SELF, () -> NOW_MS);

    private static WritePermit permit(PeerKey device, String user, long expiresAtMs) {
        return permit(device, user, user, 1, expiresAtMs);
    }

    private static WritePermit permit(PeerKey device, String user, String role, long issuedAtMs, long expiresAtMs) {
        Grant grant = new Grant(user, CrewLab.rightsOf(role), Value.Struct.EMPTY, false, issuedAtMs, expiresAtMs);
        return SimulatedAuthority.permitOf(device, grant, /* hasSets= */ false);
    }

    /** Adds the permits in their order, and returns the positions of those that stay. */
    private List<Integer> keptOf(SyncThreshold bound, long value, WritePermit... arriving) {
        List<WritePermit> all = List.of(arriving);
        try (Tuning.Scope scope = Tuning.production().with(bound, value).install()) {
            all.forEach(permits::add);
        }
        return positionsOfKnown(all);
    }

    private List<Integer> positionsOfKnown(List<WritePermit> all) {
        return all.stream()
                .filter(permit -> permits.of(KnownPermits.signerIdOf(permit), List.of(SimulatedAuthority.KEY)).stream()
                        .anyMatch(known -> known.permit().equals(permit)))
                .map(all::indexOf)
                .toList();
    }

    private List<Integer> keptWithRoomForTwo(WritePermit... arriving) {
        return keptOf(SyncThreshold.KNOWN_PERMITS_BYTES, 2L * arriving[0].encode().length, arriving);
    }

    @Test
    void an_expired_permit_leaves_before_an_earlier_valid_one() {
        assertThat(keptWithRoomForTwo(
                        permit(OTHER, "ann", VALID_MS),
                        permit(SELF, "bob", EXPIRED_MS),
                        permit(OTHER, "cat", VALID_MS)))
                .containsExactly(0, 2);
    }

    @Test
    void a_running_server_drops_foreign_permits_35_days_after_their_expiry() {
        List<WritePermit> all = List.of(
                permit(OTHER, "ann", NOW_MS - TimeUnit.DAYS.toMillis(36)),
                permit(OTHER, "bob", NOW_MS - TimeUnit.DAYS.toMillis(34)),
                permit(SELF, "cat", NOW_MS - TimeUnit.DAYS.toMillis(36)));
        all.forEach(permits::add);

        permits.expire();

        assertThat(positionsOfKnown(all)).containsExactly(1, 2);
    }

    @Test
    void a_foreign_permit_leaves_before_an_earlier_own_one() {
        assertThat(keptWithRoomForTwo(
                        permit(SELF, "ann", VALID_MS), permit(OTHER, "bob", VALID_MS), permit(OTHER, "cat", VALID_MS)))
                .containsExactly(0, 2);
    }

    @Test
    void valid_own_permits_stay_beyond_the_bound() {
        assertThat(keptWithRoomForTwo(
                        permit(SELF, "ann", VALID_MS), permit(SELF, "bob", VALID_MS), permit(OTHER, "cat", VALID_MS)))
                .containsExactly(0, 1, 2);
    }

    @Test
    void a_signers_expired_permit_leaves_before_an_older_valid_one() {
        assertThat(keptOf(
                        SyncThreshold.PERMITS_PER_SIGNER,
                        2,
                        permit(SELF, "ann", "ann", 1, VALID_MS),
                        permit(SELF, "ann", CrewLab.PURSER, 2, EXPIRED_MS),
                        permit(SELF, "ann", "bob", 3, VALID_MS)))
                .containsExactly(0, 2);
    }
}
