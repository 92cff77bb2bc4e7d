package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.read.Published;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** EVICT has retained a document, which then turns out not to sync. */
class RefusedEvictionTest extends DegradationFixture {
    /** The device subscribes to nothing. Its remote peer may be a small peer, despite the field's name. */
    private void syncThenDisconnect(boolean isServer) {
        server = lab.peer(isServer);
        device = lab.peer(false);
        lab.start(server, List.of(), isServer ? new String[0] : new String[] {CARS});
        lab.start(device, List.of(server));
        insert(device, "before");
        lab.run(1_000);
        Lab.process(device).database().sync().disconnect(server.address());
        lab.run(100);
    }

    private void goOnline() {
        Lab.process(device).database().sync().connect(server.address());
        lab.run(5_000);
    }

    private void writeAndEvict(Object... fields) {
        lab.write(device, t -> Lab.insert(t, "cars", "a", fields));
        lab.write(device, t -> Lab.evict(t, "cars", "a"));
    }

    private void assertAllDelivered() {
        try (Published state = Lab.process(device).database().published()) {
            assertThat(state.retained().count()).isZero();
            assertThat(Check.run(state.image().snapshot())).isEmpty();
        }
        assertThat(degradations(device)).isEmpty();
        assertThat(degradations(server)).isEmpty();
        assertThat(synced()).isEqualTo(Lab.head(device));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_misdated_copy_is_listed_until_the_clock_is_corrected(boolean isServer) {
        syncThenDisconnect(isServer);
        device.jumpClock(YEARS_MS);
        writeAndEvict("x", 1);
        goOnline();
        device.die(false);
        lab.start(device, List.of(server));
        for (int step = 0; step < 50; step++) {
            assertThat(degradations(device)).containsExactly("outgoing a timestampTooFarAhead");
            lab.run(step);
            assertThat(synced()).isLessThanOrEqualTo(1);
        }

        device.jumpClock(-YEARS_MS);
        lab.run(10_000);
        assertThat(Lab.field(server, "cars", "a", "x")).isEqualTo("1");
        assertThat(Lab.knows(device, "cars", "a")).isFalse();
        assertAllDelivered();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_rewrite_after_the_correction_neither_loses_the_misdated_copy_nor_loses_to_it(boolean evictsAgain) {
        syncThenDisconnect(true);
        device.jumpClock(YEARS_MS);
        writeAndEvict("x", 1, "y", 1);
        device.jumpClock(-YEARS_MS);
        lab.write(device, t -> Lab.insert(t, "cars", "a", "x", 2));
        if (evictsAgain) {
            lab.write(device, t -> Lab.evict(t, "cars", "a"));
        }
        goOnline();
        assertThat(Lab.field(server, "cars", "a", "y")).isEqualTo("1");
        assertThat(Lab.field(server, "cars", "a", "x")).isEqualTo("2");
        assertAllDelivered();
    }

    @Test
    void a_misdated_copy_that_the_next_write_has_continued_is_redated_once() {
        syncThenDisconnect(true);
        device.jumpClock(YEARS_MS);
        IntStream.range(0, 40).forEach(i -> writeAndEvict("x", i, "y", i));
        device.jumpClock(-YEARS_MS);
        lab.write(device, t -> Lab.insert(t, "cars", "a", "x", 40));
        goOnline();
        assertThat(Lab.field(server, "cars", "a", "y")).isEqualTo("39");
        assertThat(Lab.field(server, "cars", "a", "x")).isEqualTo("40");
        assertAllDelivered();
    }

    @Test
    void misdated_rewrites_of_an_earlier_epoch_are_redated() {
        syncThenDisconnect(true);
        device.jumpClock(YEARS_MS);
        writeAndEvict("x", 1);
        writeAndEvict("x", 2);
        try (Tuning.Scope scope =
                Tuning.production().with(StoreThreshold.EVICTION_STUBS, 1).install()) {
            lab.write(device, t -> Lab.evict(t, "cars", "before"));
        }
        try (Published state = Lab.process(device).database().published()) {
            assertThat(state.image().identity().epoch()).isPositive();
        }
        device.jumpClock(-YEARS_MS);
        goOnline();
        assertThat(Lab.field(server, "cars", "a", "x")).isEqualTo("2");
        assertAllDelivered();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_remote_peer_whose_clock_was_behind_gets_the_copy_in_the_same_session(boolean isServer) {
        syncThenDisconnect(isServer);
        writeAndEvict("x", 1);
        server.jumpClock(-YEARS_MS);
        goOnline();
        assertThat(synced()).isEqualTo(1);

        server.jumpClock(YEARS_MS);
        lab.run(10_000);
        assertThat(Lab.field(server, "cars", "a", "x")).isEqualTo("1");
        assertAllDelivered();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_copy_that_is_too_large_to_send_is_listed_until_it_is_given_up(boolean isServer) {
        syncThenDisconnect(isServer);
        Value.Struct.Builder flags = Value.Struct.builder();
        IntStream.range(0, 2_000).forEach(i -> flags.put("f" + i, Value.of(true)));
        Value.Struct wide = Value.Struct.builder()
                .put("_id", Value.of("a"))
                .put("k".repeat(9_000), flags.build())
                .build();
        lab.write(device, t -> t.insert("cars", wide, Typing.FLEXIBLE, Target.Conflict.FAIL, false));
        lab.write(device, t -> Lab.evict(t, "cars", "a"));
        goOnline();
        assertThat(degradations(device)).containsExactly("outgoing a documentTooBig");
        assertThat(synced()).isEqualTo(1);

        lab.write(device, t -> Lab.giveUp(t, "cars", "a"));
        lab.run(5_000);

        assertThat(degradations(device)).isEmpty();
        assertThat(synced()).isEqualTo(Lab.head(device));
    }

    @Test
    void an_eviction_by_id_on_a_server_keeps_a_tombstone_that_a_device_has_refused() {
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.start(device, List.of(server), CARS);
        insert(server, "a");
        lab.run(1_000);
        device.jumpClock(-YEARS_MS);
        lab.write(server, t -> Lab.delete(t, "cars", "a"));
        lab.run(2_000);
        assertThat(degradations(server)).containsExactly("outgoing a timestampTooFarAhead");

        lab.write(server, t -> {
            assertThat(t.evict("cars", DocumentId.of(Value.of("a")))).isFalse();
            Lab.insert(t, "cars", "b");
        });

        assertThat(Lab.knows(server, "cars", "a")).isTrue();
    }
}
