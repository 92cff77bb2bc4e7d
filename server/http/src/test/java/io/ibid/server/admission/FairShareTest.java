package io.ibid.server.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class FairShareTest {
    private static final long NO_LIMIT = Long.MAX_VALUE;

    private final FairShare share = new FairShare(2, 96, 1);

    private static Client key(String database, String name) {
        return new Client(database, name, Client.Kind.UNRESTRICTED);
    }

    private static Client shop(String database, String name) {
        return new Client(database, name, Client.Kind.RESTRICTED);
    }

    /** Acquires one unit after another until the share rejects the client. */
    private List<Lease> takeAll(Client client, long databaseMax) {
        List<Lease> taken = new ArrayList<>();
        for (FairShare.Claim next = share.newClaim(client, databaseMax);
                next.tryGrow(1);
                next = share.newClaim(client, databaseMax)) {
            taken.add(next);
        }
        return taken;
    }

    @Test
    void each_kind_of_client_gets_its_fraction_of_the_capacity() {
        List<Lease> lone = takeAll(key("a", "first"), NO_LIMIT);
        assertThat(lone).hasSize(48);
        lone.forEach(Lease::close);
        assertThat(takeAll(shop("a", "north"), NO_LIMIT)).hasSize(24);
        IntStream.range(0, 100).forEach(i -> takeAll(key("a", "k" + i), NO_LIMIT));
        assertThat(share.heldBy("a")).isEqualTo(64);
        assertThat(takeAll(key("b", "first"), NO_LIMIT)).hasSize(16);
    }

    @Test
    void a_database_and_the_operator_get_their_guaranteed_part_of_a_full_server() {
        IntStream.range(0, 50).forEach(i -> takeAll(key("db" + i, "k"), NO_LIMIT));
        assertThat(takeAll(key("late", "k"), NO_LIMIT)).hasSize(1);
        assertThat(takeAll(new Client("db0", "operator", Client.Kind.OPERATOR), NO_LIMIT))
                .hasSize(1);
    }

    @Test
    void a_restricted_credential_gets_half_of_the_limit_of_its_database() {
        assertThat(takeAll(shop("a", "north"), 10)).hasSize(5);
        assertThat(takeAll(key("a", "k"), 10)).hasSize(5);
        assertThat(takeAll(key("a", "other"), 10)).isEmpty();
    }

    @Test
    void a_first_lease_may_exceed_the_share_but_not_the_capacity() {
        FairShare.Claim large = share.newClaim(shop("a", "north"), NO_LIMIT);
        assertThat(large.tryGrow(97)).isFalse();
        assertThat(large.tryGrow(30)).isTrue();
        assertThat(large.tryGrow(18)).isTrue();
        assertThat(share.newClaim(shop("a", "north"), NO_LIMIT).tryGrow(1)).isFalse();
        large.close();
        large.close();
        assertThat(share.heldBy("a")).isZero();
    }

    @Test
    void waiting_credentials_take_turns() {
        Lease running = takeAll(key("a", "busy"), 1).getFirst();
        List<String> order = new ArrayList<>();
        for (String name : List.of("busy", "busy", "busy", "gone", "quiet")) {
            FairShare.Claim claim = share.newClaim(key("a", name), 1);
            claim.growLater(1, () -> {
                order.add(name);
                claim.close();
            });
            if (name.equals("gone")) {
                assertThat(claim.withdraw()).isTrue();
            }
        }
        assertThat(order).isEmpty();
        running.close();
        assertThat(order).containsExactly("busy", "quiet", "busy", "busy");
    }
}
